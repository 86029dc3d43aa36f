/**
 * Removes a bolt. Only an elder (a member that was admitted earlier) or the recovery key may do so (AD-16).
 *
 *   requested, this bolt older --heads of the target from every linked member--> gathered --REMOVE on disk--> answered
 *   requested with the recovery key --the same, signed by that key---------------------------------------> answered
 *   requested, this bolt younger --relayed to the oldest linked elder--> its answer; unreachable: the next elder
 *   requested, no elder linked --> REMOVE_NEEDS_ELDER
 *
 * The cut of a REMOVE says which of the target's rows still count. By default it is the heads (newest rows) of the
 * target's log, after collecting them from every linked member, so that as few rows as possible are lost. The target is
 * not asked, so that it gets no warning. The answer names the members that did not reply.
 *
 *   gathering --heads from B--> rows on disk --ancestors missing--> fetched from B, a few rounds --> B done
 *             --B does not answer--> B named --> B done
 *   all done --> the REMOVE is queued
 */
import { hasTrait } from "../../../kernel/errors/catalog.ts";
import type { BoltId, RowId } from "../../../kernel/id.ts";
import { done, refused, type Outcome, type Refusal } from "../../../kernel/refusal.ts";
import { ofMs } from "../../../kernel/time.ts";
import type { AdminAnswer, AdminRequest } from "../../../protocol/admin.ts";
import type { PeerRequest } from "../../../protocol/peer.ts";
import { fetchMissing, rowBytes } from "../../../roster/exchange.ts";
import { findBolt, nameOf } from "../../../roster/names.ts";
import type { Roster } from "../../../roster/roster.ts";
import { rowLimits, type Remove, type SignedRow } from "../../../roster/row.ts";
import type { Member } from "../../../roster/view.ts";
import type { CallId, CallOutcome, World } from "../../context.ts";
import { missingBolts, type MemberReply } from "../../gather.ts";
import { whyNoWrites } from "../../storage.ts";
import * as refusals from "./refusals.ts";
import { isMember, standingOf } from "./own-phase.ts";
import {
  queueRow,
  type MembershipContinuation,
  type MembershipContext,
  type Requester,
  type MembershipRoom,
  type LogOrder,
  type Recovery,
  type Removal,
} from "./state.ts";
import { answerRemoteOrder, confirmRemoval } from "./declare-dead.ts";
import { encodeRow } from "../../../roster/row-codec.ts";
import { isWithinHeads } from "../../../roster/ancestry.ts";
import type { SpannerWorld } from "../world.ts";
import { previewCut } from "./cut-preview.ts";
import { formerKeys } from "./recovery-key.ts";

type RemoveRequest = Extract<AdminRequest, { type: "remove" }>;
type RemoveOrder = Extract<LogOrder, { type: "remove" }>;
type ElderContinuation = Extract<MembershipContinuation, { type: "elder" }>;

const elderTimeout = ofMs(15_000);

/** `spanner bolt remove`. */
export function onRemove(call: CallId, request: RemoveRequest, room: MembershipRoom, ctx: MembershipContext): void {
  const { world } = ctx;
  const requester: Requester = { type: "admin", call };
  const found = findTarget(request, world);
  if (!found.ok) return refuse(requester, found.refusal, ctx, removalRow(found.refusal, request, world));
  const target = found.value;
  const { recovery, cut, dryRun } = request;
  if (recovery === null && !isOlder(world, world.self, target)) return askElder(call, target, cut, dryRun, ctx);
  const refusal = removeRefusal(target, cut, recovery, world);
  if (refusal !== null) return refuse(requester, refusal, ctx);
  if (dryRun) {
    const by = recovery === null ? world.self : recovery.publicKey;
    return ctx.respond(call, dryRunAnswer(target, by, cut, world));
  }
  beginRemoval(requester, target, cut, recovery, room, ctx);
}

/** The answer to a dry run: the remover, the `given` cut with what it undoes, or else the cut as of now. */
function dryRunAnswer(
  target: Member,
  by: BoltId | null,
  given: readonly RowId[] | null,
  world: SpannerWorld,
): AdminAnswer {
  const cut = given ?? cutHeld(world.roster, target);
  const canTell = given !== null && cutRefusal(world.roster, target, cut) === null;
  const preview = canTell ? { preview: previewCut(target.id, by, cut, world) } : {};
  const waiting = world.machines.leftBy(target.id);
  return { type: "removed", target: target.id, row: null, by, cut, notAsked: [], waiting, ...preview, dryRun: true };
}

/**
 * Finds the bolt to remove, and checks that this server may ask. With the recovery key even an orphaned or removed
 * server may. A bolt that is removed already can be removed again only with an explicit cut or the recovery key.
 */
function findTarget(request: RemoveRequest, world: SpannerWorld): Outcome<Member> {
  const { phase } = standingOf(world);
  const mayAsk = phase === "member" || ((phase === "orphaned" || phase === "removed") && request.recovery !== null);
  if (!mayAsk) return refused(refusals.notAMember(phase));
  const found = findBolt(world.roster.view(), request.bolt);
  if (!found.ok) return found;
  if (found.value.id === world.self && request.recovery === null) {
    return refused({ code: "REMOVE_SELF", message: "A bolt cannot remove itself.", next: "vigocli spanner leave" });
  }
  const isRepeat = found.value.standing.status === "removed" && request.cut === null && request.recovery === null;
  return isRepeat ? refused(refusals.removedKey(found.value.id)) : found;
}

/** For a target that is removed already: its REMOVE row, which is sent along with the refusal. */
function removalRow(refusal: Refusal, request: RemoveRequest, world: World): SignedRow | null {
  if (refusal.code !== "REMOVED") return null;
  const found = findBolt(world.roster.view(), request.bolt);
  if (!found.ok || found.value.standing.status !== "removed") return null;
  return world.roster.get(found.value.standing.row) ?? null;
}

/** Whether the bolt is older than the target: admitted earlier in the order of the view. */
function isOlder(world: World, bolt: BoltId | null, target: Member): boolean {
  const view = world.roster.view();
  const own = bolt === null ? undefined : view.byId.get(bolt);
  return own !== undefined && own.standing.status === "member" && own.order < target.order;
}

export function removeRefusal(
  target: Member,
  cut: readonly RowId[] | null,
  recovery: Recovery | null,
  world: World,
): Refusal | null {
  const wrongKey = recovery === null ? null : recoveryRefusal(recovery.publicKey, target, cut, world);
  if (wrongKey !== null) return wrongKey;
  if (recovery === null && !isOlder(world, world.self, target))
    return refusals.removeNeedsElder(target.id, target.name);
  const wrongCut = cut === null ? null : cutRefusal(world.roster, target, cut);
  return wrongCut ?? whyNoWrites(world);
}

/**
 * Checks the recovery key. A key that was replaced without its consent has one power left: to remove the bolt that
 * replaced it, with a cut before the replacement (VI-25).
 */
function recoveryRefusal(key: BoltId, target: Member, cut: readonly RowId[] | null, world: World): Refusal | null {
  const { recoveryKey, recoveryKeys } = world.roster.view();
  if (key === recoveryKey) return null;
  const former = formerKeys(world).find((one) => one.key === key);
  const row = recoveryKeys.get(key)?.replacedBy ?? null;
  if (former === undefined || row === null) return refusals.notTheRecoveryKey(key, recoveryKey);
  const undoes = former.by === target.id && cut !== null && !isWithinHeads(row, cut, world.roster.index);
  if (undoes && former.undoCut !== null) return null;
  const message = `${former.byName} has replaced this recovery key.`;
  return { code: "KEY_REJECTED", message, value: key, next: "vigocli spanner recovery show" };
}

/** A removal relayed by another bolt for its operator. */
export function onPeerRemove(
  call: CallId,
  from: BoltId,
  request: Extract<PeerRequest, { type: "remove" }>,
  room: MembershipRoom,
  ctx: MembershipContext,
): void {
  const { world } = ctx;
  const view = world.roster.view();
  const requester: Requester = { type: "peer", call };
  if (!isMember(world)) return refuse(requester, refusals.notAMember(standingOf(world).phase), ctx);
  const target = view.byId.get(request.target);
  if (target === undefined) return refuse(requester, refusals.keyUnknown(request.target), ctx);
  const refusal = removeRefusal(target, request.cut, null, world);
  if (refusal !== null) return refuse(requester, refusal, ctx);
  ctx.note({ what: "removal-relayed", about: request.target, detail: from });
  beginRemoval(requester, target, request.cut, null, room, ctx);
}

/** Queues the REMOVE with the operator's own cut, or gathers the heads for one first. */
function beginRemoval(
  requester: Requester,
  target: Member,
  cut: readonly RowId[] | null,
  recovery: Recovery | null,
  room: MembershipRoom,
  ctx: MembershipContext,
): void {
  const removal = { requester, target: target.id, recovery };
  if (cut !== null) return queueRemoval({ type: "remove", ...removal, cut, notAsked: [] }, room, ctx);
  const { roster, self } = ctx.world;
  const bolts = roster.view().members.flatMap(({ id }) => (id === self || id === target.id ? [] : [id]));
  const request = { type: "heads", author: target.id } as const;
  ctx.gather(requester.call, { kind: "heads", bolts, request }, { type: "heads", ...removal });
}

/** The REMOVE to write, checked again. */
export function draftRemove(order: RemoveOrder, world: World): Outcome<Remove> {
  const target = world.roster.view().byId.get(order.target);
  if (target === undefined) return refused(refusals.keyUnknown(order.target));
  const refusal = removeRefusal(target, order.cut, order.recovery, world);
  if (refusal !== null) return refused(refusal);
  return done({ kind: "remove", target: order.target, cut: order.cut ?? cutHeld(world.roster, target) });
}

/** The REMOVE is on disk, or could not be written. */
export function onRemoveSettled(order: RemoveOrder, outcome: Outcome<SignedRow>, ctx: MembershipContext): void {
  if (!outcome.ok) return refuse(order.requester, outcome.refusal, ctx);
  const { id } = outcome.value.message;
  ctx.note({ what: "removed", about: order.target, detail: id });
  const { requester, notAsked } = order;
  if (requester.type === "peer") {
    return ctx.respond(
      requester.call,
      notAsked.length > 0 ? { type: "removed-unasked", row: id, notAsked } : { type: "removed", row: id },
    );
  }
  confirmRemoval(requester.call, outcome.value, notAsked, ctx);
}

/** Relays the removal to the oldest linked member that is older than the target. */
function askElder(
  call: CallId,
  target: Member,
  cut: readonly RowId[] | null,
  dryRun: boolean,
  ctx: MembershipContext,
): void {
  const { world } = ctx;
  const older = world.roster.view().members.filter((member) => member.order < target.order);
  const elders = older.map((member) => member.id).filter((id) => world.links.has(id));
  const [elder, ...others] = elders;
  if (elder === undefined)
    return refuse({ type: "admin", call }, refusals.removeNeedsElder(target.id, target.name, older.length > 0), ctx);
  if (dryRun) return ctx.respond(call, dryRunAnswer(target, elder, cut, world));
  callElder({ type: "elder", call, target: target.id, cut, elder, others }, ctx);
}

function callElder(continuation: ElderContinuation, ctx: MembershipContext): void {
  const { call, elder, target, cut } = continuation;
  const request = { type: "remove", target, cut } as const;
  ctx.call({ bolt: elder }, request, elderTimeout, { ...continuation, forCall: call });
}

/**
 * Handles the reply of the elder to which a removal was relayed. The next elder is tried only if this one surely did
 * nothing: the call never reached it, or it told us to try another bolt.
 */
export function onElderReply(outcome: CallOutcome, continuation: ElderContinuation, ctx: MembershipContext): void {
  const { call, target, elder } = continuation;
  if (outcome.ok && (outcome.reply.type === "removed" || outcome.reply.type === "removed-unasked")) {
    const notAsked = outcome.reply.type === "removed" ? [] : outcome.reply.notAsked;
    const order = { type: "remove", target, notAsked } as const;
    return answerRemoteOrder({ call, order, by: elder, row: outcome.reply.row, rounds: 0 }, ctx);
  }
  const isTurnedAway =
    outcome.ok && outcome.reply.type === "refused" && hasTrait(outcome.reply.refusal.code, "try-another-bolt");
  if (outcome.ok && outcome.reply.type === "refused" && !isTurnedAway) {
    const { refusal, row } = outcome.reply;
    return ctx.respond(call, { type: "refused", refusal, row });
  }
  if (!isTurnedAway && (outcome.ok || outcome.perhapsDone)) {
    return refuse({ type: "admin", call }, refusals.removeUncertain(nameOf(ctx.world, elder), target), ctx);
  }
  const [following, ...others] = continuation.others;
  if (following === undefined) {
    return refuse({ type: "admin", call }, refusals.removeNeedsElder(target, nameOf(ctx.world, target)), ctx);
  }
  callElder({ ...continuation, elder: following, others }, ctx);
}

function refuse(requester: Requester, refusal: Refusal, ctx: MembershipContext, row: SignedRow | null = null): void {
  ctx.respond(requester.call, { type: "refused", refusal, row });
}

/**
 * The default cut: the heads of the target's log as held here, or the row that admitted it if the log is empty. If
 * forks have made more heads than a cut may name, the first in row order are taken.
 */
export function cutHeld(roster: Roster, target: Member): RowId[] {
  const heads = roster.index.heads(target.id).slice(0, rowLimits.cutHeads);
  return heads.length > 0 ? heads.map((row) => row.message.id) : [target.admittedBy];
}

/** Checks a cut that the operator gave. Each row must be held here, and be the target's or the one that admitted it. */
export function cutRefusal(roster: Roster, target: Member, cut: readonly RowId[]): Refusal | null {
  const next = `vigocli spanner bolt show ${target.id.slice(0, 12)}`;
  if (cut.length === 0 || cut.length > rowLimits.cutHeads) {
    return {
      code: "CUT_INVALID",
      message: `A cut names 1 to ${rowLimits.cutHeads} rows.`,
      value: String(cut.length),
      next,
    };
  }
  for (const id of cut) {
    const row = roster.get(id)?.message;
    if (row === undefined)
      return { code: "CUT_INVALID", message: "This bolt does not hold a row of the cut.", value: id, next };
    if (row.origin !== target.id && id !== target.admittedBy) {
      return { code: "CUT_INVALID", message: `A row of the cut is not in the log of ${target.name}.`, value: id, next };
    }
  }
  return null;
}

const fetchRoundsMax = 8;
const headsBytes = 60 * 1024;

/**
 * Stores the target's rows that a member sent for the cut. Returns false if the reply is of another kind or missing;
 * that member is then not asked again.
 */
export function takeHeads(call: CallId, { bolt, reply }: MemberReply, rounds: number, ctx: MembershipContext): boolean {
  if (reply?.type !== "heads" && reply?.type !== "fetch") return false;
  ctx.addRows(reply.rows, [], { type: "heads-taken", call, bolt, rounds }, bolt);
  return true;
}

/**
 * Runs after a member's rows were stored. If some refer to rows that are missing here, asks the same member for those;
 * otherwise marks the member as done. If the disk has failed, the REMOVE will be refused for that reason later.
 */
export function onHeadsTaken(
  { call, bolt, rounds }: Extract<MembershipContinuation, { type: "heads-taken" }>,
  ctx: MembershipContext,
): void {
  const { roster, storeFailed } = ctx.world;
  const fetch = fetchMissing(roster);
  const isDone = fetch === undefined || rounds > fetchRoundsMax || storeFailed !== null;
  if (isDone) ctx.addReply(call, { type: "accepted" }, bolt);
  else ctx.askAgain(call, bolt, { type: "fetch", ...fetch });
}

export function onHeadsGathered(
  removal: Removal,
  replies: readonly MemberReply[],
  room: MembershipRoom,
  ctx: MembershipContext,
): void {
  const notAsked = missingBolts(replies, "accepted", ctx.world);
  queueRemoval({ ...removal, type: "remove", cut: null, notAsked }, room, ctx);
}

function queueRemoval(order: RemoveOrder, { state }: MembershipRoom, ctx: MembershipContext): void {
  if (order.recovery?.seed === null) return answerDraft(order, order.recovery.publicKey, ctx);
  if (!queueRow(state, order)) refuse(order.requester, refusals.busy, ctx);
}

/** Answers with the unsigned row, for a recovery key that signs elsewhere. remove-signed.ts accepts the signed one. */
function answerDraft(order: RemoveOrder, key: BoltId, ctx: MembershipContext): void {
  const { roster, incarnation, wallMs } = ctx.world;
  const body = draftRemove(order, ctx.world);
  if (!body.ok) return refuse(order.requester, body.refusal, ctx);
  const payload = encodeRow(roster.nextHeader(key, incarnation, wallMs), body.value);
  ctx.respond(order.requester.call, { type: "removal-draft", payload, notAsked: order.notAsked });
}

/** Answers with as many of an author's newest rows as fit a message, in row order. */
export function onHeadsOf(
  call: CallId,
  request: Extract<PeerRequest, { type: "heads" }>,
  ctx: MembershipContext,
): void {
  const { roster } = ctx.world;
  const all = roster.ofAuthor(request.author);
  let bytes = 0;
  let first = all.length;
  for (const row of [...all].reverse()) {
    bytes += rowBytes(row);
    if (bytes > headsBytes) break;
    first--;
  }
  ctx.respond(call, { type: "heads", rows: all.slice(first), more: first > 0 });
}
