/** The judges of P7 and P8, and P2 for orders about bolts and placements. */
import type { Judge, Scene } from "../judge.ts";

export function memberJudges(_scene: Scene): Judge[] {
  return [];
}
