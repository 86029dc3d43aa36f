/**
 * A successor of an unfinished version has its changes too, unless they were taken out. So the machines which that version
 * has hurt go first, and no other machine gets the successor until they are healthy (WV-125). Their bolt keeps the first
 * wave open meanwhile, and reports them as `baking` although nobody has asked for them.
 */
import type { RolloutMachine } from "../../../fleet-model/rollout.ts";
import { shortKey } from "../../../roster/rollout-rows.ts";
import type { RowId } from "../../../kernel/id.ts";
import { cover } from "../../../kernel/coverage.ts";
import { allBolts, awaitedBolts, heededBolts, progressOf, progressOfAll, wavesOverTolerance } from "./gate.ts";
import type { Scene } from "./rollout.ts";
import { hasSilenceBudget } from "./suspects.ts";
import { markHurt, markUnheard, putInWave } from "./marks.ts";
import { beginAttempt } from "./transitions.ts";
import type { Watch } from "./watch-state.ts";
import { failsAnew, isBaking, isExempt, wasHurtEarlier } from "./watch.ts";

/** Notes the machines that halt this candidate, and those of the first wave that are suspect for a failure. */
export function noteHurt(scene: Scene, troubled: readonly Watch[], suspects: readonly Watch[]): void {
  const over = troubled.length === 0 ? [] : wavesOverTolerance(scene);
  const hurt = [
    ...troubled.filter(({ wave }) => over.includes(wave ?? -1)),
    ...suspects.filter(({ wave }) => wave === 0),
  ];
  for (const watch of hurt) markHurt(scene.room.state, watch, scene.rollout.key);
}

/** Notes a machine that had yet to prove healthy on `replaced`. Its silence was not known at the next publish. */
export function noteUnheard({ room }: Scene, watch: Watch, replaced: RowId): void {
  const isUnproved = watch.wave !== null && (!watch.past.hasBaked || watch.hurtBy !== null);
  if (isUnproved && room.machines.get(watch.envoy)?.isOffline === false) markUnheard(watch, replaced);
}

/**
 * If such a machine goes offline, it counts as silent on the successor, although it never got that. As merely off, it would
 * let the change that has cut it off go on to other machines.
 */
export function inheritSilence(scene: Scene, watch: Watch): void {
  const { room, rollout, world } = scene;
  const { envoy, hostname, unheardOn } = watch;
  if (unheardOn === null || room.machines.get(envoy)?.isOffline !== true || isExempt(watch)) return;
  if (!rollout.isSuccessor || !rollout.changes(hostname) || world.pauses().isPaused(watch)) return;
  cover("a machine fell silent on a version that was replaced");
  beginAttempt(room.state, watch, rollout.wanted(hostname), watch.shown);
  putInWave(watch, rollout.waveOf(hostname));
  room.state.waiters.delete(envoy);
  if (!hasSilenceBudget(watch, scene)) markHurt(room.state, watch, unheardOn);
}

/** Whether a hurt machine gets the candidate ahead of all others. One of a later wave that has recovered has nothing to gain. */
export function goesFirst(scene: Scene, watch: Watch, machine: RolloutMachine): boolean {
  const { rollout } = scene;
  if (!wasHurtEarlier(watch, rollout)) return false;
  return rollout.waveOf(watch.hostname) === 0 || failsAnew(machine, watch, scene) || watch.harmedBy === watch.shown;
}

/** The hurt machines of this bolt that all others wait for. One that cannot try the candidate must not keep a fix back. */
export function hurtHere(scene: Scene): readonly Watch[] {
  const { room, rollout, world } = scene;
  const { state, machines } = room;
  if (!rollout.isSuccessor || state.progress?.passed !== 0) return [];
  const pauses = world.pauses();
  return [...state.watches.values()].filter((watch) => {
    const machine = wasHurtEarlier(watch, rollout) ? machines.get(watch.envoy) : undefined;
    if (machine?.isOffline !== false) return false;
    if (watch.wave !== null) return isBaking(watch, scene);
    return state.waiters.has(watch.envoy) && !pauses.isPaused(watch) && goesFirst(scene, watch, machine);
  });
}

/** The number of such machines at all bolts that have reported. */
export function hurtInFleet(scene: Scene): number {
  if (!scene.rollout.isSuccessor) return 0;
  const asked = new Set(progressOfAll(scene, allBolts(scene)).flatMap((one) => one.asked.map(shortKey)));
  const reports = progressOfAll(scene, heededBolts(scene)).filter(({ passed }) => passed === 0);
  return reports.flatMap(({ baking }) => baking).filter((key) => !asked.has(key)).length;
}

/** Whether the other machines of the first wave have to wait. A bolt that has not reported yet may have hurt ones. */
export function waitsForHurt(scene: Scene): boolean {
  if (!scene.rollout.isSuccessor || (scene.room.state.progress?.passedMs.length ?? 0) > 0) return false;
  const heeded = new Set(heededBolts(scene));
  const isUnheard = awaitedBolts(scene).some((bolt) => heeded.has(bolt) && progressOf(scene, bolt) === undefined);
  return isUnheard || hurtInFleet(scene) > 0;
}
