/** What the rooms of the fleet (envoys, query, license, newcomers) may read, and what they show to the policy's. */
import type { AgentReply, Software } from "../../fleet-model/agent.ts";
import type { FleetKey } from "../../fleet-model/fleet-row.ts";
import type { ServedRollout } from "../../fleet-model/rollout.ts";
import type { BoltId } from "../../kernel/id.ts";
import type { Hostname } from "../../pattern/hostname.ts";
import type { LivePolicy } from "../../policy/live.ts";
import type { DuplicateEnvoy } from "../../protocol/duplicates.ts";
import type { LicenseView } from "../../protocol/license.ts";
import type { MachinesView } from "../../protocol/machines.ts";
import type { PausesView } from "../../protocol/pauses.ts";
import type { EnvoyLocation } from "../../protocol/peer.ts";
import type { OldAgentsPage } from "../../protocol/policy.ts";
import type { Continuations, RoomContext } from "../context.ts";
import type { SpannerWorld } from "../spanner/world.ts";
import type { FleetEvent } from "./events.ts";

/** Either the envoy is served here (`software` is known once it has checked in), or this is the reply to its agent. */
export type Whereabouts =
  | { readonly type: "here"; readonly hostname: Hostname; readonly software: Software | undefined }
  | Extract<AgentReply, { type: "wait" | "refused" }>;

/** The waits after a start, for other rooms; see catch-up.ts. */
export interface WaitsView {
  /** Whether peers must not get this bolt's fleet yet. They would put it in place of the copy that it is fetching. */
  withholdsFleet(): boolean;
  /** Whether there is a member to wait for. */
  hasPeers(): boolean;
  /** Whether agents wait no longer, and this bolt has the rows of enough linked peers. */
  hasCaughtUp(hasRowsOf: (bolt: BoltId) => boolean): boolean;
  /** Whether the time is up for which a start waits for peers. */
  isOverdue(): boolean;
}

export interface FleetViews {
  /** Which machines exist, at which bolt and in which state. */
  readonly machines: MachinesView;
  /** The envoys that match a key, a hostname or the beginning of one, in the copy held here of another bolt's fleet. */
  locationsFrom(by: BoltId, envoy: FleetKey | string): readonly EnvoyLocation[];
  whereaboutsOf(envoy: FleetKey): Whereabouts;
  /** One page of this bolt's envoys whose agents may be below this level, skipping the first `from`. */
  oldAgents(level: number, from: number): OldAgentsPage;
  /** The number of served envoys that are not offline, and have not checked in at this process. */
  unheardEnvoys(): number;
  /** The envoys of all bolts whose key two machines use. */
  duplicates(): readonly DuplicateEnvoy[];
  readonly waits: WaitsView;
  /** The state of the license, and whether it allows another envoy. */
  readonly license: LicenseView;
}

/**
 * All that the fleet reads of the policy's rooms, each with its reason. It also calls them: a check-in asks
 * `Deliveries` (envoys/check-in/deliveries.ts) what the machine gets.
 */
export interface FleetReadsAbove {
  /** Lists and runs say whether a machine has its catalog, and a machine moves only to a bolt that is not behind. */
  readonly policy: LivePolicy | null;
  /** During a rollout a machine may rightly have the base, and one that is being watched must stay on record. */
  readonly rollout: ServedRollout | null;
  /** Lists of machines show their freezes and holds, and a paused machine is not left behind. */
  pauses(): Pick<PausesView, "reportsOf" | "isPaused" | "brief">;
}

export interface FleetWorld extends Omit<SpannerWorld, "machines">, FleetViews, FleetReadsAbove {}
export type FleetContext<Own extends Continuations> = RoomContext<Own, FleetWorld, FleetEvent>;
