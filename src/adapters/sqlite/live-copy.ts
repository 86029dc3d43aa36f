/**
 * Copies vigo.db for a backup or a check while the server goes on writing (BK-2). SQLite appends commits to its write-ahead log
 * (WAL), and only a checkpoint writes the main file. So the file is "frozen": one last checkpoint is made, and no
 * further ones until the file has been copied.
 */
import { createWriteStream } from "node:fs";
import { open, type FileHandle } from "node:fs/promises";
import { pipeline } from "node:stream/promises";
import { setTimeout as sleep } from "node:timers/promises";
import { DirectReader } from "../os/direct-reader.ts";
import { chunksOf } from "../os/file-chunks.ts";
import { secretFileMode } from "../os/files.ts";
import { Refused } from "../os/refused.ts";
import type { Connection } from "./connection.ts";
import type { Freezing } from "./messages.ts";

/** SQLite's default. */
const checkpointPages = 1_000;

/** Stops or resumes checkpoints; it runs in the thread of the database. Returns why it failed, or null. */
export function freezeFile(connection: Connection, freezing: Freezing): string | null {
  try {
    if (freezing === "with-log") connection.exec("PRAGMA wal_checkpoint(TRUNCATE)");
    connection.exec(`PRAGMA wal_autocheckpoint = ${freezing === "thawed" ? checkpointPages : 0}`);
    return null;
  } catch (caught) {
    return caught instanceof Error ? caught.message : String(caught);
  }
}

/** Calls `freezeFile` in the database's thread. It gives a reason if the database is closed or a commit has failed. */
type Freeze = (freezing: Freezing) => Promise<string | null>;

interface DiskCopyOptions {
  /** After each chunk, rests as long as that took. */
  readonly isPaced: boolean;
  readonly withLog: boolean;
  readonly isStopped: () => boolean;
}

export class LiveCopy {
  readonly #path: string;
  readonly #freeze: Freeze;
  /** Open for as long as the database: closing any descriptor of a file drops all locks of the process on it. */
  #file: FileHandle | undefined;
  #direct: DirectReader | undefined;
  #last: Promise<unknown> = Promise.resolve();

  constructor(path: string, freeze: Freeze) {
    this.#path = path;
    this.#freeze = freeze;
  }

  /** Writes a new file with every commit that was asked for before. Rejects with `Refused`, or the system's error. */
  to(target: string): Promise<void> {
    return this.#inTurn("with-log", async () => {
      this.#file ??= await open(this.#path, "r");
      await pipeline(chunksOf(this.#file.fd), createWriteStream(target, { flags: "wx", mode: secretFileMode }));
    });
  }

  /** As `to`, but past the kernel's cache. Each chunk is synced, so that no commit has to wait for a large flush. */
  fromDisk(target: string, { isPaced, withLog, isStopped }: DiskCopyOptions): Promise<void> {
    return this.#inTurn(withLog ? "with-log" : "as-it-is", async () => {
      this.#direct ??= await DirectReader.open(this.#path);
      const copy = await open(target, "wx", secretFileMode);
      try {
        let beganAt = performance.now();
        for await (const chunk of this.#direct.chunks()) {
          if (isStopped()) break;
          await copy.writeFile(chunk);
          await copy.datasync();
          if (isPaced) await sleep(performance.now() - beganAt);
          beganAt = performance.now();
        }
      } finally {
        await copy.close();
      }
    });
  }

  /** Call this only after the database is closed. */
  async close(): Promise<void> {
    await this.#last;
    await this.#file?.close();
    await this.#direct?.close();
  }

  #inTurn(freezing: Freezing, copy: () => Promise<void>): Promise<void> {
    const copied = this.#last.then(() => this.#whileFrozen(freezing, copy));
    this.#last = copied.catch(() => undefined);
    return copied;
  }

  async #whileFrozen(freezing: Freezing, copy: () => Promise<void>): Promise<void> {
    let why = await this.#freeze(freezing);
    if (why === null) {
      try {
        await copy();
      } finally {
        // This fails if the database was closed or repaired meanwhile: it has then written its file, and the copy is
        // void.
        why = await this.#freeze("thawed");
      }
    }
    if (why === null) return;
    const message = `The database cannot be copied now: ${why}.`;
    throw new Refused({ code: "BACKUP_FAILED", message, next: "stop vigosrv, then vigocli backup create on its host" });
  }
}
