/**
 * Keeps a small part of the agent tables on disk, for what nobody can tell again after a restart: the software of an
 * agent that stays offline, and the table of a bolt that stays away. This bolt's own table comes first.
 */
import { agentTablesSetting, ownTable, storedTables, storedTablesText } from "../../fleet-model/agent-table-codec.ts";
import { parseBoltId, type BoltId } from "../../kernel/id.ts";
import { whyNoWrites } from "../storage.ts";
import type { HeldTable, QueryContext, QueryRoom } from "./state.ts";

/** Tables with more entries than this in all are written once in a tier-2 interval, and not after each change. */
const fewEntries = 200;

/** The tables of other bolts from the disk. They may lack entries, so each is fetched again from its beginning. */
export function savedTables(settings: ReadonlyMap<string, string>): Map<BoltId, HeldTable> {
  const tables = new Map<BoltId, HeldTable>();
  for (const { author, incarnation, table } of storedTables(settings)) {
    const bolt = parseBoltId(author);
    if (bolt !== undefined) tables.set(bolt, { incarnation, version: null, table: { ...table, serial: 0 } });
  }
  return tables;
}

/** Writes the tables if they have changed. */
export function storeTables(room: QueryRoom, isStopping: boolean, ctx: QueryContext): void {
  const { world } = ctx;
  if (room.nextPullAt === null || whyNoWrites(world) !== null) return;
  room.ownFleet.upToDate(world);
  const own = { author: ownTable, incarnation: 0, table: room.ownFleet.agents };
  const tables = [own, ...Array.from(room.tables, ([author, held]) => ({ ...held, author }))];
  let serials = 0;
  let entries = 0;
  for (const { table } of tables) {
    serials += table.serial;
    entries += table.byKey.length;
  }
  const { at, serials: stored } = room.storedTables;
  const mayWait = !isStopping && entries > fewEntries && at !== null && world.now - at < world.config.tier2Us;
  if (serials === stored || mayWait) return;
  room.storedTables = { at: world.now, serials };
  ctx.store([{ type: "setting", name: agentTablesSetting, value: storedTablesText(tables) }], [], null);
}
