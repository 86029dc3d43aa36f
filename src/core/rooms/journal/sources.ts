/**
 * Finds where each journal can be read, for a listing or a verification. The bolts are first asked what they witness
 * and keep. A bolt that answers is read itself; for any other, the longest shelf that some keeper has is read instead.
 * Each server is then asked for its sources one after the other.
 */
import { required } from "../../kernel/assert.ts";
import { compareText, append } from "../../kernel/collections.ts";
import type { BoltId } from "../../kernel/id.ts";
import type { JournalQuery, Testimony, JournalCopy, Shelf } from "../../protocol/journal.ts";
import type { PeerRequest } from "../../protocol/peer.ts";
import type { CallId, World } from "../context.ts";
import { whyMissing, type MemberReply } from "../gather.ts";
import { isMemberKey } from "../keepers.ts";
import { notKept } from "./keeping.ts";
import { ownEntries, rangeOf, shelfById } from "./shelves.ts";
import {
  boltName,
  type JournalContext,
  type JournalState,
  type Listing,
  type Source,
  type Survey,
  type Verification,
} from "./state.ts";

/** The servers that may have these journals. Any member may have been a keeper, and superseded entries stay there. */
export function serversFor(bolts: readonly BoltId[], world: World): BoltId[] {
  const members = world.roster.view().members.map(({ id }) => id);
  const [bolt] = bolts;
  if (bolt === undefined || world.phase === "left" || world.phase === "removed")
    return bolts.filter((one) => isMemberKey(one, world));
  if (bolts.length > 1 || (bolt !== world.self && !isMemberKey(bolt, world))) return members;
  // A keeper that is away is not waited for.
  return [bolt, ...members.filter((other) => other !== bolt && world.links.has(other))];
}

export function surveyOf(replies: readonly MemberReply[]): Survey {
  const shelves = new Map<BoltId, Source[]>();
  const testimonies = new Map<BoltId, (Testimony & { by: BoltId })[]>();
  // The order of the keys decides between equal shelves, so that every page of a listing chooses the same.
  for (const { bolt: by, reply } of replies.toSorted((a, b) => compareText(a.bolt, b.bolt))) {
    if (reply?.type !== "testimonies") continue;
    for (const shelf of reply.shelves.filter(({ bolt }) => bolt !== by))
      append(shelves, shelf.bolt, { bolt: shelf.bolt, server: by, shelf });
    for (const one of reply.testimonies.filter(({ bolt }) => bolt !== by))
      append(testimonies, one.bolt, { ...one, by });
  }
  return { replies: new Map(replies.map((one) => [one.bolt, one])), shelves, testimonies };
}

/** The journal at its own bolt; null if that has not answered, or was not asked because it is no member. */
export function liveSource(bolt: BoltId, { replies }: Survey): Source | null {
  return (replies.get(bolt)?.reply ?? null) === null ? null : { bolt, server: bolt, shelf: null };
}

/**
 * The shelves that follow a journal, without those of keepers that missed a restore. Such a shelf may be the longest,
 * but it is older than the shelf of a keeper that has seen more restores.
 */
function ofLatestLife(all: readonly Source[]): Source[] {
  const superseded = all.filter((one) => isSuperseded(one) && one.shelf?.isCompared === true);
  const restoresAt = ({ server }: Source): number => superseded.filter((one) => one.server === server).length;
  const timeOf = ({ shelf }: Source): number => shelf?.asOfMs ?? 0;
  const following = all.filter((one) => !isSuperseded(one));
  return following.filter(
    (one) => !following.some((other) => timeOf(other) > timeOf(one) && restoresAt(other) > restoresAt(one)),
  );
}

/** The shelf that follows the journal furthest. */
export function keptSource(bolt: BoltId, { shelves }: Survey): Source | null {
  const following = ofLatestLife(shelves.get(bolt) ?? []);
  const by = (of: (shelf: Shelf) => number, a: Source, b: Source): number =>
    a.shelf === null || b.shelf === null ? 0 : of(b.shelf) - of(a.shelf);
  return following.sort((a, b) => by(({ head }) => head.seq, a, b) || by(({ asOfMs }) => asOfMs, a, b))[0] ?? null;
}

/**
 * The shelves with entries that the journal has lost. They are taken from one keeper, the one with the most, because
 * those of several overlap. Beside a journal that is read itself, a shelf counts only once it has been compared.
 */
export function supersededSources(bolt: BoltId, main: Source | null, { shelves }: Survey): Source[] {
  const all = (shelves.get(bolt) ?? []).filter(({ shelf }) => {
    if (shelf === null || shelf.sharedUpTo === null) return false;
    return main?.shelf === null ? shelf.isCompared : main?.shelf.head.hash !== shelf.head.hash;
  });
  const countAt = ({ server }: Source): number =>
    all.reduce((sum, one) => sum + (one.server === server && one.shelf !== null ? ownEntries(one.shelf) : 0), 0);
  const [best] = all.toSorted((a, b) => countAt(b) - countAt(a));
  return all.filter(({ server }) => server === best?.server);
}

export function isSuperseded({ shelf }: Source): boolean {
  return (shelf?.sharedUpTo ?? null) !== null;
}

/**
 * Says what was read in place of a journal. `source` is null if nothing was. The journal has at least `known` entries,
 * whatever the witnesses say.
 */
export function copyOf(bolt: BoltId, source: Source | null, survey: Survey, world: World, known = 0): JournalCopy {
  const standing = world.roster.view().byId.get(bolt)?.standing.status ?? "orphaned";
  const about = { bolt, name: boltName(world, bolt), standing };
  const witnessed = Math.max(0, known, ...(survey.testimonies.get(bolt) ?? []).map(({ head }) => head.seq));
  const shelf = source?.shelf ?? null;
  if (source === null || shelf === null)
    return { ...about, kept: null, isSuperseded: false, missing: [{ from: 1, to: witnessed || null }] };
  const to = shelf.head.seq;
  const kept = { by: boltName(world, source.server), from: rangeOf(shelf).from, to, asOfMs: shelf.asOfMs };
  if (isSuperseded(source)) return { ...about, kept, isSuperseded: true, missing: [] };
  const ranges = [
    { from: 1, to: shelf.from - 1 },
    { from: to + 1, to: witnessed },
  ];
  return { ...about, kept, isSuperseded: false, missing: ranges.filter((range) => range.from <= range.to) };
}

type Reading = Listing | Verification;

/** Asks each server for the first page of its first source. */
export function readSources(
  state: JournalState,
  call: CallId,
  reading: Reading,
  queryOf: (source: Source) => JournalQuery,
  ctx: JournalContext,
): void {
  const request = (server: BoltId): PeerRequest => {
    const source = required(reading.unread.get(server)?.[0], "a server is asked for no journal");
    return requestFor(source, queryOf(source));
  };
  const kind = reading.type === "list" ? "journal" : "chains";
  const own = ctx.world.self === null ? undefined : reading.unread.get(ctx.world.self)?.[0];
  if (ctx.gather(call, { kind, bolts: [...reading.unread.keys()], request }, reading) && own !== undefined)
    askSource(state, call, own, queryOf(own), ctx);
}

export function byServer(sources: readonly Source[]): Map<BoltId, Source[]> {
  const servers = new Map<BoltId, Source[]>();
  for (const source of sources) append(servers, source.server, source);
  return servers;
}

/** Asks for a further page within a reading that is under way. */
export function askSource(
  { shelves }: JournalState,
  call: CallId,
  source: Source,
  query: JournalQuery,
  ctx: JournalContext,
): void {
  const { server, shelf } = source;
  if (server !== ctx.world.self) return ctx.askAgain(call, server, requestFor(source, query));
  if (shelf === null) return ctx.load(query, { type: "own", call, shelf: null });
  ctx.load({ ...query, shelf: rangeOf(shelfById(shelves, shelf.id) ?? shelf) }, { type: "own", call, shelf: shelf.id });
}

function requestFor({ shelf }: Source, query: JournalQuery): PeerRequest {
  return shelf === null ? query : { type: "kept-entries", shelf: shelf.id, query };
}

/** Reads a page of a shelf for another bolt. */
export function readShelf(
  { shelves }: JournalState,
  call: CallId,
  { shelf: id, query }: Extract<PeerRequest, { type: "kept-entries" }>,
  ctx: JournalContext,
): void {
  const shelf = shelfById(shelves, id);
  if (shelf === undefined) return ctx.refuse(call, notKept);
  ctx.load({ ...query, shelf: rangeOf(shelf) }, { type: "peer", call, shelf: id });
}

/** The source that a server's reply belongs to. */
export function sourceAt({ unread }: Reading, server: BoltId): Source {
  return required(unread.get(server)?.[0], "a page came of no journal");
}

/** Goes on with the next source of this server; false if it has no more. */
export function askNextSource(
  state: JournalState,
  call: CallId,
  { unread }: Reading,
  { bolt: server, reply }: MemberReply,
  queryOf: (source: Source) => JournalQuery,
  ctx: JournalContext,
): boolean {
  const [, ...others] = unread.get(server) ?? [];
  unread.set(server, others);
  const [next] = others;
  if (next === undefined || reply === null) return false;
  askSource(state, call, next, queryOf(next), ctx);
  return true;
}

/** Why a member's own journal was not read. */
export function whySilent(bolt: BoltId, { replies }: Survey): string {
  return whyMissing(replies.get(bolt) ?? { bolt, reply: null, failure: "unreachable" });
}
