/** The checks of a server's database. They appear only with a problem: nothing reads the whole file now and then. */
import type { Refusal } from "../../core/kernel/refusal.ts";
import { failedBy, type Finding } from "../status/finding.ts";
import type { StatusJson } from "../status/status-json.ts";

export interface DatabaseFacts {
  /** What the last backup found wrong with the file; the server goes on from its memory. */
  readonly damage?: Refusal | null;
  /** Whether an answer had to leave out a run since the start. */
  readonly hasDamagedRuns?: boolean;
}

const damagedRuns: Finding = {
  check: "run history",
  result: "warning",
  title: "A stored run is damaged",
  says: "a run is damaged on the disk, and is left out of all answers",
  next: "dmesg | tail, for the disk; vigocli backup create, which checks the rest of the database",
};

export function databaseFindings({ lostDatabase }: StatusJson, { damage, hasDamagedRuns }: DatabaseFacts): Finding[] {
  return [
    ...(lostDatabase === undefined ? [] : [failedBy("database", lostDatabase, "The database is lost")]),
    ...(damage === undefined || damage === null || lostDatabase !== undefined
      ? []
      : [failedBy("database", damage, "The database is damaged")]),
    ...(hasDamagedRuns === true ? [damagedRuns] : []),
  ];
}
