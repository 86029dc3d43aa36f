/**
 * Sets a server's key and roster aside, for a machine that needs a new key (SY-14). Nothing is deleted: both lie in
 * `retired/<n>` afterwards. A note, the file `retiring`, is the point of no return: after a crash the same command or
 * the next start of the server finishes the move, so that an old key never meets a new roster or the other way round.
 *
 *   in place --note on disk--> retiring --db/ and bolt/ moved, note removed--> in retired/<n>/
 *                                 | the first attempt fails: what moved is moved back, note removed
 *                                 v
 *                              in place
 */
import { existsSync, readdirSync, renameSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { loadText, makeFolder, openFileMode, removeFile, saveFile, secretFolderMode, syncFolder } from "./files.ts";
import { quoted } from "../../core/kernel/text.ts";
import { Refused, storageRefusal, systemCode } from "./refused.ts";

/** The state of one key: the database and the key itself. */
const keyParts = ["db", "bolt"];

/** The absolute path of the next retired folder. */
export function nextRetired(dataDir: string): string {
  const begun = readNote(dataDir);
  if (begun !== null) return begun.folder;
  const folder = join(dataDir, "retired");
  const numbers = existsSync(folder) ? readdirSync(folder).filter((name) => /^[1-9]\d{0,5}$/u.test(name)) : [];
  return join(folder, String(Math.max(0, ...numbers.map(Number)) + 1));
}

/** Whether the retiring of a key was begun and not finished. */
export function isRetiring(dataDir: string): boolean {
  return existsSync(notePath(dataDir));
}

/**
 * Sets key and roster aside and returns the folder they lie in; finishes one that was begun. The data directory must be
 * locked and its database closed. Throws `Refused` of storage; then both are where they were. `others`: files
 * that go with them, relative to the data directory.
 */
export function retireState(dataDir: string, others: readonly string[] = []): string {
  const begun = finishRetiring(dataDir);
  if (begun !== null) return begun;
  const folder = nextRetired(dataDir);
  const parts = [...keyParts, ...others];
  saveFile(
    notePath(dataDir),
    Buffer.from(`${[basename(folder), ...others.map((part) => `./${part}`)].join("\n")}\n`),
    openFileMode,
  );
  try {
    moveParts(dataDir, { folder, parts });
  } catch (caught) {
    for (const part of parts) if (!existsSync(join(dataDir, part))) move(join(folder, part), join(dataDir, part));
    removeFile(notePath(dataDir));
    throw caught;
  }
  return folder;
}

/** Marks that `db/` is empty on purpose, so that the next start does not warn of a missing database. */
export function markFresh(dataDir: string): void {
  makeFolder(join(dataDir, "db"), secretFolderMode);
  saveFile(freshPath(dataDir), Buffer.from("new\n"), openFileMode);
}

/** Whether `markFresh` has left its marker; removes the marker. */
export function consumeFreshMarker(dataDir: string): boolean {
  const isFresh = existsSync(freshPath(dataDir));
  if (isFresh) removeFile(freshPath(dataDir));
  return isFresh;
}

function freshPath(dataDir: string): string {
  return join(dataDir, "db", "fresh");
}

/** Finishes a retiring that a crash interrupted, and returns its folder; null when there was none. */
export function finishRetiring(dataDir: string): string | null {
  const begun = readNote(dataDir);
  if (begun !== null) moveParts(dataDir, begun);
  return begun?.folder ?? null;
}

interface Note {
  readonly folder: string;
  readonly parts: readonly string[];
}

function moveParts(dataDir: string, { folder, parts }: Note): void {
  const parents = new Set(parts.map((part) => dirname(part)));
  for (const parent of parents) makeFolder(join(folder, parent), secretFolderMode);
  for (const part of parts) move(join(dataDir, part), join(folder, part));
  // Both ends of all moves must be on disk before the note is removed.
  for (const parent of parents) for (const end of [folder, dataDir]) syncFolder(join(end, parent));
  removeFile(notePath(dataDir));
}

/** The number of the folder, then the other files, a line each; null when there is no note. */
function readNote(dataDir: string): Note | null {
  const note = loadText(notePath(dataDir), 32_768);
  if (note === undefined) return null;
  const [number = "", ...others] = note.split("\n");
  const isWhole =
    others.pop() === "" && others.every((part) => part.startsWith("./") && !part.split("/").includes(".."));
  if (isWhole && /^[1-9]\d{0,5}$/u.test(number))
    return { folder: join(dataDir, "retired", number), parts: [...keyParts, ...others] };
  const message = "The note of a key that is being replaced cannot be read.";
  const next = `look into ${quoted(join(dataDir, "retired"))}, then rm ${quoted(notePath(dataDir))}`;
  throw new Refused({ code: "STATE_CORRUPT", message, value: notePath(dataDir), next });
}

function notePath(dataDir: string): string {
  return join(dataDir, "retiring");
}

/** A part that is not there was moved before, or never was. */
function move(from: string, to: string): void {
  try {
    renameSync(from, to);
  } catch (caught) {
    if (systemCode(caught) !== "ENOENT") throw storageRefusal(from, caught);
  }
}
