/**
 * Reads every record of a database and checks it, page by page, so that it needs little memory. This goes further than
 * a start, which loads neither runs nor the journal.
 */
import { copiedTables } from "../../core/protocol/copy.ts";
import { entriesAfter, entryOf } from "../../core/protocol/journal-chain.ts";
import type { Connection } from "./connection.ts";
import { readFleetCopies } from "./fleet-copies.ts";
import { loadJournal } from "./journal.ts";
import type { ReadThrough } from "./messages.ts";
import { soundRun } from "./runs.ts";
import { scanRecords } from "./scan.ts";
import { countOf } from "./tally.ts";

const pageRecords = 256;

/** Throws `DamagedRecord` and SQLite's errors for damage that a start would refuse. Ends early once `isStopped`. */
export function readThrough(connection: Connection, isStopped: () => boolean): ReadThrough {
  for (const table of copiedTables.filter((name) => name !== "runs" && name !== "journal")) {
    for (let after: string | null = ""; after !== null && !isStopped();)
      after = scanRecords(connection, { type: "scan", table, after, limit: pageRecords, heldSinceMs: 0 }).next;
  }
  readFleetCopies(connection);
  const damagedRecords = damagedRuns(connection, isStopped) + damagedEntries(connection, isStopped);
  return { count: countOf(connection), damagedRecords };
}

function damagedRuns(connection: Connection, isStopped: () => boolean): number {
  const page = connection.prepare(`SELECT position, envoy, number, started_ms, held_ms, status, payload, checksum
    FROM run WHERE position > ? ORDER BY position LIMIT ${pageRecords}`);
  let damaged = 0;
  for (let after: number | undefined = -1; after !== undefined && !isStopped();) {
    // The column is the table's integer key.
    const found = page.all(after) as readonly { readonly position: number }[];
    damaged += found.filter((row) => soundRun(row) === null).length;
    after = found.at(-1)?.position;
  }
  return damaged;
}

function damagedEntries(connection: Connection, isStopped: () => boolean): number {
  let damaged = 0;
  for (let after: number | undefined = 0; after !== undefined && !isStopped();) {
    const { records } = loadJournal(connection, entriesAfter(after));
    damaged += records.filter((record) => entryOf(record) === null).length;
    after = records.at(-1)?.seq;
  }
  return damaged;
}
