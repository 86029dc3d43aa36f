/**
 * What the rooms policy, rollouts, pauses and delivery read of each other. They need each other in a circle, so
 * no constructor could pass them. Restore and status read these views too; the spanner and the fleet cannot (TI-28),
 * except that the constructor of `query` is handed the pauses, which lists of machines show.
 */
import type { BaseLack, RecordedAct, VersionFor } from "../../fleet-model/rollout.ts";
import type { Hostname } from "../../pattern/hostname.ts";
import type { LivePolicy } from "../../policy/live.ts";
import type { ListedFleet } from "../../protocol/machines.ts";
import type { FrozenLack, PausesView } from "../../protocol/pauses.ts";
import type { HeldVersion } from "../../protocol/policy.ts";
import type { Continuations, RoomContext, World } from "../context.ts";

/** What is ahead of the version that a bolt serves. */
export interface Ahead {
  /** Its own machines that hold a later one, with the fingerprints of their catalogs. */
  readonly machines: readonly { readonly hostname: Hostname; readonly version: number; readonly fingerprint: string }[];
  /** The later versions that machines of any bolt have shown. */
  readonly versions: readonly HeldVersion[];
}

export interface PolicyViews {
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
  ahead(): Ahead;
  /** The number of the first version that this process has published as a standalone server. */
  firstPublishedAlone(): number | null;
  /** Whether this bolt holds the policy with this digest, and its authors keep it from being served. */
  isBarred(tree: string): boolean;
}

export interface PolicyWorld extends World, PolicyViews {}

export interface PolicyRoomContext<Own extends Continuations> extends RoomContext<Own> {
  readonly world: PolicyWorld;
}
