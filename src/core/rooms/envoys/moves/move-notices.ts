/**
 * Tells all linked bolts of the hand-overs ("moves") from and to this bolt, so that their lists show an envoy that is
 * between two bolts (known-moves.ts). A notice is sent when the envoy's record changes, when a stream to a peer opens,
 * and every five minutes while the move lasts.
 *
 * Each peer replies which of those envoys it serves, so a source learns of an arrival at any bolt.
 */
import { canRise, compareHeights, isSamePlacement, type Placement } from "../../../fleet-model/placement.ts";
import { placementOf, type EnvoyRecord } from "../../../fleet-model/record.ts";
import type { EnvoyId } from "../../../kernel/id.ts";
import { after, ofMs, type Micros } from "../../../kernel/time.ts";
import { movingLimits, type MoveNotice } from "../../../protocol/moving.ts";
import type { PeerReply } from "../../../protocol/peer.ts";
import type { CallOutcome, World } from "../../context.ts";
import * as known from "./known-moves.ts";
import { toLocated } from "../records/lookup.ts";
import { arrivedState } from "../records/placement-transitions.ts";
import { writeRecords } from "../records/record-writer.ts";
import type { EnvoysContext, EnvoysRoom } from "../state.ts";

/** The pause between two messages, short enough to keep up with the fastest drain. */
const gap = ofMs(50);

/** Queues a notice if a newly stored record begins or ends a move. Called before the record enters the ledger. */
export function noteMove(room: EnvoysRoom, record: EnvoyRecord, ctx: EnvoysContext): void {
  const { envoy, state } = record;
  const { self, wallMs } = ctx.world;
  const before = room.ledger.get(envoy)?.record.state;
  // The counts that peers have of this bolt must not keep an envoy that another bolt has taken.
  if (before?.type === "held" && state.type === "moved") ctx.emit({ type: "moved" });
  const isMove = state.type === "moved" ? state.agent !== "arrived" : state.type === "granted";
  if (self === null || known.mayBeRename(record) || !(isMove || room.moving.known.has(envoy))) return;
  const notice = known.noticeOf(record, self, room.served.get(envoy)?.health);
  if (notice === null) return;
  const sinceMs = notice.stage === "moving" && before?.type !== "moved" ? wallMs : 0;
  if (known.keepMove(room, withLastHeard(room, { ...notice, sinceMs }), ctx.world)) room.moving.untold.add(envoy);
  if (state.type === "held") ctx.emit({ type: "moved" });
}

/** Ends the move of a machine that is forgotten, unless that has arrived elsewhere. Lists would show it for a while. */
export function noteForgotten(room: EnvoysRoom, record: EnvoyRecord, world: World): void {
  const { envoy, state } = record;
  const move = room.moving.known.get(envoy);
  if (move === undefined || (state.type === "moved" && state.agent === "arrived")) return;
  const isOwn = compareHeights(move.row, placementOf(record)) === 0;
  if (isOwn && known.keepMove(room, { ...move, stage: "removed" }, world)) room.moving.untold.add(envoy);
}

/** Queues all open moves of this bolt to be sent again. */
export function retellMoves(room: EnvoysRoom): void {
  for (const envoy of room.ledger.movingEnvoys()) {
    if (room.moving.untold.size >= movingLimits.kept) return;
    room.moving.untold.add(envoy);
  }
}

export function movesDueAt({ moving }: EnvoysRoom): Micros | null {
  return moving.untold.size > 0 ? moving.tellAt : moving.renewAt;
}

/** Sends the next message, when it is due. */
export function tellMoves(room: EnvoysRoom, ctx: EnvoysContext): void {
  const { moving } = room;
  const { now, roster, links } = ctx.world;
  if (moving.renewAt !== null && moving.renewAt <= now) {
    known.forgetOldMoves(room, ctx.world);
    retellMoves(room);
    moving.renewAt = moving.known.size === 0 ? null : after(now, known.renewInterval);
  }
  if (moving.untold.size === 0 || moving.tellAt > now) return;
  moving.tellAt = after(now, gap);
  const page = [...moving.untold].slice(0, movingLimits.page);
  for (const envoy of page) moving.untold.delete(envoy);
  const notices = page.flatMap((envoy) => renewedNotice(room, envoy, ctx.world) ?? []);
  if (notices.length === 0) return;
  for (const { id } of roster.view().members) {
    if (links.has(id)) ctx.call({ bolt: id }, { type: "moving", notices }, known.noticeTimeout, { type: "moves-told" });
  }
}

/** The notice to send about an envoy now, or null for none. Also keeps a pending move from expiring here. */
function renewedNotice(room: EnvoysRoom, envoy: EnvoyId, world: World): MoveNotice | null {
  const record = room.ledger.get(envoy)?.record;
  const last = room.moving.known.get(envoy);
  if (record === undefined) return last?.stage === "removed" ? plainNotice(last) : null;
  if (world.self === null || known.mayBeRename(record)) return null;
  const own = known.noticeOf(record, world.self);
  if (own === null || (own.stage === "promised" && known.isOvertaken(room, own, world))) return null;
  if (known.isPending(own)) known.keepMove(room, withLastHeard(room, own), world);
  const move = room.moving.known.get(envoy);
  // A move between two other bolts is not passed on, or it would be kept alive after its end.
  if (move?.to !== own.to || compareHeights(move.row, own.row) !== 0) return own;
  return plainNotice(move);
}

function plainNotice({ stage, row, from, to, sinceMs, heard }: MoveNotice): MoveNotice {
  return { stage, row, from, to, sinceMs, ...(heard && { heard }) };
}

function withLastHeard({ absent }: EnvoysRoom, notice: MoveNotice): MoveNotice {
  const heard = absent.heard.get(notice.row.envoy);
  return heard === undefined ? notice : { ...notice, heard };
}

/** Takes the notices of a member. The reply names those of the envoys that are served here and will stay. */
export function takeNotices(room: EnvoysRoom, notices: readonly MoveNotice[], ctx: EnvoysContext): PeerReply {
  const { byId } = ctx.world.roster.view();
  const valid = notices.filter((notice) => byId.has(notice.to) && canRise(known.targetOf(notice)));
  for (const notice of valid) {
    known.keepMove(room, notice, ctx.world);
    correctIfRenamed(room, notice, ctx.world);
    takeSignOff(room, notice);
  }
  const arrivals = valid.flatMap((notice) => {
    const { envoy } = notice.row;
    const state = room.ledger.get(envoy)?.record.state;
    const isAwaited = state?.type === "moved" && compareHeights(notice.row, state.to) >= 0;
    // A target that has forgotten a machine will never say that it has arrived.
    const hasEnded = notice.stage === "arrived" || (notice.stage === "removed" && room.ephemeral.machines.has(envoy));
    return hasEnded && isAwaited ? [{ envoy, placement: known.targetOf(notice) }] : [];
  });
  endMoves(room, arrivals, ctx);
  const staying = valid.flatMap(({ stage, row }) => {
    const { envoy } = row;
    const record = room.ledger.get(envoy)?.record;
    const isStaying = record?.state.type === "held" && !room.offers.has(envoy) && !room.writing.has(envoy);
    if (stage === "promised" || !isStaying) return [];
    // A lower placement may be from a backup. An agent's software is known only from a check-in since the start.
    const isLower = compareHeights(placementOf(record), row) < 0;
    return isLower && room.served.get(envoy)?.software === undefined ? [] : [record];
  });
  return { type: "located", found: toLocated(staying) };
}

/**
 * A sign-off at the source counts here once the source has forgotten the machine; until then a rollout may need it. The
 * next sweep deletes the promise, which would otherwise be announced again when the end of the move has expired.
 */
function takeSignOff({ ledger, absent }: EnvoysRoom, notice: MoveNotice): void {
  const { stage, row, heard } = notice;
  const record = ledger.get(row.envoy)?.record;
  if (stage !== "removed" || heard?.hasSignedOff !== true || record?.state.type !== "granted") return;
  if (isSamePlacement(placementOf(record), known.targetOf(notice))) absent.heard.set(row.envoy, heard);
}

/** Fleets are searched by hostname, so the others cannot see that a renamed envoy has got past an old move. */
function correctIfRenamed(room: EnvoysRoom, { row }: MoveNotice, world: World): void {
  const record = room.ledger.get(row.envoy)?.record;
  if (record?.state.type !== "held" || record.hostname === row.hostname || world.self === null) return;
  const arrival = known.noticeOf(record, world.self, room.served.get(row.envoy)?.health);
  if (arrival !== null && known.keepMove(room, arrival, world)) room.moving.untold.add(row.envoy);
}

export function onMovesTold(room: EnvoysRoom, outcome: CallOutcome, ctx: EnvoysContext): void {
  if (outcome.ok && outcome.reply.type === "located") endMoves(room, outcome.reply.found, ctx);
}

/**
 * Marks handed-over envoys as arrived when a member says that it serves them. That is only the member's word, so it
 * never raises the fence or the generation on record.
 */
function endMoves(
  room: EnvoysRoom,
  served: readonly { readonly envoy: EnvoyId; readonly placement: Placement }[],
  ctx: EnvoysContext,
): void {
  const records = new Map<EnvoyId, EnvoyRecord>();
  for (const { envoy, placement } of served) {
    const record = room.ledger.get(envoy)?.record;
    if (record?.state.type !== "moved" || record.state.agent === "arrived" || room.writing.has(envoy)) continue;
    const { to } = record.state;
    // A bolt that was declared dead may not know yet that it lost the envoy.
    if (placement.fence < to.fence) continue;
    // Of two bolts that took the same offer, the agent may have reached the other one.
    const isTwin = compareHeights(placement, to) === 0;
    records.set(envoy, { ...record, state: arrivedState(isTwin ? placement : to) });
  }
  if (ctx.world.storeFailed === null) writeRecords(room, [...records.values()], ctx);
}
