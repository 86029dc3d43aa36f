/**
 * A `directory` resource or a user's home may lie below folders that do not exist. Those are made along with it, owned
 * by the agent's user and with mode 0755. That would be wrong in two cases, so they are not made
 *
 *   - in a folder that others can write in or own: what is there should be theirs, and only the policy knows whose;
 *   - when another resource is to make them: with other rights, by a command, or not at all.
 */
import type { Resource } from "../../../../core/policy/resource.ts";
import { foldersAbove } from "../../../../core/policy/subject.ts";
import type { ResourceContext } from "../context.ts";
import { makeEntryFolder, statusOf } from "./entry.ts";
import { MissingFolder } from "./file-tree.ts";

export const parentRights = { mode: 0o755, uid: null, gid: null } as const;

/** The folders to make first, from the top down. Throws `MissingFolder` where they are not to be made. */
export function missingParents(path: string, ctx: ResourceContext): readonly string[] {
  try {
    ctx.tree.within(path, () => undefined);
    return [];
  } catch (caught) {
    const first = caught instanceof MissingFolder ? caught.folder : null;
    const above = foldersAbove(ctx.tree.shown(path));
    // If the missing folder lies behind a link, the policy has not named it, so it is not made.
    if (first === null || !above.includes(first)) throw caught;
    const missing = above.slice(above.indexOf(first));
    const isMadeByOthers = missing.some((folder) => ctx.catalog.some((other) => makes(other, folder)));
    if (isMadeByOthers || ctx.tree.within(first, (location) => location.isExposed())) throw caught;
    return missing;
  }
}

export function makeParents(folders: readonly string[], ctx: ResourceContext): void {
  for (const folder of folders) {
    ctx.tree.within(folder, (location) => {
      if (statusOf(location) === null) makeEntryFolder(location, parentRights);
    });
  }
}

function makes(resource: Resource, folder: string): boolean {
  if ("path" in resource) return resource.path === folder;
  return resource.kind === "command" && resource.creates !== null && `${resource.creates}/`.startsWith(`${folder}/`);
}
