/** The judges of P4, P5 and P9. */
import type { Judge, Scene } from "../judge.ts";

export function readJudges(_scene: Scene): Judge[] {
  return [];
}
