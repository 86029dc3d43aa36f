/**
 * Removal of an envoy from the fleet (PL-19): all bolts are asked for its record, then each that has one replaces it
 * with a tombstone, the owner first. When the owner refuses, nothing has changed anywhere.
 *
 *   request --who has it?--> the owner --removed--> the others, one by one --> answered, naming missing bolts
 *                                      --refused--> refused
 */
import { comparePlacements } from "../../../fleet-model/placement.ts";
import { placementOf, type EnvoyRecord } from "../../../fleet-model/record.ts";
import type { SignedReceipt } from "../../../fleet-model/statement.ts";
import type { BoltId, EnvoyId } from "../../../kernel/id.ts";
import type { Refusal } from "../../../kernel/refusal.ts";
import { after, micros, ofMs, type Micros } from "../../../kernel/time.ts";
import { takenMax, type PeerReply } from "../../../protocol/peer.ts";
import type { TakeOut, TakeOutRequest } from "../../../protocol/moves.ts";
import { nameOf } from "../../../roster/names.ts";
import type { CallId, CallOutcome, World } from "../../context.ts";
import { missingBolts, type MemberReply } from "../../gather.ts";
import { whyNoWrites } from "../../storage.ts";
import { latestRecords, heldRecords, withLastKnown, locateQuestion, type HeldRecord } from "./lookup.ts";
import { arrivedState, removedRecord } from "./placement-transitions.ts";
import { writeRecord, writeRecords } from "./record-writer.ts";
import * as refusals from "../refusals.ts";
import {
  refuse,
  type EnvoysRoom,
  type EnvoysContext,
  type TakeOutCaller,
  type TakeOutJob,
  type Reconciliation,
} from "../state.ts";

const timeout = ofMs(5_000);

export function takeOut(room: EnvoysRoom, call: CallId, request: TakeOutRequest, ctx: EnvoysContext): void {
  ctx.gather(call, locateQuestion(room.ledger, request.envoy), { type: "take-out", request });
}

/** Continues once all bolts have replied, or were not reached. */
export function onTakeOutLookedUp(
  room: EnvoysRoom,
  call: CallId,
  request: TakeOutRequest,
  received: readonly MemberReply[],
  ctx: EnvoysContext,
): void {
  const { envoy: text, kind, dryRun } = request;
  const missing = missingBolts(received, "located", ctx.world);
  const replies = withLastKnown(received, text, ctx.world);
  const [first, ...others] = latestRecords(replies);
  const caller = { type: "admin", call } as const;
  if (first === undefined) return refuse(caller, refusals.noEnvoyFound(text, missing), ctx);
  if (others.length > 0) return refuse(caller, refusals.envoyAmbiguous(text, others.length + 1), ctx);
  const left = boltsToCall(first, heldRecords(replies), ctx.world);
  if (left.length === 0) return refuse(caller, refusals.alreadyRemoved(first.hostname), ctx);
  const { envoy, hostname, placement: last } = first;
  continueTakeOut(room, { call, request: { envoy, hostname, last, kind, dryRun }, left, isOut: false, missing }, ctx);
}

/**
 * The owner, then all other bolts that have the envoy on record. An owner that is fenced or out of the spanner need not
 * agree; then this bolt keeps the first tombstone, so that all bolts learn of the removal.
 */
function boltsToCall(
  { envoy, state, placement }: HeldRecord,
  records: readonly HeldRecord[],
  world: World,
): readonly BoltId[] {
  const { byId, fenced } = world.roster.view();
  const has = records.filter((one) => one.envoy === envoy && one.state !== "removed").map(({ holder }) => holder);
  const reached = has.filter((bolt) => bolt === world.self || world.links.has(bolt));
  if (state === "removed") return reached;
  const { owner } = placement;
  const isThere = byId.get(owner)?.standing.status === "member" && !fenced.has(owner);
  const first = isThere ? owner : world.self;
  return [...new Set(first === null ? reached : [first, ...reached])];
}

function continueTakeOut(room: EnvoysRoom, { left: [bolt, ...left], ...rest }: TakeOutJob, ctx: EnvoysContext): void {
  const job: TakeOutJob = { ...rest, left };
  const { call, request, missing } = job;
  if (bolt === undefined) {
    const { envoy, hostname, last, kind, dryRun } = request;
    const name = nameOf(ctx.world, last.owner);
    return ctx.respond(call, { type: "taken-out", envoy, hostname, bolt: last.owner, name, kind, missing, dryRun });
  }
  if (bolt === ctx.world.self) return takeOutHere(room, { type: "job", job }, request, ctx);
  ctx.call({ bolt }, { type: "take-out", request }, timeout, { type: "taken-out", forCall: job.call, bolt, job });
}

/** Goes on with the next bolt after one has removed the envoy (null), or refused. */
export function onBoltTookOut(
  room: EnvoysRoom,
  job: TakeOutJob,
  bolt: BoltId,
  refusal: Refusal | null,
  ctx: EnvoysContext,
): void {
  if (refusal !== null && !job.isOut) return refuse({ type: "admin", call: job.call }, refusal, ctx);
  const missing = refusal === null ? job.missing : [...job.missing, nameOf(ctx.world, bolt)];
  continueTakeOut(room, { ...job, isOut: true, missing }, ctx);
}

export function onTakeOutReply(
  room: EnvoysRoom,
  outcome: CallOutcome,
  job: TakeOutJob,
  bolt: BoltId,
  ctx: EnvoysContext,
): void {
  if (!outcome.ok) return onBoltTookOut(room, job, bolt, refusals.boltUnavailable(nameOf(ctx.world, bolt)), ctx);
  onBoltTookOut(room, job, bolt, outcome.reply.type === "refused" ? outcome.reply.refusal : null, ctx);
}

/** Removes the envoy at this bolt. */
export function takeOutHere(room: EnvoysRoom, caller: TakeOutCaller, request: TakeOut, ctx: EnvoysContext): void {
  const refusal = whyNot(room, request, ctx.world);
  if (refusal !== null || request.dryRun) return answerTakeOut(room, caller, refusal, ctx);
  const record = removedRecord(room.ledger.get(request.envoy)?.record, request);
  writeRecord(room, record, false, { type: "taken-out", caller }, ctx);
}

function whyNot(room: EnvoysRoom, { envoy, hostname, last }: TakeOut, world: World): Refusal | null {
  const noWrites = whyNoWrites(world);
  if (noWrites !== null) return noWrites;
  if (room.writing.has(envoy) || room.offers.has(envoy)) return refusals.underWay(hostname);
  const record = room.ledger.get(envoy)?.record;
  const hasMore = record !== undefined && comparePlacements(placementOf(record), last) > 0;
  return hasMore ? refusals.placementChanged(hostname, nameOf(world, last.owner)) : null;
}

/** Answers the caller of a removal here: the tombstone is on disk (null), or the removal was refused. */
export function answerTakeOut(
  room: EnvoysRoom,
  caller: TakeOutCaller,
  refusal: Refusal | null,
  ctx: EnvoysContext,
): void {
  if (caller.type === "job") {
    if (ctx.world.self !== null) onBoltTookOut(room, caller.job, ctx.world.self, refusal, ctx);
  } else if (refusal === null) ctx.respond(caller.call, { type: "accepted" });
  else refuse(caller, refusal, ctx);
}

/*
 * Reconciliation: a bolt that was fenced, or has an old disk, learns which of its envoys have left. It asks every
 * member which of them it serves, and believes only the agents' receipts (PL-16, PL-18). Until then it would count them
 * twice. Members also tell which envoys were taken out of the fleet meanwhile (PL-19).
 *
 *   idle --fenced, fence lifted, envoys reported elsewhere--> asking: each member once, page by page, also members that
 *                                                             are linked much later
 *   asking --a tier-2 interval is over, and it is fenced or more envoys were reported--> asking all again
 *   asking --all have answered--> waiting for that, else idle
 */

type Taken = Extract<PeerReply, { type: "reconcile-envoys" }>;

const reconciliationTimeout = ofMs(5_000);

/** The state without a reconciliation. */
export const noReconciliation: Reconciliation = {
  rememberUntil: null,
  wasFenced: false,
  nextAt: null,
  restartAt: ofMs(0),
  restarts: false,
  isForUnheard: false,
  envoys: [],
  awaited: new Map(),
  answered: new Set(),
};

/** Starts a reconciliation when this bolt has been fenced, and another when the fence is lifted. */
export function followFence(room: EnvoysRoom, ctx: EnvoysContext): void {
  const { self, roster, now, config } = ctx.world;
  const isFenced = self !== null && roster.view().fenced.has(self);
  if (isFenced === room.reconciliation.wasFenced) return;
  room.reconciliation.wasFenced = isFenced;
  restartReconciliation(room.reconciliation, after(now, config.tier1Us), now);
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

/** Plans to ask about the envoys that stay away after a start: the disk may be old though no peer can tell (PL-32). */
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
    reconciliation.restarts = false;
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
  return reconciliation.isForUnheard ? envoys.filter((envoy) => served.get(envoy)?.software === undefined) : envoys;
}

function askPage(reconciliation: Reconciliation, bolt: BoltId, from: number, ctx: EnvoysContext): void {
  const envoys = reconciliation.envoys.slice(from, from + takenMax);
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
  ctx.respond(call, { type: "reconcile-envoys", receipts, out });
}

export function onTaken(room: EnvoysRoom, outcome: CallOutcome, bolt: BoltId, ctx: EnvoysContext): void {
  const next = room.reconciliation.awaited.get(bolt);
  if (next === undefined) return;
  // A member that does not reply is asked again in an interval.
  if (!outcome.ok || outcome.reply.type !== "reconcile-envoys") return void room.reconciliation.awaited.delete(bolt);
  const { receipts, out } = outcome.reply;
  const gone = receipts.flatMap((receipt) => movedRecord(room, receipt, ctx));
  const records = [...gone, ...out.flatMap((one) => tombstone(room, one))];
  if (ctx.world.storeFailed === null) writeRecords(room, records, ctx);
  askPage(room.reconciliation, bolt, next, ctx);
}

/** The new record of an envoy whose agent has a higher placement at another bolt. */
function movedRecord(room: EnvoysRoom, { message }: SignedReceipt, { world }: EnvoysContext): EnvoyRecord[] {
  const { envoy, hostname, placement, genesis } = message;
  const record = ownRecord(room, envoy);
  if (record === null || genesis !== world.roster.view().genesis) return [];
  if (placement.owner === world.self || comparePlacements(placement, placementOf(record)) <= 0) return [];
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
