/**
 * Finds where each journal can be read, for a listing or a verification. The bolts are first asked what they witness
 * and keep. A bolt that answers is read itself; for any other, the longest replica that some keeper has is read
 * instead. Each server is then asked for its sources one after the other.
 */
import { required } from "../../../kernel/assert.ts";
import { compareText, append } from "../../../kernel/collections.ts";
import type { BoltId } from "../../../kernel/id.ts";
import type { JournalQuery, Testimony, JournalCopy, JournalReplica } from "../../../protocol/journal.ts";
import type { PeerRequest } from "../../../protocol/peer.ts";
import type { CallId, World } from "../../context.ts";
import { whyMissing, type MemberReply } from "../../gather.ts";
import { isMemberKey } from "../keepers.ts";
import { notKept } from "./keeping.ts";
import { ownEntries, rangeOf, replicaById } from "./replicas.ts";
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
  const replicas = new Map<BoltId, Source[]>();
  const testimonies = new Map<BoltId, (Testimony & { by: BoltId })[]>();
  // The order of the keys decides between equal replicas, so that every page of a listing chooses the same.
  for (const { bolt: by, reply } of replies.toSorted((a, b) => compareText(a.bolt, b.bolt))) {
    if (reply?.type !== "testimonies") continue;
    for (const replica of reply.shelves.filter(({ bolt }) => bolt !== by))
      append(replicas, replica.bolt, { bolt: replica.bolt, server: by, replica });
    for (const one of reply.testimonies.filter(({ bolt }) => bolt !== by))
      append(testimonies, one.bolt, { ...one, by });
  }
  return { replies: new Map(replies.map((one) => [one.bolt, one])), replicas, testimonies };
}

/** The journal at its own bolt; null if that has not answered, or was not asked because it is no member. */
export function liveSource(bolt: BoltId, { replies }: Survey): Source | null {
  return (replies.get(bolt)?.reply ?? null) === null ? null : { bolt, server: bolt, replica: null };
}

/**
 * The replicas that follow a journal, without those of keepers that missed a restore. Such a replica may be the
 * longest, but it is older than the replica of a keeper that has seen more restores.
 */
function ofLatestLife(all: readonly Source[]): Source[] {
  const superseded = all.filter((one) => isSuperseded(one) && one.replica?.isCompared === true);
  const restoresAt = ({ server }: Source): number => superseded.filter((one) => one.server === server).length;
  const timeOf = ({ replica }: Source): number => replica?.asOfMs ?? 0;
  const following = all.filter((one) => !isSuperseded(one));
  return following.filter(
    (one) => !following.some((other) => timeOf(other) > timeOf(one) && restoresAt(other) > restoresAt(one)),
  );
}

/** The replica that follows the journal furthest. */
export function keptSource(bolt: BoltId, { replicas }: Survey): Source | null {
  const following = ofLatestLife(replicas.get(bolt) ?? []);
  const by = (of: (replica: JournalReplica) => number, a: Source, b: Source): number =>
    a.replica === null || b.replica === null ? 0 : of(b.replica) - of(a.replica);
  return following.sort((a, b) => by(({ head }) => head.seq, a, b) || by(({ asOfMs }) => asOfMs, a, b))[0] ?? null;
}

/**
 * The replicas with entries that the journal has lost. They are taken from one keeper, the one with the most, because
 * those of several overlap. Beside a journal that is read itself, a replica counts only once it has been compared.
 */
export function supersededSources(bolt: BoltId, main: Source | null, { replicas }: Survey): Source[] {
  const all = (replicas.get(bolt) ?? []).filter(({ replica }) => {
    if (replica === null || replica.sharedUpTo === null) return false;
    return main?.replica === null ? replica.isCompared : main?.replica.head.hash !== replica.head.hash;
  });
  const countAt = ({ server }: Source): number =>
    all.reduce((sum, one) => sum + (one.server === server && one.replica !== null ? ownEntries(one.replica) : 0), 0);
  const [best] = all.toSorted((a, b) => countAt(b) - countAt(a));
  return all.filter(({ server }) => server === best?.server);
}

export function isSuperseded({ replica }: Source): boolean {
  return (replica?.sharedUpTo ?? null) !== null;
}

/**
 * Says what was read in place of a journal. `source` is null if nothing was. The journal has at least `known` entries,
 * whatever the witnesses say.
 */
export function copyOf(bolt: BoltId, source: Source | null, survey: Survey, world: World, known = 0): JournalCopy {
  const standing = world.roster.view().byId.get(bolt)?.standing.status ?? "orphaned";
  const about = { bolt, name: boltName(world, bolt), standing };
  const witnessed = Math.max(0, known, ...(survey.testimonies.get(bolt) ?? []).map(({ head }) => head.seq));
  const replica = source?.replica ?? null;
  if (source === null || replica === null)
    return { ...about, kept: null, isSuperseded: false, missing: [{ from: 1, to: witnessed || null }] };
  const to = replica.head.seq;
  const kept = { by: boltName(world, source.server), from: rangeOf(replica).from, to, asOfMs: replica.asOfMs };
  if (isSuperseded(source)) return { ...about, kept, isSuperseded: true, missing: [] };
  const ranges = [
    { from: 1, to: replica.from - 1 },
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
  { replicas }: JournalState,
  call: CallId,
  source: Source,
  query: JournalQuery,
  ctx: JournalContext,
): void {
  const { server, replica } = source;
  if (server !== ctx.world.self) return ctx.askAgain(call, server, requestFor(source, query));
  if (replica === null) return ctx.load(query, { type: "own", call, replica: null });
  ctx.load(
    { ...query, shelf: rangeOf(replicaById(replicas, replica.id) ?? replica) },
    { type: "own", call, replica: replica.id },
  );
}

function requestFor({ replica }: Source, query: JournalQuery): PeerRequest {
  return replica === null ? query : { type: "kept-entries", shelf: replica.id, query };
}

/** Reads a page of a replica for another bolt. */
export function readReplica(
  { replicas }: JournalState,
  call: CallId,
  { shelf: id, query }: Extract<PeerRequest, { type: "kept-entries" }>,
  ctx: JournalContext,
): void {
  const replica = replicaById(replicas, id);
  if (replica === undefined) return ctx.refuse(call, notKept);
  ctx.load({ ...query, shelf: rangeOf(replica) }, { type: "peer", call, replica: id });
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
