/**
 * Finds the machines that know no remaining bolt. Every member has the times that this takes (known-bolts.ts): the last
 * check-ins from agent tables, and the admissions from the roster.
 *
 * Ephemeral machines are left out, since one that stays away is most likely gone.
 */
import { entryKeyOf, entryOf, noAgents } from "../../../fleet-model/agent-table.ts";
import type { FleetRow } from "../../../fleet-model/fleet-row.ts";
import type { EnvoyId } from "../../../kernel/id.ts";
import { hasEphemeralForm } from "../../../pattern/ephemeral.ts";
import type { ListedFleet } from "../../../protocol/machines.ts";
import { strandedBy, type Remaining, type Sighting } from "../../fleet/known-bolts.ts";
import type { PolicyWorld } from "../../policy/world.ts";

export interface Sightings {
  /** When this bolt last heard an envoy that it has on record; 0 if it does not know. */
  lastHeardMs(envoy: EnvoyId): number;
}

type SeenRow = Omit<Sighting, "generation"> & { readonly row: FleetRow };

/** With a bolt that goes, only those that know it. */
export function strandedMachines(
  world: PolicyWorld,
  sightings: Sightings,
  remaining: Remaining,
  among: "offline" | "all",
): string[] {
  const isStranded = strandedBy(remaining, world);
  const fleets = world.machines.fleets();
  const moving = new Map(world.machines.moving().map((one) => [one.row.envoy, one]));
  const others = fleets.filter(({ bolt }) => !remaining.staying.has(bolt));
  const placed = others
    .flatMap((fleet) => (fleet.bolt === world.self ? seenHere(fleet, sightings, among) : seenElsewhere(fleet)))
    .filter(({ row }) => !moving.has(row.envoy));
  const tables = new Map(fleets.map(({ bolt, agents }) => [bolt, agents]));
  const underway = [...moving.values()].flatMap(({ row, bolt, move }) => {
    const seenMs = entryOf(tables.get(bolt) ?? noAgents, row.envoy)?.seenMs ?? 0;
    return move.isOverdue || among === "all" ? { row, bolt: move.from, seenMs } : [];
  });
  const stranded = [...placed, ...underway].filter((one) => isStranded({ ...one, generation: one.row.generation }));
  return [...new Set(stranded.map(({ row }) => row.hostname))].filter((name) => !hasEphemeralForm(name)).sort();
}

function seenHere({ bolt, tree, agents }: ListedFleet, sightings: Sightings, among: "offline" | "all"): SeenRow[] {
  const rows = [...(tree?.rows() ?? [])].filter(({ reachability }) => among === "all" || reachability === "offline");
  // After a crash, either may be the later one.
  return rows.map((row) => {
    return { row, bolt, seenMs: Math.max(sightings.lastHeardMs(row.envoy), entryOf(agents, row.envoy)?.seenMs ?? 0) };
  });
}

/** The table of another bolt has the last check-in only of agents that have stopped checking in. */
function seenElsewhere({ bolt, tree, agents }: ListedFleet): SeenRow[] {
  const silent = new Map(agents.byKey.filter(({ withinMs }) => withinMs === 0).map((one) => [one.key, one.seenMs]));
  if (silent.size === 0) return [];
  return [...(tree?.rows() ?? [])].flatMap((row) => {
    const seenMs = silent.get(entryKeyOf(row.envoy));
    return seenMs === undefined ? [] : { row, bolt, seenMs };
  });
}
