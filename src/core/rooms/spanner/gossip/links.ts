/**
 * Tracks peers and their streams, and decides when to exchange rosters with whom.
 *
 * On a new stream each side says whether it hears the other by multicast, shows the newest beacon it has of the other,
 * and plans an exchange when rosters may differ (GS-7).
 *
 * Every beacon has a digest of its author's roster. One that differs from ours leads to one exchange after a random
 * wait of up to 300 ms, if the digests still differ then (GS-11). Often a pushed row or another exchange has made them
 * equal. So one new row causes at most one exchange per bolt, not one per pair of bolts (GS-12).
 *
 * A peer seems to be behind if its digest was ours a while ago, or if its newest rows rank below ours. That peer will
 * ask us, so we wait one and a half intervals longer. An exchange for the periodic audit or for missing rows is
 * "requested": it begins even when the digests are equal.
 */
import type { BoltId } from "../../../kernel/id.ts";
import { after, earliest, micros, type Micros } from "../../../kernel/time.ts";
import type { Beacon } from "../../../protocol/fleet.ts";
import type { World } from "../../context.ts";
import { sendBeaconSoon } from "./own-beacons.ts";
import { intervalOf, isSeated, jittered, sendsBeacons } from "./peer.ts";
import {
  gossipLimits,
  gossipSpans,
  type GossipRoom,
  type Exchanges,
  type GossipContext,
  type HighWaterMark,
  type Link,
  type Peer,
  type PendingExchange,
} from "./state.ts";
import type { PeerNotification } from "../../../protocol/peer.ts";
import { tellDisk } from "./disk-reports.ts";

/** A stream has opened or closed. Closing it discards what both sides reported on it. */
export function onLink(room: GossipRoom, id: BoltId, up: boolean, ctx: GossipContext): void {
  const peer = room.state.peers.get(id);
  if (peer === undefined) return;
  if (up) return onPeerLinked(room, id, peer, ctx);
  peer.link = null;
}

export function onPeerLinked(room: GossipRoom, id: BoltId, peer: Peer, ctx: GossipContext): void {
  peer.link = { saidHearing: null, hearsUs: false };
  reportHearing(id, peer, ctx);
  // The peer may have restarted from an old disk, and its first multicast beacon may have come before the stream. So it
  // is also sent the last beacon of its previous incarnation. The higher one goes first, since a bolt jumps once a second.
  for (const beacon of [peer.newest, peer.lastLife]) {
    if (beacon === null) continue;
    peer.shownAt = ctx.world.now;
    ctx.tell(id, { type: "newest", beacon });
  }
  sendBeaconSoon(room, ctx);
  planExchangeOnLink(room, id, peer, ctx);
  ctx.emit({ type: "linked", bolt: id });
  tellAnew(room, id, peer.link, ctx);
}

/** Has all rooms tell a peer what they otherwise send only when it changes. */
function tellAnew(room: GossipRoom, id: BoltId, link: Link, ctx: GossipContext): void {
  delete link.saidDisk;
  delete link.saidDiskFailed;
  tellDisk(room, id, link, ctx);
  reportDisk(room, ctx);
  ctx.emit({ type: "untold", bolt: id });
}

/** The peer says whether it hears us by multicast. If not, it gets our beacons on the stream from now on. */
export function onHearingReport(
  room: GossipRoom,
  id: BoltId,
  { multicast: hears, isDiskFailed, disk }: Extract<PeerNotification, { type: "hearing" }>,
  ctx: GossipContext,
): void {
  const link = room.state.peers.get(id)?.link;
  if (link === undefined || link === null) return;
  if (isDiskFailed === true) link.isDiskFailed = true;
  if (disk !== undefined) link.disk = disk;
  if (link.isKnownThere !== true) {
    // A peer drops what it is told until it has started and knows of this bolt's admission. Only then does it report.
    link.isKnownThere = true;
    tellAnew(room, id, link, ctx);
  }
  if (link.hearsUs === hears) return;
  link.hearsUs = hears;
  if (!hears) sendBeaconSoon(room, ctx);
}

/** Whether a beacon of the peer came by multicast within three of its intervals. */
export function hearsByMulticast(peer: Peer, now: Micros): boolean {
  return peer.multicastAt !== null && now - peer.multicastAt <= 3 * intervalOf(peer);
}

/** Tells the peer whether this bolt hears it by multicast, when that changed. */
export function reportHearing(id: BoltId, peer: Peer, ctx: GossipContext): void {
  if (peer.link === null) return;
  const multicast = hearsByMulticast(peer, ctx.world.now);
  if (peer.link.saidHearing === multicast) return;
  peer.link.saidHearing = multicast;
  ctx.tell(id, { type: "hearing", multicast });
}

/** Tells each linked peer once that the disk here takes no writes. */
export function reportDisk({ state }: GossipRoom, ctx: GossipContext): void {
  if (ctx.world.storeFailed === null) return;
  for (const [id, { link }] of state.peers) {
    if (link === null || link.saidDiskFailed === true) continue;
    link.saidDiskFailed = true;
    ctx.tell(id, { type: "hearing", multicast: link.saidHearing === true, isDiskFailed: true });
  }
}

/**
 * Called for a beacon that came on the stream. If we have told the peer that we hear its multicast, it should have
 * stopped sending there, so the report was lost and is repeated.
 */
export function repeatHearing(id: BoltId, peer: Peer, ctx: GossipContext): void {
  if (peer.link?.saidHearing !== true) return;
  ctx.tell(id, { type: "hearing", multicast: true });
}

/**
 * Keeps one record for every other bolt with a seat, that is, every member or orphaned bolt. Bolts that were removed or
 * have left get none, so their datagrams are dropped at the cheapest check (GS-5). Their high-water marks stay, in case
 * a removal is undone.
 */
export function updatePeers(room: GossipRoom, ctx: GossipContext): void {
  const { world } = ctx;
  const view = world.roster.view();
  for (const id of Array.from(room.state.peers.keys())) if (!isSeated(view, id)) removePeer(room, id);
  for (const { id, standing } of view.admitted) {
    const hasSeat = standing.status === "member" || standing.status === "orphaned";
    if (hasSeat && id !== world.self && !room.state.peers.has(id)) addPeer(room, id, ctx);
  }
  if (world.self === null) return;
  room.state.sender.self = world.self;
  room.authors.set(world.self, room.state.sender.highWater);
}

function addPeer(room: GossipRoom, id: BoltId, ctx: GossipContext): void {
  const { state, authors } = room;
  const peer = newPeer(state.unseatedHighWater.get(id) ?? { incarnation: 0, number: 0 }, ctx.world.now);
  state.unseatedHighWater.delete(id);
  state.peers.set(id, peer);
  authors.set(id, peer.highWater);
  state.checkAt = ctx.world.now;
  if (ctx.world.links.has(id)) onPeerLinked(room, id, peer, ctx);
}

function removePeer({ state, authors }: GossipRoom, id: BoltId): void {
  const peer = state.peers.get(id);
  if (peer !== undefined && peer.highWater.incarnation > 0) state.unseatedHighWater.set(id, peer.highWater);
  state.peers.delete(id);
  state.exchanges.pending.delete(id);
  authors.delete(id);
}

function newPeer(highWater: HighWaterMark, now: Micros): Peer {
  return {
    highWater,
    newest: null,
    at: now,
    path: "none",
    skewMs: null,
    multicastAt: null,
    multicastNumber: -1,
    link: null,
    query: { phase: "idle" },
    queryRounds: 0,
    relay: null,
    shownAt: null,
    lastLife: null,
    failures: 0,
    backoffUntil: now,
    directIncarnation: 0,
    beganWallMs: 0,
    evidence: null,
  };
}

const missingTriesMax = 5;

/** Our roster digest, shortened as in beacons. Also records earlier ones: a peer that sends one is merely behind. */
export function ownDigest(exchanges: Exchanges, world: World): string {
  const full = world.roster.digest();
  if (full === exchanges.fullDigest) return exchanges.digest;
  if (exchanges.digest !== "") exchanges.past.push(exchanges.digest);
  if (exchanges.past.length > gossipLimits.pastDigests) exchanges.past.shift();
  exchanges.fullDigest = full;
  exchanges.digest = full.slice(0, 32);
  return exchanges.digest;
}

/** Plans an exchange if a peer's new beacon has another roster digest than ours. */
export function onDigest({ state }: GossipRoom, id: BoltId, { digest, rank }: Beacon, ctx: GossipContext): void {
  const { exchanges } = state;
  const { world } = ctx;
  if (digest === ownDigest(exchanges, world)) {
    const peer = state.peers.get(id);
    if (peer !== undefined) peer.failures = 0;
    return;
  }
  if (!world.links.has(id) || exchanges.running.has(id)) return;
  const isBehind = rank < world.roster.headRank() || exchanges.past.includes(digest);
  // An exchange that was put off because the peer seemed behind is brought forward once the peer has news.
  const plannedAt = exchanges.pending.get(id)?.at;
  if (plannedAt !== undefined && (isBehind || plannedAt <= world.now + gossipSpans.mismatchWait)) return;
  const delay = isBehind ? 1.5 * world.config.tier1Us : 0;
  planExchange(state.exchanges, id, "differs", state.peers.get(id), delay, ctx);
}

/** Plans an exchange on a new stream; the peer's next beacon may settle it. */
export function planExchangeOnLink({ state }: GossipRoom, id: BoltId, peer: Peer, ctx: GossipContext): void {
  if (peer.newest?.message.digest === ownDigest(state.exchanges, ctx.world)) return;
  peer.backoffUntil = ctx.world.now;
  if (!state.exchanges.pending.has(id)) {
    planExchange(state.exchanges, id, "differs", peer, gossipSpans.mismatchWait, ctx);
  }
}

/** Plans an exchange with a peer that is known to have more. */
export function requestExchange({ state }: GossipRoom, id: BoltId, delay: Micros, ctx: GossipContext): void {
  if (!ctx.world.links.has(id) || !state.peers.has(id) || state.exchanges.running.has(id)) return;
  planExchange(state.exchanges, id, "requested", state.peers.get(id), delay, ctx);
}

/** Plans the next exchange after a failure, when the backoff is over. */
export function retryExchange(exchanges: Exchanges, id: BoltId, peer: Peer, ctx: GossipContext): void {
  if (ctx.world.links.has(id)) planExchange(exchanges, id, "differs", peer, 0, ctx);
}

function planExchange(
  exchanges: Exchanges,
  id: BoltId,
  why: PendingExchange["why"],
  peer: Peer | undefined,
  delay: number,
  ctx: GossipContext,
): void {
  if (!sendsBeacons(ctx.world)) return;
  const wait = micros(delay + ctx.random.below(gossipSpans.mismatchWait));
  const at = micros(Math.max(after(ctx.world.now, wait), peer?.backoffUntil ?? 0));
  const held = exchanges.pending.get(id);
  exchanges.pending.set(id, held === undefined ? { at, why } : merged(held, { at, why }));
  exchanges.nextAt = earliest(exchanges.nextAt ?? undefined, at) ?? null;
}

function merged(a: PendingExchange, b: PendingExchange): PendingExchange {
  return { at: earliest(a.at, b.at) ?? a.at, why: a.why === "requested" ? a.why : b.why };
}

/** Requests an exchange for missing rows: first with the author of a row that waits for them, else with any peer. */
export function onMissingRows(room: GossipRoom, ctx: GossipContext): void {
  const { exchanges } = room.state;
  const { roster, links } = ctx.world;
  const isRequested =
    exchanges.running.size > 0 || [...exchanges.pending.values()].some(({ why }) => why === "requested");
  if (isRequested || roster.waitingCount() === 0) return;
  const authors = roster.waitingAuthors().filter((id) => links.has(id) && room.state.peers.has(id));
  const linked = [...links].filter((id) => room.state.peers.has(id));
  const peer =
    exchanges.missingTries === 0 ? (ctx.random.pick(authors) ?? ctx.random.pick(linked)) : ctx.random.pick(linked);
  if (peer !== undefined) requestExchange(room, peer, micros(0), ctx);
}

/** Retries a few times, with a growing delay, while rows are still missing after an exchange. */
export function retryMissingRows(room: GossipRoom, ctx: GossipContext): void {
  const { exchanges } = room.state;
  if (ctx.world.roster.waitingCount() === 0) {
    exchanges.missingTries = 0;
    return;
  }
  if (exchanges.missingTries >= missingTriesMax) return;
  exchanges.missingTries++;
  const linked = [...ctx.world.links].filter((id) => room.state.peers.has(id));
  const peer = ctx.random.pick(linked);
  const delay = micros(gossipSpans.soonGap * 2 ** exchanges.missingTries);
  if (peer !== undefined) requestExchange(room, peer, delay, ctx);
}

/** Once per tier-2 interval, requests an exchange with a random linked peer, even if digests are equal (GS-13). */
export function onAuditDue(room: GossipRoom, ctx: GossipContext): void {
  const { exchanges } = room.state;
  const { now, links } = ctx.world;
  if (exchanges.auditAt === null || exchanges.auditAt > now) return;
  planAudit(room, ctx);
  const linked = [...links].filter((id) => room.state.peers.has(id));
  const peer = ctx.random.pick(linked);
  if (peer !== undefined) requestExchange(room, peer, micros(0), ctx);
}

/** Schedules the next audit by the current interval. */
export function planAudit({ state }: GossipRoom, ctx: GossipContext): void {
  state.exchanges.auditAt = after(ctx.world.now, jittered(ctx.world.config.tier2Us, ctx.random.word()));
}

/** The peers whose exchange is due, earliest first. */
export function dueExchanges(exchanges: Exchanges, now: Micros): BoltId[] {
  const due = [...exchanges.pending].filter(([, { at }]) => at <= now);
  return due.sort(([, a], [, b]) => a.at - b.at).map(([id]) => id);
}

/** Sets `nextAt` to the earliest pending exchange. `notBefore` delays those that were due but could not begin. */
export function updateNextAt(exchanges: Exchanges, notBefore: Micros): void {
  let soonest: Micros | undefined;
  for (const { at } of exchanges.pending.values()) soonest = earliest(soonest, at);
  exchanges.nextAt = soonest === undefined ? null : micros(Math.max(soonest, notBefore));
}
