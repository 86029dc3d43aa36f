/**
 * Counts what runs have tried, how their rosters diverged and converged, and how often each conditional assertion was
 * judged. All are plain sums by name, so those of runs and of shards simply add up.
 */
import type { Tier } from "../fuzz/tiers.ts";
import type { ScenarioRun } from "../play/scenario-run.ts";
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
  /** How the seeds of the topic `convergence` ended, each with its histories and its scenario. */
  readonly ended: {
    readonly runs: number;
    /** With running members that can talk and still differ. Such a run has failed. */
    readonly apart: number;
    /** With two sides that have removed each other, and so cannot talk. */
    readonly severed: number;
  };
  readonly assertions: Readonly<Record<string, { readonly judged: number; readonly skipped: number }>>;
}

/** The counts of a run so far. */
export function countsOfRun({ scenario, checker, convergence }: ScenarioRun): Coverage {
  const faults = scenario.steps.filter((event) => "fault" in event).length;
  const counts: Coverage = {
    scenarios: 1,
    steps: scenario.steps.length - faults,
    faults,
    diverged: convergence.divergences,
  };
  for (const { afterUs } of convergence.recoveries)
    addCoverage(counts, [[`converged ${Number(Math.ceil(afterUs / 1_000).toPrecision(2))}`, 1]]);
  for (const [name, { judged, skipped }] of checker.assertions) {
    counts[`judged ${name}`] = judged;
    counts[`skipped ${name}`] = skipped;
  }
  return counts;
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
    ended: { runs: 0, apart: 0, severed: 0, ...countsOf("ended", counts) },
    assertions: Object.fromEntries(assertions),
  };
}
