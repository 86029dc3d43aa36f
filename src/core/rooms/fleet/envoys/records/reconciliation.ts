/**
 * Reconciliation: a bolt that was fenced, or has an old disk, learns which of its envoys have left. It asks every
 * member which of them it serves, and believes only the agents' receipts (PL-16, PL-18). Until then it would count them
 * twice. Members also report which envoys were taken out of the fleet meanwhile (PL-19), and which were handed over to
 * them, so that a restored bolt makes a forgotten hand-over again.
 *
 *   idle --fenced, fence lifted, envoys reported elsewhere--> asking: each member once, page by page, also members that
 *                                                             are linked much later
 *   asking --a tier-2 interval is over, and it is fenced or more envoys were reported--> asking all again
 *   asking --all have answered--> waiting for that, else idle
 */
import { movedRowsOf } from "../../../../fleet-model/fleet-tree.ts";
import { canRise, compareHeights, comparePlacements } from "../../../../fleet-model/placement.ts";
import { placementOf, type EnvoyRecord } from "../../../../fleet-model/record.ts";
import type { SignedReceipt } from "../../../../fleet-model/statement.ts";
import type { BoltId, EnvoyId } from "../../../../kernel/id.ts";
import { after, micros, ofMs, type Micros } from "../../../../kernel/time.ts";
import { takenMax, type EnvoyLocation, type PeerReply } from "../../../../protocol/peer.ts";
import { limitOf } from "../../../../protocol/tiny-limits.ts";
import type { CallId, CallOutcome, World } from "../../../context.ts";
import type { EnvoysContext, EnvoysRoom, Reconciliation } from "../state.ts";
import { arrivedState, removedRecord } from "./placement-transitions.ts";
import { writeRecord, writeRecords } from "./record-writer.ts";
import { accepts } from "../../../accepted-bolts.ts";
import { isMovable } from "../moves/arrivals.ts";
import { arrivalOf } from "../moves/handed.ts";
import { hasPush } from "../push/push.ts";
import type { FleetEvent } from "../../events.ts";
import { toLocated } from "./lookup.ts";

type Taken = Extract<PeerReply, { type: "reconcile-envoys" }>;

const reconciliationTimeout = ofMs(5_000);
/** A fenced bolt waits only for its links, because its adopted envoys count twice until it has asked. */
const fencedWait = ofMs(2_000);

/** The state without a reconciliation. */
export const noReconciliation: Reconciliation = {
  wasFenced: false,
  wasRemoved: false,
  nextAt: null,
  restartAt: ofMs(0),
  restarts: false,
  isForUnheard: false,
  envoys: [],
  awaited: new Map(),
  answered: new Set(),
};

/**
 * Starts a reconciliation when this bolt has been fenced, and another when the fence is lifted. So does a removal that is
 * undone, because the bolt has sent its agents away meanwhile.
 */
export function followFence(room: EnvoysRoom, ctx: EnvoysContext): void {
  const { self, roster, now, config, phase } = ctx.world;
  const { reconciliation } = room;
  const isFenced = self !== null && roster.view().fenced.has(self);
  const hasChanged = isFenced !== reconciliation.wasFenced || (reconciliation.wasRemoved && phase === "member");
  reconciliation.wasFenced = isFenced;
  reconciliation.wasRemoved = phase === "removed" || (reconciliation.wasRemoved && phase !== "member");
  const wait = isFenced ? micros(Math.min(fencedWait, config.tier1Us)) : config.tier1Us;
  if (hasChanged) restartReconciliation(reconciliation, after(now, wait), now);
}

/** Asks all members from that time on, also those that have answered before. */
export function restartReconciliation(reconciliation: Reconciliation, at: Micros, now: Micros): void {
  reconciliation.restarts = true;
  reconciliation.nextAt = at;
  reconciliation.restartAt = now;
}

/** Asks all members after an envoy was reported elsewhere, but not more often than a fenced bolt does. */
export function reconcileOnce({ reconciliation }: EnvoysRoom, { world }: EnvoysContext): void {
  reconciliation.restarts = true;
  const at = Math.max(after(world.now, world.config.tier1Us), reconciliation.restartAt);
  reconciliation.nextAt = micros(Math.min(at, reconciliation.nextAt ?? at));
}

/**
 * Plans a round for envoys that another bolt lists. If the last round was too recent for that, their new bolt is asked
 * about one page of them at once, so that they are not counted twice for a whole tier-2 interval.
 */
export function onServedElsewhere(
  room: EnvoysRoom,
  { at }: Extract<FleetEvent, { type: "served-elsewhere" }>,
  ctx: EnvoysContext,
): void {
  const { now, config, links } = ctx.world;
  reconcileOnce(room, ctx);
  if (at === undefined || !links.has(at.bolt) || room.reconciliation.restartAt <= after(now, config.tier1Us)) return;
  const envoys = at.envoys.slice(0, takenMax);
  ctx.call({ bolt: at.bolt }, { type: "reconcile-envoys", envoys }, reconciliationTimeout, {
    type: "receipts",
    bolt: at.bolt,
  });
}

/** Takes the reply to a question between two rounds. If none came, the next round asks again. */
export function onReceipts(room: EnvoysRoom, outcome: CallOutcome, bolt: BoltId, ctx: EnvoysContext): void {
  if (outcome.ok && outcome.reply.type === "reconcile-envoys") storeTaken(room, outcome.reply, bolt, ctx);
}

/**
 * Plans to ask members about the envoys that have not checked in two intervals after a start. This bolt may have been
 * restored from an old disk without any peer noticing, and those envoys may have left long ago (PL-18).
 */
export function reconcileUnheard({ reconciliation, served }: EnvoysRoom, { now, config }: World): void {
  if (served.counters().envoys === 0) return;
  reconciliation.isForUnheard = true;
  reconciliation.nextAt = after(now, micros(2 * config.checkinUs));
}

/**
 * Asks each linked member that has not answered; while this bolt is fenced all of them again each tier-2 interval, for
 * an agent may be adopted at any time.
 */
export function continueReconciliation(room: EnvoysRoom, ctx: EnvoysContext): void {
  const { reconciliation } = room;
  const { now, links, roster, config } = ctx.world;
  if (reconciliation.nextAt === null || reconciliation.nextAt > now) return;
  // Replies under way belong to the round that asked for them.
  if (reconciliation.awaited.size > 0) return void (reconciliation.nextAt = after(now, config.tier1Us));
  if (reconciliation.restartAt <= now && (reconciliation.wasFenced || reconciliation.restarts)) {
    reconciliation.answered.clear();
    // This round replaces the one planned at the start, and may come too soon for a member that was restored too: that
    // one has no receipts until its agents check in. So another round follows.
    reconciliation.restarts = reconciliation.isForUnheard;
    reconciliation.isForUnheard = false;
    reconciliation.restartAt = after(now, config.tier2Us);
  }
  const missing = roster.view().members.filter(({ id }) => id !== ctx.world.self && !reconciliation.answered.has(id));
  const whenDone = reconciliation.wasFenced || reconciliation.restarts ? reconciliation.restartAt : null;
  reconciliation.nextAt = missing.length === 0 ? whenDone : after(now, config.tier1Us);
  const linked = missing.filter(({ id }) => links.has(id));
  reconciliation.envoys = linked.length === 0 ? [] : envoysInQuestion(room);
  for (const { id } of linked) askPage(reconciliation, id, 0, ctx);
}

function envoysInQuestion({ ledger, served, reconciliation }: EnvoysRoom): readonly EnvoyId[] {
  const envoys = [...ledger.awaitedEnvoys()];
  // An agent's software is known only from a check-in since the start.
  return reconciliation.isForUnheard ? envoys.filter((envoy) => served.get(envoy)?.software === undefined) : envoys;
}

function askPage(reconciliation: Reconciliation, bolt: BoltId, from: number, ctx: EnvoysContext): void {
  const envoys = reconciliation.envoys.slice(from, from + limitOf(ctx.world.config, "reconciliation-page", takenMax));
  if (envoys.length === 0) {
    reconciliation.awaited.delete(bolt);
    reconciliation.answered.add(bolt);
    return;
  }
  reconciliation.awaited.set(bolt, from + envoys.length);
  ctx.call({ bolt }, { type: "reconcile-envoys", envoys }, reconciliationTimeout, { type: "reconciliation", bolt });
}

/** Answers with the receipts of those envoys that this bolt serves, and the removals it knows of. */
export function answerTaken(room: EnvoysRoom, call: CallId, envoys: readonly EnvoyId[], ctx: EnvoysContext): void {
  const known = envoys.flatMap((envoy) => {
    const state = room.ledger.get(envoy)?.record.state;
    return state === undefined ? [] : [{ envoy, state }];
  });
  const receipts = known.flatMap(({ state }) => (state.type === "held" ? [state.receipt] : []));
  const out = known.flatMap(({ envoy, state }) => (state.type === "removed" ? [{ envoy, ...state }] : []));
  const awaited = envoys.flatMap((envoy) => (arrivalOf(room, envoy) && room.ledger.get(envoy)?.record) ?? []);
  ctx.respond(call, { type: "reconcile-envoys", receipts, out, awaited: toLocated(awaited) });
}

/** Takes a member's reply to one page: stores which envoys have moved or were removed, and asks for the next page. */
export function onTaken(room: EnvoysRoom, outcome: CallOutcome, bolt: BoltId, ctx: EnvoysContext): void {
  const next = room.reconciliation.awaited.get(bolt);
  if (next === undefined) return;
  // A member that does not reply is asked again in an interval.
  if (!outcome.ok || outcome.reply.type !== "reconcile-envoys") return void room.reconciliation.awaited.delete(bolt);
  storeTaken(room, outcome.reply, bolt, ctx);
  const { envoys } = room.reconciliation;
  if (next >= envoys.length && envoys.some((envoy) => isListedAt(room, bolt, ownRecord(room, envoy))))
    reconcileOnce(room, ctx);
  askPage(room.reconciliation, bolt, next, ctx);
}

/**
 * Whether a member lists a machine of this bolt at a higher placement. If it has shown no receipt, it may have lost its
 * disk. It gets the receipt back at the next check-in, and no change of its list tells of that.
 */
function isListedAt(room: EnvoysRoom, owner: BoltId, record: EnvoyRecord | null): boolean {
  const fleet = room.reportedBy(owner);
  if (record?.state.type !== "held" || fleet === null) return false;
  const row = fleet.get(record) ?? movedRowsOf(fleet).get(record.envoy);
  return row !== undefined && comparePlacements({ ...row, owner }, placementOf(record)) > 0;
}

function storeTaken(room: EnvoysRoom, { receipts, out, awaited }: Taken, bolt: BoltId, ctx: EnvoysContext): void {
  const gone = receipts.flatMap((receipt) => movedRecord(room, receipt, ctx));
  const records = [...gone, ...out.flatMap((one) => tombstone(room, one))];
  if (ctx.world.storeFailed !== null) return;
  writeRecords(room, records, ctx);
  // The member's word is enough, as it would be for an order to reassign the envoy.
  if (accepts(ctx.world, bolt))
    for (const one of awaited) if (one.placement.owner === bolt) handOverAgain(room, one, ctx);
}

function handOverAgain(
  room: EnvoysRoom,
  { envoy, hostname, placement: to, placedBy }: EnvoyLocation,
  ctx: EnvoysContext,
): void {
  const record = ownRecord(room, envoy);
  if (record === null || !isMovable(room, record) || room.offers.has(envoy)) return;
  if (!canRise(to) || compareHeights(to, placementOf(record)) <= 0) return;
  const state = { type: "moved", to, agent: hasPush(room, envoy) ? "pushed" : "underway" } as const;
  writeRecord(
    room,
    { ...record, hostname, placedBy, state },
    true,
    { type: "reassigned", caller: { type: "own" } },
    ctx,
  );
}

/** The new record of an envoy whose agent has a higher placement at another bolt. */
function movedRecord(room: EnvoysRoom, { message }: SignedReceipt, { world }: EnvoysContext): EnvoyRecord[] {
  const { envoy, hostname, placement, genesis } = message;
  const record = ownRecord(room, envoy);
  if (record === null || genesis !== world.roster.view().genesis) return [];
  // Of two bolts that were handed the same placement, the agent has reached the other one.
  const isTwin = arrivalOf(room, envoy) !== undefined && compareHeights(placement, placementOf(record)) === 0;
  if (placement.owner === world.self || (!isTwin && comparePlacements(placement, placementOf(record)) <= 0)) return [];
  return [{ ...record, hostname, state: arrivedState(placement) }];
}

/** The new record of an envoy that was taken out while this bolt was away, or before its disk was restored. */
function tombstone(room: EnvoysRoom, { envoy, last, kind }: Taken["out"][number]): EnvoyRecord[] {
  const record = ownRecord(room, envoy);
  if (record === null || comparePlacements(placementOf(record), last) > 0) return [];
  return [removedRecord(record, { envoy, hostname: record.hostname, last, kind })];
}

/** The record of an envoy that is served or expected here, if it may be written now. */
function ownRecord({ ledger, writing }: EnvoysRoom, envoy: EnvoyId): EnvoyRecord | null {
  const record = ledger.get(envoy)?.record;
  if (record === undefined || writing.has(envoy)) return null;
  return record.state.type === "held" || record.state.type === "granted" ? record : null;
}
