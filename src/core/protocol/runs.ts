/** Requests about the runs of all bolts, and the answers. Each bolt stores the runs of its own envoys. */
import type { FleetKey } from "../fleet-model/fleet-row.ts";
import type { RunFailures, SeriesStart } from "../fleet-model/run-series.ts";
import type { EnvoyStatus, ResourceOutcome, Run, RunCounts, RunPosition, RunTrigger } from "../fleet-model/run.ts";
import type { BoltId, EnvoyId } from "../kernel/id.ts";
import type { Hostname } from "../pattern/hostname.ts";
import type { StoredRun, Write } from "./durable.ts";
import type { AnswerSources } from "./envoys.ts";
import type { OwnNames } from "../fleet-model/packed-facts.ts";
import type { FailedGroup } from "./failed-groups.ts";

/** A query of one bolt for a page of runs; null matches any value. */
export interface RunQuery {
  /** A hostname, a key or the beginning of a key. */
  readonly envoy: string | null;
  /** `envoy` is any name or the address of forgotten machines. */
  readonly isForgotten?: true | undefined;
  readonly number: number | null;
  readonly status: EnvoyStatus | null;
  /** Bounds of the start by the machines' wall clocks, ms: `sinceMs` inclusive, `beforeMs` exclusive. */
  readonly sinceMs: number | null;
  readonly beforeMs: number | null;
  readonly after: RunPosition | null;
  /** Whether to include outcomes; a page without them has more runs. */
  readonly outcomes: boolean;
  readonly limit: number;
  /** If set, asks a standby for the runs in its copy of this primary's database. */
  readonly copyOf?: BoltId;
  /** Only the newest run of each envoy. */
  readonly newestOnly?: true | undefined;
}

/** A run in a reply to a peer. */
export interface PeerRun extends StoredRun {
  /** Null if that bolt has neither a record of the envoy nor its last name. */
  readonly hostname: Hostname | null;
  /** Only of an ephemeral machine. */
  readonly own?: OwnNames | undefined;
}

/** One bolt's reply to a `RunQuery`. */
export interface RunsPage {
  readonly runs: readonly PeerRun[];
  readonly more: boolean;
  /** Set if the runs come from a standby's copy, which is complete up to that time. */
  readonly copyUpToMs?: number;
  /** Former bolts of the envoys that were asked for, whose runs of them have not come to this bolt. */
  readonly left?: readonly BoltId[] | undefined;
  /** With the outcomes of one envoy: since when its resources fail, which may be longer than its runs are kept. */
  readonly failures?: RunFailures | undefined;
}

export const leftBoltsMax = 32;

/** Numbers of runs that no bolt has, from and to inclusive. */
export interface RunGap {
  readonly from: number;
  readonly to: number;
}

/** A run in an answer to an operator. */
export interface RunReport {
  readonly envoy: EnvoyId;
  readonly hostname: Hostname | null;
  readonly own?: OwnNames;
  /** The bolt that stores it. */
  readonly bolt: BoltId;
  readonly boltName: string;
  readonly number: number;
  readonly status: EnvoyStatus;
  readonly trigger: RunTrigger;
  readonly startedMs: number;
  readonly tookMs: number;
  readonly heldMs: number;
  readonly policyVersion: Run["policyVersion"];
  readonly refusedPolicy?: number;
  readonly fingerprint: Run["fingerprint"];
  readonly counts: RunCounts;
  readonly error: string | null;
  readonly outcomes: readonly ResourceOutcome[];
}

/** A query of one bolt for its failures; null matches any value. */
export interface FailureQuery {
  readonly resource: string | null;
  /** Only series that began at this moment or later, or else with this version or a later one. */
  readonly sinceMs: number | null;
  readonly sinceVersion: number | null;
  readonly after: FleetKey | null;
  /** The size of a page of envoys. Null asks for a row for each resource instead, and takes no filter. */
  readonly limit: number | null;
}

export const failureRowsMax = 100;

/** A resource that failed in the newest run of an envoy. In a row for a resource, that envoy is an example. */
export interface FailureRow extends FleetKey, Pick<Run, "number" | "startedMs"> {
  readonly resource: string;
  /** In a row for a resource, the envoys on which it fails. In a row for an envoy, the resources that fail on it. */
  readonly count: number;
  /** Empty if the run has expired. */
  readonly detail: string;
  readonly since: SeriesStart;
}

/** One bolt's reply to a `FailureQuery`. */
export interface FailurePart {
  readonly rows: readonly FailureRow[];
  /** Whether there are further rows. */
  readonly more: boolean;
  /** The number of its failing envoys, and of those that fit the query. */
  readonly failing: number;
  readonly matching: number;
  /** Whether it is known of all of them on what they fail. */
  readonly isRead: boolean;
}

/** The first run of an unbroken series of failures. */
export interface FailingSince {
  /** Its start, by its machine's clock. */
  readonly sinceMs: number;
  readonly sinceVersion: number;
  /** False if the run before it is not known, so that the series may be older. */
  readonly isSinceExact: boolean;
}

/** An envoy that fails, with the newest of its failures that fit the question. */
export interface FailingEnvoy extends FleetKey, FailingSince {
  readonly bolt: BoltId;
  readonly boltName: string;
  /** Of its newest run. */
  readonly number: number;
  /** Null if the run could not apply anything. */
  readonly resource: string | null;
  /** The number of all resources that failed in that run. */
  readonly resources: number;
  readonly detail: string;
}

export interface Publish {
  readonly version: number;
  readonly atMs: number;
}

export const hourMs = 3_600_000;
/** The hours that a bolt keeps: those of a week, and one before it. */
export const runHoursMax = 170;

/** A run that an agent reports again, as after a move, is not counted. */
export interface RunCountsOfHour {
  readonly runs: number;
  readonly failedRuns: number;
  /** The failed runs of envoys that did not fail before. */
  readonly newFailures: number;
}

export const noRunCounts: RunCountsOfHour = { runs: 0, failedRuns: 0, newFailures: 0 };

export function withRunsOf(a: RunCountsOfHour, b: RunCountsOfHour): RunCountsOfHour {
  return { runs: a.runs + b.runs, failedRuns: a.failedRuns + b.failedRuns, newFailures: a.newFailures + b.newFailures };
}

/** One hour at one bolt, counted from 1970. `envoys` and `failing` hold from its end until the next such hour. */
export interface RunHour extends RunCountsOfHour {
  readonly hour: number;
  readonly envoys: number;
  readonly failing: number;
}

export interface RunHours {
  readonly hours: readonly RunHour[];
  /** Set if the bolt served envoys before it began to count. */
  readonly countedSinceMs: number | null;
}

/** Each span has so many steps of so many hours. The last step is the one under way. */
export const trendSpans = { day: { steps: 24, hours: 1 }, week: { steps: 28, hours: 6 } } as const;
export type TrendSpan = keyof typeof trendSpans;

/** One step of a trend, over all bolts. */
export interface TrendStep extends Omit<RunHour, "hour"> {
  readonly startedMs: number;
}

/** A served envoy with the failures of its newest run. */
export interface FailingRun extends FleetKey {
  readonly failures: RunFailures;
}

/** What a bolt knows of the runs of its own envoys without reading its disk. */
export interface RunsView {
  /** The envoys for which `failingOf` may have an answer. */
  candidates(): EnvoyId[];
  failingCount(): number;
  failingOf(envoy: EnvoyId): FailingRun | null;
  /** The series of an envoy, also of one that has moved away. */
  seriesOf(envoy: EnvoyId): RunFailures | undefined;
  /** The former bolts of this envoy, or of any, whose runs from that moment on have not come here. */
  leftAt(envoy: EnvoyId | null, sinceMs: number | null): readonly BoltId[];
  /** The hours from this one on, and the last one before it. */
  hoursFrom(hour: number): RunHours;
  readonly failedAndGone: FailedAndGone;
}

/** The failing machines that this bolt has forgotten lately. */
export interface FailedAndGone {
  isEmpty(): boolean;
  groups(): readonly FailedGroup[];
  /** Drops those that are no reason to warn any more. The caller stores the writes. */
  dropSettled(): readonly Write[];
}

/** A resource that failed in the newest run of some envoys, since the oldest of their series began. */
export interface FailingResource extends FailingSince {
  /** Null if the run could not apply anything. */
  readonly resource: string | null;
  readonly envoys: number;
  /** The newest of these runs. */
  readonly example: { readonly envoy: EnvoyId; readonly hostname: Hostname; readonly number: number };
  /** The reason in that run; untrusted text, shown escaped. */
  readonly detail: string;
}

export type RunsRequest =
  /** A page of the runs of all bolts, or of one's, the newest first. */
  | {
      readonly type: "runs";
      readonly bolt: string | null;
      readonly query: Omit<RunQuery, "after" | "outcomes">;
      readonly cursor: string | null;
    }
  /** Lists the resources that currently fail, those that fail on the most envoys first. */
  | { readonly type: "run-failures" }
  /** A page of the envoys that fail, by hostname. `since`: only on resources that began to fail then or later. */
  | {
      readonly type: "run-failing";
      readonly resource: string | null;
      readonly since: number | "publish" | null;
      readonly cursor: string | null;
      readonly limit: number;
    }
  /** The numbers of failing envoys and of runs over the last day or week. */
  | { readonly type: "run-trend"; readonly span: TrendSpan }
  /** A run of an envoy: of that number, or the newest. */
  | { readonly type: "run-show"; readonly envoy: string; readonly number: number | null };

export type RunsAnswer =
  | ({
      readonly type: "runs";
      readonly runs: readonly RunReport[];
      /** The cursor of the next page; null after the last. */
      readonly next: string | null;
      /** Only in a list of all runs of one envoy, and only if there are any. */
      readonly gaps?: readonly RunGap[];
    } & Omit<AnswerSources, "vector">)
  | ({
      readonly type: "run-failures";
      readonly failures: readonly FailingResource[];
      /** Left out without any. They are not among the `failing`. */
      readonly failedAndGone?: readonly FailedGroup[];
      /** The number of envoys that failed or are degraded. Those of a silent bolt are counted in its last rows. */
      readonly failing: number;
      /** Whether there are others: runs of failing envoys that were not read, or resources that are not listed. */
      readonly more: boolean;
    } & Omit<AnswerSources, "vector">)
  | ({
      readonly type: "run-failing";
      readonly envoys: readonly FailingEnvoy[];
      /** The number of envoys on all pages. */
      readonly total: number;
      /** The last publish, if the question was about it. */
      readonly publish: Publish | null;
      readonly next: string | null;
      /** Whether envoys fail of which it is not known on what. They are on no page. */
      readonly more: boolean;
    } & Omit<AnswerSources, "vector">)
  | ({
      readonly type: "run-trend";
      readonly span: TrendSpan;
      readonly stepMs: number;
      readonly steps: readonly TrendStep[];
      /** The number of envoys that failed when the first step began. */
      readonly failingBefore: number;
      readonly publishes: readonly Publish[];
    } & Omit<AnswerSources, "vector">)
  | ({ readonly type: "run"; readonly run: RunReport } & Omit<AnswerSources, "vector">);

/** How the `why` of a source ends if that bolt has left or was removed. */
export const notHandedOver = "its runs were not handed over";
