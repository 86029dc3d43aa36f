/** The judges of P6, and P2 for enrollments, removals of machines and revocations. */
import type { Judge, Scene } from "../judge.ts";

export function enrollmentJudges(_scene: Scene): Judge[] {
  return [];
}
