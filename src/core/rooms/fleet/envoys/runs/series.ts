/**
 * Keeps, for each failing envoy, which resources fail and since when. A reported run continues the series of the one
 * before, and they are stored with it, so they outlast the runs that are kept. Where the run before is not known, as
 * after a move or an upgrade, the series are traced back through the stored runs (fetching.ts).
 */
import { isFailing, isNewestRun, type Health, type Run } from "../../../../fleet-model/run.ts";
import { failuresOf, tracedBack, type RunFailures } from "../../../../fleet-model/run-series.ts";
import type { EnvoyId } from "../../../../kernel/id.ts";
import type { Write } from "../../../../protocol/durable.ts";
import type { EnvoysRoom } from "../state.ts";
import { failuresWrite, type RunsState } from "./runs-state.ts";

/** The failures of a reported run. `before` is the health that the envoy had. */
export function failuresAfter(runs: RunsState, envoy: EnvoyId, before: Health, run: Run): RunFailures {
  const good = { number: before.lastNumber, startedMs: before.lastRunMs, series: [] };
  return tracedBack(failuresOf(run), before.status === "converged" ? good : runs.failures.get(envoy));
}

/** Nothing is written for an envoy that has not failed. */
export function seriesWrites(runs: RunsState, envoy: EnvoyId, failures: RunFailures): Write[] {
  return failures.series.length === 0 && !runs.failures.has(envoy) ? [] : [failuresWrite(envoy, failures)];
}

export function keepFailures(runs: RunsState, envoy: EnvoyId, failures: RunFailures): void {
  if (failures.series.length === 0) runs.failures.delete(envoy);
  else runs.failures.set(envoy, failures);
}

/** The failures in the newest run of an envoy; undefined if it has none, or they are not known. */
export function currentFailures({ runs, served, handed }: EnvoysRoom, envoy: EnvoyId): RunFailures | undefined {
  const failures = runs.failures.get(envoy);
  const health = (served.get(envoy) ?? handed.machines.get(envoy))?.health;
  return failures !== undefined && health !== undefined && isNewestRun(health, failures) ? failures : undefined;
}

export function failedResources(room: EnvoysRoom, envoy: EnvoyId): readonly string[] | null {
  const failures = currentFailures(room, envoy);
  return failures === undefined || failures.isCut === true ? null : failures.series.flatMap((one) => one.resources);
}

/** The served envoys that fail, and of which the disk does not say on what. */
export function untraced(room: EnvoysRoom): EnvoyId[] {
  return [...room.ledger.heldEnvoys()].filter((envoy) => {
    if (!isFailing(room.served.get(envoy)?.health.status ?? "no-data")) return false;
    const failures = currentFailures(room, envoy);
    return failures === undefined || failures.isCut === true;
  });
}

/**
 * Enters what the runs on this disk and the word of other bolts say of an envoy's series, and returns the writes for
 * it. `stored` may lack runs that have expired, or were reported while the others were read.
 */
export function traceSeries(
  room: EnvoysRoom,
  envoy: EnvoyId,
  stored: readonly RunFailures[],
  told: readonly RunFailures[],
): Write[] {
  const { runs } = room;
  const kept = runs.failures.get(envoy);
  const health = room.served.get(envoy)?.health;
  const newest = health === undefined || health.lastNumber === 0 ? Infinity : health.lastNumber;
  // Of two with one number the later one counts.
  const known = [...told, ...(kept === undefined ? [] : [kept]), ...stored]
    .filter(({ number }) => number <= newest)
    .sort((a, b) => a.number - b.number);
  const cut = known.filter(({ isCut }) => isCut === true);
  let traced: RunFailures | undefined;
  for (const one of known) if (one.isCut !== true) traced = cut.reduce(tracedBack, tracedBack(one, traced));
  const lastCut = cut.at(-1);
  if (lastCut !== undefined && lastCut.number > (traced?.number ?? 0)) traced = lastCut;
  if (traced === undefined) return [];
  const storing = runs.storing.get(envoy);
  if (storing !== undefined) storing.failures = tracedBack(storing.failures, traced);
  const result = storing?.failures ?? traced;
  const writes = JSON.stringify(result) === JSON.stringify(kept) ? [] : seriesWrites(runs, envoy, result);
  keepFailures(runs, envoy, traced);
  return writes;
}
