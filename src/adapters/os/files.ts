/**
 * Small files that survive a crash at any moment (T51): a write leaves the old content or the new, never neither.
 *
 *   new file beside it, fsync -> rename over the old one -> fsync the folder
 *
 * Modes are those the file is created with, never widened or narrowed later (T50). A failed fsync is reported, not
 * retried (T53). One process writes a data directory, see lockfile.ts.
 */
import { createHash } from "node:crypto";
import {
  closeSync,
  constants,
  fchmodSync,
  fchownSync,
  fstatSync,
  fsyncSync,
  ftruncateSync,
  lstatSync,
  mkdirSync,
  openSync,
  readSync,
  renameSync,
  rmSync,
  statfsSync,
  unlinkSync,
  writeSync,
  type Stats,
} from "node:fs";
import { dirname, join, basename } from "node:path";
import { quoted } from "../../core/kernel/text.ts";
import { storedText } from "../input/text.ts";
import { Refused, storageRefusal, systemCode } from "./refused.ts";

/** Modes of what only this server may read. */
export const secretFileMode = 0o600;
export const secretFolderMode = 0o700;
/** Mode of what anyone on the machine may read (certificates). */
export const openFileMode = 0o644;

/**
 * Puts the bytes at the path, all or nothing; the file gets `mode` whatever it had. Once this returns they survive a
 * power cut. Throws `Refused` (STORAGE_READONLY, STORAGE_DENIED, STORAGE_FAILED), then the old content stays.
 *
 * With `owner` the file is meant for another program: root hands it to that owner, and the umask does not narrow it.
 */
export function saveFile(path: string, bytes: Uint8Array, mode: number, owner?: Owner): void {
  const temporary = join(dirname(path), `.${basename(path)}.new`);
  try {
    // It may be left by a crash, or be a link that another user put there: never write through it.
    unlinkIfThere(temporary);
    makeFile(temporary, mode, (descriptor) => {
      if (owner !== undefined) handOver(descriptor, mode, owner);
      writeAll(descriptor, bytes);
    });
    renameSync(temporary, path);
    syncFolder(dirname(path));
  } catch (caught) {
    discard(temporary);
    throw storageRefusal(path, caught);
  }
}

type Owner = Pick<Stats, "uid" | "gid">;

function handOver(descriptor: number, mode: number, { uid, gid }: Owner): void {
  if (process.geteuid?.() === 0) fchownSync(descriptor, uid, gid);
  fchmodSync(descriptor, mode);
}

/**
 * Creates a file and calls `write`; on disk when this returns. After a failure the file is emptied: a child process
 * that starts at that moment holds a copy of the descriptor, and would keep the space.
 */
export function makeFile(path: string, mode: number, write: (descriptor: number) => void): void {
  const flags = constants.O_WRONLY | constants.O_CREAT | constants.O_EXCL | constants.O_NOFOLLOW;
  const descriptor = openSync(path, flags, mode);
  try {
    write(descriptor);
    fsyncSync(descriptor);
  } catch (caught) {
    empty(descriptor);
    throw caught;
  } finally {
    closeSync(descriptor);
  }
}

/** Writes all of the bytes, however many calls that takes. */
export function writeAll(descriptor: number, bytes: Uint8Array): void {
  let at = 0;
  while (at < bytes.length) at += writeSync(descriptor, bytes, at);
}

/** Checks the status of the very file that is read; may throw its own `Refused`. */
export type StatusCheck = (status: Stats) => void;

/** The bytes at the path, undefined when there is no file. Throws `Refused`: FILE_TOO_LARGE and those of storage. */
export function loadFile(path: string, limitBytes: number, check?: StatusCheck): Uint8Array | undefined {
  let descriptor: number;
  try {
    // O_NONBLOCK: opening a pipe must not hang the server.
    descriptor = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
  } catch (caught) {
    if (systemCode(caught) === "ENOENT") return undefined;
    throw storageRefusal(path, caught);
  }
  try {
    check?.(fstatSync(descriptor));
    return readWhole(descriptor, path, limitBytes);
  } catch (caught) {
    throw caught instanceof Refused ? caught : storageRefusal(path, caught);
  } finally {
    closeSync(descriptor);
  }
}

/** As `loadFile`, as the text of a file that Vigo or the system keeps. People's files go through `loadUserText`. */
export function loadText(path: string, limitBytes: number, check?: StatusCheck): string | undefined {
  const bytes = loadFile(path, limitBytes, check);
  return bytes === undefined ? undefined : storedText(bytes);
}

const hashedAtOnce = 65_536;

/** SHA-256 of the first `size` bytes of an open file, in hex; it is never in memory as a whole. */
export function digestOfOpen(descriptor: number, size: number): string {
  const hash = createHash("sha256");
  const buffer = Buffer.allocUnsafe(Math.min(size, hashedAtOnce));
  for (let at = 0; at < size;) {
    const count = readSync(descriptor, buffer, 0, Math.min(buffer.length, size - at), at);
    if (count === 0) break;
    hash.update(buffer.subarray(0, count));
    at += count;
  }
  return hash.digest("hex");
}

/** Whether the disk of this folder has that many bytes free. A disk that reports no size counts as having room. */
export function hasRoomFor(folder: string, bytes: number): boolean {
  const { bavail, blocks, bsize } = statfsSync(folder);
  return blocks === 0 || bavail * bsize >= bytes;
}

/** Makes the folder, and missing ones above it, with the mode; one that is there stays as it is. */
export function makeFolder(path: string, mode: number): void {
  try {
    const first = mkdirSync(path, { recursive: true, mode });
    if (first !== undefined) syncFolder(dirname(first));
  } catch (caught) {
    throw storageRefusal(path, caught);
  }
}

/** Removes a file if it exists; on disk when this returns. */
export function removeFile(path: string): void {
  try {
    unlinkIfThere(path);
    syncFolder(dirname(path));
  } catch (caught) {
    throw storageRefusal(path, caught);
  }
}

/** The error of `rmSync` does not say that the disk is read-only. */
function unlinkIfThere(path: string): void {
  if (lstatSync(path, { throwIfNoEntry: false }) !== undefined) unlinkSync(path);
}

/** Syncs a folder's entries to the disk: without this a power cut may undo a rename. */
export function syncFolder(path: string): void {
  const descriptor = openSync(path, constants.O_RDONLY | constants.O_DIRECTORY);
  try {
    fsyncSync(descriptor);
  } finally {
    closeSync(descriptor);
  }
}

function empty(descriptor: number): void {
  try {
    ftruncateSync(descriptor);
  } catch {
    // The first error is reported already.
  }
}

function discard(path: string): void {
  try {
    rmSync(path, { force: true });
  } catch {
    // The disk failed already; the next save removes the file.
  }
}

function readWhole(descriptor: number, path: string, limitBytes: number): Uint8Array {
  const status = fstatSync(descriptor);
  if (!status.isFile()) {
    const message = "This is not a regular file.";
    throw new Refused({ code: "STORAGE_DENIED", message, value: path, next: `ls -l ${quoted(path)}` });
  }
  // One byte more than allowed: a file that grows while it is read must not slip through.
  const bytes = new Uint8Array(Math.min(status.size, limitBytes) + 1);
  let length = 0;
  while (length < bytes.length) {
    const count = readSync(descriptor, bytes, length, bytes.length - length, null);
    if (count === 0) break;
    length += count;
  }
  if (length === bytes.length && length > limitBytes) {
    const message = `The file is larger than the ${limitBytes} bytes allowed.`;
    throw new Refused({ code: "FILE_TOO_LARGE", message, value: path, next: `ls -l ${quoted(path)}` });
  }
  return bytes.slice(0, length);
}
