/**
 * The judge of servers that were told of their restore. Until one hears a peer, or its operator deals with the loss, the
 * check `restore` warns (P10), also after a restart. Until the deadline it takes no ordinary order that writes a row (P2).
 * Told or not, it counts the machines that it has got back from its peers as offline (P10).
 */
import { problemsOf } from "../../../src/adapters/status/finding.ts";
import { checksOf } from "../../world/doctor.ts";
import type { SimProcess } from "../../world/process.ts";
import { isDryRun } from "../history.ts";
import type { Judge, Scene } from "../judge.ts";

const endingOrders = /^(?:restore-accept|config-publish|config-rollback|rollout-abort)$/u;
const heldOrders = /^(?:pin|invite|leave)$/u;

export function restores(scene: Scene): Judge {
  /** The servers that can have learned nothing since, with the moment of the restore and their disk's count of them. */
  const open = new Map<SimProcess, { readonly atUs: number; readonly count: number }>();
  return {
    onInput(server, input) {
      if (input.type === "link" || input.type === "message" || input.type === "copy") open.delete(server);
      if (input.type !== "start") return;
      const rewind = scene.history.rewinds.findLast((one) => one.server === server);
      if (rewind === undefined) return;
      if (server.build.isEarlier) rewind.isTold = false;
      else if (input.boot.restored !== undefined && rewind.isTold === undefined) {
        rewind.isTold = true;
        open.set(server, { atUs: rewind.atUs, count: server.disk.restores });
      }
      if (rewind.isTold !== true || open.get(server)?.count !== server.disk.restores) open.delete(server);
      if (!open.has(server) || /^(?:removed|left)$/u.test(server.status()?.phase ?? "left")) return;
      if (!problemsOf(checksOf(server)).some(({ check }) => check === "restore"))
        scene.fail("P10", server, "was restored, and the check restore is ok");
    },
    check() {
      for (const { server } of scene.history.rewinds) {
        const bolt = server.build.isEarlier ? null : server.bolt();
        const remembered = bolt?.served.remembered().size ?? 0;
        if (bolt !== null && bolt.counters().offline < remembered)
          scene.fail("P10", server, `has got ${remembered} silent machines back, and counts fewer as offline`);
      }
    },
    onRequest({ to, request }) {
      if (endingOrders.test(request.type) && !isDryRun(request)) open.delete(to);
    },
    onAnswer({ to, request }, answer) {
      const restoredUs = open.get(to)?.atUs;
      if (restoredUs === undefined || !heldOrders.test(request.type) || answer.type === "refused") return;
      const waitUs = Math.min(to.config.staleAfterUs ?? 3 * to.config.tier1Us, 300_000_000);
      const hasPeers = to.status()?.bolts.some(({ id, marks }) => id !== to.id && !marks.includes("fenced")) === true;
      // Its clock may run fast.
      if (hasPeers && scene.world.loop.nowUs - restoredUs < waitUs / 2)
        scene.fail("P2", to, `was restored, and accepts ${request.type} before it has heard any peer`);
    },
  };
}
