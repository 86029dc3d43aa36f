/**
 * The `symlink` resource. With `--root`, a folder stands for the machine, and a link has to lead where it would if that
 * folder were `/`. So an absolute target is written as the relative one that ends at the same place below the root, and
 * a target that climbs out of the root is refused. A `check` runs with the link changed (file-check.ts).
 */
import type { SymlinkResource } from "../../../../core/policy/resource.ts";
import { escapeUnsafe } from "../../../../core/kernel/text.ts";
import { Refused } from "../../../../adapters/os/refused.ts";
import { linkTarget, removeEntry, statusOfKind, writeLink } from "./entry.ts";
import { changeChecked } from "./file-check.ts";
import { previewOf } from "./file.ts";
import type { EntryLocation } from "./file-tree.ts";
import { ok, checkPath, type CheckResult, type ResourceContext } from "../context.ts";

export function checkSymlink({ path, ensure, target, check }: SymlinkResource, ctx: ResourceContext): CheckResult {
  const checked = check === undefined ? { path } : { path, wholeCheck: check };
  const preview = previewOf(checked, "");
  return checkPath(ctx, path, ensure, (location) => {
    const current = location === null || statusOfKind(location, "symlink") === null ? null : linkTarget(location);
    if (ensure === "absent") {
      if (current === null) return ok;
      const remove = (): void => ctx.tree.within(path, (at) => removeEntry(at, "symlink"));
      return {
        type: "differs",
        summary: escapeUnsafe(`removed, it led to ${current}`),
        leaves: [{ kind: "absent", path }],
        preview,
        apply: () => changeChecked(checked, { target: null }, remove, ctx),
      };
    }
    if (location !== null && current === writtenTarget(ctx, location, target)) return ok;
    const what = escapeUnsafe(current === null ? `new link to ${target}` : `target ${current} -> ${target}`);
    const write = (): void =>
      ctx.tree.within(path, (at) => {
        // Called only to throw, should the path have become another kind of entry since the check.
        statusOfKind(at, "symlink");
        writeLink(at, writtenTarget(ctx, at, target));
      });
    const written = location === null ? target : writtenTarget(ctx, location, target);
    return {
      type: "differs",
      summary: what,
      preview,
      leaves: [{ kind: "symlink", path, bytes: Buffer.from(written) }],
      apply: () => changeChecked(checked, { target: written }, write, ctx),
    };
  });
}

/** Throws `Refused`: TARGET_BAD, LINK_LEAVES_ROOT. */
function writtenTarget(ctx: ResourceContext, location: EntryLocation, target: string): string {
  if (target === "" || target.includes("\0")) {
    const message = "The target of this link is empty, or holds a zero byte.";
    throw new Refused({ code: "TARGET_BAD", message, value: target, next: "correct it in the policy, and publish" });
  }
  if (ctx.tree.root === null) return target;
  const isAbsolute = target.startsWith("/");
  let depth = isAbsolute ? 0 : location.depth;
  for (const part of target.split("/")) {
    if (part === "..") depth--;
    else if (part !== "" && part !== ".") depth++;
    if (depth >= 0) continue;
    const message = "The target leads out of the root; name one below it.";
    throw new Refused({ code: "LINK_LEAVES_ROOT", message, value: target });
  }
  if (!isAbsolute) return target;
  return `${"../".repeat(location.depth)}${target.replace(/^\/+/, "")}` || ".";
}
