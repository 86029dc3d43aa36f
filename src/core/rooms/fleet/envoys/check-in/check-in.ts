/**
 * The first step of a check-in: carries out what decision.ts decides about who serves the agent, and stores when it was
 * last seen. What a served agent gets is the second step, behind `Deliveries`.
 */
import type { CheckIn } from "../../../../fleet-model/agent.ts";
import type { CheckInDetails } from "../../../../fleet-model/rollout.ts";
import { assertNever, required } from "../../../../kernel/assert.ts";
import type { EnvoyId } from "../../../../kernel/id.ts";
import { toMs } from "../../../../kernel/time.ts";
import type { CallId } from "../../../context.ts";
import { hasPush } from "../push/push.ts";
import type { CheckedInEnvoy } from "../records/presence.ts";
import * as refusals from "../refusals.ts";
import { writeRecord, writeRedirect } from "../records/record-writer.ts";
import { askCopies } from "../standby/copy-lookup.ts";
import { noteAsking } from "../standby/pair-duties.ts";
import type { EnvoysContext, EnvoysRoom } from "../state.ts";
import { decideCheckIn, type CheckInDecision } from "./decision.ts";
import type { PlainReply } from "./deliveries.ts";
import { fallbackFor } from "./fallback-list.ts";
import { spreadOf, waitReply } from "./replies.ts";
import { takeFacts } from "./told-facts.ts";
import { believeFormerBolt, heldBackReply, keepUnconfirmed } from "./unconfirmed.ts";
import { isSignOff, signOff } from "../ephemeral/forgetting.ts";
import { noteAsked } from "../ephemeral/silence.ts";
import type { WaitingCheckIn } from "../../events.ts";

/** `hasAskedCopies` is true when a standby takes the check-in up again after reading its copies. */
export function checkIn(
  room: EnvoysRoom,
  call: CallId,
  envoy: EnvoyId,
  request: CheckIn,
  ctx: EnvoysContext,
  hasAskedCopies: boolean,
): void {
  if (request.push !== 0) room.served.acknowledgePush(envoy, request.push, ctx.world.now);
  if (request.isLeaving === true && isSignOff(room, envoy, request, ctx.world)) return signOff(room, call, envoy, ctx);
  const decision = decideCheckIn(room, envoy, request, ctx.world, hasAskedCopies);
  if (decision.type !== "serve" && request.isLeaving !== true) noteAsked(room, envoy, ctx.world);
  carryOut(room, call, envoy, request, decision, ctx);
}

function carryOut(
  room: EnvoysRoom,
  call: CallId,
  envoy: EnvoyId,
  request: CheckIn,
  decision: CheckInDecision,
  ctx: EnvoysContext,
): void {
  switch (decision.type) {
    case "serve":
      return serve(room, call, envoy, request, ctx);
    case "reply":
      return ctx.respond(call, decision.reply);
    case "ask-copies":
      return askCopies({ type: "check-in", call, envoy, request }, ctx);
    case "write": {
      const { record, answer: type } = decision;
      const answer = type === "serve" ? { type, call, details: detailsOf(request) } : { type, call };
      return writeRecord(room, record, type === "placed", answer, ctx);
    }
    case "redirect":
      return writeRedirect(room, decision.redirect, call, ctx);
    case "unconfirmed":
      keepUnconfirmed(room, envoy, request, decision.issuer, ctx);
      return ctx.respond(call, heldBackReply(envoy, request, decision, ctx.world));
    case "count-asking":
      noteAsking(room, envoy, request.held.owner, ctx.world);
      return carryOut(room, call, envoy, request, decision.next, ctx);
    case "believe-former-bolt":
      believeFormerBolt(room, envoy, request, decision.issuer, ctx);
      return carryOut(room, call, envoy, request, decision.next, ctx);
    default:
      return assertNever(decision);
  }
}

function detailsOf(checkIn: CheckIn): CheckInDetails {
  const { fingerprint, mark: stamp, isTakenBack, owesReport, reported, fallback, hasForeignList, push } = checkIn;
  const ofAgent = {
    software: checkIn.software,
    holds: checkIn.holds,
    facts: checkIn.facts,
    download: checkIn.download,
  };
  return { fingerprint, mark: stamp, isTakenBack, owesReport, reported, fallback, hasForeignList, push, ...ofAgent };
}

/**
 * Answers an agent that this bolt serves. Nearly always nothing is new, and the reply is one that was made before: such
 * a check-in costs a few look-ups and one comparison of fingerprints. During a rollout the answer may have to wait for
 * the disk, and `serveRecorded` then takes the check-in up again.
 */
export function serve(
  room: EnvoysRoom,
  call: CallId,
  envoy: EnvoyId,
  details: CheckInDetails,
  ctx: EnvoysContext,
): void {
  const { now, config, policy } = ctx.world;
  const seen = required(
    room.served.checkIn(envoy, now, config.checkinUs, policy, details.software),
    "a served envoy has no entry",
  );
  if (seen.download !== details.download) room.served.setDownload(envoy, details.download);
  const reply = room.deliveries.replyTo(call, seen, details, () => plainReply(room, seen, details, ctx));
  if (reply !== null) ctx.respond(call, reply);
}

function plainReply(room: EnvoysRoom, seen: CheckedInEnvoy, details: CheckInDetails, ctx: EnvoysContext): PlainReply {
  const { wallMs, config } = ctx.world;
  const wantsRun = askForRun(room, seen, details);
  const push = seen.isPushed ? room.served.nextPush(seen.envoy, details.push, wallMs) : 0;
  const wantsFacts = takeFacts(room, seen, details, ctx.world);
  const fallback = fallbackFor(room, seen.envoy, details, ctx);
  const nextMs = Math.round(toMs(config.checkinUs));
  const unchanged = unchangedReply(room, nextMs, spreadOf(room.ledger.held(), nextMs));
  const isAsked = wantsRun || wantsFacts || push !== 0;
  if (!isAsked && fallback === null) return unchanged;
  return { ...unchanged, fallback, wantsRun, push, ...(wantsFacts && { wantsFacts }) };
}

/** Returns whether the reply has to ask for the agent's last run. */
function askForRun(room: EnvoysRoom, { envoy, health }: CheckedInEnvoy, { reported }: CheckInDetails): boolean {
  const { lastNumber } = health;
  // A restored agent compares its runs with an older one than this bolt has. Of two clones one is always behind.
  const wantsRun = reported > lastNumber || (reported < lastNumber && reported > 0 && !room.duplicates.has(envoy));
  if (wantsRun) room.runs.askedAgain.set(envoy, reported);
  return wantsRun;
}

/** Answers check-ins that have waited for the disk during a rollout. An envoy may have left this bolt meanwhile. */
export function serveRecorded(room: EnvoysRoom, checkIns: readonly WaitingCheckIn[], ctx: EnvoysContext): void {
  for (const { call, envoy, details } of checkIns) {
    if (room.served.get(envoy) === undefined || room.writing.has(envoy))
      ctx.respond(call, waitReply(refusals.busy, 1_000));
    else serve(room, call, envoy, details, ctx);
  }
}

/** The shared reply for agents with nothing new. It is made anew only when the interval, span or standby changes. */
function unchangedReply(room: EnvoysRoom, nextMs: number, spreadMs: number): PlainReply {
  const before = room.unchangedReply;
  const isSame = before.nextMs === nextMs && before.spreadMs === spreadMs;
  const hasStandby = room.pair.listed !== null;
  if (isSame && (before.hasStandby === true) === hasStandby) return before;
  const nothing = { fallback: null, wantsRun: false, push: 0 };
  return (room.unchangedReply = { type: "same", nextMs, spreadMs, ...nothing, ...(hasStandby && { hasStandby }) });
}

/** Stores the next batch of last-seen times, when it is due. */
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
  const batch = room.served.takeBatch(now, wallMs).filter(({ envoy }) => !room.ephemeral.deleting.has(envoy));
  // A push that is being stored reaches the disk before these writes, which must not undo it.
  const writes = batch.map(({ type, envoy, presence }) => {
    return { type, envoy, presence: { ...presence, isPushed: hasPush(room, envoy) } } as const;
  });
  if (writes.length > 0 && storeFailed === null) ctx.store(writes, [], null);
}
