/**
 * Delivers the row by which this bolt is out, before its streams close for good (GS-21). That is its LEAVE, or a REMOVE by
 * the recovery key, which may have been ordered here. A REMOVE that waits for missing rows is delivered too: a peer that
 * was removed as well must not expect those from this bolt (own-phase.ts).
 *
 * The row is offered to each linked peer, until one has stored it or replies with the row that ended our membership. A peer
 * that lacks rows which it refers to fetches them while the stream is open. A peer may not know this bolt at all, since its
 * disk was restored, or this bolt joined and left during a split. It is then shown our admission first.
 *
 *   first offer --NOT_A_MEMBER--> admission, page by page --> last offer
 */
import type { BoltId } from "../../../kernel/id.ts";
import { ofMs } from "../../../kernel/time.ts";
import type { SignedRow } from "../../../roster/row.ts";
import type { CallOutcome, World } from "../../context.ts";
import { provesLeave } from "../gone-bolts.ts";
import { firstPage, presentationOf } from "./exchange.ts";
import { isSeated } from "./peer.ts";
import { exitRow, undoingRow } from "./serving.ts";
import { gossipSpans, type GossipContext, type GossipContinuation, type GossipRoom } from "./state.ts";

type Farewell = Extract<GossipContinuation, { type: "farewell" }>;

/** The row by which this bolt is out, unless another bolt has put it out and so spreads the row. */
function farewellRow(world: World): SignedRow | undefined {
  const { self, roster } = world;
  if (self === null) return undefined;
  const { recoveryKey, recoveryKeys } = roster.view();
  const row = exitRow(self, roster) ?? undoingRow(self, roster);
  if (row !== null) {
    const { origin } = row.message;
    return origin === self || recoveryKeys.has(origin) || provesLeave(row, world) ? row : undefined;
  }
  return roster
    .waitingRows()
    .find(({ message: { origin, body } }) => origin === recoveryKey && body.kind === "remove" && body.target === self);
}

/** Begins to offer the row by which this bolt is out, once for each such row. */
export function startFarewell({ state }: GossipRoom, ctx: GossipContext): void {
  const row = farewellRow(ctx.world)?.message.id ?? null;
  if (row === state.farewellRow) return;
  state.farewellRow = row;
  state.isLeavePending = row !== null;
  for (const id of ctx.world.links) offerLeave(id, "first offer", ctx);
}

/** A stream has opened: its peer may not have the row yet. */
export function onLinkWhileLeaving({ state }: GossipRoom, id: BoltId, ctx: GossipContext): void {
  if (state.isLeavePending) offerLeave(id, "first offer", ctx);
}

/** How long a leaver looks for a second member that has its LEAVE. */
const secondMemberWait = ofMs(300_000);

/**
 * A peer that has stored the LEAVE ends the stream, usually before its reply is out. It refuses the next connection
 * with the row, and that counts as its reply. The leaver's roster may be stale, and that peer removed or cut off, so a
 * second member has to show the row too, unless there is none or it stays away.
 *
 * The word of a peer that is leaving too does not count, or both could fall silent. While its stream is open, its own
 * LEAVE may still be on the way to our disk.
 */
export function onRowShown({ state }: GossipRoom, from: BoltId, row: SignedRow, ctx: GossipContext): void {
  const { world } = ctx;
  if (row.message.id === state.farewellRow) ctx.emit({ type: "farewell-stored" });
  if (!state.isLeavePending || world.links.has(from) || !isSeated(world.roster.view(), from)) return;
  if (!provesLeave(row, world)) return;
  const first = (state.leaveShown ??= { by: from, at: world.now });
  const isOnlyMember = world.roster.view().members.every(({ id }) => id === from);
  if (first.by !== from || isOnlyMember || world.now - first.at >= secondMemberWait) state.isLeavePending = false;
}

function offerLeave(to: BoltId, is: "first offer" | "last offer", ctx: GossipContext): void {
  const row = farewellRow(ctx.world);
  if (row === undefined) return;
  const request = { type: "offer", rows: [row], profiles: [] } as const;
  ctx.call({ bolt: to }, request, gossipSpans.farewellTimeout, { type: "farewell", to, sent: { is } });
}

/** Sends a page of our admission to a peer that does not know this key (GS-15). */
function showAdmission(to: BoltId, rows: readonly SignedRow[], ctx: GossipContext): void {
  const { page, left } = firstPage(rows);
  const request = { type: "present-ancestry", rows: page, more: left.length > 0 } as const;
  ctx.call({ bolt: to }, request, gossipSpans.farewellTimeout, {
    type: "farewell",
    to,
    sent: { is: "admission", left },
  });
}

/** Handles a peer's answer to an offer, or to a page of the admission. */
export function onFarewell({ state }: GossipRoom, outcome: CallOutcome, farewell: Farewell, ctx: GossipContext): void {
  if (!outcome.ok || !state.isLeavePending) return;
  const { reply } = outcome;
  const { to, sent } = farewell;
  if (sent.is === "admission") {
    if (reply.type !== "accepted") return;
    return sent.left.length > 0 ? showAdmission(to, sent.left, ctx) : offerLeave(to, "last offer", ctx);
  }
  const isKnown = reply.type === "accepted" || (reply.type === "refused" && reply.row !== null);
  if (isKnown) ctx.emit({ type: "farewell-stored" });
  if (isKnown) state.isLeavePending = false;
  else if (sent.is === "first offer" && reply.type === "refused" && reply.refusal.code === "NOT_A_MEMBER") {
    const { roster, self } = ctx.world;
    const own = self === null ? undefined : roster.view().byId.get(self);
    if (own !== undefined) showAdmission(to, presentationOf(roster, own.admittedBy), ctx);
  }
}
