/**
 * Runs, and what they say of an envoy. In a run an agent applies its policy to its machine. It reports a run that
 * differs from the last reported one, and that one again whenever the bolt has lost it.
 */
import type { EnvoyId } from "../kernel/id.ts";
import { compareText } from "../kernel/collections.ts";

export type ResourceResult = "ok" | "changed" | "failed" | "skipped";

/** The outcome of one resource; those that were ok are only counted. */
export interface ResourceOutcome {
  readonly id: string;
  readonly result: Exclude<ResourceResult, "ok">;
  /** The change, or the reason why it failed or was skipped; untrusted text, shown escaped. */
  readonly detail: string;
}

/** How the detail begins of a resource that was skipped because one that it depends on failed or was skipped. */
export const dependsOnText = "depends on";

/** The id of the failure by which a run says that its agent refuses a version. */
export const refusalId = "policy";
/** The id of the failure by which a run says that its agent can save nothing, as on a full disk. */
export const unsavedId = "state directory";

export interface RunCounts {
  readonly ok: number;
  readonly changed: number;
  readonly failed: number;
  readonly skipped: number;
}

export type RunTrigger = "interval" | "policy" | "push" | "operator";

export interface Run {
  /** Rises with each reported run of an agent; with the envoy's key it identifies the run. */
  readonly number: number;
  readonly trigger: RunTrigger;
  /** Fingerprint of the applied catalog. */
  readonly fingerprint: string;
  readonly policyVersion: number;
  /** The machine's wall clock, ms. */
  readonly startedMs: number;
  readonly tookMs: number;
  readonly counts: RunCounts;
  readonly outcomes: readonly ResourceOutcome[];
  /** The reason why nothing could be applied; null otherwise. */
  readonly error: string | null;
  /**
   * The version that the bolt served and this agent could not read, so that it applied the one before. Came after the
   * first release; older bolts have the failure `policy` among the outcomes.
   */
  readonly refusedPolicy?: number;
}

/** A run without its number, which the agent's core adds when it reports the run. */
export type AppliedRun = Omit<Run, "number">;

/** The file that a run waits for. */
export interface AwaitedFile {
  /** Its path in the policy's folder, or its URL; untrusted text, shown escaped. */
  readonly name: string;
  readonly heldBytes: number;
  /** Null if a web server has not said. */
  readonly sizeBytes: number | null;
}

/** A run under way that waits for a file. */
export interface RunDownload extends AwaitedFile {
  readonly policyVersion: number;
}

export const runLimits = {
  outcomes: 200,
  idBytes: 512,
  detailBytes: 2_000,
  /** Size of a whole run. */
  bytes: 49_152,
  errorBytes: 1_000,
  /** Each count: the resources of a catalog, and as many jobs that have left it. */
  resources: 40_000,
  /** Longest duration, ms. */
  tookMs: 604_800_000,
} as const;

/** The run with one failure more, which stands before those of resources. */
export function withFailure(run: AppliedRun, id: string, detail: string): AppliedRun {
  const failure = { id, result: "failed", detail } as const;
  return {
    ...run,
    counts: { ...run.counts, failed: Math.min(runLimits.resources, run.counts.failed + 1) },
    outcomes: [failure, ...run.outcomes].slice(0, runLimits.outcomes),
  };
}

/** Status of an envoy by its newest run. `failed`: nothing could be applied, or every resource failed. */
export type EnvoyStatus = "no-data" | "converged" | "degraded" | "failed";

/** `diverged`: three runs in a row changed something. */
export type Drift = "none" | "changed" | "diverged";

/** Health of an envoy by its reported runs. */
export interface Health {
  readonly status: EnvoyStatus;
  readonly drift: Drift;
  /** Number of runs in a row that changed something, without the first of a new catalog. */
  readonly changedInRow: number;
  /** Number of the newest run; 0 before any. */
  readonly lastNumber: number;
  readonly lastRunMs: number;
  readonly policyVersion: number;
  readonly fingerprint: string;
}

export const noHealth: Health = {
  status: "no-data",
  drift: "none",
  changedInRow: 0,
  lastNumber: 0,
  lastRunMs: 0,
  policyVersion: 0,
  fingerprint: "",
};

/** The check-in state of an envoy, and whether an operator's push waits for it. */
export interface Presence {
  /** Last-seen time by the bolt's wall clock; 0: never. */
  readonly seenMs: number;
  /** Observed interval between check-ins. */
  readonly cadenceMs: number;
  readonly isOffline: boolean;
  readonly isPushed: boolean;
  /** Set for an ephemeral machine that has said that it stops. The copy at a standby has no place for it. */
  readonly hasSignedOff?: boolean | undefined;
}

/** The place of a run in lists: the newest first, in the same order on every bolt, so that lists merge. */
export interface RunPosition {
  readonly startedMs: number;
  readonly envoy: EnvoyId;
  readonly number: number;
}

/** Negative when `a` comes first: by start, then envoy, then number, each the highest first. */
export function compareRunPositions(a: RunPosition, b: RunPosition): number {
  return b.startedMs - a.startedMs || compareText(b.envoy, a.envoy) || b.number - a.number;
}

/** Number of runs in a row with changes from which an envoy counts as diverged. */
const divergedAfter = 3;

/** Status after a run: `failed` when nothing could be applied or all resources failed, `degraded` when some did. */
export function statusOfRun({ error, counts }: Pick<Run, "error" | "counts">): Exclude<EnvoyStatus, "no-data"> {
  if (error !== null) return "failed";
  if (counts.failed === 0) return "converged";
  return counts.ok + counts.changed === 0 ? "failed" : "degraded";
}

export function isFailing(status: EnvoyStatus): boolean {
  return status === "failed" || status === "degraded";
}

/** Whether this run is the newest one in the health. */
export function isNewestRun(health: Health, { number, startedMs }: Pick<Run, "number" | "startedMs">): boolean {
  return number === health.lastNumber && startedMs === health.lastRunMs;
}

/** The health after another run; the same runs in the same order give the same health everywhere. */
export function healthAfter(before: Health, run: Run): Health {
  const changedInRow = changedAfter(before, run);
  return {
    status: statusOfRun(run),
    drift: changedInRow === 0 ? "none" : changedInRow < divergedAfter ? "changed" : "diverged",
    changedInRow,
    lastNumber: run.number,
    lastRunMs: run.startedMs,
    policyVersion: run.policyVersion,
    fingerprint: run.fingerprint,
  };
}

/** The first run of a new catalog is meant to change things, and a run that applied nothing says nothing. */
function changedAfter(before: Health, { fingerprint, error, counts }: Run): number {
  if (fingerprint !== before.fingerprint) return 0;
  if (error !== null) return before.changedInRow;
  return counts.changed === 0 ? 0 : before.changedInRow + 1;
}
