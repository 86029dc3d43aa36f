/** A folder with its mode and owner, without its content (RS-11). */
import { escapeUnsafe } from "../../../../core/kernel/text.ts";
import type { DirectoryResource } from "../../../../core/policy/resource.ts";
import {
  setFolderRights,
  makeEntryFolder,
  removeEntry,
  requireEmpty,
  requireSafeFolderRights,
  statusOfKind,
} from "./entry.ts";
import { modeText, requireSettableRights, rightsDifferences, rightsFor, wantedRights } from "./ownership.ts";
import type { EntryLocation } from "./file-tree.ts";
import { makeParents, missingParents, parentRights } from "./parent-folders.ts";
import { ok, checkPath, type CheckResult, type ResourceContext } from "../context.ts";

const newFolderMode = 0o755;

export async function checkDirectory(resource: DirectoryResource, ctx: ResourceContext): Promise<CheckResult> {
  if (resource.ensure === "absent") return checkAbsentDirectory(resource, ctx);
  const wanted = await wantedRights(resource, ctx);
  const parents = missingParents(resource.path, ctx);
  const check = (location: EntryLocation | null): CheckResult => {
    const current = location === null ? null : statusOfKind(location, "directory");
    const rights = rightsFor(wanted, current, newFolderMode);
    const made = parents.length === 0 ? "" : escapeUnsafe(`, and ${parents.join(", ")} above it`);
    const differences =
      current === null ? [`new folder, mode ${modeText(rights.mode)}${made}`] : rightsDifferences(rights, current);
    if (differences.length === 0) return ok;
    requireSettableRights(resource.path, rights, current);
    if (location !== null && current !== null) requireSafeFolderRights(location, rights);
    const apply = (): void => {
      makeParents(parents, ctx);
      ctx.tree.within(resource.path, (at) => {
        if (current === null) makeEntryFolder(at, rights);
        else setFolderRights(at, rights);
      });
    };
    const folders = [...parents.map((path) => ({ path, rights: parentRights })), { path: resource.path, rights }];
    const leaves = folders.map((folder) => ({ kind: "directory", ...folder }) as const);
    return { type: "differs", summary: differences.join("; "), leaves, apply };
  };
  return parents.length > 0 ? check(null) : checkPath(ctx, resource.path, "present", check);
}

function checkAbsentDirectory({ path }: DirectoryResource, ctx: ResourceContext): CheckResult {
  return checkPath(ctx, path, "absent", (location) => {
    if (location === null || statusOfKind(location, "directory") === null) return ok;
    requireEmpty(location);
    const apply = (): void => ctx.tree.within(path, (at) => removeEntry(at, "directory"));
    return { type: "differs", summary: "removed", leaves: [{ kind: "absent", path }], apply };
  });
}
