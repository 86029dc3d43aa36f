/**
 * Remembers that a server has lost acknowledged writes, until an operator has dealt with it (ST-19). The record and the
 * tally (sqlite/tally.ts) lie in `bolt/`, because every release replaces that folder together with `db/` in a restore.
 * Backups leave both out, so a restored server begins without them.
 *
 *   nothing lost --a start with less than the tally, or another file under the running server--> lost
 *   lost --`database accept-loss`, a restore, or the database taken back from the standby--> nothing lost
 */
import { existsSync, statSync } from "node:fs";
import { join } from "node:path";
import { z } from "zod";
import { identityPath } from "../crypto/identity.ts";
import { loadFile, loadText, removeFile, saveFile, secretFileMode } from "../os/files.ts";
import {
  judgeLosses,
  noLosses,
  type JudgedStart,
  type Losses,
  type OpenedDatabase,
  type Tallied,
} from "../store/lost-writes.ts";

const lossSchema = z.object({
  foundMs: z.number().int().min(0).max(8e15),
  commits: z.number().nullable(),
  journalSeq: z.number().int().nullable(),
});
const lossesSchema = z.object({ writes: lossSchema.nullable(), acceptedRecords: z.number() });

const tallyPath = "bolt/acknowledged";
const lossesPath = "bolt/losses.json";
const keptSincePath = "bolt/kept-since";
/** Their paths in the data directory. */
export const lossFiles: readonly string[] = [tallyPath, lossesPath, keptSincePath];

export function tallyFile(dataDir: string): string {
  return join(dataDir, tallyPath);
}

/** Throws `Refused` of storage, as all functions here do. A record that cannot be understood counts as a loss. */
export function loadLosses(dataDir: string, nowMs: number): Losses {
  const bytes = loadFile(join(dataDir, lossesPath), 1_048_576);
  if (bytes === undefined) return noLosses;
  try {
    return lossesSchema.parse(JSON.parse(Buffer.from(bytes).toString()));
  } catch {
    return { writes: { foundMs: nowMs, commits: null, journalSeq: 0 }, acceptedRecords: 0 };
  }
}

export function saveLosses(dataDir: string, losses: Losses): void {
  saveFile(join(dataDir, lossesPath), Buffer.from(`${JSON.stringify(losses)}\n`), secretFileMode);
}

/**
 * The time since which these data know every removal and revocation (BK-106). Every restore writes the file of the key
 * anew, and a running server does not. A restore that has forgotten nothing passes on the time of the data before it.
 */
export function knownSinceMs(dataDir: string): number {
  if (loadLosses(dataDir, 0).writes !== null) return Infinity;
  return Number(loadText(join(dataDir, keptSincePath), 64) ?? statSync(identityPath(dataDir)).mtimeMs);
}

export function saveKeptSince(dataDir: string, sinceMs: number): void {
  saveFile(join(dataDir, keptSincePath), Buffer.from(String(sinceMs)), secretFileMode);
}

/** Whether the last restore has kept all removals and revocations since its backup. */
export function hasKeptAll(dataDir: string): boolean {
  return existsSync(join(dataDir, keptSincePath));
}

export function forgetLosses(dataDir: string): void {
  for (const path of lossFiles) removeFile(join(dataDir, path));
}

/** Compares a database that was just opened with its tally, and records a loss before anything is written. */
export function judgeStart(dataDir: string, opened: OpenedDatabase, tally: Tallied | null, nowMs: number): JudgedStart {
  const before = loadLosses(dataDir, nowMs);
  const judged = judgeLosses(before, opened, tally, nowMs);
  if (judged.losses.writes !== before.writes) saveLosses(dataDir, judged.losses);
  return judged;
}
