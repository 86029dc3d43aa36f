/**
 * Looks up users and groups of the machine by name or number: in the local files first, then through `getent` in a
 * directory service such as LDAP. One `Accounts` serves one run, and caches the numbers of names.
 *
 * `getent` says "not found" also while the directory is down. So whoever is about to act on a missing name asks
 * `requireMissing` first, which knows the names that the directory had, and asks whether it answers at all.
 */
import { closeSync, constants, fstatSync, openSync, readFileSync } from "node:fs";
import { Refused, systemCode } from "../../../../adapters/os/refused.ts";
import { quoted } from "../../../../core/kernel/text.ts";
import { AccountNotes, type NotesOptions } from "./account-notes.ts";
import type { ProgramResult, RunProgram } from "../commands/program.ts";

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

/**
 * The sources of nsswitch.conf that ask a directory service, each with its configuration files and a pattern that shows
 * that it is set up. Packages add their source when they are installed, and one that is not set up never answers.
 */
const directories: ReadonlyMap<string, { readonly paths: readonly string[]; readonly setUp: RegExp }> = new Map([
  ["ldap", { paths: ["/etc/nslcd.conf", "/etc/libnss-ldap.conf", "/etc/ldap.conf"], setUp: /^\s*(uri|host)\s/imu }],
  ["sss", { paths: ["/etc/sssd/sssd.conf"], setUp: /^\s*(\[domain\/|domains\s*=)/mu }],
  ["winbind", { paths: ["/etc/samba/smb.conf"], setUp: /^\s*security\s*=\s*(ads|domain)\b/imu }],
  ["nis", { paths: ["/etc/yp.conf"], setUp: /^\s*(ypserver|domain|broadcast)\b/mu }],
]);
/** Systemd assigns these numbers to a service for as long as it runs (DynamicUser). */
const lentNumbers = { min: 61_184, max: 65_519 };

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

/** The fields of a line of /etc/passwd or /etc/group. In both, [0] is the name and [2] is the uid or gid. */
type Row = readonly string[];

export class Accounts {
  readonly notes: AccountNotes;
  readonly #run: RunProgram;
  /** The uid or gid by "KIND NAME", for names that were looked up before. */
  readonly #known = new Map<string, number>();
  /** The accounts as a dry run would have left them so far, by name; null for a removed one. */
  readonly #pretended = { user: new Map<string, Row | null>(), group: new Map<string, Row | null>() };

  constructor(run: RunProgram, options: NotesOptions = { stateFolder: null, dryRun: true }) {
    this.#run = run;
    this.notes = new AccountNotes(options);
  }

  /** Throws `Refused`: USER_UNKNOWN, NAME_SERVICE. */
  uid(user: string): Promise<number> {
    return this.#number("user", user);
  }

  /** Throws `Refused`: GROUP_UNKNOWN, NAME_SERVICE. */
  gid(group: string): Promise<number> {
    return this.#number("group", group);
  }

  /** The name of a user that is given by name or number. Throws as `uid` does. */
  async userName(user: string): Promise<string> {
    return userOf(await this.#knownRow("user", user)).name;
  }

  /** Throws as `gid` does. */
  async knownGroup(key: string): Promise<Group> {
    return groupOf(await this.#knownRow("group", key));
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

  /** The users of /etc/passwd, without those of a directory service. */
  localUsers(): readonly User[] {
    return this.#localRows("user").map(userOf);
  }

  localGroups(): readonly Group[] {
    return this.#localRows("group").map(groupOf);
  }

  isLocal(kind: AccountKind, name: string): boolean {
    return this.#localRows(kind).some((row) => row[0] === name);
  }

  /** Whether the user is in the group by any source; a directory may not list the members of its groups. */
  async isMember(user: User, group: Group): Promise<boolean> {
    if (group.members.includes(user.name) || group.gid === user.gid) return true;
    const result = await this.#run(["id", "-G", "--", user.name], { timeoutS: lookupTimeoutS });
    return result.type === "exit" && result.output.split(/\s+/u).includes(String(group.gid));
  }

  /**
   * Call this for a name or number that was not found. Throws `Refused` (NAME_SERVICE) unless the account certainly
   * does not exist. With `isSystem` it does not wait for the directory, which may need that very account in order to
   * start.
   */
  async requireMissing(kind: AccountKind, key: string, isSystem = false): Promise<void> {
    const refusal = await this.caveatOfMissing(kind, key, isSystem);
    if (refusal !== null) throw refusal;
  }

  /** The refusal that `requireMissing` would throw; null if the account certainly does not exist. */
  async caveatOfMissing(kind: AccountKind, key: string, isSystem = false): Promise<Refused | null> {
    if (this.#pretended[kind].has(key)) return null;
    const sources = sourcesOf(kind);
    if (this.notes.wasInDirectory(kind, key, sources)) {
      const message =
        `The directory service had this ${kind} but no longer returns it, so it may be down; ` +
        `if the ${kind} has left it, take it out of the policy or create it by hand.`;
      return nameService(message, kind, key);
    }
    const asked = isSystem ? [] : sources.filter(isSetUp);
    for (const source of asked) {
      if (await this.#answers(kind, source)) continue;
      const message =
        `The directory service (${source}) does not answer, and this may be a ${kind} of it; ` +
        "start it, or take it out of /etc/nsswitch.conf if the machine has left it.";
      return nameService(message, kind, key);
    }
    // The directory may have come up since the name was looked up.
    return asked.length > 0 && (await this.#row(kind, key)) !== null ? notTold(kind, key) : null;
  }

  /** Drops what is cached; to be called after accounts have changed. */
  forget(): void {
    this.#known.clear();
  }

  /** In a dry run: makes later lookups see this user, or with null no user, under the name. */
  pretendUser(name: string, user: User | null): void {
    const row = user && [name, "", String(user.uid), String(user.gid), user.comment, user.home, user.shell];
    this.#pretended.user.set(name, row);
    this.forget();
  }

  /** Whether a dry run has made or changed this user, so that the machine does not have it so yet. */
  isPretended(user: string): boolean {
    return this.#pretended.user.has(user);
  }

  pretendGroup(name: string, group: Group | null): void {
    this.#pretended.group.set(name, group && [name, "", String(group.gid), group.members.join(",")]);
    this.forget();
  }

  async #number(kind: AccountKind, name: string): Promise<number> {
    if (isNumber(name)) return Number(name);
    const key = `${kind} ${name}`;
    const number = this.#known.get(key) ?? Number((await this.#knownRow(kind, name))[2]);
    this.#known.set(key, number);
    return number;
  }

  #localRows(kind: AccountKind): readonly Row[] {
    const pretended = this.#pretended[kind];
    const real = rowsOf(textOf(files[kind].path)).filter(([name = ""]) => !pretended.has(name));
    return [...real, ...pretended.values()].filter((row) => row !== null);
  }

  async #knownRow(kind: AccountKind, key: string): Promise<Row> {
    const row = await this.#row(kind, key);
    if (row !== null) return row;
    await this.requireMissing(kind, key);
    throw unknownRefusal(kind, key);
  }

  /** Finds an account by name or number, locally or with `getent`; null if neither has it. */
  async #row(kind: AccountKind, key: string): Promise<Row | null> {
    const [field, value] = isNumber(key) ? [2, String(Number(key))] : [0, key];
    const local = this.#localRows(kind).find((row) => row[field] === value);
    if (local !== undefined) {
      if (field === 0) this.notes.onLocal(kind, key);
      return local;
    }
    // Some names cannot be passed to `getent`: it would take them for an option or a number (4294967296 for root).
    if (field === 0 && /^-|^\s*[+-]?\d*$|[:\p{Cc}]/u.test(key)) return null;
    const result = await this.#getent([files[kind].table, value]);
    if (result.type === "not-started" || isExit(result, notFound)) return null;
    // Its name may differ from the one asked for: directories ignore case, and add their domain.
    const [row] = result.type === "exit" && result.code === 0 ? rowsOf(result.output) : [];
    if (row === undefined) throw notTold(kind, key);
    const [name = "", , number] = row;
    if (this.#pretended[kind].has(name)) return null;
    const isLent = Number(number) >= lentNumbers.min && Number(number) <= lentNumbers.max;
    if (!isLent) this.notes.onAnswer(kind, [value, name, String(number)], sourcesOf(kind));
    return row;
  }

  /**
   * Whether a directory service is up. `getent` is asked for a local account, and told to fall back to the local files
   * only if the directory is unavailable. So "not found" means that the directory has answered. If the account is
   * found, the directory alone is asked, since it may have an account of that name too.
   */
  async #answers(kind: AccountKind, source: string): Promise<boolean> {
    // Root is avoided, because some sources answer for it without asking their directory.
    const name = rowsOf(textOf(files[kind].path)).find((row) => row[2] !== "0")?.[0] ?? "root";
    const ask = (sources: string): Promise<ProgramResult> => this.#getent(["-s", sources, files[kind].table, name]);
    const result = await ask(`${source} [NOTFOUND=return] files`);
    return result.type === "exit" && (result.code !== 0 || isExit(await ask(source), 0));
  }

  #getent(words: readonly string[]): Promise<ProgramResult> {
    return this.#run(["getent", ...words], { timeoutS: lookupTimeoutS, outputBytesMax: fileBytesMax });
  }
}

function isExit(result: ProgramResult, code: number): boolean {
  return result.type === "exit" && result.code === code;
}

/** The sources that nsswitch.conf names, without the actions between them. */
function sourcesOf(kind: AccountKind): readonly string[] {
  const line = new RegExp(`^[ \\t]*${files[kind].table}[ \\t]*:([^#\\n]*)`, "mu").exec(textOf("/etc/nsswitch.conf"));
  return line?.[1]?.replace(/\[.*?\]/gu, " ").match(/\S+/gu) ?? [];
}

function isSetUp(source: string): boolean {
  const directory = directories.get(source);
  return directory?.paths.some((path) => directory.setUp.test(textOf(path))) === true;
}

/** A number that /etc/login.defs sets. The last line that sets it counts. */
export function loginNumber(key: string): number | undefined {
  const last = [...textOf("/etc/login.defs").matchAll(new RegExp(`^[ \\t]*${key}[ \\t]+(\\d+)`, "gmu"))].at(-1);
  return last === undefined ? undefined : Number(last[1]);
}

/** The fields of a line of a shadow file. A group has only a password there. */
export interface Shadow {
  readonly password: string;
  /** The day of its last change, counted from 1970; empty: it does not age. */
  readonly changed: string;
  /** Days until it may be changed again; empty: at once. */
  readonly minDays: string;
  /** Days for which a password is good; empty: for ever. */
  readonly maxDays: string;
  /** The day on which the account ends, counted from 1970; empty: never. */
  readonly expiry: string;
}

/**
 * The account's line in the shadow file; null if the line is missing there. Undefined if the account is not local or
 * needs no such line (its password field is not `x`), or if the file cannot be read.
 */
export function shadowOf(kind: AccountKind, name: string): Shadow | null | undefined {
  const fieldsIn = (text: string): Row | undefined =>
    `\n${text}`.split(`\n${name}:`, 2)[1]?.split("\n", 1)[0]?.split(":");
  const shadow = fieldsIn(textOf(files[kind].path))?.[0] === "x" ? textOf(files[kind].shadow) : "";
  if (shadow === "") return undefined;
  return shadowIn(fieldsIn(shadow) ?? []);
}

/** As `shadowOf`, for many users from one reading of the files. A password that /etc/passwd itself locks is null. */
export function userShadows(): (name: string) => Shadow | null | undefined {
  const [users, shadows] = [files.user.path, files.user.shadow].map((path) => {
    const rows = (textOf(path).match(/[^\n]+/gu) ?? []).map((line) => line.split(":"));
    // The first line of a name counts.
    return new Map(rows.toReversed().map(([name, ...fields]) => [name, fields]));
  });
  return (name) => {
    const [password = ""] = users?.get(name) ?? [];
    if (/^[!*]/u.test(password)) return null;
    return password !== "x" || shadows?.size === 0 ? undefined : shadowIn(shadows?.get(name) ?? []);
  };
}

function shadowIn([password, changed = "", minDays = "", maxDays = "", , , expiry = ""]: Row): Shadow | null {
  return password === undefined ? null : { password, changed, minDays, maxDays, expiry };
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

function notTold(kind: AccountKind, key: string): Refused {
  return nameService(`The machine could not look up that ${kind}; its name service may be down.`, kind, key);
}

function nameService(message: string, kind: AccountKind, key: string): Refused {
  return new Refused({ code: "NAME_SERVICE", message, value: key, next: `getent ${files[kind].table} ${quoted(key)}` });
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
