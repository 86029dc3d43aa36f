/**
 * The keys in the home of a removed user. The home stays, and the next user with that name or number gets it. So the
 * keys of the policy are removed, and those that others added are moved to where sshd does not look.
 */
import { lstatSync, renameSync } from "node:fs";
import { inTurn } from "./account-tools.ts";
import type { User } from "./accounts.ts";
import {
  checkLinesGone,
  holdsKey,
  isHomeShared,
  keyFilesOf,
  keyPaths,
  policyLinesOf,
  type KeyFile,
} from "./authorized-keys.ts";
import { ok, type CheckResult, type ResourceContext } from "../context.ts";
import { statusOf, writeEntry } from "../files/entry.ts";
import { homeStatus } from "./user-home.ts";
import { isOnNetworkDisk } from "../../../../adapters/os/network-disk.ts";
import { unlessRefused } from "../../../../adapters/os/refused.ts";

type Holder = Pick<User, "name" | "uid" | "home">;

/** Removes the keys that the policy has put into the user's key files, and leaves all others. */
export function checkPolicyKeysGone(user: Holder, ctx: ResourceContext): CheckResult {
  // A link may lead to the keys of another user.
  if (!isOnlyHolder(user, ctx) || isLink(keyPaths(user.home)[0], ctx)) return ok;
  const files = keyFilesOf(user, ctx);
  const goes = policyLinesOf(files[0]);
  // The first file has the markers, so it is changed last.
  return inTurn(files.toReversed().map((file) => (file === null ? ok : checkLinesGone(file, goes, ctx))));
}

/** Removes the policy's keys, and renames to NAME.removed each key file that may still have other keys. */
export function checkAllKeysGone(user: Holder, ctx: ResourceContext): CheckResult {
  if (!isOnlyHolder(user, ctx)) return ok;
  const [folder, ...paths] = keyPaths(user.home);
  if (isLink(folder, ctx)) return setAside(folder, null, ctx);
  const files = keyFilesOf(user, ctx);
  const isOfPolicy = policyLinesOf(files[0]);
  const others = paths.map((path, at) => {
    const file = files[at] ?? null;
    const mayHoldKeys =
      file === null
        ? unlessRefused(() => ctx.tree.within(path, statusOf)) !== null
        : file.lines.some((line) => holdsKey(line) && !isOfPolicy(line));
    return mayHoldKeys ? setAside(path, file, ctx) : ok;
  });
  return inTurn([checkPolicyKeysGone(user, ctx), ...others]);
}

/** Keys in a home that another user or another machine has too are not this account's to take away. */
function isOnlyHolder(user: Holder, ctx: ResourceContext): boolean {
  const owner = unlessRefused(() => homeStatus(user.home, ctx))?.uid;
  if ((owner !== user.uid && owner !== 0) || isHomeShared(user, ctx)) return false;
  return !isOnNetworkDisk(user.home);
}

function isLink(path: string, { tree }: ResourceContext): boolean {
  return unlessRefused(() => tree.within(path, statusOf))?.isSymbolicLink() === true;
}

/** Renames the entry, whatever it is. A plain file leaves an empty one with its owner and mode in its place. */
function setAside(path: string, file: KeyFile | null, { tree }: ResourceContext): CheckResult {
  const bytes = Buffer.alloc(0);
  const apply = (): void =>
    tree.within(path, (at) => {
      const aside = (count: number): string => at.systemPath(`${at.name}.removed${count === 1 ? "" : `-${count}`}`);
      let count = 1;
      while (lstatSync(aside(count), { throwIfNoEntry: false }) !== undefined) count++;
      renameSync(at.systemPath(at.name), aside(count));
      if (file === null) at.sync();
      else writeEntry(at, bytes, file.rights);
    });
  return {
    type: "differs",
    summary: `keys set aside as ${path}.removed`,
    leaves: [file === null ? { kind: "absent", path } : { kind: "file", path, rights: file.rights, bytes }],
    apply,
  };
}
