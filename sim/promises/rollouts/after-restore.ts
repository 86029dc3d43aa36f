/**
 * Checks that a bolt that was told of its restore, or can tell that it has lost writes, has forgotten which machines it
 * gave an unfinished version (R1). So it gives that version to no further machine, and halts the rollout once it has
 * caught up.
 */
import { haltCauseOf } from "../../../src/core/protocol/halt-cause.ts";
import type { Rewind } from "../history.ts";
import type { Scene } from "../judge.ts";
import type { Environment } from "../trouble/environment.ts";
import { listedMax, type Rollout } from "./rollout.ts";
import type { RolloutJudge, RolloutView } from "./rollouts.ts";
import type { Write } from "../../../src/core/protocol/durable.ts";

export function afterRestoreJudge(scene: Scene, environment: Environment): RolloutJudge {
  const { history, world } = scene;
  /** When each server first showed each rollout, by the index of the server. */
  const firstSeenUs = new Map<Rollout, number[]>();

  function restoreOf({ server, brief }: RolloutView): Rewind | undefined {
    const rewind = history.rewinds.findLast((one) => one.server === server);
    const canTell = rewind?.isTold === true || rewind?.signEpoch === server.epoch();
    return brief !== undefined && canTell && !world.hasTwin(server.id) ? rewind : undefined;
  }

  /** It cannot miss a rollout that is in its backup, or that each of its peers had. */
  function owesHalt({ server, rollout }: RolloutView, { toUs, atUs, hasCaughtUp, isTold }: Rewind): boolean {
    const seenUs = firstSeenUs.get(rollout) ?? [];
    const peers = world.processes.filter((one) => one !== server && one.outline()?.phase !== "unadmitted");
    const isKnown =
      (seenUs[server.index] ?? Infinity) < toUs ||
      ((hasCaughtUp === true || (isTold !== true && peers.length > 0)) &&
        peers.every(({ index }) => (seenUs[index] ?? Infinity) < atUs));
    const orders = rollout.orders("rollout-resume", "remove", "remove-signed");
    return isKnown && orders.every(({ answeredUs }) => (answeredUs ?? Infinity) < toUs);
  }

  return {
    onInput(server, input, effects) {
      const rewind = history.rewinds.findLast((one) => one.server === server);
      if (rewind === undefined || rewind.signEpoch !== undefined) return;
      const isOwnRow = (write: Write): boolean => write.type === "row" && write.row.message.origin === server.id;
      const hasSign =
        input.type === "start"
          ? input.boot.mayLackWrites === true || input.boot.config.former !== undefined
          : effects.some((one) => one.type === "store" && one.writes.some(isOwnRow));
      if (hasSign) rewind.signEpoch = server.epoch();
    },
    onView(view) {
      const { server, rollout, halts } = view;
      firstSeenUs.getOrInsertComputed(rollout, () => [])[server.index] ??= world.loop.nowUs;
      const rewind = restoreOf(view);
      if (rewind === undefined || rewind.isBehind === true || !owesHalt(view, rewind)) return;
      const isServing = server.isServing();
      const isDue = isServing && environment.calm.holdsSince(environment.nowUs, "members") && halts.length < listedMax;
      if (
        scene.judges("R1 a restored bolt halts", isDue) &&
        !halts.some(({ report }) => haltCauseOf(report) === "restore")
      )
        scene.fail("R1", server, `was restored, and does not halt ${rollout.name}`);
    },
    onGiven(view, machine) {
      const { server, rollout } = view;
      const rewind = restoreOf(view);
      if (rewind === undefined || rollout.changes(machine) !== true || rollout.seriesOf(machine)) return;
      if (!scene.judges("R1 a machine has one history", !machine.isConfused)) return;
      if (rewind.isBehind === true || owesHalt(view, rewind))
        scene.fail("R1", server, `was restored, and gives ${rollout.name} to ${machine.hostname} without a resume`);
    },
  };
}
