/**
 * A bolt "watches" each machine that it has given a catalog of an unfinished version, or has heard with one. This file
 * says what a watch is. Only transitions.ts and marks.ts change one.
 *
 *   phase    the machine                            its wave                next
 *   baking   has the catalog, and its time runs     waits                   proving, if heard well after that time
 *   proving  owes one more good check-in            waits                   healthy; baking if a run fails or restarts
 *   healthy  has come through                       may pass                baking if a run fails or restarts a service
 *   away     is offline, within a budget            counts it as suspect    silent, lost; baking when it is heard
 *   silent   is offline, beyond any budget          counts it as trouble    lost; away if room returns; baking if heard
 *   lost     is ephemeral, and excused (losses.ts)  does not count it       baking if heard, or left without substitute
 *   failed   has a failure that lasts or repeats    counts it as trouble    baking or away, at a resume or new version
 *
 * The first three become `away` when the machine goes offline, and any phase can become `failed`. A suspect pauses the
 * rollout once there are too many; trouble halts it once the plan's tolerance is used up.
 */
import type { Condition } from "../../../fleet-model/rollout.ts";
import type { EnvoyId, RowId } from "../../../kernel/id.ts";
import type { Micros } from "../../../kernel/time.ts";
import type { Hostname } from "../../../pattern/hostname.ts";
import type { Trouble } from "../../../roster/rollout-rows.ts";

export type Failed = Exclude<Trouble, "silent">;

/** The last run has a new failure. `since` is null while no time counts, as during a silence. */
export interface Failure {
  readonly since: Micros | null;
  /** When the machine last checked in with it. */
  readonly heardAt: Micros | null;
}

/** What can be wrong with a machine, unless it is through its bake or excused as lost. */
export interface Faults {
  readonly failure: Failure | null;
  /** Set while it says that it does not run the catalog. */
  readonly refusal: { readonly retry: Retry; readonly isPushed: boolean } | null;
}

export const noFaults: Faults = { failure: null, refusal: null };

/** `silent` and `failed` are "troubles", which count against the tolerance of the plan. */
export type WatchPhase =
  | (Faults & { readonly is: "baking" })
  /** `pushedAt` is when it was last asked for the check-in that completes the proof. */
  | { readonly is: "proving"; readonly bakedAt: Micros; readonly pushedAt: Micros | null }
  | { readonly is: "healthy" }
  | (Faults & { readonly is: "away"; readonly since: Micros })
  /** A leftover of an aborted rollout has lost the time. */
  | (Faults & { readonly is: "silent"; readonly since: Micros | null })
  /** The machine holds nothing up, and its record may be forgotten. The watch stays, to be counted in its role. */
  | { readonly is: "lost" }
  /** A failed machine may go offline too. It stays failed when it returns. */
  | (Faults & { readonly is: "failed"; readonly how: Failed; readonly awaySince: Micros | null });

/** The resources that failed on the base, and whether each run changed something there. */
export interface Baseline {
  readonly failed: readonly string[];
  readonly isDrifting: boolean;
}

/** `granted`, `ordered`: a machine is to try again what it has refused, by the plan or by a resume. */
export const retries = ["granted", "ordered", "spent"] as const;
export type Retry = (typeof retries)[number];

export const firstBoots = ["begun", "passed", "failed"] as const;
export type FirstBoot = (typeof firstBoots)[number];

/** What a machine has been through since it was given its catalog. */
export interface Past {
  /** It has reached a bolt after a run of that catalog; has had a run without a new failure; has been healthy. */
  readonly hasReached: boolean;
  readonly hasRunWell: boolean;
  readonly hasBaked: boolean;
  readonly hasRefused: boolean;
  /** The verdict that it was running well when it signed off. It has to outlast the record, which has the sign-off. */
  readonly hasLeftWell: boolean;
  /** How often it has begun to fail, and whether the last time is too recent to be forgotten. */
  readonly spells: number;
  readonly isInDoubt: boolean;
}

/** The part of a watch that begins anew with each catalog. */
export interface Attempt {
  readonly phase: WatchPhase;
  readonly past: Past;
  /** Set if the catalog was its first. After `failed` it runs the base, and still counts against the candidate. */
  readonly firstBoot: FirstBoot | null;
  /** The lost machine whose place and wave it has taken. */
  readonly standsFor: Hostname | null;
  /** The later runs that had to start a service. */
  readonly restarts: number;
  /** The failure that a halt would quote. */
  readonly detail: string;
  /** When it was last sent the catalog, and when its bake began. */
  readonly givenAt: Micros | null;
  readonly appliedAt: Micros | null;
  /** Since when it has kept its wave from passing without a break. */
  readonly awaitedSince: Micros | null;
  /** The replaced candidate that it had not proved, while it seems online and has not been heard since (hurt.ts). */
  readonly unheardOn: RowId | null;
}

export interface Watch extends Attempt {
  readonly envoy: EnvoyId;
  readonly hostname: Hostname;
  /** Null unless it is ephemeral. */
  readonly role: string | null;
  /** The fingerprints of the catalog that it was last given and last showed. Both count: an answer may be lost. */
  readonly given: string;
  readonly shown: string;
  /** Null while it has no catalog by which the candidate changes it. */
  readonly wave: number | null;
  readonly before: Condition;
  /** Set if `before` is `failing`, and this bolt has seen in what. */
  readonly baseline: Baseline | null;
  /** The first candidate that has hurt it since it was last healthy (hurt.ts). */
  readonly hurtBy: RowId | null;
  /** The fingerprint of a catalog that has harmed it without a failed run. It outlasts the giving of another one. */
  readonly harmedBy: string | null;
  /** So many resumes of this candidate have had it try again. */
  readonly resumesUsed: number;
  /** It has enrolled during this rollout. */
  readonly isNewcomer: boolean;
  /** This bolt has closed its wave over its trouble, and has not heard it healthy since. */
  readonly isPassedOver: boolean;
  /** For a machine that has left this bolt: since when others are asked for it, and none has it. */
  readonly missedSince: Micros | null;
  /** Its page on the disk, and whether `given` is there. */
  readonly page: number;
  readonly isSaved: boolean;
}

export const newAttempt: Attempt = {
  phase: { is: "baking", ...noFaults },
  past: {
    hasReached: false,
    hasRunWell: false,
    hasBaked: false,
    hasRefused: false,
    hasLeftWell: false,
    spells: 0,
    isInDoubt: false,
  },
  firstBoot: null,
  standsFor: null,
  restarts: 0,
  detail: "",
  givenAt: null,
  appliedAt: null,
  awaitedSince: null,
  unheardOn: null,
};

export function failureOf({ phase }: Watch): Faults["failure"] {
  return "failure" in phase ? phase.failure : null;
}

export function refusalOf({ phase }: Watch): Faults["refusal"] {
  return "refusal" in phase ? phase.refusal : null;
}

export function isHealthy({ phase }: Watch): boolean {
  return phase.is === "healthy";
}

/** Whether the machine tests the version at its first boot. One that fails as the base does leaves it untried. */
export function isTriedBoot({ firstBoot, baseline }: Watch): boolean {
  return firstBoot !== null && baseline === null;
}

export function troubleOf({ phase }: Watch): Trouble | null {
  if (phase.is === "failed") return phase.how;
  return phase.is === "silent" ? "silent" : null;
}

/** Since when the machine has been offline, as far as this process knows; null if it is not. */
export function awaySince({ phase }: Watch): Micros | null {
  if (phase.is === "failed") return phase.awaySince;
  return phase.is === "away" || phase.is === "silent" ? phase.since : null;
}

export function isAway(watch: Watch): boolean {
  return awaySince(watch) !== null;
}

/** Names fields of a watch that do not go together; null if all do. */
export function contradictionIn(watch: Watch): string | null {
  const { phase, past, firstBoot, role, before, baseline } = watch;
  if (phase.is === "healthy" && !past.hasBaked) return "a machine is healthy without a bake";
  if (refusalOf(watch) !== null && !past.hasRefused) return "a machine refuses a version, and has never refused it";
  if (phase.is === "lost" && role === null) return "a permanent machine is excused as lost";
  if (firstBoot === "begun" && past.hasRunWell) return "a machine has run well, and its first boot goes on";
  return baseline !== null && before !== "failing" ? "a machine has old failures, and was not failing" : null;
}
