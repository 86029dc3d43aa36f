/** Shows the series, the hours and the missing runs of this bolt to the room that answers questions. */
import { shortened } from "../../../../fleet-model/run-series.ts";
import { leftBoltsMax, type RunsView } from "../../../../protocol/runs.ts";
import type { EnvoysRoom } from "../state.ts";
import type { FleetWorld } from "../../world.ts";
import { awaitedBolts, wouldBeKept } from "./fetching.ts";
import { currentFailures } from "./series.ts";
import { dropSettled, failedGroups } from "./failed-and-gone.ts";

export function runsView(room: EnvoysRoom, world: FleetWorld): RunsView {
  const { runs, served } = room;
  return {
    candidates: () => [...runs.failures.keys()],
    failingCount: () => {
      const { failed, degraded } = served.counters();
      return failed + degraded;
    },
    failingOf: (envoy) => {
      const failures = currentFailures(room, envoy);
      const hostname = (served.get(envoy) ?? served.absent().get(envoy))?.hostname;
      return failures === undefined || hostname === undefined ? null : { envoy, hostname, failures };
    },
    seriesOf: (envoy) => {
      const failures = runs.failures.get(envoy);
      return failures && shortened(failures);
    },
    leftAt: (envoy, sinceMs) => {
      const left = [...runs.left].flatMap(([bolt, { envoys, newestMs }]) => {
        const atMs = envoy === null ? newestMs : envoys.get(envoy);
        return atMs !== undefined && atMs >= (sinceMs ?? 0) && wouldBeKept(atMs, world) ? [bolt] : [];
      });
      return [...new Set([...left, ...(envoy === null ? [] : awaitedBolts(runs, envoy))])].slice(0, leftBoltsMax);
    },
    failedAndGone: {
      isEmpty: () => runs.failedAndGone.length === 0,
      groups: () => failedGroups(room),
      dropSettled: () => dropSettled(room, world),
    },
    hoursFrom: (from) => {
      const before = runs.hours.findLastIndex(({ hour }) => hour < from);
      const hours = runs.hours.slice(Math.max(0, before)).map((one) => {
        const { hour, envoys, failing, failedRuns, newFailures } = one;
        return { hour, envoys, failing, runs: one.runs, failedRuns, newFailures };
      });
      return { hours, countedSinceMs: runs.countedSinceMs };
    },
  };
}
