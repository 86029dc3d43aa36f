/**
 * Builds the status report of every bolt with a seat (peer.ts), oldest member first: the figures of its newest beacon,
 * the beacon's age and path, and marks such as "stale". Marks are for display and routing hints; they never
 * affect membership.
 */
import type { BoltId } from "../../../kernel/id.ts";
import { micros, toMs } from "../../../kernel/time.ts";
import type { Profile } from "../../../roster/profile.ts";
import type { Addresses } from "../../../roster/row.ts";
import type { Member } from "../../../roster/view.ts";
import { noEnvoys } from "../../../protocol/fleet.ts";
import type { BoltReport, Mark } from "../../../protocol/status.ts";
import { staleIntervals, type World } from "../../context.ts";
import { ageOf, clampInterval, intervalOf, isFresh, isSeated, staleAfter } from "./peer.ts";
import { isDuplicate } from "./received-beacons.ts";
import { hearsByMulticast } from "./links.ts";
import type { GossipRoom, Peer } from "./state.ts";
import { hasPeers } from "../../../roster/pairs.ts";
import { soundDisk, statesFor } from "../../../protocol/disk.ts";

/** The report of a bolt without the age of its rows, which the query room knows. */
export type PeerReport = Omit<BoltReport, "rowsAgeMs">;

/** One report for each bolt with a seat, in the order of the roster. */
export function reportsOf(room: GossipRoom, world: World): readonly PeerReport[] {
  const view = world.roster.view();
  const disputed = disputedOf(world);
  const reports: PeerReport[] = [];
  for (const member of view.admitted) {
    const peer = room.state.peers.get(member.id);
    if (member.id === world.self && isSeated(view, member.id))
      reports.push(withDisk(ownReport(room, member, disputed, world), statesFor(room.state.disk ?? soundDisk, null)));
    else if (peer !== undefined) reports.push(withDisk(peerReport(member, peer, disputed, world), peer.link?.disk));
  }
  return reports;
}

function withDisk(report: PeerReport, disk: PeerReport["disk"]): PeerReport {
  return disk === undefined || disk.length === 0 ? report : { ...report, disk };
}

/** Whether there are peers and none of them is fresh. */
export function isIsolated({ state }: GossipRoom, world: World): boolean {
  if (state.peers.size === 0) return false;
  for (const peer of state.peers.values()) if (isFresh(peer, world)) return false;
  return true;
}

/** What the clocks of the fresh peers show now. The clock of this bolt has no part in it, and may have been set since. */
export function peerClocksMs({ state }: GossipRoom, world: World): number[] {
  const clocksMs: number[] = [];
  for (const peer of state.peers.values()) {
    if (peer.newest !== null && isFresh(peer, world))
      clocksMs.push(peer.newest.message.wallMs + Math.floor(toMs(micros(world.now - peer.at))));
  }
  return clocksMs;
}

/** Whether any peer is heard by multicast; null when it is off or there are no peers. */
export function multicastWorks({ state }: GossipRoom, world: World): boolean | null {
  if (!world.config.multicast || state.peers.size === 0) return null;
  for (const peer of state.peers.values()) if (hearsByMulticast(peer, world.now)) return true;
  return false;
}

/** Bolts with a problem for an operator to settle. */
interface Disputed {
  readonly contested: ReadonlySet<BoltId>;
  readonly forked: ReadonlySet<BoltId>;
  readonly duplicated: ReadonlySet<BoltId>;
}

function disputedOf(world: World): Disputed {
  const { alarms } = world.roster.view();
  const contested = new Set<BoltId>();
  const forked = new Set<BoltId>();
  const duplicated = new Set<BoltId>();
  for (const { winner, loser } of world.roster.routing().contests()) contested.add(winner).add(loser);
  for (const alarm of alarms) {
    if (alarm.kind === "twin-rows") duplicated.add(alarm.origin);
    else if (alarm.kind === "fork") forked.add(alarm.origin);
  }
  return { contested, forked, duplicated };
}

function ownReport(room: GossipRoom, member: Member, disputed: Disputed, world: World): PeerReport {
  const { sender } = room.state;
  const interval = clampInterval(world.config.tier1Us);
  const marks: Mark[] = ["this bolt"];
  if (room.state.phase === "stopping") marks.push("stopping");
  if (disputed.contested.has(member.id)) marks.push("contested");
  if (disputed.forked.has(member.id)) marks.push("forked");
  if (disputed.duplicated.has(member.id) || isDuplicate(sender.evidence, interval, world.now)) marks.push("duplicate");
  marks.push(...stateMarks(member, world));
  if (isIsolated(room, world)) marks.push("isolated");
  const { profile, patterns, addresses } = described(member, world);
  return {
    id: member.id,
    name: member.name,
    order: member.order,
    patterns,
    takesRest: member.rest !== null,
    marks,
    counters: world.counters,
    ageMs: 0,
    staleAfterMs: toMs(world.config.staleAfterUs ?? micros(staleIntervals * interval)),
    intervalMs: toMs(world.config.tier1Us),
    heardBy: "none",
    linkUp: null,
    skewMs: null,
    version: profile?.softwareVersion ?? null,
    addresses,
    digest: world.roster.digest().slice(0, 32),
    incarnation: world.incarnation,
  };
}

function peerReport(member: Member, peer: Peer, disputed: Disputed, world: World): PeerReport {
  const linkUp = world.links.has(member.id);
  const age = ageOf(peer, world.now);
  const newest = peer.newest?.message ?? null;
  const marks: Mark[] = [];
  const everHeard = peer.highWater.incarnation > 0;
  if (everHeard && !isFresh(peer, world)) marks.push("stale");
  if (!linkUp) marks.push("link down");
  if (peer.link?.isDiskFailed === true) marks.push("disk failed");
  if (newest?.stopping === true) marks.push("stopping");
  if (disputed.contested.has(member.id)) marks.push("contested");
  if (disputed.forked.has(member.id)) marks.push("forked");
  if (disputed.duplicated.has(member.id) || isDuplicate(peer.evidence, intervalOf(peer), world.now))
    marks.push("duplicate");
  marks.push(...stateMarks(member, world));
  if (!everHeard) marks.push("never heard");
  // The result is one literal without spreads, because a simulation of a hundred bolts builds millions of these.
  const { profile, patterns, addresses } = described(member, world);
  return {
    id: member.id,
    name: member.name,
    order: member.order,
    patterns,
    takesRest: member.rest !== null,
    marks,
    counters: newest?.counters ?? noEnvoys,
    ageMs: age === null ? null : toMs(age),
    staleAfterMs: toMs(staleAfter(peer, world)),
    intervalMs: newest?.intervalMs ?? null,
    heardBy: peer.path,
    linkUp,
    skewMs: peer.skewMs,
    version: profile?.softwareVersion ?? null,
    addresses,
    digest: newest?.digest ?? null,
    incarnation: newest?.incarnation ?? null,
  };
}

function stateMarks(member: Member, world: World): readonly Mark[] {
  const state = world.roster.profile(member.id)?.message.state;
  const isLeaving = state === "leaving" || (member.id === world.self && world.phase === "leaving");
  const isOrphaned = member.standing.status === "orphaned";
  const isFenced = world.roster.view().fenced.has(member.id);
  if (state !== "draining" && !isLeaving && !isOrphaned && !isFenced) return unmarked;
  const marks: Mark[] = [];
  if (state === "draining") marks.push("draining");
  if (isLeaving) marks.push("leaving");
  if (isOrphaned) marks.push("orphaned");
  if (isFenced) marks.push("fenced");
  return marks;
}

const unmarked: readonly Mark[] = [];

interface Described {
  readonly profile: Profile | undefined;
  readonly patterns: readonly string[];
  readonly addresses: Addresses;
}

function described(member: Member, world: World): Described {
  const profile = world.roster.profile(member.id)?.message;
  const patterns = member.patterns.map(({ pattern }) => pattern);
  // A standalone server writes no PROFILE, so its roster has the address of its first start.
  if (!hasPeers(world)) return { profile, patterns, addresses: world.config.addresses };
  return { profile, patterns, addresses: profile?.addresses ?? member.addresses };
}
