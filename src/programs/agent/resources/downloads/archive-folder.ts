/**
 * Puts a new folder in the place of an archive's former one. The work is done in a hidden folder beside it, which only the
 * agent can enter:
 *
 *   unpack to WORK/new -> rename the folder to WORK/old -> rename WORK/new to the folder
 *   -> remove from WORK/old what the former archive brought -> move the rest, which others added, to the folder
 *
 * `settle` goes on from wherever a crash has left that. Folders that others can write in are walked by open descriptors,
 * so that no link which appears in them leads elsewhere.
 */
import {
  closeSync,
  constants,
  fstatSync,
  lstatSync,
  mkdirSync,
  openSync,
  readdirSync,
  realpathSync,
  renameSync,
  rmdirSync,
  rmSync,
  unlinkSync,
  type Stats,
} from "node:fs";
import { join } from "node:path";
import { syncFolder } from "../../../../adapters/os/files.ts";
import { Refused, systemCode } from "../../../../adapters/os/refused.ts";
import { sha256Hex } from "../../../../core/kernel/digest.ts";
import { quoted } from "../../../../core/kernel/text.ts";
import { textOf } from "../accounts/accounts.ts";
import { openedPath, type EntryLocation } from "../files/file-tree.ts";
import { loadRecord, recordName } from "./archive-record.ts";

export interface OpenFolder {
  readonly path: string;
  readonly descriptor: number;
}

export function workName(name: string): string {
  return `.vigo-${sha256Hex(name, 16)}.archive`;
}

/** The record or work folder that a path is or lies in, by its name; null if there is none. */
export function bookkeepingOf(path: string): string | null {
  const work = /^.*?\/\.vigo-[0-9a-f]+\.archive(?=\/|$)/su.exec(path)?.[0];
  return work ?? (path.endsWith(`/${recordName}`) ? path : null);
}

/** Opens the work folder of the entry, which is made if it is missing. Throws `Refused` (PATH_UNSAFE) for another's. */
export function openWork(location: EntryLocation): OpenFolder {
  const at = location.systemPath(workName(location.name));
  if (statusAt(at) === undefined) mkdirSync(at, 0o700);
  const work = open(at);
  const { uid, mode } = fstatSync(work.descriptor);
  if (uid === process.geteuid?.() && (mode & 0o077) === 0) return work;
  closeSync(work.descriptor);
  const message = `Others can enter ${workName(location.name)} beside the folder, where the archive is unpacked; remove it.`;
  throw new Refused({ code: "PATH_UNSAFE", message, value: location.path, next: `ls -ld ${quoted(location.path)}` });
}

/** The paths at which a file system is mounted, at the entry or below it. */
export function mountsIn(location: EntryLocation): string[] {
  if (location.planned?.hidesDisk === true) return [];
  const top = join(realpathSync.native(location.systemPath(".")), location.name);
  // The fifth field is the mount point, with octal escapes for blanks.
  const mounts = textOf("/proc/self/mountinfo")
    .split("\n")
    .map((line) =>
      (line.split(" ")[4] ?? "").replace(/\\([0-7]{3})/gu, (_, code: string) =>
        String.fromCharCode(Number.parseInt(code, 8)),
      ),
    );
  return mounts.filter((one) => `${one}/`.startsWith(`${top}/`)).map((one) => location.path + one.slice(top.length));
}

/** Throws `Refused` (PATH_REFUSED) if a file system is mounted at the entry or below it, which no rename can carry over. */
export function requireNoMount(location: EntryLocation): void {
  const [mount] = mountsIn(location);
  if (mount === undefined) return;
  const message =
    "The folder of an archive is replaced as a whole, so nothing may be mounted at it or in it; name another.";
  throw new Refused({ code: "PATH_REFUSED", message, value: mount, next: `findmnt ${quoted(mount)}` });
}

/** Gives WORK/new, which has to be complete and on the disk, the name of the entry. */
export function swap(location: EntryLocation, work: OpenFolder): void {
  const target = location.systemPath(location.name);
  if (statusAt(target) !== undefined) renameSync(target, `${work.path}/old`);
  renameSync(`${work.path}/new`, target);
  syncFolder(work.path);
  location.sync();
}

/** Finishes a swap that has begun, or drops what was unpacked for none; then removes the work folder. */
export function settle(location: EntryLocation): void {
  const target = location.systemPath(location.name);
  const work = openWork(location);
  const old = `${work.path}/old`;
  const fresh = `${work.path}/new`;
  try {
    if (statusAt(old) !== undefined && statusAt(target) === undefined)
      renameSync(statusAt(fresh) === undefined ? old : fresh, target);
    rmSync(fresh, { recursive: true, force: true });
    if (statusAt(old) !== undefined) {
      inside(old, (from) => {
        removeOwn(from);
        inside(target, (to) => moveAll(from, to));
      });
      rmdirSync(old);
    }
  } finally {
    closeSync(work.descriptor);
  }
  rmdirSync(location.systemPath(workName(location.name)));
  location.sync();
}

/** Removes what the record of a folder lists, and the record last. What others have added stays, with its folders. */
export function removeOwn(folder: string): void {
  const record = loadRecord(folder);
  if (record === null) return;
  removeListed(folder, "", new Set(record.entries.map(({ path }) => path)));
  unlinkSync(`${folder}/${recordName}`);
}

function removeListed(folder: string, prefix: string, listed: ReadonlySet<string>): void {
  for (const entry of readdirSync(folder, { withFileTypes: true })) {
    const at = `${folder}/${entry.name}`;
    if (!listed.has(prefix + entry.name)) continue;
    if (entry.isDirectory()) {
      inside(at, (below) => removeListed(below, `${prefix}${entry.name}/`, listed));
      removeIfEmpty(at);
    } else unlinkSync(at);
  }
}

/** Where both have an entry of one name, that of `to` keeps it, and the other is moved beside it. */
function moveAll(from: string, to: string): void {
  // The names that others have given need not be text.
  for (const name of readdirSync(from, "buffer")) {
    const source = Buffer.concat([Buffer.from(`${from}/`), name]);
    let target = Buffer.concat([Buffer.from(`${to}/`), name]);
    if (lstatSync(source).isDirectory() && statusAt(target)?.isDirectory() === true) {
      inside(source.toString(), (below) => inside(target.toString(), (other) => moveAll(below, other)));
      rmdirSync(source);
      continue;
    }
    while (statusAt(target) !== undefined) target = Buffer.concat([target, Buffer.from(".vigo-old")]);
    renameSync(source, target);
  }
}

/** Returns whether the folder is gone. */
export function removeIfEmpty(path: string): boolean {
  try {
    rmdirSync(path);
    return true;
  } catch (caught) {
    if (systemCode(caught) === "ENOTEMPTY") return false;
    throw caught;
  }
}

/** Calls `use` with a path that stays that of this folder, whatever is renamed meanwhile. */
export function inside<T>(path: string, use: (folder: string) => T): T {
  const folder = open(path);
  try {
    return use(folder.path);
  } finally {
    closeSync(folder.descriptor);
  }
}

function open(path: string): OpenFolder {
  const descriptor = openSync(path, constants.O_RDONLY | constants.O_DIRECTORY | constants.O_NOFOLLOW);
  return { descriptor, path: openedPath(descriptor) ?? path };
}

export function statusAt(path: string | Buffer): Stats | undefined {
  return lstatSync(path, { throwIfNoEntry: false });
}
