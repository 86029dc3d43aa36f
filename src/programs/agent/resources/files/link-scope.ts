/**
 * The agent usually runs as root. A user who can replace a symbolic link in a managed path could make it write
 * elsewhere, such as into /etc. So each link on the way gets a scope: the folders that it may lead to, which depend on
 * the users who can replace it (RS-9).
 *
 * The owner of a link proves little: any user who can write in a folder can move a link of root into the place of
 * another one. So the rights of the folder decide, and the link's owner counts only where nobody else can replace it.
 */
import type { Stats } from "node:fs";
import { membersOf } from "../../../../adapters/os/group-members.ts";

const sticky = 0o1000;

/** Root and the user that the agent runs as. */
export function isTrusted(uid: number): boolean {
  return uid === 0 || uid === process.geteuid?.();
}

/** Whether other users can replace an entry of a trusted user in this folder. */
export function isExposed(folder: Stats): boolean {
  return !isTrusted(folder.uid) || (isOpen(folder) && (folder.mode & sticky) === 0);
}

/** The folders a link may lead to: all, those of one user, or those that the writers of its own folder can write. */
export type LinkScope = "anywhere" | { readonly owner: number } | { readonly writersOf: Stats };

/** The scope of a link in the folder. `owners`: its owner before and after its target was read. */
export function linkScopeOf(folder: Stats, owners: readonly [number, number]): LinkScope {
  if (!isTrusted(folder.uid)) return { owner: folder.uid };
  const [owner, after] = owners;
  if (!isOpen(folder)) return isTrusted(owner) ? "anywhere" : { owner };
  // In a sticky folder a user's link is safe, but a link of root may have been moved in from elsewhere.
  const isOwn = (folder.mode & sticky) !== 0 && owner === after && !isTrusted(owner);
  return isOwn ? { owner } : { writersOf: folder };
}

/** Whether the folder behind the link is in its scope. */
export function isInScope(reach: LinkScope, reached: Stats): boolean {
  if (reach === "anywhere") return true;
  if ("owner" in reach) return reached.uid === reach.owner;
  const { mode, gid } = reach.writersOf;
  const isForAll = (reached.mode & 0o002) !== 0;
  return isForAll || ((mode & 0o002) === 0 && (reached.mode & 0o020) !== 0 && reached.gid === gid);
}

/** Whether other users may write in a trusted user's folder. Access lists show in the bits of the group. */
export function isOpen({ mode, gid }: Stats): boolean {
  const isOwnGroup = gid === 0 || (process.geteuid?.() !== 0 && gid === process.getegid?.());
  return (mode & 0o002) !== 0 || ((mode & 0o020) !== 0 && !isOwnGroup && !isEmpty(gid));
}

/** Cached for a while, because each folder of each path needs it. */
const emptyGroups = new Map<number, { readonly isEmpty: boolean; readonly untilMs: number }>();
const keptMs = 10_000;

/** Whether the group is known to have no members but root and the agent's user. */
function isEmpty(gid: number): boolean {
  const known = emptyGroups.get(gid);
  if (known !== undefined && performance.now() < known.untilMs) return known.isEmpty;
  const isNobodys = membersOf(gid)?.every(isTrusted) ?? false;
  emptyGroups.set(gid, { isEmpty: isNobodys, untilMs: performance.now() + keptMs });
  return isNobodys;
}
