/**
 * The last step of `vigocli backup restore`: replaces the folders of a data directory (its `parts`, such as db/ and
 * tls/) with those of an unpacked backup. The data directory may be a mount point, so it cannot be renamed as a whole,
 * and its parts are moved one by one. Meanwhile a marker, the file `restoring`, keeps a server from starting on a
 * mixture of old and new parts (BK-7). It holds the N of the first attempt, so that a repeated one finds the old parts.
 *
 * The steps are: write the marker, move the old parts to replaced/N, move the new parts in, write server.yaml, and
 * remove the marker. After an error everything is moved back.
 */
import { existsSync, lstatSync, readdirSync, renameSync, statSync } from "node:fs";
import { basename, join } from "node:path";
import { loadText, makeFolder, openFileMode, removeFile, saveFile, secretFolderMode, syncFolder } from "../os/files.ts";
import { Refused } from "../os/refused.ts";
import { parts } from "./archive.ts";

/** These files are not in a backup, but describe the state that it replaces, so they are set aside too. */
const derived = /^(?:\.live.*|last-seen\.json|retiring|restored|clock-trusted)$/u;

const markerPath = (dataDir: string): string => join(dataDir, "restoring");

export function isRestoring(dataDir: string): boolean {
  return existsSync(markerPath(dataDir));
}

/** Throws `Refused` (RESTORE_UNFINISHED). */
export function requireRestored(dataDir: string): void {
  if (!isRestoring(dataDir)) return;
  const message = "A restore into this data directory was interrupted.";
  throw new Refused({ code: "RESTORE_UNFINISHED", message, value: dataDir, next: "repeat vigocli backup restore" });
}

/** The names that a restore would set aside; an empty folder is no data. */
export function namesInUse(dataDir: string): string[] {
  const isEmpty = (path: string): boolean => lstatSync(path).isDirectory() && readdirSync(path).length === 0;
  const names = existsSync(dataDir) ? readdirSync(dataDir).sort() : [];
  return names.filter((name) => (parts.includes(name) || derived.test(name)) && !isEmpty(join(dataDir, name)));
}

/**
 * `copies/` holds the databases that this server keeps as a standby for others. They may be all that is left of a
 * primary, so they are set aside only when they belong to another user and the restored server could not open them.
 */
function foreignCopies(dataDir: string): string[] {
  const copies = statSync(join(dataDir, "copies"), { throwIfNoEntry: false });
  return copies === undefined || copies.uid === statSync(dataDir).uid ? [] : ["copies"];
}

/** Throws `Refused` when a part cannot be renamed, because another disk is mounted there. */
export function requireMovable(dataDir: string): void {
  for (const value of parts.map((part) => join(dataDir, part))) {
    const status = lstatSync(value, { throwIfNoEntry: false });
    if (status?.isDirectory() !== true || status.dev === statSync(dataDir).dev) continue;
    const message = "Another disk is mounted inside the data directory.";
    throw new Refused({
      code: "STORAGE_DENIED",
      message,
      value,
      next: "unmount it, restore, then move the files onto it",
    });
  }
}

/** The first folder `replaced/N` that does not exist yet. */
export function nextAside(dataDir: string): string {
  for (let number = 1; ; number++) {
    const folder = join(dataDir, "replaced", String(number));
    if (!existsSync(folder)) return folder;
  }
}

/**
 * The folder that has this part of the data that a restore replaces; null if that is not known. Interrupted attempts may
 * have moved the part aside, and put one of the backup in its place.
 */
export function folderOfReplaced(dataDir: string, part: string): string | null {
  if (!isRestoring(dataDir)) return dataDir;
  // Stored by 0.6.0: an empty marker.
  const first = Number(loadText(markerPath(dataDir), 64));
  if (!(first > 0)) return null;
  for (let number = first; ; number++) {
    const folder = join(dataDir, "replaced", String(number));
    if (!existsSync(folder)) return dataDir;
    if (existsSync(join(folder, part))) return folder;
  }
}

export interface Swap {
  /** The caller holds its lock. */
  readonly dataDir: string;
  /** The folder that holds the new parts. */
  readonly unpacked: string;
  /** The folder that the old parts are moved to. */
  readonly aside: string;
  /** The last step. It must take effect wholly or not at all. */
  readonly finish: () => void;
}

/** Throws `Refused` or the system's error. Then either everything is as before, or the marker stays. */
export function swapIn({ dataDir, unpacked, aside, finish }: Swap): void {
  const wasMarked = isRestoring(dataDir);
  const moved: (readonly [from: string, to: string])[] = [];
  const moveAll = (names: readonly string[], from: string, to: string): void => {
    for (const name of names) {
      makeFolder(to, secretFolderMode);
      renameSync(join(from, name), join(to, name));
      moved.unshift([join(from, name), join(to, name)]);
      syncFolder(to);
    }
  };
  if (!wasMarked) saveFile(markerPath(dataDir), Buffer.from(basename(aside)), openFileMode);
  try {
    moveAll([...namesInUse(dataDir), ...foreignCopies(dataDir)], dataDir, aside);
    moveAll(readdirSync(unpacked), unpacked, dataDir);
    finish();
  } catch (caught) {
    for (const [from, to] of moved) renameSync(to, from);
    syncFolder(dataDir);
    if (!wasMarked) removeFile(markerPath(dataDir));
    throw caught;
  }
  removeFile(markerPath(dataDir));
}
