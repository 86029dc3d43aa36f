/** Finds the listed machines that have yet to check in at their bolt, by the marks in its agent table (QU-13). */
import { entryKeyOf, type AgentTable, type MoveMark } from "../../../../fleet-model/agent-table.ts";
import { isServedRow } from "../../../../fleet-model/fleet-row.ts";
import type { Chunk } from "../../../../fleet-model/fleet-tree.ts";
import { memoized } from "../../../../kernel/collections.ts";
import type { MovingRow } from "../../../../protocol/machines.ts";
import type { World } from "../../../context.ts";
import { tableOf } from "../facts.ts";
import type { QueryRoom } from "../state.ts";
import type { Listing } from "./listing.ts";

const marksIn = memoized(
  (entries: AgentTable["byKey"]) =>
    new Map<string, MoveMark>(entries.flatMap(({ key, move }) => (move === undefined ? [] : [[key, move]]))),
);

/** After a drain all rows have moved, and one machine that stays off must not have each status look at them. */
const offlineIn = memoized((chunk: Chunk) =>
  chunk.moved().filter((row) => row.reachability === "offline" && isServedRow(row)),
);

export function movingIn({ bolts }: Listing, room: QueryRoom, world: World): MovingRow[] {
  return [...bolts].flatMap(([bolt, { tree }]) => {
    const marks = marksIn(tableOf(room, bolt, world).byKey);
    const rows = marks.size === 0 ? [] : tree.chunks.flatMap((chunk) => offlineIn(chunk));
    return rows.flatMap((row) => {
      const move = marks.get(entryKeyOf(row.envoy));
      return move === undefined ? [] : { row, bolt, move };
    });
  });
}
