/** The runs that a machine has made of one catalog in a row, and the delivery that brought it that catalog. */
import type { AppliedRun } from "../../../src/core/fleet-model/run.ts";
import { wholeRun } from "../../../src/core/fleet-model/run-series.ts";
import type { Suffered } from "../../world/harms.ts";
import type { SimProcess } from "../../world/process.ts";

/** A bolt has answered a check-in with a catalog. The answer may have been lost. */
export interface Delivery {
  readonly by: SimProcess;
  readonly atUs: number;
  /** Whether the machine came to this bolt, or back to it, only after the bolt had closed the last wave. */
  readonly isLate: boolean;
  /** Set if it was the candidate's: the name and number of that version, and the wave that the bolt showed as open. */
  readonly staged: { readonly key: string; readonly version: number; readonly turn: number } | null;
  /** The name of the last version with waves, if the catalog came after them and with a guard. */
  readonly guardedAfter: string | null;
}

export class RunSeries {
  readonly fingerprint: string;
  readonly delivery: Delivery | undefined;
  readonly sinceUs: number;
  /** Since when all its runs have failed; null if the last one has not. */
  failingSinceUs: number | null = null;
  /** The last run that failed. */
  failedUs: number | null = null;
  /** The resources that failed in its last run, each with the time since which it has; and those that ever did. */
  failing: ReadonlyMap<string, number> = new Map();
  readonly everFailed = new Set<string>();
  /** Whether a service has kept dying in it, or the machine came back from a silence under a hold. */
  wasHarmed = false;
  /** The runs after its first that had to start a service, as after an edit by hand. */
  starts = 0;

  constructor(fingerprint: string, delivery: Delivery | undefined, sinceUs: number) {
    this.fingerprint = fingerprint;
    this.delivery = delivery;
    this.sinceUs = sinceUs;
  }

  countStarts({ outcomes }: AppliedRun): void {
    if (outcomes.some(({ id, result }) => result === "changed" && id.startsWith("service "))) this.starts++;
  }

  noteFailures({ counts, outcomes, error }: AppliedRun, nowUs: number): void {
    const hasFailed = error !== null || counts.failed > 0;
    const { failing } = this;
    this.failingSinceUs = hasFailed ? (this.failingSinceUs ?? nowUs) : null;
    if (hasFailed) this.failedUs = nowUs;
    else if (failing.size === 0) return;
    const ids = error === null ? outcomes.flatMap(({ id, result }) => (result === "failed" ? id : [])) : [wholeRun];
    this.failing = new Map(ids.map((id) => [id, failing.get(id) ?? nowUs]));
    for (const id of ids) this.everFailed.add(id);
  }
}

/** An earlier version's failure stays on a resource that this catalog has dropped, where no run shows it. */
export function showsIn({ sinceUs, everFailed }: RunSeries, { kind, shownIn, placedUs }: Suffered): boolean {
  return kind !== "fails" || placedUs >= sinceUs || everFailed.has(shownIn);
}
