/** The judges of refusals and dry runs (P1), of trouble that has to show (P10), and of upgrades of agents. */
import type { Judge, Scene } from "../judge.ts";
import { keptWarnings } from "./kept-warnings.ts";
import { NoChange } from "./no-change.ts";
import { TroubleSeen } from "./trouble-seen.ts";
import { Upgrades } from "./upgrades.ts";
import { Restores } from "./restores.ts";

export function troubleJudges(scene: Scene): Judge[] {
  const hasUpgrades = scene.scenario.steps.some((step) => "do" in step && step.do === "upgrade");
  return [
    new NoChange(scene),
    new TroubleSeen(scene),
    keptWarnings(scene),
    new Restores(scene),
    ...(hasUpgrades ? [new Upgrades(scene)] : []),
  ];
}
