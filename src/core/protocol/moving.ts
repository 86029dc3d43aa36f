/**
 * Types for envoys that are being handed over between two bolts. Meanwhile they are in neither bolt's fleet, so source
 * and target announce them to all other bolts.
 */
import type { FleetRow, ServedRow } from "../fleet-model/fleet-row.ts";
import type { FleetTree, RowChange } from "../fleet-model/fleet-tree.ts";
import type { BoltId, EnvoyId } from "../kernel/id.ts";
import type { Presence } from "../fleet-model/run.ts";

/**
 * The stages of a move, in the order of their codes; a later one replaces an earlier one. `promised`: the target took
 * the offer. `moving`: the source let the envoy go. `removed`: it was taken out of the fleet.
 */
export const moveStages = ["promised", "moving", "arrived", "removed"] as const;
export type MoveStage = (typeof moveStages)[number];

/** When a bolt last heard an envoy that no bolt serves now, and whether it had it as offline when it let it go. */
export type LastHeard = Pick<Presence, "seenMs" | "isOffline" | "hasSignedOff">;

export interface MoveNotice {
  readonly stage: MoveStage;
  /** The envoy's row, with its placement at the target and the last run that the source knew. */
  readonly row: ServedRow;
  readonly from: BoltId;
  readonly to: BoltId;
  /** When the source let it go; 0: not known, as after a restart. */
  readonly sinceMs: number;
  /** Absent if it is not known. */
  readonly heard?: LastHeard | undefined;
}

/** A move in an answer to an operator; the envoy is listed at its target. */
export interface MovingReport {
  readonly from: BoltId;
  readonly fromName: string;
  readonly sinceMs: number | null;
  /**
   * Set if it was offline before, or has not arrived within the time after which a served envoy is offline.
   * Nobody misses one that has signed off.
   */
  readonly isOverdue?: true;
}

/** An envoy that is on its way. It counts at its target. */
export interface OpenMove extends Pick<MoveNotice, "row" | "to"> {
  readonly isOverdue: boolean;
}

/** The known moves, for lists and counts (QU-13). */
export interface MovingView {
  /** What the moves change in this fleet of a bolt. */
  changesOf(bolt: BoltId, fleet: FleetTree): readonly RowChange[];
  /** Undefined unless the envoy of this row is on its way to that bolt. */
  reportOf(row: Pick<FleetRow, "envoy" | "fence" | "generation">, bolt: BoltId): MovingReport | undefined;
  /** When a moving envoy was last heard; null if that is not known. */
  seenMs(envoy: EnvoyId): number | null;
  open(): readonly OpenMove[];
}

/** `kept` limits the moves that a bolt remembers of the whole spanner, and `page` those in one message. */
export const movingLimits = { kept: 10_000, page: 128 } as const;
