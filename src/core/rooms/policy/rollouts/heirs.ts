/**
 * A drained bolt may be switched off while it still answers for machines that it gave the candidate (tally.ts). The bolt
 * to which such a machine was handed is its heir: it watches the machine, so that a silence halts the rollout all the
 * same. Once the heirs have judged all of them, the drained bolt has "stood down", and has no part in the rollout.
 */
import { isServedRow } from "../../../fleet-model/fleet-row.ts";
import { cover } from "../../../kernel/coverage.ts";
import type { BoltId, EnvoyId } from "../../../kernel/id.ts";
import { shortKey } from "../../../roster/rollout-rows.ts";
import { isAwayAndVacant } from "../../who-counts.ts";
import { addWatch } from "./disk.ts";
import { allBolts, progressOf, progressOfAll } from "./gate.ts";
import { putInWave } from "./marks.ts";
import type { Scene } from "./rollout.ts";
import { waveOfWatch } from "./watch.ts";

/** Takes over the machines of the bolts that are away, and notes which of those bolts have stood down. */
export function followAwayBolts(scene: Scene): void {
  const { state } = scene.room;
  const stoodDown = new Map<BoltId, number>();
  for (const bolt of allBolts(scene).filter((one) => isAwayAndVacant(one, scene.world))) {
    const number = state.reports.get(bolt)?.report.number ?? 0;
    // A verdict on a report stays, also when a machine that was judged is switched off later.
    if (state.stoodDown.get(bolt) === number || isAccountedFor(scene, bolt)) stoodDown.set(bolt, number);
    else for (const envoy of progressOf(scene, bolt)?.asked ?? []) inherit(scene, envoy);
  }
  state.stoodDown = stoodDown;
}

/** Whether each machine in the last report of a bolt is through its bake, or is the business of another bolt. */
function isAccountedFor(scene: Scene, bolt: BoltId): boolean {
  const { asked = [], waves = [] } = progressOf(scene, bolt) ?? {};
  const open = waves.reduce((sum, { given, healthy, failingBefore }) => sum + given - healthy - failingBefore, 0);
  const judged = new Set(progressOfAll(scene, allBolts(scene)).flatMap((one) => one.judged));
  return open <= asked.length && asked.every((envoy) => judged.has(shortKey(envoy)) || listedAt(scene, envoy) === null);
}

/** Null for a machine that was removed, or that a resume has excused. */
function listedAt({ orders, world }: Scene, envoy: EnvoyId): ReturnType<Scene["world"]["machines"]["rowOf"]> | null {
  const listed = world.machines.rowOf(envoy);
  return listed === undefined || !isServedRow(listed.row) || orders.excused.has(envoy) ? null : listed;
}

function inherit(scene: Scene, envoy: EnvoyId): void {
  const { room, rollout, world } = scene;
  const listed = room.state.watches.has(envoy) || room.machines.get(envoy) ? null : listedAt(scene, envoy);
  if (listed?.bolt !== world.self) return;
  cover("a bolt took over the watch of one that is drained and off");
  const { hostname, fingerprint: shown } = listed.row;
  const given = rollout.wanted(hostname);
  const watch = addWatch(room.state, { envoy, hostname, given, shown, before: "well", isHealthy: false });
  putInWave(watch, waveOfWatch(rollout, watch));
}
