/**
 * Keeps on disk what nobody can tell again after a restart, of an agent that stays offline or a bolt that stays away:
 * all facts in the agent tables, and a small part of the rest. This bolt's own table comes first.
 */
import { ownTable, storedTablesText, type StoredTable } from "../../../fleet-model/agent-table-codec.ts";
import { noAgents, type AgentTable } from "../../../fleet-model/agent-table.ts";
import { changedPages } from "../../../fleet-model/stored-facts.ts";
import { savedAgentTables } from "../../../fleet-model/stored-tables.ts";
import { parseBoltId, type BoltId } from "../../../kernel/id.ts";
import { settingNames } from "../../../kernel/stored-settings.ts";
import type { Write } from "../../../protocol/durable.ts";
import type { World } from "../../context.ts";
import { whyNoWrites } from "../../storage.ts";
import type { AgentTables, HeldTable, QueryContext, QueryRoom } from "./state.ts";

/** Tables with more entries than this in all are written once in a tier-2 interval, and not after each change. */
const fewEntries = 200;
/** Once a commit has the facts of this many machines, the other tables wait for the next one. */
const commitEntries = 20_000;

/** The tables of other bolts from the disk. They may lack entries, so each is fetched again from its beginning. */
export function savedTables(settings: ReadonlyMap<string, string>): Pick<AgentTables, "tables" | "storedFacts"> {
  const tables = new Map<BoltId, HeldTable>();
  const storedFacts = new Map<string, AgentTable>();
  for (const { author, incarnation, table } of savedAgentTables(settings, () => true)) {
    storedFacts.set(author, table);
    const bolt = parseBoltId(author);
    if (bolt !== undefined) tables.set(bolt, { incarnation, version: null, table: { ...table, serial: 0 } });
  }
  return { tables, storedFacts };
}

/** Writes the tables if they have changed. */
export function storeTables(room: QueryRoom, isStopping: boolean, ctx: QueryContext): void {
  const { world } = ctx;
  if (room.nextPullAt === null || whyNoWrites(world) !== null) return;
  room.ownFleet.upToDate(world);
  const own = { author: ownTable, incarnation: 0, table: room.ownFleet.agents };
  const tables = [
    own,
    ...Array.from(room.tables, ([author, { incarnation, table }]) => ({ author, incarnation, table })),
  ];
  const writes = [...smallPart(room, tables, isStopping, world), ...changedFacts(room, tables, isStopping)];
  if (writes.length > 0) ctx.store(writes, [], null);
}

function smallPart(room: QueryRoom, tables: readonly StoredTable[], isStopping: boolean, world: World): Write[] {
  let serials = 0;
  let entries = 0;
  for (const { table } of tables) {
    serials += table.serial;
    entries += table.byKey.length;
  }
  const { at, serials: stored } = room.storedTables;
  const mayWait = !isStopping && entries > fewEntries && at !== null && world.now - at < world.config.tier2Us;
  if (serials === stored || mayWait) return [];
  room.storedTables = { at: world.now, serials };
  return [{ type: "setting", name: settingNames.agentTables, value: storedTablesText(tables) }];
}

/** The pages of facts that differ from those on disk. The pages of a table that is held no more are emptied. */
function changedFacts({ storedFacts }: QueryRoom, tables: readonly StoredTable[], isStopping: boolean): Write[] {
  const isStored = ({ author, table }: StoredTable): boolean => storedFacts.get(author) === table;
  if (tables.length === storedFacts.size && tables.every(isStored)) return [];
  const wanted = new Map(tables.map(({ author, table }) => [author, table]));
  const writes: Write[] = [];
  let left = isStopping ? Infinity : commitEntries;
  for (const author of new Set([...wanted.keys(), ...storedFacts.keys()])) {
    if (left <= 0) break;
    const table = wanted.get(author);
    for (const { name, value, entries } of changedPages(
      author,
      storedFacts.get(author) ?? noAgents,
      table ?? noAgents,
    )) {
      writes.push({ type: "setting", name, value });
      left -= entries;
    }
    if (table === undefined) storedFacts.delete(author);
    else storedFacts.set(author, table);
  }
  return writes;
}
