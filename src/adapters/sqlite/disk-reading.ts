/**
 * Reads an open database from the disk, to find damage while there is still time (ST-21). The server answers from
 * memory, and would otherwise meet it only at its next start.
 *
 * The file is copied past all caches into `FILE.read`, and a thread of its own checks that copy. So the thread that
 * commits does no more for it than one checkpoint.
 */
import { rm } from "node:fs/promises";
import { Refused, systemCode } from "../os/refused.ts";
import { reserveBytesFor } from "../os/reserve.ts";
import type { FileState } from "./file-guard.ts";
import type { LiveCopy } from "./live-copy.ts";
import type { ReadingOptions, StoreResponse } from "./messages.ts";

export type Reading =
  | { readonly type: "read"; readonly damagedRecords: number }
  /** A start would refuse the file, or find less in it than was written. */
  | { readonly type: "damaged"; readonly why: string }
  /** Another process has overwritten the file with an older one. The log hides that from a start. */
  | { readonly type: "older" }
  | { readonly type: "unread"; readonly why: string };

export interface ReadingParts {
  readonly path: string;
  readonly copy: LiveCopy;
  readonly look: () => Promise<FileState | null>;
  /** Checks the file in a new thread, and gives that thread's response. */
  readonly inspect: (path: string, reading: ReadingOptions) => Promise<StoreResponse | null>;
}

/** A standby pauses its copies below two reserves of free space (SB-11), and a reading must not cause that. */
const reservesLeft = 3;

const closed: Reading = { type: "unread", why: "it was closed" };

export class DiskReader {
  readonly #parts: ReadingParts;
  readonly #scratch: string;
  readonly #stop = new Int32Array(new SharedArrayBuffer(4));
  #last: Promise<unknown>;
  #foreignWrites = 0;
  /** Nothing that is written later makes an older file whole again. */
  #isOlder = false;

  constructor(parts: ReadingParts) {
    this.#parts = parts;
    this.#scratch = `${parts.path}.read`;
    // A server that was killed may have left one.
    this.#last = this.#removeScratch();
  }

  /** Reads after all earlier readings have ended. A paced one gives way to other work. Never rejects. */
  read(isPaced: boolean): Promise<Reading> {
    const reading = this.#last.then(() => this.#read(isPaced)).catch(failedReading);
    this.#last = reading;
    return reading;
  }

  /** Whether another file has taken the place of the database, so that its log no longer belongs to it. */
  async isMixed(): Promise<boolean> {
    return this.#isOlder || (await this.#parts.look())?.fault === "replaced";
  }

  /** Cuts a running reading short. */
  async close(): Promise<void> {
    Atomics.store(this.#stop, 0, 1);
    await this.#last;
  }

  async #read(isPaced: boolean): Promise<Reading> {
    const state = await this.#parts.look();
    if (state === null) return closed;
    const neededBytes = state.bytes + reservesLeft * reserveBytesFor(state.space?.sizeBytes ?? 0);
    if ((state.space?.freeBytes ?? Infinity) < neededBytes)
      return { type: "unread", why: `that needs ${Math.ceil(neededBytes / 1_048_576)} MiB of free space` };
    // A checkpoint would write the newest count into an older file, so a suspect file is first read as it is.
    if (state.foreignWrites !== this.#foreignWrites && state.fileCount !== null) {
      const bare = await this.#inspectCopy(isPaced, false);
      this.#isOlder ||= bare?.type === "read" && bare.count < state.fileCount;
    }
    if (this.#isOlder) return { type: "older" };
    this.#foreignWrites = state.foreignWrites;
    const found = await this.#inspectCopy(isPaced, true);
    if (found?.type === "refused") {
      const { code, message } = found.refusal;
      const why = /\((.*)\)/su.exec(message)?.[1]?.replaceAll(/\s+/gu, " ") ?? message;
      return { type: code.startsWith("DATABASE_") ? "damaged" : "unread", why };
    }
    if (found?.type !== "read") return closed;
    if (found.count < state.count) return { type: "damaged", why: "its newest writes are not on the disk" };
    return { type: "read", damagedRecords: found.damagedRecords };
  }

  async #inspectCopy(isPaced: boolean, withLog: boolean): Promise<StoreResponse | null> {
    const { copy, inspect } = this.#parts;
    const isStopped = (): boolean => Atomics.load(this.#stop, 0) === 1;
    try {
      await copy.fromDisk(this.#scratch, { isPaced, withLog, isStopped });
      const found = isStopped() ? null : await inspect(this.#scratch, { isPaced, stop: this.#stop });
      return isStopped() ? null : found;
    } finally {
      await this.#removeScratch();
    }
  }

  async #removeScratch(): Promise<void> {
    await Promise.allSettled(["", "-wal"].map((end) => rm(this.#scratch + end, { force: true })));
  }
}

/** File systems with checksums report rot as a failed read. */
function failedReading(caught: unknown): Reading {
  if (caught instanceof Refused) return { type: "unread", why: caught.refusal.message };
  const why = caught instanceof Error ? caught.message : String(caught);
  const isBadBlock = ["EIO", "EBADMSG"].includes(systemCode(caught) ?? "") && why.endsWith(", read");
  return { type: isBadBlock ? "damaged" : "unread", why };
}
