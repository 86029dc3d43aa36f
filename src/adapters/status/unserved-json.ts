/** The machines of the whole fleet by a status, each counted once. */
import type { BoltJson, StatusJson } from "./status-json.ts";
import { totalOf, type Counters } from "./bolt-state.ts";

export type FleetPart = Pick<BoltJson, "name" | "counters">;

/**
 * The parts of the fleet that health checks judge. The last heartbeat of a dead bolt still counts the
 * machines that others have adopted, so its unserved machines stand in its place, as do those of former members.
 * A moving machine counts once it is overdue; until then it is no cause for alarm.
 */
export function fleetParts({ bolts, unserved = [], overdue }: StatusJson): readonly FleetPart[] {
  const moving =
    overdue === undefined ? [] : [{ name: "a new bolt, where they have yet to check in", counters: overdue }];
  return [...bolts.filter((bolt) => !isGone(bolt)), ...unserved, ...moving];
}

/** By the key of each bolt, also of a former one, what a list of its envoys has: served, moving and unserved (QU-120). */
export function listedByBolt({ bolts, unserved = [], arriving = [] }: StatusJson): ReadonlyMap<string, FleetPart> {
  const listed = new Map<string, FleetPart>(bolts.flatMap((bolt) => (isGone(bolt) ? [] : [[bolt.id, bolt] as const])));
  for (const part of [...unserved, ...arriving])
    listed.set(part.bolt, { name: part.name, counters: totalOf([part, listed.get(part.bolt) ?? []].flat()) });
  return listed;
}

/** What a list of all envoys has. A server of an earlier release tells only of the overdue ones among those that move. */
export function listedTotal(status: StatusJson): Counters {
  return totalOf(status.arriving === undefined ? fleetParts(status) : [...listedByBolt(status).values()]);
}

function isGone({ marks, linkUp }: BoltJson): boolean {
  return marks.includes("fenced") && linkUp === false;
}
