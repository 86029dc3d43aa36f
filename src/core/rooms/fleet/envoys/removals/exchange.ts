/**
 * Makes this bolt's removal log equal to those of its peers. It compares digests with one peer at a time, and fetches
 * the buckets that differ. A peer that sees another digest does the same in turn. Every member relays every page.
 *
 *   queued --digests--> equal: done
 *                   --> buckets differ --pages of each, several buckets at once--> stored, done
 *
 * A peer is queued when a stream to it opens, soon after the log has grown, and by turns once an interval: the tier-1
 * interval for a while after news or a failure, and then the tier-2 interval. A bolt with an empty log that has caught
 * up calls nobody.
 */
import { isBanAt, entryEnd, headerOf, subjectAt, type RemovalPage } from "../../../../fleet-model/removal-page.ts";
import { required } from "../../../../kernel/assert.ts";
import { parseEnvoyId, type BoltId } from "../../../../kernel/id.ts";
import { cover } from "../../../../kernel/coverage.ts";
import { after, micros, ofMs, type Micros } from "../../../../kernel/time.ts";
import type { Write } from "../../../../protocol/durable.ts";
import type { PeerReply } from "../../../../protocol/peer.ts";
import { pageSetting, removalLimits, type RemovalPeerRequest } from "../../../../protocol/removals.ts";
import { hasDeparted } from "../../../../roster/view.ts";
import type { CallId, CallOutcome, World } from "../../../context.ts";
import { whyNoWrites, whyStandbyAwaited } from "../../../storage.ts";
import type { EnvoysContext, EnvoysRoom } from "../state.ts";
import * as refusals from "../refusals.ts";
import { onCompared } from "./catch-up.ts";
import { checkDeadFleets, checkRecord, enforce } from "./enforcement.ts";
import { pageIdOf } from "./removal-log.ts";
import type { RunningExchange } from "./removals-state.ts";
import { findBanned } from "../ephemeral/forgetting.ts";

type RequestOf<Type> = Extract<RemovalPeerRequest, { type: Type }>;

/** News is passed on after this delay, so that a burst of it needs one exchange. */
const newsDelay = ofMs(200);
/** A bolt that has not caught up tries again after this delay. */
const retryDelay = ofMs(1_000);
/** An exchange that has taken this long ends if another peer is queued. What it has fetched is kept. */
const turn = ofMs(20_000);
const newsPeers = 3;
const quickRounds = 8;
const queueMax = 8;
const bucketsAtOnce = 8;
/** What a page takes in a reply beside its payload. */
const pageOverheadBytes = 80;

export function onLinked(room: EnvoysRoom, bolt: BoltId, ctx: EnvoysContext): void {
  if (!hasReasonToCompare(room)) return;
  enqueue(room, bolt, false, ctx);
  planRound(room, ctx.world.config.tier1Us, ctx.world);
}

function hasReasonToCompare({ removals: { catchUp }, ledger }: EnvoysRoom): boolean {
  return !ledger.log.isEmpty() || catchUp.compared !== null;
}

/** Called when the log has grown. */
export function noteNews(room: EnvoysRoom, world: World): void {
  room.removals.exchange.hasNews = true;
  room.removals.exchange.quickRounds = quickRounds;
  planRound(room, newsDelay, world);
}

/** Has peers chosen after this delay at the latest. */
export function planRound({ removals: { exchange } }: EnvoysRoom, delay: Micros, { now }: World): void {
  exchange.dueAt = micros(Math.min(exchange.dueAt ?? Infinity, after(now, delay)));
}

/** Queues the next linked peers in turn, if that is due. */
export function continueRounds(room: EnvoysRoom, ctx: EnvoysContext): void {
  const { exchange, catchUp } = room.removals;
  const { now, links, roster, config, self } = ctx.world;
  if (exchange.dueAt === null || exchange.dueAt > now) return;
  const { hasNews } = exchange;
  exchange.dueAt = null;
  exchange.hasNews = false;
  if (hasNews) checkDeadFleets(room, ctx);
  if (links.size === 0 || !hasReasonToCompare(room) || (self !== null && hasDeparted(roster.view(), self))) return;
  const { members } = roster.view();
  const first = exchange.turn ?? ctx.random.below(members.length);
  let wanted = hasNews || catchUp.compared !== null ? newsPeers : 1;
  for (let step = 0; step < members.length && wanted > 0; step++) {
    const bolt = members[(first + step) % members.length]?.id;
    exchange.turn = (first + step + 1) % members.length;
    if (bolt === undefined || !links.has(bolt)) continue;
    enqueue(room, bolt, false, ctx);
    wanted--;
  }
  const isQuick = exchange.quickRounds > 0 || catchUp.compared !== null;
  exchange.quickRounds = Math.max(0, exchange.quickRounds - 1);
  planRound(room, isQuick ? config.tier1Us : config.tier2Us, ctx.world);
}

function enqueue(room: EnvoysRoom, bolt: BoltId, isReturned: boolean, ctx: EnvoysContext): void {
  const { exchange } = room.removals;
  if (exchange.queue.size < queueMax) exchange.queue.set(bolt, isReturned && exchange.queue.get(bolt) !== false);
  else retrySoon(room, ctx.world);
  beginNext(room, ctx);
}

function retrySoon(room: EnvoysRoom, world: World): void {
  const { exchange, catchUp } = room.removals;
  exchange.quickRounds = quickRounds;
  planRound(room, micros(Math.min(world.config.tier1Us, catchUp.holdUntil === null ? Infinity : retryDelay)), world);
}

function beginNext({ removals: { exchange }, ledger }: EnvoysRoom, ctx: EnvoysContext): void {
  for (const [bolt, isReturned] of exchange.queue) {
    if (exchange.running !== null) return;
    exchange.queue.delete(bolt);
    if (!ctx.world.links.has(bolt)) continue;
    exchange.running = {
      bolt,
      yieldsAt: after(ctx.world.now, turn),
      buckets: [],
      open: 1,
      isChecked: false,
      isWhole: true,
    };
    const request = { type: "removal-digests", digest: ledger.log.digest(), isReturned } as const;
    ctx.transfer(bolt, request, { type: "removal-digests" });
  }
}

export function answerDigests(
  room: EnvoysRoom,
  call: CallId,
  from: BoltId,
  { digest, isReturned }: RequestOf<"removal-digests">,
  ctx: EnvoysContext,
): void {
  const { log } = room.ledger;
  const { writer, catchUp } = room.removals;
  const isEqual = digest === log.digest();
  // Pages of another spanner are shown only when they have been signed anew.
  if (writer.former.length > 0) return ctx.refuse(call, refusals.busy);
  const buckets = isEqual ? [] : log.bucketDigests();
  ctx.respond(call, { type: "removal-digests", buckets, isChecked: catchUp.compared === null });
  if (!isEqual && !isReturned) enqueue(room, from, true, ctx);
}

export function onDigests(room: EnvoysRoom, outcome: CallOutcome, ctx: EnvoysContext): void {
  const running = runningOf(room);
  if (outcome.ok && outcome.reply.type === "removal-digests") {
    const own = new Map(room.ledger.log.bucketDigests().map(({ bucket, digest }) => [bucket, digest]));
    const differing = outcome.reply.buckets.filter(({ bucket, digest }) => own.get(bucket) !== digest);
    running.buckets = differing.map(({ bucket }) => bucket);
    running.isChecked = outcome.reply.isChecked;
  } else running.isWhole = false;
  endRequest(room, ctx);
}

function runningOf({ removals }: EnvoysRoom): RunningExchange {
  return required(removals.exchange.running, "an outcome came for no exchange");
}

/** Requests further buckets, or ends the exchange when nothing is under way. */
function endRequest(room: EnvoysRoom, ctx: EnvoysContext): void {
  const running = runningOf(room);
  running.open--;
  for (const bucket of running.buckets.splice(0, bucketsAtOnce - running.open)) requestPages(room, bucket, "", ctx);
  if (running.open > 0) return;
  room.removals.exchange.running = null;
  if (running.isWhole) onCompared(room, running, ctx.world);
  else retrySoon(room, ctx.world);
  beginNext(room, ctx);
}

function requestPages(room: EnvoysRoom, bucket: number, from: string, ctx: EnvoysContext): void {
  const running = runningOf(room);
  const held = room.ledger.log.idsIn(bucket).filter((id) => id > from);
  const request = { type: "removal-pages", bucket, after: from, held: held.slice(0, removalLimits.held) } as const;
  running.open++;
  ctx.transfer(running.bolt, request, { type: "removal-pages", bucket, after: from });
}

export function pagesReply({ ledger: { log } }: EnvoysRoom, request: RequestOf<"removal-pages">): PeerReply {
  const held = new Set(request.held);
  const pages: RemovalPage[] = [];
  let bytes = 0;
  let last = "";
  for (const id of log.idsIn(request.bucket)) {
    if (id <= request.after || held.has(id)) continue;
    const page = log.pageWithId(id);
    bytes += page.payload.length + pageOverheadBytes;
    if (bytes > removalLimits.replyBytes || pages.length === removalLimits.pages)
      return { type: "removal-pages", pages, next: last };
    pages.push(page);
    last = id;
  }
  return { type: "removal-pages", pages, next: "" };
}

export function onPages(
  room: EnvoysRoom,
  { bucket, after: from }: { readonly bucket: number; readonly after: string },
  outcome: CallOutcome,
  ctx: EnvoysContext,
): void {
  const running = runningOf(room);
  if (!outcome.ok || outcome.reply.type !== "removal-pages") {
    running.isWhole = false;
    running.buckets = [];
    return endRequest(room, ctx);
  }
  const acceptable = outcome.reply.pages.filter((page) => isAcceptable(page, ctx.world));
  running.isWhole &&= acceptable.length === outcome.reply.pages.length;
  const last = outcome.reply.pages.at(-1);
  const isSound = last !== undefined && outcome.reply.next > from && outcome.reply.next === pageIdOf(last);
  const next = isSound ? outcome.reply.next : "";
  running.isWhole &&= next === outcome.reply.next;
  const writes = takePages(room, acceptable, ctx);
  // Waiting for the disk keeps a long fetch from filling the memory with writes. A standby may be awaited for good.
  const waits = writes.length > 0 && next !== "" && whyStandbyAwaited(ctx.world) === null;
  if (writes.length > 0) ctx.store(writes, [], waits ? { type: "fetched-pages", bucket, next } : null);
  if (!waits) continueBucket(room, { bucket, next }, ctx);
}

export function continueBucket(
  room: EnvoysRoom,
  { bucket, next }: { readonly bucket: number; readonly next: string },
  ctx: EnvoysContext,
): void {
  const running = runningOf(room);
  const yields =
    running.yieldsAt <= ctx.world.now && [...room.removals.exchange.queue.keys()].some((bolt) => bolt !== running.bolt);
  if (yields && (next !== "" || running.buckets.length > 0)) {
    running.isWhole = false;
    running.buckets = [];
  } else if (next !== "") requestPages(room, bucket, next, ctx);
  endRequest(room, ctx);
}

/** Takes the page of an order that a peer is about to answer. The reply waits until the page is on disk. */
export function takeOffered(room: EnvoysRoom, call: CallId, page: RemovalPage, ctx: EnvoysContext): void {
  if (!isAcceptable(page, ctx.world)) return ctx.refuse(call, refusals.statementInvalid("it is of another spanner"));
  const writes = takePages(room, [page], ctx);
  const refusal = whyNoWrites(ctx.world);
  if (refusal === null) return ctx.store(writes, [], { type: "offered-page", call });
  if (writes.length > 0) ctx.store(writes, [], null);
  ctx.refuse(call, refusal);
}

/** A page of a writer that the roster does not have yet is fetched again later. */
function isAcceptable({ payload }: RemovalPage, { roster }: World): boolean {
  const { genesis, writer } = headerOf(payload);
  return genesis === roster.view().genesis && roster.index.knowsKey(writer);
}

/** Puts the new pages into effect at once, also on a failed disk, and returns the writes that store them. */
function takePages(room: EnvoysRoom, pages: readonly RemovalPage[], ctx: EnvoysContext): Write[] {
  const { removals } = room;
  const { self, storeFailed } = ctx.world;
  return pages.flatMap((page) => {
    const place = room.ledger.log.placeOf(page);
    if (place === "held") return [];
    // The open page may be growing on the disk, so its slot is not given to a version that a copy of this bolt signed.
    const slot = place === "new" || place === removals.writer.openSlot ? removals.nextSlot : place;
    const { writer } = headerOf(page.payload);
    if (!room.ledger.log.hasRoom(slot, writer)) return [];
    if (slot === removals.nextSlot) removals.nextSlot++;
    if (writer === self) cover("a bolt got its own removals back from a peer");
    takeEntries(room, slot, page, ctx);
    noteNews(room, ctx.world);
    return storeFailed === null ? [pageSetting(slot, page)] : [];
  });
}

/** Puts a page into the log, and its new entries into effect. */
export function takeEntries(room: EnvoysRoom, slot: number, page: RemovalPage, ctx: EnvoysContext): void {
  const { payload } = page;
  const from = room.ledger.log.put(slot, page);
  if (room.ledger.size() === 0) return;
  const subjects = new Set<string>();
  let hasBan = false;
  for (let at = from; at < payload.length; at = entryEnd(payload, at)) {
    subjects.add(subjectAt(payload, at));
    hasBan ||= isBanAt(payload, at);
  }
  if (hasBan) findBanned(room, ctx.world);
  for (const subject of subjects) {
    const envoy = parseEnvoyId(subject);
    if (envoy !== undefined) checkRecord(room, envoy, ctx.world);
  }
  enforce(room, ctx);
}
