/** The software of agents and their last check-ins, for answers: from this bolt's own envoys, or from an agent table. */
import { entryOf, type MoveMark } from "../../../fleet-model/agent-table.ts";
import type { Software } from "../../../fleet-model/agent.ts";
import type { FleetRow } from "../../../fleet-model/fleet-row.ts";
import type { BoltId, EnvoyId } from "../../../kernel/id.ts";
import type { EnvoyDetail, EnvoyPage } from "../../../protocol/envoys.ts";
import type { World } from "../../context.ts";
import { isTableCurrent } from "./agent-tables.ts";
import type { QueryRoom } from "./state.ts";

/** What is known here of an envoy in the fleet of that bolt. */
export function detailOf(room: QueryRoom, bolt: BoltId, row: FleetRow, world: World): Omit<EnvoyDetail, "row"> {
  if (bolt === world.self) return room.ownFleet.detailOf(row.envoy, world);
  const held = room.tables.get(bolt);
  const proof = room.replicas.get(bolt)?.proof.message;
  const { agent, seenMs = 0, withinMs = 0, move } = (held && entryOf(held.table, row.envoy)) ?? {};
  if (seenMs === 0) return { token: null, seenMs: null, agent, move };
  const isOnline = row.reachability === "online";
  if (withinMs === 0 && (!isOnline || isTableCurrent(room, bolt))) return { token: null, seenMs, agent, move };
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
): Pick<EnvoyPage, "agents" | "seen" | "moves"> {
  const agents = new Map<EnvoyId, Software>();
  const seen = new Map<EnvoyId, number>();
  const moves = new Map<EnvoyId, MoveMark>();
  for (const row of rows) {
    const { agent, seenMs, move } = detailOf(room, bolt, row, world);
    if (move !== undefined) moves.set(row.envoy, move);
    if (agent !== undefined) agents.set(row.envoy, agent);
    if (seenMs !== null && seenMs > 0) seen.set(row.envoy, Math.round(seenMs));
  }
  return { agents: agents.size === 0 ? undefined : agents, seen: seen.size === 0 ? undefined : seen, moves };
}
