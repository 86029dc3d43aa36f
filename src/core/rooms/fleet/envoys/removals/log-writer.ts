/**
 * Writes this bolt's own entries into the removal log, one commit at a time. A process appends only to pages that it
 * has begun itself, so it may write at once after a restore, before it has its earlier pages back.
 *
 *   queued --signed and stored--> in the log --an operator waits--> confirmed by all members
 *   expected from another bolt --not in the log after a while--> queued
 *
 * A bolt that has moved to another spanner signs all pages anew, because that spanner may not know their writers.
 */
import {
  canEnrollAbove,
  compareHeights,
  comparePlacements,
  type Placement,
} from "../../../../fleet-model/placement.ts";
import {
  encodeEntry,
  encodePageHeader,
  entriesOf,
  headerOf,
  pageBytesMax,
  pageHeaderBytes,
  type PageHeader,
  type Removal,
  type RemovalEntry,
} from "../../../../fleet-model/removal-page.ts";
import { concat } from "../../../../kernel/bytes.ts";
import type { BoltId } from "../../../../kernel/id.ts";
import { cover } from "../../../../kernel/coverage.ts";
import { after, ofMs, type Micros } from "../../../../kernel/time.ts";
import type { Draft, Signed } from "../../../../protocol/durable.ts";
import type { TakeOut } from "../../../../protocol/moves.ts";
import type { World } from "../../../context.ts";
import { failedWrite, whyNoWrites } from "../../../storage.ts";
import type { EnvoysContext, EnvoysRoom } from "../state.ts";
import { noteNews, takeEntries } from "./exchange.ts";
import type { RemovalLog } from "./removal-log.ts";
import type { Announcement, RemovalContinuations } from "./removals-state.ts";

type OwnPages = Extract<RemovalContinuations["store"], { type: "own-pages" }>;
type PageDraft = Extract<Draft, { type: "removals" }>;

/** The time that the bolt at which an order was given has to bring its entry. */
const expectedWithin = ofMs(3_000);
/** Expected entries that are looked at in one step; the first start after an upgrade may have very many. */
const expectedPerStep = 4_096;

/** The entry for a removal that was ordered at the bolt `by`. */
export function removalEntry(
  { envoy, hostname, kind, last }: Omit<TakeOut, "dryRun">,
  { by, isFinal, isFormer }: Pick<Removal, "by" | "isFinal" | "isFormer">,
  { roster, wallMs }: World,
): Removal {
  const when = { rank: roster.headRank(), wallS: Math.max(0, Math.floor(wallMs / 1_000)) };
  return { type: "removal", envoy, hostname, kind, last, isFinal, isFormer, by, ...when };
}

/** Logs an entry that nobody waits for. */
export function append({ removals: { writer } }: EnvoysRoom, entry: RemovalEntry): void {
  writer.queued.push(entry);
}

/** Logs an entry in a moment, unless the log has it by then. */
export function expectEntry(room: EnvoysRoom, entry: RemovalEntry, { now }: World): void {
  if (!isLogged(room.ledger.log, entry)) room.removals.writer.expected.push({ at: after(now, expectedWithin), entry });
}

function isLogged(log: RemovalLog, entry: RemovalEntry): boolean {
  if (entry.type === "revocation") return log.isRevoked(entry.token);
  if (entry.type !== "removal") return false;
  // No bolt would read such an entry.
  if (!canEnrollAbove(entry.last)) return true;
  return log.removalsOf(entry.envoy).some((one) => (entry.isFormer || !one.isFormer) && reaches(one, entry.last));
}

/** Whether a removal ends this placement. No envoy has the height of a final removal, so there the owner is no matter. */
export function reaches({ last, isFinal }: Removal, placement: Placement): boolean {
  return (isFinal ? compareHeights : comparePlacements)(last, placement) >= 0;
}

/** Called when this bolt leaves a spanner: the removals that it has yet to log were ordered there. */
export function leaveSpanner({ removals: { writer } }: EnvoysRoom): void {
  writer.queued = writer.queued.map(asFormer);
  for (const [place, { at, entry }] of writer.expected.entries())
    writer.expected[place] = { at, entry: asFormer(entry) };
}

function asFormer(entry: RemovalEntry): RemovalEntry {
  return entry.type === "removal" ? { ...entry, isFormer: true, by: null } : entry;
}

/**
 * Logs the entries of an order that has been carried out, and answers it once the linked members have them. If this
 * bolt cannot write, the bolts that carried the order out will log it, and the answer names all others as missing.
 */
export function announce(
  room: EnvoysRoom,
  entries: readonly RemovalEntry[],
  waiting: Announcement,
  ctx: EnvoysContext,
): void {
  const { writer } = room.removals;
  if (whyNoWrites(ctx.world) !== null) {
    // A standby may come back, and only this bolt's entry can say that a removal is final.
    if (ctx.world.storeFailed === null && waiting.isOnlyLogged !== true) writer.queued = writer.queued.concat(entries);
    return answerUntold([waiting], ctx);
  }
  writer.queued = writer.queued.concat(entries);
  writer.waiting.push(waiting);
  flush(room, ctx);
}

export function writerDueAt({ removals: { writer, genesis } }: EnvoysRoom): Micros | null {
  if (writer.isStoring || genesis === null) return null;
  return writer.queued.length + writer.former.length > 0 ? ofMs(0) : (writer.expected[0]?.at ?? null);
}

/** Stores what is queued or due, unless a commit is under way. */
export function flush(room: EnvoysRoom, ctx: EnvoysContext): void {
  const { writer, genesis } = room.removals;
  const { now, self, storeFailed } = ctx.world;
  if (writer.isStoring || genesis === null || self === null) return;
  if (storeFailed !== null) writer.former = [];
  const areFormer = writer.former.length > 0;
  const header = (): PageHeader => ({ genesis, writer: self, nonce: drawNonce(ctx) });
  const notDue = writer.expected.findIndex(({ at }, place) => at > now || place === expectedPerStep);
  for (const { entry } of writer.expected.splice(0, notDue < 0 ? Infinity : notDue))
    if (!isLogged(room.ledger.log, entry)) writer.queued.push(entry);
  const drafts = areFormer ? formerDrafts(room, self, header) : appendedDrafts(room, self, header);
  const waiting = areFormer ? [] : writer.waiting.splice(0);
  if (drafts.length === 0 || storeFailed !== null || !drafts.every(({ slot }) => room.ledger.log.hasRoom(slot, self)))
    return answerUntold(waiting, ctx);
  writer.isStoring = true;
  ctx.store([], drafts, { type: "own-pages", waiting, areFormer });
}

function drawNonce({ random }: EnvoysContext): string {
  return [random.word(), random.word()].map((word) => word.toString(16).padStart(8, "0")).join("");
}

/** Takes the queued entries, and fills the open page and new ones with them. */
function appendedDrafts({ removals, ledger }: EnvoysRoom, self: BoltId, header: () => PageHeader): PageDraft[] {
  const { writer } = removals;
  const pages: { readonly slot: number; readonly parts: Uint8Array[]; length: number }[] = [];
  for (const entry of writer.queued.splice(0)) {
    const bytes = encodeEntry(entry, self);
    let page = pages.at(-1);
    if (page === undefined || page.length + bytes.length > pageBytesMax) {
      const open = page === undefined && writer.openSlot !== null ? ledger.log.page(writer.openSlot).payload : null;
      const fits = open !== null && open.length + bytes.length <= pageBytesMax;
      const beginning = fits ? open : encodePageHeader(header());
      const slot = (fits ? writer.openSlot : null) ?? removals.nextSlot++;
      page = { slot, parts: [beginning], length: beginning.length };
      pages.push(page);
    }
    page.parts.push(bytes);
    page.length += bytes.length;
  }
  return pages.map(({ slot, parts }) => ({ type: "removals", slot, payload: concat(...parts) }));
}

/**
 * The pages of another spanner as pages of this one, in the same slots. An entry that names its former writer grows by
 * that key, and what then does not fit is queued.
 */
function formerDrafts(
  { removals: { writer }, ledger }: EnvoysRoom,
  self: BoltId,
  header: () => PageHeader,
): PageDraft[] {
  cover("a bolt brought its removals into another spanner");
  return writer.former.map((slot) => {
    const parts = [encodePageHeader(header())];
    let length = pageHeaderBytes;
    for (const old of entriesOf(ledger.log.page(slot).payload)) {
      const entry = asFormer(old);
      const bytes = encodeEntry(entry, self);
      length += bytes.length;
      if (length <= pageBytesMax) parts.push(bytes);
      else writer.queued.push(entry);
    }
    return { type: "removals", slot, payload: concat(...parts) };
  });
}

export function onOwnPages(
  room: EnvoysRoom,
  { waiting, areFormer }: OwnPages,
  signed: readonly Signed[],
  ctx: EnvoysContext,
): void {
  const { writer, genesis } = room.removals;
  const pages = new Map(signed.flatMap((one) => (one.type === "removals" ? [[one.slot, one.page] as const] : [])));
  writer.isStoring = false;
  if (areFormer) room.ledger.log.replace(pages);
  else for (const [slot, page] of pages) takeEntries(room, slot, page, ctx);
  // The bolt may have moved to another spanner while these pages were being stored.
  const hasMoved = genesis !== null && [...pages.values()].some(({ payload }) => headerOf(payload).genesis !== genesis);
  if (areFormer) writer.former = [];
  if (hasMoved) writer.former = room.ledger.log.slotsOutside(genesis);
  writer.openSlot = areFormer || hasMoved ? null : ([...pages.keys()].at(-1) ?? null);
  noteNews(room, ctx.world);
  const requests = [...pages.values()].map((page) => ({ type: "removal-offer", page }) as const);
  const [first, ...others] = waiting;
  if (first !== undefined) ctx.confirm(first.call, first.answer, { needs: "all", requests, others });
  flush(room, ctx);
}

export function onOwnPagesFailed(room: EnvoysRoom, { waiting }: OwnPages, ctx: EnvoysContext): void {
  room.removals.writer.isStoring = false;
  answerUntold(waiting, ctx);
  flush(room, ctx);
}

function answerUntold(waiting: readonly Announcement[], ctx: EnvoysContext): void {
  for (const { call, answer, isOnlyLogged } of waiting) {
    if (isOnlyLogged === true) ctx.refuse(call, failedWrite(ctx.world.storeFailed ?? "full"));
    else ctx.confirm(call, answer, { needs: "all", requests: null });
  }
}
