/**
 * Loads pages of the journal. Its records have a hash in place of a checksum, and are returned unchecked, only cut to
 * size: a changed record must not keep a server from starting, and `audit verify` names it.
 */
import { toHex } from "../../core/kernel/hex.ts";
import { isMoment } from "../../core/protocol/journal-chain.ts";
import {
  journalLimits,
  type JournalPage,
  type JournalQuery,
  type JournalRecord,
  type StoredJournalQuery,
  type ReplicaRange,
} from "../../core/protocol/journal.ts";
import { keptEntryLayout, keptEntrySpans, keptNumber, keptRecordOf } from "../../core/protocol/kept-journals.ts";
import { journalPage } from "../store/stored-journal.ts";
import type { Connection } from "./connection.ts";

/** A row, as the table's types and constraints guarantee it. */
interface Found {
  readonly seq: number;
  readonly wallMs: number;
  readonly text: string;
  readonly hash: Uint8Array;
}

export function loadJournal(connection: Connection, query: StoredJournalQuery): JournalPage {
  if (query.shelf !== undefined) return loadReplica(connection, query.shelf, query);
  const { isForward, after, sinceMs, beforeMs, containing, anyOf = [], limit } = query;
  const end = Number.MAX_SAFE_INTEGER;
  // The inner SELECT lowers each text once for all pieces, which takes less than half the time.
  const pieces = anyOf.map(() => "instr(lowered, ?) > 0").join(" OR ");
  const hasOne = pieces === "" ? "1" : `SELECT ${pieces} FROM (SELECT lower(text) AS lowered)`;
  const sql = `SELECT seq, wall_ms AS wallMs, substr(text, 1, ${journalLimits.text}) AS text, hash FROM journal
    WHERE seq > ? AND seq < ? AND wall_ms >= ? AND wall_ms < ? ${"AND instr(text, ?) > 0 ".repeat(containing.length)}
    AND (${hasOne}) ORDER BY seq ${isForward ? "ASC" : "DESC"} LIMIT ?`;
  const range = isForward ? [after ?? 0, end] : [0, after ?? end];
  const most = Math.min(limit, journalLimits.page) + 1;
  const found = connection.prepare(sql).iterate(...range, sinceMs ?? 0, beforeMs ?? end, ...containing, ...anyOf, most);
  return journalPage(Iterator.from(found as Iterable<Found>).map(recordOf), query);
}

/** Reads entries of another bolt's journal, which lie among the settings. */
function loadReplica(connection: Connection, replica: ReplicaRange, query: JournalQuery): JournalPage {
  const { isForward, sinceMs, beforeMs, containing, anyOf = [], limit } = query;
  const { seq, wallMs, text } = keptEntryLayout;
  const number = (at: number): string => `substr(value, ${at + 1}, ${keptNumber(0).length})`;
  const has = (source: string): string => `instr(${source}, ?) > 0`;
  const entry = `substr(value, ${text + 1})`;
  const sql = `SELECT substr(value, 1, ${text + journalLimits.text}) AS value FROM setting
    WHERE name BETWEEN ? AND ? AND ${number(0)} = ? AND ${number(seq)} BETWEEN ? AND ?
    AND ${number(wallMs)} >= ? AND ${number(wallMs)} < ? ${containing.map(() => `AND ${has(entry)}`).join(" ")}
    AND (${anyOf.map(() => has(`lower(${entry})`)).join(" OR ") || "1"}) ORDER BY name ${isForward ? "ASC" : "DESC"} LIMIT ?`;
  const numbers = [replica.id, replica.from, replica.to, sinceMs ?? 0, beforeMs ?? Infinity].map(keptNumber);
  const most = Math.min(limit, journalLimits.page) + 1;
  const found = keptEntrySpans(replica, query).flatMap((span) =>
    connection.prepare(sql).all(...span, ...numbers, ...containing, ...anyOf, most),
  );
  const records = (found as { readonly value: string }[]).flatMap(({ value }) => keptRecordOf(value, replica) ?? []);
  return journalPage(records, query);
}

function recordOf({ seq, wallMs, text, hash }: Found): JournalRecord {
  return { seq, wallMs: isMoment(wallMs) ? wallMs : 0, text: text.slice(0, journalLimits.text), hash: toHex(hash) };
}
