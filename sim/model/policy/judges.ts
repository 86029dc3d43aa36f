/** The judges of P3, and P2 for publishes, rollbacks and pushes. */
import type { Judge, Scene } from "../judge.ts";

export function policyJudges(_scene: Scene): Judge[] {
  return [];
}
