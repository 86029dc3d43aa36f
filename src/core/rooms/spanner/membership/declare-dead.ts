/**
 * Declares a bolt dead, and lets it return (AD-20). A TAKEOVER row fences its target: other bolts may adopt its
 * envoys one by one, as their agents ask for it. A mistaken TAKEOVER only moves envoys, and only those that ask.
 *
 *   requested --silent long enough, no stream--> probing the target itself and two others --no beacon--> TAKEOVER
 *                                                --heard by one of them--> NOT_DEAD
 *   return requested --here or relayed to the bolt itself--> RETURN, naming every TAKEOVER of it that stands
 *
 * Another bolt may write the row of a return or removal that was ordered here. The operator is answered only when that
 * row is on this bolt's disk too (AD-25), because only then can this bolt relay it, include it in the cut of a later
 * removal, or list it as undone.
 *
 *   written there --row held here--> answered
 *                 --row missing--> fetched there, with its ancestors, a few rounds --on disk--> answered
 *                                                                                  --not available--> uncertain
 */
import { required } from "../../../kernel/assert.ts";
import type { BoltId, RowId } from "../../../kernel/id.ts";
import { cover } from "../../../kernel/coverage.ts";
import { done, refused, type Outcome, type Refusal } from "../../../kernel/refusal.ts";
import { ofMs, toMs } from "../../../kernel/time.ts";
import type { AdminRequest } from "../../../protocol/admin.ts";
import { fetchRow, fetchMissing } from "../../../roster/exchange.ts";
import { findBolt, nameOf } from "../../../roster/names.ts";
import { rowLimits, type Return, type SignedRow, type Takeover, type Remove } from "../../../roster/row.ts";
import { hasDeparted, type Member } from "../../../roster/view.ts";
import type { CallId, CallOutcome, World } from "../../context.ts";
import type { MemberReply } from "../../gather.ts";
import { whyNoWrites } from "../../storage.ts";
import * as refusals from "./refusals.ts";
import { isMember } from "./own-phase.ts";
import {
  queueRow,
  type MembershipContinuation,
  type MembershipContext,
  type Requester,
  type RemoteOrder,
  type MembershipRoom,
  type LogOrder,
  type LivenessProbe,
} from "./state.ts";
import { whyPairFull } from "./pairing.ts";
import { offerOf } from "../../confirming.ts";
import type { SpannerWorld } from "../world.ts";

type TakeoverOrder = Extract<LogOrder, { type: "takeover" }>;
type ReturnOrder = Extract<LogOrder, { type: "return" }>;

const relayTimeout = ofMs(10_000);
/** The number of other bolts to ask for a beacon of the target. */
const othersProbed = 2;

/** `spanner bolt drain B --dead`. */
export function onTakeover(
  call: CallId,
  request: Extract<AdminRequest, { type: "takeover" }>,
  room: MembershipRoom,
  ctx: MembershipContext,
): void {
  const { world } = ctx;
  const checked = checkTarget(request.bolt, room, world);
  if (!checked.ok) return ctx.refuse(call, checked.refusal);
  const target = checked.value;
  const [takeover] = world.roster.view().fenced.get(target.id) ?? [];
  const { dryRun } = request;
  if (takeover !== undefined) {
    return ctx.respond(call, { type: "fenced", target: target.id, row: takeover, dryRun });
  }
  startProbe(call, target, dryRun, ctx);
}

function checkTarget(text: string, room: MembershipRoom, world: SpannerWorld): Outcome<Member> {
  if (!isMember(world)) return refused(refusals.notAMember(world.phase));
  const noWrites = whyNoWrites(world);
  if (noWrites !== null) return refused(noWrites);
  const found = findBolt(world.roster.view(), text);
  if (!found.ok) return found;
  const { id, name } = found.value;
  const refusal = hasDeparted(world.roster.view(), id)
    ? refusals.boltGone(name)
    : aliveRefusal(found.value, room, world);
  return refusal === null ? found : refused(refusal);
}

/**
 * Refuses if this bolt has itself seen a recent sign of life: an open stream, or a beacon. For a key that is not a
 * member `silenceOf` is null, because its beacons are dropped; that is no sign of life.
 */
function aliveRefusal({ id, name }: Member, room: MembershipRoom, world: World): Refusal | null {
  if (id === world.self) return refusals.takeoverOfItself(name);
  if (world.links.has(id)) return refusals.notDead(name, "it is still connected", null);
  const silence = room.neighbors.silenceOf(id, world);
  if (silence === null || silence.silentUs >= silence.staleUs) return null;
  const silentS = Math.ceil(toMs(silence.silentUs) / 1_000);
  const staleS = Math.ceil(toMs(silence.staleUs) / 1_000);
  const since = silence.isHeard ? "it was last seen" : "this server began to listen for it";
  return refusals.notDead(name, `${since} ${silentS} s ago (it must be silent for ${staleS} s)`, staleS - silentS);
}

/** The bolts to ask for a sign of life: the target, and two random linked members. */
export function boltsToProbe(target: BoltId, ctx: MembershipContext): readonly BoltId[] {
  const others = [...ctx.world.links].filter((id) => id !== target && isMemberBolt(id, ctx.world));
  const probed: BoltId[] = [target];
  while (probed.length <= othersProbed && others.length > 0)
    probed.push(...others.splice(ctx.random.below(others.length), 1));
  return probed;
}

/** Asks the target and two other bolts for the target's newest beacon. */
function startProbe(call: CallId, target: Member, dryRun: boolean, ctx: MembershipContext): void {
  const probed = boltsToProbe(target.id, ctx);
  const request = { type: "newest-beacon", author: target.id } as const;
  ctx.gather(call, { kind: "probe", bolts: probed, request }, { type: "probe", target: target.id, dryRun });
}

function isMemberBolt(id: BoltId, world: World): boolean {
  return world.roster.view().byId.get(id)?.standing.status === "member";
}

/** Queues the TAKEOVER, unless one of the asked bolts has heard the target recently. */
export function onProbed(
  call: CallId,
  probe: LivenessProbe,
  replies: readonly MemberReply[],
  { state, neighbors }: MembershipRoom,
  ctx: MembershipContext,
): void {
  const staleMs = toMs(neighbors.silenceOf(probe.target, ctx.world)?.staleUs ?? ofMs(0));
  const heard = replies.flatMap(({ bolt, reply }) =>
    reply?.type === "beacon" && reply.beacon?.message.author === probe.target ? [{ by: bolt, ms: reply.heldMs }] : [],
  );
  const lately = heard.findLast(({ ms }) => ms < staleMs);
  if (lately !== undefined) {
    cover("another bolt still heard the target of a takeover");
    const { by, ms } = lately;
    const name = nameOf(ctx.world, probe.target);
    const what =
      by === probe.target ? "it still answers" : `bolt ${nameOf(ctx.world, by)} saw it ${Math.ceil(ms / 1_000)} s ago`;
    return ctx.refuse(call, refusals.notDead(name, what, null));
  }
  if (probe.dryRun) {
    return ctx.respond(call, { type: "fenced", target: probe.target, row: null, dryRun: true });
  }
  const isQueued = queueRow(state, { type: "takeover", call, target: probe.target });
  if (!isQueued) ctx.refuse(call, refusals.busy);
}

/** The TAKEOVER to write. The checks are repeated, because the target may have sent a beacon meanwhile. */
export function draftTakeover({ target }: TakeoverOrder, room: MembershipRoom, world: SpannerWorld): Outcome<Takeover> {
  const member = world.roster.view().byId.get(target);
  if (member === undefined) return refused(refusals.keyUnknown(target));
  const refusal = isMember(world) ? aliveRefusal(member, room, world) : refusals.notAMember(world.phase);
  return refusal === null ? done({ kind: "takeover", target }) : refused(refusal);
}

export function onFenced({ call, target }: TakeoverOrder, row: SignedRow, ctx: MembershipContext): void {
  ctx.note({ what: "fenced", about: target, detail: row.message.id });
  ctx.respond(call, { type: "fenced", target, row: row.message.id, dryRun: false });
}

/** `spanner bolt return`: only the bolt itself can declare its return, so others relay the order. */
export function onReturn(
  call: CallId,
  { bolt, dryRun }: Extract<AdminRequest, { type: "return" }>,
  room: MembershipRoom,
  ctx: MembershipContext,
): void {
  const requester: Requester = { type: "admin", call };
  const { world } = ctx;
  const found = findBolt(world.roster.view(), bolt);
  if (!found.ok) return ctx.refuse(requester.call, found.refusal);
  const { id } = found.value;
  if (id === world.self) return beginReturn(requester, dryRun, room, ctx);
  ctx.call({ bolt: id }, { type: "return", dryRun }, relayTimeout, {
    type: "return",
    forCall: call,
    call,
    bolt: id,
    dryRun,
  });
}

/** A return ordered by an operator at another bolt. */
export function onPeerReturn(call: CallId, dryRun: boolean, room: MembershipRoom, ctx: MembershipContext): void {
  beginReturn({ type: "peer", call }, dryRun, room, ctx);
}

function beginReturn(requester: Requester, dryRun: boolean, room: MembershipRoom, ctx: MembershipContext): void {
  const body = draftReturn(ctx.world);
  if (!body.ok) return ctx.refuse(requester.call, body.refusal);
  if (dryRun) return answerReturned(requester, body.value.takeovers, null, ctx);
  const isQueued = queueRow(room.state, { type: "return", requester });
  if (!isQueued) ctx.refuse(requester.call, refusals.busy);
}

/** The RETURN to write. */
export function draftReturn(world: SpannerWorld): Outcome<Return> {
  const self = required(world.self, "a returning bolt has no key");
  if (!isMember(world)) return refused(refusals.notAMember(world.phase));
  const noWrites = whyNoWrites(world);
  if (noWrites !== null) return refused(noWrites);
  const view = world.roster.view();
  const takeovers = view.fenced.get(self) ?? [];
  if (takeovers.length === 0) return refused(refusals.notFenced(nameOf(world, self)));
  const full = whyPairFull(world);
  if (full !== null) return refused(full);
  return done({ kind: "return", takeovers: takeovers.slice(0, rowLimits.takeovers) });
}

export function onReturnSettled({ requester }: ReturnOrder, outcome: Outcome<SignedRow>, ctx: MembershipContext): void {
  if (!outcome.ok) return ctx.refuse(requester.call, outcome.refusal);
  const { id, body } = outcome.value.message;
  ctx.note({ what: "returned", detail: id });
  answerReturned(requester, body.kind === "return" ? body.takeovers : [], id, ctx);
}

/** Handles the reply of the bolt to which a return was relayed. */
export function onReturnReply(
  outcome: CallOutcome,
  { call, bolt, dryRun }: Extract<MembershipContinuation, { type: "return" }>,
  ctx: MembershipContext,
): void {
  if (outcome.ok && outcome.reply.type === "returned") {
    const { row, takeovers } = outcome.reply;
    if (row !== null) return answerRemoteOrder({ call, order: { type: "return" }, by: bolt, row, rounds: 0 }, ctx);
    return ctx.respond(call, { type: "returned", bolt, row, takeovers, dryRun });
  }
  if (outcome.ok && outcome.reply.type === "refused") return ctx.refuse(call, outcome.reply.refusal);
  const name = nameOf(ctx.world, bolt);
  const isUncertain = !dryRun && (outcome.ok || outcome.perhapsDone);
  ctx.refuse(call, isUncertain ? refusals.returnUncertain(name) : refusals.returnUnreachable(name));
}

function answerReturned(
  requester: Requester,
  takeovers: readonly RowId[],
  row: RowId | null,
  ctx: MembershipContext,
): void {
  if (requester.type === "peer") return ctx.respond(requester.call, { type: "returned", row, takeovers });
  const bolt = required(ctx.world.self, "a returned bolt has no key");
  const answer = { type: "returned", bolt, row, takeovers, dryRun: row === null } as const;
  ctx.confirm(requester.call, answer, { needs: "one", requests: row === null ? [] : offerOf(ctx.world, row) });
}

const timeout = ofMs(3_000);
const roundsMax = 4;

/** Answers the operator once the row that the other bolt wrote is here too, and fetches the row if it is not. */
export function answerRemoteOrder(remote: RemoteOrder, ctx: MembershipContext): void {
  const { roster, storeFailed } = ctx.world;
  const row = roster.get(remote.row);
  if (row !== undefined) return answerBy(row, remote, ctx);
  const fetch = remote.rounds === 0 ? fetchRow(roster, remote.row, remote.by) : fetchMissing(roster);
  if (fetch === undefined || remote.rounds >= roundsMax || storeFailed !== null) return answerUncertain(remote, ctx);
  const next = { ...remote, rounds: remote.rounds + 1 };
  ctx.call({ bolt: remote.by }, { type: "fetch", ...fetch }, timeout, { type: "remote-row", remote: next });
}

/** Stores the fetched rows. Whether or not any came, `answerRemoteOrder` runs again after the store. */
export function onRemoteRow(outcome: CallOutcome, remote: RemoteOrder, ctx: MembershipContext): void {
  if (outcome.ok && outcome.reply.type === "fetch") {
    return ctx.addRows(outcome.reply.rows, [], { type: "remote-row", remote }, remote.by);
  }
  // The row may already be on its way to disk. Stores complete in order, so an empty one waits for it.
  ctx.store([], [], { type: "remote-row", remote: { ...remote, rounds: roundsMax } });
}

/** Reports that the order may or may not have been carried out, because its row could not be obtained. */
export function answerUncertain({ call, order, by }: RemoteOrder, ctx: MembershipContext): void {
  const name = nameOf(ctx.world, by);
  ctx.refuse(
    call,
    order.type === "remove" ? refusals.removeUncertain(name, order.target) : refusals.returnUncertain(name),
  );
}

/** Answers the operator, if the row really is the ordered one and by that bolt; otherwise "uncertain". */
function answerBy(row: SignedRow, remote: RemoteOrder, ctx: MembershipContext): void {
  const { call, order, by } = remote;
  const { id, origin, body } = row.message;
  if (origin === by && order.type === "remove" && body.kind === "remove" && body.target === order.target)
    confirmRemoval(call, row, order.notAsked, ctx);
  else if (origin === by && order.type === "return" && body.kind === "return")
    ctx.respond(call, { type: "returned", bolt: by, row: id, takeovers: body.takeovers, dryRun: false });
  else answerUncertain(remote, ctx);
}

/** Answers the removal of a bolt, whose REMOVE is on this disk. */
export function confirmRemoval(
  call: CallId,
  row: SignedRow,
  notAsked: readonly string[],
  ctx: MembershipContext,
): void {
  const { id, origin: by, body } = row.message;
  const { target, cut } = body as Remove;
  const waiting = ctx.world.machines.leftBy(target);
  const answer = { type: "removed", target, row: id, by, cut, notAsked, waiting, dryRun: false } as const;
  ctx.confirm(call, answer, { needs: "all", requests: offerOf(ctx.world, id) });
}
