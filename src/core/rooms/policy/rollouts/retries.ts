/**
 * Has machines that refuse the candidate try it again (WV-123). An agent does so after a push, as for an operator. A first
 * revert may be granted a retry (suspects.ts), since an outage of the bolts or of a shared database causes one too. And
 * a resume orders one, in place of excusing the machine.
 */
import type { RolloutMachine } from "../../../fleet-model/rollout.ts";
import { refusalId } from "../../../fleet-model/run.ts";
import { cover } from "../../../kernel/coverage.ts";
import { canGive } from "./offer.ts";
import type { Scene } from "./rollout.ts";
import type { RolloutsContext } from "./state.ts";
import { hasFailureLasted, onRefusing } from "./suspects.ts";
import { awaitRetry, orderRetry, pushRetry, spendRetry } from "./transitions.ts";
import { refusalOf, type Watch } from "./watch-state.ts";
import { areOldFailures, isExcused, isExempt } from "./watch.ts";

/** The share of the refusing machines that try again at once, in case the version is to blame. */
const retriedAtOnce = 0.1;

/** Judges a refusing machine by its record. A failure that goes on without the candidate may be harm without an undo. */
export function judgeRefusing(scene: Scene, watch: Watch, machine: RolloutMachine): void {
  const { room, orders, world } = scene;
  if (isExcused(watch, scene) && !machine.isOffline && !world.pauses().isHeld(watch.envoy)) {
    cover("a resume had a machine try a version again");
    orderRetry(room.state, watch, orders.excused.get(watch.envoy) ?? 0);
  }
  const isFailingOn = refusalOf(watch)?.retry === "granted" && !isPushed(watch) && !isReady(scene, watch);
  awaitRetry(room.state, watch, isFailingOn, world.now);
  if (hasFailureLasted(watch, scene)) spendRetry(room.state, watch);
  onRefusing(scene, watch);
}

function isPushed(watch: Watch): boolean {
  return refusalOf(watch)?.isPushed === true;
}

/** An agent heeds a push only once it has reported its refusal. Without an order, it also has to be well on the base. */
function isReady({ room }: Scene, watch: Watch): boolean {
  const failed = room.machines.failedResources(watch.envoy) ?? [];
  const others = failed.filter((id) => id !== refusalId);
  if (others.length === failed.length) return false;
  return refusalOf(watch)?.retry === "ordered" || isExempt(watch) || areOldFailures(others, watch);
}

/** A pause, or a halt for silence, does not stop retries: only they can end it. */
export function pushRetries(scene: Scene, awaited: readonly Watch[], ctx: RolloutsContext): void {
  const { room, orders, world } = scene;
  const isHalted = room.state.isActing || orders.halts.some(({ act }) => act.why !== "silent");
  const isOnline = ({ envoy }: Watch): boolean => room.machines.get(envoy)?.isOffline === false;
  const refusing = awaited.filter((watch) => refusalOf(watch) !== null && isOnline(watch));
  if (refusing.length === 0 || isHalted || !canGive(world) || world.restore.isBehind()) return;
  const pauses = world.pauses();
  const free = Math.ceil(retriedAtOnce * refusing.length) - refusing.filter(isPushed).length;
  const due = refusing
    .filter((watch) => !isPushed(watch) && !pauses.isPaused(watch) && isReady(scene, watch))
    .slice(0, Math.max(0, free));
  if (due.length === 0) return;
  cover("a bolt had a machine try a version again");
  for (const watch of due) pushRetry(room.state, watch);
  ctx.emit({ type: "retry", envoys: due.map(({ envoy }) => envoy) });
}
