/** The machines of the whole fleet by a status, each counted once. */
import type { BoltJson, StatusJson } from "./status-json.ts";

export type FleetPart = Pick<BoltJson, "name" | "counters">;

/**
 * The parts whose counters add up to what a list of all envoys has. The last heartbeat of a dead bolt still counts the
 * machines that others have adopted, so its unserved machines stand in its place, as do those of former members.
 * A moving machine counts once it is overdue; until then a heartbeat of its source may still have it.
 */
export function fleetParts({ bolts, unserved = [], overdue }: StatusJson): readonly FleetPart[] {
  const isGone = (bolt: BoltJson): boolean => bolt.marks.includes("fenced") && bolt.linkUp === false;
  const moving =
    overdue === undefined ? [] : [{ name: "a new bolt, where they have yet to check in", counters: overdue }];
  return [...bolts.filter((bolt) => !isGone(bolt)), ...unserved, ...moving];
}
