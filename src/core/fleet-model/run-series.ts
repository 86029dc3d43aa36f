/**
 * Since when each resource of an envoy fails. A series is the runs, one after the other by their numbers, in which a
 * resource has failed. Agents report only runs that differ, so a series of one run may last for weeks.
 */
import { memoizedByText } from "../kernel/collections.ts";
import type { Run } from "./run.ts";

/** Stands for a resource where a run has failed as a whole. No resource has this id. */
export const wholeRun = "";

/** The first run of a series. */
export interface SeriesStart extends Pick<Run, "number" | "startedMs" | "policyVersion"> {
  /** False if the run before it is not known, so that the series may be older. */
  readonly isExact: boolean;
}

/** The resources whose series began with one run. */
export interface Series {
  readonly since: SeriesStart;
  readonly resources: readonly string[];
}

/** What failed in one run, each resource with the start of its series, the oldest first. */
export interface RunFailures extends Pick<Run, "number" | "startedMs"> {
  readonly series: readonly Series[];
  /** Resources are left out; see `shortened`. */
  readonly isCut?: true | undefined;
}

/** The characters of ids that `shortened` keeps, with a surcharge for each id and each series. */
const shortCharacters = 1_200;

/** A resource tends to fail on many envoys at once, which then share one text of its id. */
export const sharedId: (id: string) => string = memoizedByText(4_096, (id) => id);

/** Why each resource failed in this run. */
export function failedIn({ error, outcomes }: Run): ReadonlyMap<string, string> {
  const failed = new Map<string, string>(error === null ? [] : [[wholeRun, error]]);
  for (const { id, result, detail } of outcomes) if (result === "failed") failed.set(id, detail);
  return failed;
}

/** The failures of a run, as far as that run alone shows them. */
export function failuresOf(run: Run): RunFailures {
  const { number, startedMs, policyVersion } = run;
  const resources = [...failedIn(run).keys()].map(sharedId);
  const since = { number, startedMs, policyVersion, isExact: number === 1 };
  return { number, startedMs, series: resources.length === 0 ? [] : [{ since, resources }] };
}

/** Follows the series whose start is not known back through `earlier`, which is of the same run or one before. */
export function tracedBack(failures: RunFailures, earlier: RunFailures | undefined): RunFailures {
  if (earlier === undefined || earlier.number > failures.number || isTraced(failures)) return failures;
  // An agent that was restored gives a number to a second run.
  if (earlier.number === failures.number && earlier.startedMs !== failures.startedMs) return failures;
  const starts = new Map(earlier.series.flatMap(({ since, resources }) => resources.map((id) => [id, since] as const)));
  const startOf = (id: string, since: SeriesStart): SeriesStart => {
    if (since.isExact || earlier.number < since.number - 1) return since;
    const start = starts.get(id);
    if (start !== undefined) return start.number <= since.number ? start : since;
    return earlier.number === since.number - 1 && earlier.isCut !== true ? { ...since, isExact: true } : since;
  };
  const series = new Map<number, { since: SeriesStart; resources: string[] }>();
  for (const { since: known, resources } of failures.series) {
    for (const id of resources) {
      const since = startOf(id, known);
      const key = 2 * since.number + Number(since.isExact);
      series.getOrInsertComputed(key, () => ({ since, resources: [] })).resources.push(id);
    }
  }
  return { ...failures, series: [...series].sort(([a], [b]) => a - b).map(([, one]) => one) };
}

/** Whether the start of every series is known. */
export function isTraced({ series }: RunFailures): boolean {
  return series.every(({ since }) => since.isExact);
}

/** The failures within a few kilobytes, for disks and messages. The youngest series go, since kept runs show those. */
export function shortened(failures: RunFailures): RunFailures {
  let left = shortCharacters;
  const series = failures.series.flatMap(({ since, resources }) => {
    left -= 16;
    const kept = resources.filter((id) => (left -= id.length + 2) >= 0);
    return kept.length === 0 ? [] : [{ since, resources: kept }];
  });
  return left >= 0 ? failures : { ...failures, series, isCut: true };
}
