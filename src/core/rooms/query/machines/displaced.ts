/**
 * Finds the dead ephemeral machines whose address an online machine has now. A cloud hands an address out again within
 * minutes, and an inventory that kept both would send the jobs for one role to a machine of another.
 */
import { entryKeyOf, factsEpochOf, type AgentTable } from "../../../fleet-model/agent-table.ts";
import type { SourcedRow } from "../../../fleet-model/fleet-row.ts";
import { mainAddressOf } from "../../../fleet-model/packed-facts.ts";
import { append } from "../../../kernel/collections.ts";
import type { EnvoyId } from "../../../kernel/id.ts";
import { isEphemeral } from "../../../pattern/ephemeral.ts";
import type { World } from "../../context.ts";
import { whyGone } from "../../gone-bolts.ts";
import { heldFacts } from "../facts.ts";
import type { QueryRoom } from "../state.ts";
import { unservedAt } from "../unserved/unserved.ts";

/** The rows of a gone bolt stand still, so a machine that no other bolt has heard since counts as offline. */
export function displacedAmong(room: QueryRoom, rows: readonly SourcedRow[], world: World): ReadonlySet<EnvoyId> {
  const dead = new Map<string, EnvoyId[]>();
  for (const { row, bolt } of rows) {
    if ((row.reachability === "online" && whyGone(bolt, world) === null) || !isEphemeral(row)) continue;
    const address = mainAddressOf(heldFacts(room, bolt, row.envoy, world));
    if (address !== null) append(dead, address, row.envoy);
  }
  const taken = new Set<string>();
  const own = new Set([...dead.values()].flat().map(entryKeyOf));
  for (const { bolt, tree, agents } of dead.size === 0 ? [] : world.machines.fleets()) {
    if (tree === null || unservedAt(room, bolt, world) !== undefined) continue;
    const byAddress = keysByAddress(agents);
    const sharers = new Map<string, string>();
    for (const address of dead.keys())
      for (const key of byAddress.get(address) ?? []) if (!own.has(key)) sharers.set(key, address);
    for (const { envoy, reachability } of sharers.size === 0 ? [] : tree.rows()) {
      const address = reachability === "online" ? sharers.get(entryKeyOf(envoy)) : undefined;
      if (address !== undefined) taken.add(address);
    }
  }
  return new Set([...taken].flatMap((address) => dead.get(address) ?? []));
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
