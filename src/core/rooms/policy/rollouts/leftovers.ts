/**
 * A machine that an unfinished version has cut off does not hear of the abort. Its watch is a "leftover": it is kept
 * until the machine shows the live catalog. Otherwise a later rollout of the same change would take the machine for
 * switched off, and pass its wave.
 */
import { after, ofMs } from "../../../kernel/time.ts";
import type { PolicyEvent } from "../events.ts";
import type { PolicyWorld } from "../world.ts";
import { dropAllWatches, dropWatch } from "./disk.ts";
import type { RolloutsRoom, RolloutsState } from "./state.ts";
import { beginAttempt } from "./transitions.ts";

/** Thousands of machines may return at once after an abort, so their pages are written together. */
const saveDelay = ofMs(5_000);

/** Drops all other watches at the end of a rollout. */
export function keepLeftovers({ state, machines }: RolloutsRoom, { policy }: PolicyWorld): void {
  const kept = [...state.watches.values()].filter(
    ({ envoy, hostname, given, phase }) =>
      phase.is !== "healthy" &&
      phase.is !== "lost" &&
      machines.get(envoy) !== undefined &&
      given !== policy?.fingerprintFor(hostname),
  );
  dropAllWatches(state, state.progress === null ? [] : kept);
  if (kept.length === 0 || state.progress === null) return;
  state.progress.hasLeftovers = true;
  state.isProgressDirty = true;
}

export function onLeftoverHeard(
  state: RolloutsState,
  { envoy, shown, given }: Extract<PolicyEvent, { type: "heard" }>,
  { now, policy }: PolicyWorld,
): void {
  const watch = state.watches.get(envoy);
  if (watch === undefined) return;
  const isBack = shown === policy?.fingerprintFor(watch.hostname);
  if (!isBack && shown === watch.shown && given === watch.given) return;
  if (isBack) dropWatch(state, watch);
  else beginAttempt(state, watch, given, shown);
  if (state.watches.size === 0) dropAllWatches(state);
  state.roundAt ??= after(now, saveDelay);
}

/** Drops the leftovers of machines that have left this bolt. Those were heard by another one, or are forgotten. */
export function pruneLeftovers({ state, machines }: RolloutsRoom): void {
  if (state.progress?.hasLeftovers !== true) return;
  for (const watch of state.watches.values()) if (machines.get(watch.envoy) === undefined) dropWatch(state, watch);
}

/** Called when a rollout begins. */
export function inheritLeftovers(room: RolloutsRoom): void {
  const { state } = room;
  if (state.progress?.hasLeftovers !== true) return;
  pruneLeftovers(room);
  delete state.progress.hasLeftovers;
  state.isProgressDirty = true;
}
