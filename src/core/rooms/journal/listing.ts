/**
 * Lists the journals of all bolts in pages, merged by time. A cursor holds an entry number for each bolt, so
 * paging returns every entry once and each bolt's entries in order, even if the clocks disagree.
 */
import { compareText } from "../../kernel/collections.ts";
import { parseBoltId, type BoltId } from "../../kernel/id.ts";
import type { EnvoySource } from "../../protocol/envoys.ts";
import { entryOf } from "../../protocol/journal-chain.ts";
import type {
  EntryReport,
  JournalEntry,
  JournalListRequest,
  JournalPeerReply,
  JournalQuery,
  JournalRecord,
} from "../../protocol/journal.ts";
import type { CallId, World } from "../context.ts";
import { whyMissing, type MemberReply } from "../gather.ts";
import { piecesFor, sought, withKeyOfSubject } from "./search.ts";
import { askForPages, boltName, chosenBolts, keepsNoJournal, type JournalContext, type Listing } from "./state.ts";

/** The page of one bolt, and how many of its records are in the answer. */
type Part = Extract<JournalPeerReply, { type: "journal" }> & { readonly bolt: BoltId; taken: number };

export function listEntries(call: CallId, given: JournalListRequest, ctx: JournalContext): void {
  const resolved = withKeyOfSubject(given, ctx.world);
  if (!resolved.ok) return ctx.refuse(call, resolved.refusal);
  const request = resolved.value;
  const { cursor, isForward, sinceMs, beforeMs } = request;
  const positions = cursor === null ? new Map<string, number>() : decodeCursor(cursor, isForward);
  if (positions === null) {
    const message = "This cursor is not valid for this order of entries.";
    const next = "the same request without a cursor";
    return ctx.refuse(call, { code: "CURSOR_INVALID", message, value: cursor?.slice(0, 64) ?? "", next });
  }
  const bolts = chosenBolts(request.bolt, ctx.world);
  if (!bolts.ok) return ctx.refuse(call, bolts.refusal);
  const queryFor = (bolt: BoltId): JournalQuery => {
    const after = positions.get(prefixOf(bolt)) ?? null;
    return { type: "journal", isForward, after, sinceMs, beforeMs, ...piecesFor(bolt, request) };
  };
  askForPages(call, { bolts: bolts.value, request: queryFor }, { type: "list", request, positions }, ctx);
}

/**
 * Merges the bolts' pages into the answer, with two cursors: `next` continues this listing, and `follow` reads forward,
 * for a caller that waits for new entries.
 */
export function answerList(call: CallId, listing: Listing, replies: readonly MemberReply[], ctx: JournalContext): void {
  const { world } = ctx;
  const { isForward } = listing.request;
  const byName = replies.toSorted((a, b) => compareText(boltName(world, a.bolt), boltName(world, b.bolt)));
  const parts = byName.flatMap(({ bolt, reply }) => (reply?.type === "journal" ? [{ ...reply, bolt, taken: 0 }] : []));
  const entries = merge(parts, listing.request, world);
  const positions = new Map(listing.positions);
  for (const part of parts) {
    const end = isForward ? part.head.seq : 0;
    const start = positions.get(prefixOf(part.bolt)) ?? (isForward ? 0 : part.head.seq + 1);
    positions.set(prefixOf(part.bolt), hasMore(part) ? (part.records[part.taken - 1]?.seq ?? start) : end);
  }
  const heads = new Map(parts.map(({ bolt, head }) => [prefixOf(bolt), head.seq]));
  const bolts = byName.filter(({ reply }) => !keepsNoJournal(reply)).map((one) => sourceOf(one, world));
  ctx.respond(call, {
    type: "journal-entries",
    entries,
    next: parts.some(hasMore) ? encodeCursor(positions, isForward) : null,
    follow: encodeCursor(isForward ? positions : heads, true),
    complete: bolts.length === parts.length,
    bolts,
    withoutJournal: byName.filter(({ reply }) => keepsNoJournal(reply)).map(({ bolt }) => boltName(world, bolt)),
  });
}

function hasMore({ records, taken, more }: Part): boolean {
  return taken < records.length || (more && records.length > 0);
}

/**
 * Merges the pages by time. Stops when the page of a bolt with more entries runs out: its next entry may come first.
 */
function merge(parts: readonly Part[], request: JournalListRequest, world: World): EntryReport[] {
  const { isForward, limit } = request;
  const entries: EntryReport[] = [];
  const rank = ({ wallMs }: JournalRecord): number => (isForward ? wallMs : -wallMs);
  while (entries.length < limit) {
    let first: { readonly part: Part; readonly record: JournalRecord } | null = null;
    for (const part of parts) {
      const record = part.records[part.taken];
      if (record === undefined && hasMore(part)) return entries;
      if (record !== undefined && (first === null || rank(record) < rank(first.record))) first = { part, record };
    }
    if (first === null) break;
    first.part.taken++;
    const entry = sought(reportOf(first.record, first.part.bolt, world), request, world);
    if (entry !== null) entries.push(entry);
  }
  return entries;
}

const damaged: Omit<JournalEntry, "seq" | "wallMs"> = {
  kind: "event",
  verb: "entry-damaged",
  actor: null,
  via: null,
  input: [],
  result: null,
  row: null,
  about: null,
  detail: "This entry is not as it was written; see vigocli audit verify.",
  previous: "",
};

function reportOf(record: JournalRecord, bolt: BoltId, world: World): EntryReport {
  const entry = entryOf(record) ?? damaged;
  const named = (key: string | null): string | null => {
    const id = key === null ? undefined : parseBoltId(key);
    return id === undefined ? null : boltName(world, id);
  };
  const names = { boltName: boltName(world, bolt), viaName: named(entry.via), aboutName: named(entry.about) };
  return { ...entry, ...record, bolt, ...names };
}

function sourceOf(one: MemberReply, world: World): EnvoySource {
  const source = { bolt: one.bolt, name: boltName(world, one.bolt), version: null };
  if (one.reply?.type === "journal") return { ...source, source: "live", ageMs: 0, why: null };
  return { ...source, source: "missing", ageMs: null, why: whyMissing(one) };
}

const prefixDigits = 10;

function prefixOf(bolt: BoltId): string {
  return bolt.slice(0, prefixDigits);
}

function encodeCursor(positions: ReadonlyMap<string, number>, isForward: boolean): string {
  return [isForward ? "f" : "b", ...[...positions].map(([prefix, seq]) => `${prefix}${seq.toString(36)}`)].join(".");
}

function decodeCursor(cursor: string, isForward: boolean): Map<string, number> | null {
  const [direction, ...items] = cursor.split(".");
  if (direction !== (isForward ? "f" : "b") || !items.every((item) => /^[\da-f]{10}[\da-z]{1,10}$/u.test(item)))
    return null;
  return new Map(items.map((item) => [item.slice(0, prefixDigits), Number.parseInt(item.slice(prefixDigits), 36)]));
}
