/** Plays the exercise of a scenario. */
import { countExcuses, warningWithoutCause } from "../../promises/repaired/standing-causes.ts";
import type { ExerciseStep } from "../../scenario/grammar.ts";
import { Exercise, ExerciseFailed, type Stage } from "./exercise.ts";
import { repairAll } from "./last-repairs.ts";
import { away, back, drain } from "./maintenance.ts";
import { enroll, list, publish, push, remove } from "./tasks.ts";
import type { Ending } from "../ending.ts";
import { micros } from "../../../src/core/kernel/time.ts";

const tasks: Record<ExerciseStep, (exercise: Exercise) => void> = {
  repair: repairAll,
  list,
  enroll,
  publish,
  push,
  drain,
  away,
  back,
  remove,
  doctor: (exercise) => {
    exercise.await(() => warningWithoutCause(exercise.spanner));
    countExcuses(exercise.spanner);
  },
};

/**
 * Plays the steps up to the first that fails, and returns a warning for what was skipped. If a fault still keeps servers
 * apart, an exercise has to begin with `repair`, which then ends it.
 */
export function playExercise(stage: Stage, steps: readonly ExerciseStep[], state: Ending["state"]): string[] {
  const isHealed = state === "cut" && steps[0] === "repair";
  if (isHealed) {
    const { loop, calm } = stage.run.world;
    stage.insert({ fault: "heal", at: micros(Math.ceil(loop.nowUs) + 1_000) });
    stage.advance(loop.nowUs + calm.settlingUs("fleet"));
  }
  const isSettled = isHealed || state === "whole";
  const exercise = new Exercise(stage);
  const { scene, members } = exercise.spanner;
  if (!scene.judges("P11 the exercise", isSettled && members.length > 0))
    return [`the exercise was skipped: ${isSettled ? "no member of a spanner runs" : "the spanner has not recovered"}`];
  const warnings: string[] = [];
  for (const step of steps) {
    const lacksMachines =
      ["push", "drain", "away", "remove"].includes(step) && exercise.spanner.machines().length === 0;
    const played = scene.history.events.length;
    try {
      tasks[step](exercise);
    } catch (caught) {
      if (!(caught instanceof ExerciseFailed)) throw caught;
      scene.fail("P11", null, `in the exercise, at ${step}: ${caught.message}`);
      break;
    }
    if (lacksMachines) warnings.push(`in the exercise, ${step} met no machine; put enroll before it`);
    else if (["drain", "away"].includes(step) && scene.history.events.length === played)
      warnings.push(`in the exercise, ${step} was skipped: no machine can move to another bolt`);
  }
  return warnings;
}
