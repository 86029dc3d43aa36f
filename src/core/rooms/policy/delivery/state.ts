/** The state of the delivery room, and what it reads of other rooms. Nothing of it is stored. */
import type { Paused } from "../../../fleet-model/pauses.ts";
import type { CheckInDetails, Offer, RolloutMachine, Version } from "../../../fleet-model/rollout.ts";
import type { FleetKey } from "../../../fleet-model/fleet-row.ts";
import type { BoltId, EnvoyId } from "../../../kernel/id.ts";
import type { HeldVersion } from "../../../protocol/policy.ts";
import type { PolicyRoomContext, PolicyWorld } from "../world.ts";
import type { Ledger } from "../../fleet/envoys/records/ledger.ts";
import type { ServedEnvoys } from "../../fleet/envoys/records/presence.ts";

export interface DeliveryState {
  /** The versions and catalogs of machines that kept a later version or a rival at their last check-in; see ahead.ts. */
  readonly ahead: Map<EnvoyId, { readonly held: HeldVersion; readonly fingerprint: string }>;
  /** The different versions of such machines, as each bolt last told them; this one too. */
  readonly heldVersions: Map<BoltId, readonly HeldVersion[]>;
}

/** The rooms that have a say in a check-in. */
export interface Deciders {
  readonly envoys: {
    readonly served: Pick<ServedEnvoys, "get" | "areAllHeard">;
    readonly ledger: Pick<Ledger, "held">;
  };
  readonly pauses: { pausedAt(machine: FleetKey, details: CheckInDetails, world: PolicyWorld): Paused | null };
  readonly rollouts: {
    offerFor(
      one: RolloutMachine,
      shown: CheckInDetails,
      isAhead: boolean,
      paused: Paused | null,
      world: PolicyWorld,
    ): Offer;
    isWatched(envoy: EnvoyId): boolean;
  };
  readonly policy: {
    withdrawn(world: PolicyWorld): readonly number[];
    /** All published versions, the oldest first. */
    history(world: PolicyWorld): readonly Version[];
  };
}

export type DeliveryRoom = DeliveryState & Deciders;

export interface DeliveryContinuations {
  readonly call: never;
}

export type DeliveryContext = PolicyRoomContext<DeliveryContinuations>;
