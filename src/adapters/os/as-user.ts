/**
 * Words the advice on how root runs a command as the server's user. A bare machine has runuser and setpriv, but no
 * sudo.
 */
import { quoted } from "../../core/kernel/text.ts";
import { findUser } from "./group-members.ts";

/** The words before the command. runuser takes only names, and containers run as numbers without one. */
export function asUser({ uid, gid }: { readonly uid: number; readonly gid: number }): string {
  const name = findUser(String(uid))?.name;
  if (name === undefined) return `setpriv --reuid ${uid} --regid ${gid} --clear-groups`;
  return `runuser -u ${quoted(name)} --`;
}

/** The command that started this process, with all its options. */
export function ownCommandLine(): string {
  const [node = "", script = "", ...args] = process.argv;
  // In a single executable, argv names the program twice.
  const program = process.getBuiltinModule("node:sea").isSea() ? [node] : [node, script];
  return [...program, ...args].map(quoted).join(" ");
}
