/**
 * An exchange makes the rosters of two bolts equal. This file runs one, step by step. Every message is bounded, and
 * every received row is on disk before the next step (GS-11).
 *
 *   begin --rows wait--> fetching-missing --> storing-missing --.
 *     '---------------------------------------------------------+--> reconciling --reply--> storing --> plan
 *   plan --heads that are missing here--> fetching --reply--> storing-fetched --> plan
 *   fetching --a full page of rows that are here--> fetching, from the end of that page
 *   plan --rows that are missing there--> offering, page by page --> next part of the vector: reconciling, or over
 *   any --refused as not a member--> presenting our admission, page by page --> over, and again soon
 *   any --no answer--> over, with a growing backoff, as after one that moved nothing while digests differ
 */
import { assertNever } from "../../../kernel/assert.ts";
import type { BoltId, RowId } from "../../../kernel/id.ts";
import { cover } from "../../../kernel/coverage.ts";
import { after, micros } from "../../../kernel/time.ts";
import type { PeerReply, PeerRequest } from "../../../protocol/peer.ts";
import { limitOf } from "../../../protocol/tiny-limits.ts";
import {
  ancestryOf,
  exchangeLimits,
  fetchMissing,
  fetchPastKnown,
  planAfterReconcile,
  rowBytes,
  type FetchReply,
  type OfferPage,
  type ReconcileRequest,
  type ReconcileReply,
} from "../../../roster/exchange.ts";
import type { Roster } from "../../../roster/roster.ts";
import type { SignedRow } from "../../../roster/row.ts";
import { vectorOf } from "../../../roster/vector.ts";
import type { CallOutcome } from "../../context.ts";
import { dueExchanges, ownDigest, updateNextAt, retryMissingRows, retryExchange } from "./links.ts";
import { onRemovalShown } from "./own-removal.ts";
import { jittered, sendsBeacons } from "./peer.ts";
import { rowsWait } from "./serving.ts";
import {
  gossipLimits,
  gossipSpans,
  type GossipRoom,
  type GossipContinuation,
  type GossipContext,
  type Exchange,
  type ExchangeStep,
} from "./state.ts";

type ExchangeContinuation = Extract<GossipContinuation, { type: "exchange" }>;
type Fetching = Extract<ExchangeStep, { phase: "fetching" }>;

/** A running exchange, with all that its steps need. */
interface ExchangeRun {
  readonly room: GossipRoom;
  readonly peer: BoltId;
  readonly exchange: Exchange;
  readonly ctx: GossipContext;
}

/** Starts the due exchanges, as many as may run at once. */
export function onExchangesDue(room: GossipRoom, ctx: GossipContext): void {
  const { exchanges, peers } = room.state;
  const { now, links } = ctx.world;
  if (exchanges.nextAt === null || exchanges.nextAt > now) return;
  for (const id of dueExchanges(exchanges, now)) {
    const peer = peers.get(id);
    const isSettled =
      exchanges.pending.get(id)?.why === "differs" && peer?.newest?.message.digest === ownDigest(exchanges, ctx.world);
    if (peer === undefined || !links.has(id) || isSettled) exchanges.pending.delete(id);
    else if (mayBegin(room, ctx)) {
      exchanges.pending.delete(id);
      if (!exchanges.running.has(id)) begin(room, id, ctx);
    }
  }
  updateNextAt(exchanges, after(now, micros(gossipSpans.mismatchWait / 3)));
}

/**
 * Another exchange waits while a young one runs, because that one may already settle the difference. A bolt that has
 * missed one row differs from all its peers, and would otherwise fetch that row from each of them.
 */
function mayBegin({ state }: GossipRoom, ctx: GossipContext): boolean {
  const { running } = state.exchanges;
  if (running.size >= limitOf(ctx.world.config, "exchanges", gossipLimits.exchanges)) return false;
  for (const { startedAt } of running.values()) {
    if (ctx.world.now - startedAt < gossipSpans.exchangeYoung) return false;
  }
  return true;
}

function begin(room: GossipRoom, peer: BoltId, ctx: GossipContext): void {
  const { exchanges } = room.state;
  const { roster, now } = ctx.world;
  const exchange: Exchange = {
    number: exchanges.nextNumber++,
    startedAt: now,
    digest: roster.digest(),
    askedDigest: roster.digest(),
    step: { phase: "reconciling" },
    steps: 0,
    hasOffered: false,
    isHeldBack: false,
  };
  exchanges.running.set(peer, exchange);
  const run = { room, peer, exchange, ctx };
  const wanted = fetchMissing(roster);
  if (wanted === undefined) return askFrom(run, null);
  exchange.step = { phase: "fetching-missing" };
  call(run, { type: "fetch", ...wanted });
}

/**
 * Sends a `reconcile` request: `next`, or if that is null the first one, which lists our newest rows of each author.
 */
function askFrom(run: ExchangeRun, next: ReconcileRequest | null): void {
  const { roster, now } = run.ctx.world;
  run.exchange.step = { phase: "reconciling" };
  const request = next ?? { vector: vectorOf(roster, null, now), digest: roster.digest() };
  run.exchange.askedDigest = request.digest;
  call(run, { type: "reconcile", ...request });
}

function call(run: ExchangeRun, request: PeerRequest): void {
  const { peer, exchange, ctx } = run;
  if (++exchange.steps > gossipLimits.exchangeSteps) return endExchange(run, "broke-off");
  const continuation = { type: "exchange", peer, exchange: exchange.number } as const;
  ctx.transfer(peer, request, continuation);
}

function addRows({ peer, exchange, ctx }: ExchangeRun, page: OfferPage): void {
  ctx.addRows(page.rows, page.profiles, { type: "exchange", peer, exchange: exchange.number }, peer);
}

/** A call of an exchange has ended. */
export function onExchangeReply(
  room: GossipRoom,
  outcome: CallOutcome,
  continuation: ExchangeContinuation,
  ctx: GossipContext,
): void {
  const run = runOf(room, continuation, ctx);
  if (run === null) return;
  if (!outcome.ok) return endExchange(run, "broke-off");
  if (outcome.reply.type === "refused") return onRefused(run, outcome.reply);
  const { exchange } = run;
  const { reply } = outcome;
  switch (exchange.step.phase) {
    case "fetching-missing":
      if (reply.type !== "fetch") return endExchange(run, "broke-off");
      exchange.step = { phase: "storing-missing" };
      return addRows(run, { rows: reply.rows, profiles: [] });
    case "reconciling":
      if (reply.type !== "reconcile") return endExchange(run, "broke-off");
      exchange.step = {
        phase: "storing",
        reply: { ...reply, rows: [] },
        missing: missingOf(
          reply.rows.map(({ message }) => message.id),
          ctx,
        ),
      };
      return addRows(run, reply);
    case "fetching":
      return reply.type === "fetch" ? onFetched(run, exchange.step, reply) : endExchange(run, "broke-off");
    case "offering":
      return reply.type === "accepted"
        ? offerNext(run, exchange.step.pages, exchange.step.next)
        : endExchange(run, "broke-off");
    case "presenting":
      return reply.type === "accepted" ? presentNext(run, exchange.step.rows) : endExchange(run, "broke-off");
    case "storing-missing":
    case "storing":
    case "storing-fetched":
      return;
    default:
      return assertNever(exchange.step);
  }
}

function onFetched(run: ExchangeRun, step: Fetching, page: FetchReply): void {
  const further = fetchPastKnown(run.ctx.world.roster, step.fetch, page);
  if (further !== undefined) return fetchRows(run, { ...step, fetch: further });
  run.exchange.step = { phase: "storing-fetched", reply: step.reply, size: step.size };
  addRows(run, { rows: page.rows, profiles: [] });
}

function fetchRows(run: ExchangeRun, step: Fetching): void {
  run.exchange.step = step;
  call(run, { type: "fetch", ...step.fetch });
}

/** The received rows are on disk and merged. */
export function onExchangeStored(room: GossipRoom, continuation: ExchangeContinuation, ctx: GossipContext): void {
  const run = runOf(room, continuation, ctx);
  if (run === null) return;
  const { step } = run.exchange;
  switch (step.phase) {
    case "storing-missing":
      return askFrom(run, null);
    case "storing":
      // If none of the new rows was accepted, going on would only bring the same rows again.
      run.exchange.isHeldBack = step.missing.length > 0 && missingOf(step.missing, ctx).length === step.missing.length;
      return continueWith(run, step.reply, null);
    case "storing-fetched":
      return continueWith(run, step.reply, step.size);
    case "fetching-missing":
    case "reconciling":
    case "fetching":
    case "offering":
    case "presenting":
      return;
    default:
      return assertNever(step);
  }
}

function missingOf(ids: readonly RowId[], { world }: GossipContext): readonly RowId[] {
  return ids.filter((id) => world.roster.get(id) === undefined);
}

/** The received rows could not be stored. */
export function onExchangeNotStored(room: GossipRoom, continuation: ExchangeContinuation, ctx: GossipContext): void {
  const run = runOf(room, continuation, ctx);
  if (run !== null) endExchange(run, "broke-off");
}

function runOf(
  room: GossipRoom,
  { peer, exchange: number }: ExchangeContinuation,
  ctx: GossipContext,
): ExchangeRun | null {
  const exchange = room.state.exchanges.running.get(peer);
  return exchange?.number === number ? { room, peer, exchange, ctx } : null;
}

/** Plans the next step. `sizeBefore` is the row count before the last fetch; a fruitless fetch is not repeated. */
function continueWith(run: ExchangeRun, reply: ReconcileReply, sizeBefore: number | null): void {
  const { roster } = run.ctx.world;
  const plan = planAfterReconcile(roster, reply, run.exchange.askedDigest);
  const size = roster.size();
  const next = run.exchange.isHeldBack ? null : (plan.next ?? null);
  if (plan.fetch === undefined || size === sizeBefore) return offerNext(run, plan.offer, next);
  fetchRows(run, { phase: "fetching", reply, size, fetch: plan.fetch });
}

function offerNext(run: ExchangeRun, pages: readonly OfferPage[], next: ReconcileRequest | null): void {
  const [page, ...others] = pages;
  if (page === undefined) return next === null ? endExchange(run, "done") : askFrom(run, next);
  run.exchange.step = { phase: "offering", pages: others, next };
  run.exchange.hasOffered = true;
  call(run, { type: "offer", ...page });
}

/**
 * Handles a refusal. If offered rows only wait at the peer for their ancestors, the exchange goes on. A row that comes
 * with the refusal, such as our own removal, is stored. A peer that does not know this key is shown the rows that
 * admitted us. In every other case the exchange ends.
 */
function onRefused(run: ExchangeRun, { refusal, row, grounds }: Extract<PeerReply, { type: "refused" }>): void {
  const { ctx, exchange } = run;
  const { step } = exchange;
  if (step.phase === "offering" && refusal.code === rowsWait.code) return offerNext(run, step.pages, step.next);
  if (row !== null) {
    onRemovalShown(run.room, run.peer, row, grounds, ctx);
    ctx.addRows([row], [], null, run.peer);
  }
  const own =
    sendsBeacons(ctx.world) && ctx.world.self !== null ? ctx.world.roster.view().byId.get(ctx.world.self) : null;
  if (refusal.code !== "NOT_A_MEMBER" || step.phase === "presenting" || own === null || own === undefined) {
    return endExchange(run, "broke-off");
  }
  cover("a member showed its admission to a bolt that did not know it");
  presentNext(run, presentationOf(ctx.world.roster, own.admittedBy));
}

/**
 * The rows to show to a member that has missed an admission: as many of its newest ancestors as that member takes. It has
 * the older ones, unless it was away for years.
 */
export function presentationOf(roster: Roster, admission: RowId): readonly SignedRow[] {
  const rows = ancestryOf(roster, admission).slice(-gossipLimits.presentedRows);
  let bytes = 0;
  return rows.slice(rows.findLastIndex((row) => (bytes += rowBytes(row)) > gossipLimits.presentedBytes) + 1);
}

function presentNext(run: ExchangeRun, rows: readonly SignedRow[]): void {
  if (rows.length === 0) return endExchange(run, "presented");
  const { page, left } = firstPage(rows);
  run.exchange.step = { phase: "presenting", rows: left };
  call(run, { type: "present-ancestry", rows: page, more: left.length > 0 });
}

/** Splits off the rows that fit one message, at least one. */
export function firstPage(rows: readonly SignedRow[]): Record<"page" | "left", readonly SignedRow[]> {
  let bytes = 0;
  const fits = rows.findIndex((row) => (bytes += rowBytes(row)) > exchangeLimits.pageBytes);
  const count = fits === -1 ? rows.length : Math.max(fits, 1);
  return { page: rows.slice(0, count), left: rows.slice(count) };
}

/**
 * Ends an exchange, and decides when the next one with this peer may begin. It counts as a failure, which lengthens the
 * backoff, if it broke off, or if it moved no rows although the digests still differ.
 */
function endExchange({ room, peer: id, exchange, ctx }: ExchangeRun, how: "done" | "presented" | "broke-off"): void {
  const { exchanges, peers } = room.state;
  const { world } = ctx;
  exchanges.running.delete(id);
  const peer = peers.get(id);
  if (peer === undefined) return;
  const hasProgressed = !exchange.isHeldBack && (exchange.hasOffered || world.roster.digest() !== exchange.digest);
  const told = peer.newest?.message.digest;
  // A peer that needed nothing has caught up since a beacon with one of our earlier digests.
  const isEven =
    told === ownDigest(exchanges, world) || (!exchange.isHeldBack && exchanges.past.some((one) => one === told));
  if (how === "presented" || (how === "done" && hasProgressed)) peer.failures = 0;
  else if (how === "broke-off" || !isEven) peer.failures++;
  if (peer.failures > 0) peer.backoffUntil = after(world.now, backoff(peer.failures, ctx));
  if (how !== "done") retryExchange(exchanges, id, peer, ctx);
  else if (!exchange.isHeldBack) ctx.emit({ type: "reconciled", bolt: id });
  retryMissingRows(room, ctx);
}

function backoff(failures: number, ctx: GossipContext): ReturnType<typeof micros> {
  const span = Math.min(gossipSpans.soonGap * 2 ** Math.min(failures - 1, 10), gossipSpans.longestRest);
  return jittered(micros(span), ctx.random.word());
}
