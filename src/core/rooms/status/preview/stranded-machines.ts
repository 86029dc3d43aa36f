/**
 * Finds the machines that know no remaining bolt. An agent learns of a bolt at a check-in, from its fallback list. So one
 * that was last heard before a bolt was admitted cannot know that bolt, and every member has both times: the first from
 * agent tables, the second from the roster. Any other agent is taken to know the bolt.
 *
 * Ephemeral machines are left out, since one that stays away is most likely gone.
 */
import { entryKeyOf, entryOf, noAgents } from "../../../fleet-model/agent-table.ts";
import type { FleetRow } from "../../../fleet-model/fleet-row.ts";
import type { BoltId, EnvoyId } from "../../../kernel/id.ts";
import { hasEphemeralForm } from "../../../pattern/ephemeral.ts";
import type { ListedFleet } from "../../../protocol/machines.ts";
import type { World } from "../../context.ts";
import type { PolicyWorld } from "../../policy/world.ts";

export interface Sightings {
  /** When this bolt last heard an envoy that it has on record; 0 if it does not know. */
  lastHeardMs(envoy: EnvoyId): number;
}

/** The bolts that remain, and the one that goes. Without one that goes, the question is about the present. */
export interface Remaining {
  readonly staying: ReadonlySet<BoltId>;
  readonly going: BoltId | null;
}

interface Sighting {
  readonly row: FleetRow;
  /** The bolt that has the machine, or from which it is on its way. */
  readonly bolt: BoltId;
  readonly seenMs: number;
}

/** The generation of a machine that has moved once since it enrolled. */
const firstMove = 2;

/** With a bolt that goes, only those that know it. */
export function strandedMachines(
  world: PolicyWorld,
  sightings: Sightings,
  { staying, going }: Remaining,
  among: "offline" | "all",
): string[] {
  const knowsStaying = knowsOneOf(staying, world);
  const knowsGoing = going === null ? () => true : knowsOneOf(new Set([going]), world);
  const fleets = world.machines.fleets();
  const moving = new Map(world.machines.moving().map((one) => [one.row.envoy, one]));
  const others = fleets.filter(({ bolt }) => !staying.has(bolt));
  const placed = others
    .flatMap((fleet) => (fleet.bolt === world.self ? seenHere(fleet, sightings, among) : seenElsewhere(fleet)))
    .filter(({ row }) => !moving.has(row.envoy));
  const tables = new Map(fleets.map(({ bolt, agents }) => [bolt, agents]));
  const underway = [...moving.values()].flatMap(({ row, bolt, move }) => {
    const seenMs = entryOf(tables.get(bolt) ?? noAgents, row.envoy)?.seenMs ?? 0;
    return move.isOverdue || among === "all" ? { row, bolt: move.from, seenMs } : [];
  });
  const stranded = [...placed, ...underway].filter((one) => one.seenMs > 0 && !knowsStaying(one) && knowsGoing(one));
  return [...new Set(stranded.map(({ row }) => row.hostname))].filter((name) => !hasEphemeralForm(name)).sort();
}

function seenHere({ bolt, tree, agents }: ListedFleet, sightings: Sightings, among: "offline" | "all"): Sighting[] {
  const rows = [...(tree?.rows() ?? [])].filter(({ reachability }) => among === "all" || reachability === "offline");
  // After a crash, either may be the later one.
  return rows.map((row) => {
    return { row, bolt, seenMs: Math.max(sightings.lastHeardMs(row.envoy), entryOf(agents, row.envoy)?.seenMs ?? 0) };
  });
}

/** The table of another bolt has the last check-in only of agents that have stopped checking in. */
function seenElsewhere({ bolt, tree, agents }: ListedFleet): Sighting[] {
  const silent = new Map(agents.byKey.filter(({ withinMs }) => withinMs === 0).map((one) => [one.key, one.seenMs]));
  if (silent.size === 0) return [];
  return [...(tree?.rows() ?? [])].flatMap((row) => {
    const seenMs = silent.get(entryKeyOf(row.envoy));
    return seenMs === undefined ? [] : { row, bolt, seenMs };
  });
}

function knowsOneOf(bolts: ReadonlySet<BoltId>, world: World): (sighting: Sighting) => boolean {
  const firstMs = Math.min(...[...bolts].map((bolt) => admittedMs(bolt, world)));
  return ({ row, bolt, seenMs }) => {
    if (seenMs >= admittedMs(bolt, world)) return bolts.has(bolt) || seenMs >= firstMs;
    // That bolt has brought the machine into the spanner, unless it was handed the machine and has handed it on.
    return row.generation <= firstMove ? bolts.has(bolt) : seenMs >= firstMs;
  };
}

/** No agent can know a bolt from before this time. Those of the founder knew it before there was a spanner. */
function admittedMs(bolt: BoltId, { roster }: World): number {
  const { byId, founder } = roster.view();
  const row = bolt === founder ? undefined : byId.get(bolt)?.admittedBy;
  return row === undefined ? 0 : (roster.get(row)?.message.wallMs ?? 0);
}

/** The members that have not been declared dead. */
export function livingBolts({ roster }: World, except: BoltId | null): Set<BoltId> {
  const { members, fenced } = roster.view();
  return new Set(members.flatMap(({ id }) => (id === except || fenced.has(id) ? [] : id)));
}
