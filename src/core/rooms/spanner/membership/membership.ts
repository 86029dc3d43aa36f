/**
 * The membership room handles founding, invites, joining, leaving and removal, and writes this bolt's own statements:
 * its patterns as a CLAIM, its addresses as a PROFILE. Every refusal is typed.
 *
 * This file routes each request and outcome to its feature. After every input the log writer starts the next row
 * (log-writer.ts) and the standing is read from the roster again (standing.ts). Rules: docs/contributing/rules/ADMISSIONS.md.
 */
import { boltTooOld, isProtocolTooOld } from "../../../kernel/oldest-peer.ts";
import { clonePlain } from "../../../kernel/collections.ts";
import type { Deadline, Micros } from "../../../kernel/time.ts";
import type { JoinProof } from "../../../protocol/peer.ts";
import type { Phase } from "../../../protocol/status.ts";
import { mayHideRows } from "../../../roster/vouch.ts";
import type { CallId } from "../../context.ts";
import type { PeerCaller, Room, Handlers, OutcomeHandlers, RequestHandlers } from "../../room.ts";
import { failedWrite } from "../../storage.ts";
import type { SpannerEvent } from "../events.ts";
import type { SpannerWorld } from "../world.ts";
import { takeAttempt } from "./answers.ts";
import { claimConfigured, claimInUse, onPin, onReconfigure } from "./claim.ts";
import { foundStandalone, onInit, onProfileWritten, onRecoveryKey, registerProfile } from "./found.ts";
import { onInvite, onInviteList, onInviteShow, onRevoke, onTokenKey, revokeFutureInvites } from "./invite.ts";
import { onJoin, onJoinNotStored, onJoinReply, onJoined } from "./join.ts";
import { onConsent, onConsented, onLeave, queueLeave } from "./leave.ts";
import { onAppend, onRowFailed, onRowStored, writeNext } from "./log-writer.ts";
import { onRelayNotStored, onRelayReply, onRelayed, redeem } from "./redeem.ts";
import { onElderReply, onHeadsOf, onHeadsTaken, onPeerRemove, onRemove, onHeadsGathered, takeHeads } from "./remove.ts";
import { phaseOf, standingOf, type OwnPhase } from "./own-phase.ts";
import {
  emptyMembership,
  type MembershipState,
  type MembershipContext,
  type Neighbors,
  type MembershipRoom,
  type MembershipContinuations,
} from "./state.ts";
import {
  answerRemoteOrder,
  answerUncertain,
  onRemoteRow,
  onPeerReturn,
  onReturn,
  onReturnReply,
  onTakeover,
  onProbed,
} from "./declare-dead.ts";
import { noteRecoveryRows, onMembersAnswered, onReplaceRecovery, showRecovery } from "./recovery-key.ts";
import { answerSignedRemoval, onSignedRemoval } from "./remove-signed.ts";
import { endReading, onCopiedRows, readCopies } from "./copied-rows.ts";
import { followPeers, whyNotStandalone } from "./pairing.ts";
import { onPrimaryProbed, onPromote } from "./promote.ts";
import { followStandIns } from "./stand-ins.ts";
import { onVouchDue, planVouch } from "./vouching.ts";
import { sumOf, type AwaitedBy, type SelfCheck } from "../../self-check.ts";

/** The default for a bolt without a gossip room. */
const noNeighbors: Neighbors = {
  hasHeard: () => true,
  incarnationOf: () => null,
  silenceOf: () => null,
  diskOf: () => ({}),
};

export class Membership implements Room<MembershipContinuations, MembershipState> {
  readonly #room: MembershipRoom;

  constructor(state?: MembershipState, neighbors: Neighbors = noNeighbors) {
    this.#room = { state: state === undefined ? emptyMembership() : clonePlain(state), neighbors };
  }

  /** The state of a room that has not started. */
  static initial(): MembershipState {
    return emptyMembership();
  }

  /** Derives the phase from the roster that was loaded from disk. Call it before any room starts. */
  resume(world: SpannerWorld): Phase {
    this.#room.state.standing = standingOf(world);
    return this.phase().phase;
  }

  /** At a start a member claims its configured patterns and updates its PROFILE. */
  #start(ctx: MembershipContext): void {
    this.#room.state.standing = standingOf(ctx.world);
    this.#introduce(ctx);
    foundStandalone(this.#room, ctx.world);
    writeNext(this.#room, ctx);
  }

  /** The phase of this server in its spanner, with one sentence for people. */
  phase(): OwnPhase {
    const { standing, change } = this.#room.state;
    return phaseOf(standing, change);
  }

  handlers(ctx: MembershipContext): Handlers<MembershipContinuations, SpannerEvent> {
    const room = this.#room;
    const register = (): void => {
      registerProfile(room, ctx);
      followPeers(room, ctx.world);
      followStandIns(room, ctx.world);
    };
    return {
      ...adminHandlers(room, ctx),
      ...storeHandlers(room, ctx),
      start: () => this.#start(ctx),
      due: () => {
        onVouchDue(room.state, ctx);
        writeNext(room, ctx);
      },
      afterEach: () => this.#conclude(ctx),
      peer: {
        join: (request, call, from, timeout) => this.#onProof(call, from, request, timeout, ctx),
        redeem: (request, call, from, timeout) => this.#onProof(call, from, request, timeout, ctx),
      },
      member: {
        remove: (request, call, from) => onPeerRemove(call, from, request, room, ctx),
        heads: (request, call) => onHeadsOf(call, request, ctx),
        return: ({ dryRun }, call) => onPeerReturn(call, dryRun, room, ctx),
      },
      loaded: { "copied-rows": (asked, page) => onCopiedRows(asked, page, room, ctx) },
      drawn: {
        "recovery-key": ({ call }, publicKey, secret) => onRecoveryKey(call, publicKey, secret, room),
        "token-key": (invite, publicKey, secret) => onTokenKey(invite, publicKey, secret, room, ctx),
      },
      replied: {
        relay: ({ redemption, minter }, outcome) => onRelayReply(outcome, redemption, minter, room, ctx),
        "join-page": (asked, outcome) => onJoinReply(outcome, asked, room, ctx),
        elder: (asked, outcome) => onElderReply(outcome, asked, ctx),
        return: (asked, outcome) => onReturnReply(outcome, asked, ctx),
        "remote-row": ({ remote }, outcome) => onRemoteRow(outcome, remote, ctx),
      },
      followUp: { heads: (_, call, reply, round) => takeHeads(call, reply, round, ctx) },
      gathered: {
        heads: (removal, _, replies) => onHeadsGathered(removal, replies, room, ctx),
        "recovery-replace": (request, call, replies) => onMembersAnswered(call, request, replies, room, ctx),
        promote: (probe, call, replies) => onPrimaryProbed(call, probe, replies, room, ctx),
        probe: (probe, call, replies) => onProbed(call, probe, replies, room, ctx),
      },
      events: {
        merged: ({ rows }) => {
          noteRecoveryRows(rows, ctx);
          if (rows.some((row) => mayHideRows(row, ctx.world.roster))) planVouch(room.state, ctx);
          readCopies(room, ctx, true);
          register();
        },
        "primary-away": () => readCopies(room, ctx),
        settings: register,
        service: register,
        revoked: register,
        jump: register,
        linked: () => (ctx.world.config.mode === "standalone" ? register() : undefined),
        "clock-trusted": () => revokeFutureInvites(room, ctx.world),
        append: (event) => onAppend(event, room, ctx),
        "journal-handed-on": (event) => queueLeave(event, room, ctx),
        "missing-rows": () => this.#conclude(ctx),
        "shown-removal": () => this.#conclude(ctx),
        unlinked: () => this.#conclude(ctx),
        "orders-released": () => this.#conclude(ctx),
      },
    };
  }

  /**
   * Handles a proof, which is a joiner's signed request to be admitted. Requests straight from a joiner are
   * rate-limited by network source, and refused if its release is too old. Those relayed by a bolt skip both checks.
   */
  #onProof(
    call: CallId,
    from: PeerCaller,
    request: {
      readonly type: "join" | "redeem";
      readonly proof: JoinProof;
      readonly page: number;
      readonly version?: number;
    },
    timeout: Micros,
    ctx: MembershipContext,
  ): void {
    const source = from.type === "anonymous" ? from.source : null;
    const tooOld = isProtocolTooOld(request.version ?? 0) ? boltTooOld : null;
    const refusal = source === null ? null : (takeAttempt(this.#room.state.attempts, source, ctx.world.now) ?? tooOld);
    if (refusal !== null) {
      ctx.note({ what: "join-refused", detail: refusal.code });
      return ctx.refuse(call, refusal);
    }
    const via = from.type === "anonymous" ? "join" : request.type;
    redeem({ call, via, source, proof: request.proof, page: request.page, timeout }, this.#room, ctx);
  }

  deadline(): Deadline | undefined {
    const at = this.#room.state.vouchAt;
    return at === null ? undefined : { at, why: "vouch for a row" };
  }

  selfCheck(awaited: AwaitedBy<MembershipContinuations>): SelfCheck<MembershipState> {
    const { admissions, waitingRedemptions, relays, isWritingProfile, logWriter } = this.#room.state;
    const writing = [...admissions.values()].filter((one) => one.phase === "writing");
    return {
      derived: {
        waitingRedemptions: [waitingRedemptions, sumOf(writing, ({ redemptions }) => redemptions.length)],
        relays: [relays, awaited("relay").length],
        isWritingProfile: [isWritingProfile, awaited("profile").length > 0],
      },
      underWay: { "a write of a row": logWriter.writing, admissions: writing },
    };
  }

  image(): MembershipState {
    return clonePlain(this.#room.state);
  }

  /** Runs after every input: updates the standing, lets a new member introduce itself, and starts the next row. */
  #conclude(ctx: MembershipContext): void {
    const { state } = this.#room;
    const before = state.standing.phase;
    state.standing = standingOf(ctx.world);
    if (before !== "member" && state.standing.phase === "member") this.#introduce(ctx);
    writeNext(this.#room, ctx);
  }

  /** Publishes what a member says of itself: its patterns and its PROFILE, its standby and stand-ins, and any VOUCH. */
  #introduce(ctx: MembershipContext): void {
    claimConfigured(this.#room, ctx);
    registerProfile(this.#room, ctx);
    followPeers(this.#room, ctx.world);
    followStandIns(this.#room, ctx.world);
    planVouch(this.#room.state, ctx);
  }
}

function adminHandlers(room: MembershipRoom, ctx: MembershipContext): RequestHandlers {
  const { world } = ctx;
  return {
    adminRefusal: ({ type }) => whyNotStandalone(type, world),
    admin: {
      identity: (_, call) => {
        ctx.respond(call, {
          type: "identity",
          key: world.self,
          ...claimInUse(ctx.world),
          tlsPin: ctx.world.config.tlsPin,
        });
      },
      "recovery-show": (_, call) => showRecovery(call, ctx),
      "recovery-replace": (request, call) => onReplaceRecovery(call, request, ctx),
      "remove-signed": (request, call) => onSignedRemoval(call, request, ctx),
      "invite-list": (_, call) => onInviteList(call, room, ctx),
      init: (request, call) => onInit(call, request, room, ctx),
      invite: (request, call) => onInvite(call, request, room, ctx),
      "invite-show": (request, call) => onInviteShow(call, request, room, ctx),
      "invite-revoke": (request, call) => onRevoke(call, request, room, ctx),
      join: (request, call) => onJoin(call, request, room, ctx),
      leave: (request, call) => onLeave(call, request, room, ctx),
      consent: (request, call) => onConsent(call, request, room, ctx),
      remove: (request, call) => onRemove(call, request, room, ctx),
      promote: (request, call) => onPromote(call, request, ctx),
      takeover: (request, call) => onTakeover(call, request, room, ctx),
      return: (request, call) => onReturn(call, request, room, ctx),
      pin: (request, call) => onPin(call, request, room, ctx),
      reconfigure: (request, call) => onReconfigure(call, request, room, ctx),
    },
  };
}

function storeHandlers(
  room: MembershipRoom,
  ctx: MembershipContext,
): OutcomeHandlers<MembershipContinuations>["store"] {
  return {
    stored: {
      "copied-rows": ({ primary }) => endReading(primary, room, ctx),
      row: (_, signed) => onRowStored(signed, room, ctx),
      profile: () => onProfileWritten(room, ctx),
      "signed-removal": ({ call, row }) => answerSignedRemoval(call, row, false, ctx),
      consent: ({ call }, signed) => onConsented(call, signed, ctx),
      relayed: ({ redemption, reply }) => onRelayed(redemption, reply, room, ctx),
      joined: (join) => onJoined(join, room, ctx),
      "heads-taken": (taken) => onHeadsTaken(taken, ctx),
      "remote-row": ({ remote }) => answerRemoteOrder(remote, ctx),
    },
    notStored: {
      "copied-rows": ({ primary }) => endReading(primary, room, ctx),
      row: (_, why) => onRowFailed(why, room, ctx),
      profile: () => {
        room.state.isWritingProfile = false;
      },
      "signed-removal": ({ call }, why) => ctx.refuse(call, failedWrite(why)),
      consent: ({ call }, why) => ctx.refuse(call, failedWrite(why)),
      relayed: ({ redemption }, why) => onRelayNotStored(redemption, why, room, ctx),
      joined: ({ attempt }, why) => onJoinNotStored(attempt, why, room, ctx),
      "heads-taken": (taken) => onHeadsTaken(taken, ctx),
      "remote-row": ({ remote }) => answerUncertain(remote, ctx),
    },
  };
}
