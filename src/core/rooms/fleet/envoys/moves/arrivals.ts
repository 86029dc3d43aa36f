/**
 * The target's part after a hand-over. A promise alone gives no row, since that would outrank a machine which its source
 * may go on serving. Once the source has sent the machine's last state, this bolt stores that and lists the machine, as
 * offline and with a mark in its agent table, until the agent checks in.
 */
import { comparePlacements, isSamePlacement, type Placement } from "../../../../fleet-model/placement.ts";
import { isEnrolling, isUnderway, placementOf, type EnvoyRecord } from "../../../../fleet-model/record.ts";
import type { BoltId, EnvoyId } from "../../../../kernel/id.ts";
import { after, micros, ofMs } from "../../../../kernel/time.ts";
import type { Write } from "../../../../protocol/durable.ts";
import type { HandedOverEnvoy, LastHeard, LastState } from "../../../../protocol/moving.ts";
import { noRunCounts } from "../../../../protocol/runs.ts";
import type { CallId, World } from "../../../context.ts";
import { whyNoWrites } from "../../../storage.ts";
import { hasPush } from "../push/push.ts";
import { silenceOf } from "../records/absent.ts";
import { isPlacedAnew } from "../records/presence.ts";
import { fetchOffered, hasRunsFrom, releaseSource } from "../runs/fetching.ts";
import { countRun } from "../runs/hours.ts";
import type { EnvoysContext, EnvoysContinuation, EnvoysRoom } from "../state.ts";
import type { FleetWorld } from "../../world.ts";
import { recount } from "./departures.ts";
import { arrivalOf, handedWrite } from "./handed.ts";
import { arrivalWrites } from "./last-state.ts";

type Listing = Extract<EnvoysContinuation, { type: "listed" }>;

/** The time for a source to store a hand-over and to say so. */
const promiseTimeout = ofMs(10_000);
/** The least time between two searches for overdue machines. */
const gap = ofMs(1_000);
const longSilent: LastHeard = { seenMs: 0, isOffline: true };

/** Takes the machines that a source has let go. The answer to its `call` waits until they are on disk. */
export function takeHanded(
  room: EnvoysRoom,
  call: CallId,
  from: BoltId,
  envoys: readonly HandedOverEnvoy[],
  ctx: EnvoysContext,
): void {
  fetchOffered(room, envoys, from, ctx);
  const taken = whyNoWrites(ctx.world) === null ? envoys.filter((one) => isNews(room, one)) : [];
  const writes = taken.flatMap(({ envoy, to, last }): Write[] => {
    if (last === undefined) return [];
    const isPushed = hasPush(room, envoy) || bringsPush(room, envoy, last);
    const presence = { ...(last.heard ?? longSilent), cadenceMs: 0, isPushed };
    return [
      { type: "health", envoy, health: last.health },
      { type: "presence", envoy, presence },
      handedWrite(envoy, { ...last, to, from }),
    ];
  });
  const listing = { type: "listed", call, from, envoys, taken } as const;
  if (writes.length === 0) return answerSource(room, listing, ctx);
  awaitPromises(room, ctx.world);
  // A disk with health and without hours would pass for one that has not always counted its runs.
  ctx.store([...writes, ...countRun(room, noRunCounts, ctx.world)], [], listing);
}

/** An agent gets a push from the source, with its new placement. One that is handed back never goes there. */
function bringsPush({ ledger }: EnvoysRoom, envoy: EnvoyId, { isPushed }: LastState): boolean {
  const record = ledger.get(envoy)?.record;
  return isPushed === true && record !== undefined && isPlacedAnew(record);
}

function isNews(room: EnvoysRoom, { envoy, to, last }: HandedOverEnvoy): boolean {
  const record = room.ledger.get(envoy)?.record;
  if (last === undefined || record?.state.type !== "granted" || room.writing.has(envoy)) return false;
  const listed = arrivalOf(room, envoy);
  return isSamePlacement(record.state.placement, to) && last.health.lastNumber > (listed?.health.lastNumber ?? -1);
}

export function onListed(room: EnvoysRoom, listing: Listing, ctx: EnvoysContext): void {
  const { now } = ctx.world;
  for (const { envoy, to, last } of listing.taken) {
    const record = room.ledger.get(envoy)?.record;
    if (last === undefined || record?.state.type !== "granted" || !isSamePlacement(placementOf(record), to)) continue;
    const { heard = longSilent, health, agent, facts, sinceMs } = last;
    room.handed.machines.set(envoy, { health, agent, facts, sinceMs, to, from: listing.from, at: now });
    if (bringsPush(room, envoy, last)) room.served.setPushed(envoy, true, now);
    room.handed.leaving.delete(envoy);
    room.absent.heard.set(envoy, heard);
    if (!heard.isOffline) room.handed.overdueAt ??= after(now, silenceOf(ctx.world));
    recount(room, record);
  }
  // The record of an agent that has arrived meanwhile is being stored without the end of its setting.
  const arriving = listing.taken.filter(({ envoy }) => room.writing.get(envoy)?.state.type === "held");
  const writes = arriving.flatMap(({ envoy }) => arrivalWrites(envoy));
  if (writes.length > 0) ctx.store(writes, [], null);
  answerSource(room, listing, ctx);
}

/**
 * Says which envoys this bolt answers for: those that have checked in or were removed, with their runs here, and the
 * others. Of these it also says whose runs are here.
 */
export function answerSource(room: EnvoysRoom, { call, from, envoys }: Listing, ctx: EnvoysContext): void {
  const arrived: EnvoyId[] = [];
  const listed: EnvoyId[] = [];
  for (const { envoy, to } of envoys) {
    const record = room.ledger.get(envoy)?.record;
    if (record === undefined || !isAnswerable(room, record, to)) continue;
    // An envoy may be handed on before its agent has heard of the first hand-over.
    const isOnItsWay = record.state.type === "granted" || isUnderway(record.state);
    (!isOnItsWay && releaseSource(room, envoy, from, ctx.world) ? arrived : listed).push(envoy);
  }
  const fetched = listed.filter((envoy) => hasRunsFrom(room.runs, envoy, from));
  ctx.respond(call, { type: "arrived", envoys: arrived, listed, ...(fetched.length > 0 && { fetched }) });
}

/** Whether this bolt lists the envoy by this placement, or knows of a later one. */
function isAnswerable(room: EnvoysRoom, record: EnvoyRecord, to: Placement): boolean {
  const order = comparePlacements(placementOf(record), to);
  if (order !== 0) return order > 0;
  return record.state.type === "granted" ? arrivalOf(room, record.envoy) !== undefined : !isUnderway(record.state);
}

/** Marks the machines that should have arrived by now as offline. A start goes by the source's clock. */
export function markOverdue(room: EnvoysRoom, world: World): void {
  const { handed, absent } = room;
  if (handed.overdueAt === null || handed.overdueAt > world.now) return;
  let next = Infinity;
  for (const [envoy, { from, at, sinceMs }] of handed.machines) {
    const heard = absent.heard.get(envoy);
    if (from === null || heard === undefined || heard.isOffline) continue;
    const dueAt = (at > 0 ? at : world.now - ofMs(Math.max(0, world.wallMs - sinceMs))) + silenceOf(world);
    if (dueAt > world.now) next = Math.min(next, dueAt);
    else {
      absent.heard.set(envoy, { ...heard, isOffline: true });
      room.ownFleet.markDirty(envoy);
    }
  }
  handed.overdueAt = next === Infinity ? null : micros(Math.max(next, world.now + gap));
}

/** Called when a source may be about to let machines go, or to say so. */
export function awaitPromises({ handed }: EnvoysRoom, { now }: World): void {
  handed.promisesUntil = after(now, promiseTimeout);
}

/** Whether this bolt may hand the envoy over: it serves or expects it, and no other bolt may still serve it. */
export function isMovable(room: EnvoysRoom, record: EnvoyRecord | undefined): record is EnvoyRecord {
  if (record?.state.type !== "granted") return record?.state.type === "held";
  return isEnrolling(record.state) || record.state.how === "followed" || arrivalOf(room, record.envoy) !== undefined;
}

/**
 * The envoys that were handed over from here, have arrived nowhere, and were offered back without being let go. The offer
 * has replaced the record of the hand-over, but the agent still knows this bolt as its own.
 */
export function offeredBack(room: EnvoysRoom, { self, machines }: FleetWorld): ReadonlySet<EnvoyId> {
  const offered = [...room.ledger.expectedEnvoys()].filter((envoy) => {
    const state = room.ledger.get(envoy)?.record.state;
    const isBack = state?.type === "granted" && state.how === "offered" && state.base?.owner === self;
    return isBack && arrivalOf(room, envoy) === undefined;
  });
  const moving = new Set(offered.length === 0 ? [] : machines.moving().map(({ row }) => row.envoy));
  return new Set(offered.filter((envoy) => moving.has(envoy) || machines.rowOf(envoy) === undefined));
}
