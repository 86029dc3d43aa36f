/**
 * Checks that a machine that enrolls during a rollout goes with the last wave, unless it is a first boot or a
 * substitute (R1).
 */
import type { SimProcess } from "../../world/process.ts";
import type { Scene } from "../judge.ts";
import type { Rollout } from "./rollout.ts";
import type { RolloutJudge } from "./rollouts.ts";

/** A bolt has read the base and sorted its machines into waves within this time. */
const sortedUs = 1_000_000;

export function newcomersJudge(scene: Scene): RolloutJudge {
  /** Since when the present process of each server has shown its rollout. */
  const shown = new Map<SimProcess, { readonly rollout: Rollout; readonly epoch: number; readonly sinceUs: number }>();
  return {
    onView({ server, rollout }) {
      const last = shown.get(server);
      if (last?.rollout !== rollout || last.epoch !== server.epoch())
        shown.set(server, { rollout, epoch: server.epoch(), sinceUs: scene.world.loop.nowUs });
    },
    onGiven({ server, rollout, brief }, machine) {
      const { bornUs, firstPlacement, hostname, envoy } = machine;
      if (brief === undefined || bornUs < rollout.startedUs) return;
      if (rollout.changes(machine) !== true || rollout.canaries.includes(hostname)) return;
      if (!scene.judges("R1 a machine has one history", !machine.isConfused)) return;
      if (rollout.isFirstBoot(machine) || rollout.substitutes.has(hostname)) return;
      // A machine that signs off for a reboot is forgotten, and comes back as one that no bolt has seen enroll.
      const hasStayed =
        firstPlacement?.owner === server.id &&
        firstPlacement.generation === envoy.placement()?.generation &&
        envoy.departures.forgottenUs() < bornUs;
      const isSeen = bornUs > (shown.get(server)?.sinceUs ?? Infinity) + sortedUs;
      const isDue = hasStayed && isSeen;
      if (scene.judges("R1 a newcomer goes with the last wave", isDue) && brief.wave < rollout.lastWave)
        scene.fail("R1", server, `gives ${rollout.name} to the newcomer ${hostname} in wave ${brief.wave}`);
    },
  };
}
