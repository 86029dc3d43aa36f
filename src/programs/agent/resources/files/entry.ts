/**
 * Reads and writes single entries of folders (files, folders, links) for the agent's resources. In a dry run,
 * `location.planned` is what earlier resources would have left at the path, and is read instead of the disk. A new file
 * is complete before it gets its name (RS-8):
 *
 *   new file beside it -> content, owner, mode, fsync -> rename over the old one -> fsync of the folder
 *
 * A crash leaves the old entry or the new one, and at most one hidden file that the next write of this entry removes.
 * The new file takes over the attributes of the old one (RS-31). The last name of a path is never followed (RS-9).
 */
import {
  closeSync,
  constants,
  fchmodSync,
  fchownSync,
  fstatSync,
  fsyncSync,
  lstatSync,
  mkdirSync,
  opendirSync,
  openSync,
  readlinkSync,
  readSync,
  realpathSync,
  renameSync,
  rmdirSync,
  ftruncateSync,
  symlinkSync,
  unlinkSync,
  type Stats,
} from "node:fs";
import { join } from "node:path";
import { sha256Hex } from "../../../../core/kernel/digest.ts";
import { quoted } from "../../../../core/kernel/text.ts";
import { digestOfOpen, makeFile, writeAll } from "../../../../adapters/os/files.ts";
import { Refused, systemCode } from "../../../../adapters/os/refused.ts";
import { copyAttributes, openModel } from "./attributes.ts";
import { openedPath, setLinkOwner, type EntryLocation } from "./file-tree.ts";
import { isTrusted } from "./link-scope.ts";
import { Unforeseeable } from "../resource-refusal.ts";

export type EntryKind = "file" | "directory" | "symlink" | "other";

/** Mode and owner of an entry; null leaves the owner to the system. */
export interface Rights {
  readonly mode: number;
  readonly uid: number | null;
  readonly gid: number | null;
}

/** The bits of a mode that have a program run as the owner or the group of its file. */
export const setIdBits = 0o6000;

/** O_NONBLOCK: opening a pipe must not hang the agent. */
const safeFlags = constants.O_NOFOLLOW | constants.O_NONBLOCK;
const scratch = Buffer.alloc(65_536);

/** The status of the entry, null when there is none. */
export function statusOf(location: EntryLocation): Stats | null {
  if (location.planned !== undefined) return location.planned.status;
  try {
    return location.seen ?? lstatSync(location.systemPath(location.name));
  } catch (caught) {
    if (systemCode(caught) === "ENOENT") return null;
    throw caught;
  }
}

/** As `statusOf`; throws `Refused` (PATH_TAKEN) when the entry is of another kind. */
export function statusOfKind(location: EntryLocation, kind: EntryKind): Stats | null {
  const status = statusOf(location);
  if (status !== null && kindOf(status) !== kind) throw pathTaken(location, kindOf(status), kind);
  return status;
}

/** The bytes of a regular file: at most `limitBytes` and one more. */
export function readEntry(
  location: EntryLocation,
  limitBytes: number,
): { readonly bytes: Buffer; readonly status: Stats } {
  if (location.planned !== undefined) {
    const { bytes, status } = location.planned;
    if (bytes === null || status === null) throw new Unforeseeable(`the run writes ${location.path} first`);
    return { bytes: bytes.subarray(0, limitBytes + 1), status };
  }
  return withEntry(location, constants.O_RDONLY, (descriptor) => {
    const status = fstatSync(descriptor);
    if (!status.isFile()) throw pathTaken(location, kindOf(status), "file");
    const bytes = Buffer.alloc(Math.min(status.size, limitBytes) + 1);
    let length = 0;
    while (length < bytes.length) {
      const count = readSync(descriptor, bytes, length, bytes.length - length, null);
      if (count === 0) break;
      length += count;
      // The read asked for more than the file's size, so this is the end of the file.
      if (length === status.size) break;
    }
    return { bytes: bytes.subarray(0, length), status };
  });
}

/** Whether a small file holds exactly this text; false for larger ones. Most files of most runs end here. */
export function holdsShortText(location: EntryLocation, text: string): boolean {
  const length = Buffer.byteLength(text);
  if (length >= scratch.length || location.seen?.size !== length) return false;
  const count = withEntry(location, constants.O_RDONLY, (descriptor) =>
    readSync(descriptor, scratch, 0, length + 1, 0),
  );
  // Bytes that are no UTF-8 are read as U+FFFD.
  return count === length && scratch.toString("utf8", 0, count) === text && !text.includes("\ufffd");
}

/** SHA-256 of a regular file of this size, in hex. */
export function digestOfEntry(location: EntryLocation, size: number): string {
  return withEntry(location, constants.O_RDONLY, (descriptor) => digestOfOpen(descriptor, size));
}

/**
 * Writes a whole file or nothing; it is on disk when this returns. The new file takes over the attributes of the file
 * that it replaces, or those of the file at `like` if that is given.
 */
export function writeEntry(location: EntryLocation, bytes: Uint8Array, rights: Rights, like?: string): void {
  replaceEntry(location, (temporary) => makeNew(location, temporary, bytes, rights, like));
}

/** As `writeEntry`, but a mount point, which cannot be replaced, is written over. */
export function writeMountedEntry(location: EntryLocation, bytes: Uint8Array, rights: Rights): void {
  try {
    return writeEntry(location, bytes, rights);
  } catch (caught) {
    if (!["EBUSY", "EROFS"].includes(systemCode(caught) ?? "") || statusOf(location) === null) throw caught;
  }
  // The file is extended first, so that a full disk leaves the old content.
  withEntry(location, constants.O_WRONLY | constants.O_APPEND, (descriptor) => {
    const { size } = fstatSync(descriptor);
    setRights(descriptor, rights);
    try {
      writeAll(descriptor, bytes.subarray(size));
    } catch (caught) {
      ftruncateSync(descriptor, size);
      throw caught;
    }
  });
  withEntry(location, constants.O_WRONLY, (descriptor) => {
    writeAll(descriptor, bytes);
    ftruncateSync(descriptor, bytes.length);
    fsyncSync(descriptor);
  });
}

/** Writes the new content under a hidden name beside the entry, for a `check` program to test. Returns its path. */
export function writeCandidate(location: EntryLocation, bytes: Uint8Array, rights: Rights): string {
  const name = candidateName(location.name);
  clear(location.systemPath(name));
  try {
    makeNew(location, location.systemPath(name), bytes, rights);
    return join(realpathSync.native(location.systemPath(".")), name);
  } catch (caught) {
    discard(location.systemPath(name));
    throw caught;
  }
}

export function removeCandidate(location: EntryLocation): void {
  discard(location.systemPath(candidateName(location.name)));
}

/** Writes the file at `temporary`, with the attributes of the file at `like`, or else of the entry's current file. */
function makeNew(location: EntryLocation, temporary: string, bytes: Uint8Array, rights: Rights, like?: string): void {
  const old = like === undefined ? openFile(location) : openSync(like, constants.O_RDONLY | safeFlags);
  const model = old === null ? null : openModel(old, rights.mode, temporary, location.path);
  try {
    makeFile(temporary, 0o600, (descriptor) => {
      writeAll(descriptor, bytes);
      if (model !== null) {
        // The owner is set first, because a change of owner removes some attributes.
        setRights(descriptor, { ...rights, mode: 0o600 });
        copyAttributes(model, descriptor, location.path);
      }
      // The mode is set after the content, because a write by another user than root clears the set-user-id and
      // set-group-id bits.
      setRights(descriptor, rights);
    });
  } finally {
    if (model !== null) closeSync(model);
  }
}

/** The open file of this entry; null when there is none. */
export function openFile(location: EntryLocation): number | null {
  if (statusOfKind(location, "file") === null) return null;
  return openSync(location.systemPath(location.name), constants.O_RDONLY | safeFlags);
}

/** Makes a symbolic link, or replaces one. */
export function writeLink(location: EntryLocation, target: string, owner?: Pick<Stats, "uid" | "gid">): void {
  replaceEntry(location, (temporary) => {
    symlinkSync(target, temporary);
    if (owner !== undefined) setLinkOwner(temporary, owner);
  });
}

/** The text of the link. */
export function linkTarget(location: EntryLocation): string {
  return location.planned?.bytes?.toString() ?? readlinkSync(location.systemPath(location.name));
}

/** Makes a folder. A crash may leave it with narrower rights, which the next run corrects. */
export function makeEntryFolder(location: EntryLocation, rights: Rights): void {
  mkdirSync(location.systemPath(location.name), 0o700);
  setFolderRights(location, rights);
  location.sync();
}

/**
 * Sets mode and owner of a folder. Files with content are replaced instead: one with a second hard link may belong to
 * someone else. Throws as `requireSafeFolderRights` does. See `isReplaced` for `seen`.
 */
export function setFolderRights(location: EntryLocation, rights: Rights, seen?: Stats): void {
  withEntry(location, constants.O_RDONLY | constants.O_DIRECTORY, (descriptor) => {
    if (isReplaced(seen, fstatSync(descriptor))) return;
    requireSafeRights(location, descriptor, rights);
    setRights(descriptor, rights);
    fsyncSync(descriptor);
  });
}

/** Sets mode and owner of a file whose content is not the policy's. Throws as `requireSafeFileRights` does. */
export function setFileRights(location: EntryLocation, rights: Rights, seen?: Stats): void {
  withEntry(location, constants.O_RDONLY, (descriptor) => {
    const status = fstatSync(descriptor);
    if (isReplaced(seen, status)) return;
    if (!status.isFile()) throw pathTaken(location, kindOf(status), "file");
    requireSafeFileRights(location, status, rights);
    // The new owner and group never have the old mode, if that is wider.
    fchmodSync(descriptor, status.mode & rights.mode);
    setRights(descriptor, rights);
    fsyncSync(descriptor);
  });
}

/** Rights that were worked out for the entry `seen` must not go to another; that one is left to the next run. */
function isReplaced(seen: Stats | undefined, opened: Stats): boolean {
  return seen !== undefined && (["dev", "ino", "uid", "gid", "mode"] as const).some((key) => seen[key] !== opened[key]);
}

/**
 * Throws `Refused` (PATH_UNSAFE) when other users decide which file is at this path, and could gain by its new rights.
 */
export function requireSafeFileRights(location: EntryLocation, status: Stats, { mode, uid, gid }: Rights): void {
  if (!location.isExposed()) return;
  const isGiven = (uid ?? status.uid) !== status.uid || (gid ?? status.gid) !== status.gid;
  const isPrivate = isTrusted(status.uid) && status.size > 0 && (status.mode & constants.S_IROTH) === 0;
  const dangers = [
    [status.nlink > 1, "it has another hard link"],
    [(mode & setIdBits) !== 0, "it would run as its owner or group"],
    [isPrivate && (isGiven || (mode & ~status.mode & 0o077) !== 0), "it is a private file of root's"],
  ] as const;
  const danger = dangers.find(([holds]) => holds)?.[1];
  if (danger === undefined) return;
  const message = `Other users may have put this file here, and ${danger}; set its mode and owner by hand.`;
  throw new Refused({ code: "PATH_UNSAFE", message, value: location.path, next: `namei -l ${quoted(location.path)}` });
}

/**
 * Throws `Refused` (PATH_UNSAFE) when other users may have moved a folder of root or the agent to this path, and the
 * rights would hand them its content.
 */
export function requireSafeFolderRights(location: EntryLocation, rights: Rights): void {
  if (location.planned?.hidesDisk === true) return;
  withEntry(location, constants.O_RDONLY | constants.O_DIRECTORY, (descriptor) =>
    requireSafeRights(location, descriptor, rights),
  );
}

function requireSafeRights(location: EntryLocation, descriptor: number, { uid, gid }: Rights): void {
  const { uid: owner, gid: group } = fstatSync(descriptor);
  // Whether the new rights give the folder to a user other than root and the agent, or to a group other than root's.
  const isGiven = (uid !== null && uid !== owner && !isTrusted(uid)) || (gid !== null && gid !== group && gid !== 0);
  // An empty folder has no content to hand over; a crash leaves one right after making it.
  if (!isGiven || !isTrusted(owner) || !location.isExposed() || isEmptyFolder(location, descriptor)) return;
  const message =
    "The folder is root's and not empty, and other users may have moved it here; change its owner by hand.";
  throw new Refused({ code: "PATH_UNSAFE", message, value: location.path, next: `ls -lA ${quoted(location.path)}` });
}

function isEmptyFolder(location: EntryLocation, descriptor: number): boolean {
  using folder = opendirSync(openedPath(descriptor) ?? location.systemPath(location.name));
  return folder.readSync() === null;
}

/** Removes a file, a link or an empty folder; on disk when this returns. */
export function removeEntry(location: EntryLocation, kind: "file" | "directory" | "symlink"): void {
  if (kind === "directory") rmdirSync(location.systemPath(location.name));
  else unlinkSync(location.systemPath(location.name));
  removeCandidate(location);
  location.sync();
}

/** Throws `Refused` (FOLDER_NOT_EMPTY) when anything lies in the folder. */
export function requireEmpty(location: EntryLocation): void {
  if (!hasEntries(location)) return;
  const { path } = location;
  const message = "The folder is not empty, and vigo does not remove its content; empty it first.";
  throw new Refused({ code: "FOLDER_NOT_EMPTY", message, value: path, next: `ls -A ${quoted(path)}` });
}

export function hasEntries(location: EntryLocation): boolean {
  const planned = location.plannedInside?.();
  if ([...(planned?.values() ?? [])].some(({ status }) => status !== null)) return true;
  if (location.planned?.hidesDisk === true) return false;
  using folder = opendirSync(location.systemPath(location.name));
  for (let entry = folder.readSync(); entry !== null; entry = folder.readSync()) {
    if (planned?.has(entry.name) !== true) return true;
  }
  return false;
}

/** `make` writes to a temporary path, which is then renamed over the entry. */
function replaceEntry(location: EntryLocation, make: (temporary: string) => void): void {
  const temporary = location.systemPath(temporaryName(location.name));
  // The temporary path may be left by a crash, or be a link that another user put there, so it is never written
  // through.
  clear(temporary);
  removeCandidate(location);
  try {
    make(temporary);
    renameSync(temporary, location.systemPath(location.name));
  } catch (caught) {
    discard(temporary);
    throw caught;
  }
  location.sync();
}

/**
 * The name is hidden and has a dot inside, so that cron.d and sudoers.d ignore it. Its length does not depend on
 * `name`.
 */
function temporaryName(name: string): string {
  return `.vigo-${sha256Hex(name, 16)}.new`;
}

/**
 * The name keeps the extension, by which programs recognize the file that they check. It is hidden, so `*.conf` skips
 * it.
 */
function candidateName(name: string): string {
  return `${temporaryName(name)}${/(?<=.)(?:\.tar)?\.[\w+-]{1,32}$/u.exec(name)?.[0] ?? ""}`;
}

/** Throws the system's error; a folder at this path is not removed. */
function clear(path: string): void {
  try {
    unlinkSync(path);
  } catch (caught) {
    if (systemCode(caught) !== "ENOENT") throw caught;
  }
}

function discard(path: string): void {
  try {
    clear(path);
  } catch {
    // The disk failed already; the next write of this entry removes the file.
  }
}

function withEntry<T>(location: EntryLocation, flags: number, use: (descriptor: number) => T): T {
  if (location.planned?.hidesDisk === true) throw new Unforeseeable(`the run writes ${location.path} first`);
  const descriptor = openSync(location.systemPath(location.name), flags | safeFlags);
  try {
    return use(descriptor);
  } finally {
    closeSync(descriptor);
  }
}

/** Sets the owner first, because a change of owner clears the set-user-id bits. */
function setRights(descriptor: number, { mode, uid, gid }: Rights): void {
  const status = fstatSync(descriptor);
  const owner = { uid: uid ?? status.uid, gid: gid ?? status.gid };
  if (owner.uid !== status.uid || owner.gid !== status.gid) fchownSync(descriptor, owner.uid, owner.gid);
  fchmodSync(descriptor, mode);
}

export function kindOf(status: Stats): EntryKind {
  if (status.isSymbolicLink()) return "symlink";
  if (status.isDirectory()) return "directory";
  return status.isFile() ? "file" : "other";
}

const kindNames: { readonly [K in EntryKind]: string } = {
  file: "a file",
  directory: "a folder",
  symlink: "a symbolic link",
  other: "a device, pipe or socket",
};

function pathTaken(location: EntryLocation, current: EntryKind, wanted: EntryKind): Refused {
  const advice =
    current === "symlink"
      ? "use `symlink` for the link itself, name the path it leads to, or move it away"
      : "move it away first";
  const message = `${kindNames[current]} is in the place of ${kindNames[wanted]}; ${advice}.`;
  const sentence = message.charAt(0).toUpperCase() + message.slice(1);
  return new Refused({
    code: "PATH_TAKEN",
    message: sentence,
    value: location.path,
    next: `ls -ld ${quoted(location.path)}`,
  });
}
