/**
 * Sends this bolt's beacons: one per interval, with jitter, and one more soon after its state changes.
 *
 *   silent --a seat--> reserving --incarnation on disk, or the disk failed--> sending --no seat--> silent
 *                          ^------------------- jump: a higher incarnation --------'
 *
 * Beacon numbers must never repeat: peers drop an old number as a replay, so a bolt that counted from 0 again after a
 * restart would look dead. The incarnation is stored once, before its first beacon, and every start draws a higher one
 * than those on disk. So the numbers within an incarnation need only be counted in memory.
 */
import { required } from "../../../kernel/assert.ts";
import type { BoltId } from "../../../kernel/id.ts";
import { after, micros, toMs } from "../../../kernel/time.ts";
import type { Beacon } from "../../../protocol/fleet.ts";
import type { World } from "../../context.ts";
import type { SpannerWorld } from "../world.ts";
import { jittered, sendsBeacons } from "./peer.ts";
import { gossipSpans, type GossipRoom, type GossipContext, type BeaconSender } from "./state.ts";
import { announceAddresses } from "./new-addresses.ts";

/** Starts or stops sending beacons, by the roster and the phase. */
export function updateSender(room: GossipRoom, ctx: GossipContext): void {
  const { sender } = room.state;
  if (!sendsBeacons(ctx.world)) {
    sender.dueAt = null;
    sender.soonAt = null;
    return;
  }
  reserve(sender, ctx);
  if (sender.dueAt === null) sendBeaconSoon(room, ctx);
}

/** Stores a new incarnation before any beacon is sent under it, and starts its beacon numbers at 0. */
function reserve(sender: BeaconSender, ctx: GossipContext): void {
  const { incarnation } = ctx.world;
  if (sender.reservation.phase !== "none" && sender.reservation.incarnation === incarnation) return;
  sender.nextNumber = 0;
  if (ctx.world.storeFailed !== null) {
    sender.reservation = { phase: "held", incarnation };
    return;
  }
  sender.reservation = { phase: "storing", incarnation };
  const author = required(ctx.world.self, "a bolt that sends beacons has no key");
  ctx.store([{ type: "high-water", author, incarnation, number: 0 }], [], { type: "reserve", incarnation });
}

/**
 * Starts sending once the incarnation is stored, or the disk has failed. A silent bolt would look dead, so a failed
 * disk does not stop the beacons. The next start may then draw a lower incarnation. In that case a peer shows this bolt
 * its newest beacon, and the bolt raises its incarnation above that beacon's.
 */
export function onReserved(room: GossipRoom, incarnation: number, ctx: GossipContext): void {
  const { sender } = room.state;
  if (sender.reservation.phase !== "storing" || sender.reservation.incarnation !== incarnation) return;
  sender.reservation = { phase: "held", incarnation };
  if (sendsBeacons(ctx.world) && room.state.phase === "running") sendBeacon(room, ctx);
}

/**
 * Schedules an extra beacon, after a change of state or for a new listener. It is sent within `soonWait` (100 ms), but
 * at least `soonGap` (a second) after the last extra one.
 */
export function sendBeaconSoon({ state }: GossipRoom, ctx: GossipContext): void {
  const { sender } = state;
  if (sender.soonAt !== null || state.phase !== "running" || !sendsBeacons(ctx.world)) return;
  const wanted = after(ctx.world.now, micros(ctx.random.below(gossipSpans.soonWait)));
  const earliest = sender.soonSentAt === null ? wanted : after(sender.soonSentAt, gossipSpans.soonGap);
  sender.soonAt = micros(Math.max(wanted, earliest));
}

/** Sends a beacon if one is due. */
export function onBeaconDue(room: GossipRoom, ctx: GossipContext): void {
  const { sender } = room.state;
  const { now } = ctx.world;
  const isSoon = sender.soonAt !== null && sender.soonAt <= now;
  if (!isSoon && (sender.dueAt === null || sender.dueAt > now)) return;
  if (isSoon) sender.soonSentAt = now;
  sendBeacon(room, ctx);
}

/** Reschedules the next beacon by the new interval. */
export function onIntervalChanged({ state }: GossipRoom, ctx: GossipContext): void {
  if (state.sender.dueAt !== null) state.sender.dueAt = nextDue(ctx);
}

/** The last beacon announces an orderly stop. */
export function sendLastBeacon(room: GossipRoom, ctx: GossipContext): void {
  if (sendsBeacons(ctx.world)) sendBeacon(room, ctx);
  room.state.sender.dueAt = null;
  room.state.sender.soonAt = null;
}

function sendBeacon(room: GossipRoom, ctx: GossipContext): void {
  const { sender } = room.state;
  sender.soonAt = null;
  sender.dueAt = nextDue(ctx);
  const beacon = nextBeacon(room, ctx.world);
  if (beacon === null) return;
  ctx.beacon(beacon, true, streamReceivers(room, ctx.world));
  announceAddresses(room, beacon, ctx);
}

function nextDue(ctx: GossipContext): ReturnType<typeof after> {
  return after(ctx.world.now, jittered(ctx.world.config.tier1Us, ctx.random.word()));
}

/** The linked peers that get beacons on their stream, because they are not known to hear our multicast. */
function streamReceivers({ state }: GossipRoom, world: World): BoltId[] {
  const receivers: BoltId[] = [];
  for (const id of world.links) {
    const link = state.peers.get(id)?.link;
    if (link === undefined || link === null) continue;
    if (!world.config.multicast || !link.hearsUs) receivers.push(id);
  }
  return receivers;
}

/** Builds a beacon with the next number; null while this bolt may not send any. */
export function nextBeacon({ state }: GossipRoom, world: SpannerWorld): Beacon | null {
  const { sender } = state;
  const { genesis } = world.roster.view();
  const { reservation } = sender;
  if (reservation.phase !== "held" || reservation.incarnation !== world.incarnation) return null;
  if (genesis === null || world.self === null || !sendsBeacons(world)) return null;
  const number = sender.nextNumber++;
  sender.highWater.incarnation = reservation.incarnation;
  sender.highWater.number = number;
  return {
    genesis,
    author: world.self,
    incarnation: reservation.incarnation,
    number,
    intervalMs: Math.round(toMs(world.config.tier1Us)),
    wallMs: world.clockMs,
    digest: world.roster.digest().slice(0, 32),
    head: world.roster.index.headIds(world.self).at(-1) ?? null,
    rank: world.roster.headRank(),
    counters: world.counters,
    fleet: world.fleetHead(),
    stopping: state.phase === "stopping",
  };
}
