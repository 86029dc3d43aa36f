/**
 * Lists the journals of all bolts in pages, merged by time. A cursor holds an entry number for each bolt, so
 * paging returns every entry once and each bolt's entries in order, even if the clocks disagree.
 */
import { compareText } from "../../../kernel/collections.ts";
import { parseBoltId, type BoltId } from "../../../kernel/id.ts";
import type { EnvoySource } from "../../../protocol/envoys.ts";
import { entryOf } from "../../../protocol/journal-chain.ts";
import type {
  EntryReport,
  JournalAnswer,
  JournalEntry,
  JournalListRequest,
  JournalPeerReply,
  JournalQuery,
  JournalRecord,
  JournalCopy,
} from "../../../protocol/journal.ts";
import type { PeerReply } from "../../../protocol/peer.ts";
import type { CallId, World } from "../../context.ts";
import { whyMissing, type MemberReply } from "../../gather.ts";
import { isMemberKey, keepersOf } from "../keepers.ts";
import { isNotKept } from "./keeping.ts";
import { piecesFor, searchOf, sought } from "./search.ts";
import {
  askNextSource,
  byServer,
  copyOf,
  isSuperseded,
  keptSource,
  liveSource,
  readSources,
  serversFor,
  sourceAt,
  supersededSources,
  surveyOf,
  whySilent,
} from "./sources.ts";
import {
  boltName,
  chosenBolts,
  type JournalContext,
  type JournalState,
  type Listing,
  type ListQuestion,
  type Search,
  type Source,
  type Survey,
} from "./state.ts";
import { isGivenUp } from "../../who-counts.ts";

/** The page of one source, and how many of its records are in the answer. */
type Part = Extract<JournalPeerReply, { type: "journal" }> & { readonly source: Source; taken: number };

/** `own` says what this bolt witnesses and keeps. */
export function listEntries(call: CallId, given: JournalListRequest, own: PeerReply, ctx: JournalContext): void {
  const resolved = searchOf(given, ctx.world);
  if (!resolved.ok) return ctx.refuse(call, resolved.refusal);
  const request = resolved.value;
  const { cursor, isForward } = request;
  const positions = cursor === null ? new Map<string, number>() : decodeCursor(cursor, isForward);
  if (positions === null) {
    const message = "This cursor is not valid for this order of entries.";
    const next = "the same request without a cursor";
    return ctx.refuse(call, { code: "CURSOR_INVALID", message, value: cursor?.slice(0, 64) ?? "", next });
  }
  const bolts = chosenBolts(request.bolt, ctx.world);
  if (!bolts.ok) return ctx.refuse(call, bolts.refusal);
  const question = { kind: "journal", bolts: serversFor(bolts.value, ctx.world), own } as const;
  ctx.gather(
    call,
    { ...question, request: { type: "testimonies" } },
    { type: "survey", request, bolts: bolts.value, positions },
  );
}

/** Asks for a page of each journal, once the servers have said what they keep. */
export function readPages(
  state: JournalState,
  call: CallId,
  question: ListQuestion,
  replies: readonly MemberReply[],
  ctx: JournalContext,
): void {
  readSurveyed(state, call, question, surveyOf(replies), ctx);
}

function readSurveyed(
  state: JournalState,
  call: CallId,
  question: ListQuestion,
  survey: Survey,
  ctx: JournalContext,
): void {
  const sources = question.bolts.flatMap((bolt) => {
    const main = liveSource(bolt, survey) ?? keptSource(bolt, survey);
    return [...(main === null ? [] : [main]), ...supersededSources(bolt, main, survey)];
  });
  const listing: Listing = { ...question, type: "list", survey, unread: byServer(sources), pages: [] };
  readSources(state, call, listing, (source) => queryFor(source, listing), ctx);
}

function queryFor(source: Source, { request, positions }: ListQuestion): JournalQuery {
  const { isForward, sinceMs, beforeMs } = request;
  const after = positions.get(prefixOf(source)) ?? null;
  return { type: "journal", isForward, after, sinceMs, beforeMs, ...piecesFor(source.bolt, request) };
}

/** Takes the page of one source; true if its server is asked for another. */
export function takePage(
  state: JournalState,
  call: CallId,
  listing: Listing,
  answered: MemberReply,
  ctx: JournalContext,
): boolean {
  listing.pages.push({ source: sourceAt(listing, answered.bolt), answered });
  return askNextSource(state, call, listing, answered, (source) => queryFor(source, listing), ctx);
}

/**
 * Answers once all servers are done. One may have failed after the survey had chosen it. The pages are then read once
 * more, so that keepers stand in for it as for a server that was silent from the beginning (JO-101). The same holds
 * for a replica that has given way since the survey, however often: that takes no timeout, and leaves fewer replicas.
 */
export function onPagesRead(state: JournalState, call: CallId, listing: Listing, ctx: JournalContext): void {
  const { survey, pages, isRepeated } = listing;
  const failed = new Map(pages.flatMap(({ answered }) => (answered.reply === null ? [[answered.bolt, answered]] : [])));
  const dropped = pages.flatMap(({ source, answered }) =>
    source.replica !== null && isNotKept(answered.reply) ? [source] : [],
  );
  const isFinal = failed.size === 0 ? dropped.length === 0 : isRepeated === true;
  if (isFinal || survey.replicas.size === 0) return answerList(call, listing, ctx);
  const remaining = surveyOf(
    [...survey.replies.values()].map((one) => failed.get(one.bolt) ?? withoutReplicas(one, dropped)),
  );
  readSurveyed(
    state,
    call,
    failed.size > 0 ? { ...listing, isRepeated: true } : listing,
    { ...remaining, testimonies: survey.testimonies },
    ctx,
  );
}

function withoutReplicas(answered: MemberReply, dropped: readonly Source[]): MemberReply {
  const { bolt, reply } = answered;
  if (reply?.type !== "testimonies") return answered;
  const replicas = reply.shelves.filter(
    ({ id }) => !dropped.some(({ server, replica }) => server === bolt && replica?.id === id),
  );
  return { ...answered, reply: { ...reply, shelves: replicas } };
}

/**
 * Merges the pages into the answer, with two cursors: `next` continues this listing, and `follow` reads forward, for a
 * caller that waits for new entries.
 */
function answerList(call: CallId, listing: Listing, ctx: JournalContext): void {
  const { world } = ctx;
  const { isForward } = listing.request;
  const byName = (a: BoltId, b: BoltId): number =>
    compareText(boltName(world, a), boltName(world, b)) || compareText(a, b);
  const parts = listing.pages
    .toSorted((a, b) => byName(a.source.bolt, b.source.bolt) || compareText(prefixOf(a.source), prefixOf(b.source)))
    .flatMap(({ source, answered: { reply } }) => (reply?.type === "journal" ? [{ ...reply, source, taken: 0 }] : []));
  const entries = merge(parts, listing.request, world);
  const positions = new Map(listing.positions);
  for (const part of parts) {
    const start = positions.get(prefixOf(part.source)) ?? (isForward ? 0 : part.head.seq + 1);
    // A replica may end before the entries that its bolt itself has given for an earlier page.
    const end = isForward ? Math.max(part.head.seq, part.source.replica === null ? 0 : start) : 0;
    positions.set(prefixOf(part.source), hasMore(part) ? (part.records[part.taken - 1]?.seq ?? start) : end);
  }
  const heads = new Map(parts.map(({ source, head }) => [prefixOf(source), head.seq]));
  ctx.respond(call, {
    type: "journal-entries",
    entries,
    next: parts.some(hasMore) ? encodeCursor(positions, isForward) : null,
    follow: encodeCursor(isForward ? positions : heads, true),
    ...basisOf(listing, listing.bolts.toSorted(byName), parts, world),
  });
}

type Basis = Pick<Extract<JournalAnswer, { type: "journal-entries" }>, "complete" | "bolts" | "withoutJournal"> & {
  readonly copies: readonly JournalCopy[];
};

/** What the answer rests on. A replica is enough only for a bolt that counts as dead: another may have more. */
function basisOf(listing: Listing, chosen: readonly BoltId[], parts: readonly Part[], world: World): Basis {
  const { survey, pages, unread } = listing;
  const own = new Map(
    pages.flatMap(({ source, answered }) => (source.replica === null ? [[source.bolt, answered]] : [])),
  );
  const replicas = parts.flatMap(({ source }) => (source.replica === null ? [] : [source]));
  const keptOf = (bolt: BoltId): Source | null =>
    replicas.find((one) => one.bolt === bolt && !isSuperseded(one)) ?? null;
  const isPresent = (bolt: BoltId): boolean => bolt === world.self || isMemberKey(bolt, world);
  const bolts = chosen.filter(isPresent).map((bolt) => {
    const answered = own.get(bolt);
    const why = answered === undefined ? whySilent(bolt, survey) : whyMissing(answered);
    return sourceOf(bolt, answered?.reply?.type === "journal" ? null : why, keptOf(bolt), world);
  });
  const former = chosen.filter((bolt) => !isPresent(bolt));
  const isSilent = (keeper: BoltId): boolean => survey.replies.get(keeper)?.reply === null && !isGivenUp(keeper, world);
  const lacksReplica =
    [...unread.values()].some((sources) => sources.length > 0) ||
    pages.some(({ source, answered }) => source.replica !== null && answered.reply?.type !== "journal") ||
    former.some((bolt) => keepersOf(bolt, world).some(isSilent));
  const copies = [
    ...former.filter((bolt) => keptOf(bolt) === null).map((bolt) => copyOf(bolt, null, survey, world)),
    ...replicas.map((source) => copyOf(source.bolt, source, survey, world, lastUnlisted(source, listing))),
  ];
  return {
    complete:
      !lacksReplica &&
      bolts.every(({ bolt, source }) => source === "live" || (source === "cache" && isGivenUp(bolt, world))),
    bolts,
    withoutJournal: [],
    copies,
  };
}

/** The newest entry that an earlier page has left for this one, perhaps from a longer source; 0 if none is known. */
function lastUnlisted(source: Source, { request, positions }: ListQuestion): number {
  return request.isForward ? 0 : (positions.get(prefixOf(source)) ?? 1) - 1;
}

function hasMore({ records, taken, more }: Part): boolean {
  return taken < records.length || (more && records.length > 0);
}

/**
 * Merges the pages by time. Stops when the page of a bolt with more entries runs out: its next entry may come first.
 */
function merge(parts: readonly Part[], request: Search, world: World): EntryReport[] {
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
    const entry = sought(reportOf(first.record, first.part.source, world), request, world);
    if (entry !== null) entries.push(entry);
  }
  return entries;
}

/** What is shown in place of an entry that cannot be read. */
export const damaged: Omit<JournalEntry, "seq" | "wallMs"> = {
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

function reportOf(record: JournalRecord, source: Source, world: World): EntryReport {
  const { bolt } = source;
  const entry = entryOf(record) ?? damaged;
  const named = (key: string | null): string | null => {
    const id = key === null ? undefined : parseBoltId(key);
    return id === undefined ? null : boltName(world, id);
  };
  const names = { boltName: boltName(world, bolt), viaName: named(entry.via), aboutName: named(entry.about) };
  const report = { ...entry, ...record, bolt, ...names };
  return isSuperseded(source) ? { ...report, superseded: true } : report;
}

/** `why` is null if the bolt has given its page itself. */
function sourceOf(bolt: BoltId, why: string | null, kept: Source | null, world: World): EnvoySource {
  const about = { bolt, name: boltName(world, bolt), version: null, why };
  if (why === null) return { ...about, source: "live", ageMs: 0 };
  const asOfMs = kept?.replica?.asOfMs;
  if (asOfMs === undefined) return { ...about, source: "missing", ageMs: null };
  return { ...about, source: "cache", ageMs: Math.max(0, Math.floor(world.wallMs - asOfMs)) };
}

const prefixDigits = 10;

function prefixOf(source: Source): string {
  return (isSuperseded(source) ? (source.replica?.head.hash ?? "") : source.bolt).slice(0, prefixDigits);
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
