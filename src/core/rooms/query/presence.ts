/** The software of agents and their last check-ins, for answers: from this bolt's own envoys, or from an agent table. */
import { entryOf } from "../../fleet-model/agent-table.ts";
import type { Software } from "../../fleet-model/agent.ts";
import type { FleetRow } from "../../fleet-model/fleet-row.ts";
import type { BoltId, EnvoyId } from "../../kernel/id.ts";
import type { EnvoyDetail, EnvoyPage } from "../../protocol/envoys.ts";
import type { World } from "../context.ts";
import { isTableCurrent } from "./agent-tables.ts";
import type { QueryRoom } from "./state.ts";

/** What is known here of an envoy in the fleet of that bolt. */
export function detailOf(room: QueryRoom, bolt: BoltId, row: FleetRow, world: World): Omit<EnvoyDetail, "row"> {
  if (bolt === world.self) return room.ownFleet.detailOf(row.envoy, world);
  const held = room.tables.get(bolt);
  const proof = room.replicas.get(bolt)?.proof.message;
  // An envoy that is on its way to that bolt may have an entry from an earlier stay.
  const entry = held && room.moving.reportOf(row, bolt) === undefined ? entryOf(held.table, row.envoy) : undefined;
  if (entry === undefined || entry.seenMs === 0) return { token: null, seenMs: null, agent: entry?.agent };
  const { agent, seenMs, withinMs } = entry;
  const isOnline = row.reachability === "online";
  if (withinMs === 0 && (!isOnline || isTableCurrent(room, bolt))) return { token: null, seenMs, agent };
  // The beacon says that the envoy was online then, so its bolt had heard it within the time that it allows.
  const isVouched = isOnline && withinMs > 0 && proof !== undefined && proof.incarnation === held?.incarnation;
  return { token: null, seenMs: Math.max(seenMs, isVouched ? proof.wallMs - withinMs : 0), agent, isRoughlySeen: true };
}

/** The same for the rows of a page. */
export function presenceOf(
  room: QueryRoom,
  bolt: BoltId,
  rows: readonly FleetRow[],
  world: World,
): Pick<EnvoyPage, "agents" | "seen"> {
  const agents = new Map<EnvoyId, Software>();
  const seen = new Map<EnvoyId, number>();
  for (const row of rows) {
    const { agent, seenMs } = detailOf(room, bolt, row, world);
    if (agent !== undefined) agents.set(row.envoy, agent);
    if (seenMs !== null && seenMs > 0) seen.set(row.envoy, Math.round(seenMs));
  }
  return { agents: agents.size === 0 ? undefined : agents, seen: seen.size === 0 ? undefined : seen };
}
