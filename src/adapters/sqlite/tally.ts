/**
 * Finds out whether a database lacks writes that were acknowledged (ST-19). SQLite cannot tell: it takes a damaged or
 * missing end of its log for a commit that was cut off, and an older file for the database.
 *
 * A database's "count" rises with every commit. It is the position in its replication log, plus the number of
 * transactions outside of that log, which a setting holds. That setting rests while commits are logged, so a standby's
 * copy stays equal. Earlier releases never lower either part.
 *
 * The "tally" is a small file outside the database with the count of the last commit. It is written after the commit is
 * on the disk and before it is acknowledged, and is synced later. So no crash can leave it ahead of the database.
 */
import { createHash } from "node:crypto";
import { closeSync, constants, fdatasyncSync, openSync, writeSync } from "node:fs";
import { loadFile, secretFileMode } from "../os/files.ts";
import type { Tallied } from "../store/lost-writes.ts";
import type { Connection } from "./connection.ts";
import type { PlainWrite, TallyOptions } from "./messages.ts";
import { readSetting } from "./records.ts";
import { readLogHead } from "./replication-log.ts";
import { queries } from "./schema.ts";
import { settingNames, DamagedSetting } from "../../core/kernel/stored-settings.ts";

const tallyBytes = 64;

/** Null if the file is missing, or was torn by a power cut. Throws `Refused` of storage. */
export function loadTally(file: string): Tallied | null {
  const text = Buffer.from(loadFile(file, 1_048_576) ?? []).toString("latin1");
  const [count = 0, journalSeq = 0] = text.split(" ").map(Number);
  return text === tallyText({ count, journalSeq }) ? { count, journalSeq } : null;
}

function tallyText({ count, journalSeq }: Tallied): string {
  const numbers = `${count} ${journalSeq}`;
  const checksum = createHash("sha256").update(numbers).digest("hex").slice(0, 16);
  return `${`${numbers} ${checksum}`.padEnd(tallyBytes - 1)}\n`;
}

/** Throws `DamagedRecord`, `DamagedSetting` and SQLite's errors. */
export function countOf(connection: Connection): number {
  return unloggedOf(connection) + (readLogHead(connection).log?.position.number ?? 0);
}

function unloggedOf(connection: Connection): number {
  const [next] = connection
    .prepare(queries.settingsFrom)
    .all(Buffer.from(settingNames.unloggedCommits), 1)
    .map(readSetting);
  if (next?.name !== settingNames.unloggedCommits) return 0;
  if (!/^\d+$/u.test(next.value)) throw new DamagedSetting(next.name);
  return Number(next.value);
}

/** Counts the commits of an open database, in its thread. Without options it only follows the replication log. */
export class Tally {
  readonly #options: TallyOptions | undefined;
  #unlogged: number;
  #position: number;
  #journalSeq = 0;
  /**
   * A database without rows has been lost, or has nothing to lose. It leaves the tally alone, which then still judges
   * a file that an operator puts back.
   */
  #hasRows: boolean;
  #descriptor: number | null = null;
  #isSynced = true;

  constructor(connection: Connection, options: TallyOptions | undefined) {
    this.#options = options;
    this.#unlogged = unloggedOf(connection);
    this.#position = countOf(connection) - this.#unlogged;
    this.#hasRows = options?.isOwn === false || connection.prepare("SELECT 1 FROM log_row LIMIT 1").all().length > 0;
  }

  get count(): number {
    return this.#unlogged + this.#position;
  }

  /** The write that counts a transaction of these batches, if it needs one. Gossip brings other fleets again. */
  writesFor(batches: readonly (readonly PlainWrite[])[]): readonly PlainWrite[] {
    const isUnlogged = (batch: readonly PlainWrite[]): boolean =>
      batch.some(({ type }) => type !== "fleet-copy") && batch.every(({ type }) => type !== "log");
    if (this.#options?.isOwn !== true || !batches.some(isUnlogged)) return [];
    return [{ type: "setting", name: settingNames.unloggedCommits, value: String(this.#unlogged + 1) }];
  }

  /** Notes a transaction that is on the disk. `own` is what `writesFor` has added to it. */
  onCommitted(batches: readonly (readonly PlainWrite[])[], own: readonly PlainWrite[]): void {
    const before = this.count;
    this.#unlogged += own.length;
    for (const batch of batches) {
      for (const write of batch) {
        if (write.type === "log") this.#position = write.entry.position.number;
        else if (write.type === "journal") this.#journalSeq = write.record.seq;
        else if (write.type === "row") this.#hasRows = true;
      }
    }
    if (this.#options !== undefined && this.#hasRows && this.count !== before) this.#write(this.#options.file);
  }

  /** A failure is ignored, here as in a write: a tally that is behind misses a loss, but never invents one. */
  sync(): void {
    try {
      if (this.#descriptor !== null && !this.#isSynced) fdatasyncSync(this.#descriptor);
      this.#isSynced = true;
    } catch {
      // The next call tries again.
    }
  }

  close(): void {
    this.sync();
    if (this.#descriptor !== null) closeSync(this.#descriptor);
    this.#descriptor = null;
  }

  #write(file: string): void {
    const isFirst = this.#descriptor === null;
    try {
      this.#descriptor ??= openSync(
        file,
        constants.O_WRONLY | constants.O_CREAT | constants.O_NOFOLLOW,
        secretFileMode,
      );
      writeSync(this.#descriptor, tallyText({ count: this.count, journalSeq: this.#journalSeq }), 0);
      this.#isSynced = false;
    } catch {
      return;
    }
    // The first count may be lower than the one that it replaces, which a power cut must not bring back.
    if (isFirst) this.sync();
  }
}
