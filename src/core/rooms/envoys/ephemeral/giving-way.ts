/**
 * Finds a newcomer its place in the count of its token and in the license. A cloud ends machines without a word, and their
 * replacements must not wait for `envoys.forget_after`. So where exactly one place is lacking, the ephemeral machine that
 * has been offline longest is forgotten early (EP-105).
 *
 * A forgotten machine is served if it comes back, whatever the counts say. A bound may be exceeded then, and nobody gives
 * way until it holds again. Otherwise machines that are switched off in turn would get any number past it.
 */
import { entryOf } from "../../../fleet-model/agent-table.ts";
import type { Chunk } from "../../../fleet-model/fleet-tree.ts";
import type { EnrollmentToken } from "../../../fleet-model/statement.ts";
import { memoized, sorted } from "../../../kernel/collections.ts";
import { cover } from "../../../kernel/coverage.ts";
import type { BoltId, EnvoyId } from "../../../kernel/id.ts";
import type { Refusal } from "../../../kernel/refusal.ts";
import { tokenPatternOf } from "../../../pattern/ephemeral.ts";
import type { CallId, World } from "../../context.ts";
import { openMove } from "../moves/known-moves.ts";
import { silentCadences } from "../records/presence.ts";
import * as refusals from "../refusals.ts";
import type { EnvoysContext, EnvoysRoom } from "../state.ts";
import { whyNoRoom } from "./admission.ts";
import { canForget, forget, isKept } from "./forgetting.ts";
import { isOfflineEphemeral, lastSignOf, mayBeWatchedElsewhere } from "./silence.ts";
import { followLosses } from "./vanished.ts";

export interface NoPlace {
  readonly refusal: Refusal;
  /** The bolts that may free a seat of the license, the one with the longest silent machine first. */
  readonly others: readonly BoltId[];
}

/** An enrollment that is passed on has little time, so only so many bolts are asked, one after the other. */
const askedMax = 3;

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
  const isOfToken = (envoy: EnvoyId): boolean =>
    isHere(room, envoy) && room.ephemeral.machines.get(envoy)?.pattern === token.pattern;
  const isSeated = (envoy: EnvoyId): boolean => holdsSeat(room, envoy, world);
  const going = [...room.ephemeral.deleting];
  const byToken = (freed: number): Refusal | null => whyNoRoom(room, token, going.filter(isOfToken).length + freed);
  const byLicense = (freed: number): Refusal | null =>
    hasSeat ? null : world.license.refusal(going.filter(isSeated).length + freed);
  const noRoom = byToken(0);
  const noSeat = byLicense(0);
  const refusal = noRoom ?? noSeat;
  if (refusal === null) return null;
  if ((byToken(1) ?? byLicense(1)) !== null) return { refusal, others: [] };
  const helps = (envoy: EnvoyId): boolean =>
    (noRoom === null || isOfToken(envoy)) && (noSeat === null || isSeated(envoy));
  if (giveWay(room, helps, null, ctx)) return null;
  return { refusal, others: noRoom === null ? boltsWithDead(world) : [] };
}

/** Frees a seat for a newcomer at a peer whose license counts this bolt's machines too. The reply waits for the disk. */
export function freeSeat(room: EnvoysRoom, call: CallId, ctx: EnvoysContext): void {
  if (!giveWay(room, (envoy) => holdsSeat(room, envoy, ctx.world), call, ctx)) ctx.refuse(call, refusals.busy);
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
  const offline = [...room.ephemeral.machines].flatMap(([envoy, machine]) => {
    if (!isOfflineEphemeral(room, envoy, world) || !helps(envoy)) return [];
    // All that have been silent since before this bolt's start have the same last sign.
    const seenMs = room.served.presenceOf(envoy, world.now, world.wallMs)?.seenMs ?? 0;
    return [{ envoy, since: lastSignOf(room, envoy, machine), seenMs }];
  });
  const first = sorted(offline, (a, b) => a.since - b.since || a.seenMs - b.seenMs).find(
    ({ envoy }) => !mayBeWatchedElsewhere(room, envoy, world) && !isKept(room, envoy, world),
  );
  if (first === undefined) return false;
  cover("an offline ephemeral machine gave way to a newcomer");
  // The warning that many have vanished has to count it first.
  followLosses(room, world);
  forget(room, [first.envoy], ctx, { call });
  return true;
}

/** Just after a start or a takeover, living machines look offline, because they have yet to find their bolt. */
function isSettled({ served, ephemeral }: EnvoysRoom, { now, config, roster, self }: World): boolean {
  if (self === null || roster.view().fenced.has(self)) return false;
  return now - Math.max(served.listensSince(), ephemeral.takeoverAt) >= silentCadences * config.checkinUs;
}

function isHere({ ledger }: EnvoysRoom, envoy: EnvoyId): boolean {
  return ledger.get(envoy)?.record.state.type !== "moved";
}

function holdsSeat(room: EnvoysRoom, envoy: EnvoyId, world: World): boolean {
  const { served, absent, ledger } = room;
  if (served.get(envoy) !== undefined || served.absent().has(envoy) || absent.awaited.has(envoy)) return true;
  return ledger.isPromised(envoy) && openMove(room, envoy, world)?.to === world.self;
}

const offlineIn = memoized(({ rows }: Chunk) =>
  rows.filter(({ reachability, hostname }) => reachability === "offline" && tokenPatternOf(hostname) !== null),
);

function boltsWithDead({ license, links, machines }: World): BoltId[] {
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
