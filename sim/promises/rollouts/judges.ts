/** The judges of R1 to R3, R5 and R6. R4 is judged with P3, in ../policy/machines.ts. */
import type { Scenario } from "../../scenario/grammar.ts";
import type { Judge, Scene } from "../judge.ts";
import type { Publications } from "../policy/publications.ts";
import { Surroundings } from "../trouble/surroundings.ts";
import { Courses } from "./courses.ts";
import { Delivery } from "./delivery.ts";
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
import { Dossiers } from "./dossiers.ts";
import { LeftOut } from "./left-out.ts";
import { newcomersJudge } from "./newcomers.ts";
import { Losses } from "./losses.ts";
import { FirstBoots } from "./first-boots.ts";

export function rolloutJudges(scene: Scene, publications: Publications): Judge[] {
  if (!hasPlans(scene.scenario)) return [];
  const around = new Surroundings(scene);
  const courses = new Courses(scene);
  const rollouts = new Rollouts(scene, publications, courses);
  const halts = new Halts(scene, publications, courses, around);
  const dossiers = new Dossiers(scene, courses);
  const leftOut = new LeftOut(scene, rollouts, dossiers);
  const told = new Told(scene, publications, courses, rollouts, leftOut);
  const losses = new Losses(scene, courses, dossiers);
  const boots = new FirstBoots(scene, { courses, dossiers, rollouts, publications });
  const afterRestore = afterRestoreJudge(scene, around);
  rollouts.judges.push(
    new Waves(scene, courses),
    halts,
    new Progress(scene, publications, courses, around),
    told,
    new Delivery(scene, courses, rollouts),
    dossiers,
    new Budgets(scene, courses, dossiers, losses),
    losses,
    boots,
    leftOut,
    newcomersJudge(scene),
    afterRestore,
  );
  const observer: Judge = {
    onEvent: (event) => around.onEvent(event),
    check: () => around.sample(),
    reaches: () => rollouts.all().flatMap((rollout) => reachOf(rollout, courses) ?? []),
  };
  const guards = new Guards(scene, publications, courses, rollouts, around);
  const trials = new Trials(scene, courses);
  const ofDays = isOrdinaryDay(scene.scenario)
    ? [trials, new OrdinaryDay(scene, courses, trials), leaversJudge(scene, courses, trials)]
    : [];
  rollouts.judges.push(...ofDays);
  const pastHalts = new PastHalts(scene, publications, courses, rollouts);
  return [observer, courses, dossiers, ...ofDays, rollouts, halts, guards, pastHalts, told, boots, afterRestore];
}

function hasPlans({ steps, folders }: Scenario): boolean {
  const inFolder = [...(folders?.values() ?? [])].some(({ policy }) => policy.plan !== undefined);
  return (
    inFolder || steps.some((step) => ("plan" in step && step.plan !== undefined) || ("staged" in step && step.staged))
  );
}
