/** Plays the exercise of a scenario. */
import { warningWithoutCause } from "../../promises/repaired/standing-causes.ts";
import type { ExerciseStep } from "../../scenario/grammar.ts";
import { Exercise, ExerciseFailed, type Stage } from "./exercise.ts";
import { repairAll } from "./last-repairs.ts";
import { drain, enroll, list, publish, push, remove } from "./tasks.ts";

const tasks: Record<ExerciseStep, (exercise: Exercise) => void> = {
  repair: repairAll,
  list,
  enroll,
  publish,
  push,
  drain,
  remove,
  doctor: (exercise) => exercise.await(() => warningWithoutCause(exercise.spanner)),
};

/** Plays the steps up to the first that fails. `isSettled` says whether the run has ended in a state that allows it. */
export function playExercise(stage: Stage, steps: readonly ExerciseStep[], isSettled: boolean): void {
  const exercise = new Exercise(stage);
  const { scene, members } = exercise.spanner;
  if (!scene.judges("P11 the exercise", isSettled && members.length > 0)) return;
  for (const step of steps) {
    try {
      tasks[step](exercise);
    } catch (caught) {
      if (!(caught instanceof ExerciseFailed)) throw caught;
      return scene.fail("P11", null, `in the exercise, at ${step}: ${caught.message}`);
    }
  }
}
