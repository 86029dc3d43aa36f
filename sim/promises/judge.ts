/**
 * A judge is an oracle that holds the product to one or more of the promises P1 to P11, R1 to R6 and O1 to O10
 * (docs/reference/promises.md). It is written from the manual, and looks at bolts only as a user can: by answers, status,
 * checks and check-ins. While the scenario runs it only watches. It may ask questions of its own in the audit that follows.
 */
import type { Oracle, Stage } from "../invariants/oracle.ts";
import type { FaultLog } from "./fault-log.ts";
import type { History } from "./history.ts";
import type { MachineRecord } from "./machines/record.ts";

export type Judge = Oracle;

/** What a judge is given at the beginning of a run: the stage of all oracles, and the records that judges share. */
export interface Scene extends Stage {
  readonly history: History;
  readonly machines: MachineRecord;
  readonly struck: FaultLog;
}
