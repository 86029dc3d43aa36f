/** Requests about the runs of all bolts, and the answers. Runs are not replicated: each bolt stores its own. */
import type { EnvoyStatus, ResourceOutcome, Run, RunCounts, RunPosition, RunTrigger } from "../fleet-model/run.ts";
import type { BoltId, EnvoyId } from "../kernel/id.ts";
import type { Hostname } from "../pattern/hostname.ts";
import type { StoredRun } from "./durable.ts";
import type { AnswerSources } from "./envoys.ts";

/** A query of one bolt for a page of runs; null matches any value. */
export interface RunQuery {
  /** A hostname, a key or the beginning of a key. */
  readonly envoy: string | null;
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
}

/** A run in a reply to a peer. */
export interface PeerRun extends StoredRun {
  /** Null without a record of the envoy at that bolt. */
  readonly hostname: Hostname | null;
}

/** A run in an answer to an operator. */
export interface RunReport {
  readonly envoy: EnvoyId;
  readonly hostname: Hostname | null;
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

/** A resource that failed in the newest run of some envoys. */
export interface FailingResource {
  /** Null if the run could not apply anything. */
  readonly resource: string | null;
  readonly envoys: number;
  /** The newest of these runs. */
  readonly example: { readonly envoy: EnvoyId; readonly hostname: Hostname; readonly number: number };
  /** The reason in that run; untrusted text, shown escaped. */
  readonly detail: string;
  /** The start of the oldest of these runs, by its machine's clock. */
  readonly sinceMs: number;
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
  /** A run of an envoy: of that number, or the newest. */
  | { readonly type: "run-show"; readonly envoy: string; readonly number: number | null };

export type RunsAnswer =
  | ({
      readonly type: "runs";
      readonly runs: readonly RunReport[];
      /** The cursor of the next page; null after the last. */
      readonly next: string | null;
    } & Omit<AnswerSources, "vector">)
  | ({
      readonly type: "run-failures";
      readonly failures: readonly FailingResource[];
      /** The number of envoys that failed or are degraded. Those of a silent bolt are counted in its last rows. */
      readonly failing: number;
      /** Whether there are others: runs of failing envoys that were not read, or resources that are not listed. */
      readonly more: boolean;
    } & Omit<AnswerSources, "vector">)
  | ({ readonly type: "run"; readonly run: RunReport } & Omit<AnswerSources, "vector">);
