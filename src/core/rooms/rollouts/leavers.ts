/**
 * What a rollout makes of ephemeral machines that go. An autoscaler stops exactly the machines that a version has broken,
 * so only a healthy one stops counting when it signs off. Any other is silent, and is kept until the rollout ends,
 * unless the turnover of its group explains it (turnover.ts).
 */
import type { EnvoyId } from "../../kernel/id.ts";
import { cover } from "../../kernel/coverage.ts";
import type { World } from "../context.ts";
import { dropWatch } from "./disk.ts";
import { sceneOf } from "./rollout.ts";
import { roundSoon } from "./round.ts";
import type { RolloutsRoom } from "./state.ts";
import { leaveWell } from "./transitions.ts";
import { countLeaver } from "./turnover.ts";
import { isHealthy, troubleOf } from "./watch-state.ts";
import { isExcused, isExempt } from "./watch.ts";

export function isSuspect(room: RolloutsRoom, envoy: EnvoyId, world: World): boolean {
  const watch = room.state.watches.get(envoy);
  if (watch === undefined) return false;
  const scene = sceneOf(room, world);
  // Just after a start the candidate may not be served yet.
  if (scene === null) return room.state.progress?.hasLeftovers !== true;
  return scene.rollout.isLoading || (watch.wave !== null && !isExempt(watch) && !isExcused(watch, scene));
}

export function onSignedOff(room: RolloutsRoom, envoy: EnvoyId, world: World): void {
  const { state } = room;
  const watch = state.watches.get(envoy);
  const waiter = state.waiters.get(envoy);
  if (watch === undefined && waiter !== undefined) countLeaver(state, waiter.hostname, "untouched");
  if (watch === undefined) return;
  const { hasRunWell, hasBaked, isInDoubt } = watch.past;
  const isWell = troubleOf(watch) === null && hasRunWell && !isInDoubt;
  if (isHealthy(watch) || (isWell && hasBaked)) {
    if (watch.wave !== null) countLeaver(state, watch.hostname, "baked");
    dropWatch(state, watch);
  } else if (isWell) {
    cover("a machine signed off during its bake");
    leaveWell(state, watch);
  }
  roundSoon(state, world);
}

/** Only a ban deletes a suspect machine. That one counts as removed (tally.ts). */
export function onForgotten(room: RolloutsRoom, envoys: readonly EnvoyId[], world: World): void {
  const { state } = room;
  for (const envoy of envoys) {
    state.oldAgents.delete(envoy);
    const watch = state.watches.get(envoy);
    if (watch === undefined || isSuspect(room, envoy, world)) continue;
    dropWatch(state, watch);
    roundSoon(state, world);
  }
}
