/**
 * A search by hostname also finds what is left of an envoy from before its rename: its row in the last fleet of a bolt
 * that is silent or dead, or a record at a bolt that it has left. An order for that hostname must not reach the envoy.
 */
import type { FleetKey, FleetRow } from "../../fleet-model/fleet-row.ts";
import { compareHeights } from "../../fleet-model/placement.ts";
import type { BoltId } from "../../kernel/id.ts";
import type { FleetWorld } from "./world.ts";

type Placed = FleetKey & Pick<FleetRow, "fence" | "generation">;

/**
 * Whether `text` is the hostname of this row or record, and a fleet or a move has the envoy under another one by a
 * higher placement.
 */
export function isFormerName(text: string, found: Placed, world: FleetWorld): boolean {
  const { envoy, hostname } = found;
  if (hostname !== text.toLowerCase()) return false;
  const row = world.machines.rowOf(envoy)?.row;
  return row !== undefined && row.hostname !== hostname && compareHeights(row, found) > 0;
}

/** The same for a row in the fleet of that bolt. One that can be reached takes such rows out itself. */
export function isFormerRow(text: string, row: Placed, bolt: BoltId, world: FleetWorld): boolean {
  return bolt !== world.self && !world.links.has(bolt) && isFormerName(text, row, world);
}
