/** What expectations may know of a run at one moment. Simulated and real runs both offer it. */
import type { EnvoyJson } from "../../src/adapters/status/envoy-json.ts";
import type { BoltJson, StatusJson } from "../../src/adapters/status/status-json.ts";
import type { BoltId, RowId } from "../../src/core/kernel/id.ts";
import type { copyStates } from "../check/copies.ts";

export interface ObservedRun {
  bolts(): readonly ObservedBolt[];
  bolt(name: string): ObservedBolt;
  hostnames(): readonly string[];
  /** The bolts whose record of an agent is the placement on its disk. */
  servings(hostname: string): readonly Serving[];
  /** The code with which an agent was turned away last. */
  refusalOf(hostname: string): string | null;
  answer(step: string): string | undefined;
  mintOf(invite: string): RowId | undefined;
  wasNoted(text: string): boolean;
  pending(): readonly string[];
}

/** Null stands for a bolt that is down. */
export interface ObservedBolt {
  readonly name: string;
  readonly id: BoltId;
  isUp(): boolean;
  status(): StatusJson | null;
  /** The number of roster rows by that author. */
  rowsOf(author: BoltId): number;
  /** The keys that an invite has let in. */
  admittedBy(mint: RowId): readonly string[];
  members(): readonly Pick<BoltJson, "id" | "name">[];
  counters(): BoltJson["counters"] | null;
  serves(): number | null;
  /** The number of another bolt's envoys that it knows of. */
  holdsOf(other: BoltId): number;
  ownerOf(hostname: string): string | undefined;
  policyText(): string;
  inviteState(mint: RowId): string | undefined;
  lastJoinAnswer(): string | undefined;
  hasEvidence(): boolean;
  busiestSecond(sinceUs: number): number;
  /** Of the copy at its standby. */
  copyState(): (typeof copyStates)[number] | undefined;
}

export interface Serving {
  readonly bolt: string;
  health(): (Pick<EnvoyJson, "status" | "drift"> & { readonly isOffline: boolean }) | undefined;
  runsOnDisk(): number;
}
