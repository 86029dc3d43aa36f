/** The view of a run at one moment against which expectations are checked. Simulated and real runs both provide it. */
import type { EnvoyJson } from "../../src/adapters/status/envoy-json.ts";
import type { Finding } from "../../src/adapters/status/finding.ts";
import type { BoltJson, StatusJson } from "../../src/adapters/status/status-json.ts";
import type { BoltId, RowId } from "../../src/core/kernel/id.ts";
import type { RolloutBrief } from "../../src/core/protocol/rollouts.ts";
import type { ObservedLoad } from "./load-forms.ts";
import type { MachineState } from "./machine-state-forms.ts";
import type { Folders } from "./publish.ts";

/** How the copy of a standby compares with the disk of its primary. */
export const copyStates = ["none", "behind", "current", "diverged"] as const;
export type CopyState = (typeof copyStates)[number];

export interface ObservedRun {
  readonly folders: Folders;
  /** Only in a simulated run. */
  readonly load?: ObservedLoad;
  /** Whether a fault has begun; only in a simulated run. */
  hasHadFault?(): boolean;
  /** What each of these bolts lacks of the rosters of the others; only in a simulated run. */
  rosterGaps?(bolts: readonly string[]): string;
  bolts(): readonly ObservedBolt[];
  bolt(name: string): ObservedBolt;
  hostnames(): readonly string[];
  /** The bolts whose record of an agent is the placement on its disk. */
  servings(hostname: string): readonly Serving[];
  /** The code of an agent's last refusal; null if it has had another answer since. */
  refusalOf(hostname: string): string | null;
  /** The text of the policy that is on a machine; `none` without one. */
  appliedText(hostname: string): string;
  machines(state: MachineState): MachinesSeen;
  answer(step: string): string | undefined;
  /** Whether other bolts have not confirmed the order of that step, so that vigocli would exit with 3. */
  isUnconfirmed(step: string): boolean;
  mintOf(invite: string): RowId | undefined;
  wasNoted(text: string): boolean;
  /** The operator's requests that have no answer yet. */
  pending(): readonly string[];
}

export interface MachinesSeen {
  readonly holds: boolean;
  /** What the machines have, in a few words. */
  readonly actual: string;
}

/** The methods that can return null do so while the bolt is down. */
export interface ObservedBolt {
  readonly name: string;
  readonly id: BoltId;
  isUp(): boolean;
  status(): StatusJson | null;
  /** The results of its checks; none while it is down. */
  findings(): readonly Finding[];
  /** The number of roster rows by that author. */
  rowsOf(author: BoltId): number;
  /** The keys that an invite has let in. */
  admittedBy(mint: RowId): readonly string[];
  members(): readonly Pick<BoltJson, "id" | "name">[];
  counters(): BoltJson["counters"] | null;
  /** The number of envoys that it counts as its own. */
  serves(): number | null;
  /** The number of another bolt's envoys that it knows of. */
  holdsOf(other: BoltId): number;
  ownerOf(hostname: string): string | undefined;
  policyText(): string;
  /** Null if no version has gone in waves. */
  rollout(): Pick<RolloutBrief, "state" | "wave"> | null;
  inviteState(mint: RowId): string | undefined;
  lastJoinAnswer(): string | undefined;
  hasEvidence(): boolean;
  /** The most check-ins that it served in one second since that moment. */
  busiestSecond(sinceUs: number): number;
  /** The state of the copy that this bolt's standby keeps. */
  copyState(): CopyState | undefined;
}

export interface Serving {
  readonly bolt: string;
  health(): (Pick<EnvoyJson, "status" | "drift"> & { readonly isOffline: boolean }) | undefined;
  runsOnDisk(): number;
}
