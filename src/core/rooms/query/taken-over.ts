/**
 * Finds the envoys that other bolts have taken over from an unreachable one. Its last known fleet still lists them, so
 * every count and list must leave them out there (QU-2). A live bolt reports such changes itself.
 */
import { FleetTree } from "../../fleet-model/fleet-tree.ts";
import type { BoltId, EnvoyId } from "../../kernel/id.ts";
import { isLost } from "../../roster/view.ts";
import type { World } from "../context.ts";
import { whyGone } from "../gone-bolts.ts";
import { compareByPlacement, type SourcedRow } from "./merging.ts";
import { heldFleets } from "./replicas.ts";
import type { PendingQuery, QueryRoom } from "./state.ts";
import { noLongerWaiting } from "./unserved/unserved.ts";
import type { Fleets } from "./unserved/waiting-rows.ts";

const noEnvoys: ReadonlySet<EnvoyId> = new Set();

/**
 * The envoys that a query leaves out of the fleet of a fenced or former bolt, because they are served elsewhere or were
 * removed. Empty for any other bolt, since it takes such envoys out of its fleet itself.
 */
export function takenOverEnvoys(
  room: QueryRoom,
  { versions }: PendingQuery,
  bolt: BoltId,
  world: World,
): ReadonlySet<EnvoyId> {
  if (bolt === world.self || !isLost(world.roster.view(), bolt)) return noEnvoys;
  const fleets = heldFleets(room, versions, world);
  if (whyGone(bolt, world) === null) return new Set(takenOverFrom([bolt], fleets).get(bolt)?.keys());
  // A version that is not held here takes no envoy over. Its bolt is asked, and the merge drops the lower rows.
  const named = [...versions].flatMap(([one, at]) =>
    at === null ? [] : [[one, fleets.get(one) ?? FleetTree.empty] as const],
  );
  return noLongerWaiting(room, bolt, world, {
    fleets: new Map(named),
    hasMoves: (versions.get(bolt) ?? null) === null,
  });
}

/** For each silent bolt, maps the envoys that another bolt has with a higher placement to that other bolt. */
export function takenOverFrom(
  silent: Iterable<BoltId>,
  fleets: Fleets,
): ReadonlyMap<BoltId, ReadonlyMap<EnvoyId, BoltId>> {
  const bolts = [...silent];
  const highest = highestTakenOver(bolts, fleets);
  return new Map(bolts.map((bolt) => [bolt, takenOverFromOne(bolt, fleets, highest)] as const));
}

/** For each envoy of these bolts, its row with the highest placement in any fleet; null if it has never moved. */
function highestTakenOver(bolts: readonly BoltId[], fleets: Fleets): ReadonlyMap<EnvoyId, SourcedRow | null> {
  const highest = new Map<EnvoyId, SourcedRow | null>();
  for (const bolt of bolts) {
    for (const { rows } of chunksOf(bolt, fleets)) for (const row of rows) highest.set(row.envoy, null);
  }
  for (const [bolt, { chunks }] of fleets) {
    for (const chunk of chunks) {
      for (const row of chunk.moved()) {
        const best = highest.get(row.envoy);
        if (best === null || (best !== undefined && compareByPlacement({ row, bolt }, best) > 0)) {
          highest.set(row.envoy, { row, bolt });
        }
      }
    }
  }
  return highest;
}

function takenOverFromOne(
  bolt: BoltId,
  fleets: Fleets,
  highest: ReadonlyMap<EnvoyId, SourcedRow | null>,
): ReadonlyMap<EnvoyId, BoltId> {
  const takenOver = new Map<EnvoyId, BoltId>();
  for (const { rows } of chunksOf(bolt, fleets)) {
    for (const row of rows) {
      const best = highest.get(row.envoy) ?? null;
      if (best !== null && compareByPlacement(best, { row, bolt }) > 0) takenOver.set(row.envoy, best.bolt);
    }
  }
  return takenOver;
}

function chunksOf(bolt: BoltId, fleets: Fleets): FleetTree["chunks"] {
  return (fleets.get(bolt) ?? FleetTree.empty).chunks;
}

/** The number of taken over envoys by their new bolt. */
export function countByBolt(takenOver: ReadonlyMap<EnvoyId, BoltId>): ReadonlyMap<BoltId, number> {
  const counts = new Map<BoltId, number>();
  for (const bolt of takenOver.values()) counts.set(bolt, (counts.get(bolt) ?? 0) + 1);
  return counts;
}
