/**
 * A rollout as the rooms of a bolt share it. The policy room finds out that the served version is one, the rollouts
 * room decides what each machine gets, and the envoys room answers the check-in.
 */
import type { BoltId, EnvoyId, RowId } from "../kernel/id.ts";
import type { Micros } from "../kernel/time.ts";
import type { Hostname } from "../pattern/hostname.ts";
import type { LivePolicy } from "../policy/live.ts";
import type { Act, Stage } from "../roster/rollout-rows.ts";
import type { Rollback } from "../roster/row.ts";
import type { CheckIn, GuardTerms, VersionStamp, Software } from "./agent.ts";
import type { Health } from "./run.ts";

/** A published version. `row` and `author` are null on a standalone server, and `stage` is absent if it is immediate. */
export interface Version {
  readonly row: RowId | null;
  readonly author: BoltId | null;
  readonly version: number;
  readonly tree: string;
  readonly comment: string;
  readonly wallMs: number;
  readonly rollback?: Rollback;
  readonly stage?: Stage;
}

export type StagedVersion = Version & { readonly stage: Stage };

/** The served version is the candidate of a rollout that has not finished. */
export interface Staged {
  readonly candidate: StagedVersion;
  /** The newest earlier version that is finished or immediate; null without one. */
  readonly base: Pick<Version, "row" | "version" | "tree"> | null;
  /** The base is being read from disk. Until then all machines keep what they have. */
  readonly isLoading: boolean;
}

export interface ServedRollout {
  readonly staged: Staged;
  /** Null also while this bolt lacks its bytes. */
  readonly base: LivePolicy | null;
}

/** What a bolt lacks of the base of a rollout. Waiting machines get the base, and an abort needs all of it. */
export interface BaseLack {
  readonly version: number;
  /** One of the files that are missing; null if the version itself is. */
  readonly file: string | null;
  /** The bolt has not failed to get it yet. */
  readonly isFetching: boolean;
}

/** An act with its row. A standalone server stores these as JSON, with ids of its own making. */
export interface RecordedAct {
  readonly id: RowId;
  readonly of: RowId;
  readonly author: BoltId | null;
  readonly wallMs: number;
  readonly act: Act;
}

/** How a machine was under the base. `drifting`: each run changed something, so a restarted service proves nothing. */
export const conditions = ["well", "drifting", "failing"] as const;
export type Condition = (typeof conditions)[number];

/** The parts of a check-in that its answer depends on. */
export interface CheckInDetails extends Pick<CheckIn, "fingerprint" | "reported" | "fallback" | "push"> {
  readonly mark?: VersionStamp | undefined;
  readonly isTakenBack?: true | undefined;
  readonly owesReport?: true | undefined;
  readonly hasForeignList?: true | undefined;
  readonly software?: Software | undefined;
  readonly holds?: CheckIn["holds"] | undefined;
  readonly facts?: CheckIn["facts"] | undefined;
  readonly download?: CheckIn["download"] | undefined;
}

/** A served machine as its bolt has it on record. */
export interface RolloutMachine {
  readonly envoy: EnvoyId;
  readonly hostname: Hostname;
  readonly health: Health;
  readonly isOffline: boolean;
}

export interface OwnMachines {
  /** Undefined unless this bolt serves it. */
  get(envoy: EnvoyId): RolloutMachine | undefined;
  all(): EnvoyId[];
  /** Whether an operator has taken a watched machine out of the fleet here. A ban leaves no record. */
  isRemoved(envoy: EnvoyId): boolean;
  /** When this bolt last started, or went on after standing still. */
  listensSince(): Micros;
  /** False for one that has come from another bolt. */
  hasEnrolledHere(envoy: EnvoyId): boolean;
  /** The ids of the resources that failed in its last run; null if none did, or this bolt does not know them all. */
  failedResources(envoy: EnvoyId): readonly string[] | null;
}

/** What a machine gets at a check-in during a rollout. */
export interface Offer {
  /**
   * `apart`: it takes no part, because it holds a later version or cannot read this one. `wait`: its turn has not come.
   * `defer`: it has, but the bolt first wants to see how the machine does without the candidate. `record`: the answer
   * waits until the disk says that it is given the candidate. `give`: the answer is the candidate.
   */
  readonly step: "apart" | "wait" | "defer" | "record" | "give";
  /** Null: it keeps what it has. */
  readonly policy: LivePolicy | null;
  readonly mark: VersionStamp | undefined;
  readonly before: Condition;
  /** Set if the catalog that it has after the answer is not that of the base. */
  readonly guard?: GuardTerms;
}

export interface VersionFor {
  /** Set while the base of a rollout is being read, so that `policy` says nothing yet. */
  readonly isLoading?: true;
  readonly policy: LivePolicy | null;
  /** Set if that is not the candidate. The wave is counted from 1. */
  readonly waitsFor?: { readonly version: number; readonly wave: number };
}
