/**
 * Carries out what decision.ts decides about a check-in, serves the agents of this bolt their policy, and stores when
 * they were last seen.
 */
import { servedRelease } from "../../../authors/served-release.ts";
import { levelOfAgent, type CheckIn, type GuardTerms, type ServedReply } from "../../../fleet-model/agent.ts";
import { unlessPaused } from "../../../fleet-model/pauses.ts";
import type { CheckInDetails } from "../../../fleet-model/rollout.ts";
import { assertNever, required } from "../../../kernel/assert.ts";
import type { EnvoyId } from "../../../kernel/id.ts";
import { toMs } from "../../../kernel/time.ts";
import { guardLimits } from "../../../policy/plan.ts";
import type { CallId, WaitingCheckIn } from "../../context.ts";
import { conditionIn, markOf } from "../../marks.ts";
import { hasPush } from "../push/push.ts";
import type { CheckedInEnvoy } from "../records/presence.ts";
import * as refusals from "../refusals.ts";
import { writeRecord, writeRedirect } from "../records/record-writer.ts";
import { askCopies } from "../standby/copy-lookup.ts";
import { noteAsking } from "../standby/pair-duties.ts";
import type { EnvoysContext, EnvoysRoom } from "../state.ts";
import { noteShown } from "./ahead.ts";
import { decideCheckIn, type CheckInDecision } from "./decision.ts";
import { fallbackFor } from "./fallback-list.ts";
import { spreadOf, waitReply } from "./replies.ts";
import { lacksRelease, policyReply, signedReply } from "./signed-reply.ts";
import { takeFacts } from "./told-facts.ts";
import { believeFormerBolt, heldBackReply, keepUnconfirmed } from "./unconfirmed.ts";

/** `hasAskedCopies` is true when a standby takes the check-in up again after reading its copies. */
export function checkIn(
  room: EnvoysRoom,
  call: CallId,
  envoy: EnvoyId,
  request: CheckIn,
  ctx: EnvoysContext,
  hasAskedCopies: boolean,
): void {
  carryOut(room, call, envoy, request, decideCheckIn(room, envoy, request, ctx.world, hasAskedCopies), ctx);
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
  const { fingerprint, mark, isTakenBack, owesReport, reported, fallback, hasForeignList, push } = checkIn;
  const ofAgent = { software: checkIn.software, holds: checkIn.holds, facts: checkIn.facts };
  return { fingerprint, mark, isTakenBack, owesReport, reported, fallback, hasForeignList, push, ...ofAgent };
}

/**
 * Answers an agent that this bolt serves. Nearly always nothing is new, and the reply is one that was made before: such
 * a check-in costs a few look-ups and one comparison of fingerprints. An agent that could not read its catalog keeps
 * the one it has (SK-4), and so does one that is ahead of this bolt (PO-103), frozen or held. During a rollout the
 * rollouts room says which version the agent gets, and may have the answer wait for the disk.
 */
export function serve(
  room: EnvoysRoom,
  call: CallId,
  envoy: EnvoyId,
  details: CheckInDetails,
  ctx: EnvoysContext,
): void {
  const { fingerprint, reported, push: received, software } = details;
  const { now, wallMs, config, policy: live, rollout } = ctx.world;
  const seen = required(
    room.served.checkIn(envoy, now, config.checkinUs, live, software),
    "a served envoy has no entry",
  );
  const { lastNumber } = seen.health;
  // A restored agent compares its runs with an older one than this bolt has. Of two clones one is always behind.
  const wantsRun = reported > lastNumber || (reported < lastNumber && reported > 0 && !room.duplicates.has(envoy));
  if (wantsRun) room.runs.askedAgain.set(envoy, reported);
  const push = seen.isPushed ? room.served.nextPush(envoy, received, now, wallMs) : 0;
  const isAhead = isAheadOfBolt(room, seen, details, ctx);
  const paused = ctx.world.pausedAt(seen, details);
  if (paused !== null) ctx.offer({ type: "paused-check-in", machine: { envoy, hostname: seen.hostname }, details });
  const offer = rollout === null ? null : ctx.world.offerFor(seen, details, isAhead, paused);
  if (offer !== null) ctx.offer({ type: "checked-in", call, envoy, details, offer });
  if (offer?.step === "record") return;
  const wantsFacts = takeFacts(room, seen, details, ctx.world);
  const policy = offer === null ? unlessPaused(live, paused) : offer.policy;
  const isReadable = policy !== null && policy.levelFor(seen.hostname) <= levelOfAgent(software);
  const wanted = policy === live ? seen.fingerprint : policy?.fingerprintFor(seen.hostname);
  const isSame = !isReadable || wanted === fingerprint;
  if (offer === null && ctx.world.isWatched(envoy))
    ctx.offer({ type: "heard", envoy, shown: fingerprint, given: isSame || isAhead ? fingerprint : (wanted ?? "") });
  const fallback = fallbackFor(room, envoy, details, ctx);
  const nextMs = Math.round(toMs(config.checkinUs));
  const spreadMs = spreadOf(room.ledger.held(), nextMs);
  const unchanged = unchangedReply(room, nextMs, spreadMs);
  const release = servedRelease(policy);
  const mark = offer?.mark ?? (policy === null ? undefined : markOf(policy, ctx.world));
  const hasMark = mark !== undefined && details.mark === mark;
  const lacksMark = isReadable && !hasMark && details.mark !== undefined;
  const isCurrent = isAhead || (isSame && !lacksMark && (release === null || !lacksRelease(release, software)));
  // A paused machine with another catalog than the live one needs its guard if that is because of an abort.
  const isKeptBack = paused?.keeps === true && policy === null && seen.fingerprint !== fingerprint;
  const guard =
    offer !== null
      ? offer.guard
      : isAhead || live === null
        ? guardElsewhere(details)
        : isKeptBack
          ? guardGoesOn
          : undefined;
  if (isCurrent && !wantsRun && push === 0 && fallback === null && guard === undefined && paused === null)
    return ctx.respond(call, wantsFacts ? { ...unchanged, wantsFacts } : unchanged);
  const served: ServedReply = {
    nextMs,
    spreadMs,
    fallback,
    wantsRun,
    ...(wantsFacts && { wantsFacts }),
    push,
    ...standbyMark(room),
    ...(guard && { guard }),
    ...(paused && { pauses: paused.told }),
  };
  if (isCurrent || policy === null) return ctx.respond(call, { type: "same", ...served });
  const { hostname } = seen;
  // An older agent shows no mark, and is sent none.
  const given = isReadable && mark !== undefined && details.mark !== undefined ? { mark } : {};
  if (release !== null)
    return ctx.respond(call, signedReply(policy, release, { hostname, software, isSame, given }, served, ctx));
  if (isSame) return ctx.respond(call, { type: "same", ...served, ...given });
  ctx.respond(call, policyReply(policy, hostname, { ...served, ...given }, ctx));
}

const guardGoesOn: GuardTerms = { silenceMs: guardLimits.usualMs, base: "" };

/** A machine may come with the candidate of a rollout that this bolt has yet to hear of. Its guard must not end here. */
function guardElsewhere({ mark = "" }: CheckInDetails): GuardTerms | undefined {
  return conditionIn(mark) === undefined ? undefined : guardGoesOn;
}

function isAheadOfBolt(room: EnvoysRoom, seen: CheckedInEnvoy, details: CheckInDetails, ctx: EnvoysContext): boolean {
  const { policy, rollout } = ctx.world;
  const base = rollout?.base ?? null;
  const hasMark =
    (policy !== null && details.mark?.startsWith(markOf(policy, ctx.world)) === true) ||
    (base !== null && details.mark === markOf(base, ctx.world));
  const mayBeAhead = !hasMark && servedRelease(policy)?.mayBeBehind(details.software?.authors) !== false;
  if (!mayBeAhead && room.ahead.size > 0) room.ahead.delete(seen.envoy);
  return mayBeAhead && noteShown(room, seen, details, ctx);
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
function unchangedReply(room: EnvoysRoom, nextMs: number, spreadMs: number): EnvoysRoom["unchangedReply"] {
  const before = room.unchangedReply;
  const isSame = before.nextMs === nextMs && before.spreadMs === spreadMs;
  if (isSame && (before.hasStandby === true) === (room.pair.listed !== null)) return before;
  const nothing = { fallback: null, wantsRun: false, push: 0 };
  return (room.unchangedReply = { type: "same", nextMs, spreadMs, ...nothing, ...standbyMark(room) });
}

function standbyMark({ pair }: EnvoysRoom): Pick<ServedReply, "hasStandby"> {
  return pair.listed === null ? {} : { hasStandby: true };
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
  // A push that is being stored reaches the disk before these writes, which must not undo it.
  const writes = room.served.takeBatch(now, wallMs).map(({ type, envoy, presence }) => {
    return { type, envoy, presence: { ...presence, isPushed: hasPush(room, envoy) } } as const;
  });
  if (writes.length > 0 && storeFailed === null) ctx.store(writes, [], null);
}
