/**
 * Pushes a new row of this bolt on all its streams at once, and stores the rows that others push (GS-120). No row is
 * multicast, because any listener could read it (GS-25). A bolt that misses a push fetches the row by an exchange.
 */
import type { BoltId } from "../../../kernel/id.ts";
import type { SignedRow } from "../../../roster/row.ts";
import type { RosterView } from "../../../roster/view.ts";
import { sendsBeacons } from "./peer.ts";
import { gossipLimits, type GossipContext } from "./state.ts";

/** Pushes an own row that is on disk. */
export function pushOwn(row: SignedRow, ctx: GossipContext): void {
  for (const id of ctx.world.links) ctx.tell(id, { type: "row", row });
}

/**
 * Passes on rows that came without a push. The other peers have probably missed them too, as after a split, and
 * would each need an exchange. Pushed rows are not relayed, or each would cross every stream.
 */
export function relayRows(rows: readonly SignedRow[], from: BoltId, ctx: GossipContext): void {
  if (rows.length > gossipLimits.relayedRows || !sendsBeacons(ctx.world)) return;
  for (const row of rows)
    for (const id of ctx.world.links) if (id !== from && id !== row.message.origin) ctx.tell(id, { type: "row", row });
}

/** Stores a received row if it is new. */
export function onRowMessage(row: SignedRow, ctx: GossipContext): void {
  const { id, genesis, origin } = row.message;
  const view = ctx.world.roster.view();
  if (ctx.world.roster.get(id) !== undefined || genesis !== view.genesis || isOut(view, origin)) return;
  ctx.addRows([row], [], null, null);
}

/** Whether the author is out. Its valid rows arrive by exchange; storing its pushes would only fill the disk. */
function isOut(view: RosterView, author: BoltId): boolean {
  const status = view.byId.get(author)?.standing.status;
  return status === "removed" || status === "left" || view.orphans.has(author);
}
