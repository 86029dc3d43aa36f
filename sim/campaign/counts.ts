/**
 * Counts what runs have tried, how their rosters diverged and converged, and how often each conditional assertion was
 * judged. All are plain sums by name, so those of runs and of shards simply add up.
 */
import { hasDeparted } from "../../src/core/roster/view.ts";
import type { Tier } from "../fuzz/tiers.ts";
import type { ScenarioRun } from "../play/scenario-run.ts";
import { endOfFault } from "../scenario/bounds.ts";
import type { SimProcess } from "../world/process.ts";
import { addCoverage, countsOf, type Coverage } from "./coverage.ts";

export interface Figures {
  readonly tried: Readonly<Record<"scenarios" | "steps" | "faults" | "histories", number>>;
  /** The scenarios by their tier of the fault model. */
  readonly tiers: Readonly<Partial<Record<Tier, number>>>;
  readonly convergence: {
    /** How often the running members went from equal rosters to different ones. */
    readonly diverged: number;
    /** How many of these divergences lasted until no fault was left. The times count from then, to two digits. */
    readonly outlasted_faults: number;
    readonly median_ms: number | null;
    readonly worst_ms: number | null;
  };
  readonly assertions: Readonly<Record<string, { readonly judged: number; readonly skipped: number }>>;
}

/** Watches a run that has just begun. The result gives its counts once it has ended. */
export function watchCounts({ world, scenario, checker }: ScenarioRun): () => Coverage {
  const faults = scenario.steps.filter((event) => "fault" in event);
  const counts: Coverage = { scenarios: 1, steps: scenario.steps.length - faults.length, faults: faults.length };
  const digests: (string | undefined)[] = [];
  let sinceUs: number | null = null;
  const onChange = (nowUs: number): void => {
    if (rostersDiffer(world.processes) === (sinceUs !== null)) return;
    const healedUs = Math.max(-1, ...faults.filter(({ at }) => at <= nowUs).map(endOfFault));
    if (sinceUs === null) addCoverage(counts, [["diverged", 1]]);
    else if (sinceUs <= healedUs && healedUs < nowUs)
      addCoverage(counts, [[`converged ${Number(Math.ceil((nowUs - healedUs) / 1_000).toPrecision(2))}`, 1]]);
    sinceUs = sinceUs === null ? nowUs : null;
  };
  const { onStep } = world;
  world.onStep = (touched) => {
    onStep?.(touched);
    for (const process of touched) {
      const digest = process.bolt()?.roster.digest();
      if (digest === digests[process.index]) continue;
      digests[process.index] = digest;
      onChange(world.loop.nowUs);
    }
  };
  return () => {
    for (const [name, { judged, skipped }] of checker.assertions) {
      counts[`judged ${name}`] = judged;
      counts[`skipped ${name}`] = skipped;
    }
    return counts;
  };
}

/** Whether two running members of one spanner disagree. Nobody tells a bolt that is out, so it is not compared. */
function rostersDiffer(processes: readonly SimProcess[]): boolean {
  const running = processes.flatMap((process) => {
    const roster = process.bolt()?.roster;
    return roster === undefined ? [] : { id: process.id, view: roster.view(), digest: roster.digest() };
  });
  const members = running.filter(
    ({ id, view: own }) =>
      own.byId.has(id) && !running.some(({ view }) => hasDeparted(view, id) || view.orphans.has(id)),
  );
  return members.some((a) => members.some((b) => a.digest !== b.digest && a.view.genesis === b.view.genesis));
}

export function figuresOf(counts: Coverage): Figures {
  const { scenarios = 0, steps = 0, faults = 0, histories = 0, diverged = 0 } = counts;
  // Keys that are whole numbers are listed in ascending order.
  const times = Object.entries(countsOf("converged", counts));
  const outlasted = times.reduce((sum, [, count]) => sum + count, 0);
  const timeOf = (rank: number): number | null => {
    let passed = 0;
    const found = times.find(([, count]) => (passed += count) >= rank);
    return found === undefined ? null : Number(found[0]);
  };
  const assertions = Object.keys(countsOf("judged", counts))
    .sort()
    .map((name) => [name, { judged: counts[`judged ${name}`] ?? 0, skipped: counts[`skipped ${name}`] ?? 0 }] as const);
  return {
    tried: { scenarios, steps, faults, histories },
    tiers: countsOf("tier", counts),
    convergence: {
      diverged,
      outlasted_faults: outlasted,
      median_ms: timeOf(outlasted / 2),
      worst_ms: timeOf(outlasted),
    },
    assertions: Object.fromEntries(assertions),
  };
}
