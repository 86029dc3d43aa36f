/** The events of the fleet's rooms, which know those of the spanner too. */
import type { FleetKey, FleetRow } from "../../fleet-model/fleet-row.ts";
import type { Placement } from "../../fleet-model/placement.ts";
import type { CheckInDetails, ServedRollout } from "../../fleet-model/rollout.ts";
import type { Health, Run } from "../../fleet-model/run.ts";
import type { BoltId, EnvoyId } from "../../kernel/id.ts";
import type { LivePolicy } from "../../policy/live.ts";
import type { CallId } from "../context.ts";
import type { SpannerEvent } from "../spanner/events.ts";

export interface WaitingCheckIn {
  readonly call: CallId;
  readonly envoy: EnvoyId;
  readonly details: CheckInDetails;
}

export type FleetEvent =
  | SpannerEvent
  | FleetHears
  /** A run is on disk during a rollout. `before` is the health that the machine had without it. */
  | { readonly type: "reported"; readonly envoy: EnvoyId; readonly run: Run; readonly before: Health }
  /** A machine has asked for a part of a source file during a rollout. */
  | { readonly type: "downloading"; readonly envoy: EnvoyId }
  /** The fleet that such a beacon announced. */
  | { readonly type: "past-fleet"; readonly rows: readonly FleetRow[] }
  /** An agent has accepted this placement at this bolt, and is served from now on. */
  | { readonly type: "arrived"; readonly envoy: FleetKey; readonly placement: Placement }
  /** An ephemeral machine has said that it stops. */
  | { readonly type: "signed-off"; readonly envoy: EnvoyId }
  /** The records of these ephemeral machines are deleted. */
  | { readonly type: "forgotten"; readonly envoys: readonly EnvoyId[] }
  /** Machines have moved from these bolts or to them. */
  | { readonly type: "fleets-changed"; readonly bolts: readonly BoltId[] }
  /** The record of an envoy has changed, and perhaps the number of seats that are taken at this bolt. */
  | { readonly type: "seats" }
  /** An order or an envoy was passed on, which may change the fleets of these bolts. */
  | { readonly type: "ordered"; readonly bolts: readonly BoltId[] }
  /** The set of dead bolts changed, or what is held of their fleets. */
  | { readonly type: "dead-bolts" }
  /** Another bolt reports envoys that are known here under other hostnames. */
  | { readonly type: "renamed"; readonly envoys: readonly (FleetKey & { readonly placement: Placement })[] };

/** What the policy's rooms tell the fleet. */
type FleetHears =
  /** The new policy for this bolt's agents. */
  | { readonly type: "policy"; readonly live: LivePolicy | null; readonly rollout?: ServedRollout }
  | { readonly type: "recorded"; readonly checkIns: readonly WaitingCheckIn[] }
  /** These machines refuse the candidate of a rollout, and are to try it again. */
  | { readonly type: "retry"; readonly envoys: readonly EnvoyId[] }
  /** The new live policy is a rollback that pushes, or follows one. `before` is the policy that it replaces. */
  | { readonly type: "rolled-back"; readonly before: LivePolicy };
