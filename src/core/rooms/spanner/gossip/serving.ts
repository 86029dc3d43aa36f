/**
 * Answers the gossip requests of other bolts. Those on the roster may exchange rows and ask for beacons. Any other bolt
 * may only make a presentation: send the rows that prove its admission (GS-15, GS-16). Offered rows are on disk before
 * they are acknowledged.
 */
import type { BoltId, RowId } from "../../../kernel/id.ts";
import type { Refusal } from "../../../kernel/refusal.ts";
import { ofMs } from "../../../kernel/time.ts";
import type { StoreFailure } from "../../../protocol/durable.ts";
import { answerFetch, answerReconcile, exchangeLimits, rowBytes, type FetchReply } from "../../../roster/exchange.ts";
import { groundsWithCut } from "../../../roster/removal-grounds.ts";
import { Roster } from "../../../roster/roster.ts";
import type { SignedRow } from "../../../roster/row.ts";
import type { PeerRequest } from "../../../protocol/peer.ts";
import { limitOf } from "../../../protocol/tiny-limits.ts";
import type { PeerCaller, RequestHandlers } from "../../room.ts";
import type { CallId, World } from "../../context.ts";
import { failedWrite } from "../../storage.ts";
import { answerBeaconOf } from "./freshness.ts";
import { isSeated } from "./peer.ts";
import { gossipLimits, type GossipRoom, type GossipContinuation, type GossipContext } from "./state.ts";

type Present = Extract<PeerRequest, { type: "present-ancestry" }>;
type Offer = Extract<PeerRequest, { type: "offer" }>;

/** The time after which an incomplete presentation is forgotten. */
const presentingFor = ofMs(30_000);
/** The least time between two checks of a presentation: each walks the whole roster. */
const checkGap = ofMs(100);

/** A reply of one page. A tiny page that has room for no row would be asked for again and again, so it is not used. */
function onePage<Reply extends FetchReply>({ config }: World, replyWithin: (bytes: number) => Reply): Reply {
  const usual = exchangeLimits.pageBytes;
  const bytes = limitOf(config, "roster-page", usual);
  const reply = replyWithin(bytes);
  return bytes < usual && reply.more && reply.rows.length === 0 ? replyWithin(usual) : reply;
}

export function peerHandlers(room: GossipRoom, ctx: GossipContext): RequestHandlers {
  const { world } = ctx;
  const ifSeated =
    <Request extends PeerRequest>(answer: (request: Request, call: CallId, from: BoltId) => void) =>
    (request: Request, call: CallId, from: PeerCaller): void => {
      if (from.type !== "bolt") ctx.refuse(call, notAMember);
      else if (isSeated(world.roster.view(), from.bolt)) answer(request, call, from.bolt);
      else onNonMember(room, call, from.bolt, request, ctx);
    };
  return {
    peer: {
      reconcile: ifSeated((request, call) =>
        ctx.respond(call, {
          type: "reconcile",
          ...onePage(world, (bytes) => answerReconcile(world.roster, request, bytes)),
        }),
      ),
      fetch: ifSeated((request, call) =>
        ctx.respond(call, { type: "fetch", ...onePage(world, (bytes) => answerFetch(world.roster, request, bytes)) }),
      ),
      offer: ifSeated((request, call, from) => onOffer(call, from, request, ctx)),
      "newest-beacon": ifSeated(({ author }, call) => ctx.respond(call, answerBeaconOf(room, author, world))),
      "present-ancestry": ifSeated((_, call) => ctx.respond(call, { type: "accepted" })),
    },
  };
}

function onOffer(call: CallId, from: BoltId, { rows, profiles }: Offer, ctx: GossipContext): void {
  ctx.addRows(rows, profiles, { type: "offered", call, rows: rows.map(idOf) }, from);
}

/** Acknowledges offered rows once they are stored, or refuses with ROWS_WAIT if some still wait for missing rows. */
export function onOffered({ call, rows }: Extract<GossipContinuation, { type: "offered" }>, ctx: GossipContext): void {
  const isHeld = rows.every((id) => ctx.world.roster.get(id) !== undefined);
  if (isHeld) ctx.respond(call, { type: "accepted" });
  else refuse(call, rowsWait, null, ctx);
}

/** The offered rows could not be stored. */
export function onNotTaken(call: CallId, why: StoreFailure, ctx: GossipContext): void {
  refuse(call, failedWrite(why), null, ctx);
}

/**
 * Answers a bolt without a seat. One that left or was removed gets the row that says so; an unknown one may present.
 */
function onNonMember(room: GossipRoom, call: CallId, from: BoltId, request: PeerRequest, ctx: GossipContext): void {
  const out = exitRow(from, ctx.world.roster);
  if (out !== null) return refuse(call, out.message.body.kind === "leave" ? notAMember : removed(from), out, ctx);
  if (request.type !== "present-ancestry") return refuse(call, notAMember, null, ctx);
  onPresent(room, call, from, request, ctx);
}

/**
 * Collects the pages of a presentation. After the last page the rows are merged into a scratch copy of the roster. They
 * are stored if they give the sender a seat there; otherwise the refusal has the row that undid its admission,
 * with its grounds.
 */
function onPresent({ state }: GossipRoom, call: CallId, from: BoltId, request: Present, ctx: GossipContext): void {
  const { now } = ctx.world;
  const { presenters } = state;
  for (const [id, { since }] of Array.from(presenters)) if (now - since > presentingFor) presenters.delete(id);
  const held = presenters.get(from) ?? { since: now, rows: [], bytes: 0 };
  const isFull = !presenters.has(from) && presenters.size >= gossipLimits.presenters;
  held.bytes += bytesOf(request.rows);
  const isLong = held.rows.length + request.rows.length > gossipLimits.presentedRows;
  if (isFull || isLong || held.bytes > gossipLimits.presentedBytes) {
    presenters.delete(from);
    return refuse(call, isFull ? busy : tooLong, null, ctx);
  }
  held.rows.push(...request.rows);
  presenters.set(from, held);
  if (request.more) return ctx.respond(call, { type: "accepted" });
  presenters.delete(from);
  if (!isInChain(held.rows, from, ctx.world)) return refuse(call, notAMember, null, ctx);
  if (state.checkedAt !== null && now - state.checkedAt < checkGap) return refuse(call, busy, null, ctx);
  state.checkedAt = now;
  const news = held.rows.filter(({ message }) => ctx.world.roster.get(message.id) === undefined);
  const isFarBehind = news.length > gossipLimits.presentedRows / 2 || bytesOf(news) > gossipLimits.presentedBytes / 2;
  if (isFarBehind) ctx.note({ what: "far-behind", about: from, detail: farBehind.message });
  const roster = rosterWith(news, ctx.world);
  if (isSeated(roster.view(), from)) return ctx.addRows(news, [], { type: "presented", call, from }, from);
  const row = undoingRow(from, roster);
  const grounds = row === null ? [] : groundsWithCut(row.message, roster);
  const refusal = isFarBehind ? farBehind : notAMember;
  ctx.respond(call, { type: "refused", refusal, row, ...(grounds.length > 0 && { grounds }) });
}

/** The rate limit on rows may have held the admission back. The sender then has to pause before it presents again. */
export function onPresented(call: CallId, from: BoltId, ctx: GossipContext): void {
  if (isSeated(ctx.world.roster.view(), from)) ctx.respond(call, { type: "accepted" });
  else refuse(call, notAMember, null, ctx);
}

function bytesOf(rows: readonly SignedRow[]): number {
  return rows.reduce((sum, row) => sum + rowBytes(row), 0);
}

/**
 * Whether these rows form a chain of admissions from a known bolt to the key. This cheap check comes first: an outsider
 * cannot sign such a chain, so it cannot use up the rate limit of the full check.
 */
function isInChain(rows: readonly SignedRow[], key: BoltId, { roster }: World): boolean {
  const named = new Set<BoltId>();
  const isKnown = (bolt: BoltId): boolean => named.has(bolt) || roster.index.knowsKey(bolt);
  for (const { message } of [...rows].sort((a, b) => a.message.rank - b.message.rank)) {
    const { body, origin } = message;
    if (!isKnown(origin)) continue;
    if (body.kind === "admit") named.add(body.key);
    if (body.kind === "leave" && body.successor !== null) named.add(body.successor.key);
  }
  return isKnown(key);
}

/** The roster as it would be with these new rows. */
function rosterWith(news: readonly SignedRow[], { roster }: World): Roster {
  if (news.length === 0 || roster.view().genesis === null) return roster;
  return Roster.restore({ rows: [...roster.index.all(), ...news], waiting: [], profiles: [] });
}

/** The row that undid the admission of the key, or that of its sponsor, and so on. */
export function undoingRow(key: BoltId, roster: Roster): SignedRow | null {
  const { orphans } = roster.view();
  let orphan = orphans.get(key);
  for (let left = orphans.size; orphan !== undefined && left > 0; left--) {
    if (orphan.why.row !== null) return roster.get(orphan.why.row) ?? null;
    orphan = orphans.get(roster.get(orphan.admit)?.message.origin ?? key);
  }
  return null;
}

/** The REMOVE or LEAVE that ended the membership of the key. */
export function exitRow(key: BoltId, roster: Roster): SignedRow | null {
  const standing = roster.view().byId.get(key)?.standing;
  return standing?.status === "removed" || standing?.status === "left" ? (roster.get(standing.row) ?? null) : null;
}

function refuse(call: CallId, refusal: Refusal, row: SignedRow | null, ctx: GossipContext): void {
  ctx.respond(call, { type: "refused", refusal, row });
}

function idOf({ message }: SignedRow): RowId {
  return message.id;
}

/** This refusal does not fail an exchange, because the refusing bolt goes on to request the missing rows. */
export const rowsWait: Refusal = {
  code: "ROWS_WAIT",
  message: "Some of these rows name others that the bolt that was asked does not hold yet.",
};
const notAMember: Refusal = {
  code: "NOT_A_MEMBER",
  message: "This key is not on the member list of the bolt that was asked.",
  // A bolt that was just admitted is on the roster as soon as the row has arrived.
  retryAfterS: 2,
};
const busy: Refusal = { code: "BUSY", message: "Too many new bolts are connecting at once.", retryAfterS: 1 };
const presentable = `A new bolt can show at most ${gossipLimits.presentedRows} rows or ${gossipLimits.presentedBytes / 1_048_576} MiB to prove its admission`;
const tooLong: Refusal = { code: "BUSY", message: `${presentable}, and this one has shown more.` };
const farBehind: Refusal = {
  code: "NOT_A_MEMBER",
  message: `${presentable}, and this member has missed over half of that. Let it reach a bolt that it knows.`,
};

function removed(key: BoltId): Refusal {
  return { code: "REMOVED", message: "The server's key was removed from the spanner, which is final.", value: key };
}
