/** The judges of freezes and holds (docs/operating/freeze.md). What they do to a rollout is also judged in ../rollouts. */
import type { Judge, Scene } from "../judge.ts";
import { HeldAgents } from "./agents.ts";
import { PausedBolts } from "./bolts.ts";

export function pauseJudges(scene: Scene): Judge[] {
  const hasPauses = scene.scenario.steps.some(
    (step) => "do" in step && ["freeze", "hold", "vigo-hold"].includes(step.do),
  );
  return hasPauses ? [new PausedBolts(scene), new HeldAgents(scene)] : [];
}
