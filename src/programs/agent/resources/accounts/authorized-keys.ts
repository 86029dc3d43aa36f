/**
 * The keys of a user in ~/.ssh/authorized_keys (RS-46). A comment line (a "marker") names each key of the policy by its
 * fingerprint, so a key that leaves the policy is recognized and removed, and no edit by hand makes another key look
 * like it. Sshd also reads authorized_keys2, so a key that is removed or restricted is taken out of that file too.
 */
import type { Stats } from "node:fs";
import { resolve } from "node:path/posix";
import { quoted } from "../../../../core/kernel/text.ts";
import type { UserResource } from "../../../../core/policy/resource.ts";
import { keyFingerprint, keyForm } from "../../../../adapters/os/authorized-key.ts";
import { Refused, unlessRefused } from "../../../../adapters/os/refused.ts";
import { inTurn } from "./account-tools.ts";
import type { User } from "./accounts.ts";
import { checkPath, ok, type CheckResult, type ResourceContext } from "../context.ts";
import {
  linkTarget,
  makeEntryFolder,
  readEntry,
  removeEntry,
  setFolderRights,
  statusOf,
  statusOfKind,
  writeEntry,
  type Rights,
} from "../files/entry.ts";
import { editedFileBytesMax, requireText } from "../lines/line.ts";
import { homeFault, passedOverFor } from "./sshd-refusals.ts";
import { bytesWith, inBytes, readLines, type TextFile, type TextLine } from "../lines/text-lines.ts";
import { homeStatus, noHome } from "./user-home.ts";

const marker = "# Kept by vigo: ";
/** Sshd ignores keys that others could have written. */
const othersWrite = 0o022;

/** The lines of the policy by the fingerprint of their key; one key may stand there with several options. */
type Wanted = ReadonlyMap<string, ReadonlySet<string>>;

export interface KeyFile extends TextFile {
  readonly path: string;
  readonly rights: Rights;
}

/** The folder of a user's keys, and the files that sshd reads there by default. */
export function keyPaths(home: string): readonly [folder: string, first: string, second: string] {
  return [resolve(home, ".ssh"), resolve(home, ".ssh/authorized_keys"), resolve(home, ".ssh/authorized_keys2")];
}

/** Compares the user's key files with the policy. With `exclusiveKeys`, keys that the policy lacks are removed too. */
export function checkKeys(resource: UserResource, user: User, ctx: ResourceContext): CheckResult {
  if (resource.authorizedKeys === undefined) return ok;
  const [folderPath] = keyPaths(user.home);
  const [first, second] = keyFilesOf(user, ctx);
  const { wanted } = wantedKeys(resource.authorizedKeys, [first, second]);
  const home = homeStatus(user.home, ctx);
  const folder = home === null ? null : ctx.tree.within(folderPath, (at) => statusOfKind(at, "directory"));
  if (folder === null && wanted.size === 0) return ok;
  if (!hasOwnHome(user, home, ctx)) {
    throw unsafe("The user has no home of its own to keep keys in; give it one with `home`.", user.home);
  }
  const isExclusive = resource.exclusiveKeys === true;
  const marked = markedIn(first?.lines ?? []);
  // Which lines leave authorized_keys2: with `exclusiveKeys` all keys; else the keys that have left the policy, and
  // lines that have a key of the policy with other options.
  const goes = (line: TextLine): boolean => {
    const fingerprint = keyFingerprint(line.text) ?? "";
    const texts = wanted.get(fingerprint);
    if (isExclusive) return holdsKey(line);
    return texts === undefined ? marked.has(fingerprint) : !texts.has(line.text.trim());
  };
  const unread = isExclusive && folder !== null ? checkUnreadGone(user, ctx) : ok;
  // The second file comes first, because the markers in the first one say what to remove from it.
  return inTurn([
    second === null ? unread : checkLinesGone(second, goes, ctx),
    checkFirstFile({ wanted, isExclusive }, { user, home, folder }, ctx),
  ]);
}

/** Checks the lines of ~/.ssh/authorized_keys, and that others can write neither to that file nor to ~/.ssh. */
function checkFirstFile(
  { wanted, isExclusive }: { readonly wanted: Wanted; readonly isExclusive: boolean },
  { user, home, folder }: { readonly user: User; readonly home: Stats | null; readonly folder: Stats | null },
  ctx: ResourceContext,
): CheckResult {
  const [folderPath, path] = keyPaths(user.home);
  return checkPath(ctx, path, "absent", (location) => {
    const file =
      location === null || statusOfKind(location, "file") === null ? null : readEntry(location, editedFileBytesMax);
    if (file === null && wanted.size === 0) return ok;
    // A crash may leave a new folder as root's; `setFolderRights` gives away only one that is empty.
    const isLeftOver = file === null && home?.uid === user.uid && folder?.uid === 0 && (folder.mode & 0o777) === 0o700;
    const folderRights = rightsOf(folderPath, isLeftOver ? null : folder, user, 0o700);
    const rights = rightsOf(path, file?.status ?? null, user, 0o600);
    const before = file?.bytes ?? Buffer.alloc(0);
    requireText(path, before);
    const old = readLines(before);
    const lines = withKeys(old.lines, wanted, isExclusive);
    const after = bytesWith(old, lines);
    const isOpen = [folder, file?.status].some((status) => ((status?.mode ?? 0) & othersWrite) !== 0);
    if (after.equals(before) && !isOpen) return ok;
    const apply = (): void => {
      ctx.tree.within(folderPath, (at) => (folder === null ? makeEntryFolder : setFolderRights)(at, folderRights));
      ctx.tree.within(path, (at) => writeEntry(at, after, rights));
    };
    const leaves = [
      { kind: "directory", path: folderPath, rights: folderRights },
      { kind: "file", path, rights, bytes: after },
    ] as const;
    const { counts, preview } = describe(old.lines, lines);
    const summary = `authorized keys ${counts}${isOpen ? ", no longer writable by others" : ""}`;
    return { type: "differs", summary, preview, leaves, apply };
  });
}

/** Both files of keys; null for one that is missing, is no plain file, or cannot be read. */
export function keyFilesOf(
  { home }: Pick<User, "home">,
  ctx: ResourceContext,
): readonly [KeyFile | null, KeyFile | null] {
  const read = (path: string): KeyFile | null =>
    unlessRefused(() =>
      ctx.tree.within(path, (at) => {
        if (statusOf(at)?.isFile() !== true) return null;
        const { bytes, status } = readEntry(at, editedFileBytesMax);
        const rights = { mode: status.mode & 0o777, uid: status.uid, gid: status.gid };
        return bytes.length > editedFileBytesMax ? null : { ...readLines(bytes), path, rights };
      }),
    );
  const [, first, second] = keyPaths(home);
  return [read(first), read(second)];
}

/** Takes lines out of a file of keys, which keeps its owner and mode. */
export function checkLinesGone(file: KeyFile, goes: (line: TextLine) => boolean, ctx: ResourceContext): CheckResult {
  const { path, rights } = file;
  const lines = file.lines.filter((line) => !goes(line));
  if (lines.length === file.lines.length) return ok;
  const bytes = bytesWith(file, lines);
  const { counts, preview } = describe(file.lines, lines);
  return {
    type: "differs",
    summary: `keys in ${path} ${counts}`,
    preview,
    leaves: [{ kind: "file", path, rights, bytes }],
    apply: () => ctx.tree.within(path, (at) => writeEntry(at, bytes, rights)),
  };
}

/**
 * For `exclusiveKeys`: removes an authorized_keys2 that `keyFilesOf` did not read, such as a link or a huge file,
 * because sshd would still accept its keys. A link to authorized_keys itself may stay.
 */
function checkUnreadGone({ home }: User, ctx: ResourceContext): CheckResult {
  const [folder, first, path] = keyPaths(home);
  const isRead = ctx.tree.within(path, (at) => {
    const status = statusOf(at);
    return status?.isSymbolicLink() === true ? resolve(folder, linkTarget(at)) !== first : status?.isFile() === true;
  });
  if (!isRead) return ok;
  const apply = (): void => ctx.tree.within(path, (at) => removeEntry(at, "file"));
  return { type: "differs", summary: `${path} removed`, leaves: [{ kind: "absent", path }], apply };
}

/** Why the keys of the policy would let nobody in, or are not written. The home is left as it is. */
export function keysObjection({ authorizedKeys = [] }: UserResource, user: User, ctx: ResourceContext): Refused | null {
  if (authorizedKeys.length === 0) return null;
  const home = homeStatus(user.home, ctx);
  const fault = home === null ? null : homeFault(home, user, ctx);
  return fault === null ? wantedKeys(authorizedKeys, keyFilesOf(user, ctx)).objection : unsafe(fault, user.home);
}

/**
 * The lines to write for the policy's keys. If sshd would ignore the policy's line for a key, and `files` have a
 * working line for that key, the working line is kept instead and `objection` says so.
 */
function wantedKeys(
  lines: readonly string[],
  files: readonly (KeyFile | null)[],
): { readonly wanted: Wanted; readonly objection: Refused | null } {
  const wanted = new Map<string, Set<string>>();
  for (const [at, line] of lines.entries()) {
    const fingerprint = keyFingerprint(line.trim());
    // The refusal does not quote the line, which may be a private key.
    if (fingerprint === null) throw new Refused({ code: "ACCOUNT_BAD", message: keyForm, value: `key ${at + 1}` });
    wanted.getOrInsertComputed(fingerprint, () => new Set()).add(inBytes(line.trim()));
  }
  let objection: Refused | null = null;
  for (const [fingerprint, texts] of wanted) {
    const faults = [...texts].map(passedOverFor);
    if (faults.includes(null)) continue;
    const working = files
      .flatMap((file) => file?.lines.map(({ text }) => text.trim()) ?? [])
      .filter((text) => keyFingerprint(text) === fingerprint && passedOverFor(text) === null);
    if (working.length === 0) continue;
    wanted.set(fingerprint, new Set(working));
    const message = `Sshd would ignore the new line of this key, so the old one stays. ${faults[0]}`;
    objection ??= new Refused({ code: "ACCOUNT_BAD", message, value: fingerprint });
  }
  return { wanted, objection };
}

/** The fingerprints of the keys that the policy has put there. */
function markedIn(lines: readonly TextLine[]): ReadonlySet<string> {
  return new Set(
    lines.flatMap(({ text }) => (text.startsWith(marker) && text !== marker ? [text.slice(marker.length)] : [])),
  );
}

/** A test for the lines that the policy has put into this file: its keys and their marks. */
export function policyLinesOf(first: KeyFile | null): (line: TextLine) => boolean {
  const marked = markedIn(first?.lines ?? []);
  return ({ text }) => text.startsWith(marker) || marked.has(keyFingerprint(text) ?? "");
}

/** Every line but a comment counts, because sshd may find a key where vigo finds none. */
export function holdsKey({ text }: TextLine): boolean {
  return !/^\s*(#|$)/u.test(text);
}

/**
 * The new lines of authorized_keys. A wanted key and its marker replace all lines with that key, or an old line without
 * the policy's options would still let the holder in. Wanted keys that the file lacks are appended.
 */
function withKeys(lines: readonly TextLine[], wanted: Wanted, isExclusive: boolean): readonly TextLine[] {
  const marked = markedIn(lines);
  const left = new Map(wanted);
  const take = (fingerprint: string): TextLine[] => {
    const texts = left.get(fingerprint);
    left.delete(fingerprint);
    return texts === undefined ? [] : [`${marker}${fingerprint}`, ...texts].map((text) => ({ text, end: "\n" }));
  };
  const kept = lines.flatMap((line) => {
    if (!holdsKey(line)) return line.text.startsWith(marker) ? [] : [line];
    const fingerprint = keyFingerprint(line.text) ?? "";
    if (wanted.has(fingerprint)) return take(fingerprint);
    return isExclusive || marked.has(fingerprint) ? [] : [line];
  });
  return [...kept, ...[...left.keys()].flatMap(take)];
}

function describe(
  before: readonly TextLine[],
  after: readonly TextLine[],
): { readonly counts: string; readonly preview: string } {
  const only = (lines: readonly TextLine[], others: readonly TextLine[]): string[] => {
    const texts = new Set(others.map(({ text }) => text));
    return lines.flatMap(({ text }) => (texts.has(text) ? [] : (keyFingerprint(text) ?? [])));
  };
  const added = only(after, before);
  const removed = only(before, after);
  const counts = added.length + removed.length === 0 ? "written anew" : `+${added.length} -${removed.length}`;
  return {
    counts,
    preview: [...removed.map((key) => `-${key}`), ...added.map((key) => `+${key}`)].join("\n"),
  };
}

/** An existing entry keeps its owner, or a user could get a copy of another's file by a hard link. */
function rightsOf(path: string, status: Stats | null, { uid, gid }: User, newMode: number): Rights {
  if (status === null) return { mode: newMode, uid, gid };
  const access = status.isDirectory() ? 0o1 : 0o4;
  const isReadable = (status.mode & (status.gid === gid ? access << 3 : access)) !== 0;
  if (status.uid !== uid && !(status.uid === 0 && isReadable)) {
    throw unsafe("This belongs to another user, so sshd would not read the keys; give it to the user by hand.", path);
  }
  return { mode: status.mode & 0o777 & ~othersWrite, uid: status.uid, gid: status.gid };
}

/** Keys in a shared home would let their holders in as the other user too. */
function hasOwnHome(user: User, status: Stats | null, ctx: ResourceContext): boolean {
  return status?.uid === user.uid || (user.home !== noHome && !isHomeShared(user, ctx) && (status?.uid ?? 0) === 0);
}

export function isHomeShared({ name, home }: Pick<User, "name" | "home">, ctx: ResourceContext): boolean {
  return ctx.accounts.localUsers().some((one) => one.name !== name && resolve(one.home) === resolve(home));
}

function unsafe(message: string, path: string): Refused {
  return new Refused({ code: "KEYS_UNSAFE", message, value: path, next: `ls -ld ${quoted(path)}` });
}
