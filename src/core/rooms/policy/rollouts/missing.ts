/**
 * Finds the machines of a gone bolt that keep a wave from passing (WV-106). Its last fleet names most of them. One that
 * enrolled after its last heartbeat shows only in the counts of its last report, or of the publish. Nothing here changes state.
 */
import type { FleetRow } from "../../../fleet-model/fleet-row.ts";
import type { FleetTree } from "../../../fleet-model/fleet-tree.ts";
import { isFailing } from "../../../fleet-model/run.ts";
import type { BoltId } from "../../../kernel/id.ts";
import type { Progress, ReportedWave } from "../../../protocol/rollout-reports.ts";
import { heededBolts, progressOf } from "./gate.ts";
import type { Rollout, Scene } from "./rollout.ts";

/** The machines of one wave that are known by name, and those of them that have run the candidate. */
interface Named {
  all: number;
  applied: number;
}

/**
 * The first wave with a machine that a gone bolt may have given the candidate, and that no other bolt has heard. One that
 * was off or failing without the candidate is not missed.
 */
export function lowestMissing(scene: Scene, bolt: BoltId): number {
  const { rollout, orders, world } = scene;
  const fleet = scene.room.reportedBy(bolt);
  if (fleet === null || world.machines.isFetching()) return 0;
  const unserved = world.machines.unservedAt(bolt);
  const pauses = world.pauses();
  const last = progressOf(scene, bolt);
  // Last fleets are kept for good, so all rows are read only where a baking machine has to be accounted for.
  const report = last?.waves.some((counts) => hasBaking(counts, rollout)) === true ? last : undefined;
  const named = rollout.plan.waves.map((): Named => ({ all: 0, applied: 0 }));
  let lowest = Infinity;
  for (const row of report === undefined ? (unserved?.rows() ?? []) : rowsCountedBy(scene, report, fleet)) {
    const { envoy, hostname, reachability, status, fingerprint } = row;
    if (!rollout.changes(hostname)) continue;
    const wave = rollout.waveOf(hostname);
    const isHeld = pauses.isHeld(envoy);
    const wasOut = (reachability === "offline" || isFailing(status)) && rollout.isOfBase(hostname, row);
    if (unserved?.get(row) !== undefined && !wasOut && !orders.excused.has(envoy) && !isHeld)
      lowest = Math.min(lowest, wave);
    const counts = named[wave];
    if (counts === undefined) continue;
    counts.all++;
    if (fingerprint === rollout.wanted(hostname) && !isHeld) counts.applied++;
  }
  if (report !== undefined) lowest = Math.min(lowest, lowestNameless(report, named, rollout));
  // Only a copy from before the publish can lack a machine that the publisher has counted.
  if (world.machines.copyTimeMs(bolt) >= rollout.version.wallMs) return lowest;
  const mayLack = last === undefined || countIn(last) - last.asked.length > changedIn(fleet, rollout);
  return mayLack ? Math.min(lowest, lowestShort(scene)) : lowest;
}

/** The machines that the candidate changes, by a report and by a fleet. */
function countIn({ waves, keeping }: Progress): number {
  return waves.reduce((sum, { given }) => sum + given, keeping);
}

function changedIn(fleet: FleetTree, rollout: Rollout): number {
  return Iterator.from(fleet.rows()).reduce((sum, { hostname }) => sum + Number(rollout.changes(hostname)), 0);
}

/**
 * The first wave that has fewer machines in all lists than the publisher counted. The gone bolt may have given the
 * candidate to the one that is lacking, and died before it could say so.
 */
function lowestShort({ rollout, world }: Scene): number {
  const lacking = [...rollout.version.stage.sizes];
  for (const { tree } of world.machines.fleets())
    for (const { hostname } of tree?.rows() ?? []) {
      const wave = rollout.changes(hostname) ? rollout.waveOf(hostname) : -1;
      if (lacking[wave] !== undefined) lacking[wave]--;
    }
  const lowest = lacking.findIndex((count) => count > 0);
  return lowest < 0 ? Infinity : lowest;
}

/** The last fleet of a bolt, and the machines that it still answered for after they had moved to a living bolt. */
function* rowsCountedBy(scene: Scene, report: Progress, fleet: FleetTree): Generator<FleetRow, void, undefined> {
  yield* fleet.rows();
  const asked = new Set(report.asked);
  for (const bolt of asked.size === 0 ? [] : heededBolts(scene))
    for (const chunk of scene.world.machines.at(bolt)?.chunks ?? [])
      for (const row of chunk.moved()) if (asked.delete(row.envoy) && fleet.get(row) === undefined) yield row;
}

/**
 * The first wave whose baking machines may include one that nobody knows by name. No healthy run can be matched to that
 * machine, so the wave waits until the bolt is back or is skipped. A report does not count its online waiters by wave, so
 * a machine too many among all of them may be in any wave.
 */
function lowestNameless(report: Progress, named: readonly Named[], rollout: Rollout): number {
  const hasMore = countIn(report) > named.reduce((sum, { all }) => sum + all, 0);
  const lowest = report.waves.findIndex((counts, wave) => {
    const { all = 0, applied = 0 } = named[wave] ?? {};
    const { given, off, paused = 0 } = counts;
    return hasBaking(counts, rollout) && given > applied && (hasMore || given + off + paused > all);
  });
  return lowest < 0 ? Infinity : lowest;
}

/** A suspect machine is counted as failed, and bakes all the same. */
function hasBaking(
  { given, healthy, failed, silent, failingBefore, troubled }: ReportedWave,
  rollout: Rollout,
): boolean {
  return given > healthy + (rollout.hasBudgets ? Math.min(failed, troubled) : failed) + silent + failingBefore;
}
