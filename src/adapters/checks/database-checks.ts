/** The health checks of a server's database. Only problems get a finding. */
import { failedBy, type Finding } from "../status/finding.ts";
import type { StatusJson } from "../status/status-json.ts";
import { lossText, recordsText, type DiskReadings } from "./disk-readings.ts";

export interface DatabaseInputs {
  readonly disk?: DiskReadings;
  /** Whether an answer had to leave out a damaged run since the server started. */
  readonly hasDamagedRuns?: boolean;
}

const damagedRuns: Finding = {
  check: "run history",
  result: "warning",
  title: "A stored run is damaged",
  says: "a run is damaged on the disk, and is left out of all answers",
  next: "check dmesg for disk errors. To check the rest of the database, run vigocli database check",
};

const restoreOrAccept =
  "stop vigosrv, then run vigocli backup restore FILE --replace. " +
  "To continue without the lost data instead, run vigocli database accept-loss";

export function databaseFindings({ lostDatabase }: StatusJson, inputs: DatabaseInputs): Finding[] {
  const { disk, hasDamagedRuns = false } = inputs;
  const findings: Finding[] = [];
  if (lostDatabase !== undefined) findings.push(failedBy("database", lostDatabase, "The database is lost"));
  else if (disk !== undefined) findings.push(...damageFindings(disk));
  if (disk !== undefined && disk.lostWrites !== null) findings.push(lossFinding(disk.lostWrites));
  if (hasDamagedRuns) findings.push(damagedRuns);
  return findings;
}

function damageFindings({ own, damage, healsItself, damagedRecords }: DiskReadings): Finding[] {
  const check = "database";
  if (healsItself) return [];
  if (damage !== null) return [failedBy(check, damage, "The database is damaged")];
  if (damagedRecords > 0) {
    const next = `check dmesg for disk errors. To restore a backup, ${restoreOrAccept}`;
    return [{ check, result: "failed", title: "Stored records are damaged", says: recordsText(damagedRecords), next }];
  }
  if (own.unread === null) return [];
  const says = `could not be read from the disk, so damage would go unnoticed: ${own.unread}`;
  const next = "fix the cause, then run vigocli database check";
  return [{ check, result: "warning", title: "The database is not checked", says, next }];
}

function lossFinding(loss: NonNullable<DiskReadings["lostWrites"]>): Finding {
  const says = `${lossText(loss)}: publishes, removals, revocations and runs may be missing`;
  const title = "Acknowledged writes are lost";
  return { check: "acknowledged writes", result: "failed", title, says, next: restoreOrAccept };
}
