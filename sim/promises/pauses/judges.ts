/**
 * The judges of freezes and holds (docs/operating/every-day.md). What they do to a rollout is also judged in
 * ../rollouts.
 */
import type { Judge, Scene } from "../judge.ts";
import { HeldAgents } from "./agents.ts";
import { PausedBolts } from "./bolts.ts";
import { Orders } from "./orders.ts";
import { OwnHolds } from "./own-holds.ts";
import { pausesInRolloutsJudge } from "./rollouts.ts";
import { pausesShownJudge } from "./shown.ts";
import type { Publications } from "../policy/publications.ts";

export function pauseJudges(scene: Scene, publications: Publications): Judge[] {
  const hasPauses = scene.scenario.steps.some(
    (step) => "do" in step && ["freeze", "hold", "vigo-hold"].includes(step.do),
  );
  if (!hasPauses) return [];
  const orders = new Orders(scene);
  const ownHolds = new OwnHolds(scene);
  return [
    orders,
    ownHolds,
    new PausedBolts(scene, orders, publications),
    pausesInRolloutsJudge(scene, orders, ownHolds),
    pausesShownJudge(scene, orders, ownHolds),
    new HeldAgents(scene),
  ];
}
