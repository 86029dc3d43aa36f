/**
 * An autoscaler stops exactly the machines that a version has broken. They stay on record while it is rolled out, and it
 * does not finish once they are more than its budget and its tolerance take.
 */
import type { Scene } from "../judge.ts";
import type { Courses } from "./courses.ts";
import type { RolloutJudge, Sight } from "./rollouts.ts";
import type { Trials } from "./trials.ts";
import { budgetOf } from "./plan-twin.ts";

export function leaversJudge(scene: Scene, courses: Courses, trials: Trials): RolloutJudge {
  const finished = new Set<Sight["rollout"]>();
  return {
    onSight({ server, rollout, brief }) {
      if (finished.has(rollout)) return;
      const all = courses.all();
      const broken = all.filter((course) => {
        const { envoy } = course;
        const trial = envoy.isEphemeral && !envoy.isUp() ? trials.of(rollout, course) : undefined;
        if (trial?.rollout !== rollout || rollout.changes(course) === false || rollout.isFirstBoot(course))
          return false;
        if (rollout.wasFailing(course) !== false) return false;
        const isForgotten = envoy.departures.forgottenUs() > trial.givenUs && envoy.placement()?.owner === server.id;
        const isSuspect =
          trial.hasNeverRunWell() ||
          (!rollout.mayLose(course) &&
            envoy.departures.signedOffUs() < 0 &&
            trial.oldFailures.length === 0 &&
            trial.hasReached);
        if (brief !== undefined && isForgotten && isSuspect)
          scene.fail("R1", server, `has forgotten ${envoy.hostname}, which ${rollout.name} may have harmed`);
        return trial.hasNeverRunWell() && scene.world.loop.nowUs - course.askedUs > 4 * scene.scenario.bolts.checkin;
      });
      if (brief !== undefined) return;
      finished.add(rollout);
      if (broken.length > budgetOf("silent", all.length) + rollout.toleratedInAll())
        scene.fail(
          "R1",
          server,
          `has finished ${rollout.name}, although the machines that it broke have only gone away`,
        );
    },
  };
}
