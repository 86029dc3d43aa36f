/**
 * Reads a table page by page in the order of its keys, to make a standby's copy. `scanRecords` runs in the
 * store's thread, and `scanPage` turns its records into writes in the server's thread.
 */
import type { CopiedTable, ScanQuery } from "../../core/protocol/copy.ts";
import type { LoadPage } from "../../core/protocol/durable.ts";
import type { Verifier } from "../../core/wire/signatures.ts";
import { encodePastRuns } from "../../core/wire/writes.ts";
import { savedWrites, takePage } from "../store/stored-scan.ts";
import { evidenceLimit } from "../store/stored-state.ts";
import type { Connection } from "./connection.ts";
import { DamagedRecord } from "./columns.ts";
import { loadJournal } from "./journal.ts";
import type { ScannedRecords, StoredRecords } from "./messages.ts";
import * as records from "./records.ts";
import { soundRun } from "./runs.ts";
import { queries } from "./schema.ts";
import { settingsAfter } from "./settings.ts";

type Keyed = Exclude<CopiedTable, "evidence" | "journal" | "runs">;

/** For each table that a start loads: its name in `StoredRecords`, its key column, and how a record is read. */
const keyed = {
  rows: ["rows", "id", records.readRow],
  profiles: ["profiles", "origin", records.readProfile],
  "high-water": ["marks", "author", records.readHighWater],
  settings: ["settings", "name", records.readSetting],
  envoys: ["envoys", "key", records.readEnvoy],
  health: ["health", "key", records.readHealth],
  presence: ["presence", "key", records.readPresence],
  policies: ["policies", "digest", records.readPolicy],
} as const satisfies Record<Keyed, readonly [keyof StoredRecords, string, unknown]>;

/** The columns of a run that give its place and its size. The payload of a damaged one may be anything. */
interface RunRow {
  readonly started_ms: number;
  readonly envoy: Uint8Array;
  readonly number: number;
  readonly payload: Uint8Array | null;
}

const nothing: StoredRecords = {
  rows: [],
  profiles: [],
  marks: [],
  fleetCopies: [],
  settings: [],
  envoys: [],
  health: [],
  presence: [],
  policies: [],
};

/** Throws `DamagedRecord`, and SQLite's errors. */
export function scanRecords(connection: Connection, query: ScanQuery): ScannedRecords {
  const { table, after, limit } = query;
  if (table === "runs") return scanRuns(connection, query);
  if (table === "evidence") {
    // A scan of all tables begins with this one. The cache is emptied, so that the scan reads the file itself.
    connection.exec("PRAGMA shrink_memory");
    const found = connection.prepare(queries.evidence).all(evidenceLimit).map(records.readEvidence).reverse();
    return { writes: records.pageOf(found).evidence.map((one) => ({ type: "evidence", ...one })), next: null };
  }
  if (table === "journal") {
    const all = { type: "journal", isForward: true, sinceMs: null, beforeMs: null, containing: [] } as const;
    const page = loadJournal(connection, { ...all, after: Number(after), limit });
    const writes = page.records.map((record) => ({ type: "journal", record, forgetUpTo: 0 }) as const);
    return { writes, next: page.more ? String(page.records.at(-1)?.seq) : null };
  }
  const [name, key, read] = keyed[table];
  const rows = rowsAfter(connection, table, Buffer.from(after, "hex"), limit) as Iterable<Record<string, Uint8Array>>;
  const { found, last, ...cut } = takePage(rows, query, ({ value }) => value?.length ?? 0);
  return { saved: { [name]: found.map((one) => read(one)) }, next: last?.[key]?.toHex() ?? null, ...cut };
}

function rowsAfter(connection: Connection, table: Keyed, after: Uint8Array, limit: number): Iterable<unknown> {
  if (table === "settings") return settingsAfter(connection, after, limit);
  const [name, key] = keyed[table];
  const sql = `SELECT * FROM (${queries[name]}) WHERE ${key} > coalesce(?, x'') ORDER BY ${key} LIMIT ?`;
  return connection.prepare(sql).all(after, limit);
}

/** Runs are ordered by their start, so that a copy deletes old ones in about the same order as its primary. */
function scanRuns(connection: Connection, query: ScanQuery): ScannedRecords {
  const { after, limit, heldSinceMs } = query;
  // The cursor `after` is "START ENVOY NUMBER" of the last run sent. The default sorts before every run.
  const [startedMs, envoy = "", number] = (after || "-1 00 0").split(" ");
  const sql = `SELECT envoy, number, started_ms, held_ms, status, payload, checksum FROM run
    WHERE (started_ms, envoy, number) > (?, ?, ?) AND held_ms >= ? ORDER BY started_ms, envoy, number LIMIT ?`;
  const values = [Number(startedMs), Buffer.from(envoy, "hex"), Number(number), heldSinceMs, limit];
  const rows = connection.prepare(sql).iterate(...values) as Iterable<RunRow>;
  const { found, last, ...cut } = takePage(rows, query, ({ payload }) => payload?.length ?? 0);
  const next = last === undefined ? null : `${last.started_ms} ${last.envoy.toHex()} ${last.number}`;
  const sound = found.map((row) => soundRun(row)?.stored).filter((stored) => stored !== undefined);
  return { writes: [encodePastRuns(sound)], next, ...cut };
}

export function scanPage({ writes = [], saved, ...end }: ScannedRecords, verifier: Verifier): LoadPage {
  try {
    const tables = Object.values(savedWrites(records.savedOf({ ...nothing, ...saved }, verifier)));
    return { type: "scan", writes: [...writes, ...tables.flat().map(([, write]) => write)], ...end };
  } catch (caught) {
    if (caught instanceof DamagedRecord) return { type: "unreadable" };
    throw caught;
  }
}
