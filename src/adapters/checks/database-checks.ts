/**
 * The health checks of a server's database. They report only problems, never "ok", because nothing reads the whole file
 * regularly.
 */
import type { Refusal } from "../../core/kernel/refusal.ts";
import { failedBy, type Finding } from "../status/finding.ts";
import type { StatusJson } from "../status/status-json.ts";

export interface DatabaseFacts {
  /** What the last backup found wrong with the file; the server goes on from its memory. */
  readonly damage?: Refusal | null;
  /** Whether an answer had to leave out a damaged run since the server started. */
  readonly hasDamagedRuns?: boolean;
}

const damagedRuns: Finding = {
  check: "run history",
  result: "warning",
  title: "A stored run is damaged",
  says: "a run is damaged on the disk, and is left out of all answers",
  next: "dmesg | tail, for the disk; vigocli backup create, which checks the rest of the database",
};

export function databaseFindings({ lostDatabase }: StatusJson, facts: DatabaseFacts): Finding[] {
  const { damage = null, hasDamagedRuns = false } = facts;
  const findings: Finding[] = [];
  if (lostDatabase !== undefined) findings.push(failedBy("database", lostDatabase, "The database is lost"));
  else if (damage !== null) findings.push(failedBy("database", damage, "The database is damaged"));
  if (hasDamagedRuns) findings.push(damagedRuns);
  return findings;
}
