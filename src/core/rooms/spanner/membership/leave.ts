/**
 * Lets this bolt leave the spanner for good (AD-13). It may name a successor: a key that was never a member and has
 * signed its consent. The successor inherits patterns, seniority and placements; this is how a bolt changes its key.
 *
 *   member --leave--> member, handing its journal on --> leaving (LEAVE written) --stored--> left
 *                                                           `--disk failed--> member
 */
import type { BoltId } from "../../../kernel/id.ts";
import { done, refused, type Outcome, type Refusal } from "../../../kernel/refusal.ts";
import type { Signed } from "../../../protocol/durable.ts";
import type { Leave, SignedRow } from "../../../roster/row.ts";
import type { AdminRequest } from "../../../protocol/admin.ts";
import type { CallId, World } from "../../context.ts";
import { whyNoWrites } from "../../storage.ts";
import { queueRow, type MembershipContext, type MembershipRoom, type LogOrder, type Successor } from "./state.ts";
import { whyLost } from "./lost-database.ts";
import * as refusals from "./refusals.ts";
import { isMember, standingOf } from "./own-phase.ts";
import { offerOf } from "../../confirming.ts";
import type { SpannerWorld } from "../world.ts";

type LeaveOrder = Extract<LogOrder, { type: "leave" }>;

/** `spanner leave`. */
export function onLeave(
  call: CallId,
  request: Extract<AdminRequest, { type: "leave" }>,
  room: MembershipRoom,
  ctx: MembershipContext,
): void {
  const { successor, dryRun } = request;
  const refusal = whyNotNow(successor, room, ctx.world);
  if (refusal !== null) return ctx.refuse(call, refusal);
  if (dryRun) return ctx.respond(call, { type: "left", row: null, dryRun: true });
  if (ctx.world.links.size > 0) ctx.emit({ type: "leaving", call, successor });
  else queueLeave({ call, successor, keepers: [] }, room, ctx);
}

/** Goes on once the journal is handed on, or nobody could take it: a bolt that is cut off may leave too. */
export function queueLeave(
  { call, successor, keepers }: Omit<LeaveOrder, "type">,
  room: MembershipRoom,
  ctx: MembershipContext,
): void {
  const refusal = whyNotNow(successor, room, ctx.world);
  if (refusal !== null) return ctx.refuse(call, refusal);
  if (!queueRow(room.state, { type: "leave", call, successor, keepers })) return ctx.refuse(call, refusals.busy);
  room.state.change = { phase: "leaving", call };
}

function whyNotNow(
  successor: Successor | null,
  { state: { change } }: MembershipRoom,
  world: SpannerWorld,
): Refusal | null {
  return change.phase === "idle" ? leaveRefusal(successor, world) : refusals.changeUnderWay(change.phase);
}

function leaveRefusal(successor: Successor | null, world: SpannerWorld): Refusal | null {
  if (!isMember(world)) return refusals.notAMember(standingOf(world).phase);
  if (successor === null) return whyNoWrites(world) ?? envoysRefusal(world);
  return whyNoWrites(world) ?? successorRefusal(successor.key, world) ?? lastMemberRefusal(world);
}

/** Another member has to invite the successor, and to take the agents, which do not know the successor's key. */
function lastMemberRefusal({ counters, roster }: World): Refusal | null {
  return roster.view().members.length === 1 && counters.envoys > 0 ? refusals.successorOutOfReach : null;
}

/**
 * Refuses while this bolt serves envoys, since nobody would serve them afterwards. The last member may leave anyway.
 */
function envoysRefusal({ counters, roster }: World): Refusal | null {
  const isAlone = roster.view().members.length === 1;
  return isAlone || counters.envoys === 0 ? null : refusals.envoysHere(counters.envoys);
}

function successorRefusal(key: BoltId, world: World): Refusal | null {
  const view = world.roster.view();
  const member = view.byId.get(key);
  if (member?.standing.status === "removed") return refusals.removedKey(key);
  if (member !== undefined)
    return refusals.alreadyMember("A successor must never have been a member.", "vigocli spanner identity");
  if (view.orphans.has(key))
    return refusals.alreadyMember("A successor must never have been admitted, even if that admission was undone.");
  return view.recoveryKeys.has(key) ? refusals.keyRejected(key, "it is the recovery key") : null;
}

/** The LEAVE to write. */
export function draftLeave(order: LeaveOrder, world: SpannerWorld): Outcome<Leave> {
  const refusal = leaveRefusal(order.successor, world);
  return refusal === null ? done({ kind: "leave", successor: order.successor }) : refused(refusal);
}

/** The LEAVE is on disk (`row`), or could not be written. */
export function onLeaveSettled(
  order: LeaveOrder,
  outcome: Outcome<SignedRow>,
  room: MembershipRoom,
  ctx: MembershipContext,
): void {
  room.state.change = { phase: "idle" };
  if (!outcome.ok) return ctx.refuse(order.call, outcome.refusal);
  const row = outcome.value.message.id;
  ctx.note({ what: "left", detail: row });
  const answer = { type: "left", row, journalKeptBy: order.keepers, dryRun: false } as const;
  ctx.confirm(order.call, answer, { needs: "one", requests: offerOf(ctx.world, row) });
}

/** Signs the consent of this server, which was never a member, to succeed a leaving one. */
export function onConsent(
  call: CallId,
  request: Extract<AdminRequest, { type: "consent" }>,
  room: MembershipRoom,
  ctx: MembershipContext,
): void {
  const refusal = consentRefusal(request.leaver, room, ctx.world);
  if (refusal !== null) return ctx.refuse(call, refusal);
  const draft = { type: "consent", genesis: request.genesis, leaver: request.leaver } as const;
  ctx.store([], [draft], { type: "consent", forCall: call, call });
}

function consentRefusal(leaver: BoltId, room: MembershipRoom, world: SpannerWorld): Refusal | null {
  const { phase } = standingOf(world);
  if (room.state.change.phase !== "idle") return refusals.changeUnderWay(room.state.change.phase);
  if (phase !== "unadmitted")
    return refusals.alreadyMember("A successor must never have been a member of any spanner.");
  if (leaver === world.self) return refusals.keyRejected(leaver, "a bolt cannot succeed itself");
  return whyLost(world) ?? whyNoWrites(world);
}

/** Sends the signed consent to the operator. */
export function onConsented(call: CallId, signed: readonly Signed[], ctx: MembershipContext): void {
  const first = signed[0];
  const { self } = ctx.world;
  if (first?.type !== "consent" || self === null) {
    return ctx.refuse(call, refusals.notInSpannerMode);
  }
  ctx.respond(call, { type: "consent", key: self, consent: first.signature });
}
