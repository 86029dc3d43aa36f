/**
 * Requests of operators about which bolt serves which envoy, and the answers: drains, rebalances, pins, routes and
 * removals. An envoy is "misplaced" when the bolt that serves it is not the one that pins and patterns name.
 */
import type { ErrorCode } from "../kernel/errors/catalog.ts";
import type { Placement } from "../fleet-model/placement.ts";
import type { Misplaced, PlacedBy, TakeOutKind } from "../fleet-model/record.ts";
import type { BoltId, EnvoyId, RowId } from "../kernel/id.ts";
import type { Hostname } from "../pattern/hostname.ts";
import type { PinStatus } from "../roster/routing.ts";
import type { Unserved } from "./unserved.ts";
import type { Unconfirmed } from "./confirmation.ts";

/** A request about the drain or rebalance of one bolt, which that bolt carries out. */
export type MoveRequest =
  /**
   * Starts a drain. All envoys go to `to`; if that is null, each goes to the owner of its hostname, and those without
   * one are spread over the bolts. `perS` is the number of hand-overs started each second.
   */
  | { readonly type: "start"; readonly to: BoltId | null; readonly perS: number; readonly dryRun: boolean }
  | { readonly type: "status" }
  | { readonly type: "pause" | "resume"; readonly dryRun: boolean }
  /**
   * Both end the drain: the bolt accepts envoys again, and moved ones stay where they are. A finished drain cannot be
   * cancelled.
   */
  | { readonly type: "activate" | "cancel"; readonly dryRun: boolean }
  | RebalanceRequest;

/** A rebalance hands all misplaced envoys over to their owners. It ends by itself, or by `rebalance-stop`. */
export type RebalanceRequest =
  | { readonly type: "rebalance"; readonly perS: number; readonly dryRun: boolean }
  | { readonly type: "rebalance-stop"; readonly dryRun: boolean }
  | { readonly type: "rebalance-status" };

/** A drain as it is stored. */
export interface Drain {
  readonly to: BoltId | null;
  readonly perS: number;
  readonly isPaused: boolean;
  /** The number of envoys that it began with. Stored by 0.1-alpha: drains without it. */
  readonly began?: number;
}

/** A rebalance as it is stored. */
export interface Rebalance {
  readonly perS: number;
}

/** The reason for the target of a move. */
export type MoveReason = "ordered" | "pattern" | "spread" | "pin";

export interface MoveReport {
  readonly bolt: BoltId;
  readonly state: "active" | "draining" | "paused" | "drained" | "rebalancing";
  /** Envoys that have yet to move: all in a drain, the misplaced ones in a rebalance. */
  readonly left: number;
  /** Envoys that were handed over and have not arrived. */
  readonly underway: number;
  /** Those of them that are offline and are not waited for; left out without any. */
  readonly unawaited?: number;
  /** The number of envoys that the drain began with. */
  readonly began?: number;
  /** The targets of the envoys that have yet to move, by reason. */
  readonly plan: readonly { readonly to: BoltId; readonly reason: MoveReason; readonly envoys: number }[];
  /** The bolts where further envoys belong, and that `policy.accept` leaves out; left out without any. */
  readonly barred?: readonly BoltId[];
  /** Envoys whose hand-over was refused, with the code, then those with `notArrived`; at most 100. */
  readonly stragglers: readonly { readonly envoy: EnvoyId; readonly hostname: Hostname; readonly why: string }[];
}

/** The reason for a straggler whose agent has not checked in at the target. */
export const notArrived: ErrorCode = "NOT_ARRIVED";

export const drainLimits = { perS: 1_000, perSDefault: 50, stragglers: 100 } as const;

/**
 * A request to take an envoy out of the fleet. `envoy` is its hostname, its key, or a key prefix of ten or more digits.
 */
export interface TakeOutRequest {
  readonly envoy: string;
  readonly kind: TakeOutKind;
  readonly dryRun: boolean;
}

/** The request that a `TakeOutRequest` causes to be sent to each bolt with a record of the envoy. */
export interface TakeOut {
  readonly envoy: EnvoyId;
  readonly hostname: Hostname;
  /** The highest known placement; none up to it is accepted again. */
  readonly last: Placement;
  readonly kind: TakeOutKind;
  readonly dryRun: boolean;
}

/** The owner of a hostname, with the reason. */
export interface RouteReport {
  readonly hostname: string;
  readonly owner: BoltId | null;
  readonly ownerName: string | null;
  /** The bolt that enrolls the hostname while it has no owner. */
  readonly standIn?: { readonly bolt: BoltId; readonly name: string };
  readonly pattern: string | null;
  /** The pin of the hostname; ignored while its bolt is not active. */
  readonly pin: PinStatus | null;
  readonly because: string;
  readonly others: readonly {
    readonly bolt: BoltId;
    readonly name: string;
    readonly pattern: string;
    readonly why: string;
  }[];
  readonly nearest: readonly { readonly bolt: BoltId; readonly name: string; readonly pattern: string }[];
  readonly wouldChange: readonly string[];
}

/** The location of an envoy by the records of all bolts that answered. */
export interface WhereReport {
  /** Null without a record. */
  readonly found: {
    readonly envoy: EnvoyId;
    readonly hostname: Hostname;
    /** Its owner by the highest placement on record. */
    readonly bolt: BoltId;
    readonly name: string;
    readonly placement: Placement;
    /** `promised`: its agent has not checked in there yet. */
    readonly state: "served" | "promised" | "removed" | "unknown to its owner";
    readonly placedBy: PlacedBy;
    /** The bolt where it belongs when it is misplaced; null otherwise. */
    readonly misplaced: (Misplaced & { readonly name: string }) | null;
    /** Set when `bolt` is gone, and the envoy was not removed; `state` is then the last that is known. */
    readonly unserved?: Unserved;
  } | null;
  /** The bolts without an answer. */
  readonly missing: readonly string[];
}

/** A valid pin with its row. */
export interface PinReport extends PinStatus {
  readonly hostname: Hostname;
  readonly row: RowId;
  readonly by: BoltId;
  readonly byName: string;
  readonly wallMs: number;
}

/** Requests of operators about the placement of envoys. */
export type PlacementRequest =
  | { readonly type: "route-explain"; readonly hostname: string }
  /** `to`: a bolt; null: patterns decide again. */
  | { readonly type: "pin"; readonly hostname: string; readonly to: string | null; readonly dryRun: boolean }
  | { readonly type: "pins" }
  /** `to`: the target bolt of a started drain. */
  | {
      readonly type: "drain";
      readonly bolt: string;
      readonly to: string | null;
      readonly request: Exclude<MoveRequest, RebalanceRequest>;
    }
  /** Starts, stops or shows a rebalance on all bolts. */
  | { readonly type: "rebalance"; readonly request: RebalanceRequest }
  /** The location of an envoy. */
  | { readonly type: "where"; readonly envoy: string }
  /** Hands an envoy (hostname, key or the beginning of a key) over, if `from` serves it. */
  | {
      readonly type: "reassign";
      readonly envoy: string;
      readonly from: string;
      readonly to: string;
      readonly dryRun: boolean;
    }
  /** Takes an envoy out of the fleet, wherever it is served. */
  | ({ readonly type: "take-out" } & TakeOutRequest);

export type PlacementAnswer =
  | { readonly type: "route"; readonly route: RouteReport }
  /** `row`: the PIN row; null for a dry run. */
  | {
      readonly type: "pinned";
      readonly unconfirmed?: Unconfirmed;
      readonly hostname: Hostname;
      readonly bolt: BoltId | null;
      readonly row: RowId | null;
      readonly dryRun: boolean;
    }
  | { readonly type: "pins"; readonly pins: readonly PinReport[] }
  | { readonly type: "drain"; readonly report: MoveReport }
  | {
      readonly type: "rebalance";
      readonly bolts: readonly {
        readonly bolt: BoltId;
        readonly name: string;
        readonly report: MoveReport | null;
        readonly missing: string | null;
      }[];
      readonly complete: boolean;
    }
  | { readonly type: "where"; readonly where: WhereReport }
  | {
      readonly type: "reassigned";
      readonly envoy: EnvoyId;
      readonly hostname: Hostname;
      readonly placement: Placement;
      readonly dryRun: boolean;
    }
  /** `bolt`: its former owner. `missing`: names of bolts that may still have it on record. */
  | ({
      readonly type: "taken-out";
      readonly unconfirmed?: Unconfirmed;
      readonly bolt: BoltId;
      readonly name: string;
      readonly missing: readonly string[];
    } & Omit<TakeOut, "last">);

/** How many of the envoys under way a drain or a rebalance waits for. */
export function awaitedIn({ underway, unawaited = 0 }: Pick<MoveReport, "underway" | "unawaited">): number {
  return underway - unawaited;
}
