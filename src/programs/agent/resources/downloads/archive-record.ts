/**
 * The record of an unpacked archive: a hidden file in its folder that says which archive it was and what it brought. It
 * arrives with the folder in one rename, so the two always agree. Stored by 0.2.0: records without all that is
 * optional here.
 */
import {
  closeSync,
  constants,
  fstatSync,
  lstatSync,
  openSync,
  readFileSync,
  readlinkSync,
  writeFileSync,
  type Stats,
} from "node:fs";
import { systemCode } from "../../../../adapters/os/refused.ts";
import type { Tree } from "../context.ts";
import { modeBits } from "../files/attributes.ts";
import { writeEntry } from "../files/entry.ts";
import { archiveLimits } from "./archive-member.ts";

export const recordName = ".vigo-archive";

/** What can be repaired without the archive. One that a record leaves out is not compared. */
interface Attributes {
  readonly mode?: number;
  readonly uid?: number;
  readonly gid?: number;
  readonly target?: string;
}

export const attributeNames = ["mode", "uid", "gid", "target"] as const;

export type Unpacked = { readonly path: string } & Attributes &
  (
    | { readonly type: "directory" | "symlink" }
    /** `isCache`: a program may write it anew or remove it, which is no deviation. */
    | { readonly type: "file"; readonly size: number; readonly modifiedS: number; readonly isCache?: true }
  );

export interface ArchiveRecord {
  /** All that decides what is unpacked: checksum, `strip`, owner, group and `except`. */
  readonly wanted: string;
  readonly entries: readonly Unpacked[];
  readonly hasOutsideLinks?: boolean;
  /** Set at loading: others can write to it, and could have any mode, owner or target set by it. */
  readonly isOpen?: true;
}

export function saveRecord(folder: string, record: ArchiveRecord): void {
  writeFileSync(`${folder}/${recordName}`, JSON.stringify(record), { flag: "wx", mode: 0o600 });
}

export function replaceRecord(top: string, record: ArchiveRecord, tree: Tree): void {
  const bytes = Buffer.from(JSON.stringify(record));
  const rights = { mode: 0o600, uid: process.geteuid?.() ?? null, gid: null };
  tree.within(`${top}/${recordName}`, (at) => writeEntry(at, bytes, rights));
}

/** Whether only the agent can have written the record with this status. */
export function isPrivate({ uid, mode }: Stats): boolean {
  return uid === process.geteuid?.() && (mode & 0o022) === 0;
}

/** Null if the folder has none. One that is damaged or not `owner`'s lists nothing, so nothing is removed by it. */
export function loadRecord(folder: string, owner: number | undefined = process.geteuid?.()): ArchiveRecord | null {
  const path = `${folder}/${recordName}`;
  if (lstatSync(path, { throwIfNoEntry: false })?.isFile() !== true) return null;
  const descriptor = openSync(path, constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK);
  const blank = { wanted: "", entries: [] };
  try {
    const status = fstatSync(descriptor);
    if (status.uid !== owner || status.size > 4 * archiveLimits.namesBytes) return blank;
    const read = JSON.parse(readFileSync(descriptor, "utf8")) as Partial<ArchiveRecord> | null;
    if (typeof read?.wanted !== "string" || !Array.isArray(read.entries)) return blank;
    return { ...(read as ArchiveRecord), ...(!isPrivate(status) && { isOpen: true }) };
  } catch (caught) {
    if (caught instanceof SyntaxError) return blank;
    throw caught;
  } finally {
    closeSync(descriptor);
  }
}

/** An entry that is not as it is recorded. */
export interface Deviation {
  readonly entry: Unpacked;
  /** Null if it is missing, of another type, or a file with another size or time. */
  readonly status: Stats | null;
  /** Those that differ, as they are now. */
  readonly attributes: Attributes;
}

export function deviationsIn(folder: string, { entries }: ArchiveRecord): Deviation[] {
  return entries.flatMap((entry): Deviation[] => {
    const at = `${folder}/${entry.path}`;
    const status = statusUnlessGone(at);
    if (status === null || !isIntact(entry, status))
      return "isCache" in entry ? [] : [{ entry, status: null, attributes: {} }];
    const { uid, gid } = status;
    const now = { mode: status.mode & modeBits, uid, gid, target: entry.target && readlinkSync(at) };
    const names = attributeNames.filter((name) => entry[name] !== undefined && entry[name] !== now[name]);
    if (names.length === 0) return [];
    return [{ entry, status, attributes: Object.fromEntries(names.map((name) => [name, now[name]])) }];
  });
}

function isIntact(entry: Unpacked, status: Stats): boolean {
  if (entry.type !== "file") return entry.type === "directory" ? status.isDirectory() : status.isSymbolicLink();
  return status.isFile() && status.size === entry.size && Math.floor(status.mtimeMs / 1_000) === entry.modifiedS;
}

function statusUnlessGone(path: string): Stats | null {
  try {
    return lstatSync(path);
  } catch (caught) {
    if (["ENOENT", "ENOTDIR", "ELOOP"].includes(systemCode(caught) ?? "")) return null;
    throw caught;
  }
}
