/** Checks who can write in stacks/, because those users decide what runs as root on every machine (PO-29). */
import { lstatSync, readdirSync, statSync, type Stats } from "node:fs";
import { join, relative } from "node:path";
import type { Refusal } from "../../core/kernel/refusal.ts";
import { quoted } from "../../core/kernel/text.ts";
import { membersOf } from "../os/group-members.ts";
import { systemCode, Refused } from "../os/refused.ts";
import { isPolicyPath } from "./layout.ts";

/** The user that publishes the folder, with its group. */
export type Publisher = Pick<Stats, "uid" | "gid">;

/** The first part of the policy that others than root, the publisher and its group can write; null without one. */
export function unsafeStacks(folder: string, { uid, gid }: Publisher): Refusal | null {
  const users = new Set([0, uid, ...(membersOf(gid) ?? [])]);
  const othersOf = (status: Stats): string | null => {
    if ((status.mode & 0o002) !== 0) return "Everybody";
    if (!users.has(status.uid)) return `User ${status.uid}`;
    if ((status.mode & 0o020) === 0 || status.gid === gid || status.gid === 0) return null;
    return membersOf(status.gid)?.every((one) => users.has(one)) === true ? null : `Group ${status.gid}`;
  };
  const paths = [folder];
  for (const path of paths) {
    try {
      const status = path === folder ? statSync(path) : lstatSync(path);
      const others = status.isSymbolicLink() ? null : othersOf(status);
      if (others !== null) {
        const message = `${others} can write this part of stacks/, and so decide what runs as root on every machine.`;
        const all = quoted(`${folder}/`);
        const next = `check the files for unwanted changes, then run chown -R ${uid}:${gid} ${all} && chmod -R o-w ${all}`;
        return { code: "STACKS_UNSAFE", message, value: path, next };
      }
      for (const name of status.isDirectory() ? readdirSync(path) : []) {
        const inner = join(path, name);
        if (isPolicyPath(relative(folder, inner))) paths.push(inner);
      }
    } catch (caught) {
      // The reader of stacks/ reports an unreadable file, if a policy needs it.
      if (systemCode(caught) === undefined) throw caught;
    }
  }
  return null;
}

/** For `doctor`, which takes the owner of the data directory for the server's user. Throws `Refused`. */
export function inspectStacks(dataDir: string): string {
  const unsafe = unsafeStacks(join(dataDir, "stacks"), statSync(dataDir));
  if (unsafe !== null) throw new Refused(unsafe);
  return "only the server's user and its group can write there";
}
