/**
 * Notices what other processes do to an open database and its log (WAL). SQLite goes on writing into a file that was
 * deleted or replaced, so such a commit must not be acknowledged (ST-20). It runs in the thread of the database.
 *
 * The guard compares each file's inode, size and time of change with those after its own last write. It opens neither
 * file, because closing a descriptor would drop the lock on the database.
 */
import { statfsSync, statSync } from "node:fs";
import { dirname } from "node:path";

/** `log-deleted` alone loses nothing: the open log can still be written into the database. */
export type FileFault = "deleted" | "replaced" | "cut" | "log-deleted";

export const faultTexts: Readonly<Record<FileFault, string>> = {
  deleted: "the file was deleted while the server ran",
  replaced: "another file was put in its place while the server ran",
  cut: "the file or its log was cut short while the server ran",
  "log-deleted": "its log was deleted or replaced while the server ran",
};

export interface FileState {
  readonly fault: FileFault | null;
  /** How often another process was seen to have written into the files. */
  readonly foreignWrites: number;
  /** The count (tally.ts) of the database, and of its file without the log. The second is null if it is unknown. */
  readonly count: number;
  readonly fileCount: number | null;
  /** The size of file and log. */
  readonly bytes: number;
  /** Null if the disk reports no size. Blocks that only root may use count for neither, as in `df`. */
  readonly space: { readonly freeBytes: number; readonly sizeBytes: number } | null;
}

interface Stamp {
  readonly inode: bigint;
  readonly size: bigint;
  readonly changedNs: bigint;
}

/** Null for a file that is missing. */
type Stamps = readonly [file: Stamp | null, log: Stamp | null];

export class FileGuard {
  readonly #path: string;
  readonly #count: () => number;
  readonly #opened: Stamps;
  #last: Stamps;
  #isCut = false;
  #foreignWrites = 0;
  #fileCount: number | null;

  constructor(path: string, count: () => number) {
    this.#path = path;
    this.#count = count;
    this.#opened = this.#last = [stampOf(path, null), stampOf(`${path}-wal`, null)];
    this.#fileCount = (this.#opened[1]?.size ?? 0n) === 0n ? count() : null;
  }

  /** Looks for changes since the last call of this or of `afterWriting`. */
  look(): FileFault | null {
    const before = this.#last;
    this.#last = this.#stamps();
    for (const [at, now] of this.#last.entries()) {
      const was = before[at] ?? null;
      if (was === null || now?.inode !== was.inode) continue;
      this.#isCut ||= now.size < was.size;
      if (now.changedNs !== was.changedNs) this.#foreignWrites++;
    }
    return this.#fault();
  }

  /** Takes the changes since `look` for its own. The file itself is written only by checkpoints, which are whole. */
  afterWriting(): FileFault | null {
    const [before] = this.#last;
    this.#last = this.#stamps();
    if (this.#last[0]?.changedNs !== before?.changedNs) this.#fileCount = this.#count();
    return this.#fault();
  }

  state(): FileState {
    const fault = this.look();
    const bytes = this.#last.reduce((sum, stamp) => sum + Number(stamp?.size ?? 0), 0);
    const counts = { count: this.#count(), fileCount: this.#fileCount };
    return { fault, foreignWrites: this.#foreignWrites, ...counts, bytes, space: spaceOf(dirname(this.#path)) };
  }

  #stamps(): Stamps {
    return [stampOf(this.#path, this.#last[0]), stampOf(`${this.#path}-wal`, this.#last[1])];
  }

  #fault(): FileFault | null {
    const [file, log] = this.#last;
    const [openedFile, openedLog] = this.#opened;
    if (file === null) return "deleted";
    if (file.inode !== openedFile?.inode) return "replaced";
    if (this.#isCut) return "cut";
    return openedLog !== null && log?.inode !== openedLog.inode ? "log-deleted" : null;
  }
}

/** A file that cannot be looked at counts as unchanged: if its disk has failed, the commit fails too. */
function stampOf(path: string, last: Stamp | null): Stamp | null {
  try {
    const found = statSync(path, { bigint: true, throwIfNoEntry: false });
    return found === undefined ? null : { inode: found.ino, size: found.size, changedNs: found.mtimeNs };
  } catch {
    return last;
  }
}

function spaceOf(folder: string): FileState["space"] {
  try {
    const { blocks, bfree, bavail, bsize } = statfsSync(folder);
    return blocks === 0 ? null : { freeBytes: bavail * bsize, sizeBytes: (blocks - bfree + bavail) * bsize };
  } catch {
    return null;
  }
}
