/**
 * Looks up users and the members of groups. Write access for a group without members gives nobody access; `staff` on
 * Debian, which owns folders below /usr/local, is such a group.
 */
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";

/** The users of a group, by number; null when the group, or a user it lists, is not known here. */
export function membersOf(gid: number): readonly number[] | null {
  const id = String(gid);
  const people = linesOf("passwd");
  const groups = [...linesOf("group"), ...answerOf("group", id)].filter(([, , number]) => number === id);
  if (groups.length === 0) return null;
  const users = new Set(people.filter(([, , , group]) => group === id).map(([, , user]) => Number(user)));
  for (const name of groups.flatMap(([, , , names = ""]) => names.split(",")).filter((one) => one !== "")) {
    const user = [...people, ...answerOf("passwd", name)].find(([known]) => known === name)?.[2];
    if (user === undefined) return null;
    users.add(Number(user));
  }
  return [...users];
}

export interface User {
  readonly name: string;
  readonly uid: number;
  readonly gid: number;
}

/** The user of this name or number, with its primary group; null when it is not known here. */
export function findUser(key: string): User | null {
  const isIt = ([name, , uid]: string[]): boolean => uid !== undefined && (name === key || uid === key);
  const [name, , uid, gid] = linesOf("passwd").find(isIt) ?? answerOf("passwd", key).find(isIt) ?? [];
  return name === undefined ? null : { name, uid: Number(uid), gid: Number(gid) };
}

function linesOf(table: "passwd" | "group"): string[][] {
  return fieldsOf(() => readFileSync(`/etc/${table}`, "utf8"));
}

/** The answer of a directory service, through `getent`. */
function answerOf(table: "passwd" | "group", key: string): string[][] {
  return fieldsOf(() => execFileSync("getent", [table, key], { encoding: "utf8", timeout: 5_000, stdio: "pipe" }));
}

function fieldsOf(read: () => string): string[][] {
  try {
    const lines = read().split("\n");
    return lines.map((line) => line.split(":"));
  } catch {
    return []; // No such file, program, or answer.
  }
}
