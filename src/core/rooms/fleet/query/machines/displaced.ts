/**
 * Finds the dead ephemeral machines whose address an online machine has now. A cloud hands an address out again within
 * minutes, and an inventory that kept both would send the jobs for one role to a machine of another.
 */
import { entryKeyOf, factsEpochOf, type AgentTable } from "../../../../fleet-model/agent-table.ts";
import { type SourcedRow, isMoved } from "../../../../fleet-model/fleet-row.ts";
import { mainAddressOf } from "../../../../fleet-model/packed-facts.ts";
import { append } from "../../../../kernel/collections.ts";
import type { EnvoyId } from "../../../../kernel/id.ts";
import { isEphemeral } from "../../../../pattern/ephemeral.ts";
import { whyGone } from "../../../spanner/gone-bolts.ts";
import { heldFacts, RowFacts } from "../facts.ts";
import { detailOf } from "../presence.ts";
import type { QueryRoom } from "../state.ts";
import { unservedAt } from "../unserved/unserved.ts";
import { factIndexOf } from "../../../../fleet-model/fact-index.ts";
import type { FleetTree } from "../../../../fleet-model/fleet-tree.ts";
import type { FleetWorld } from "../../world.ts";

/** The rows of a gone bolt stand still, so a machine that no other bolt has heard since counts as offline. */
export function displacedAmong(room: QueryRoom, rows: readonly SourcedRow[], world: FleetWorld): ReadonlySet<EnvoyId> {
  const dead = new Map<string, EnvoyId[]>();
  const unknown: EnvoyId[] = [];
  for (const { row, bolt } of rows) {
    if ((row.reachability === "online" && whyGone(bolt, world) === null) || !isEphemeral(row)) continue;
    const facts = heldFacts(room, bolt, row.envoy, world);
    const address = mainAddressOf(facts);
    if (address !== null) append(dead, address, row.envoy);
    // A dead machine may have lost its facts in a move. It must not come back for that, under a name that is in no DNS.
    const isStranded = whyGone(bolt, world) !== null || detailOf(room, bolt, row, world).move?.isOverdue === true;
    if (facts === undefined && isMoved(row) && isStranded) unknown.push(row.envoy);
  }
  const taken = new Set<string>();
  const own = new Set([...dead.values()].flat().map(entryKeyOf));
  for (const { bolt, tree, agents } of dead.size === 0 ? [] : world.machines.fleets()) {
    if (tree === null || unservedAt(room, bolt, world) !== undefined) continue;
    const byAddress = keysByAddress(agents);
    const keys = [...dead.keys()].flatMap((address) => byAddress.get(address) ?? []).filter((key) => !own.has(key));
    for (const address of keys.length === 0 ? [] : addressesOnline(tree, agents, keys)) taken.add(address);
  }
  return new Set([...unknown, ...[...taken].flatMap((address) => dead.get(address) ?? [])]);
}

/** An entry of a table counts only with its row, which is found by the index of facts. */
function addressesOnline({ chunks }: FleetTree, table: AgentTable, keys: readonly string[]): string[] {
  const facts = new RowFacts(factIndexOf(table));
  // The index reads no more of a key than an entry has.
  const places = new Set(keys.map((key) => facts.index.placeOf(key as EnvoyId)));
  const isWanted = (place: number): boolean => places.has(place);
  return chunks.flatMap((chunk) => {
    const online = facts.enter(chunk, isWanted)
      ? chunk.rows.filter(({ reachability }) => reachability === "online")
      : [];
    return online
      .map((row) => facts.placeOf(row))
      .filter(isWanted)
      .flatMap((place) => mainAddressOf(facts.index.factsAt(place)) ?? []);
  });
}

/** A cache that lasts until a fact of the table changes, since an inventory is read page by page. */
const indexes = new WeakMap<object, ReadonlyMap<string, readonly string[]>>();

function keysByAddress(table: AgentTable): ReadonlyMap<string, readonly string[]> {
  const known = indexes.get(factsEpochOf(table));
  if (known !== undefined) return known;
  const index = new Map<string, string[]>();
  for (const { key, facts } of table.byKey) {
    const address = mainAddressOf(facts);
    if (address !== null) append(index, address, key);
  }
  indexes.set(factsEpochOf(table), index);
  return index;
}
