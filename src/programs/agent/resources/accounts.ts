/**
 * Users and groups of the machine by name or number: from local files first, then through `getent` from a directory
 * service. Numbers are kept for one run.
 */
import { closeSync, constants, fstatSync, openSync, readFileSync } from "node:fs";
import { Refused, systemCode } from "../../../adapters/os/refused.ts";
import type { RunProgram } from "./program.ts";

const fileBytesMax = 4_194_304;
const lookupTimeoutS = 10;
const notFound = 2;
/** The next number is -1 to system calls, which then leave the owner unchanged. */
const numberMax = 4_294_967_294;

/** Stands for the number of an account that is yet to be created. */
export const comingNumber = -1;

export type AccountKind = "user" | "group";
const files: {
  readonly [K in AccountKind]: { readonly path: string; readonly table: string; readonly shadow: string };
} = {
  user: { path: "/etc/passwd", table: "passwd", shadow: "/etc/shadow" },
  group: { path: "/etc/group", table: "group", shadow: "/etc/gshadow" },
};

export interface User {
  readonly name: string;
  readonly uid: number;
  readonly gid: number;
  readonly comment: string;
  readonly home: string;
  readonly shell: string;
}

export interface Group {
  readonly name: string;
  readonly gid: number;
  readonly members: readonly string[];
}

/** The fields of a line of /etc/passwd or /etc/group. */
type Row = readonly string[];

export class Accounts {
  readonly #run: RunProgram;
  readonly #known = new Map<string, number>();
  /** By name, what a dry run would have made of accounts by now; null: removed. */
  readonly #pretended = { user: new Map<string, Row | null>(), group: new Map<string, Row | null>() };

  constructor(run: RunProgram) {
    this.#run = run;
  }

  /** Throws `Refused` (USER_UNKNOWN). */
  uid(user: string): Promise<number> {
    return this.#number("user", user);
  }

  /** Throws `Refused` (GROUP_UNKNOWN). */
  gid(group: string): Promise<number> {
    return this.#number("group", group);
  }

  /** The name of a user that is given by name or number. Throws `Refused` (USER_UNKNOWN). */
  async userName(user: string): Promise<string> {
    const found = await this.user(user);
    if (found === null) throw unknownRefusal("user", user);
    return found.name;
  }

  /** By name or number, as it is now. */
  async user(key: string): Promise<User | null> {
    const row = await this.#row("user", key);
    return row === null ? null : userOf(row);
  }

  /** By name or number, as it is now. */
  async group(key: string): Promise<Group | null> {
    const row = await this.#row("group", key);
    return row === null ? null : groupOf(row);
  }

  /** Without those of a directory service. */
  localUsers(): readonly User[] {
    return this.#localRows("user").map(userOf);
  }

  localGroups(): readonly Group[] {
    return this.#localRows("group").map(groupOf);
  }

  /** After a change of accounts. */
  forget(): void {
    this.#known.clear();
  }

  pretendUser(name: string, user: User | null): void {
    const row = user && [name, "", String(user.uid), String(user.gid), user.comment, user.home, user.shell];
    this.#pretended.user.set(name, row);
    this.forget();
  }

  pretendGroup(name: string, group: Group | null): void {
    this.#pretended.group.set(name, group && [name, "", String(group.gid), group.members.join(",")]);
    this.forget();
  }

  async #number(kind: AccountKind, name: string): Promise<number> {
    if (isNumber(name)) return Number(name);
    const key = `${kind} ${name}`;
    const number = this.#known.get(key) ?? Number((await this.#row(kind, name))?.[2]);
    if (Number.isNaN(number)) throw unknownRefusal(kind, name);
    this.#known.set(key, number);
    return number;
  }

  #localRows(kind: AccountKind): readonly Row[] {
    const pretended = this.#pretended[kind];
    const real = rowsOf(textOf(files[kind].path)).filter(([name = ""]) => !pretended.has(name));
    return [...real, ...pretended.values()].filter((row) => row !== null);
  }

  async #row(kind: AccountKind, key: string): Promise<Row | null> {
    const [field, value] = isNumber(key) ? [2, String(Number(key))] : [0, key];
    const isWanted = (row: Row): boolean => row[field] === value;
    const local = this.#localRows(kind).find(isWanted);
    if (local !== undefined) return local;
    // Names that begin with a dash would be options of `getent`; nobody has one.
    if (!/^[^-:\s][^:\s]*$/.test(key)) return null;
    const options = { timeoutS: lookupTimeoutS, outputBytesMax: fileBytesMax };
    const result = await this.#run(["getent", files[kind].table, value], options);
    if (result.type === "not-started" || (result.type === "exit" && result.code === notFound)) return null;
    const row = result.type === "exit" && result.code === 0 ? rowsOf(result.output).find(isWanted) : undefined;
    if (row === undefined) return notTold(kind, key);
    return this.#pretended[kind].has(row[0] ?? "") ? null : row;
  }
}

/**
 * The password field that the shadow file has of an account; null: its line is missing there. Undefined for one that is
 * not local or needs no such line, and where the file cannot be read.
 */
export function shadowOf(kind: AccountKind, name: string): string | null | undefined {
  const fieldIn = (text: string): string | undefined => `\n${text}`.split(`\n${name}:`, 2)[1]?.split(":", 1)[0];
  const shadow = fieldIn(textOf(files[kind].path)) === "x" ? textOf(files[kind].shadow) : "";
  return shadow === "" ? undefined : (fieldIn(shadow) ?? null);
}

/** Whether the shadow file has a line of an account that is gone from its table. */
export function isLeftInShadow(kind: AccountKind, name: string): boolean {
  const isIn = (path: string): boolean => `\n${textOf(path)}`.includes(`\n${name}:`);
  return isIn(files[kind].shadow) && !isIn(files[kind].path);
}

function isNumber(name: string): boolean {
  return /^\d{1,10}$/.test(name) && Number(name) <= numberMax;
}

export function unknownRefusal(kind: AccountKind, name: string): Refused {
  const message = `This machine has no such ${kind}; add a ${kind} resource for it, or the package that creates it.`;
  return new Refused({ code: kind === "user" ? "USER_UNKNOWN" : "GROUP_UNKNOWN", message, value: name });
}

function notTold(kind: AccountKind, name: string): never {
  const message = `The machine could not look up that ${kind}; its name service may be down.`;
  throw new Refused({ code: "NAME_SERVICE", message, value: name, next: `getent ${files[kind].table} ${name}` });
}

function rowsOf(text: string): readonly Row[] {
  const rows = text.split("\n").map((line) => line.split(":"));
  return rows.filter((row) => /^\d{1,10}$/.test(row[2] ?? ""));
}

function userOf([name = "", , uid, gid, comment = "", home = "", shell = ""]: Row): User {
  return { name, uid: Number(uid), gid: Number(gid), comment, home, shell };
}

function groupOf([name = "", , gid, members = ""]: Row): Group {
  return { name, gid: Number(gid), members: members === "" ? [] : members.split(",") };
}

/** Empty when the file is missing, unreadable or far too large. */
export function textOf(path: string): string {
  try {
    const descriptor = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
    try {
      const status = fstatSync(descriptor);
      return status.isFile() && status.size <= fileBytesMax ? readFileSync(descriptor, "utf8") : "";
    } finally {
      closeSync(descriptor);
    }
  } catch (caught) {
    if (systemCode(caught) === undefined) throw caught;
    return "";
  }
}
