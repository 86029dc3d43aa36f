/**
 * Check-ins, reported runs, and the fleet that a bolt with an old disk has forgotten.
 *
 * By the record and the placement that the agent presents, a check-in is served, sent to another placement, or asked
 * for its receipt. Nearly always the agent presents the placement on record, and nothing is written.
 */
import {
  levelOfAgent,
  retryMsMax,
  type AgentReply,
  type AgentRequest,
  type CheckIn,
  type ServedReply,
} from "../../../fleet-model/agent.ts";
import { healthAfter, isNewestRun, type Health } from "../../../fleet-model/run.ts";
import type { FleetRow } from "../../../fleet-model/fleet-row.ts";
import { canRise, comparePlacements, isSamePlacement, type Placement } from "../../../fleet-model/placement.ts";
import { placementOf, type EnvoyRecord } from "../../../fleet-model/record.ts";
import type { SignedAssignment, SignedReceipt } from "../../../fleet-model/statement.ts";
import { required } from "../../../kernel/assert.ts";
import type { EnvoyId } from "../../../kernel/id.ts";
import type { Refusal } from "../../../kernel/refusal.ts";
import { after, micros, toMs } from "../../../kernel/time.ts";
import type { StoreFailure } from "../../../protocol/durable.ts";
import { nameOf } from "../../../roster/names.ts";
import { hasDeparted, isLost } from "../../../roster/view.ts";
import type { CallId, World } from "../../context.ts";
import { failedWrite, whyNoWrites } from "../../storage.ts";
import { endpointOf } from "./endpoints.ts";
import { fallbackFor } from "./fallback-list.ts";
import {
  isOfThisSpanner,
  decideCheckIn,
  removedRecord,
  type PlacementContext,
  type CheckInDecision,
  type PresentedPlacement,
} from "../records/placement-transitions.ts";
import type { ServedEnvoy } from "../records/served-envoy.ts";
import { hasPush } from "../push/push.ts";
import { isFull, hasCurrentAssignment, mustWait, writeRecord } from "../records/record-writer.ts";
import * as refusals from "../refusals.ts";
import { sendOn, sendToStandby } from "./send-on.ts";
import { envoysLimits, type CheckInDetails, type EnvoysContext, type EnvoysRoom } from "../state.ts";
import { reconcileOnce, restartReconciliation } from "../records/take-out.ts";
import { servedRelease } from "../../../authors/served-release.ts";
import { lacksRelease, policyReply, signedReply } from "./signed-reply.ts";
import { whyNotAccepted } from "../../accepted-bolts.ts";
import { holdBack } from "./unconfirmed.ts";
import { rateLimitWait, takeFromLimit } from "../../../kernel/rate-limit.ts";
import { noteAsking } from "../standby/pair-duties.ts";
import { lookUpEnvoy } from "../standby/copy-lookup.ts";

/**
 * The span over which `envoys` agents connect anew (EV-13). A connection costs some milliseconds, thirty times a
 * check-in, so at most 100 are opened in a second. With 30,000 it is about 50, which leaves time to collect the garbage
 * of a heap that holds them all. Agents that check in every minute or more often are soon back anyway, so there it is
 * 10 while that fits into an interval. Everybody is back within two intervals.
 */
export function spreadOf(envoys: number, intervalMs: number): number {
  const thousands = Math.ceil(envoys / 1_000);
  const forLargeFleets = Math.min(Math.floor(0.9 * intervalMs), 15_000 * Math.max(0, thousands - 10));
  const groups = intervalMs <= 60_000 ? Math.ceil(envoys / 100) : thousands;
  return Math.min(intervalMs, 10_000 * groups) + forLargeFleets;
}

/** `isLookedUp`: the copies kept here were asked about it. */
export function checkIn(
  room: EnvoysRoom,
  call: CallId,
  envoy: EnvoyId,
  request: CheckIn,
  ctx: EnvoysContext,
  isLookedUp: boolean,
): void {
  const isIdle = !room.writing.has(envoy);
  if (isIdle && isServed(room.served.get(envoy), request, ctx.world)) return serve(room, call, envoy, request, ctx);
  if (mustWait(room, envoy)) return ctx.respond(call, waitReply(refusals.busy, 1_000));
  const entry = room.ledger.get(envoy);
  const presented: PresentedPlacement = { envoy, ...request };
  const wrong = whyInvalid(envoy, request, ctx.world);
  if (wrong !== null) return ctx.respond(call, { type: "refused", refusal: refusals.statementInvalid(wrong) });
  if (!isLookedUp && lookUpEnvoy(room, { type: "check-in", call, envoy, request }, ctx)) return;
  if (request.adoptionRequest !== null) noteAsking(room, envoy, request.held.owner, ctx.world);
  if (sendOn(room, call, presented, ctx)) return;
  const decision = decideCheckIn(entry?.record, presented, placementContext(ctx.world));
  const write = "write" in decision ? decision.write : null;
  const heldBack = write === null ? null : holdBack(room, envoy, request, ctx);
  if (heldBack !== null) return ctx.respond(call, heldBack);
  // A record can follow what any member tells, so the agent may not be sent wherever it leads (KE-8).
  const placed = decision.type === "placed" ? (write ?? entry?.record) : undefined;
  const rejected = placed === undefined ? null : whyNotAccepted(placementOf(placed).owner, ctx.world);
  if (rejected !== null) return ctx.respond(call, { type: "refused", refusal: rejected });
  const isNew = entry === undefined && write !== null;
  if (isNew && isFull(room)) return ctx.respond(call, waitReply(refusals.tooManyEnvoys, 60_000));
  if (placed !== undefined && sendToStandby(room, call, placed, ctx)) return;
  carryOut(room, call, decision, { request, ...presented }, ctx);
}

function carryOut(
  room: EnvoysRoom,
  call: CallId,
  decision: CheckInDecision,
  presented: PresentedPlacement & { readonly request: CheckIn },
  ctx: EnvoysContext,
): void {
  switch (decision.type) {
    case "show":
      return ctx.respond(call, { type: "show" });
    case "removed":
      return ctx.respond(call, { type: "refused", refusal: refusals.envoyRemoved(presented.hostname) });
    case "serve": {
      const { fingerprint, reported, fallback, hasForeignList, push, software } = presented.request;
      const details = { fingerprint, reported, fallback, hasForeignList, push, software };
      const record = required(decision.write, "a changed placement has no record to write");
      return writeRecord(room, record, false, { type: "serve", call, details }, ctx);
    }
    case "elsewhere":
      if (decision.write === null) return ctx.respond(call, elsewhereReply(presented.held, ctx.world));
      return writeRecord(room, decision.write, false, { type: "elsewhere", call }, ctx);
    case "placed": {
      const entry = room.ledger.get(presented.envoy);
      if (decision.write !== null) return writeRecord(room, decision.write, true, { type: "placed", call }, ctx);
      if (entry?.assignment !== undefined && entry.assignment !== null && hasCurrentAssignment(entry, ctx.world)) {
        return ctx.respond(call, placedReply(entry.record, entry.assignment));
      }
      if (entry !== undefined) writeRecord(room, entry.record, true, { type: "placed", call }, ctx);
    }
  }
}

/**
 * Answers an agent that this bolt serves. Nearly always nothing is new, and the reply is one that was made before: such
 * a check-in costs a few look-ups and one comparison of fingerprints. An agent that could not read its catalog keeps
 * the one it has (SK-4).
 */
export function serve(
  room: EnvoysRoom,
  call: CallId,
  envoy: EnvoyId,
  details: CheckInDetails,
  ctx: EnvoysContext,
): void {
  const { fingerprint, reported, push: received, software } = details;
  const { now, wallMs, config, policy } = ctx.world;
  const seen = required(
    room.served.checkIn(envoy, now, config.checkinUs, policy, software),
    "a served envoy has no entry",
  );
  const wantsRun = reported > seen.health.lastNumber;
  const push = seen.isPushed ? room.served.nextPush(envoy, received, now, wallMs) : 0;
  const isSame =
    policy === null || seen.fingerprint === fingerprint || policy.levelFor(seen.hostname) > levelOfAgent(software);
  const fallback = fallbackFor(room, envoy, details, ctx);
  const nextMs = Math.round(toMs(config.checkinUs));
  const spreadMs = spreadOf(room.ledger.held(), nextMs);
  const unchanged = unchangedReply(room, nextMs, spreadMs);
  const release = servedRelease(policy);
  const isCurrent = isSame && (release === null || !lacksRelease(release, software));
  if (isCurrent && !wantsRun && push === 0 && fallback === null) return ctx.respond(call, unchanged);
  const served: ServedReply = { nextMs, spreadMs, fallback, wantsRun, push, ...standbyMark(room) };
  const { hostname } = seen;
  if (policy !== null && release !== null)
    return ctx.respond(call, signedReply(policy, release, { hostname, software, isSame }, served, ctx));
  if (isSame) return ctx.respond(call, { type: "same", ...served });
  ctx.respond(call, policyReply(policy, hostname, served, ctx));
}

function unchangedReply(room: EnvoysRoom, nextMs: number, spreadMs: number): AgentReply {
  const before = room.unchangedReply;
  const isSame = before.nextMs === nextMs && before.spreadMs === spreadMs;
  if (isSame && (before.hasStandby === true) === (room.pair.listed !== null)) return before;
  const nothing = { fallback: null, wantsRun: false, push: 0 };
  return (room.unchangedReply = { type: "same", nextMs, spreadMs, ...nothing, ...standbyMark(room) });
}

function standbyMark({ pair }: EnvoysRoom): Pick<ServedReply, "hasStandby"> {
  return pair.listed === null ? {} : { hasStandby: true };
}

/** The placement an agent is to take, and whether a push waited for it when it was handed over. */
export function placedReply({ state }: EnvoyRecord, assignment: SignedAssignment): AgentReply {
  return { type: "placed", assignment, isPushed: state.type === "moved" && state.agent === "pushed" };
}

/**
 * Names the owner, another bolt. Its address may have changed since the agent learned it (EV-11). Or the owner is out
 * of the spanner: then this may be the same server under a new key, and the agent has to learn that from it (PL-26).
 */
export function elsewhereReply(held: Placement, world: World): Extract<AgentReply, { type: "wait" }> {
  const owner = nameOf(world, held.owner);
  const refusal = hasDeparted(world.roster.view(), held.owner)
    ? refusals.ownerGone(owner)
    : refusals.ownerElsewhere(owner);
  const intervalMs = Math.round(toMs(world.config.checkinUs));
  const spreadMs = spreadOf(Math.max(1, world.fleetOf(held.owner)?.size ?? 0), intervalMs);
  // Its standby may be promoted any moment (SB-31).
  const isSoon = world.roster.view().standbys.has(held.owner);
  const answer = waitReply(refusal, isSoon ? Math.min(spreadMs, intervalMs) : retryMsMax(intervalMs, spreadMs));
  const ownerAt = endpointOf(held.owner, world);
  return ownerAt === undefined ? answer : { ownerAt, ...answer };
}

export function waitReply(refusal: Refusal, retryMs: number): Extract<AgentReply, { type: "wait" }> {
  return { type: "wait", retryMs, refusal };
}

/** Whether the agent presents exactly the placement it is served by, of this spanner (PL-3). */
export function isServed(
  served: ServedEnvoy | undefined,
  { held, receipt = null }: { readonly held: Placement; readonly receipt?: SignedReceipt | null },
  { roster }: World,
): served is ServedEnvoy {
  if (served === undefined || !isSamePlacement(served.placement, held)) return false;
  return isOfThisSpanner(served, receipt, roster.view());
}

/**
 * Why the signed statements of a check-in are invalid; null when they hold. They must be of this agent and the
 * placement it presents. A receipt may be of a spanner that this bolt was in before, or will be in again; an adoption
 * request is for this spanner alone. An agent signs its receipts itself, so one counts only beside the assignment it
 * answers, of a bolt that is or was a member (PL-24).
 */
function whyInvalid(envoy: EnvoyId, request: CheckIn, { self, roster }: World): string | null {
  const { hostname, held, receipt, assignment, adoptionRequest } = request;
  const view = roster.view();
  if (!canRise(held)) return refusals.placementTooHigh;
  if (adoptionRequest !== null && adoptionRequest.message.genesis !== view.genesis) return "it is of another spanner";
  for (const statement of [receipt, assignment, adoptionRequest]) {
    if (statement === null) continue;
    const { message } = statement;
    if (message.envoy !== envoy) return "it is of another agent";
    if (message.hostname !== hostname) return "it is of another hostname";
    if (comparePlacements(message.placement, held) !== 0) return "it is of another placement";
  }
  if (receipt === null && adoptionRequest === null) return null;
  if (assignment === null) return "without the assignment it answers it proves nothing";
  const { issuer } = assignment.message;
  return issuer === self || view.byId.has(issuer) ? null : "no bolt that is known here placed it there";
}

/** A fenced bolt, or one that is no member, adopts no envoys. A drained one does, and hands them on (DR-9). */
function isAdopting({ phase, roster, self }: World): boolean {
  return phase === "member" && self !== null && !roster.view().fenced.has(self);
}

function placementContext(world: World): PlacementContext {
  const view = world.roster.view();
  return {
    self: world.self ?? ("" as NonNullable<World["self"]>),
    genesis: view.genesis,
    mayAdopt: (owner) => isAdopting(world) && isLost(view, owner),
    higherPlacement: (key, held) => {
      const above = view.members
        .flatMap(({ id }) => world.locationsFrom(id, key))
        .filter(({ placement }) => comparePlacements(placement, held) > 0)
        .sort((a, b) => comparePlacements(b.placement, a.placement));
      return above[0]?.state === "removed" ? "removed" : (above[0]?.placement ?? null);
    },
  };
}

/*
 * Reported runs: accepted only from an agent that presents the placement on record, stored together with the envoy's
 * health before they are acknowledged, and counted once however often they are reported (CV-4, T30).
 *
 *   reported --known number--> acknowledged        reported --new--> being stored --stored--> counted, acknowledged
 */

type Report = Extract<AgentRequest, { type: "report" }>;

/** Twice the queue of an agent at once; then one in ten seconds, or two in a shorter check-in interval (KE-15). */
const runPace = { burst: 40, every: 10_000_000, namesMax: 4_096 };
const tooManyRuns: Refusal = { code: "RATE_LIMITED", message: "This agent reports more runs than one machine makes." };

export function takeReport(room: EnvoysRoom, call: CallId, envoy: EnvoyId, report: Report, ctx: EnvoysContext): void {
  const served = room.served.get(envoy);
  if (!isServed(served, report, ctx.world)) {
    return ctx.respond(call, { type: "refused", refusal: refusals.notServedHere(report.hostname) });
  }
  const { run } = report;
  const isKnown = run.number < served.health.lastNumber || isNewestRun(served.health, run);
  if (isKnown) return ctx.respond(call, { type: "noted", last: served.health.lastNumber });
  const noWrites = whyNoWrites(ctx.world);
  if (noWrites !== null) return ctx.respond(call, waitReply(noWrites, (noWrites.retryAfterS ?? 30) * 1_000));
  const isBusy = room.reporting.has(envoy) || room.writing.has(envoy);
  if (isBusy || room.reporting.size >= envoysLimits.reporting)
    return ctx.respond(call, waitReply(refusals.busy, 1_000));
  const pace = { ...runPace, every: Math.min(runPace.every, ctx.world.config.checkinUs / 2) };
  const waitUs = rateLimitWait(room.runPace, envoy, pace, ctx.world.now);
  if (waitUs > 0) return ctx.respond(call, waitReply(tooManyRuns, Math.ceil(waitUs / 1_000)));
  takeFromLimit(room.runPace, envoy, pace, ctx.world.now);
  room.reporting.add(envoy);
  const health = healthAfter(served.health, run);
  const { wallMs, config } = ctx.world;
  // By the clock that is behind: one that is ahead for a moment must not cost any history (T28).
  const forgetMs = Math.max(0, Math.min(wallMs, run.startedMs) - Math.floor(toMs(config.retentionUs)));
  const write = { type: "run", envoy, run, health, heldMs: wallMs, forgetMs } as const;
  ctx.store([write], [], { type: "run", call, envoy, health });
}

export function onRunStored(room: EnvoysRoom, call: CallId, envoy: EnvoyId, health: Health, ctx: EnvoysContext): void {
  room.reporting.delete(envoy);
  room.served.setHealth(envoy, health);
  ctx.respond(call, { type: "noted", last: health.lastNumber });
}

export function onRunFailed(
  room: EnvoysRoom,
  call: CallId,
  envoy: EnvoyId,
  why: StoreFailure,
  ctx: EnvoysContext,
): void {
  room.reporting.delete(envoy);
  ctx.respond(call, waitReply(failedWrite(why), 30_000));
}

/** Stores the next batch of last-seen times, when it is due (CV-9). */
export function storePresence(room: EnvoysRoom, ctx: EnvoysContext): void {
  const batchAt = room.served.batchAt();
  if (batchAt !== null && batchAt <= ctx.world.now) storeBatch(room, ctx);
}

/** Stores all last-seen times that are not on disk. */
export function storeAllPresence(room: EnvoysRoom, ctx: EnvoysContext): void {
  while (room.served.batchAt() !== null) storeBatch(room, ctx);
}

function storeBatch(room: EnvoysRoom, ctx: EnvoysContext): void {
  const { now, wallMs, storeFailed } = ctx.world;
  // A push that is being stored reaches the disk before these writes, which must not undo it.
  const writes = room.served.takeBatch(now, wallMs).map(({ type, envoy, presence }) => {
    return { type, envoy, presence: { ...presence, isPushed: hasPush(room, envoy) } } as const;
  });
  if (writes.length > 0 && storeFailed === null) ctx.store(writes, [], null);
}

/*
 * Recovery after a restore: a bolt with an older disk learns from its peers that it had another fleet. Until it has
 * that fleet again, at most until its peers would call it stale, agents are told to come back (T55, PL-21). It might
 * give a hostname to another key, or serve an envoy that has left.
 *
 *   serving --peers tell of another fleet--> remembering --its rows are here, or the time is over--> serving
 */

/** Intervals after which a silent bolt is stale, unless server.yaml sets a time. */
const staleIntervals = 3;

export function beginRemembering(room: EnvoysRoom, ctx: EnvoysContext): void {
  const { world } = ctx;
  // The rows may never come: peers replace them with those of this incarnation.
  reconcileOnce(room, ctx);
  const { staleAfterUs, tier1Us } = world.config;
  room.reconciliation.rememberUntil = after(world.now, staleAfterUs ?? micros(staleIntervals * tier1Us));
}

export function isRemembering({ reconciliation }: EnvoysRoom, { now }: World): boolean {
  return reconciliation.rememberUntil !== null && now < reconciliation.rememberUntil;
}

/**
 * Takes back the fleet that peers remember. An unknown envoy is granted the placement it holds, so that its hostname is
 * taken and its receipt is believed. Others may have left since, so members are asked which envoys they took over.
 */
export function rememberFleet(room: EnvoysRoom, rows: readonly FleetRow[], ctx: EnvoysContext): void {
  const { self, now, storeFailed } = ctx.world;
  restartReconciliation(room.reconciliation, now, now);
  const records = self === null ? [] : rows.flatMap((row) => recoveredRecord(room, row, self));
  if (records.length === 0 || storeFailed !== null) return void (room.reconciliation.rememberUntil = null);
  for (const record of records) room.writing.add(record);
  const writes = records.map((record) => ({ type: "envoy", record, assignment: null }) as const);
  ctx.store(writes, [], { type: "arrived", records });
  // Writes complete in order, so these are done before any that an agent could cause now.
  room.reconciliation.rememberUntil = null;
}

/** Tells others which envoys were taken out: the last rows of a dead bolt would bring them back (PL-19). */
export function tellRemoved({ ledger, ownFleet }: EnvoysRoom): void {
  for (const { record } of ledger.entries()) if (record.state.type === "removed") ownFleet.markDirty(record.envoy);
}

function recoveredRecord(room: EnvoysRoom, row: FleetRow, owner: NonNullable<World["self"]>): EnvoyRecord[] {
  const { envoy, hostname, fence, generation, placedBy } = row;
  if (room.ledger.get(envoy) !== undefined || room.writing.has(envoy)) return [];
  const placement = { fence, generation, owner };
  if (placedBy === "nobody") return [removedRecord(undefined, { envoy, hostname, last: placement, kind: "remove" })];
  if (room.ledger.holderOf(hostname) !== undefined) return [];
  const state = { type: "granted", how: "enrolled", placement, base: null } as const;
  return [{ envoy, hostname, placedBy, token: null, state }];
}
