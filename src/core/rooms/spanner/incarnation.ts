/** An incarnation is a number that a bolt draws at each start, above all that its key has used before (BO-4). */
import type { Random } from "../../kernel/random.ts";

/** The range of the random part: two starts from one backup draw the same number once in a million times. */
const spread = 1 << 20;

/**
 * The highest incarnation that a bolt jumps above. Restarts never get this far; only a thief of the key does, who could
 * otherwise use up all numbers (T11, T19).
 */
export const followableMax: number = Number.MAX_SAFE_INTEGER - 2 ** 22;

/** An incarnation above `above`, plus a random part. */
export function drawIncarnation(above: number, random: Random): number {
  return above + 1 + random.below(spread);
}
