/**
 * What a rollout does when an ephemeral machine signs off or is forgotten. An autoscaler stops exactly the machines that a
 * version has broken, so a machine stays on record until it has baked and signed off, or its loss is excused (losses.ts).
 */
import type { EnvoyId } from "../../../kernel/id.ts";
import { cover } from "../../../kernel/coverage.ts";
import type { PolicyWorld } from "../world.ts";
import { dropWatch } from "./disk.ts";
import { rolloutIn, sceneOf, type Scene } from "./rollout.ts";
import { roundSoon } from "./round.ts";
import type { RolloutsRoom } from "./state.ts";
import { isUnprovedCanary } from "./substitutes.ts";
import { becomeLost, leaveWell } from "./transitions.ts";
import { failureOf, isHealthy, troubleOf } from "./watch-state.ts";
import { isExcused, isExempt, isInRole } from "./watch.ts";

export function isSuspect(room: RolloutsRoom, envoy: EnvoyId, world: PolicyWorld): boolean {
  const watch = room.state.watches.get(envoy);
  const scene = sceneOf(room, world);
  if (watch === undefined) return scene !== null && awaitsSubstitute(scene, envoy);
  if (watch.phase.is === "lost") return false;
  // Just after a start the candidate may not be served yet.
  if (scene === null) return room.state.progress?.hasLeftovers !== true;
  return scene.rollout.isLoading || (watch.wave !== null && !isExempt(watch) && !isExcused(watch, scene));
}

/** Only the record of a canary that has gone without the version tells this bolt to find it a substitute. */
function awaitsSubstitute(scene: Scene, envoy: EnvoyId): boolean {
  const waiter = scene.room.state.waiters.get(envoy);
  return waiter !== undefined && isUnprovedCanary(scene, waiter.hostname) && scene.rollout.hasBudgets;
}

export function onSignedOff(room: RolloutsRoom, envoy: EnvoyId, world: PolicyWorld): void {
  const { state } = room;
  const watch = state.watches.get(envoy);
  if (watch === undefined) return;
  const { hasRunWell, hasBaked, isInDoubt } = watch.past;
  const isWell =
    isHealthy(watch) || (troubleOf(watch) === null && failureOf(watch) === null && hasRunWell && !isInDoubt);
  if (isWell) leaveWell(state, watch);
  if (isWell && !hasBaked) cover("a machine signed off during its bake");
  else if (isWell && isInRole(watch, rolloutIn(world))) becomeLost(state, watch);
  else if (isWell) dropWatch(state, watch);
  roundSoon(state, world);
}

/** Only a ban deletes a suspect machine. That one counts as removed (tally.ts). */
export function onForgotten(room: RolloutsRoom, envoys: readonly EnvoyId[], world: PolicyWorld): void {
  const { state } = room;
  for (const envoy of envoys) {
    state.oldAgents.delete(envoy);
    const watch = state.watches.get(envoy);
    if (watch === undefined || isInRole(watch, rolloutIn(world)) || isSuspect(room, envoy, world)) continue;
    dropWatch(state, watch);
    roundSoon(state, world);
  }
}
