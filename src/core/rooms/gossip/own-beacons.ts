/**
 * This bolt's own beacons: one an interval with jitter, and one more soon after own state changed (GS-1, GS-2).
 *
 *   silent --a seat--> reserving --incarnation on disk, or the disk failed--> sending --no seat--> silent
 *                          ^------------------- jump: a higher incarnation --------'
 *
 * Numbers are reserved by incarnation, in one write before its first beacon: a start draws an incarnation above every
 * one on disk, so within one the numbers only need to grow in memory, and nothing is written per block of them (GS-3).
 */
import { required } from "../../kernel/assert.ts";
import type { BoltId } from "../../kernel/id.ts";
import { after, micros, toMs } from "../../kernel/time.ts";
import type { Beacon } from "../../protocol/fleet.ts";
import type { World } from "../context.ts";
import { jittered, sendsBeacons } from "./peer.ts";
import { gossipSpans, type GossipRoom, type GossipContext, type BeaconSender } from "./state.ts";
import { announceProfile } from "./new-addresses.ts";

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
 * The incarnation is on disk, or the disk failed. Then the bolt sends all the same: a silent one would look dead, and
 * if it later starts with a lower incarnation, it is shown its newest beacon and jumps.
 */
export function onReserved(room: GossipRoom, incarnation: number, ctx: GossipContext): void {
  const { sender } = room.state;
  if (sender.reservation.phase !== "storing" || sender.reservation.incarnation !== incarnation) return;
  sender.reservation = { phase: "held", incarnation };
  if (sendsBeacons(ctx.world) && room.state.phase === "running") sendBeacon(room, ctx);
}

/** Own state changed, or there is a new listener: a beacon within 200 ms, at most one such a second. */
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

/** The interval was changed: the next beacon comes by the new one. */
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
  announceProfile(room, beacon, ctx);
}

function nextDue(ctx: GossipContext): ReturnType<typeof after> {
  return after(ctx.world.now, jittered(ctx.world.config.tier1Us, ctx.random.word()));
}

/** Linked peers that have not reported to hear this bolt by multicast. */
export function streamReceivers({ state }: GossipRoom, world: World): BoltId[] {
  const receivers: BoltId[] = [];
  for (const id of world.links) {
    const link = state.peers.get(id)?.link;
    if (link === undefined || link === null) continue;
    if (!world.config.multicast || !link.hearsUs) receivers.push(id);
  }
  return receivers;
}

/** The next beacon, under a number of its own; null while this bolt may not send any. */
export function nextBeacon({ state }: GossipRoom, world: World): Beacon | null {
  const { sender } = state;
  const { genesis } = world.roster.view();
  const { reservation } = sender;
  if (reservation.phase !== "held" || reservation.incarnation !== world.incarnation) return null;
  if (genesis === null || world.self === null || !sendsBeacons(world)) return null;
  const number = sender.nextNumber++;
  sender.mark.incarnation = reservation.incarnation;
  sender.mark.number = number;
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
