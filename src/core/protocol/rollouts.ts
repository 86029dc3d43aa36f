/**
 * Requests of operators about a rollout, and their answers. In a rollout the newest version, the "candidate", reaches
 * machines wave by wave, and all others keep the "base": the newest version that is finished or was immediate. Waves
 * are numbered from 1 here, as people read them.
 */
import type { RowId } from "../kernel/id.ts";
import type { Refusal } from "../kernel/refusal.ts";
import type { Hostname } from "../pattern/hostname.ts";
import type { WaveMachines } from "../policy/plan.ts";
import type { Trouble } from "../roster/rollout-rows.ts";
import type { Overriding } from "./overrides.ts";
import type { RolesOutcome } from "./rollout-roles.ts";
import type { Unconfirmed } from "./confirmation.ts";

/** A wave as a plan and a publish foresee it. */
export interface PlannedWave {
  readonly selects: WaveMachines;
  /** At least two check-in intervals of the answering bolt. */
  readonly bakeMs: number;
  /** The machines in it that the version changes, as counted at the publish. */
  readonly machines: number;
  /** How many of them may fail without a halt. */
  readonly tolerated: number;
}

/** What a publish in waves will do, or has begun. */
export interface RolloutPreview {
  /** The version that machines keep until their wave; null before the first. */
  readonly base: number | null;
  /** Set if this bolt lacks the base or a file of it, so that it would refuse an abort. */
  readonly lacksBase?: boolean;
  /** Whether the plan has budgets for noise. */
  readonly hasBudgets: boolean;
  readonly afterHalt?: AfterHalt;
  /** `hostnames` has the first ten. `off` and `failing` count those that were so at the publish. */
  readonly waves: readonly (PlannedWave & {
    readonly hostnames: readonly Hostname[];
    readonly off: number;
    readonly failing: number;
    /** Those that were frozen or held; left out without any. */
    readonly paused?: number;
  })[];
  /** Each with the first changes that it stands for, such as `crate web` or `web: port`. Never a value. */
  readonly canaries: readonly { readonly hostname: Hostname; readonly changes: readonly string[] }[];
  /** The first changes that no canary has, because no machine that can be judged gets them. */
  readonly unwitnessed: readonly string[];
  /** The changed resources that no guard or abort can take back: the first ten, and their number. */
  readonly irreversible: { readonly resources: readonly string[]; readonly count: number };
  /** The machines that the version does not change. */
  readonly unchanged: number;
  /** The names of the bolts that nobody waits for. Their machines go with the last wave. */
  readonly leftOut: readonly string[];
}

/** The newest halted version since the base, and the machines of halts that go ahead of all others, with the first ten. */
export interface AfterHalt {
  readonly version: number;
  readonly machines: number;
  readonly hostnames: readonly Hostname[];
}

/** The machines of a wave, as their bolts last reported them. */
export interface WaveCounts {
  /** Those that were given the candidate, and those that have run it. */
  readonly given: number;
  readonly applied: number;
  /** Those that were heard healthy after the bake. */
  readonly healthy: number;
  /** Those with any trouble but silence, and the silent ones. Both include those that are only suspect. */
  readonly failed: number;
  readonly silent: number;
  /** Those that nobody waits for: offline before they were given it, or failing before in unknown resources or with a full disk. */
  readonly off: number;
  readonly failingBefore: number;
  /** Those that are held, or frozen without it; left out without any. */
  readonly paused?: number;
}

export interface WaveStatus extends PlannedWave, WaveCounts {
  /** A wave that has passed with `healthy` at 0 was tried on no machine. */
  readonly state: "not begun" | "running" | "halted" | "passed";
  /** When the answering bolt saw it pass; null if it has not. */
  readonly passedMs: number | null;
}

/** A halt that stands. */
export interface HaltReport {
  readonly why: Trouble | "order";
  readonly bolt: string;
  readonly wallMs: number;
  readonly wave: number;
  /** The first ten machines, and the number of all; none for an order. */
  readonly hostnames: readonly Hostname[];
  readonly machines: number;
  /** The first failure of the first machine, or the operator's reason. Untrusted text; may be empty. */
  readonly detail: string;
}

/**
 * `excused`: a resume has gone on in spite of it. `unfit`: it cannot test the version, since it is offline, was failing
 * before, cannot read the version, or no bolt has it.
 */
export const canaryStates = ["waiting", "baking", "healthy", "troubled", "excused", "unfit"] as const;
export type CanaryState = (typeof canaryStates)[number];

/** A pause needs no order: it ends by itself, or turns into a halt. */
export interface RolloutPause {
  /**
   * `failed`, `silent`: more machines are suspect for that reason than the budget takes. `hurt`: machines that an
   * earlier version has hurt are trying this one first.
   */
  readonly why: "failed" | "silent" | "hurt";
  /** The number of those machines at all bolts, and the first ten of the answering bolt. */
  readonly machines: number;
  readonly hostnames: readonly Hostname[];
  /** Set beside `silent` if they are ephemeral, and others of their roles have to bake first. They may be at any bolt. */
  readonly isForLosses?: boolean;
}

/** A rollout in a bolt's status, for checks and metrics. */
export interface RolloutBrief {
  readonly version: number;
  readonly base: number | null;
  /** Set while this bolt lacks the base or a file of it, so that it refuses an abort. */
  readonly lacksBase?: boolean;
  /** Set beside `lacksBase` until a fetch has failed. From then on, the history has `baseLack`. */
  readonly isFetchingBase?: boolean;
  /** `superseded`: a later version came before it had finished. `aborted`: that version is a rollback. */
  readonly state: "running" | "halted" | "finished" | "aborted" | "superseded";
  /** The first wave that has not passed, or the last one; and the number of all. */
  readonly wave: number;
  readonly waveCount: number;
  readonly startedMs: number;
  /** The first twenty, oldest first. */
  readonly halts: readonly HaltReport[];
  /** The names of the first bolts that have to pass the wave, and have no stream or serve another version. */
  readonly heldBy: readonly string[];
  /** Set while this bolt reaches too few machines to take a skip or a publish in waves. */
  readonly isCutOff?: boolean;
  /** The canaries that hold it because they are unfit. A new publish chooses others. */
  readonly unfitCanaries: readonly Hostname[];
  /** The ids of the freezes that came after the publish, while it waits for their machines; else left out. */
  readonly frozenBy?: readonly string[];
  /** The names of the first other bolts that wait for a freeze, which need not be one of those; else left out. */
  readonly frozenOn?: readonly string[];
  /** The names of the first bolts that it waits for, and whose machines keep a rival of the candidate. */
  readonly disputedOn?: readonly string[];
  /** The names of the first other bolts that hold it since they do not accept a skip or the end of a halt. */
  readonly ignoredOn?: readonly string[];
  /** The names of the first bolts that hold it since they cannot write, or lack a file; else left out. */
  readonly blockedOn?: readonly string[];
  /** The first bolts that it waits for while they or their machines fetch source files; else left out. */
  readonly fetchingOn?: readonly string[];
  /** The first machines that hold it since they check in, and a good run of it is overdue; else left out. */
  readonly overdue?: readonly Hostname[];
  /** Set while a running rollout gives no further machine the version; else left out. */
  readonly pause?: RolloutPause;
}

/** Why a finished rollout has left a machine out, the gravest reason first. `pending`: it is online, and has yet to run it. */
export const missingReasons = ["refuses", "failing", "silent", "too old", "held", "frozen", "off", "pending"] as const;
export type MissingReason = (typeof missingReasons)[number];

export const missingNamed = 10;

/** The machines that a version changes, and that lacked it or were not known to be well on it when its rollout finished. */
export interface MissingMachines {
  readonly machines: number;
  /** The first `missingNamed` for each reason. */
  readonly first: readonly { readonly hostname: Hostname; readonly why: MissingReason }[];
}

export interface RolloutStatus extends RolloutBrief, RolesOutcome {
  /** Null on a standalone server. */
  readonly row: RowId | null;
  /** The row of the base while the rollout is under way, if it has one. Concurrent versions share a number. */
  readonly baseRow?: RowId;
  readonly comment: string;
  readonly commit?: string;
  /** The name of the bolt that published it. */
  readonly bolt: string;
  /** Empty once a later version is served. */
  readonly waves: readonly WaveStatus[];
  readonly canaries: readonly { readonly hostname: Hostname; readonly state: CanaryState }[];
  /** The names of all bolts that have yet to pass the wave. */
  readonly waitingFor: readonly string[];
  /** The names of the bolts that nobody waits for, since they were left out at the publish or by an order. */
  readonly leftOut: readonly string[];
  /** The names of those that were left out at the publish, and are awaited since they have come back; else left out. */
  readonly returned?: readonly string[];
  /** The machines that the version changes, and that have not been given it. */
  readonly keeping: number;
  /** Those of the machines named in `halts` that have taken the version back by themselves; left out without any. */
  readonly takenBack?: readonly Hostname[];
  /** The check-in interval of the answering bolt. */
  readonly checkinMs: number;
  /** When it will finish if nothing goes wrong; left out unless it is going on. */
  readonly expectedEndMs?: number;
  /** Set while a finished version is the newest, unless it has left no machine out. */
  readonly missing?: MissingMachines;
  /** The names of the bolts whose machines `missing` does not cover; else left out. */
  readonly unlistedOn?: readonly string[];
}

/** With `version`, an order is refused unless that is the number of the candidate. */
interface RolloutOrder {
  readonly version?: number | undefined;
  readonly dryRun: boolean;
}

export type RolloutRequest =
  | { readonly type: "rollout-status" }
  | ({ readonly type: "rollout-halt"; readonly reason: string } & RolloutOrder)
  /** Ends all halts that this bolt knows of, and excuses their machines. Those that refuse the version try it again instead. */
  | ({ readonly type: "rollout-resume" } & RolloutOrder)
  /** Goes on without a bolt, which is named by its name or key. */
  | ({ readonly type: "rollout-skip"; readonly bolt: string } & RolloutOrder & Overriding)
  /** Rolls back to the base. The answer is `published`. */
  | ({ readonly type: "rollout-abort"; readonly comment: string } & RolloutOrder);

export type RolloutAnswer =
  /** The newest rollout among the last 20 versions; null without one. `unserved`: a newer one that is not served here. */
  | { readonly type: "rollout"; readonly rollout: RolloutStatus | null; readonly unserved?: number }
  /** `isNew` is false if there was nothing to do. After a dry run, `rollout` is as it was. */
  | {
      readonly type: "rollout-ordered";
      readonly unconfirmed?: Unconfirmed;
      readonly rollout: RolloutStatus;
      readonly isNew: boolean;
      readonly dryRun: boolean;
    };

/** Whether publishing the same policy again gets the rollout going: with other canaries, or without frozen machines. */
export function isStuck(rollout: { readonly unfitCanaries: readonly string[]; readonly frozenBy?: unknown }): boolean {
  return rollout.unfitCanaries.length > 0 || rollout.frozenBy !== undefined;
}

/** `named` is the version that an order names, and `candidate` the one that is being rolled out. */
export function noRollout(named: number | undefined, candidate: number | null): Refusal {
  const message =
    candidate === null ? "No rollout is under way." : `The rollout under way is of version ${candidate}, not ${named}.`;
  return { code: "ROLLOUT_NONE", message, next: "vigocli rollout status" };
}
