/**
 * Dispatch of this room: answers once a record is stored (PL-5), the end of a fan-out, and requests of other bolts.
 */
import type { EnvoyRecord } from "../../fleet-model/record.ts";
import { placementOf } from "../../fleet-model/record.ts";
import { Bug, assertNever } from "../../kernel/assert.ts";
import type { BoltId } from "../../kernel/id.ts";
import type { StoreFailure } from "../../protocol/durable.ts";
import type { PeerRequest } from "../../protocol/peer.ts";
import type { CallId, World } from "../context.ts";
import type { PeerCaller } from "../room.ts";
import { failedWrite } from "../storage.ts";
import { elsewhereReply, onFallbackSigned, onRunFailed, placedReply, serve, waitReply } from "./check-in.ts";
import {
  countUses,
  issuedTokens,
  onEnrollmentTokenFound,
  revokeHere,
  answerTokens,
  tokenUses,
} from "./enrollment-tokens.ts";
import {
  enrollForPeer,
  enrolledReply,
  expectedReply,
  onEnvoyLookedUp,
  refusedReply,
  answerExpected,
} from "./enrollment.ts";
import { answerArrivals, reassignForPeer, takeOffer, answerReassigned } from "./hand-over.ts";
import type { LedgerEntry } from "./ledger.ts";
import { addReply, locatedReply, answerWhere } from "./lookup.ts";
import { onPushNotStored, push, pushTimeout } from "./push.ts";
import { carryOutMove, onMoveNotStored, answerRebalance } from "./rebalance.ts";
import * as refusals from "./refusals.ts";
import type { EnvoysRoom, EnvoysContext, EnvoysContinuation, MemberReply, PendingAnswer } from "./state.ts";
import { refuse, refuseHandOver } from "./state.ts";
import { answerTaken, onTakeOutLookedUp, takeOutHere, answerTakeOut } from "./take-out.ts";
import { keepDuplicate } from "./duplicates.ts";
import { renameForPeer } from "./rename.ts";

/** Answers the caller of a write whose record is on disk. */
export function answerStored(
  room: EnvoysRoom,
  answer: PendingAnswer,
  { record, assignment }: LedgerEntry,
  ctx: EnvoysContext,
): void {
  switch (answer.type) {
    case "serve":
      ctx.offer({ type: "arrived", envoy: record, placement: placementOf(record) });
      return serve(room, answer.call, record.envoy, answer.details, ctx);
    case "elsewhere":
      return ctx.respond(answer.call, elsewhereReply(placementOf(record), ctx.world));
    case "placed":
      if (assignment !== null) ctx.respond(answer.call, placedReply(record, assignment));
      return;
    case "enrolled":
    case "peer-enrolled":
      if (assignment !== null) ctx.respond(answer.call, enrolledReply(room, answer.type, assignment, ctx));
      return;
    case "took":
      return ctx.respond(answer.call, { type: "accepted" });
    case "taken-out":
      return answerTakeOut(room, answer.caller, null, ctx);
    case "reassigned":
      // An agent with an open stream comes at once, and is told where to go.
      ctx.push(record.envoy, pushTimeout, { type: "sent-on" });
      if (answer.caller.type === "own") return;
      return answerReassigned(answer.caller, { envoy: record.envoy, record, dryRun: false }, ctx);
    case "superseded": {
      const refusal = refusals.placementChanged(record.hostname, "The bolt that was asked");
      return refuseHandOver(room, answer.caller, record.envoy, refusal, ctx);
    }
    default:
      return assertNever(answer);
  }
}

/** Undoes what waited for a write that failed, and answers its caller. */
export function onWriteFailed(
  room: EnvoysRoom,
  why: StoreFailure,
  continuation: EnvoysContinuation,
  ctx: EnvoysContext,
): void {
  if (continuation.type === "arrived") {
    for (const { envoy } of continuation.records) room.writing.remove(envoy);
    return;
  }
  if (continuation.type === "presence" || continuation.type === "rebalanced") return;
  if (continuation.type === "fallback") return onFallbackSigned(room, null);
  if (continuation.type === "push-stored") return onPushNotStored(room, continuation, why, ctx);
  if (continuation.type === "run") return onRunFailed(room, continuation.call, continuation.envoy, why, ctx);
  if (continuation.type === "drain" || continuation.type === "rebalance") {
    return onMoveNotStored(room, continuation, why, ctx);
  }
  if (continuation.type === "enrollment-token")
    return refuse({ type: "admin", call: continuation.call }, failedWrite(why), ctx);
  if (continuation.type === "revoked") return refuse(continuation.caller, failedWrite(why), ctx);
  if (continuation.type !== "write") throw new Bug(`nothing is stored for ${continuation.type}`);
  room.writing.remove(continuation.record.envoy);
  answerNotStored(room, continuation.answer, continuation.record, why, ctx);
}

/** Answers the caller of a record that was not stored. */
function answerNotStored(
  room: EnvoysRoom,
  answer: PendingAnswer,
  { envoy }: EnvoyRecord,
  why: StoreFailure,
  ctx: EnvoysContext,
): void {
  const refusal = failedWrite(why);
  switch (answer.type) {
    case "serve":
    case "elsewhere":
    case "placed":
      return ctx.respond(answer.call, waitReply(refusal, 30_000));
    case "enrolled":
    case "peer-enrolled":
      return ctx.respond(answer.call, refusedReply(answer.type, refusal));
    case "took":
      return ctx.respond(answer.call, { type: "refused", refusal, row: null });
    case "taken-out":
      return answerTakeOut(room, answer.caller, refusal, ctx);
    case "reassigned":
    case "superseded":
      return refuseHandOver(room, answer.caller, envoy, refusal, ctx);
    default:
      return assertNever(answer);
  }
}

/** Adds the reply of a member to a fan-out; the last one answers the caller. */
export function onMemberReply(room: EnvoysRoom, call: CallId, reply: MemberReply, ctx: EnvoysContext): void {
  const fanOut = addReply(room, call, reply);
  if (fanOut === null) return;
  switch (fanOut.purpose.type) {
    case "rebalance":
      return answerRebalance(call, fanOut.replies, ctx);
    case "where":
      return answerWhere(call, fanOut.purpose.envoy, fanOut.replies, ctx);
    case "take-out":
      return onTakeOutLookedUp(room, call, fanOut.purpose.request, fanOut.replies, ctx);
    case "enrollment-tokens":
      return countUses(room, call, fanOut.replies, ctx);
    case "uses":
      return answerTokens(call, fanOut.purpose.list, fanOut.replies, ctx);
    case "expected":
      return answerExpected(call, fanOut.replies, ctx);
    case "revoke":
      return onEnrollmentTokenFound(room, call, fanOut.purpose, fanOut.replies, ctx);
    case "enrollment":
      return onEnvoyLookedUp(room, call, fanOut.purpose.newcomer, fanOut.replies, ctx);
    default:
      return assertNever(fanOut.purpose);
  }
}

/** The requests of other bolts that this room answers. */
export const peerRequests: ReadonlySet<PeerRequest["type"]> = new Set([
  ...([
    "offer-envoy",
    "arrived",
    "enroll",
    "reassign",
    "move",
    "locate",
    "reconcile-envoys",
    "push",
    "take-out",
    "duplicate",
  ] as const),
  ...(["enrollment-tokens", "enrollment-token-uses", "revoke-enrollment-token", "expected"] as const),
  "old-agents",
]);

/** Answers a request of another bolt; anyone but a member is refused. */
export function answerPeer(
  room: EnvoysRoom,
  call: CallId,
  from: PeerCaller,
  request: PeerRequest,
  ctx: EnvoysContext,
): void {
  if (from.type !== "bolt" || !isMember(ctx.world, from.bolt)) {
    return ctx.respond(call, { type: "refused", refusal: refusals.notMemberPeer(), row: null });
  }
  switch (request.type) {
    case "offer-envoy":
      return takeOffer(room, call, from.bolt, request, ctx);
    case "arrived":
      return answerArrivals(room, call, request.envoys, ctx);
    case "enroll":
      if (request.isRename !== true || request.last === null) return enrollForPeer(room, call, request, ctx);
      return renameForPeer(room, call, from.bolt, { ...request, last: request.last }, ctx);
    case "duplicate":
      keepDuplicate(room, request, ctx.world);
      return ctx.respond(call, { type: "accepted" });
    case "reassign":
      return reassignForPeer(room, call, request, ctx);
    case "take-out":
      return takeOutHere(room, { type: "peer", call }, request.request, ctx);
    case "push":
      return push(room, { type: "peer", call }, request, ctx);
    case "move":
      return carryOutMove(room, { type: "peer", call }, request.request, ctx);
    case "reconcile-envoys":
      return answerTaken(room, call, request.envoys, ctx);
    case "locate":
      return ctx.respond(call, locatedReply(room.ledger, request.envoy));
    case "enrollment-tokens":
      return ctx.respond(call, issuedTokens(room, request.id, ctx.world));
    case "enrollment-token-uses":
      return ctx.respond(call, tokenUses(room, request.ids));
    case "old-agents":
      return ctx.respond(call, { type: "old-agents", ...room.served.old.page(request.from) });
    case "expected":
      return ctx.respond(call, expectedReply(room.ledger, ctx.world));
    case "revoke-enrollment-token":
      return revokeHere(room, { type: "peer", call }, request, request.dryRun, ctx);
    default:
      throw new Bug(`the room of the envoys does not handle ${request.type}`);
  }
}

function isMember(world: World, bolt: BoltId): boolean {
  return world.roster.view().byId.get(bolt)?.standing.status === "member";
}
