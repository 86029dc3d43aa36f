/**
 * Keeps a few finished runs in memory. V8 forgets the hidden class of objects once none of them is left, and with it
 * all code that was optimized for them: a full collection between two runs would have everything compiled anew.
 */
import type { ScenarioRun } from "./scenario-run.ts";

/** One run in so many is kept, since hidden classes change; the others die young, which costs nothing. */
const keptEvery = 8;
const keptMax = 8;
/** Larger worlds take much memory, and far longer than compiling does. */
const machinesMax = 100;

const kept: ScenarioRun[] = [];
let offered = 0;

export function keepSome(run: ScenarioRun): void {
  const { processes, envoys } = run.world;
  if (processes.length + envoys.length > machinesMax || offered++ % keptEvery !== 0) return;
  if (kept.push(run) > keptMax) kept.shift();
}
