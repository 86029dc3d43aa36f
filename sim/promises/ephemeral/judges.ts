/**
 * The judges of ephemeral machines (docs/operating/autoscaling.md). Those in a rollout have ../rollouts/leavers.ts too.
 */
import { isEphemeralPattern } from "../../../src/core/pattern/ephemeral.ts";
import type { GroundTruth } from "../enrollment/ground-truth.ts";
import type { Judge } from "../judge.ts";
import { Forgetting } from "./forgetting.ts";
import { Service } from "./service.ts";
import { vanishedJudge } from "./vanished.ts";
import { GivingWay } from "./giving-way.ts";

export function ephemeralJudges(truth: GroundTruth): Judge[] {
  const { scene } = truth;
  const isAboutOne = (value: unknown): boolean => typeof value === "string" && isEphemeralPattern(value);
  if (!scene.scenario.steps.some((step) => Object.values(step).some(isAboutOne))) return [];
  const givingWay = new GivingWay(scene);
  return [givingWay, new Forgetting(scene, givingWay), new Service(truth), vanishedJudge(scene)];
}
