/**
 * The keys of a user in ~/.ssh/authorized_keys (RS-46). A comment names each key of the policy by its fingerprint, so a
 * key that leaves the policy is known and removed, and no edit by hand makes another one look like it.
 */
import type { Stats } from "node:fs";
import { resolve } from "node:path/posix";
import { quoted } from "../../../core/kernel/text.ts";
import type { UserResource } from "../../../core/policy/resource.ts";
import { keyFingerprint, keyForm } from "../../../adapters/os/authorized-key.ts";
import { Refused } from "../../../adapters/os/refused.ts";
import type { User } from "./accounts.ts";
import { checkPath, ok } from "./context.ts";
import type { CheckResult, ResourceContext } from "./context.ts";
import { makeEntryFolder, readEntry, setFolderRights, statusOfKind, writeEntry } from "./entry.ts";
import type { Rights } from "./entry.ts";
import { editedFileBytesMax, requireText } from "./line.ts";
import { bytesWith, inBytes, readLines } from "./text-lines.ts";
import type { TextLine } from "./text-lines.ts";
import { homeStatus, noHome } from "./user-home.ts";

const mark = "# Kept by vigo: ";
/** sshd passes over keys that others could have written. */
const othersWrite = 0o022;

/** The lines of the policy by the fingerprint of their key; one key may stand there with several options. */
type Wanted = ReadonlyMap<string, ReadonlySet<string>>;

export function checkKeys(resource: UserResource, user: User, ctx: ResourceContext): CheckResult {
  if (resource.authorizedKeys === undefined) return ok;
  const wanted = wantedKeys(resource.authorizedKeys);
  const [folderPath, path] = [resolve(user.home, ".ssh"), resolve(user.home, ".ssh/authorized_keys")];
  const home = homeStatus(user.home, ctx);
  const folder = home === null ? null : ctx.tree.within(folderPath, (at) => statusOfKind(at, "directory"));
  if (folder === null && wanted.size === 0) return ok;
  requireOwnHome(user, home, ctx);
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
    const lines = withKeys(old.lines, wanted, resource.exclusiveKeys === true);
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
    const { summary, preview } = describe(old.lines, lines, isOpen);
    const remark = isOpenToAll(home) ? ", which sshd passes over while everybody can write in the home" : "";
    return { type: "differs", summary: `${summary}${remark}`, preview, leaves, apply };
  });
}

/** Throws `Refused` (KEYS_UNSAFE) for keys that are in place and let nobody in (RS-84). The home is left as it is. */
export function checkKeysRead(
  { authorizedKeys = [] }: UserResource,
  { home }: User,
  ctx: ResourceContext,
): CheckResult {
  if (authorizedKeys.length === 0 || !isOpenToAll(homeStatus(home, ctx))) return ok;
  throw unsafe("Everybody can write in this home, so sshd passes over its keys; give the directory a `mode`.", home);
}

/** Not by its group: the sshd of Debian allows one that has no other members. */
function isOpenToAll(home: Stats | null): boolean {
  return ((home?.mode ?? 0) & 0o002) !== 0;
}

function wantedKeys(lines: readonly string[]): Wanted {
  const wanted = new Map<string, Set<string>>();
  for (const [at, line] of lines.entries()) {
    const fingerprint = keyFingerprint(line.trim());
    // Not the text: it may be a private key.
    if (fingerprint === null) throw new Refused({ code: "ACCOUNT_BAD", message: keyForm, value: `key ${at + 1}` });
    wanted.set(fingerprint, (wanted.get(fingerprint) ?? new Set<string>()).add(inBytes(line.trim())));
  }
  return wanted;
}

/** A wanted key takes the place of all lines that have it, or one without its options would still let it in. */
function withKeys(lines: readonly TextLine[], wanted: Wanted, isExclusive: boolean): readonly TextLine[] {
  const marked = new Set(lines.flatMap(({ text }) => (text.startsWith(mark) ? [text.slice(mark.length)] : [])));
  const left = new Map(wanted);
  const take = (fingerprint: string): TextLine[] => {
    const texts = left.get(fingerprint);
    left.delete(fingerprint);
    return texts === undefined ? [] : [`${mark}${fingerprint}`, ...texts].map((text) => ({ text, end: "\n" }));
  };
  const kept = lines.flatMap((line) => {
    if (/^\s*(#|$)/u.test(line.text)) return line.text.startsWith(mark) ? [] : [line];
    const fingerprint = keyFingerprint(line.text) ?? "";
    if (wanted.has(fingerprint)) return take(fingerprint);
    return isExclusive || (fingerprint !== "" && marked.has(fingerprint)) ? [] : [line];
  });
  return [...kept, ...[...left.keys()].flatMap(take)];
}

function describe(
  before: readonly TextLine[],
  after: readonly TextLine[],
  isOpen: boolean,
): { readonly summary: string; readonly preview: string } {
  const only = (lines: readonly TextLine[], others: readonly TextLine[]): string[] => {
    const texts = new Set(others.map(({ text }) => text));
    return lines.flatMap(({ text }) => (texts.has(text) ? [] : (keyFingerprint(text) ?? [])));
  };
  const [added, removed] = [only(after, before), only(before, after)];
  const counts = added.length + removed.length === 0 ? "written anew" : `+${added.length} -${removed.length}`;
  return {
    summary: `authorized keys ${counts}${isOpen ? ", no longer writable by others" : ""}`,
    preview: [...removed.map((key) => `-${key}`), ...added.map((key) => `+${key}`)].join("\n"),
  };
}

/** What exists keeps its owner, or a user could get a copy of another's file by a hard link. */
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
function requireOwnHome({ name, uid, home }: User, status: Stats | null, ctx: ResourceContext): void {
  if (status?.uid === uid) return;
  const isShared = ctx.accounts.localUsers().some((one) => one.name !== name && resolve(one.home) === resolve(home));
  if (home !== noHome && !isShared && (status?.uid ?? 0) === 0) return;
  throw unsafe("The user has no home of its own to keep keys in; give it one with `home`.", home);
}

function unsafe(message: string, path: string): Refused {
  return new Refused({ code: "KEYS_UNSAFE", message, value: path, next: `ls -ld ${quoted(path)}` });
}
