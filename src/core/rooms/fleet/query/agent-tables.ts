/**
 * Keeps a copy of every other bolt's agent table (FT-111), and serves the tables held here. A change of a table raises
 * the version of its author's fleet, so a beacon announces it. After each pull of rows, the tables that are behind their
 * replicas are asked of one peer, and of three more at most. Any bolt relays any table that it holds whole.
 *
 * Tables are not signed. They are only shown, and decide nothing.
 */
import { entriesWithin } from "../../../fleet-model/agent-table-codec.ts";
import {
  begunAnew,
  completed,
  entriesAbove,
  entryKeyOf,
  keepingOnly,
  noAgents,
  withEntries,
} from "../../../fleet-model/agent-table.ts";
import type { BoltId } from "../../../kernel/id.ts";
import { fleetLimits, type TablePart, type TableRequest } from "../../../protocol/fleet.ts";
import { limitOf } from "../../../protocol/tiny-limits.ts";
import type { CallId, CallOutcome, World } from "../../context.ts";
import { queryLimits, type HeldTable, type QueryContext, type QueryRoom, type TablePull } from "./state.ts";
import { invariant } from "../../../kernel/assert.ts";

/** Peers asked in one interval. */
const peersMax = 4;
/** Calls to one peer: enough for two million entries. */
const callsMax = 2_048;
/** Tables in one request, which has to fit a message. */
const requestsMax = 512;
/** For how many intervals others are asked for the table of a bolt that is not linked. */
const roundsMax = 8;
/** Entries without a row that a relayed table may have beyond a quarter of its fleet. */
const relayedSurplusMax = 256;
/** The bytes of a part besides its entries, and the least in which an entry fits. */
const partBytes = 48;
const leastBytes = 2_048;

/** Whether the table has all changes up to the version of the replica of that fleet. */
export function isTableCurrent({ tables, replicas }: QueryRoom, author: BoltId): boolean {
  const held = tables.get(author);
  const wanted = replicas.get(author)?.history.version;
  return held?.incarnation === wanted?.incarnation && (held?.version ?? -1) >= (wanted?.version ?? 0);
}

/** The request for a table; null if it is current. */
export function tableRequestFor(room: QueryRoom, author: BoltId): TableRequest | null {
  const fleet = room.replicas.get(author)?.history;
  if (fleet === undefined || fleet.tree.size === 0 || isTableCurrent(room, author)) return null;
  const { incarnation } = fleet.version;
  const held = room.tables.get(author);
  return { author, incarnation, above: held?.incarnation === incarnation ? held.table.serial : 0 };
}

/** Starts to fetch the tables that are behind. `peer` has just given rows, so it probably has their tables too. */
export function pullTables(room: QueryRoom, peer: BoltId | undefined, ctx: QueryContext): void {
  const { replicas, tables, tableRounds } = room;
  if (room.tablePull !== null) return;
  for (const known of [tables, tableRounds])
    for (const author of known.keys()) if (!replicas.has(author)) known.delete(author);
  askNextPeer(room, [], peer, ctx);
}

function askNextPeer(room: QueryRoom, asked: readonly BoltId[], first: BoltId | undefined, ctx: QueryContext): void {
  const { links, self } = ctx.world;
  room.tablePull = null;
  const requests: TableRequest[] = [];
  for (const author of room.replicas.keys()) {
    const isSought = author !== self && (links.has(author) || roundsOf(room, author).rounds < roundsMax);
    const request = isSought && requests.length < requestsMax ? tableRequestFor(room, author) : null;
    if (request !== null) requests.push(request);
  }
  if (requests.length === 0) return;
  const mayAsk = (bolt: BoltId): boolean => links.has(bolt) && !asked.includes(bolt);
  const authors = requests.map(({ author }) => author).filter(mayAsk);
  const others = (): BoltId[] => ctx.world.roster.view().members.flatMap(({ id }) => (mayAsk(id) ? id : []));
  const peer = first !== undefined && mayAsk(first) ? first : ctx.random.pick(authors.length > 0 ? authors : others());
  if (peer !== undefined && asked.length < peersMax)
    return call(room, { peer, asked: [...asked, peer], requests, calls: 1 }, ctx);
  for (const { author } of asked.length === 0 ? [] : requests) {
    const { version, rounds } = roundsOf(room, author);
    room.tableRounds.set(author, { version, rounds: rounds + 1 });
  }
}

function roundsOf({ tableRounds, replicas }: QueryRoom, author: BoltId): { version: number; rounds: number } {
  const version = replicas.get(author)?.history.version.version ?? 0;
  const before = tableRounds.get(author);
  return { version, rounds: before?.version === version ? before.rounds : 0 };
}

function call(room: QueryRoom, pull: TablePull, ctx: QueryContext): void {
  room.tablePull = pull;
  ctx.transfer(pull.peer, { type: "agent-tables", requests: pull.requests }, { type: "tables" });
}

/** Takes a reply, and asks the same peer for what did not fit, or the next peer for what this one lacks. */
export function onTablesPulled(room: QueryRoom, outcome: CallOutcome, ctx: QueryContext): void {
  const pull = room.tablePull;
  if (pull === null) return;
  const requests = takeTables(room, pull.peer, pull.requests, outcome);
  if (requests.length === 0 || pull.calls === callsMax) return askNextPeer(room, pull.asked, undefined, ctx);
  call(room, { ...pull, requests, calls: pull.calls + 1 }, ctx);
}

/** Takes the outcome of these requests, and returns those that the peer has more to say about. */
export function takeTables(
  room: QueryRoom,
  peer: BoltId,
  requests: readonly TableRequest[],
  outcome: CallOutcome,
): readonly TableRequest[] {
  const reply = outcome.ok ? outcome.reply : null;
  if (reply?.type !== "agent-tables" || reply.parts.length === 0) return [];
  return requests.flatMap((request, at) => {
    const part = reply.parts[at];
    const goesOn = part === undefined || (takePart(room, peer, request, part) && part.version === null);
    return (goesOn ? tableRequestFor(room, request.author) : null) ?? [];
  });
}

/**
 * Applies `part`, which has the changes after `above` up to `serial`. Returns false, and changes nothing, if it is of
 * no use. `before` is the table held of this incarnation, and a part must join it without a gap:
 *
 *   above                          from         the table
 *   `before.serial`                any peer     is continued, or begun if that is 0
 *   0, below `before.serial`       `author`     is begun anew
 *   anything else                               stays as it is
 */
function takePart(room: QueryRoom, peer: BoltId, { author, incarnation }: TableRequest, part: TablePart): boolean {
  const { above, entries, serial } = part;
  const fleet = room.replicas.get(author)?.history;
  // Serials compare only within an incarnation, which may have changed since the request. Or the peer holds no table.
  if (fleet?.version.incarnation !== incarnation || (part.version === null && entries.length === 0)) return false;
  const held = room.tables.get(author);
  const before = held?.incarnation === incarnation && held.table.serial > 0 ? held.table : noAgents;
  // Only the author may have a table begun anew, which mends one that a relay has spoiled.
  if (above !== before.serial && (above > 0 || peer !== author)) return false;
  // `withEntries` relies on `above < entry.serial <= serial`. The peer chose these numbers, so this is no assertion.
  if ((entries[0]?.serial ?? Infinity) <= above || (entries.at(-1)?.serial ?? above) > serial) return false;
  // While more pages are to come, the old facts stay known. `completed` drops those that no page has renewed.
  const carriedOver = part.version === null && held !== undefined ? held.table : noAgents;
  let table = withEntries(above === 0 ? begunAnew(carriedOver) : before, entries, serial);
  if (part.version !== null && held?.version === null) table = completed(table);
  // Nothing announces that an entry is gone. Finding such entries reads the whole fleet, so a quarter more may stay.
  const surplus = table.byKey.length - 1.25 * fleet.tree.size;
  // A relay's table may be ahead of the version that it names, so its latest entries may be for rows still to come.
  const mayDrop = peer === author ? surplus > 0 : surplus > relayedSurplusMax && typeof held?.version === "number";
  // Only at the same version does a missing row in `fleet.tree` mean that the envoy has gone.
  if (part.version === fleet.version.version && mayDrop) {
    const served = new Set(Array.from(fleet.tree.rows(), ({ envoy }) => entryKeyOf(envoy)));
    if (peer !== author) for (const { key } of entries) served.add(key);
    table = keepingOnly(table, (key) => served.has(key));
  }
  // The next request asks for what is above `table.serial`. Any other value would skip entries or repeat the page.
  invariant(table.serial === serial, "an agent table does not end where its last part does");
  // A version that no beacon has shown yet is not believed.
  const version = part.version === null ? null : Math.min(part.version, fleet.version.version);
  room.tables.set(author, { incarnation, version, table });
  if (isTableCurrent(room, author)) room.tableRounds.delete(author);
  return true;
}

const nothing: TablePart = { above: 0, serial: 0, version: null, entries: [] };

/** Answers with parts in the order of the requests, as many as fit and at least one. */
export function answerTables(room: QueryRoom, id: CallId, requests: readonly TableRequest[], ctx: QueryContext): void {
  const parts: TablePart[] = [];
  let bytes = Math.max(leastBytes, limitOf(ctx.world.config, "fleet-page", fleetLimits.pageBytes));
  let budget = queryLimits.budget;
  for (const request of requests) {
    if (bytes < leastBytes || budget <= 0) break;
    const isOwn = request.author === ctx.world.self;
    const held = isOwn ? ownTableOf(room, ctx.world) : room.tables.get(request.author);
    bytes -= partBytes;
    if (
      held?.incarnation !== request.incarnation ||
      held.version === null ||
      (!isOwn && held.table.serial < request.above)
    ) {
      parts.push(nothing);
      continue;
    }
    const above = request.above > held.table.serial ? 0 : request.above;
    const found = entriesAbove(held.table, above);
    const page = entriesWithin(found.entries, bytes);
    const isLast = page.entries.length === found.entries.length;
    const serial = isLast ? held.table.serial : (page.entries.at(-1)?.serial ?? above);
    parts.push({ above, serial, version: isLast ? held.version : null, entries: page.entries });
    bytes -= page.bytes;
    budget -= found.cost;
  }
  ctx.respond(id, { type: "agent-tables", parts });
}

function ownTableOf({ ownFleet }: QueryRoom, world: World): HeldTable {
  const { incarnation, version } = ownFleet.upToDate(world).version;
  return { incarnation, version, table: ownFleet.agents };
}
