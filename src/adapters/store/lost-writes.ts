/**
 * Decides at a start whether a database lacks writes that were acknowledged (ST-19), for real and simulated servers
 * alike. A database's "count" rises with every commit, and the "tally" is the last count, kept outside the database.
 */
import { JournalWriter, withJournalAt } from "../../core/bolt/journal-writer.ts";
import type { SavedState } from "../../core/protocol/durable.ts";

export interface Tallied {
  readonly count: number;
  /** The number of the newest entry of the journal; 0 if the process that wrote the tally has stored none. */
  readonly journalSeq: number;
}

interface Loss {
  readonly foundMs: number;
  /** How many commits are missing at least; null if that is unknown. */
  readonly commits: number | null;
  /** The number after which the journal goes on; null until the next start. */
  readonly journalSeq: number | null;
}

export interface Losses {
  readonly writes: Loss | null;
  /** The number of damaged runs and entries of the journal that an operator has accepted. */
  readonly acceptedRecords: number;
}

export const noLosses: Losses = { writes: null, acceptedRecords: 0 };

export interface OpenedDatabase {
  readonly saved: SavedState;
  readonly count: number;
}

export interface JudgedStart {
  /** Set if this start has found commits missing. */
  readonly isBehind?: true;
  readonly saved: SavedState;
  readonly losses: Losses;
}

/**
 * Compares a database that was just opened with its tally. After a loss the journal of the returned state goes on
 * behind a gap, so `audit verify` finds it broken, at bolts of any release.
 */
export function judgeLosses(
  before: Losses,
  { saved, count }: OpenedDatabase,
  tally: Tallied | null,
  nowMs: number,
): JudgedStart {
  // An empty database has a check of its own (AD-28).
  if (saved.rows.length === 0) return { saved, losses: before };
  const { seq } = JournalWriter.initial(saved.settings).head;
  const behindGap = Math.max(tally?.journalSeq ?? 0, seq + 1);
  const missing = (tally?.count ?? 0) - count;
  let { writes } = before;
  if (missing > 0) writes = { foundMs: writes?.foundMs ?? nowMs, commits: missing, journalSeq: behindGap };
  else if (writes?.journalSeq === null) writes = { ...writes, journalSeq: behindGap };
  const journalSeq = writes?.journalSeq ?? 0;
  return {
    saved: seq < journalSeq ? { ...saved, settings: withJournalAt(saved.settings, journalSeq) } : saved,
    losses: { ...before, writes },
    ...(missing > 0 && { isBehind: true }),
  };
}
