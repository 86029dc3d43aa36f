/**
 * Pushes new rows at once. A row of this bolt that fits a datagram is multicast three times, and sent on the
 * streams of peers that do not hear our multicast. This bolt's LEAVE is multicast only once, because the bolt may send
 * nothing after it. A row that came on a stream is relayed to the group after a random wait, unless another bolt relays
 * it first.
 *
 *   own row on disk --> copy now --50 ms--> copy --100 ms--> copy
 *   other's row on disk --up to 300 ms, unless heard meanwhile--> copy --50 ms--> copy --100 ms--> copy
 *
 * The LEAVE of a bolt must reach a peer before its streams close for good (GS-21). It is offered to linked peers until
 * one has stored it, or replies with the row that ended our membership. A peer that does not know us at all (its disk
 * was restored, or we joined and left during a split) is sent our admission and offered the LEAVE again. A peer that
 * lacks rows which the LEAVE refers to fetches them while the stream is open.
 *
 *   none --own LEAVE on disk, or found at start--> pending --a peer has it--> none
 *
 * A REMOVE by the recovery key that puts this bolt out is offered in the same way, since it may have been ordered here.
 * So is one that waits for missing rows: a peer that was removed too must not expect them from this bolt (standing.ts).
 */
import type { BoltId } from "../../kernel/id.ts";
import { after, earliest, micros, ofMs, type Micros } from "../../kernel/time.ts";
import type { SignedRow } from "../../roster/row.ts";
import type { RosterView } from "../../roster/view.ts";
import type { CallOutcome, World } from "../context.ts";
import { provesLeave } from "../gone-bolts.ts";
import { streamReceivers } from "./own-beacons.ts";
import { firstPage, presentationOf } from "./exchange.ts";
import { isSeated, sendsBeacons } from "./peer.ts";
import { exitRow, undoingRow } from "./serving.ts";
import {
  gossipLimits,
  gossipSpans,
  type GossipRoom,
  type GossipContinuation,
  type GossipContext,
  type Push,
} from "./state.ts";

/** The longest row that fits a datagram of 1,200 bytes together with the header. */
export const pushedRowBytesMax = 1_115;

const copies = 3;
/** The wait before the next copy, indexed by the number of copies that will still be left after that one. */
const gaps = [ofMs(100), ofMs(50)] as const;

/** Pushes an own row that is on disk. Those of rollouts and pauses are not multicast and cannot wait: all streams get them. */
export function pushOwn(room: GossipRoom, row: SignedRow, ctx: GossipContext): void {
  const receivers = isUrgent(row) ? ctx.world.links : streamReceivers(room, ctx.world);
  for (const id of receivers) ctx.tell(id, { type: "row", row });
  if (!mayPush(row, ctx)) return;
  if (!sendsBeacons(ctx.world)) return ctx.multicast({ type: "row", row });
  enqueue(room, { row, isOwn: true, copiesLeft: copies, at: ctx.world.now });
  onPushesDue(room, ctx);
}

/** Relays stored rows of other bolts. A large batch means that this bolt is catching up, so it is not relayed. */
export function relayRows(room: GossipRoom, rows: readonly SignedRow[], ctx: GossipContext): void {
  if (rows.length > gossipLimits.relayedRows || !sendsBeacons(ctx.world)) return;
  for (const row of rows) {
    const { id, origin } = row.message;
    if (origin === ctx.world.self || room.state.pushes.recent.includes(id) || !mayPush(row, ctx)) continue;
    const at = after(ctx.world.now, micros(ctx.random.below(gossipSpans.mismatchWait)));
    enqueue(room, { row, isOwn: false, copiesLeft: copies, at });
  }
}

/** Stores a received row if it is new. A row that came by multicast needs no relay from this bolt. */
export function onRowMessage(room: GossipRoom, row: SignedRow, via: "multicast" | "stream", ctx: GossipContext): void {
  const { pushes } = room.state;
  const { id, genesis, origin } = row.message;
  if (via === "multicast") {
    pushes.queue = pushes.queue.filter((push) => push.isOwn || push.row.message.id !== id);
    if (!pushes.recent.includes(id)) pushes.recent.push(id);
    if (pushes.recent.length > gossipLimits.recentRows) pushes.recent.shift();
  }
  const view = ctx.world.roster.view();
  if (ctx.world.roster.get(id) !== undefined || genesis !== view.genesis || isOut(view, origin)) return;
  ctx.addRows([row], [], null, null);
}

/** Whether the author is out. Its valid rows arrive by exchange; storing its pushes would only fill the disk. */
function isOut(view: RosterView, author: BoltId): boolean {
  const status = view.byId.get(author)?.standing.status;
  return status === "removed" || status === "left" || view.orphans.has(author);
}

/** Sends the copies that are due. */
export function onPushesDue({ state }: GossipRoom, ctx: GossipContext): void {
  const { pushes } = state;
  const { now } = ctx.world;
  if (pushes.queue.length === 0) return;
  if (!sendsBeacons(ctx.world)) pushes.queue = [];
  for (const push of pushes.queue) {
    if (push.at > now) continue;
    ctx.multicast({ type: "row", row: push.row });
    push.copiesLeft--;
    push.at = after(now, gaps[push.copiesLeft - 1] ?? ofMs(0));
  }
  pushes.queue = pushes.queue.filter(({ copiesLeft }) => copiesLeft > 0);
}

/** When the next copy goes out. */
export function nextPush({ state }: GossipRoom): Micros | undefined {
  let soonest: Micros | undefined;
  for (const { at } of state.pushes.queue) soonest = earliest(soonest, at);
  return soonest;
}

/**
 * Whether a row may be multicast. Unknown kinds may not, because a newer version may have reasons to keep them private.
 * Nor may pins and the rows of rollouts and pauses, which would show hostnames to any listener (T26). All of these travel
 * on streams and by exchange.
 */
function mayPush(row: SignedRow, ctx: GossipContext): boolean {
  const { kind } = row.message.body;
  const isForAll = kind !== "inert" && kind !== "pin" && !isUrgent(row);
  return ctx.world.config.multicast && isForAll && row.bytes.length <= pushedRowBytesMax;
}

function isUrgent({ message: { body } }: SignedRow): boolean {
  return body.kind === "stage" || body.kind === "rollout" || body.kind === "pause";
}

function enqueue({ state }: GossipRoom, push: Push): void {
  const { queue } = state.pushes;
  queue.push(push);
  if (queue.length > gossipLimits.pushes) queue.shift();
}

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
  for (const id of ctx.world.links) offerLeave(id, "to show", ctx);
}

/** A stream has opened: its peer may not have the row yet. */
export function onLinkWhileLeaving({ state }: GossipRoom, id: BoltId, ctx: GossipContext): void {
  if (state.isLeavePending) offerLeave(id, "to show", ctx);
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
export function onRowShown({ state }: GossipRoom, from: BoltId, row: SignedRow, { world }: GossipContext): void {
  if (!state.isLeavePending || world.links.has(from) || !isSeated(world.roster.view(), from)) return;
  if (!provesLeave(row, world)) return;
  const first = (state.leaveShown ??= { by: from, at: world.now });
  const isOnlyMember = world.roster.view().members.every(({ id }) => id === from);
  if (first.by !== from || isOnlyMember || world.now - first.at >= secondMemberWait) state.isLeavePending = false;
}

function offerLeave(to: BoltId, admission: "to show" | "shown", ctx: GossipContext): void {
  const row = farewellRow(ctx.world);
  if (row === undefined) return;
  const request = { type: "offer", rows: [row], profiles: [] } as const;
  ctx.call({ bolt: to }, request, gossipSpans.farewellTimeout, { type: "farewell", to, admission });
}

/** Sends a page of our admission to a peer that does not know this key (GS-15). */
function showAdmission(to: BoltId, rows: readonly SignedRow[], ctx: GossipContext): void {
  const { page, left } = firstPage(rows);
  const request = { type: "present-ancestry", rows: page, more: left.length > 0 } as const;
  ctx.call({ bolt: to }, request, gossipSpans.farewellTimeout, { type: "farewell", to, admission: left });
}

/**
 * Handles a peer's answer while this bolt delivers its LEAVE. `admission` says what was sent. "to show" means the first
 * offer of the LEAVE, after which we may still have to show our admission. A list means a page of that admission, and
 * holds the rows left to send. "shown" means the second and last offer.
 */
export function onFarewell({ state }: GossipRoom, outcome: CallOutcome, farewell: Farewell, ctx: GossipContext): void {
  if (!outcome.ok || !state.isLeavePending) return;
  const { reply } = outcome;
  const { to, admission } = farewell;
  if (admission !== "to show" && admission !== "shown") {
    if (reply.type !== "accepted") return;
    return admission.length > 0 ? showAdmission(to, admission, ctx) : offerLeave(to, "shown", ctx);
  }
  const isKnown = reply.type === "accepted" || (reply.type === "refused" && reply.row !== null);
  if (isKnown) state.isLeavePending = false;
  else if (admission === "to show" && reply.type === "refused" && reply.refusal.code === "NOT_A_MEMBER") {
    const { roster, self } = ctx.world;
    const own = self === null ? undefined : roster.view().byId.get(self);
    if (own !== undefined) showAdmission(to, presentationOf(roster, own.admittedBy), ctx);
  }
}
