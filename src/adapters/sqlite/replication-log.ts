/**
 * The replication log: the recent writes that a primary keeps in its database to send to its standby. Its entries have
 * a digest in place of a checksum, which the standby checks. Each entry has a running `number`, and an offset in bytes
 * from the beginning of the log (the column `start`).
 */
import { loggedBytes, logPageBytes, type LogEntry, type LogQuery, type Position } from "../../core/protocol/copy.ts";
import type { SavedState, Write } from "../../core/protocol/durable.ts";
import type { Connection, Statement } from "./connection.ts";
import { layoutOf } from "./open.ts";
import { loggedVersion, logTable } from "./schema.ts";

/** A row, as the table's types guarantee it. */
type Found = Position & { readonly start: number; readonly payload: Uint8Array };

const columns = "number, digest, timeline, wall_ms AS wallMs, start, payload";

type LogWrite = Extract<Write, { type: "log" }>;

export class LogWriter {
  readonly #insert: Statement;
  readonly #forget: Statement;
  #keepFrom: LogWrite["keepFrom"] | null = null;

  /** Makes the table if there is none, in the transaction that is open. */
  constructor(connection: Connection) {
    if (layoutOf(connection) < loggedVersion) connection.exec(`${logTable}; PRAGMA user_version = ${loggedVersion}`);
    this.#insert = connection.prepare("INSERT INTO replication_log VALUES (?, ?, ?, ?, ?, coalesce(?, x''))");
    this.#forget = connection.prepare(`DELETE FROM replication_log WHERE number <
      (SELECT number FROM replication_log WHERE number >= ? AND start >= ? ORDER BY number LIMIT 1)`);
  }

  /** Appends an entry. Its `keepFrom` names the oldest entry still needed; `forget` deletes those before that. */
  put({ entry: { position, offset, bytes }, keepFrom }: LogWrite): void {
    this.#insert.run(position.number, position.digest, position.timeline, position.wallMs, offset, bytes);
    const { number = 0, offset: before = 0 } = this.#keepFrom ?? {};
    if (keepFrom.number < number || keepFrom.offset < before) this.forget();
    this.#keepFrom = keepFrom;
  }

  /**
   * Deletes the entries before `keepFrom`. While that bound only rises, one call at the end of a transaction is enough.
   */
  forget(): void {
    if (this.#keepFrom !== null) this.#forget.run(this.#keepFrom.number, this.#keepFrom.offset);
    this.#keepFrom = null;
  }
}

/** The entries numbered `from` to `to`, but only those that begin within `logPageBytes` of the first. */
export function loadLog(connection: Connection, { from, to }: LogQuery): LogEntry[] {
  if (layoutOf(connection) < loggedVersion) return [];
  const first = "SELECT start FROM replication_log WHERE number >= ? ORDER BY number LIMIT 1";
  const beyond = `SELECT number FROM replication_log WHERE number >= ? AND start >= (${first}) + ${logPageBytes}
    ORDER BY number LIMIT 1`;
  const sql = `SELECT ${columns} FROM replication_log
    WHERE number >= ? AND number <= min(?, coalesce((${beyond}) - 1, ?)) ORDER BY number`;
  return (connection.prepare(sql).all(from, to, from, from, to) as Found[]).map(entryOf);
}

/** The position of the last entry, and the offset at which the next begins. Empty if there is no log. */
export function readLogHead(connection: Connection): Pick<SavedState, "log"> {
  if (layoutOf(connection) < loggedVersion) return {};
  const sql = `SELECT ${columns} FROM replication_log ORDER BY number DESC LIMIT 1`;
  const [last] = (connection.prepare(sql).all() as Found[]).map(entryOf);
  return last === undefined ? {} : { log: { position: last.position, end: last.offset + loggedBytes(last) } };
}

function entryOf({ start, payload, ...position }: Found): LogEntry {
  return { position, offset: start, bytes: payload };
}
