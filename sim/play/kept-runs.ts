/**
 * Keeps a few finished runs in memory. V8 forgets the hidden class of objects once none of them is left, and with it
 * all code that was optimized for them: a full collection between two runs would have everything compiled anew.
 */
import type { ScenarioRun } from "./scenario-run.ts";

/**
 * Only one run in so many is kept, to follow changes of hidden classes. The others are collected young, which is cheap.
 */
const keptEvery = 8;
const keptMax = 8;
/** Larger worlds are not kept: they take much memory, and run far longer than compiling takes. */
const machinesMax = 100;

const kept: ScenarioRun[] = [];
let offered = 0;

export function keepSome(run: ScenarioRun): void {
  const { processes, envoys } = run.world;
  if (processes.length + envoys.length > machinesMax) return;
  if (offered++ % keptEvery !== 0) return;
  kept.push(run);
  if (kept.length > keptMax) kept.shift();
}
