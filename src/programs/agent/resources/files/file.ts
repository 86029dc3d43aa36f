/**
 * The `file` resource: checks a file's content, mode and owner, and writes or removes it. A resource may name a command
 * that has to accept the change: `check` tests the new file before it is put in place, and `wholeCheck` tests the
 * machine afterwards (file-check.ts). A few critical files have a default check (default-check.ts).
 */
import type { Stats } from "node:fs";
import { countText } from "../../../../adapters/wording/amount-text.ts";
import { resourceLimits } from "../../../../core/policy/resource-limits.ts";
import type { FileResource } from "../../../../core/policy/resource.ts";
import { escapeUnsafe } from "../../../../core/kernel/text.ts";
import { defaultCheckOf, requireNoMistake } from "./default-check.ts";
import { changeChecked, requireAccepted } from "./file-check.ts";
import { contentDiff, contentSummary } from "./difference.ts";
import {
  holdsShortText,
  readEntry,
  removeEntry,
  statusOfKind,
  writeEntry,
  writeMountedEntry,
  type Rights,
} from "./entry.ts";
import { modeText, requireSettableRights, rightsDifferences, rightsFor, wantedRights } from "./ownership.ts";
import { ok, checkPath, type CheckResult, type ResourceContext } from "../context.ts";
import { Refused } from "../../../../adapters/os/refused.ts";
import { newFileMode, newModeOf, requirePrivate } from "./secret-mode.ts";

type Checks = Pick<FileResource, "check" | "wholeCheck">;

export async function checkFile(resource: FileResource, ctx: ResourceContext): Promise<CheckResult> {
  if (resource.ensure === "absent") return checkAbsentFile(resource.path, ctx, resource);
  const wanted = await wantedRights(resource, ctx);
  return checkPath(ctx, resource.path, "present", (location) => {
    const current = location === null ? null : statusOfKind(location, "file");
    requirePrivate(resource, wanted, current, () => Buffer.from(resource.content), ctx);
    const hasRights =
      current !== null && rightsDifferences(rightsFor(wanted, current, newFileMode), current).length === 0;
    if (location !== null && hasRights && holdsShortText(location, resource.content)) return ok;
    const content = Buffer.from(resource.content, "utf8");
    const most = Math.max(resourceLimits.contentBytes, content.length);
    const before = location === null || current === null ? null : readEntry(location, most);
    const rights = rightsFor(
      wanted,
      before?.status ?? null,
      before === null ? newModeOf(resource, content, ctx) : newFileMode,
    );
    const differences = fileDifferences(before, content, rights);
    if (differences.length === 0) return ok;
    requireSettableRights(resource.path, rights, before?.status ?? null);
    const isNew = before === null || !before.bytes.equals(content);
    const diff = isNew ? contentDiff(ctx.tree.shown(resource.path), before?.bytes ?? null, content) : "";
    return { type: "differs", summary: differences.join("; "), ...writingOf(resource, { content, rights, diff }, ctx) };
  });
}

/** The step that writes the whole file once its check accepts it, with what a dry run shows. */
export function writingOf(
  resource: Pick<FileResource, "path" | "inPlace" | "once"> & Checks,
  { content, rights, diff }: { readonly content: Uint8Array; readonly rights: Rights; readonly diff: string },
  ctx: ResourceContext,
): Pick<CheckResult & { type: "differs" }, "preview" | "leaves" | "apply"> {
  const { path, check, wholeCheck, inPlace } = resource;
  const write = (): void =>
    ctx.tree.within(path, (at) => {
      // This also throws if the path has become another kind of entry since the check.
      if (statusOfKind(at, "file") !== null && resource.once === true) {
        const message = "Something else has made this file in the meantime, so it was not written.";
        throw new Refused({ code: "PATH_TAKEN", message, value: path, next: "vigo run --once" });
      }
      (inPlace === true ? writeMountedEntry : writeEntry)(at, content, rights);
    });
  const leaves = [{ kind: "file", path, rights, bytes: content }] as const;
  const usual = (check ?? wholeCheck) === undefined ? defaultCheckOf(path, ctx) : undefined;
  const apply = async (): Promise<void> => {
    ctx.secrets.addKeysOf(content);
    if (usual !== undefined) await requireNoMistake(usual, path, { content, rights }, ctx);
    if (check !== undefined) await requireAccepted(check, path, { content, rights }, ctx);
    await changeChecked(resource, content, write, ctx);
  };
  return { preview: previewOf(resource, diff), leaves, apply };
}

export function previewOf({ check, wholeCheck }: Checks, diff: string): string {
  const before = check === undefined ? "" : `first has to be accepted by: ${check}`;
  const after = wholeCheck === undefined ? "" : `is taken back unless then accepted by: ${wholeCheck}`;
  return [escapeUnsafe(before), escapeUnsafe(after), diff].filter((part) => part !== "").join("\n");
}

export function checkAbsentFile(path: string, ctx: ResourceContext, checks: Checks = {}): CheckResult {
  return checkPath(ctx, path, "absent", (location) => {
    const current = location === null ? null : statusOfKind(location, "file");
    if (current === null) return ok;
    const remove = (): void => ctx.tree.within(path, (at) => removeEntry(at, "file"));
    return {
      type: "differs",
      summary: `removed, ${countText(current.size, "byte")}`,
      preview: previewOf(checks, ""),
      leaves: [{ kind: "absent", path }],
      apply: () => changeChecked({ ...checks, path }, null, remove, ctx),
    };
  });
}

function fileDifferences(
  before: { readonly bytes: Buffer; readonly status: Stats } | null,
  content: Buffer,
  rights: Rights,
): string[] {
  if (before === null) return [`new file, ${countText(content.length, "byte")}, mode ${modeText(rights.mode)}`];
  const differences = rightsDifferences(rights, before.status);
  return before.bytes.equals(content) ? differences : [contentSummary(before.bytes, content), ...differences];
}
