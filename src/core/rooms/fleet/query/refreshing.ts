/**
 * Lets the bolt that took an order show its effect at once (QU-112). A replica lags by a heartbeat or two, and a push or
 * a move takes effect only seconds later. So for two minutes after an order or a move, the bolts that it concerns are
 * "watched": before a list or a count is answered from their replicas, those are refreshed. With each watched bolt:
 *
 *   a fresh beacon --another root--> the changes --> the agent table, if it is behind --> done
 *   no answer --> done, and no longer watched         too far behind for one page --> done, and lists ask it instead
 *
 * A question waits for a refresh that begins after it came. Questions that come during one share the next.
 */
import { compareFleetVersions } from "../../../fleet-model/fleet-history.ts";
import type { BoltId } from "../../../kernel/id.ts";
import { cover } from "../../../kernel/coverage.ts";
import { after, ofMs } from "../../../kernel/time.ts";
import type { SignedBeacon } from "../../../protocol/fleet.ts";
import type { PeerReply, PeerRequest } from "../../../protocol/peer.ts";
import type { CallOutcome, World } from "../../context.ts";
import { tableRequestFor, takeTables } from "./agent-tables.ts";
import { patchedRows, reportServedElsewhere } from "./pulling.ts";
import * as refusals from "./refusals.ts";
import { applyChanges, beaconVersion, confirmUnchanged } from "./replicas.ts";
import { readEnvoys, readsReplicas } from "./requests.ts";
import { queryLimits, type QueryContext, type QueryRoom, type RefreshStep, type WaitingRead } from "./state.ts";

const watchedFor = ofMs(120_000);
/** Each costs a signature at every refresh. The ones that were named last are kept. */
export const watchedMax = 64;
const timeout = ofMs(1_500);

export function watch({ refreshing }: QueryRoom, bolts: readonly BoltId[], { self, now }: World): void {
  const { watched } = refreshing;
  for (const bolt of bolts) {
    watched.delete(bolt);
    if (bolt !== self) watched.set(bolt, after(now, watchedFor));
  }
  for (const bolt of watched.keys()) if (watched.size > watchedMax) watched.delete(bolt);
}

/** Answers a question about envoys, after a refresh if any bolt is watched. */
export function readAfterRefresh(room: QueryRoom, read: WaitingRead, ctx: QueryContext): void {
  const { watched, next } = room.refreshing;
  if (watched.size === 0 || !readsReplicas(read.request, ctx.world)) return readEnvoys(room, read, ctx);
  if (next.length >= queryLimits.queries) return ctx.refuse(read.call, refusals.busy);
  next.push(read);
  refresh(room, ctx);
}

/** An order gets its entry in the journal when it is done. The status waits for no refresh, so it needs this one. */
export function refreshAfterOrder(room: QueryRoom, ctx: QueryContext): void {
  if (room.refreshing.hasOpenOrder) refresh(room, ctx);
  room.refreshing.hasOpenOrder = false;
}

/** Both fleets of a move are refreshed together, so that no list falls between them. */
export function refreshAfterMoves(room: QueryRoom, bolts: readonly BoltId[], ctx: QueryContext): void {
  watch(room, bolts, ctx.world);
  room.refreshing.isOwed = true;
  refresh(room, ctx);
}

/** Starts a refresh, unless one is under way. */
function refresh(room: QueryRoom, ctx: QueryContext): void {
  const { refreshing } = room;
  const { watched, awaited } = refreshing;
  if (awaited.size > 0) return;
  refreshing.isOwed = false;
  refreshing.waiting = refreshing.next.splice(0);
  for (const [bolt, until] of watched) {
    if (until <= ctx.world.now) watched.delete(bolt);
    else if (ctx.world.links.has(bolt) && room.replicas.has(bolt)) {
      awaited.add(bolt);
      call(bolt, { type: "newest-beacon", author: bolt }, { type: "beacon" }, ctx);
    }
  }
  answerIfDone(room, ctx);
}

function call(bolt: BoltId, request: PeerRequest, step: RefreshStep, ctx: QueryContext): void {
  ctx.call({ bolt }, request, timeout, { type: "refresh", bolt, step });
}

function answerIfDone(room: QueryRoom, ctx: QueryContext): void {
  const { awaited, waiting, next } = room.refreshing;
  if (awaited.size > 0) return;
  for (const read of waiting.splice(0)) readEnvoys(room, read, ctx);
  if (next.length > 0 || room.refreshing.isOwed) refresh(room, ctx);
}

export function onRefreshed(
  room: QueryRoom,
  bolt: BoltId,
  step: RefreshStep,
  outcome: CallOutcome,
  ctx: QueryContext,
): void {
  if (!outcome.ok) room.refreshing.watched.delete(bolt);
  else if (step.type === "table") takeTables(room, bolt, [step.request], outcome);
  else if (takeStep(room, bolt, step, outcome.reply, ctx)) return;
  room.refreshing.awaited.delete(bolt);
  answerIfDone(room, ctx);
}

/** Takes a beacon or changes. Returns true if a further call was made. */
function takeStep(
  room: QueryRoom,
  bolt: BoltId,
  step: Exclude<RefreshStep, { type: "table" }>,
  reply: PeerReply,
  ctx: QueryContext,
): boolean {
  const proof = step.type === "changes" ? step.proof : reply.type === "beacon" ? reply.beacon : null;
  const replica = room.replicas.get(bolt);
  if (proof === null || replica === undefined) return false;
  const { author, genesis, incarnation, fleet } = proof.message;
  const held = replica.history.version;
  // A restart may be a restore, which only the regular pulls know how to follow.
  if (author !== bolt || genesis !== replica.proof.message.genesis || incarnation !== held.incarnation)
    return askInstead(room, bolt);
  const requested = beaconVersion(proof);
  const order = compareFleetVersions(requested, held);
  if (order < 0) return false;
  if (fleet.root === replica.history.tree.root()) confirmUnchanged(room, bolt, proof, ctx.world);
  else if (order > 0 && step.type === "beacon") {
    const request = { author, held, requested, after: null };
    call(bolt, { type: "fleet", requests: [request] }, { type: "changes", proof, request }, ctx);
    return true;
  } else if (order === 0 || step.type === "beacon" || !takeChanges(room, step, proof, reply, ctx))
    return askInstead(room, bolt);
  replica.confirmedAt = ctx.world.now;
  const request = tableRequestFor(room, bolt);
  if (request !== null) call(bolt, { type: "agent-tables", requests: [request] }, { type: "table", request }, ctx);
  return request !== null;
}

function takeChanges(
  room: QueryRoom,
  { request }: Extract<RefreshStep, { type: "changes" }>,
  proof: SignedBeacon,
  reply: PeerReply,
  ctx: QueryContext,
): boolean {
  const part = reply.type === "fleet" ? reply.parts[0] : undefined;
  if (part?.type !== "changes" || part.next !== null) return false;
  const rows = part.rows.concat(patchedRows(room, request, part.patches));
  const changes = { version: request.requested, rows, removed: part.removed };
  if (!applyChanges(room, request.author, changes, proof, ctx.world)) return false;
  cover("a copy of a fleet was refreshed after an order");
  reportServedElsewhere(room, request.author, rows, ctx);
  return true;
}

/** Has lists call the bolt until a pull has confirmed its replica. */
function askInstead({ lastFleets }: QueryRoom, bolt: BoltId): false {
  lastFleets.unconfirmed.add(bolt);
  return false;
}
