/** The judges of P1 and P10. */
import type { Judge, Scene } from "../judge.ts";

export function troubleJudges(_scene: Scene): Judge[] {
  return [];
}
