/** Loads runs from the database: builds the SQL of a query, and returns a page. */
import { Malformed } from "../../core/kernel/bytes.ts";
import { envoyIdOf, idBytes } from "../../core/kernel/id.ts";
import { decodeRun, statuses } from "../../core/fleet-model/run-codec.ts";
import type { Run } from "../../core/fleet-model/run.ts";
import { runPageMax, type StoredRun, type LoadPage, type StoredRunQuery } from "../../core/protocol/durable.ts";
import { runPage } from "../store/stored-runs.ts";
import type { Connection, Value } from "./connection.ts";
import { DamagedRecord } from "./columns.ts";
import type { PlainRun } from "./messages.ts";
import { readRun } from "./records.ts";
import { lastNamesIn } from "../../core/protocol/last-names.ts";
import { lastNameReader, namesakesOf } from "./last-names.ts";

const batchMax = 4_096;

/** A page of runs. Damaged records are left out, and later runs take their places. */
export function loadRuns(
  connection: Connection,
  query: StoredRunQuery,
): { readonly page: LoadPage; readonly hasDamagedRuns: boolean } {
  // One more than a page is needed, so that the page can tell whether it is the last.
  const wanted = Math.min(Math.max(query.limit, 0), runPageMax) + 1;
  const { sql, values } = selection(connection, query);
  const select = connection.prepare(sql);
  const runs: StoredRun[] = [];
  // SQLite walks past the whole offset each time, and commits wait meanwhile. So the batches grow among damaged runs.
  for (let offset = 0, size = wanted; ; offset += size, size = Math.min(2 * size, batchMax)) {
    const found = select.all(...values, size, offset);
    runs.push(...found.flatMap((columns) => heldRun(columns)));
    if (runs.length < wanted && found.length === size) continue;
    const page = runPage(runs, query);
    const names = lastNamesIn(page.runs, lastNameReader(connection));
    return { page: { ...page, ...names }, hasDamagedRuns: runs.length < offset + found.length };
  }
}

/** The list is empty for a damaged record. */
function heldRun(columns: unknown): StoredRun[] {
  const sound = soundRun(columns);
  return sound === null ? [] : [{ envoy: envoyIdOf(sound.stored.envoy), heldMs: sound.stored.heldMs, run: sound.run }];
}

/** Checks and decodes a stored run; null for a damaged record. */
export function soundRun(columns: unknown): { readonly stored: PlainRun; readonly run: Run } | null {
  try {
    const stored = readRun(columns);
    const run = decodeRun(stored.payload);
    return run instanceof Malformed ? null : { stored, run };
  } catch (caught) {
    if (caught instanceof DamagedRecord) return null;
    throw caught;
  }
}

/** The statement takes a limit and an offset after the values. */
function selection(
  connection: Connection,
  { envoy, lastName, number, status, sinceMs, beforeMs, after, newestOnly }: StoredRunQuery,
): {
  readonly sql: string;
  readonly values: readonly Value[];
} {
  const wheres: string[] = [];
  const values: Value[] = [];
  const where = (clause: string, ...its: readonly Value[]): void => {
    wheres.push(clause);
    values.push(...its);
  };
  if (envoy !== null) where("envoy = ?", idBytes(envoy));
  else if (lastName !== undefined) {
    const keys = namesakesOf(connection, lastName).map(idBytes);
    where(`envoy IN (${keys.map(() => "?").join(", ")})`, ...keys);
  }
  if (number !== null) where("number = ?", number);
  if (status !== null) where("status = ?", statuses.indexOf(status));
  if (sinceMs !== null) where("started_ms >= ?", sinceMs);
  if (beforeMs !== null) where("started_ms < ?", beforeMs);
  if (newestOnly) where("number = (SELECT max(number) FROM run AS other WHERE other.envoy = run.envoy)");
  if (after !== null) {
    where("(started_ms, envoy, number) < (?, ?, ?)", after.startedMs, idBytes(after.envoy), after.number);
  }
  const sql = `SELECT envoy, number, started_ms, held_ms, status, payload, checksum FROM run
    ${wheres.length === 0 ? "" : `WHERE ${wheres.join(" AND ")}`}
    ORDER BY started_ms DESC, envoy DESC, number DESC LIMIT ? OFFSET ?`;
  return { sql, values };
}
