/**
 * The membership room: founding, invites, joining, leaving, removal, and this bolt's own statements (patterns as CLAIM,
 * addresses as PROFILE). Every refusal is typed (AD-1).
 *
 * This file routes each request and outcome to its feature. After every input the log writer starts the next row
 * (log-writer.ts) and the standing is read from the roster again (standing.ts). Rules: docs/rules/ADMISSIONS.md.
 */
import { Bug, assertNever } from "../../kernel/assert.ts";
import { clonePlain } from "../../kernel/collections.ts";
import type { Deadline, Micros } from "../../kernel/time.ts";
import type { BoltId } from "../../kernel/id.ts";
import type { Secret } from "../../kernel/verified.ts";
import type { AdminRequest } from "../../protocol/admin.ts";
import type { Signed, StoreFailure } from "../../protocol/durable.ts";
import type { JoinProof, PeerRequest } from "../../protocol/peer.ts";
import type { Phase } from "../../protocol/status.ts";
import type { CallId, CallOutcome, Fact, World } from "../context.ts";
import type { PeerCaller, Room } from "../room.ts";
import { failedWrite } from "../storage.ts";
import { takeAttempt } from "./answers.ts";
import { claimConfigured, onPin, onReconfigure } from "./claim.ts";
import {
  foundStandalone,
  onFoundingFailed,
  onInit,
  onProfileWritten,
  onRecoveryKey,
  registerProfile,
} from "./found.ts";
import { onInvite, onInviteList, onInviteShow, onRevoke, onTokenKey } from "./invite.ts";
import { onJoin, onJoinNotStored, onJoinReply, onJoined } from "./join.ts";
import { onConsent, onConsented, onLeave } from "./leave.ts";
import { onPublish, onRowFailed, onRowStored, writeNext } from "./log-writer.ts";
import { onRelayNotStored, onRelayReply, onRelayed, redeem } from "./redeem.ts";
import { notInSpannerMode } from "./refusals.ts";
import { onElderReply, onHeads, onHeadsNotTaken, onHeadsOf, onHeadsTaken, onPeerRemove, onRemove } from "./remove.ts";
import type { Standing } from "./standing.ts";
import { isMemberKey, phaseOf, standingOf } from "./standing.ts";
import type { MembershipContinuation, MembershipState, MembershipContext, Neighbors, MembershipRoom } from "./state.ts";
import { emptyMembership } from "./state.ts";
import {
  answerRemoteOrder,
  answerUncertain,
  onRemoteRow,
  onPeerReturn,
  onProbeReply,
  onReturn,
  onReturnReply,
  onTakeover,
} from "./declare-dead.ts";

/** Neighbors of a bolt without gossip. */
const noNeighbors: Neighbors = { hasHeard: () => true, incarnationOf: () => null, silenceOf: () => null };

const adminRequests: ReadonlySet<AdminRequest["type"]> = new Set([
  "identity",
  "init",
  "invite",
  "invite-list",
  "invite-show",
  "invite-revoke",
  "join",
  "leave",
  "consent",
  "remove",
  "reconfigure",
  "pin",
  "takeover",
  "return",
]);
const peerRequests: ReadonlySet<PeerRequest["type"]> = new Set(["join", "redeem", "remove", "heads", "return"]);

export class Membership implements Room<MembershipContinuation, MembershipState> {
  readonly #room: MembershipRoom;

  constructor(state?: MembershipState, neighbors: Neighbors = noNeighbors) {
    this.#room = { state: state === undefined ? emptyMembership() : clonePlain(state), neighbors: neighbors };
  }

  /** The state of a room that has not started. */
  static initial(): MembershipState {
    return emptyMembership();
  }

  /** The phase by the roster from disk; to be called before any room starts. */
  resume(world: World): Phase {
    this.#room.state.standing = standingOf(world);
    return this.phase().phase;
  }

  /** At a start a member claims its configured patterns and updates its PROFILE. */
  start(ctx: MembershipContext): void {
    this.#room.state.standing = standingOf(ctx.world);
    this.#introduce(ctx);
    foundStandalone(this.#room, ctx.world);
    writeNext(this.#room, ctx);
  }

  /** The phase of this server in its spanner, with one sentence for people. */
  phase(): Standing {
    const { standing, change } = this.#room.state;
    return phaseOf(standing, change);
  }

  handlesAdmin(request: AdminRequest): boolean {
    return adminRequests.has(request.type);
  }

  onAdmin(call: CallId, request: AdminRequest, ctx: MembershipContext): void {
    const { config, self } = ctx.world;
    if (request.type === "identity") {
      const { name, patterns, tlsPin } = config;
      return ctx.respond(call, { type: "identity", key: self, name, patterns, tlsPin });
    }
    const isStandalone = config.mode === "standalone" || self === null;
    if (isStandalone && request.type !== "reconfigure") {
      return ctx.respond(call, { type: "refused", refusal: notInSpannerMode, row: null });
    }
    this.#routeAdmin(call, request, ctx);
    this.#conclude(ctx);
  }

  #routeAdmin(call: CallId, request: AdminRequest, ctx: MembershipContext): void {
    const room = this.#room;
    switch (request.type) {
      case "init":
        return onInit(call, request, room, ctx);
      case "invite":
        return onInvite(call, request, room, ctx);
      case "invite-list":
        return onInviteList(call, room, ctx);
      case "invite-show":
        return onInviteShow(call, request, room, ctx);
      case "invite-revoke":
        return onRevoke(call, request, room, ctx);
      case "join":
        return onJoin(call, request, room, ctx);
      case "leave":
        return onLeave(call, request, room, ctx);
      case "consent":
        return onConsent(call, request, room, ctx);
      case "remove":
        return onRemove(call, request, room, ctx);
      case "takeover":
        return onTakeover(call, request, room, ctx);
      case "return":
        return onReturn(call, request, room, ctx);
      case "pin":
        return onPin(call, request, room, ctx);
      case "reconfigure":
        return onReconfigure(call, request, room, ctx);
      default:
        throw new Bug(`unexpected request for the membership room: ${request.type}`);
    }
  }

  handlesPeer(request: PeerRequest): boolean {
    return peerRequests.has(request.type);
  }

  onPeer(call: CallId, from: PeerCaller, request: PeerRequest, timeout: Micros, ctx: MembershipContext): void {
    const room = this.#room;
    switch (request.type) {
      case "join":
      case "redeem":
        this.#onProof(call, from, request, timeout, ctx);
        break;
      case "remove":
        onPeerRemove(call, from, request, room, ctx);
        break;
      case "heads":
        onHeadsOf(call, from, request, ctx);
        break;
      case "return":
        this.#onPeerReturn(call, from, request.dryRun, ctx);
        break;
      default:
        throw new Bug(`unexpected request for the membership room: ${request.type}`);
    }
    this.#conclude(ctx);
  }

  #onPeerReturn(call: CallId, from: PeerCaller, dryRun: boolean, ctx: MembershipContext): void {
    if (from.type === "bolt" && isMemberKey(ctx.world.roster.view(), from.bolt)) {
      return onPeerReturn(call, dryRun, this.#room, ctx);
    }
    const refusal = { code: "NOT_A_MEMBER", message: "Only members pass orders on." };
    ctx.respond(call, { type: "refused", refusal, row: null });
  }

  /** Redeems a proof. The attempts of an anonymous client are counted by source; those relayed by a bolt are not. */
  #onProof(
    call: CallId,
    from: PeerCaller,
    request: { readonly type: "join" | "redeem"; readonly proof: JoinProof; readonly page: number },
    timeout: Micros,
    ctx: MembershipContext,
  ): void {
    const source = from.type === "anonymous" ? from.source : null;
    const refusal = source === null ? null : takeAttempt(this.#room.state.attempts, source, ctx.world.now);
    if (refusal !== null) {
      ctx.note({ what: "join-refused", detail: refusal.code });
      return ctx.respond(call, { type: "refused", refusal, row: null });
    }
    const via = from.type === "anonymous" ? "join" : request.type;
    redeem({ call, via, source, proof: request.proof, page: request.page, timeout }, this.#room, ctx);
  }

  onStored(signed: readonly Signed[], continuation: MembershipContinuation, ctx: MembershipContext): void {
    this.#routeStored(signed, continuation, ctx);
    this.#conclude(ctx);
  }

  #routeStored(signed: readonly Signed[], continuation: MembershipContinuation, ctx: MembershipContext): void {
    const room = this.#room;
    switch (continuation.type) {
      case "row":
        return onRowStored(signed, room, ctx);
      case "profile":
        return onProfileWritten(room, ctx);
      case "consent":
        return onConsented(continuation.call, signed, ctx);
      case "relayed":
        return onRelayed(continuation.redemption, continuation.reply, room, ctx);
      case "joined":
        return onJoined(continuation, room, ctx);
      case "heads-taken":
        return onHeadsTaken(continuation, room, ctx);
      case "remote-row":
        return answerRemoteOrder(continuation.remote, ctx);
      case "recovery-key":
      case "token-key":
      case "relay":
      case "join-page":
      case "heads":
      case "elder":
      case "probe":
      case "return":
        throw new Bug(`unexpected write for ${continuation.type}`);
      default:
        return assertNever(continuation);
    }
  }

  onStoreFailed(why: StoreFailure, continuation: MembershipContinuation, ctx: MembershipContext): void {
    this.#routeFailed(why, continuation, ctx);
    this.#conclude(ctx);
  }

  #routeFailed(why: StoreFailure, continuation: MembershipContinuation, ctx: MembershipContext): void {
    const room = this.#room;
    switch (continuation.type) {
      case "row":
        return onRowFailed(why, room, ctx);
      case "profile":
        room.state.isWritingProfile = false;
        return;
      case "consent":
      case "token-key":
        return ctx.respond(continuation.call, { type: "refused", refusal: failedWrite(why), row: null });
      case "recovery-key":
        return onFoundingFailed(continuation.call, why, room, ctx);
      case "relayed":
        return onRelayNotStored(continuation.redemption, why, room, ctx);
      case "joined":
        return onJoinNotStored(continuation.attempt, why, room, ctx);
      case "heads-taken":
        return onHeadsNotTaken(continuation, room, ctx);
      case "remote-row":
        return answerUncertain(continuation.remote, ctx);
      case "relay":
      case "join-page":
      case "heads":
      case "elder":
      case "probe":
      case "return":
        throw new Bug(`unexpected failed write for ${continuation.type}`);
      default:
        return assertNever(continuation);
    }
  }

  onDrawn(publicKey: BoltId, secret: Secret, continuation: MembershipContinuation, ctx: MembershipContext): void {
    if (continuation.type === "recovery-key") onRecoveryKey(continuation.call, publicKey, secret, this.#room);
    else if (continuation.type === "token-key") onTokenKey(continuation, publicKey, secret, this.#room, ctx);
    else throw new Bug(`unexpected key for ${continuation.type}`);
    this.#conclude(ctx);
  }

  onLoaded(): void {
    throw new Bug("unexpected page for the membership room");
  }

  onReply(outcome: CallOutcome, continuation: MembershipContinuation, ctx: MembershipContext): void {
    const room = this.#room;
    switch (continuation.type) {
      case "relay":
        onRelayReply(outcome, continuation.redemption, continuation.minter, room, ctx);
        break;
      case "join-page":
        onJoinReply(outcome, continuation.attempt, room, ctx);
        break;
      case "heads":
        onHeads(outcome, continuation, room, ctx);
        break;
      case "elder":
        onElderReply(outcome, continuation, ctx);
        break;
      case "probe":
        onProbeReply(outcome, continuation, room, ctx);
        break;
      case "return":
        onReturnReply(outcome, continuation, ctx);
        break;
      case "remote-row":
        onRemoteRow(outcome, continuation.remote, ctx);
        break;
      case "row":
      case "profile":
      case "consent":
      case "recovery-key":
      case "token-key":
      case "relayed":
      case "joined":
      case "heads-taken":
        throw new Bug(`unexpected reply for ${continuation.type}`);
      default:
        assertNever(continuation);
    }
    this.#conclude(ctx);
  }

  onFact(fact: Fact, ctx: MembershipContext): void {
    switch (fact.type) {
      case "merged":
      case "settings":
      case "service":
      case "revoked":
      case "jump":
        registerProfile(this.#room, ctx);
        return this.#conclude(ctx);
      case "publish":
        onPublish(fact, this.#room, ctx);
        return this.#conclude(ctx);
      case "published":
      case "phase":
      case "own-row":
      case "past-beacon":
      case "past-fleet":
      case "policy":
      case "served-elsewhere":
      case "renamed":
      case "arrived":
      case "dead-bolts":
        return;
      case "missing-rows":
        return this.#conclude(ctx);
      default:
        return assertNever(fact);
    }
  }

  onDue(): void {
    return;
  }

  /** Nothing here waits for a clock: calls end by their own timeout, stores in their order. */
  deadline(): Deadline | undefined {
    return undefined;
  }

  image(): MembershipState {
    return clonePlain(this.#room.state);
  }

  /**
   * The end of every input: the standing follows the roster, a new member introduces itself, the log writer goes on.
   */
  #conclude(ctx: MembershipContext): void {
    const { state } = this.#room;
    const before = state.standing.phase;
    state.standing = standingOf(ctx.world);
    if (before !== "member" && state.standing.phase === "member") this.#introduce(ctx);
    writeNext(this.#room, ctx);
  }

  #introduce(ctx: MembershipContext): void {
    claimConfigured(this.#room, ctx);
    registerProfile(this.#room, ctx);
  }
}
