/**
 * Remembers that a server has lost acknowledged writes, until an operator has dealt with it (ST-19). The record and the
 * tally (sqlite/tally.ts) lie in `bolt/`, because every release replaces that folder together with `db/` in a restore.
 * Backups leave both out, so a restored server begins without them.
 *
 *   nothing lost --a start with less than the tally, or another file under the running server--> lost
 *   lost --`database accept-loss`, a restore, or the database taken back from the standby--> nothing lost
 */
import { join } from "node:path";
import { z } from "zod";
import { JournalWriter, withJournalAt } from "../../core/bolt/journal-writer.ts";
import type { SavedState } from "../../core/protocol/durable.ts";
import { loadFile, removeFile, saveFile, secretFileMode } from "../os/files.ts";
import type { Tallied } from "../sqlite/tally.ts";

const lossSchema = z.object({
  foundMs: z.number().int().min(0).max(8e15),
  /** How many commits are missing at least; null if that is unknown. */
  commits: z.number().nullable(),
  /** The number after which the journal goes on; null until the next start. */
  journalSeq: z.number().int().nullable(),
});
export type Loss = z.infer<typeof lossSchema>;

const lossesSchema = z.object({
  writes: lossSchema.nullable(),
  /** The number of damaged runs and entries of the journal that an operator has accepted. */
  acceptedRecords: z.number(),
});
export type Losses = z.infer<typeof lossesSchema>;

const [tallyPath, lossesPath] = ["bolt/acknowledged", "bolt/losses.json"];
/** Their paths in the data directory. */
export const lossFiles: readonly string[] = [tallyPath, lossesPath];

export function tallyFile(dataDir: string): string {
  return join(dataDir, tallyPath);
}

/** Throws `Refused` of storage, as all functions here do. A record that cannot be understood counts as a loss. */
export function loadLosses(dataDir: string, nowMs: number): Losses {
  const bytes = loadFile(join(dataDir, lossesPath), 1_048_576);
  if (bytes === undefined) return { writes: null, acceptedRecords: 0 };
  try {
    return lossesSchema.parse(JSON.parse(Buffer.from(bytes).toString()));
  } catch {
    return { writes: { foundMs: nowMs, commits: null, journalSeq: 0 }, acceptedRecords: 0 };
  }
}

export function saveLosses(dataDir: string, losses: Losses): void {
  saveFile(join(dataDir, lossesPath), Buffer.from(`${JSON.stringify(losses)}\n`), secretFileMode);
}

export function forgetLosses(dataDir: string): void {
  for (const path of lossFiles) removeFile(join(dataDir, path));
}

interface Opened {
  readonly saved: SavedState;
  readonly count: number;
}

/**
 * Compares a database that was just opened with its tally, and records a loss before anything is written. The journal
 * of the returned state goes on behind a gap, so `audit verify` finds it broken, at bolts of any release.
 */
export function judgeStart(
  dataDir: string,
  { saved, count }: Opened,
  tally: Tallied | null,
  nowMs: number,
): { readonly saved: SavedState; readonly losses: Losses } {
  const before = loadLosses(dataDir, nowMs);
  // An empty database has a check of its own (AD-28).
  if (saved.rows.length === 0) return { saved, losses: before };
  const { seq } = JournalWriter.initial(saved.settings).head;
  const behindGap = Math.max(tally?.journalSeq ?? 0, seq + 1);
  const missing = (tally?.count ?? 0) - count;
  let { writes } = before;
  if (missing > 0) writes = { foundMs: writes?.foundMs ?? nowMs, commits: missing, journalSeq: behindGap };
  else if (writes?.journalSeq === null) writes = { ...writes, journalSeq: behindGap };
  const losses = { ...before, writes };
  if (writes !== before.writes) saveLosses(dataDir, losses);
  const journalSeq = writes?.journalSeq ?? 0;
  return {
    saved: seq < journalSeq ? { ...saved, settings: withJournalAt(saved.settings, journalSeq) } : saved,
    losses,
  };
}
