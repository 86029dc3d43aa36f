/**
 * The users besides root and this process's user who can change the file at a path: through the file, the links to it,
 * or a folder above it.
 *
 * The check is safe before the file is opened: a user who could replace it in between is among the writers.
 */
import { lstatSync } from "node:fs";
import { membersOf } from "./group-members.ts";
import { storageRefusal } from "./refused.ts";
import { entriesOfPath, type PathEntry } from "./path-entries.ts";

export interface Writers {
  /** Other users, each with the first path that they can write. */
  readonly users: ReadonlyMap<number, string>;
  /** The first path that everybody or a group of several can write. */
  readonly sharedPath: string | null;
}

const sticky = 0o1000;

/** The writers of an absolute path, as far as it exists. Throws `Refused` with the codes of storage. */
export function writersOf(path: string): Writers {
  const users = new Map<number, string>();
  let sharedPath: string | null = null;
  for (const entry of entriesTo(path)) {
    for (const user of writersOfEntry(entry)) {
      if (user === "many") sharedPath ??= entry.path;
      else if (user !== 0 && user !== process.geteuid?.() && !users.has(user)) users.set(user, entry.path);
    }
  }
  return { users, sharedPath };
}

function entriesTo(path: string): readonly PathEntry[] {
  try {
    return [{ path: "/", status: lstatSync("/") }, ...entriesOfPath(path).entries];
  } catch (caught) {
    throw storageRefusal(path, caught);
  }
}

/** The first path that users other than root, this process's user and `owner` can change; null when there is none. */
export function firstWritable({ users, sharedPath }: Writers, owner: number | null): string | null {
  if (sharedPath !== null) return sharedPath;
  for (const [user, path] of users) if (user !== owner) return path;
  return null;
}

function writersOfEntry({ status }: PathEntry): readonly (number | "many")[] {
  const { uid, gid, mode } = status;
  // Nobody writes into a link; and a sticky folder leaves each entry to its owner, who is looked at next.
  if (status.isSymbolicLink() || (status.isDirectory() && (mode & sticky) !== 0)) return [uid];
  if ((mode & 0o002) !== 0) return [uid, "many"];
  if ((mode & 0o020) === 0 || gid === 0) return [uid];
  const members = membersOf(gid);
  // Debian gives each user a group of their own, so a group with one member counts as that user.
  return members === null || members.length > 1 ? [uid, "many"] : [uid, ...members];
}
