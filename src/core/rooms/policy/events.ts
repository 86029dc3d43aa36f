/** The events of the policy's rooms, which know those of the fleet and the spanner too. So these are all events. */
import type { FleetKey } from "../../fleet-model/fleet-row.ts";
import type { CheckInDetails, Offer } from "../../fleet-model/rollout.ts";
import type { BoltId, EnvoyId, RowId } from "../../kernel/id.ts";
import type { Refusal } from "../../kernel/refusal.ts";
import type { CallId } from "../context.ts";
import type { FleetEvent, WaitingCheckIn } from "../fleet/events.ts";

export type PolicyEvent =
  | FleetEvent
  /** A member has asked for the part of a policy or a file that begins at this byte. */
  | { readonly type: "part-asked"; readonly bolt: BoltId; readonly digest: string; readonly from: number }
  /** A machine has checked in during a rollout. After the step `record` it is not answered until `recorded`. */
  | ({ readonly type: "checked-in"; readonly offer: Offer } & WaitingCheckIn)
  /** A watched machine has checked in while there is no rollout. `shown` and `given` are fingerprints. */
  | { readonly type: "heard"; readonly envoy: EnvoyId; readonly shown: string; readonly given: string }
  /** Like `appended`, for an act about the rollout of a standalone server, which has no rows. */
  | { readonly type: "acted"; readonly call: CallId | null; readonly refusal: Refusal | null }
  /** A machine has checked in that is frozen or held, or was held. */
  | { readonly type: "paused-check-in"; readonly machine: FleetKey; readonly details: CheckInDetails }
  /** The halt that a restored bolt owed this rollout is on disk. */
  | { readonly type: "restore-halted"; readonly rollout: RowId }
  /** This bolt may have forgotten which machines it gave an unfinished version. */
  | { readonly type: "memory-lost" };
