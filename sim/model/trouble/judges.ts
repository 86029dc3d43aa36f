/** The judges of P1 and P10. */
import type { Judge, Scene } from "../judge.ts";
import { NoChange } from "./no-change.ts";
import { TroubleSeen } from "./trouble-seen.ts";

export function troubleJudges(scene: Scene): Judge[] {
  return [new NoChange(scene), new TroubleSeen(scene)];
}
