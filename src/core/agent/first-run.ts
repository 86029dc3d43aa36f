/**
 * The quick repeats of a machine's first run (AG-24). At first boot the agent may be ahead of the user data, which has yet
 * to make a folder or to finish with apt, and the next regular run is minutes away.
 *
 *   no run yet --a run fails--> a repeat is due --it fails--> the next is due, after a longer pause
 *   any --a run succeeds, is under a guard, or was the last repeat--> over
 *
 * A guard expects runs at the pace of check-ins, so a version that it judges is not repeated. Nothing of
 * this is saved: a restart brings a run of its own.
 */
import { isFailing, statusOfRun, type AppliedRun } from "../fleet-model/run.ts";
import { cover } from "../kernel/coverage.ts";
import { after, ofMs, type Micros } from "../kernel/time.ts";
import type { AgentBoot } from "./machine.ts";
import { repeatPausesMs } from "../fleet-model/quick-repeats.ts";

export interface FirstRun {
  readonly failures: number;
  /** Null until the first run has ended. */
  readonly repeatAt: Micros | null;
}

const noRunYet: FirstRun = { failures: 0, repeatAt: null };

/** Null for an agent that has run before, or is to run only once. */
export function firstRunAtStart({ work, isSingleRun }: Pick<AgentBoot, "work" | "isSingleRun">): FirstRun | null {
  const hasRun = work !== null && (work.last !== null || work.queue.length > 0);
  return hasRun || isSingleRun === true ? null : noRunYet;
}

/** Null when no repeat follows the run that has just ended. */
export function firstRunAfter(
  { failures }: FirstRun,
  run: AppliedRun,
  isGuarded: boolean,
  now: Micros,
): FirstRun | null {
  const pauseMs = repeatPausesMs[failures];
  if (pauseMs === undefined || isGuarded || !isFailing(statusOfRun(run))) return null;
  cover("a machine's first run failed");
  return { failures: failures + 1, repeatAt: after(now, ofMs(pauseMs)) };
}
