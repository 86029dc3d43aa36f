/** The machines of the whole fleet by a status, each counted once. */
import type { BoltJson, StatusJson } from "./status-json.ts";
import { totalOf, type Counters } from "./bolt-state.ts";

export type FleetPart = Pick<BoltJson, "name" | "counters">;

/**
 * The parts of the fleet that health checks judge. The last heartbeat of a dead bolt still counts the
 * machines that others have adopted, so its unserved machines stand in its place, as do those of former members.
 */
export function fleetParts(status: StatusJson): readonly FleetPart[] {
  return [...servingBolts(status), ...(status.unserved ?? [])];
}

/** By the key of each bolt, also of a former one, what a list of its envoys has: served, moving and unserved (QU-120). */
export function listedByBolt(status: StatusJson): ReadonlyMap<string, FleetPart> {
  const listed = new Map<string, FleetPart>(servingBolts(status).map((bolt) => [bolt.id, bolt]));
  for (const part of status.unserved ?? [])
    listed.set(part.bolt, { name: part.name, counters: totalOf([part, listed.get(part.bolt) ?? []].flat()) });
  return listed;
}

/** What a list of all envoys has. */
export function listedTotal(status: StatusJson): Counters {
  return totalOf([...listedByBolt(status).values()]);
}

/** The members that are not dead, each without the machines that are known to have left it. */
export function servingBolts({ bolts, recounted = {} }: StatusJson): readonly BoltJson[] {
  return bolts
    .filter(({ marks, linkUp }) => !marks.includes("fenced") || linkUp !== false)
    .map((bolt) => ({ ...bolt, counters: recounted[bolt.id] ?? bolt.counters }));
}
