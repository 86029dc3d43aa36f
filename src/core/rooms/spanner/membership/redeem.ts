/**
 * The member's side of a join: it redeems an invite, which admits one key, ever. The joiner sends a proof, its request
 * signed with its own key and the invite's. At the admitting bolt an invite has these states:
 *
 *   unspent --proof passes every check--> writing(key) --ADMIT on disk--> spent(row)     (`spent` is on the roster)
 *                                            | refused in its turn, or disk full: unspent again
 *                                            | fsync failed: the row may be on disk
 *                                            v
 *                                         uncertain(key)   only that key may try again
 *
 * Proofs that arrive while the ADMIT is written wait and are checked again: the same key gets the same row, another key
 * gets TOKEN_SPENT (AD-2, AD-3, T3). Every possible refusal comes before the store (AD-5).
 *
 * Only the minter redeems a bearer invite. Others relay the proof, which they cannot misuse (AD-7, T2, T8):
 *
 *   relayed --admitted--> rows on own disk --> the minter's answer
 *      |------refused---> the minter's refusal
 *      |------unreachable, nothing sent---> TOKEN_UNVERIFIABLE, or TOKEN_UNCERTAIN if it once was
 *      `------lost after it was sent------> TOKEN_UNCERTAIN, until an ADMIT or the minter's own refusal
 */
import { makeNewInvite } from "../../../kernel/errors/spanner-errors.ts";
import { hasTrait } from "../../../kernel/errors/catalog.ts";
import { assertNever } from "../../../kernel/assert.ts";
import type { BoltId } from "../../../kernel/id.ts";
import { cover } from "../../../kernel/coverage.ts";
import type { Refusal } from "../../../kernel/refusal.ts";
import { micros, ofMs, type Micros } from "../../../kernel/time.ts";
import type { StoreFailure } from "../../../protocol/durable.ts";
import type { JoinProof, PeerReply } from "../../../protocol/peer.ts";
import { nameOf } from "../../../roster/names.ts";
import type { Admit, SignedRow } from "../../../roster/row.ts";
import type { CallOutcome, World } from "../../context.ts";
import { isCleanFailure, storageRefusal } from "../../storage.ts";
import type { SpannerWorld } from "../world.ts";
import { answerAdmitted, answerRefused, returnAttempt } from "./answers.ts";
import { checkClaim } from "./claim-check.ts";
import * as refusals from "./refusals.ts";
import {
  membershipLimits,
  queueRow,
  type MembershipState,
  type MembershipContext,
  type Redemption,
  type MembershipRoom,
  type LogOrder,
  type PendingAdmission,
} from "./state.ts";

/** Answers one proof, or lets it wait for the ADMIT under way or for the minter. */
export function redeem(redemption: Redemption, room: MembershipRoom, ctx: MembershipContext): void {
  const { claim } = redemption.proof.message;
  const verdict = checkClaim(claim, ctx.world, room.neighbors);
  switch (verdict.type) {
    case "admitted":
      return answerAdmitted(redemption, verdict.row, room, ctx);
    case "refused":
      if (room.state.admissions.has(claim.mint)) return awaitAdmission(redemption, room, ctx);
      return answerRefused(redemption, verdict.refusal, ctx, verdict.row);
    case "unknown":
      ctx.emit({ type: "missing-rows", rows: [claim.mint] });
      return answerRefused(
        redemption,
        refusals.inviteUnverifiable(
          claim.mint,
          "This bolt does not know the invite yet, so this attempt did not use it up.",
          "ask again in a moment, or use --from to join through the bolt that created the invite",
        ),
        ctx,
      );
    case "minter":
      return relay(redemption, verdict.minter, room, ctx);
    case "admit":
      return startAdmission(redemption, room, ctx);
    default:
      return assertNever(verdict);
  }
}

/**
 * Defers a refusal while an ADMIT for this invite may still reach the disk: that ADMIT passed its checks earlier, for
 * example before the invite expired.
 */
function awaitAdmission(redemption: Redemption, room: MembershipRoom, ctx: MembershipContext): void {
  const { mint, key } = redemption.proof.message.claim;
  const current = room.state.admissions.get(mint);
  if (current?.phase !== "uncertain" || current.key !== key) return startAdmission(redemption, room, ctx);
  answerRefused(redemption, refusals.inviteUncertain(mint, "The disk failed as this admission was written down"), ctx);
}

/** Queues the ADMIT for this proof, or lets the proof wait if an ADMIT for its invite is being written. */
function startAdmission(redemption: Redemption, room: MembershipRoom, ctx: MembershipContext): void {
  const { mint, key } = redemption.proof.message.claim;
  const { state } = room;
  const current = state.admissions.get(mint);
  if (state.waitingRedemptions >= membershipLimits.redemptions) return answerRefused(redemption, refusals.busy, ctx);
  if (current?.phase === "writing") {
    cover("a join met an admission by the same invite that was being written");
    if (current.redemptions.length >= membershipLimits.redemptionsPerInvite)
      return answerRefused(redemption, refusals.busy, ctx);
    state.waitingRedemptions++;
    current.redemptions.push(redemption);
    return;
  }
  if (current?.phase === "uncertain" && current.key !== key) {
    const why = "Another key may have used this invite; the disk failed as it was written down";
    return answerRefused(redemption, { ...refusals.inviteUncertain(mint, why), next: makeNewInvite }, ctx);
  }
  if (!queueRow(state, { type: "admit", mint })) return answerRefused(redemption, refusals.busy, ctx);
  state.waitingRedemptions++;
  state.admissions.set(mint, { phase: "writing", key, proof: redemption.proof, redemptions: [redemption] });
}

type AdmitOrder = Extract<LogOrder, { type: "admit" }>;

/** The ADMIT to write, after another check; null when the verdict has changed. */
export function draftAdmit(order: AdmitOrder, room: MembershipRoom, world: SpannerWorld): Admit | null {
  const pending = room.state.admissions.get(order.mint);
  if (pending?.phase !== "writing") return null;
  const verdict = checkClaim(pending.proof.message.claim, world, room.neighbors);
  return verdict.type === "admit" ? admitOf(pending.proof) : null;
}

function admitOf(proof: JoinProof): Admit {
  const { claim, tokenProof } = proof.message;
  const { mint, tokenKey, key, name, patterns, addresses } = claim;
  return { kind: "admit", mint, tokenKey, key, name, patterns, addresses, keyProof: proof.signature, tokenProof };
}

/** The ADMIT is on disk, or another check refused it: every waiting proof is checked again. */
export function onAdmitSettled(
  order: AdmitOrder,
  row: SignedRow | null,
  room: MembershipRoom,
  ctx: MembershipContext,
): void {
  const pending = endAdmission(order, room);
  if (pending === null) return;
  if (row === null) cover("an invite was closed while its admission waited for its turn");
  else ctx.note({ what: "admitted", about: pending.key, detail: row.message.id });
  for (const redemption of pending.redemptions) redeem(redemption, room, ctx);
}

/**
 * The disk failed. If the ADMIT may be on it, the invite is reserved for that key until a restart shows the truth.
 * Were a second key admitted meanwhile, the restart could find two ADMITs for one invite.
 */
export function onAdmitFailed(
  order: AdmitOrder,
  why: StoreFailure,
  room: MembershipRoom,
  ctx: MembershipContext,
): void {
  const pending = endAdmission(order, room);
  if (pending === null) return;
  cover("the disk failed while an admission was being written");
  const isClean = isCleanFailure(why);
  if (!isClean) room.state.admissions.set(order.mint, { phase: "uncertain", key: pending.key });
  for (const redemption of pending.redemptions) {
    const isSameKey = redemption.proof.message.claim.key === pending.key;
    if (isSameKey && !isClean)
      answerRefused(redemption, refusals.inviteUncertain(order.mint, "The disk failed mid-write"), ctx);
    else answerRefused(redemption, storageRefusal(why), ctx);
  }
}

function endAdmission(order: AdmitOrder, room: MembershipRoom): Extract<PendingAdmission, { phase: "writing" }> | null {
  const pending = room.state.admissions.get(order.mint);
  if (pending?.phase !== "writing") return null;
  room.state.admissions.delete(order.mint);
  room.state.waitingRedemptions -= pending.redemptions.length;
  return pending;
}

const relayTimeoutMax = ofMs(8_000);

/**
 * Whether a refusal settles what became of an invite. If it does not, an uncertain invite stays uncertain. A minter
 * that is only too busy for the second try, say, may well have admitted the key at the first.
 */
export function settlesInvite(refusal: Refusal): boolean {
  return !hasTrait(refusal.code, "try-another-bolt") && !hasTrait(refusal.code, "invite-undecided");
}

/** Relays the proof to the minter; a relayed proof is not relayed again. */
export function relay(redemption: Redemption, minter: BoltId, room: MembershipRoom, ctx: MembershipContext): void {
  if (redemption.via === "redeem") {
    const why = "The bolt that was asked did not create this invite, so this attempt did not use it up.";
    return answerRefused(
      redemption,
      refusals.inviteUnverifiable(redemption.proof.message.claim.mint, why, "ask again"),
      ctx,
    );
  }
  if (room.state.relays >= membershipLimits.relays) return answerRefused(redemption, refusals.busy, ctx);
  room.state.relays++;
  const request = { type: "redeem", proof: redemption.proof, page: redemption.page } as const;
  ctx.call({ bolt: minter }, request, relayTimeout(redemption.timeout), {
    type: "relay",
    redemption,
    minter,
  });
}

/** Leaves a fifth of the caller's timeout for the way back. */
function relayTimeout(timeout: Micros): Micros {
  return micros(Math.min(Math.floor((timeout * 4) / 5), relayTimeoutMax));
}

/** The minter answered, or the call failed. */
export function onRelayReply(
  outcome: CallOutcome,
  redemption: Redemption,
  minter: BoltId,
  room: MembershipRoom,
  ctx: MembershipContext,
): void {
  room.state.relays--;
  if (!outcome.ok) return onRelayLost(outcome.perhapsDone, redemption, minter, room, ctx);
  const { reply } = outcome;
  if (reply.type === "admitted") return ctx.addRows(reply.rows, [], { type: "relayed", redemption, reply }, minter);
  if (reply.type !== "refused") return onRelayLost(true, redemption, minter, room, ctx);
  const pair = pairOf(redemption);
  if (settlesInvite(reply.refusal)) room.state.uncertain.delete(pair);
  else if (room.state.uncertain.has(pair)) return answerUncertain(redemption, minter, ctx);
  answerRefused(redemption, reply.refusal, ctx, reply.row);
}

/** Passes the minter's answer on, once its rows are on this bolt's disk too. */
export function onRelayed(
  redemption: Redemption,
  reply: PeerReply,
  room: MembershipRoom,
  ctx: MembershipContext,
): void {
  room.state.uncertain.delete(pairOf(redemption));
  if (redemption.source !== null) returnAttempt(room.state.attempts, redemption.source);
  ctx.respond(redemption.call, reply);
}

/** The minter admitted the key, but its rows could not be stored here. */
export function onRelayNotStored(
  redemption: Redemption,
  why: StoreFailure,
  room: MembershipRoom,
  ctx: MembershipContext,
): void {
  rememberUncertain(room.state, pairOf(redemption));
  const refusal = refusals.inviteUncertain(
    redemption.proof.message.claim.mint,
    `The disk of the bolt that was asked failed (${why})`,
  );
  answerRefused(redemption, { ...refusal, next: "run the same join again --from another member" }, ctx);
}

/**
 * The minter gave no usable answer. Its ADMIT may have reached this bolt by gossip anyway, so that is checked first.
 * `perhapsDone` says whether the request may have reached the minter.
 */
function onRelayLost(
  perhapsDone: boolean,
  redemption: Redemption,
  minter: BoltId,
  room: MembershipRoom,
  ctx: MembershipContext,
): void {
  const verdict = checkClaim(redemption.proof.message.claim, ctx.world, room.neighbors);
  if (verdict.type === "admitted") return answerAdmitted(redemption, verdict.row, room, ctx);
  const pair = pairOf(redemption);
  if (perhapsDone) rememberUncertain(room.state, pair);
  if (room.state.uncertain.has(pair)) return answerUncertain(redemption, minter, ctx);
  const name = nameOf(ctx.world, minter);
  const why =
    `Only bolt ${name}, which created this invite, can accept it, and that bolt cannot be reached. ` +
    "This attempt did not use up the invite.";
  const next = `ask again later, or create another invite with ${mintLine(ctx.world)}`;
  answerRefused(redemption, refusals.inviteUnverifiable(redemption.proof.message.claim.mint, why, next), ctx);
}

function answerUncertain(redemption: Redemption, minter: BoltId, ctx: MembershipContext): void {
  const why = `The answer of ${nameOf(ctx.world, minter)}, which created this invite, was lost`;
  answerRefused(redemption, refusals.inviteUncertain(redemption.proof.message.claim.mint, why), ctx);
}

function mintLine(world: World): string {
  const url = world.config.addresses.api[0];
  return url === undefined ? "vigocli spanner bolt invite" : `vigocli --server ${url} spanner bolt invite`;
}

function pairOf(redemption: Redemption): string {
  const { mint, key } = redemption.proof.message.claim;
  return `${mint}:${key}`;
}

/** Records that an invite may have been spent on a key (`mint:key`). Beyond the limit the oldest record is dropped. */
export function rememberUncertain(state: MembershipState, pair: string): void {
  state.uncertain.delete(pair);
  state.uncertain.add(pair);
  if (state.uncertain.size <= membershipLimits.uncertain) return;
  for (const oldest of state.uncertain) {
    state.uncertain.delete(oldest);
    return;
  }
}
