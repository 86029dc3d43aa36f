/**
 * Types for beacons (a bolt's periodic signed heartbeat) and for replicating each bolt's fleet (its list of envoys) to
 * the other bolts. Here a "row" is one envoy's entry in a fleet, a "chunk" is a run of such rows, and the `author` is
 * the bolt whose fleet it is.
 *
 * A bolt updates its replica by asking for the changes since the version that it holds. If that version is too old, it
 * asks for the digests of all chunks, and then for the chunks that it lacks. The result is checked against the root
 * digest in a beacon that the author signed, so any peer can relay a fleet (FT-6).
 */
import type { AgentEntry } from "../fleet-model/agent-table.ts";
import type { Delta, FleetVersion } from "../fleet-model/fleet-history.ts";
import type { RowPatch } from "../fleet-model/fleet-patch.ts";
import type { FleetKey, FleetRow } from "../fleet-model/fleet-row.ts";
import type { BoltId, RowId } from "../kernel/id.ts";
import type { Verified } from "../kernel/verified.ts";

/** A request for the changes of one fleet. */
export interface FleetRequest {
  readonly author: BoltId;
  /** The version of the replica of the caller; null without one. */
  readonly held: FleetVersion | null;
  /** The version in the newest known beacon of the author. */
  readonly requested: FleetVersion;
  /** The end of the previous page. */
  readonly after: FleetKey | null;
}

/**
 * The reply for one fleet; parts are in the order of the requests. A part brings the caller's replica to the requested
 * version or, if `proof` is set, to the version of that beacon, which contains the root digest.
 */
export type FleetPart =
  /**
   * One page of changes: new `rows`, and `patches` for rows of the held version. `next`: the end of this page; null for
   * the last one.
   */
  | ({
      readonly type: "changes";
      readonly proof: SignedBeacon | null;
      readonly patches: readonly RowPatch[];
      readonly next: FleetKey | null;
    } & Delta)
  /** The held version is too old for changes: the caller has to request chunks. */
  | { readonly type: "outdated"; readonly proof: SignedBeacon | null }
  /** There is no newer version here. */
  | { readonly type: "none" };

/** A request for a page of chunk digests, or for chunks. */
export interface ChunksRequest {
  readonly author: BoltId;
  readonly version: FleetVersion;
  readonly selection:
    | { readonly type: "digests"; readonly from: number }
    /** The places of the chunks, in rising order. */
    | { readonly type: "chunks"; readonly places: readonly number[] };
}

/** The reply: the first of the requested digests or chunks, as many as fit. */
export type ChunksPart =
  | { readonly type: "digests"; readonly size: number; readonly count: number; readonly digests: readonly string[] }
  | { readonly type: "chunks"; readonly chunks: readonly (readonly FleetRow[])[] };

/** A request for the entries of a bolt's agent table above a serial. Serials are counted in one incarnation. */
export interface TableRequest {
  readonly author: BoltId;
  readonly incarnation: number;
  readonly above: number;
}

/** The entries above one serial and up to another. A part without entries and version means that none is held. */
export interface TablePart {
  readonly above: number;
  readonly serial: number;
  /** The version of the fleet up to which the table is then complete; null if more entries follow. */
  readonly version: number | null;
  readonly entries: readonly AgentEntry[];
}

export const fleetLimits = {
  /** Fleets in one request: every bolt of the spanner. */
  requests: 1_024,
  /** Digests in a page. */
  digests: 3_000,
  /** Chunks in one request. */
  chunks: 64,
  /** Size of the rows in a message. */
  pageBytes: 57_344,
} as const;

/** Numbers of envoys of a bolt by state. */
export interface Counters {
  readonly envoys: number;
  readonly converged: number;
  readonly degraded: number;
  readonly failed: number;
  readonly noData: number;
  readonly changed: number;
  readonly diverged: number;
  readonly offline: number;
}

export type Sums = { -readonly [Name in keyof Counters]: number };

/** Adds a machine to the counters that it belongs to, or takes it out of them. */
export function countEnvoy(
  sums: Sums,
  { status, drift }: Pick<FleetRow, "status" | "drift">,
  isOffline: boolean,
  by: 1 | -1,
): void {
  sums.envoys += by;
  sums[status === "no-data" ? "noData" : status] += by;
  if (drift !== "none") sums[drift] += by;
  if (isOffline) sums.offline += by;
}

export const noEnvoys: Counters = {
  envoys: 0,
  converged: 0,
  degraded: 0,
  failed: 0,
  noData: 0,
  changed: 0,
  diverged: 0,
  offline: 0,
};

/** The version and root of the author's fleet, in the incarnation of the beacon. */
export interface FleetHead {
  /** Rises with each announced change. */
  readonly version: number;
  /** Digest of all rows, 32 hex digits. */
  readonly root: string;
}

/** The head of an empty fleet; the root is that of no rows. */
export const noFleet: FleetHead = { version: 0, root: "4fc48512a781e48cf34e2ce10c5dfec8" };

/**
 * The state of a bolt, sent to all others once an interval in one small datagram. One signature covers all fields, so
 * that those of two beacons cannot be mixed (T20).
 */
export interface Beacon {
  readonly genesis: RowId;
  readonly author: BoltId;
  readonly incarnation: number;
  /** Number of the beacon in its incarnation. */
  readonly number: number;
  /** The author's tier-1 interval, ms; `stale_after` defaults to three of them. */
  readonly intervalMs: number;
  /** The author's wall clock, used for clock skew only. */
  readonly wallMs: number;
  /** First 16 bytes of the roster digest, as 32 hex digits. */
  readonly digest: string;
  /** The author's own last row; null before the first. */
  readonly head: RowId | null;
  /** The highest rank of its rows. */
  readonly rank: number;
  readonly counters: Counters;
  readonly fleet: FleetHead;
  /** Whether the author is shutting down, which is no outage. */
  readonly stopping: boolean;
}

export type SignedBeacon = Verified<Beacon>;

/** The head of a stored copy of another bolt's fleet. */
export interface FleetCopyHead {
  /** The signed beacon that contains the copy's root digest. */
  readonly proof: SignedBeacon;
  /** When it was last equal to the fleet of its author, by the wall clock of this bolt. */
  readonly seenMs: number;
}

/** Changes a stored copy, whose chunks are identified by their digests. A null `head` deletes the whole copy. */
export interface FleetCopyWrite {
  readonly type: "fleet-copy";
  readonly author: BoltId;
  readonly head: FleetCopyHead | null;
  readonly added: readonly { readonly digest: string; readonly rows: readonly FleetRow[] }[];
  readonly dropped: readonly string[];
}

/** A stored copy, with its chunks in any order. */
export interface SavedFleetCopy extends FleetCopyHead {
  readonly chunks: readonly (readonly FleetRow[])[];
}
