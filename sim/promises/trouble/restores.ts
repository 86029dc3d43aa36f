/**
 * The judge of servers that were told of their restore. Until one hears a peer, or its operator deals with the loss, the
 * check `restore` warns (P10), also after a restart. Until the deadline it takes no ordinary order that writes a row (P2).
 */
import { problemsOf } from "../../../src/adapters/status/finding.ts";
import { checksOf } from "../../world/doctor.ts";
import type { SimProcess } from "../../world/process.ts";
import { isDryRun } from "../history.ts";
import type { Judge, Scene } from "../judge.ts";
import type { EnvoyId } from "../../../src/core/kernel/id.ts";

const endingOrders = /^(?:restore-accept|config-publish|config-rollback|rollout-abort)$/u;
const heldOrders = /^(?:pin|invite|leave)$/u;

/** Whether the server's disk has this machine only from the fleet that its peers remembered, and so without a signature. */
export function hasGotBack({ build, disk }: SimProcess, envoy: EnvoyId): boolean {
  const entry =
    build.release !== "current" ? undefined : disk.saved().envoys.find(({ record }) => record.envoy === envoy);
  return (
    entry?.record.state.type === "granted" &&
    entry.record.state.how === "enrolled" &&
    entry.record.token === null &&
    entry.assignment === null
  );
}

export function restores(scene: Scene): Judge {
  /** The servers that can have learned nothing since, with the moment of the restore and their disk's count of them. */
  const open = new Map<SimProcess, { readonly atUs: number; readonly count: number }>();
  return {
    onInput(server, input) {
      if (input.type === "link" || input.type === "message" || input.type === "copy") open.delete(server);
      if (input.type !== "start") return;
      const rewind = scene.history.rewinds.findLast((one) => one.server === server);
      if (rewind === undefined) return;
      if (server.build.release !== "current") rewind.isTold = false;
      else if (input.boot.restored !== undefined && rewind.isTold === undefined) {
        rewind.isTold = true;
        open.set(server, { atUs: rewind.atUs, count: server.disk.restores });
      }
      if (rewind.isTold !== true || open.get(server)?.count !== server.disk.restores) open.delete(server);
      if (!open.has(server) || /^(?:removed|left)$/u.test(server.status()?.phase ?? "left")) return;
      if (!problemsOf(checksOf(server)).some(({ check }) => check === "restore"))
        scene.fail("P10", server, "was restored, and the check restore is ok");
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
