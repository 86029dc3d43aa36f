/**
 * Asks for a newer beacon before a peer counts as stale. At half the stale age this bolt asks the peer itself
 * once, and then two other bolts, among them one that has heard it lately. The age of a relayed beacon includes the time
 * for which the relay held it.
 *
 *   idle --half the age--> asking-author --nothing newer--> asking-others --nothing newer--> resting --> idle
 *     ^                      | newer, from the author         | newer, relayed
 *     '----------------------'                                '--> resting
 *
 * One timer checks all peers when the first is due, so a beacon that comes in time costs nothing here.
 */
import type { BoltId } from "../../../kernel/id.ts";
import { after, earliest, micros, toMs, type Micros } from "../../../kernel/time.ts";
import type { PeerReply } from "../../../protocol/peer.ts";
import type { CallOutcome, World } from "../../context.ts";
import type { SpannerWorld } from "../world.ts";
import { ageOf, intervalOf, isSeated, jittered, sendsBeacons, staleAfter } from "./peer.ts";
import { hearsByMulticast, reportHearing } from "./links.ts";
import {
  gossipSpans,
  type GossipRoom,
  type GossipContinuation,
  type GossipState,
  type GossipContext,
  type Peer,
  type BeaconQuery,
} from "./state.ts";
import { nextBeacon } from "./own-beacons.ts";

type QueryContinuation = Extract<GossipContinuation, { type: "query" }>;
const idle: BeaconQuery = { phase: "idle" };

/** Checks all peers if the shared timer has expired. */
export function onCheckDue(room: GossipRoom, ctx: GossipContext): void {
  const { state } = room;
  if (state.checkAt === null || state.checkAt > ctx.world.now) return;
  if (!sendsBeacons(ctx.world)) {
    state.checkAt = null;
    return;
  }
  let next: Micros | undefined;
  for (const [id, peer] of state.peers) next = earliest(next, checkPeer(room, id, peer, ctx));
  state.checkAt = next ?? null;
}

/** Does what is due for one peer and returns when it needs the next check. */
function checkPeer(room: GossipRoom, id: BoltId, peer: Peer, ctx: GossipContext): Micros | undefined {
  const { now } = ctx.world;
  if (peer.link?.saidHearing === true && !hearsByMulticast(peer, now)) reportHearing(id, peer, ctx);
  if (peer.query.phase === "resting" && peer.query.until <= now) peer.query = idle;
  const half = halfStaleAt(peer, ctx.world);
  if (peer.query.phase === "idle" && half <= now) askAuthor(room, id, peer, ctx);
  const lapses =
    peer.link?.saidHearing === true && peer.multicastAt !== null
      ? multicastLapsesAt(peer, peer.multicastAt)
      : undefined;
  return earliest(lapses, queryDue(peer, half));
}

/** The moment at which the peer reaches half of the age that makes it stale. */
function halfStaleAt(peer: Peer, world: World): Micros {
  return after(peer.at, micros(staleAfter(peer, world) / 2));
}

function multicastLapsesAt(peer: Peer, heardAt: Micros): Micros {
  return after(heardAt, micros(3 * intervalOf(peer) + 1));
}

function queryDue(peer: Peer, half: Micros): Micros | undefined {
  if (peer.query.phase === "idle") return half;
  return peer.query.phase === "resting" ? peer.query.until : undefined;
}

function askAuthor(room: GossipRoom, id: BoltId, peer: Peer, ctx: GossipContext): void {
  const round = ctx.world.now;
  peer.queryRounds++;
  if (!ctx.world.links.has(id)) return askOthers(room, id, peer, round, ctx);
  peer.query = { phase: "asking-author", round };
  ask(id, id, round, ctx);
}

function askOthers(room: GossipRoom, id: BoltId, peer: Peer, round: Micros, ctx: GossipContext): void {
  const others = [...ctx.world.links].filter((other) => other !== id && room.state.peers.has(other));
  // Across a lasting cut only a few bolts hear the peer, and two that are drawn would often be none of them.
  const known = peer.relay === null ? -1 : others.indexOf(peer.relay);
  if (known < 0) peer.relay = null;
  const queried = known < 0 ? [] : others.splice(known, 1);
  while (queried.length < 2 && others.length > 0) {
    queried.push(...others.splice(ctx.random.below(others.length), 1));
  }
  if (queried.length === 0) return pauseQuery(room, peer, false, ctx);
  peer.query = { phase: "asking-others", round, open: queried.length };
  for (const other of queried) ask(id, other, round, ctx);
}

function ask(author: BoltId, from: BoltId, round: Micros, ctx: GossipContext): void {
  const continuation = { type: "query", author, from, round } as const;
  ctx.call({ bolt: from }, { type: "newest-beacon", author }, gossipSpans.queryTimeout, continuation);
}

/**
 * Continues after the reply to a query. `isNews` says whether it brought a newer beacon, which is already handled.
 * `held` is the age of its beacon at the sender, or null without one.
 */
export function onQueryReply(
  room: GossipRoom,
  continuation: QueryContinuation,
  isNews: boolean,
  held: Micros | null,
  ctx: GossipContext,
): void {
  const peer = room.state.peers.get(continuation.author);
  if (peer === undefined) return;
  const { from, author } = continuation;
  const isRecent = held !== null && held < staleAfter(peer, ctx.world) / 2;
  if (from === peer.relay && !isRecent) peer.relay = null;
  else if (from !== author && isRecent) peer.relay ??= from;
  const { query } = peer;
  if (
    query.phase === "asking-author" &&
    query.round === continuation.round &&
    continuation.from === continuation.author
  ) {
    if (isNews) peer.query = idle;
    else askOthers(room, continuation.author, peer, query.round, ctx);
  } else if (query.phase === "asking-others" && query.round === continuation.round) {
    peer.query = { ...query, open: query.open - 1 };
    if (peer.query.open === 0) pauseQuery(room, peer, false, ctx);
  }
  if (peer.query.phase === "idle") checkBy(room.state, halfStaleAt(peer, ctx.world));
}

/** The beacon in a reply and how long the sender held it; null if there is none, or it has another author. */
export function beaconInReply(
  outcome: CallOutcome,
  author: BoltId,
): Pick<Extract<PeerReply, { type: "beacon" }>, "beacon" | "heldMs"> | null {
  if (!outcome.ok || outcome.reply.type !== "beacon") return null;
  const { beacon, heldMs } = outcome.reply;
  return beacon?.message.author === author ? { beacon, heldMs } : null;
}

/** Pauses the queries for a quarter of the stale age. The pause doubles with each round that brings no newer beacon. */
export function pauseQuery({ state }: GossipRoom, peer: Peer, hasNews: boolean, ctx: GossipContext): void {
  if (hasNews) peer.queryRounds = 0;
  const quarter = staleAfter(peer, ctx.world) / 4;
  const grown = Math.min(quarter * 2 ** Math.min(peer.queryRounds, 10), gossipSpans.longestRest);
  const span = micros(Math.max(quarter, grown));
  peer.query = { phase: "resting", until: after(ctx.world.now, jittered(span, ctx.random.word())) };
  checkBy(state, peer.query.until);
}

/** Ends the pause of the queries about a peer, because a new stream allows asking the peer itself. */
export function resumeQuery({ state }: GossipRoom, id: BoltId, world: World): void {
  const peer = state.peers.get(id);
  if (peer === undefined || peer.query.phase === "idle") return;
  peer.query = idle;
  checkBy(state, world.now);
}

/** Makes sure that the peers are checked no later than `at`. */
export function checkBy(state: GossipState, at: Micros): void {
  if (state.checkAt === null || at < state.checkAt) state.checkAt = at;
}

/** Answers `newest-beacon` with a fresh beacon of this bolt, or with the newest one of a peer and its age. */
export function answerBeaconOf(room: GossipRoom, author: BoltId, world: SpannerWorld): PeerReply {
  if (author === world.self) {
    return { type: "beacon", beacon: null, fresh: nextBeacon(room, world), heldMs: 0 };
  }
  const peer = room.state.peers.get(author);
  const age = peer === undefined || !isSeated(world.roster.view(), author) ? null : ageOf(peer, world.now);
  if (peer === undefined || age === null) return { type: "beacon", beacon: null, fresh: null, heldMs: 0 };
  return { type: "beacon", beacon: peer.newest, fresh: null, heldMs: Math.ceil(toMs(age)) };
}
