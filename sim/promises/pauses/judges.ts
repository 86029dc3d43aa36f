/**
 * The judges of freezes and holds (docs/operating/every-day.md). What they do to a rollout is also judged in
 * ../rollouts.
 */
import type { Judge, Scene } from "../judge.ts";
import { HeldAgents } from "./agents.ts";
import { PausedBolts } from "./bolts.ts";
import type { Publications } from "../policy/publications.ts";

export function pauseJudges(scene: Scene, publications: Publications): Judge[] {
  const hasPauses = scene.scenario.steps.some(
    (step) => "do" in step && ["freeze", "hold", "vigo-hold"].includes(step.do),
  );
  return hasPauses ? [new PausedBolts(scene, publications), new HeldAgents(scene)] : [];
}
