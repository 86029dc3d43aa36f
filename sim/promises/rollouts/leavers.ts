/**
 * An autoscaler stops exactly the machines that a version has broken. They stay on record while it is rolled out, and
 * it does not finish once they are more than its budget and its tolerance take.
 */
import type { Scene } from "../judge.ts";
import type { RolloutJudge, RolloutView } from "./rollouts.ts";
import type { Trials } from "./trials.ts";
import { budgetOf } from "./plan-twin.ts";

export function leaversJudge(scene: Scene, trials: Trials): RolloutJudge {
  const finished = new Set<RolloutView["rollout"]>();
  return {
    onView({ server, rollout, brief }) {
      if (finished.has(rollout)) return;
      const all = scene.machines.all();
      const broken = all.filter((machine) => {
        const { envoy } = machine;
        const trial = envoy.isEphemeral && !envoy.isUp() ? trials.of(rollout, machine) : undefined;
        if (trial?.rollout !== rollout || rollout.changes(machine) === false || rollout.isFirstBoot(machine))
          return false;
        if (rollout.wasFailing(machine) !== false) return false;
        const isForgotten = envoy.departures.forgottenUs() > trial.givenUs && envoy.placement()?.owner === server.id;
        const isSuspect =
          trial.hasNeverRunWell() ||
          (!rollout.mayLose(machine) &&
            envoy.departures.signedOffUs() < 0 &&
            trial.oldFailures.length === 0 &&
            trial.hasReached);
        if (brief !== undefined && isForgotten && isSuspect)
          scene.fail("R1", server, `has forgotten ${envoy.hostname}, which ${rollout.name} may have harmed`);
        return trial.hasNeverRunWell() && scene.world.loop.nowUs - machine.askedUs > 4 * scene.scenario.bolts.checkin;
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
