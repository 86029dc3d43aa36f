/**
 * Handles received beacons. A peer's beacon is accepted, by any path, when it is newer than the peer's high-water mark
 * (peer.ts). An older one changes nothing; if it came on a stream, its sender is shown the newer one (GS-4,
 * GS-101). This code runs for every beacon of every bolt, so it does only a few look-ups.
 *
 * Duplicates (GS-14, T12): when two processes sign with one key, as on a cloned machine, the incarnation in their
 * beacons goes up and down. Harmless causes look different. A restart goes up once and never down, a delayed beacon
 * goes down once, and replayed beacons were written before the newer incarnation began. So a bolt is marked after three
 * drops with new beacons, spread over two intervals or ten seconds. Two different beacons with one number mark it at
 * once.
 *
 * A bolt can also receive beacons with its own key that it never sent: from an incarnation that its disk forgot, or
 * from a clone. It then jumps to a higher incarnation. Once marked as a duplicate it stops jumping until the other
 * process has been silent for three intervals: an operator decides which one to stop.
 */
import type { BoltId } from "../../../kernel/id.ts";
import { cover } from "../../../kernel/coverage.ts";
import { after, micros, millisecondUs, secondUs, type Micros } from "../../../kernel/time.ts";
import type { Beacon, SignedBeacon } from "../../../protocol/fleet.ts";
import type { World } from "../../context.ts";
import { followableMax } from "../incarnation.ts";
import { checkBy, pauseQuery } from "./freshness.ts";
import { onDigest, reportHearing, repeatHearing } from "./links.ts";
import {
  clampInterval,
  compareHighWater,
  intervalOf,
  staleAfter,
  writeHighWaterLater,
  writeHighWaterNow,
} from "./peer.ts";
import {
  gossipLimits,
  gossipSpans,
  type GossipRoom,
  type GossipContext,
  type Peer,
  type DuplicateEvidence,
} from "./state.ts";

/** How a beacon arrived. `relay` means that it came from a bolt other than its author. */
export type BeaconPath = "multicast" | "stream" | "relay";

/** Ten years. An age that starts below this can still be encoded as it grows. */
const heldMsMax = 315_360_000_000;

/** The time that relays held a beacon; an impossible one counts as 0. */
export function heldUs(heldMs: number): Micros {
  return micros(heldMs > 0 && heldMs < heldMsMax ? heldMs * millisecondUs : 0);
}

/** Handles a beacon of another bolt. Returns true if it was accepted as the newest. */
export function onBeacon(
  room: GossipRoom,
  beacon: SignedBeacon,
  path: BeaconPath,
  held: Micros,
  ctx: GossipContext,
): boolean {
  const { message } = beacon;
  const { author } = message;
  const peer = room.state.peers.get(author);
  if (peer === undefined || message.genesis !== ctx.world.roster.view().genesis) return false;
  const order = compareHighWater(message, peer.highWater);
  if (order < 0 && !isBelievedBelowHighWater(peer, path)) {
    onOlderBeacon(author, peer, message, path, ctx);
    return false;
  }
  if (order === 0 && (peer.newest !== null || path === "multicast")) {
    onRepeatedBeacon(room, peer, beacon, path, held, ctx);
    return false;
  }
  acceptBeacon(room, peer, beacon, path, held, ctx);
  if (path === "multicast") noteMulticast(room, author, peer, message, ctx);
  else if (path === "stream") repeatHearing(author, peer, ctx);
  onDigest(room, author, message, ctx);
  return true;
}

/**
 * Whether to accept a beacon that is older than the peer's high-water mark. A peer that was restored from a backup
 * sends such beacons, and is normally shown its newer one so that it catches up. After our own restart we have only the
 * high-water mark, and no beacon to show. The peer is then believed if the beacon came on its own stream, which cannot
 * carry replays.
 */
function isBelievedBelowHighWater({ newest }: Peer, path: BeaconPath): boolean {
  return newest === null && path === "stream";
}

function acceptBeacon(
  room: GossipRoom,
  peer: Peer,
  beacon: SignedBeacon,
  path: BeaconPath,
  held: Micros,
  ctx: GossipContext,
): void {
  const { message } = beacon;
  const { world } = ctx;
  const isNewIncarnation = message.incarnation > peer.highWater.incarnation;
  if (isNewIncarnation) {
    onNewIncarnation(peer, message);
    peer.lastLife = peer.newest;
    peer.multicastNumber = -1;
  }
  const intervalMs = peer.newest?.message.intervalMs;
  peer.highWater.incarnation = message.incarnation;
  peer.highWater.number = message.number;
  peer.newest = beacon;
  peer.at = micros(world.now - held);
  peer.path = path;
  peer.skewMs = message.wallMs - (world.clockMs - Math.round(held / millisecondUs));
  if (intervalMs !== message.intervalMs) checkBy(room.state, after(peer.at, micros(staleAfter(peer, world) / 2)));
  if (path === "relay") pauseQuery(room, peer, true, ctx);
  else {
    peer.directIncarnation = message.incarnation;
    peer.query = idle;
    peer.queryRounds = 0;
  }
  if (isNewIncarnation) writeHighWaterNow(room, message.author, ctx);
  else writeHighWaterLater(room, message.author, ctx);
}

const idle = { phase: "idle" } as const;

/**
 * Handles a beacon with the same number as the newest one. If its contents differ, the peer is a duplicate. Otherwise
 * it may show that the beacon is older than assumed, or that multicast from this peer works.
 */
function onRepeatedBeacon(
  room: GossipRoom,
  peer: Peer,
  beacon: SignedBeacon,
  path: BeaconPath,
  held: Micros,
  ctx: GossipContext,
): void {
  const id = beacon.message.author;
  onSameNumber(id, peer, beacon, ctx);
  if (peer.newest === null) return;
  peer.at = micros(Math.min(peer.at, ctx.world.now - held));
  if (path !== "multicast" || peer.multicastNumber >= beacon.message.number) return;
  peer.path = "multicast";
  noteMulticast(room, id, peer, beacon.message, ctx);
}

/** Records a multicast beacon. Each counts once, so that replays cannot make multicast seem to work (T16). */
function noteMulticast({ state }: GossipRoom, id: BoltId, peer: Peer, message: Beacon, ctx: GossipContext): void {
  peer.multicastAt = ctx.world.now;
  peer.multicastNumber = message.number;
  if (peer.link === null || peer.link.saidHearing === true) return;
  reportHearing(id, peer, ctx);
  // The peer stops counting as heard by multicast after three silent intervals, so it is checked just after those.
  checkBy(state, after(ctx.world.now, micros(3 * intervalOf(peer) + 1)));
}

/** Handles an outdated beacon. A datagram is never answered (T22); a sender on a stream is sent the newer beacon. */
function onOlderBeacon(id: BoltId, peer: Peer, message: Beacon, path: BeaconPath, ctx: GossipContext): void {
  if (path === "relay") return;
  if (message.incarnation < peer.highWater.incarnation) onOlderIncarnation(id, peer, message, ctx);
  if (path !== "stream" || peer.newest === null || message.incarnation === peer.highWater.incarnation) return;
  const { now } = ctx.world;
  if (peer.shownAt !== null && now - peer.shownAt < gossipSpans.soonGap) return;
  peer.shownAt = now;
  ctx.tell(id, { type: "newest", beacon: peer.newest });
}

const evidenceNeeded = 3;
/** Longer than any message is delayed. */
const longestSpread = 10 * secondUs;

/** Whether the bolt is marked as a duplicate: there was evidence in the last minute, or the last twenty intervals. */
export function isDuplicate(evidence: DuplicateEvidence | null, interval: Micros, now: Micros): boolean {
  return evidence?.isMarked === true && now - evidence.lastAt <= rememberedFor(interval);
}

function rememberedFor(interval: Micros): number {
  return Math.max(gossipSpans.longestRest, 20 * interval);
}

/**
 * Records that the peer has a new incarnation. The last beacon of the old one is kept as `rival`: should the old
 * incarnation send later beacons, two processes may be using the key.
 */
export function onNewIncarnation(peer: Peer, message: Beacon): void {
  if (peer.highWater.incarnation > 0) {
    peer.evidence ??= noEvidence();
    peer.evidence.rival = { incarnation: peer.highWater.incarnation, number: peer.highWater.number };
  }
  peer.beganWallMs = message.wallMs;
}

/** Collects evidence of a duplicate from a beacon of a lower incarnation that came straight from its author. */
export function onOlderIncarnation(id: BoltId, peer: Peer, message: Beacon, ctx: GossipContext): void {
  peer.evidence ??= noEvidence();
  const { rival } = peer.evidence;
  if (rival !== null && compareHighWater(message, rival) <= 0) return;
  peer.evidence.rival = { incarnation: message.incarnation, number: message.number };
  // It is no evidence if it was written before the newer incarnation began, or if the last direct beacon was of this
  // same incarnation: only a fresh drop counts.
  if (message.wallMs <= peer.beganWallMs || peer.directIncarnation === message.incarnation) return;
  peer.directIncarnation = message.incarnation;
  addEvidence(id, peer.evidence, intervalOf(peer), ctx);
}

/** Marks the peer as a duplicate if this beacon has the number of its newest one, but other contents. */
export function onSameNumber(id: BoltId, peer: Peer, beacon: SignedBeacon, ctx: GossipContext): void {
  if (peer.newest === null || peer.newest === beacon) return;
  const held = peer.newest.message;
  const { wallMs, digest, head } = beacon.message;
  if (held.wallMs === wallMs && held.digest === digest && held.head === head) return;
  peer.evidence ??= noEvidence();
  markDuplicate(id, peer.evidence, "two different heartbeats under one number", ctx);
}

/**
 * Handles a beacon signed with this bolt's own key. One of this process is an echo and is ignored, unless its number
 * was never sent. Any other comes from before a restore or from a clone. It is evidence of a clone if it was written
 * after our start, or, since clocks may differ, if it overtakes us again an interval after a jump. If its incarnation is
 * higher than ours, this bolt jumps: it raises its incarnation above that one.
 */
export function onOwnBeacon({ state }: GossipRoom, beacon: SignedBeacon, ctx: GossipContext): void {
  const { sender } = state;
  const { world } = ctx;
  const { message } = beacon;
  if (message.genesis !== world.roster.view().genesis || world.self === null) return;
  if (world.ownIncarnations.has(message.incarnation)) {
    if (message.incarnation !== world.incarnation || message.number < sender.nextNumber) return;
    sender.evidence ??= noEvidence();
    return markDuplicate(
      world.self,
      sender.evidence,
      "a heartbeat of this incarnation that this process never sent",
      ctx,
    );
  }
  reportPastBeacon(sender, beacon, ctx);
  const rival = sender.evidence?.rival ?? null;
  const isNews = rival === null || compareHighWater(message, rival) > 0;
  const interval = clampInterval(world.config.tier1Us);
  const isOvertaken = message.incarnation > world.incarnation && world.now > (sender.jumpedAt ?? Infinity) + interval;
  if (isNews && (message.wallMs > sender.startedWallMs || isOvertaken)) {
    sender.evidence ??= noEvidence();
    sender.evidence.rival = { incarnation: message.incarnation, number: message.number };
    addEvidence(world.self, sender.evidence, interval, ctx);
  }
  if (message.incarnation > world.incarnation && mayJump(state.sender, message, world)) {
    cover("a bolt jumped above an incarnation that it had forgotten");
    sender.jumpedAt = world.now;
    ctx.note({ what: "jump", detail: "restored from a backup; caught up with the other bolts" });
    ctx.emit({ type: "jump", above: message.incarnation });
  }
}

/**
 * Handles a beacon of this key that this process did not send. If the beacon announces another fleet than the one on
 * this disk, the disk may have been restored from a backup, and the other rooms are told (T55).
 *
 * The beacon counts as this bolt's own past if it was written before the start, or arrives within one interval of the
 * start; its fleet is then fetched back (`past-beacon`). Otherwise it is a clone's, or our clock was set back. Then the
 * members are only asked who serves our envoys (`served-elsewhere`), which is harmless beside a clone.
 */
function reportPastBeacon(sender: GossipRoom["state"]["sender"], beacon: SignedBeacon, ctx: GossipContext): void {
  const { message } = beacon;
  const { now, config } = ctx.world;
  const isNews = sender.past === null || compareHighWater(message, sender.past) > 0;
  if (!isNews) return;
  const isPast =
    message.wallMs <= sender.startedWallMs || now <= after(sender.startedAt, clampInterval(config.tier1Us));
  if (isPast) sender.past = { incarnation: message.incarnation, number: message.number };
  if (message.fleet.root === ctx.world.fleetHead().root) return;
  ctx.emit(isPast ? { type: "past-beacon", beacon } : { type: "served-elsewhere" });
}

function mayJump(sender: GossipRoom["state"]["sender"], message: Beacon, world: World): boolean {
  const { evidence } = sender;
  if (evidence?.isMarked === true && world.now - evidence.lastAt <= 3 * clampInterval(world.config.tier1Us))
    return false;
  if (world.ownIncarnations.size >= gossipLimits.livedIncarnations || message.incarnation > followableMax) return false;
  return sender.jumpedAt === null || world.now >= after(sender.jumpedAt, gossipSpans.soonGap);
}

function noEvidence(): DuplicateEvidence {
  return { rival: null, count: 0, firstAt: 0 as Micros, lastAt: 0 as Micros, isMarked: false };
}

/** Counts one sign of a duplicate, and marks the bolt once there are enough over a long enough time. */
function addEvidence(id: BoltId, evidence: DuplicateEvidence, interval: Micros, ctx: GossipContext): void {
  const { now } = ctx.world;
  if (evidence.count === 0 || now - evidence.lastAt > rememberedFor(interval)) {
    evidence.count = 0;
    evidence.firstAt = now;
    evidence.isMarked = false;
  }
  evidence.count++;
  evidence.lastAt = now;
  if (evidence.count >= evidenceNeeded && now - evidence.firstAt >= Math.min(2 * interval, longestSpread)) {
    markDuplicate(id, evidence, "two incarnations of this key send heartbeats at once", ctx);
  }
}

function markDuplicate(id: BoltId, evidence: DuplicateEvidence, text: string, ctx: GossipContext): void {
  const { world } = ctx;
  const wasMarked = evidence.isMarked && world.now - evidence.lastAt <= gossipSpans.longestRest;
  evidence.isMarked = true;
  evidence.lastAt = world.now;
  if (wasMarked) return;
  cover("two servers with one key were noticed");
  ctx.note({ what: "duplicate", about: id, detail: text });
  if (world.storeFailed !== null) return;
  ctx.store([{ type: "evidence", about: id, wallMs: world.wallMs, text: `duplicate: ${text}` }], [], null);
}
