/** What a watch says of its machine: whether it is judged, by what, and whether its wave waits. Nothing here changes state. */
import type { RolloutMachine } from "../../../fleet-model/rollout.ts";
import { wholeRun } from "../../../fleet-model/run-series.ts";
import { isFailing, unsavedId, type Health } from "../../../fleet-model/run.ts";
import type { Rollout, Scene } from "./rollout.ts";
import { isAway, isHealthy, refusalOf, troubleOf, type Baseline, type Watch } from "./watch-state.ts";

/** So many runs in a row with changes make a machine `drifting`. */
export const driftingAfter = 2;
/** The characters of the ids in a baseline, since a page of watches is written whole. */
const baselineMax = 2_000;

/** The wave in which a watched machine is judged: by its catalog, whichever unfinished version brought it (WV-107). */
export function waveOfWatch(rollout: Rollout, { hostname, given, shown, standsFor }: Watch): number | null {
  const wanted = rollout.wanted(hostname);
  return rollout.changes(hostname) && (given === wanted || shown === wanted)
    ? rollout.waveOf(standsFor ?? hostname)
    : null;
}

/** Whether a machine counts in a role. Its watch then outlasts its record, up to the end of the rollout. */
export function isInRole({ role, wave }: Watch, rollout: Rollout | null): boolean {
  return role !== null && wave !== null && rollout?.hasBudgets === true;
}

/** The baseline of a machine whose run of the base has failed in these resources; null if they cannot serve as one. */
export function baselineFrom(failed: readonly string[] | null, { changedInRow }: Health): Baseline | null {
  if (failed === null || failed.length === 0 || failed.includes(wholeRun)) return null;
  return failed.join().length > baselineMax ? null : { failed, isDrifting: changedInRow >= driftingAfter };
}

/** Whether a machine was failing before, and this bolt cannot tell a new failure from that. Nobody waits for it (WV-108). */
export function isExempt(watch: Pick<Watch, "before" | "baseline">): boolean {
  return watch.before === "failing" && (watch.baseline === null || hadFullDisk(watch));
}

/** Any change may fail on such a machine, and a `health` resource with it. So not even its refusal counts. */
export function hadFullDisk({ baseline }: Pick<Watch, "baseline">): boolean {
  return baseline?.failed.includes(unsavedId) === true;
}

/** Whether all these resources failed on the base too. */
export function areOldFailures(failed: readonly string[], { baseline }: Watch): boolean {
  return failed.every((id) => baseline?.failed.includes(id) === true);
}

/** Whether a machine's last run has a failure that it is not known to have had on the base. */
export function failsAnew(
  { envoy, health }: RolloutMachine,
  watch: Watch | undefined,
  { room }: Pick<Scene, "room">,
): boolean {
  if (!isFailing(health.status)) return false;
  if (watch === undefined || watch.baseline === null) return true;
  const failed = room.machines.failedResources(envoy);
  return failed === null || !areOldFailures(failed, watch);
}

/** A resume excuses a machine (WV-110), unless it was used up for a retry. */
export function isExcused({ envoy, resumesUsed }: Watch, { orders }: Scene): boolean {
  return (orders.excused.get(envoy) ?? 0) > resumesUsed;
}

/** Whether a machine has yet to prove healthy. A troubled one is counted against the tolerance instead. */
export function isBaking(watch: Watch, scene: Scene): boolean {
  const isJudged = !isExempt(watch) && !isExcused(watch, scene);
  return !isHealthy(watch) && watch.phase.is !== "lost" && troubleOf(watch) === null && isJudged;
}

/**
 * Whether a machine keeps its wave from passing. In a large fleet some machine is always new, away or recovering, so a
 * wave that waited for those would never pass.
 */
export function isAwaited(watch: Watch, scene: Scene): boolean {
  if (isAway(watch)) return false;
  // WV-124: finished means delivered.
  if (refusalOf(watch) !== null) return troubleOf(watch) === null && !isExcused(watch, scene);
  const hasPassedOnce = scene.rollout.hasBudgets && watch.past.hasBaked;
  return isBaking(watch, scene) && !hasPassedOnce && !watch.isNewcomer;
}

/** Whether an earlier candidate has hurt a machine, which has not been healthy since. */
export function wasHurtEarlier({ hurtBy }: Watch, rollout: Rollout): boolean {
  return rollout.isSuccessor && hurtBy !== null && hurtBy !== rollout.key;
}
