/**
 * What the rooms of the policy (policy, rollouts, pauses, delivery, upgrades) may read. They need each other in a
 * circle, so no constructor could pass their views. Restore, status and confirmation read these too.
 */
import type { BaseLack, RecordedAct, ServedRollout, VersionFor } from "../../fleet-model/rollout.ts";
import type { Hostname } from "../../pattern/hostname.ts";
import type { LivePolicy } from "../../policy/live.ts";
import type { ListedFleet } from "../../protocol/machines.ts";
import type { FrozenLack, PausesView } from "../../protocol/pauses.ts";
import type { HeldVersion } from "../../protocol/policy.ts";
import type { Continuations, RoomContext } from "../context.ts";
import type { FleetWorld } from "../fleet/world.ts";
import type { PolicyEvent } from "./events.ts";
import type { BoltId, EnvoyId } from "../../kernel/id.ts";
import type { RivalsReport } from "../../protocol/rivals.ts";

/** The versions that machines keep in place of the one that a bolt serves. */
export interface Kept {
  /** Its own such machines, with the fingerprints of their catalogs. */
  readonly machines: readonly { readonly hostname: Hostname; readonly version: number; readonly fingerprint: string }[];
  /** The versions that machines of any bolt have shown, and those bolts. */
  readonly versions: readonly HeldVersion[];
  readonly bolts: readonly BoltId[];
}

export interface PolicyViews {
  /** The policy for this bolt's agents; null before the first one. In a rollout it is the candidate. */
  readonly policy: LivePolicy | null;
  /** Null unless that policy goes out in waves, and has not finished. */
  readonly rollout: ServedRollout | null;
  /** The freezes and holds of this moment. */
  pauses(): PausesView;
  /** The version that a freeze names by this digest, or why this bolt cannot give it. */
  frozenVersion(tree: string): LivePolicy | FrozenLack;
  /** The version that a hostname is to have now: the served one, or the base while it waits for its wave. */
  versionFor(hostname: Hostname, fleets?: readonly ListedFleet[]): VersionFor;
  /** Whether a file that the served policy names is not on this disk. */
  lacksFile(): boolean;
  /** Whether files of the live version are on their way to this bolt, which may not serve that version yet. */
  isFetchingFiles(): boolean;
  /** What this bolt lacks of the base of that rollout; null if nothing. */
  baseLack(): BaseLack | null;
  /** Whether that rollout waits for a freeze, or for one of `unfitCanaries`. A new publish gets past both. */
  isRolloutStuck(): boolean;
  /** Whether this bolt reaches too few machines for a rollout; see cut-off.ts. */
  isCutOff(): boolean;
  /** The canaries that cannot show the version to be harmless; `canaryStates` lists the causes. */
  unfitCanaries(): readonly Hostname[];
  /** The acts about versions that this server has published without rows. */
  standaloneActs(): readonly RecordedAct[];
  /** Versions that are later than the served one, and its undecided rivals. */
  ahead(): Kept;
  keptRivals(): Kept;
  keepsRival(envoy: EnvoyId): boolean;
  /** Null unless the live version has a rival that bars a publish. */
  conflict(): RivalsReport | null;
  /** The number of the first version that this process has published as a standalone server. */
  firstPublishedAlone(): number | null;
  /** Whether this bolt holds the policy with this digest, and its authors keep it from being served. */
  isBarred(tree: string): boolean;
}

export interface PolicyWorld extends Omit<FleetWorld, "pauses">, PolicyViews {}
export type PolicyRoomContext<Own extends Continuations> = RoomContext<Own, PolicyWorld, PolicyEvent>;
