/** The judges of rollouts (R1 to R3, R5, R6). That no machine goes back (R4) is judged in ../policy/applied.ts. */
import type { Scenario } from "../../scenario/grammar.ts";
import type { Judge, Scene } from "../judge.ts";
import type { Publications } from "../policy/publications.ts";
import { Environment } from "../trouble/environment.ts";
import { RolloutEnds } from "./ends.ts";
import { Guards } from "./guard.ts";
import { Halts } from "./halts.ts";
import { PastHalts } from "./past-halts.ts";
import { Progress } from "./progress.ts";
import { reachOf } from "./reach.ts";
import { Rollouts } from "./rollouts.ts";
import { Told } from "./told.ts";
import { Waves } from "./waves.ts";
import { isOrdinaryDay, OrdinaryDay } from "./ordinary-day.ts";
import { Trials } from "./trials.ts";
import { leaversJudge } from "./leavers.ts";
import { afterRestoreJudge } from "./after-restore.ts";
import { Budgets } from "./budgets.ts";
import { HarmBounds } from "./harm-bounds.ts";
import { LeftOut } from "./left-out.ts";
import { newcomersJudge } from "./newcomers.ts";
import { Losses } from "./losses.ts";
import { FirstBoots } from "./first-boots.ts";

export function rolloutJudges(scene: Scene, publications: Publications): Judge[] {
  if (!hasPlans(scene.scenario)) return [];
  const environment = new Environment(scene);
  const rollouts = new Rollouts(scene, publications);
  const halts = new Halts(scene, publications, environment);
  const harmBounds = new HarmBounds(scene);
  const leftOut = new LeftOut(scene, rollouts, harmBounds);
  const told = new Told(scene, publications, rollouts, leftOut);
  const losses = new Losses(scene, harmBounds);
  const boots = new FirstBoots(scene, { harmBounds, rollouts, publications });
  const afterRestore = afterRestoreJudge(scene, environment);
  rollouts.judges.push(
    new Waves(scene),
    halts,
    new Progress(scene, publications, environment),
    told,
    new RolloutEnds(scene, rollouts),
    harmBounds,
    new Budgets(scene, harmBounds, losses),
    losses,
    boots,
    leftOut,
    newcomersJudge(scene),
    afterRestore,
  );
  const observer: Judge = {
    onEvent: (event) => environment.onEvent(event),
    check: () => environment.sample(),
    reaches: () => rollouts.all().flatMap((rollout) => reachOf(rollout, scene.machines) ?? []),
  };
  const guards = new Guards(scene, publications, rollouts, environment);
  const trials = new Trials(scene);
  const ofDays = isOrdinaryDay(scene.scenario)
    ? [trials, new OrdinaryDay(scene, trials), leaversJudge(scene, trials)]
    : [];
  rollouts.judges.push(...ofDays);
  const pastHalts = new PastHalts(scene, publications, rollouts);
  return [observer, harmBounds, ...ofDays, rollouts, halts, guards, pastHalts, told, boots, afterRestore];
}

function hasPlans({ steps, folders }: Scenario): boolean {
  const inFolder = [...(folders?.values() ?? [])].some(({ policy }) => policy.plan !== undefined);
  return (
    inFolder || steps.some((step) => ("plan" in step && step.plan !== undefined) || ("staged" in step && step.staged))
  );
}
