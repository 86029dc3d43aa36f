/**
 * Keeps the replicas of other bolts' fleets up to date (anti-entropy). Once per interval this bolt pulls all fleets
 * that differ from one peer, since any bolt can relay any fleet. While some still differ it asks another peer, four at
 * most (FT-5). A replica that is too old for a list of changes is repaired by chunks: only those whose digests differ
 * are fetched. The result must have the root hash that the fleet's author signed in a beacon, its proof.
 *
 *   idle --interval over, some differ--> requested --changes, page by page--> requested, the next fleets
 *   requested --some too old for changes--> digests of one, page by page --> its missing chunks --> the next of them
 *   nothing left --> another peer, or idle            any --no answer, or rows that miss the root--> another peer
 */
import { extended } from "../../../kernel/collections.ts";
import type { BoltId } from "../../../kernel/id.ts";
import { after, micros, type Micros } from "../../../kernel/time.ts";
import { isMoved, type FleetRow } from "../../../fleet-model/fleet-row.ts";
import { compareFleetVersions, type FleetVersion } from "../../../fleet-model/fleet-history.ts";
import { applyPatch, type RowPatch } from "../../../fleet-model/fleet-patch.ts";
import { Chunk, chunkDigest, FleetTree, rootOf } from "../../../fleet-model/fleet-tree.ts";
import { fleetLimits, type ChunksPart, type FleetPart, type FleetRequest } from "../../../protocol/fleet.ts";
import type { PeerRequest } from "../../../protocol/peer.ts";
import type { CallOutcome } from "../../context.ts";
import {
  replaceReplica,
  applyChanges,
  updateFromBeacons,
  finishRecovery,
  newestBeaconOf,
  proofOf,
  beaconVersion,
  versionZero,
} from "./replicas.ts";
import { pullTables } from "./agent-tables.ts";
import { storeTables } from "./stored-agent-tables.ts";
import { storeReplicas } from "./stored-replicas.ts";
import type { QueryRoom, OutdatedReplica, Pull, QueryContext } from "./state.ts";

/** Peers asked in one interval. */
const peersMax = 4;
/** The most peers that are asked for the last known fleets of bolts that send no beacons. */
const observersMax = 8;
/** Calls in one exchange: enough for 200,000 rows and their digests. */
const callsMax = 2_048;
/** Fleets in one request, which has to fit a message. */
const requestsMax = 512;

/** Starts the regular pulls at a random point of the first interval, or stops them if this bolt is in no spanner. */
export function schedulePulls(room: QueryRoom, isIn: boolean, ctx: QueryContext): void {
  if (!isIn) {
    room.nextPullAt = null;
    room.pull = null;
  } else room.nextPullAt ??= after(ctx.world.now, micros(ctx.random.below(ctx.world.config.tier1Us)));
}

/** Starts a pull when the interval is over. */
export function onPullDue(room: QueryRoom, ctx: QueryContext): void {
  const { now, config } = ctx.world;
  if (room.nextPullAt === null || room.nextPullAt > now) return;
  room.nextPullAt = after(now, jittered(config.tier1Us, ctx));
  // The status counts the own fleet as it was last read, and a server that sends no beacons does not read it otherwise.
  room.ownFleet.upToDate(ctx.world);
  storeTables(room, false, ctx);
  if (room.pull === null) pullFromNextPeer(room, [], ctx);
}

function jittered(span: Micros, ctx: QueryContext): Micros {
  return micros(span * 0.9 + ctx.random.below(Math.max(1, span / 5)));
}

/**
 * Ends the current exchange, stores what it brought, and starts one with another peer if anything is still wanted.
 *
 * Two kinds of fleets are wanted. `behind` are those whose replica differs from the author's beacon; a linked author is
 * the preferred peer. `sought` are those of silent bolts. No beacon tells their newest version, so several peers are
 * each asked once for what they have.
 */
function pullFromNextPeer(room: QueryRoom, askedPeers: readonly BoltId[], ctx: QueryContext): void {
  const { links } = ctx.world;
  room.pull = null;
  finishRecovery(room, ctx);
  const behind = updateFromBeacons(room, ctx);
  storeReplicas(room, ctx);
  const { silent, answered } = room.lastFleets;
  const sought = answered.length < observersMax ? silent : [];
  if (behind.length + sought.length === 0 || askedPeers.length >= peersMax)
    return pullTables(room, askedPeers.at(-1), ctx);
  const mayAsk = (bolt: BoltId): boolean =>
    links.has(bolt) && !askedPeers.includes(bolt) && (behind.length > 0 || !answered.includes(bolt));
  const authors = behind.filter(mayAsk);
  const members = ctx.world.roster.view().members.map(({ id }) => id);
  const peer = ctx.random.pick(authors.length > 0 ? authors : members.filter(mayAsk));
  if (peer === undefined) return pullTables(room, askedPeers.at(-1), ctx);
  const wanted = answered.includes(peer) ? behind : [...behind, ...sought];
  const requests = wanted.slice(0, requestsMax).map((author) => fleetRequestFor(room, author, ctx));
  const pull: Pull = {
    number: room.nextPull++,
    peer,
    askedPeers: [...askedPeers, peer],
    requests,
    outdated: [],
    calls: 0,
    partial: null,
    transfer: null,
  };
  room.pull = pull;
  call(room, pull, { type: "fleet", requests }, ctx);
}

/**
 * The request for one fleet. If there is no beacon of the author, it names a version that nobody has, so that the peer
 * sends the newest one it can prove. So does a restored bolt for its own fleet, of which a refresh may have given the
 * peer a later version than its last heartbeat.
 */
function fleetRequestFor(room: QueryRoom, author: BoltId, ctx: QueryContext): FleetRequest {
  const beacon = author === ctx.world.self ? null : newestBeaconOf(room, author, ctx.world);
  const held = room.replicas.get(author)?.history.version ?? null;
  return { author, held, requested: beacon === null ? versionZero : beaconVersion(beacon), after: null };
}

function call(room: QueryRoom, pull: Pull, request: PeerRequest, ctx: QueryContext): void {
  if (++pull.calls > callsMax) return pullFromNextPeer(room, pull.askedPeers, ctx);
  ctx.transfer(pull.peer, request, { type: "pull", pull: pull.number });
}

/** Takes the outcome of a call in an exchange. */
export function onPulled(room: QueryRoom, outcome: CallOutcome, number: number, ctx: QueryContext): void {
  const { pull } = room;
  if (pull?.number !== number) return;
  if (outcome.ok && outcome.reply.type === "fleet" && pull.transfer === null) {
    return onParts(room, pull, outcome.reply.parts, ctx);
  }
  if (outcome.ok && outcome.reply.type === "chunks" && pull.transfer !== null) {
    return onChunks(room, pull, outcome.reply.part, ctx);
  }
  // The peer has dropped the requested version. The other fleets of this exchange can still be fetched.
  if (pull.transfer !== null && outcome.ok) return fetchNextOutdated(room, pull, ctx);
  pullFromNextPeer(room, pull.askedPeers, ctx);
}

/**
 * Handles a reply, whose parts answer the open requests in order. A part that continues on a further page ends the
 * reply. The requests that are still open are then sent again.
 */
function onParts(room: QueryRoom, pull: Pull, parts: readonly FleetPart[], ctx: QueryContext): void {
  if (parts.length === 0) return pullFromNextPeer(room, pull.askedPeers, ctx);
  for (const part of parts) {
    const [request] = pull.requests;
    if (request === undefined) return pullFromNextPeer(room, pull.askedPeers, ctx);
    if (part.type === "changes" && part.next !== null) {
      if (!keepPage(room, pull, request, part)) return pullFromNextPeer(room, pull.askedPeers, ctx);
      pull.requests = [
        { ...request, requested: partVersion(request, part), after: part.next },
        ...pull.requests.slice(1),
      ];
      break;
    }
    pull.requests = pull.requests.slice(1);
    onPart(room, pull, request, part, ctx);
  }
  if (pull.requests.length > 0) return call(room, pull, { type: "fleet", requests: pull.requests }, ctx);
  fetchNextOutdated(room, pull, ctx);
}

type AvailablePart = Exclude<FleetPart, { type: "none" }>;

/** The version that a part is at. */
function partVersion({ requested }: FleetRequest, { proof }: AvailablePart): FleetVersion {
  return proof === null ? requested : beaconVersion(proof);
}

/** Adds a page of changes; false when it is of another version than the pages before. */
function keepPage(
  room: QueryRoom,
  pull: Pull,
  request: FleetRequest,
  part: Extract<AvailablePart, { type: "changes" }>,
): boolean {
  const { author } = request;
  const version = partVersion(request, part);
  const before = pull.partial ?? { author, version, proof: part.proof, rows: [], removed: [] };
  if (before.author !== author || compareFleetVersions(before.version, version) !== 0) return false;
  const rows = before.rows.concat(part.rows, patchedRows(room, request, part.patches));
  pull.partial = { ...before, rows, removed: before.removed.concat(part.removed) };
  return true;
}

/** Applies patches to the replica's rows. A patch without a row is skipped; the check of the root hash then fails. */
export function patchedRows(room: QueryRoom, { author, held }: FleetRequest, patches: readonly RowPatch[]): FleetRow[] {
  const tree = held === null || patches.length === 0 ? null : room.replicas.get(author)?.history.treeAt(held);
  return tree ? patches.map((patch) => applyPatch(tree, patch)).filter((row) => row !== null) : [];
}

/** Handles the last or only page for one fleet: applies the changes, or queues the fleet to be fetched by chunks. */
function onPart(room: QueryRoom, pull: Pull, request: FleetRequest, part: FleetPart, ctx: QueryContext): void {
  const { world } = ctx;
  if (part.type === "none") {
    pull.partial = null;
    return;
  }
  const { author } = request;
  const version = partVersion(request, part);
  const { movedOn } = room.lastFleets;
  if (author === world.self && world.ownIncarnations.has(version.incarnation) && !movedOn.includes(pull.peer))
    room.lastFleets.movedOn = [...movedOn, pull.peer];
  // Only the first page comes with the proof.
  const proof = proofOf(room, author, version, part.proof ?? pull.partial?.proof ?? null, world);
  const held = room.replicas.get(author);
  const isNewer = held === undefined || compareFleetVersions(version, held.history.version) > 0;
  if (part.type === "changes") {
    const isWhole = keepPage(room, pull, request, part);
    const received = pull.partial;
    pull.partial = null;
    if (!isWhole || received === null || proof === null || !isNewer) return;
    if (applyChanges(room, author, received, proof, world))
      return reportServedElsewhere(room, author, received.rows, ctx);
  }
  // Fetch by chunks also if the changes led to a wrong root: the replica may differ from what the peer assumed.
  if (proof !== null && isNewer) pull.outdated = [...pull.outdated, { author, version, proof }];
}

/**
 * Reports what received rows say about this bolt's envoys: that another bolt serves them, as after a restore from an
 * old disk (PL-18), or that they were renamed.
 */
export function reportServedElsewhere(
  room: QueryRoom,
  owner: BoltId,
  rows: readonly FleetRow[],
  ctx: QueryContext,
): void {
  const isOurs = (row: FleetRow): boolean =>
    isMoved(row) && room.ownFleet.servesBelow(row, { fence: row.fence, generation: row.generation, owner });
  const taken = rows.filter(isOurs).map(({ envoy }) => envoy);
  if (taken.length > 0) ctx.emit({ type: "served-elsewhere", at: { bolt: owner, envoys: taken } });
  const envoys = rows
    .filter((row) => isMoved(row) && room.ownFleet.knowsOtherName(row))
    .map(({ envoy, hostname, fence, generation }) => ({ envoy, hostname, placement: { fence, generation, owner } }));
  if (envoys.length > 0) ctx.emit({ type: "renamed", envoys });
}

/** Fetches the next fleet by chunks, or ends the exchange. */
function fetchNextOutdated(room: QueryRoom, pull: Pull, ctx: QueryContext): void {
  const [next, ...others] = pull.outdated;
  pull.transfer = null;
  if (next === undefined) {
    const { silent, answered } = room.lastFleets;
    if (silent.length > 0 && !answered.includes(pull.peer)) room.lastFleets.answered = [...answered, pull.peer];
    return pullFromNextPeer(room, pull.askedPeers, ctx);
  }
  pull.outdated = others;
  pull.transfer = extended(next, { size: 0, count: 0, digests: [], chunks: new Map() });
  askDigests(room, pull, next, 0, ctx);
}

function askDigests(
  room: QueryRoom,
  pull: Pull,
  { author, version }: OutdatedReplica,
  from: number,
  ctx: QueryContext,
): void {
  call(room, pull, { type: "chunks", request: { author, version, selection: { type: "digests", from } } }, ctx);
}

/**
 * Handles a page of digests or of chunks. The digests must add up to the signed root hash, and each chunk must match
 * its digest. If a check fails or a page brings nothing, this fleet is given up for this exchange.
 */
function onChunks(room: QueryRoom, pull: Pull, received: ChunksPart, ctx: QueryContext): void {
  const { transfer } = pull;
  if (transfer === null) return;
  const { proof } = transfer;
  if (received.type === "digests") {
    const digests = transfer.digests.concat(received.digests);
    if (received.digests.length === 0 && received.count > digests.length) return fetchNextOutdated(room, pull, ctx);
    if (digests.length > chunksMax) return fetchNextOutdated(room, pull, ctx);
    pull.transfer = { ...transfer, size: received.size, count: received.count, digests };
    if (digests.length < received.count) return askDigests(room, pull, transfer, digests.length, ctx);
    if (rootOf(received.size, digests) !== proof.message.fleet.root) return fetchNextOutdated(room, pull, ctx);
    return askChunks(room, pull, ctx);
  }
  const places = missingChunks(room, pull);
  for (const [at, rows] of received.chunks.entries()) {
    const place = places[at];
    if (place === undefined || chunkDigest(rows) !== transfer.digests[place]) return fetchNextOutdated(room, pull, ctx);
    transfer.chunks.set(place, rows);
  }
  if (received.chunks.length === 0) return fetchNextOutdated(room, pull, ctx);
  askChunks(room, pull, ctx);
}

/** More chunks than the largest fleet has. */
const chunksMax = 400_000;

/** Requests the next missing chunks. When none is missing, builds the new replica from fetched and held chunks. */
function askChunks(room: QueryRoom, pull: Pull, ctx: QueryContext): void {
  const { transfer } = pull;
  if (transfer === null) return;
  const { author, version, proof } = transfer;
  const places = missingChunks(room, pull);
  if (places.length > 0) {
    return call(
      room,
      pull,
      { type: "chunks", request: { author, version, selection: { type: "chunks", places } } },
      ctx,
    );
  }
  const held = heldChunks(room, author);
  const chunks = transfer.digests.flatMap((digest, place) => {
    const rows = transfer.chunks.get(place);
    return rows === undefined ? (held.get(digest) ?? []) : new Chunk(rows);
  });
  const tree = FleetTree.ofChunks(chunks);
  // A refresh may have overtaken the transfer.
  const isNewer = compareFleetVersions(version, room.replicas.get(author)?.history.version ?? versionZero) > 0;
  if (tree !== null && isNewer && replaceReplica(room, author, version, tree, proof, ctx.world)) {
    reportServedElsewhere(room, author, [...transfer.chunks.values()].flat(), ctx);
  }
  fetchNextOutdated(room, pull, ctx);
}

function heldChunks(room: QueryRoom, author: BoltId): ReadonlyMap<string, Chunk> {
  const tree = room.replicas.get(author)?.history.tree ?? FleetTree.empty;
  return new Map(tree.chunks.map((chunk) => [chunk.digest(), chunk] as const));
}

/** The places of the next chunks to request. */
function missingChunks(room: QueryRoom, { transfer }: Pull): number[] {
  if (transfer === null) return [];
  const held = heldChunks(room, transfer.author);
  const places: number[] = [];
  for (const [place, digest] of transfer.digests.entries()) {
    if (places.length === fleetLimits.chunks) break;
    if (!transfer.chunks.has(place) && !held.has(digest)) places.push(place);
  }
  return places;
}
