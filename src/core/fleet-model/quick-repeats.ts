/** When an agent repeats a first run that has failed. A bolt takes all those runs for one. */

/** The pause before each repeat, from the end of the run before it. */
export const repeatPausesMs: readonly number[] = [5_000, 10_000, 20_000, 40_000];

/** All pauses together. A regular run that comes sooner counts as the repeat. */
export function quickRepeatsUs(checkinUs: number): number {
  return repeatPausesMs.reduce((sum, ms) => sum + Math.min(1_000 * ms, checkinUs), 0);
}
