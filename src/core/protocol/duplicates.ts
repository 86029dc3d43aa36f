/** Types for envoys whose key is used by two machines, as happens when a machine is cloned with its agent. */
import type { FleetKey } from "../fleet-model/fleet-row.ts";
import type { Micros } from "../kernel/time.ts";

export interface Duplicate {
  /** host:port of the last two machines that took the connection from each other, as their bolt saw them. */
  readonly addresses: readonly string[];
  /** When they last did. */
  readonly seenMs: number;
}

export interface DuplicateEnvoy extends FleetKey, Duplicate {}

/** What the envoy's bolt reports to other bolts. They show it for `lastsMs`, unless the report is repeated. */
export interface DuplicateNotice extends Omit<DuplicateEnvoy, "seenMs"> {
  readonly lastsMs: number;
}

/** A duplicate in the memory of a bolt. */
export interface KnownDuplicate {
  readonly duplicate: DuplicateEnvoy;
  readonly since: Micros;
  readonly until: Micros;
}

/** `kept` limits the duplicates that a bolt remembers of the whole spanner, and `named` those that a status lists. */
export const duplicateLimits = { kept: 1_000, named: 20, addressBytes: 128, lastsMs: 2_000_000_000 } as const;
