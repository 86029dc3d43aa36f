/** Finds the listed machines that have yet to check in at their bolt, by the marks in its agent table (QU-13). */
import { entryKeyOf, type AgentTable, type MoveMark } from "../../../fleet-model/agent-table.ts";
import { isServedRow } from "../../../fleet-model/fleet-row.ts";
import { memoized } from "../../../kernel/collections.ts";
import type { MovingRow } from "../../../protocol/machines.ts";
import type { World } from "../../context.ts";
import { tableOf } from "../facts.ts";
import type { QueryRoom } from "../state.ts";
import type { Listing } from "./listing.ts";

const marksIn = memoized(
  (entries: AgentTable["byKey"]) =>
    new Map<string, MoveMark>(entries.flatMap(({ key, move }) => (move === undefined ? [] : [[key, move]]))),
);

export function movingIn({ bolts }: Listing, room: QueryRoom, world: World): MovingRow[] {
  return [...bolts].flatMap(([bolt, { tree }]) => {
    const marks = marksIn(tableOf(room, bolt, world).byKey);
    const rows = marks.size === 0 ? [] : tree.chunks.flatMap((chunk) => chunk.moved());
    return rows.flatMap((row) => {
      const move = row.reachability === "offline" && isServedRow(row) ? marks.get(entryKeyOf(row.envoy)) : undefined;
      return move === undefined ? [] : { row, bolt, move };
    });
  });
}
