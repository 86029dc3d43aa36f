/**
 * A search by hostname also finds what is left of an envoy from before its rename: its row in the last fleet of a bolt
 * that is silent or dead, or a record at a bolt that it has left. An order for that hostname must not reach the envoy.
 */
import type { FleetKey, FleetRow } from "../fleet-model/fleet-row.ts";
import { FleetTree, movedRowsOf } from "../fleet-model/fleet-tree.ts";
import { compareHeights } from "../fleet-model/placement.ts";
import type { BoltId, EnvoyId } from "../kernel/id.ts";
import type { Member } from "../roster/view.ts";
import type { World } from "./context.ts";

type Placed = FleetKey & Pick<FleetRow, "fence" | "generation">;

/**
 * The highest row of an envoy that has moved or was renamed, in the fleets of these bolts. It has the hostname under
 * which to look the envoy up. Each fleet that has changed is indexed anew, so this is not for check-ins.
 */
export function latestRow(envoy: EnvoyId, bolts: readonly Member[], world: World): FleetRow | undefined {
  const rows = bolts.flatMap(({ id }) => movedRowsOf(world.fleetOf(id) ?? FleetTree.empty).get(envoy) ?? []);
  return rows.sort(compareHeights).at(-1);
}

/**
 * Whether `text` is the hostname of this row or record, and a fleet or a move has the envoy under another one by a
 * higher placement.
 */
export function isFormerName(text: string, found: Placed, world: World): boolean {
  const { envoy, hostname } = found;
  if (hostname !== text.toLowerCase()) return false;
  const rows = [world.moving.listedRow(envoy), latestRow(envoy, world.roster.view().admitted, world)];
  return rows.some((row) => row !== undefined && row.hostname !== hostname && compareHeights(row, found) > 0);
}

/** The same for a row in the fleet of that bolt. One that can be reached takes such rows out itself. */
export function isFormerRow(text: string, row: Placed, bolt: BoltId, world: World): boolean {
  return bolt !== world.self && !world.links.has(bolt) && isFormerName(text, row, world);
}
