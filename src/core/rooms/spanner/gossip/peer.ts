/**
 * Functions about one peer: its high-water mark, the age of its newest beacon, and its seat. A bolt has a seat while
 * the roster lists it as a member, or as orphaned.
 *
 * The high-water mark is the incarnation and number of an author's newest accepted beacon. No older beacon is accepted
 * again, even after a restart (GS-4, T16). Marks rise in memory with each beacon and are written in batches. The first
 * mark of a new incarnation is written at once, or a replay after a restart could bring back the old incarnation.
 */
import type { BoltId } from "../../../kernel/id.ts";
import { after, between, micros, ofMs, type Micros } from "../../../kernel/time.ts";
import type { Write } from "../../../protocol/durable.ts";
import type { RosterView } from "../../../roster/view.ts";
import { staleIntervals, type World } from "../../context.ts";
import { gossipSpans, type GossipRoom, type GossipContext, type HighWaterMark, type Peer } from "./state.ts";
import { hasPeers } from "../../../roster/pairs.ts";

/** Negative, zero or positive as `a` is older than, the same as or newer than `b`. */
export function compareHighWater(
  a: { readonly incarnation: number; readonly number: number },
  b: { readonly incarnation: number; readonly number: number },
): number {
  return a.incarnation - b.incarnation || a.number - b.number;
}

/** The high-water mark of a key, with or without a seat; undefined when none of its beacons ever came. */
export function highWaterOf({ state }: GossipRoom, author: BoltId): HighWaterMark | undefined {
  const highWater = state.peers.get(author)?.highWater ?? state.unseatedHighWater.get(author);
  return highWater === undefined || highWater.incarnation === 0 ? undefined : highWater;
}

/** The author's high-water mark has risen: it is written with the next batch, at the latest after a tier-2 interval. */
export function writeHighWaterLater({ state }: GossipRoom, author: BoltId, ctx: GossipContext): void {
  state.unwritten.add(author);
  state.writeHighWaterAt ??= after(ctx.world.now, ctx.world.config.tier2Us);
}

/** Writes the high-water marks that have risen since the last write. */
export function writeHighWater(room: GossipRoom, ctx: GossipContext): void {
  const { state } = room;
  state.writeHighWaterAt = null;
  const writes = [...state.unwritten].flatMap((author) => writeOf(room, author));
  state.unwritten.clear();
  if (writes.length > 0 && ctx.world.storeFailed === null) ctx.store(writes, [], null);
}

/** Writes one high-water mark now. */
export function writeHighWaterNow(room: GossipRoom, author: BoltId, ctx: GossipContext): void {
  room.state.unwritten.delete(author);
  const writes = writeOf(room, author);
  if (writes.length > 0 && ctx.world.storeFailed === null) ctx.store(writes, [], null);
}

function writeOf(room: GossipRoom, author: BoltId): Write[] {
  const highWater = highWaterOf(room, author);
  return highWater === undefined
    ? []
    : [{ type: "high-water", author, incarnation: highWater.incarnation, number: highWater.number }];
}

/** The beacon interval that the peer states. It is clamped, or a hostile peer could avoid ever being stale. */
export function intervalOf(peer: Peer): Micros {
  if (peer.newest === null) return gossipSpans.intervalShortest;
  return clampInterval(ofMs(peer.newest.message.intervalMs));
}

/** The interval within its bounds. */
export function clampInterval(interval: Micros): Micros {
  const { intervalShortest, intervalLongest } = gossipSpans;
  return interval < intervalShortest ? intervalShortest : interval > intervalLongest ? intervalLongest : interval;
}

/**
 * The age at which a peer is stale: the configured one, or else three of its beacon intervals. Our own interval is used
 * until one of its beacons arrives.
 */
export function staleAfter(peer: Peer, world: World): Micros {
  if (world.config.staleAfterUs !== null) return world.config.staleAfterUs;
  return micros(staleIntervals * (peer.newest === null ? clampInterval(world.config.tier1Us) : intervalOf(peer)));
}

/**
 * The age of the newest beacon; null without one. It includes the time for which relays held the beacon, so a beacon
 * never looks younger than it is (GS-9, T18).
 */
export function ageOf(peer: Peer, now: Micros): Micros | null {
  return peer.newest === null ? null : between(peer.at, now);
}

/** Whether there is a beacon that is not stale. */
export function isFresh(peer: Peer, world: World): boolean {
  const age = ageOf(peer, world.now);
  return age !== null && age <= staleAfter(peer, world);
}

/** The span plus or minus up to a tenth. `word` is a random number in [0, 2^32). */
export function jittered(span: Micros, word: number): Micros {
  return micros(span * (0.9 + (0.2 * word) / 0x100000000));
}

/** Whether the key is a member, or waits for a seat because all are taken. */
export function isSeated(view: RosterView, bolt: BoltId): boolean {
  const status = view.byId.get(bolt)?.standing.status;
  return status === "member" || status === "orphaned";
}

/** Whether this bolt sends beacons: it is on its own roster and neither out nor on its way in. */
export function sendsBeacons(world: World): boolean {
  const { phase, self } = world;
  const isIn = phase === "member" || phase === "leaving" || phase === "orphaned";
  return isIn && hasPeers(world) && self !== null && isSeated(world.roster.view(), self);
}
