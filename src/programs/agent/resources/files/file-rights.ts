/**
 * A `file` resource without content: only its mode and owner are kept. They are set on the file itself, so a program
 * that has it open goes on writing to it, and its size does not matter.
 */
import type { Stats } from "node:fs";
import { Refused } from "../../../../adapters/os/refused.ts";
import { isRightsOnly, leavesContent, type FileResource, type Resource } from "../../../../core/policy/resource.ts";
import { resourceLimits } from "../../../../core/policy/resource-limits.ts";
import { pathOf } from "../../../../core/policy/subject.ts";
import { checkPath, ok, type CheckResult, type ResourceContext } from "../context.ts";
import { readEntry, requireSafeFileRights, setFileRights, setIdBits, statusOfKind, type Rights } from "./entry.ts";
import type { EntryLocation } from "./file-tree.ts";
import { checkFile } from "./file.ts";
import { newFileMode } from "./secret-mode.ts";
import {
  requireSettableRights,
  rightsDifferences,
  rightsFor,
  unchangedRights,
  wantedRights,
  type WantedRights,
} from "./ownership.ts";

export async function checkFileRights(resource: FileResource, ctx: ResourceContext): Promise<CheckResult> {
  const { path, ifMissing = "fail" } = resource;
  const statusAt = (location: EntryLocation | null): Stats | null => location && statusOfKind(location, "file");
  const exists = checkPath(ctx, path, "absent", (location) => statusAt(location) !== null);
  if (!exists) {
    if (ifMissing === "skip" || isMadeByLaterLine(resource, ctx.catalog)) return ok;
    if (ifMissing === "create") return checkFile(resource, ctx);
    const message =
      "The file does not exist, and the policy gives only its mode or owner; put what makes it first, or say " +
      "`if_missing: skip` or `if_missing: create`.";
    throw new Refused({ code: "FILE_NOT_THERE", message, value: path });
  }
  const wanted = await wantedRights(resource, ctx);
  return ctx.tree.within(path, (location) => {
    const current = statusAt(location);
    if (current === null) return ok;
    const rights = rightsOf(wanted, current);
    const differences = rightsDifferences(rights, current);
    if (differences.length === 0) return ok;
    requireSettableRights(path, rights, current);
    requireSafeFileRights(location, current, rights);
    return {
      type: "differs",
      summary: differences.join("; "),
      leaves: [{ kind: "file", path, rights, bytes: contentFor(location, current, ctx) }],
      apply: () => ctx.tree.within(path, (at) => setFileRights(at, rights, current)),
    };
  });
}

/** The mode and owner that the policy gives to the file of a line. */
export async function rightsOfLine(line: Resource, ctx: ResourceContext): Promise<WantedRights> {
  const gives = ctx.isStrict ? leavesContent : isRightsOnly;
  const file = ctx.catalog.find((one) => gives(one) && pathOf(one) === pathOf(line));
  return file?.kind === "file" ? wantedRights(file, ctx) : unchangedRights;
}

/** As with chown, a program that gets another owner no longer runs as its owner, unless the policy says so. */
export function rightsOf(wanted: WantedRights, current: Stats): Rights {
  const rights = rightsFor(wanted, current, newFileMode);
  const isGiven = rights.uid !== current.uid || rights.gid !== current.gid;
  return isGiven && wanted.mode === null ? { ...rights, mode: rights.mode & ~setIdBits } : rights;
}

function isMadeByLaterLine(file: FileResource, catalog: readonly Resource[]): boolean {
  return catalog
    .slice(catalog.indexOf(file) + 1)
    .some(
      (one) =>
        one.kind === "line" &&
        one.ensure === "present" &&
        one.ifMissing !== "skip" &&
        one.backrefs !== true &&
        pathOf(one) === pathOf(file),
    );
}

/** A dry run needs the content only for the lines of the policy in this file. */
function contentFor(location: EntryLocation, { size }: Stats, { catalog }: ResourceContext): Uint8Array | null {
  if (location.planned !== undefined) return location.planned.bytes;
  const hasLines = catalog.some((one) => one.kind === "line" && pathOf(one) === location.path);
  return hasLines && size <= resourceLimits.sourceBytes ? readEntry(location, size).bytes : null;
}
