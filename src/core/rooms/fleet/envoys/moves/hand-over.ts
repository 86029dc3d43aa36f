/**
 * Hand-over of an envoy (PL-11, PL-13). The source serves it until the target has stored the offer; then the source
 * stores *moved*, and answers the agent with a signed redirect. An offer without a reply changes nothing: the grant it
 * may have left at the target serves no agent. What follows is in departures.ts and arrivals.ts.
 *
 *   held --offer--> (target: granted) --took--> moved --agent checks in there--> (target: held) --arrived--> done
 *                                     --refused, late--> held
 */
import { extended } from "../../../../kernel/collections.ts";
import { canRise, comparePlacements, isSamePlacement } from "../../../../fleet-model/placement.ts";
import { isUnderway, placementOf, type EnvoyRecord, type PlacedBy } from "../../../../fleet-model/record.ts";
import type { SignedReceipt } from "../../../../fleet-model/statement.ts";
import type { BoltId } from "../../../../kernel/id.ts";
import { cover } from "../../../../kernel/coverage.ts";
import { done, refused, type Outcome, type Refusal } from "../../../../kernel/refusal.ts";
import { ofMs } from "../../../../kernel/time.ts";
import type { AdminRequest } from "../../../../protocol/admin.ts";
import type { OfferedEnvoy, PeerReply, PeerRequest, PolicyReference } from "../../../../protocol/peer.ts";
import { findBolt, nameOf, ownName } from "../../../../roster/names.ts";
import { restatedBy } from "../../../../roster/policy-order.ts";
import type { CallId, CallOutcome, World } from "../../../context.ts";
import { whyNoWrites } from "../../../storage.ts";
import { awaitPromises, isMovable } from "./arrivals.ts";
import { findEnvoy } from "../records/ledger.ts";
import { arrivedState, handedOverRecord, offeredIn, offerOf, onOffer } from "../records/placement-transitions.ts";
import { hasPush, remember } from "../push/push.ts";
import { isFull, mustWait, writeRecord } from "../records/record-writer.ts";
import * as refusals from "../refusals.ts";
import {
  envoysLimits,
  refuse,
  refuseHandOver,
  type HandOverCaller,
  type EnvoysRoom,
  type EnvoysContext,
  type EnvoysContinuation,
  type OperatorCaller,
} from "../state.ts";
import { whyNotAccepted } from "../../../accepted-bolts.ts";
import type { FleetWorld } from "../../world.ts";

const offerTimeout = ofMs(5_000);
const relayTimeout = ofMs(10_000);

type Reassign = Extract<AdminRequest, { type: "reassign" }>;

/** `spanner bolt reassign`: an operator moves one envoy. The request is passed on unless this bolt is the source. */
export function reassign(room: EnvoysRoom, call: CallId, request: Reassign, ctx: EnvoysContext): void {
  const view = ctx.world.roster.view();
  const caller: OperatorCaller = { type: "admin", call };
  const from = findBolt(view, request.from);
  if (!from.ok) return refuse(caller, from.refusal, ctx);
  const to = findBolt(view, request.to);
  if (!to.ok) return refuse(caller, to.refusal, ctx);
  const { envoy, dryRun } = request;
  if (from.value.id === ctx.world.self) return beginReassign(room, caller, envoy, to.value.id, dryRun, ctx);
  const relayed = { type: "reassign", envoy, to: to.value.id, dryRun } as const;
  ctx.call({ bolt: from.value.id }, relayed, relayTimeout, {
    type: "relayed-reassign",
    forCall: call,
    call,
    from: from.value.id,
    dryRun,
  });
}

/** Carries out a move that a peer orders, or refuses it when this bolt does not accept the policy of that peer. */
export function obeyIfAccepted(from: BoltId, call: CallId, ctx: EnvoysContext, carryOut: () => void): void {
  const refusal = whyNotAccepted(from, ctx.world);
  if (refusal === null) return carryOut();
  ctx.note({ what: "move-refused", about: from, detail: refusal.message });
  ctx.refuse(call, refusal);
}

export function reassignForPeer(
  room: EnvoysRoom,
  call: CallId,
  request: Extract<PeerRequest, { type: "reassign" }>,
  ctx: EnvoysContext,
): void {
  beginReassign(room, { type: "peer", call }, request.envoy, request.to, request.dryRun, ctx);
}

export function onRelayedReassign(
  outcome: CallOutcome,
  call: CallId,
  from: BoltId,
  dryRun: boolean,
  ctx: EnvoysContext,
): void {
  const caller: OperatorCaller = { type: "admin", call };
  if (!outcome.ok) return refuse(caller, refusals.targetUnavailable(nameOf(ctx.world, from)), ctx);
  const { reply } = outcome;
  if (reply.type === "refused") return refuse(caller, reply.refusal, ctx);
  if (reply.type !== "reassigned") return refuse(caller, refusals.targetUnavailable(nameOf(ctx.world, from)), ctx);
  const { envoy, hostname, placement } = reply;
  ctx.respond(call, { type: "reassigned", envoy, hostname, placement, dryRun });
}

function beginReassign(
  room: EnvoysRoom,
  caller: OperatorCaller,
  text: string,
  to: BoltId,
  dryRun: boolean,
  ctx: EnvoysContext,
): void {
  const judged = judge(room, text, to, ctx.world);
  if (!judged.ok) return refuse(caller, judged.refusal, ctx);
  const record = judged.value;
  if (dryRun) return answerReassigned(caller, handedOverRecord(record, to, false), dryRun, ctx);
  offer(room, record, { to, by: "operator", caller }, ctx);
}

/** Offers a served or expected envoy to another bolt. */
export function offer(
  room: EnvoysRoom,
  record: EnvoyRecord,
  { to, by, caller }: { readonly to: BoltId; readonly by: PlacedBy; readonly caller: HandOverCaller },
  ctx: EnvoysContext,
): void {
  room.offers.set(record.envoy, to);
  const terms = extended(offerOf(record, by), { policy: policyReference(ctx.world) });
  const request: PeerRequest =
    "receipt" in terms ? { type: "offer-envoy", ...terms } : { type: "offer-expected", ...terms };
  ctx.call({ bolt: to }, request, offerTimeout, { type: "offer", offered: offeredIn(terms), by, target: to, caller });
}

/** The record to hand over, if this bolt serves or expects the envoy and the target may take it. */
function judge(room: EnvoysRoom, text: string, to: BoltId, world: FleetWorld): Outcome<EnvoyRecord> {
  const found = findEnvoy(room.ledger, text);
  if (!found.ok) {
    const isElsewhere = found.refusal.code === "ENVOY_UNKNOWN";
    return isElsewhere ? refused(refusals.placementChanged(text, ownName(world))) : found;
  }
  const record = found.value;
  if (!isMovable(room, record)) return refused(notHere(found.value, text, to, world));
  if (to === world.self) return refused(refusals.targetIsSource(nameOf(world, to)));
  const member = world.roster.view().byId.get(to);
  if (member?.standing.status !== "member") return refused(refusals.targetNotAMember(nameOf(world, to)));
  const rejected = whyNotAccepted(to, world);
  if (rejected !== null) return refused(rejected);
  if (!world.links.has(to)) return refused(refusals.targetUnavailable(nameOf(world, to)));
  const noWrites = whyNoWrites(world);
  if (noWrites !== null) return refused(noWrites);
  const isLeaving = room.offers.has(record.envoy) || room.writing.get(record.envoy)?.state.type === "moved";
  if (isLeaving) return refused(refusals.alreadyMoving(record.hostname));
  if (room.writing.has(record.envoy)) return refused(refusals.underWay(record.hostname));
  if (room.offers.size >= envoysLimits.offers) return refused(refusals.busy);
  return done(record);
}

/** The refusal for an envoy that this bolt cannot hand over. If the envoy is on its way elsewhere, it says where. */
function notHere(record: EnvoyRecord, text: string, wanted: BoltId, world: FleetWorld): Refusal {
  if (!isUnderway(record.state)) return refusals.placementChanged(text, ownName(world));
  const listed = world.machines.rowOf(record.envoy)?.bolt;
  const at = listed === undefined || listed === world.self ? placementOf(record).owner : listed;
  return refusals.movingTo(record.hostname, nameOf(world, at), nameOf(world, wanted));
}

/** Takes the offer of a peer: the envoy is granted a placement here, and served once its agent presents that. */
export function takeOffer(
  room: EnvoysRoom,
  call: CallId,
  from: BoltId,
  request: Extract<PeerRequest, { type: "offer-envoy" | "offer-expected" }>,
  ctx: EnvoysContext,
): void {
  const offered = offeredIn(request);
  const refusal = whyNotTake(room, from, offered, ctx.world) ?? policyBehind(request.policy, ctx.world);
  if (refusal !== null) return ctx.respond(call, { type: "refused", refusal, row: null });
  const self = ctx.world.self ?? from;
  const reaction = onOffer(room.ledger.get(offered.envoy)?.record, request, self);
  if (reaction.type === "superseded") {
    return ctx.respond(call, { type: "superseded", by: reaction.by, receipt: reaction.receipt });
  }
  awaitPromises(room, ctx.world);
  remember(room.pushes.come, offered.envoy, from, ctx.world.now);
  if (reaction.write === null) return ctx.respond(call, { type: "accepted" });
  writeRecord(room, reaction.write, true, { type: "took", call }, ctx);
}

/** The policy that this bolt serves, as named in an offer. */
function policyReference({ policy }: FleetWorld): PolicyReference | null {
  return policy === null || policy.row === null ? null : { version: policy.version, row: policy.row };
}

/** Refuses an offer when this bolt serves an older policy than the source (PO-12). */
function policyBehind(offered: PolicyReference | null, world: FleetWorld): Refusal | null {
  if (offered === null) return null;
  const { policies } = world.roster.view();
  const own = world.policy?.row ?? null;
  // These are the positions of the two versions in the history, where later is newer; -1 for an unknown version.
  const [ours, theirs] = [own, restatedBy(world.roster.index, offered.row) ?? offered.row].map((row) =>
    policies.findIndex((one) => one.row === row),
  );
  if (own === offered.row || (ours !== undefined && theirs !== undefined && theirs >= 0 && ours >= theirs)) return null;
  const isChoosy = world.config.policyAccept !== null;
  return refusals.policyBehind(ownName(world), offered.version, world.policy?.version ?? null, isChoosy);
}

function whyNotTake(room: EnvoysRoom, from: BoltId, offered: OfferedEnvoy, world: World): Refusal | null {
  // The receipt may be of another spanner: that of an envoy that has not checked in since its bolt joined (GR-5).
  const { placement, envoy, hostname } = offered;
  if (placement.owner !== from) {
    return refusals.statementInvalid("the receipt does not name the bolt that offers");
  }
  if (!canRise(placement)) return refusals.statementInvalid(refusals.placementTooHigh);
  const { self } = world;
  const state = self === null ? undefined : world.roster.profile(self)?.message.state;
  if (state !== undefined && state !== "active") return refusals.targetDraining(ownName(world));
  if (world.phase !== "member") return refusals.notServing(world.phase);
  if (self !== null && world.roster.view().fenced.has(self)) return refusals.targetFenced(ownName(world));
  const noWrites = whyNoWrites(world);
  if (noWrites !== null) return noWrites;
  if (mustWait(room, envoy)) return refusals.busy;
  if (isFull(room)) return refusals.tooManyEnvoys;
  const holder = room.ledger.holderOf(hostname) ?? room.writing.holderOf(hostname);
  return holder !== undefined && holder !== envoy ? refusals.identityConflict(hostname) : null;
}

/** Goes on with an offer of this bolt once the target has replied, or has not. */
export function onOffered(
  outcome: CallOutcome,
  { offered, by, target, caller }: Extract<EnvoysContinuation, { type: "offer" }>,
  room: EnvoysRoom,
  ctx: EnvoysContext,
): void {
  const { envoy, hostname } = offered;
  room.offers.delete(envoy);
  const record = room.ledger.get(envoy)?.record;
  if (!outcome.ok)
    return refuseHandOver(room, caller, envoy, refusals.targetUnavailable(nameOf(ctx.world, target)), ctx);
  const { reply } = outcome;
  if (reply.type === "refused") return refuseHandOver(room, caller, envoy, reply.refusal, ctx);
  // The record may have changed while the target was being asked, and then the offer is void.
  const isSame =
    (record?.state.type === "held" || record?.state.type === "granted") &&
    isSamePlacement(placementOf(record), offered.placement) &&
    !room.writing.has(envoy);
  if (!isSame) {
    cover("a record changed while its envoy was being offered");
    return refuseHandOver(room, caller, envoy, refusals.placementChanged(hostname, ownName(ctx.world)), ctx);
  }
  if (reply.type === "accepted") {
    return writeRecord(
      room,
      handedOverRecord({ ...record, placedBy: by }, target, hasPush(room, envoy)),
      true,
      { type: "reassigned", caller },
      ctx,
    );
  }
  // The target has proved that the agent left this bolt earlier, so the record here is corrected.
  if (reply.type === "superseded" && isBetter(reply, offered)) {
    cover("an offer met an envoy that had left its source already");
    const { message } = reply.receipt;
    const moved = { ...record, hostname: message.hostname, state: arrivedState(message.placement) };
    return writeRecord(room, moved, true, { type: "superseded", caller }, ctx);
  }
  refuseHandOver(room, caller, envoy, refusals.placementChanged(hostname, nameOf(ctx.world, target)), ctx);
}

type Superseded = Extract<PeerReply, { type: "superseded" }>;

/** Whether the reply holds the agent's own receipt of a higher placement. */
function isBetter(reply: Superseded, ours: OfferedEnvoy): reply is Superseded & { readonly receipt: SignedReceipt } {
  const theirs = reply.receipt?.message;
  if (theirs === undefined || theirs.envoy !== ours.envoy) return false;
  return comparePlacements(theirs.placement, ours.placement) > 0;
}

/** Answers the caller of a hand-over that is on disk. */
export function answerReassigned(
  caller: OperatorCaller,
  record: EnvoyRecord,
  dryRun: boolean,
  ctx: EnvoysContext,
): void {
  const { envoy, hostname } = record;
  const placement = placementOf(record);
  if (caller.type === "admin") ctx.respond(caller.call, { type: "reassigned", envoy, hostname, placement, dryRun });
  else ctx.respond(caller.call, { type: "reassigned", envoy, hostname, placement });
}
