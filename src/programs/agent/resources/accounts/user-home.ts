/** The home of a user. It is made where it is missing, and never moved, removed or given to another (RS-45). */
import { statSync, type Stats } from "node:fs";
import type { UserResource } from "../../../../core/policy/resource.ts";
import type { User } from "./accounts.ts";
import { ok, type CheckResult, type ResourceContext } from "../context.ts";
import { makeEntryFolder, statusOf } from "../files/entry.ts";
import { MissingFolder } from "../files/file-tree.ts";
import { makeParents, missingParents, parentRights } from "../files/parent-folders.ts";

/** The home of users that have none. By Debian's policy (9.2.3) it never exists. */
export const noHome = "/nonexistent";
export const homes = "/home";
export const homeMode = 0o750;

/** The home that the user gets when it is created. */
export function newHome({ name, home, system, authorizedKeys = [] }: UserResource): string {
  return home ?? (system === true && authorizedKeys.length === 0 ? noHome : `${homes}/${name}`);
}

/** Null when it is missing. Throws `Refused` where the path is unsafe, or something else is in the way. */
export function homeStatus(home: string, { tree }: ResourceContext): Stats | null {
  try {
    const status = home === "/" ? undefined : tree.within(home, statusOf);
    if (status === null || status?.isDirectory() === true) return status;
    return tree.inFolder(home, (folder) => statSync(folder));
  } catch (caught) {
    if (caught instanceof MissingFolder && caught.folder !== null) return null;
    throw caught;
  }
}

/** A user that exists gets a missing home only if the resource names one, or has keys to keep in it. */
export function checkHome(resource: UserResource, { home, uid, gid }: User, ctx: ResourceContext): CheckResult {
  const isNeeded = resource.home !== undefined || (resource.authorizedKeys ?? []).length > 0;
  if (!isNeeded || home === noHome || homeStatus(home, ctx) !== null) return ok;
  const parents = missingParents(home, ctx);
  const rights = { mode: homeMode, uid, gid };
  const above = parents.map((path) => ({ kind: "directory", path, rights: parentRights }) as const);
  const apply = (): void => {
    makeParents(parents, ctx);
    ctx.tree.within(home, (at) => makeEntryFolder(at, rights));
  };
  return {
    type: "differs",
    summary: `new home ${home}`,
    leaves: [...above, { kind: "directory", path: home, rights }],
    apply,
  };
}
