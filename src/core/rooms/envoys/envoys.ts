/**
 * The room of the envoys this bolt serves: enrollment, check-in, hand-over. Agents are served by what is on disk alone,
 * whatever the roster says meanwhile (PL-15), until this bolt is out of the spanner (PL-26).
 */
import type { ContactRequest } from "../../fleet-model/agent.ts";
import { Bug, assertNever } from "../../kernel/assert.ts";
import { clonePlain } from "../../kernel/collections.ts";
import type { Deadline, Micros } from "../../kernel/time.ts";
import { NextDeadline } from "../../kernel/time.ts";
import type { EnvoyId } from "../../kernel/id.ts";
import type { AdminRequest } from "../../protocol/admin.ts";
import type { Counters } from "../../protocol/fleet.ts";
import type { SavedState, Signed, StoreFailure } from "../../protocol/durable.ts";
import type { PeerRequest } from "../../protocol/peer.ts";
import type { CallId, CallOutcome, Fact, World } from "../context.ts";
import type { PeerCaller, Room } from "../room.ts";
import * as checkIns from "./check-in.ts";
import { applyDrain, continueDrain } from "./drain.ts";
import { endpointsOf } from "./endpoints.ts";
import * as tokens from "./enrollment-tokens.ts";
import { enrollAgent, listExpected, onRelayedEnrollment } from "./enrollment.ts";
import * as handOver from "./hand-over.ts";
import type { LedgerEntry } from "./ledger.ts";
import { Ledger, PendingRecords } from "./ledger.ts";
import { OwnRows, memberReply, where } from "./lookup.ts";
import { answerPeer, peerRequests, onMemberReply, answerStored, onWriteFailed } from "./outcomes.ts";
import { OwnFleet } from "./own-fleet.ts";
import { ServedEnvoys } from "./presence.ts";
import * as pushes from "./push.ts";
import * as moving from "./rebalance.ts";
import * as refusals from "./refusals.ts";
import type { EnvoysRoom, EnvoysContinuation, EnvoysState, EnvoysContext } from "./state.ts";
import { noPushes, refuse } from "./state.ts";
import {
  followFence,
  noReconciliation,
  onTakeOutReply,
  onTaken,
  continueReconciliation,
  reconcileOnce,
  takeOut,
} from "./take-out.ts";
import { Duplicates } from "./duplicates.ts";
import { followRenames, onRelayedRename, renameAgent } from "./rename.ts";

const adminRequests: ReadonlySet<AdminRequest["type"]> = new Set([
  ...(["reassign", "token-create", "drain", "rebalance", "where", "push", "take-out"] as const),
  ...(["token-list", "token-revoke", "expected"] as const),
]);

export class Envoys implements Room<EnvoysContinuation, EnvoysState> {
  /** The envoys served here, for other rooms. */
  readonly rows: OwnRows;
  readonly duplicates: Duplicates;
  readonly #room: EnvoysRoom;
  readonly #nextDeadline = new NextDeadline();

  constructor(state: EnvoysState) {
    const ownFleet = new OwnFleet(state.ownFleet);
    const ledger = new Ledger(state.entries);
    this.#room = {
      ledger,
      writing: new PendingRecords(state.writing, ledger),
      offers: new Map(state.offers),
      arrivalChecks: new Set(state.arrivalChecks),
      served: new ServedEnvoys(state.served, ledger, (envoy) => ownFleet.markDirty(envoy)),
      pushes: clonePlain(state.pushes),
      reporting: new Set(state.reporting),
      unchangedReply: { type: "same", nextMs: 0, spreadMs: 0, fallback: null, wantsRun: false, push: 0 },
      arrivalCheckAt: state.arrivalCheckAt,
      moves: clonePlain(state.moves),
      fanOuts: new Map(state.fanOuts),
      reconciliation: clonePlain(state.reconciliation),
      fallback: { ...state.fallback },
      tokens: state.tokens,
      ownFleet,
      duplicates: new Map(state.duplicates),
    };
    this.rows = new OwnRows(this.#room);
    this.duplicates = new Duplicates(this.#room);
  }

  /** The state at a start, from what is on disk. */
  static initial(saved: Pick<SavedState, "envoys" | "settings" | "health" | "presence">): EnvoysState {
    const entries = saved.envoys;
    const served = entries.flatMap(({ record }) => (record.state.type === "held" ? [record.envoy] : []));
    return {
      entries,
      writing: [],
      offers: new Map(),
      arrivalChecks: new Set(),
      arrivalCheckAt: null,
      served: ServedEnvoys.initial(served, saved),
      reporting: new Set(),
      pushes: noPushes(),
      moves: moving.savedMoves(saved.settings),
      fanOuts: new Map(),
      reconciliation: noReconciliation,
      fallback: checkIns.savedFallback(saved.settings),
      tokens: tokens.savedEnrollmentTokens(saved.settings),
      ownFleet: { history: null, dirty: new Set(entries.map(({ record }) => record.envoy)) },
    };
  }

  start(ctx: EnvoysContext): void {
    this.#room.served.start(ctx.world.now, ctx.world.config.checkinUs);
    if (this.#room.ledger.targets().length > 0) handOver.expectArrival(this.#room, ctx);
    const { drain, rebalance } = this.#room.moves;
    followFence(this.#room, ctx);
    tokens.offerRevoked(this.#room, ctx);
    if (drain !== null) applyDrain(this.#room, drain, ctx);
    if (rebalance !== null) moving.applyRebalance(this.#room, rebalance, ctx);
  }

  /** Numbers for beacons; the same object until one changes. */
  counters(): Counters {
    return this.#room.served.counters();
  }

  /** Number of envoys that enrolled here and have not checked in. */
  expected(): number {
    return this.#room.ledger.enrolling() + this.#room.writing.enrolling();
  }

  /** The ledger and the served envoys, for checkers; to be read only. */
  get ledger(): Ledger {
    return this.#room.ledger;
  }
  get served(): ServedEnvoys {
    return this.#room.served;
  }

  onAgent(call: CallId, envoy: EnvoyId, request: ContactRequest, ctx: EnvoysContext): void {
    const { phase } = ctx.world;
    if (!servesAgents(ctx.world)) return ctx.respond(call, checkIns.waitReply(refusals.notServing(phase), 30_000));
    if (checkIns.isRemembering(this.#room, ctx.world))
      return ctx.respond(call, checkIns.waitReply(refusals.remembering, 2_000));
    switch (request.type) {
      case "check-in":
        return checkIns.checkIn(this.#room, call, envoy, request, ctx);
      case "enroll":
        if (phase !== "member") return ctx.respond(call, checkIns.waitReply(refusals.notEnrolling(phase), 30_000));
        if (request.renames === undefined) return enrollAgent(this.#room, call, envoy, request, ctx);
        return renameAgent(this.#room, call, envoy, { ...request, renames: request.renames }, ctx);
      case "report":
        return checkIns.takeReport(this.#room, call, envoy, request, ctx);
      default:
        return assertNever(request);
    }
  }

  handlesAdmin(request: AdminRequest): boolean {
    return adminRequests.has(request.type);
  }

  onAdmin(call: CallId, request: AdminRequest, ctx: EnvoysContext): void {
    if (ctx.world.phase !== "member") {
      return refuse({ type: "admin", call }, refusals.membersOnly(ctx.world.phase), ctx);
    }
    switch (request.type) {
      case "reassign":
        return handOver.reassign(this.#room, call, request, ctx);
      case "drain":
        return moving.drain(this.#room, call, request, ctx);
      case "rebalance":
        return moving.rebalance(this.#room, call, request, ctx);
      case "where":
        return where(this.#room, call, request, ctx);
      case "take-out":
        return takeOut(this.#room, call, request, ctx);
      case "push":
        return pushes.requestPush(this.#room, call, request, ctx);
      case "token-create":
        return tokens.makeEnrollmentToken(this.#room, call, request, ctx);
      case "token-list":
        return tokens.listEnrollmentTokens(this.#room, call, ctx);
      case "expected":
        return listExpected(this.#room, call, ctx);
      case "token-revoke":
        return tokens.revokeEnrollmentToken(this.#room, call, request, ctx);
      default:
        throw new Bug(`the room of the envoys does not handle ${request.type}`);
    }
  }

  handlesPeer(request: PeerRequest): boolean {
    return peerRequests.has(request.type);
  }

  onPeer(call: CallId, from: PeerCaller, request: PeerRequest, _timeout: Micros, ctx: EnvoysContext): void {
    answerPeer(this.#room, call, from, request, ctx);
  }

  onReply(outcome: CallOutcome, continuation: EnvoysContinuation, ctx: EnvoysContext): void {
    switch (continuation.type) {
      case "relayed-enrollment":
        return onRelayedEnrollment(this.#room, outcome, continuation.call, continuation.owner, ctx);
      case "relayed-rename":
        return onRelayedRename(this.#room, outcome, continuation, ctx);
      case "relayed-reassign":
        return handOver.onRelayedReassign(outcome, continuation.call, continuation.from, continuation.dryRun, ctx);
      case "relayed-drain":
        return moving.onRelayedDrain(outcome, continuation, ctx);
      case "reconciliation":
        return onTaken(this.#room, outcome, continuation.bolt, ctx);
      case "fan-out":
        return onMemberReply(this.#room, continuation.call, memberReply(continuation.bolt, outcome), ctx);
      case "relayed-revoke":
        return tokens.onRelayedRevoke(this.#room, outcome, continuation, ctx);
      case "taken-out":
        return onTakeOutReply(this.#room, outcome, continuation.job, continuation.bolt, ctx);
      case "offer":
        return handOver.onOffered(outcome, continuation, this.#room, ctx);
      case "arrivals":
        return handOver.onArrivals(outcome, continuation.target, this.#room, ctx);
      case "pushed":
        return pushes.onPushTried(this.#room, continuation.job, continuation.envoy, outcome.ok, ctx);
      case "sent-on":
        return;
      case "relayed-push":
        return pushes.onRelayedPush(this.#room, outcome, continuation.call, continuation.bolt, ctx);
      case "push-stored":
      case "revoked":
      case "write":
      case "enrollment-token":
      case "drain":
      case "run":
      case "presence":
      case "rebalance":
      case "rebalanced":
      case "fallback":
      case "arrived":
        throw new Bug(`no bolt is called for ${continuation.type}`);
      default:
        return assertNever(continuation);
    }
  }

  onStored(signed: readonly Signed[], continuation: EnvoysContinuation, ctx: EnvoysContext): void {
    switch (continuation.type) {
      case "write": {
        const [item] = signed;
        const assignment =
          item?.type === "assignment" ? item.assignment : (this.#assignment(continuation.record.envoy) ?? null);
        const entry: LedgerEntry = { record: pushes.withLatePush(this.#room, continuation.record), assignment };
        this.#enter(entry, ctx.world);
        if (entry.record.state.type === "moved" && entry.record.state.agent !== "arrived")
          handOver.expectArrival(this.#room, ctx);
        return answerStored(this.#room, continuation.answer, entry, ctx);
      }
      case "arrived":
        for (const record of continuation.records)
          this.#enter({ record, assignment: this.#assignment(record.envoy) ?? null }, ctx.world);
        return handOver.checkArrivalsSooner(this.#room, continuation.records.length, ctx);
      case "run":
        return checkIns.onRunStored(this.#room, continuation.call, continuation.envoy, continuation.health, ctx);
      case "presence":
        return;
      case "push-stored":
        return pushes.onPushStored(this.#room, continuation.job, continuation.envoys, ctx);
      case "enrollment-token": {
        const [item] = signed;
        const token = item?.type === "enrollment-token" ? item.token : null;
        const endpoints = endpointsOf(ctx.world, tokens.tokenEndpoints);
        return ctx.respond(continuation.call, { type: "token-created", token, endpoints, dryRun: false });
      }
      case "revoked":
        return tokens.onRevoked(this.#room, continuation.caller, continuation.token, ctx);
      case "drain":
      case "rebalance":
        return moving.onMoveStored(this.#room, continuation, ctx);
      case "fallback": {
        const [item] = signed;
        return checkIns.onFallbackSigned(this.#room, item?.type === "fallback" ? item.fallback : null);
      }
      case "rebalanced":
        return moving.onRebalanceEnded(this.#room);
      case "relayed-enrollment":
      case "relayed-rename":
      case "relayed-reassign":
      case "relayed-drain":
      case "fan-out":
      case "reconciliation":
      case "taken-out":
      case "relayed-revoke":
      case "offer":
      case "arrivals":
      case "pushed":
      case "sent-on":
      case "relayed-push":
        throw new Bug(`nothing is stored for ${continuation.type}`);
      default:
        return assertNever(continuation);
    }
  }

  onStoreFailed(why: StoreFailure, continuation: EnvoysContinuation, ctx: EnvoysContext): void {
    onWriteFailed(this.#room, why, continuation, ctx);
  }

  onDrawn(): void {
    throw new Bug("the room of the envoys draws no random numbers");
  }

  onLoaded(): void {
    throw new Bug("the room of the envoys loads nothing");
  }

  onFact(fact: Fact, ctx: EnvoysContext): void {
    if (fact.type === "past-beacon") return checkIns.beginRemembering(this.#room, ctx);
    if (fact.type === "past-fleet") return checkIns.rememberFleet(this.#room, fact.rows, ctx);
    if (fact.type === "renamed") return followRenames(this.#room, fact, ctx);
    if (fact.type === "dead-bolts") return checkIns.tellRemoved(this.#room);
    if (fact.type === "served-elsewhere") return reconcileOnce(this.#room, ctx);
    if (!checkIns.mayChangeEndpoints.has(fact.type)) return;
    followFence(this.#room, ctx);
    checkIns.markFallbackStale(this.#room);
  }

  onDue(ctx: EnvoysContext): void {
    handOver.checkArrivals(this.#room, ctx);
    continueDrain(this.#room, ctx);
    moving.continueRebalance(this.#room, ctx);
    moving.continueReport(this.#room, ctx);
    continueReconciliation(this.#room, ctx);
    this.#room.served.findSilent(ctx.world.now);
    pushes.continuePushes(this.#room, ctx);
    checkIns.storePresence(this.#room, ctx);
  }

  /** Stores all last-seen times before an orderly end. */
  stop(ctx: EnvoysContext): void {
    checkIns.storeAllPresence(this.#room, ctx);
  }

  deadline(): Deadline | undefined {
    const { arrivalCheckAt, moves, reconciliation, served } = this.#room;
    return this.#nextDeadline
      .consider(pushes.isPushDue(this.#room) ? (0 as Micros) : null, "push")
      .consider(served.dueAt(), "look for silent envoys")
      .consider(served.batchAt(), "write when envoys were heard")
      .consider(arrivalCheckAt, "ask who has arrived")
      .consider(moves.reports.length > 0 ? (0 as Micros) : null, "plan")
      .consider(moves.drainAt, "drain")
      .consider(moves.rebalanceAt, "rebalance")
      .consider(reconciliation.nextAt, "ask who was taken over")
      .take();
  }

  image(): EnvoysState {
    const room = this.#room;
    return {
      entries: [...room.ledger.entries()],
      writing: room.writing.records(),
      offers: new Map(room.offers),
      arrivalChecks: new Set(room.arrivalChecks),
      arrivalCheckAt: room.arrivalCheckAt,
      served: room.served.image(),
      reporting: new Set(room.reporting),
      pushes: clonePlain(room.pushes),
      moves: clonePlain(room.moves),
      fanOuts: new Map(room.fanOuts),
      reconciliation: clonePlain(room.reconciliation),
      fallback: { ...room.fallback },
      tokens: room.tokens,
      ownFleet: room.ownFleet.image(),
      duplicates: new Map(room.duplicates),
    };
  }

  #assignment(envoy: EnvoyId): LedgerEntry["assignment"] | undefined {
    return this.#room.ledger.get(envoy)?.assignment;
  }

  #enter(entry: LedgerEntry, world: World): void {
    const { envoy, state } = entry.record;
    this.#room.writing.remove(envoy);
    this.#room.ledger.put(entry);
    if (state.type === "held") this.#room.served.add(state.receipt.message, world.config.checkinUs);
    else this.#room.served.remove(envoy);
    this.#room.ownFleet.markDirty(entry.record.envoy);
  }
}

/** Agents are served on while a bolt is orphaned, is leaving, or changes from its own spanner to another one (GR-2). */
function servesAgents({ phase, self, roster }: World): boolean {
  if (phase === "removed" || phase === "left") return false;
  return phase === "orphaned" || (self !== null && roster.view().byId.get(self)?.standing.status === "member");
}
