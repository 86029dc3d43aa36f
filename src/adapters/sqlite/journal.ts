/**
 * Loads pages of the journal. Its records have a hash in place of a checksum, and are returned unchecked, only cut to
 * size: a changed record must not keep a server from starting, and `audit verify` names it.
 */
import { toHex } from "../../core/kernel/hex.ts";
import { isMoment } from "../../core/protocol/journal-chain.ts";
import { journalLimits, type JournalPage, type JournalQuery, type JournalRecord } from "../../core/protocol/journal.ts";
import { journalPage } from "../store/stored-journal.ts";
import type { Connection } from "./binding.ts";

/** A row, as the table's types and constraints guarantee it. */
interface Found {
  readonly seq: number;
  readonly wallMs: number;
  readonly text: string;
  readonly hash: Uint8Array;
}

export function loadJournal(connection: Connection, query: JournalQuery): JournalPage {
  const { isForward, after, sinceMs, beforeMs, containing, anyOf = [], limit } = query;
  const end = Number.MAX_SAFE_INTEGER;
  const hasOne = anyOf.map(() => "instr(lower(text), ?) > 0").join(" OR ") || "1";
  const sql = `SELECT seq, wall_ms AS wallMs, substr(text, 1, ${journalLimits.text}) AS text, hash FROM journal
    WHERE seq > ? AND seq < ? AND wall_ms >= ? AND wall_ms < ? ${"AND instr(text, ?) > 0 ".repeat(containing.length)}
    AND (${hasOne}) ORDER BY seq ${isForward ? "ASC" : "DESC"} LIMIT ?`;
  const range = isForward ? [after ?? 0, end] : [0, after ?? end];
  const most = Math.min(limit, journalLimits.page) + 1;
  const found = connection.prepare(sql).all(...range, sinceMs ?? 0, beforeMs ?? end, ...containing, ...anyOf, most);
  return journalPage((found as Found[]).map(recordOf), query);
}

function recordOf({ seq, wallMs, text, hash }: Found): JournalRecord {
  return { seq, wallMs: isMoment(wallMs) ? wallMs : 0, text: text.slice(0, journalLimits.text), hash: toHex(hash) };
}
