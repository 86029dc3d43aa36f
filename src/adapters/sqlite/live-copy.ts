/**
 * Copies vigo.db for a backup while the server goes on writing (BK-2). SQLite appends commits to its write-ahead log
 * (WAL), and only a checkpoint writes the main file. So the file is "frozen": one last checkpoint is made, and no
 * further ones until the file has been copied.
 */
import { createWriteStream } from "node:fs";
import { open, type FileHandle } from "node:fs/promises";
import { pipeline } from "node:stream/promises";
import { chunksOf } from "../os/file-chunks.ts";
import { secretFileMode } from "../os/files.ts";
import { Refused } from "../os/refused.ts";
import type { Connection } from "./binding.ts";

/** SQLite's default. */
const checkpointPages = 1_000;

/** Stops or resumes checkpoints; it runs in the thread of the database. Returns why it failed, or null. */
export function freezeFile(connection: Connection, isFrozen: boolean): string | null {
  try {
    if (isFrozen) connection.exec("PRAGMA wal_checkpoint(TRUNCATE)");
    connection.exec(`PRAGMA wal_autocheckpoint = ${isFrozen ? 0 : checkpointPages}`);
    return null;
  } catch (caught) {
    return caught instanceof Error ? caught.message : String(caught);
  }
}

/** Calls `freezeFile` in the database's thread. It gives a reason if the database is closed or a commit has failed. */
type Freeze = (isFrozen: boolean) => Promise<string | null>;

export class LiveCopy {
  readonly #path: string;
  readonly #freeze: Freeze;
  /** Open for as long as the database: closing any descriptor of a file drops all locks of the process on it. */
  #file: FileHandle | undefined;
  #last: Promise<unknown> = Promise.resolve();

  constructor(path: string, freeze: Freeze) {
    this.#path = path;
    this.#freeze = freeze;
  }

  /** Writes a new file with every commit that was asked for before. Rejects with `Refused`, or the system's error. */
  to(target: string): Promise<void> {
    const copied = this.#last.then(() => this.#copy(target));
    this.#last = copied.catch(() => undefined);
    return copied;
  }

  /** Call this only after the database is closed. */
  async close(): Promise<void> {
    await this.#last;
    await this.#file?.close();
  }

  async #copy(target: string): Promise<void> {
    let why = await this.#freeze(true);
    if (why === null) {
      try {
        this.#file ??= await open(this.#path, "r");
        await pipeline(chunksOf(this.#file.fd), createWriteStream(target, { flags: "wx", mode: secretFileMode }));
      } finally {
        // This fails if the database was closed or repaired meanwhile: it has then written its file, and the copy is
        // void.
        why = await this.#freeze(false);
      }
    }
    if (why === null) return;
    const message = `The database cannot be copied now: ${why}.`;
    throw new Refused({ code: "BACKUP_FAILED", message, next: "stop vigosrv, then vigocli backup create on its host" });
  }
}
