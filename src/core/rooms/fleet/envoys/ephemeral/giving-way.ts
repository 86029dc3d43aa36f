/**
 * Finds a newcomer its place in the count of its token and in the license. A cloud ends machines without a word, and their
 * replacements must not wait for `envoys.forget_after`. So where a place is lacking, the ephemeral machine that has been
 * offline longest is forgotten early (EP-105). One whose record a rollout needs gives up only its place (EP-106).
 *
 * A bound can be exceeded: a forgotten machine is served if it comes back, and after an outage a bolt has the records of
 * ended machines beside those of their replacements. Then one machine gives way for each refusal, provided that this bolt
 * has enough offline ones to make room.
 */
import { entryOf } from "../../../../fleet-model/agent-table.ts";
import type { Chunk } from "../../../../fleet-model/fleet-tree.ts";
import type { EnrollmentToken } from "../../../../fleet-model/statement.ts";
import { memoized, sorted } from "../../../../kernel/collections.ts";
import { cover } from "../../../../kernel/coverage.ts";
import type { BoltId, EnvoyId } from "../../../../kernel/id.ts";
import type { Refusal } from "../../../../kernel/refusal.ts";
import { tokenPatternOf } from "../../../../pattern/ephemeral.ts";
import type { CallId, World } from "../../../context.ts";
import { silentCadences } from "../records/presence.ts";
import * as refusals from "../refusals.ts";
import type { EnvoysContext, EnvoysRoom } from "../state.ts";
import { whyNoRoom } from "./admission.ts";
import { canForget, forget, isKept, storeOwedSignOffs } from "./forgetting.ts";
import { hasSignedOff, isOfflineEphemeral, mayBeWatchedElsewhere } from "./silence.ts";
import { ofMs } from "../../../../kernel/time.ts";
import type { FleetWorld } from "../../world.ts";

export interface NoPlace {
  readonly refusal: Refusal;
  /** The bolts that may free a seat of the license, the one with the longest silent machine first. */
  readonly others: readonly BoltId[];
}

/** An enrollment that is passed on has little time, so only so many bolts are asked, one after the other. */
const askedMax = 3;
/** By then the peer has told of the newcomer that it has put on a freed seat. */
const lendsFor = ofMs(3_000);

/**
 * Null if the newcomer has a place, for which a machine may just have given way. Commits are made in order, so the
 * newcomer can be stored at once. `hasSeat`: another bolt has freed a seat for it.
 */
export function makePlace(
  room: EnvoysRoom,
  token: EnrollmentToken,
  hasSeat: boolean,
  ctx: EnvoysContext,
): NoPlace | null {
  const { world } = ctx;
  if (!hasSeat && world.now < room.ephemeral.lendsUntil) return { refusal: refusals.busy, others: [] };
  storeOwedSignOffs(room, ctx);
  const isOfToken = (envoy: EnvoyId): boolean =>
    isHere(room, envoy) && room.ephemeral.machines.get(envoy)?.pattern === token.pattern;
  const isSeated = (envoy: EnvoyId): boolean => holdsSeat(room, envoy);
  const freeing = [...room.ephemeral.deleting].filter(isSeated).length;
  let kept: readonly EnvoyId[] | undefined;
  const keptOf = (is: (envoy: EnvoyId) => boolean): number => (kept ??= keptForRollout(room, world)).filter(is).length;
  let vacant: number | undefined;
  const byToken = (freed: number): Refusal | null =>
    whyNoRoom(room, token) &&
    whyNoRoom(room, token, (vacant ??= placeless(room).filter(isOfToken).length + keptOf(isOfToken)) + freed);
  const byLicense = (freed: number): Refusal | null =>
    hasSeat
      ? null
      : world.license.refusal(freeing + freed) && world.license.refusal(freeing + keptOf(isSeated) + freed);
  const noRoom = byToken(0);
  const noSeat = byLicense(0);
  const refusal = noRoom ?? noSeat;
  if (refusal === null) {
    // The grace period of a license is not spent on dead machines.
    const license = hasSeat || room.ephemeral.offline.size === 0 ? null : world.license.report();
    if (license !== null && license.counted + license.expected - freeing === license.nodes)
      giveWay(room, isSeated, null, ctx);
    return null;
  }
  const helps = (envoy: EnvoyId): boolean =>
    (noRoom === null || isOfToken(envoy)) && (noSeat === null || isSeated(envoy));
  if ((byToken(1) ?? byLicense(1)) !== null) {
    const spare = [...room.ephemeral.offline].filter((envoy) => mayGiveWay(room, envoy, world));
    const left = byToken(spare.filter(isOfToken).length) ?? byLicense(spare.filter(isSeated).length);
    if (left === null) giveWay(room, helps, null, ctx);
    return { refusal, others: [] };
  }
  if (giveWay(room, helps, null, ctx)) return null;
  return { refusal, others: noRoom === null ? boltsWithDead(world) : [] };
}

/** The machines that are on record and hold no place: they are being forgotten, or have signed off and are kept. */
function placeless(room: EnvoysRoom): EnvoyId[] {
  const { deleting, offline } = room.ephemeral;
  return [...new Set([...deleting, ...[...offline].filter((envoy) => hasSignedOff(room, envoy))])];
}

/** The other offline machines that would give way but for a rollout, which may be halted for them until somebody acts. */
function keptForRollout(room: EnvoysRoom, world: FleetWorld): EnvoyId[] {
  const { deleting, offline } = room.ephemeral;
  if (!isSettled(room, world)) return [];
  return [...offline].filter((envoy) => {
    if (deleting.has(envoy) || hasSignedOff(room, envoy) || !isOfflineEphemeral(room, envoy, world)) return false;
    return room.deliveries.needs(envoy) || mayBeWatchedElsewhere(room, envoy, world);
  });
}

/** Frees a seat for a newcomer at a peer whose license counts this bolt's machines too. The reply waits for the disk. */
export function freeSeat(room: EnvoysRoom, call: CallId, ctx: EnvoysContext): void {
  if (!giveWay(room, (envoy) => holdsSeat(room, envoy), call, ctx)) ctx.refuse(call, refusals.busy);
  else room.ephemeral.lendsUntil = ctx.world.now + lendsFor;
}

/** Forgets the longest silent machine of those that help; false if none may go. */
function giveWay(
  room: EnvoysRoom,
  helps: (envoy: EnvoyId) => boolean,
  call: CallId | null,
  ctx: EnvoysContext,
): boolean {
  const { world } = ctx;
  if (!canForget(world) || !isSettled(room, world)) return false;
  // The sweep that has found these has also counted them for the warning that many have vanished.
  for (const envoy of room.ephemeral.offline) {
    if (!helps(envoy) || !mayGiveWay(room, envoy, world)) continue;
    cover("an offline ephemeral machine gave way to a newcomer");
    forget(room, [envoy], ctx, { call });
    return true;
  }
  return false;
}

function mayGiveWay(room: EnvoysRoom, envoy: EnvoyId, world: FleetWorld): boolean {
  if (!isOfflineEphemeral(room, envoy, world) || hasSignedOff(room, envoy)) return false;
  return !mayBeWatchedElsewhere(room, envoy, world) && !isKept(room, envoy, world);
}

/** Just after a start or a takeover, living machines look offline, because they have yet to find their bolt. */
function isSettled({ served, ephemeral }: EnvoysRoom, { now, config, roster, self }: World): boolean {
  if (self === null || roster.view().fenced.has(self)) return false;
  return now - Math.max(served.listensSince(), ephemeral.takeoverAt) >= silentCadences * config.checkinUs;
}

function isHere({ ledger }: EnvoysRoom, envoy: EnvoyId): boolean {
  return ledger.get(envoy)?.record.state.type !== "moved";
}

function holdsSeat({ served, absent }: EnvoysRoom, envoy: EnvoyId): boolean {
  return served.get(envoy) !== undefined || served.absent().has(envoy) || absent.awaited.has(envoy);
}

const offlineIn = memoized(({ rows }: Chunk) =>
  rows.filter(({ reachability, hostname }) => reachability === "offline" && tokenPatternOf(hostname) !== null),
);

function boltsWithDead({ license, links, machines }: FleetWorld): BoltId[] {
  // A bolt that counts only up to its own limit frees no seat by having one machine less.
  const counted = license.report().bolts.filter(({ bolt, envoys, weighed }) => links.has(bolt) && weighed === envoys);
  if (counted.length === 0) return [];
  const bolts = new Set(counted.map(({ bolt }) => bolt));
  const found = machines.fleets().flatMap(({ bolt, tree, agents }) => {
    const rows = bolts.has(bolt) ? (tree?.chunks.flatMap(offlineIn) ?? []) : [];
    const seenMs = rows.reduce((least, { envoy }) => Math.min(least, entryOf(agents, envoy)?.seenMs ?? 0), Infinity);
    return rows.length === 0 ? [] : [{ bolt, seenMs }];
  });
  return sorted(found, (a, b) => a.seenMs - b.seenMs)
    .slice(0, askedMax)
    .map(({ bolt }) => bolt);
}
