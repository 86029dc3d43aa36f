/**
 * Any bolt answers queries about all envoys, also while other bolts are down. For that it keeps a replica of every
 * other bolt's fleet: the list of that bolt's envoys, one row for each. The bolt that serves a fleet is its author.
 * This file decides which replicas to keep, drop or update; pulling.ts fetches the rows.
 *
 * Every beacon has the version and root hash of its author's fleet. A replica is accepted only with a proof: a beacon,
 * signed by the author, that has the replica's root hash. So it does not matter which peer relayed the rows (FT-6).
 *
 * Replicas also serve for recovery. A bolt that was restored from a backup has an outdated fleet. When a peer shows it
 * a beacon that it sent before the restore, it fetches its newest earlier fleet back from the peers' replicas.
 */
import { FleetHistory, compareFleetVersions, type FleetVersion } from "../../../fleet-model/fleet-history.ts";
import { isServedRow, type FleetKey, type FleetRow } from "../../../fleet-model/fleet-row.ts";
import { FleetTree, type RowChange } from "../../../fleet-model/fleet-tree.ts";
import { isKeyBeginning } from "../../../fleet-model/record.ts";
import { required } from "../../../kernel/assert.ts";
import { parseEnvoyId, type BoltId } from "../../../kernel/id.ts";
import { cover } from "../../../kernel/coverage.ts";
import { micros, ofMs, type Micros } from "../../../kernel/time.ts";
import { isHostname } from "../../../pattern/hostname.ts";
import { noFleet, type SignedBeacon } from "../../../protocol/fleet.ts";
import type { World } from "../../context.ts";
import { lastDeparted } from "../../spanner/gone-bolts.ts";
import type { FleetWorld } from "../world.ts";
import { versionText } from "./cursors.ts";
import { queryLimits, type QueryRoom, type QueryContext } from "./state.ts";
import { prepareForRows } from "./needed-catalogs.ts";
import { hasUnserved } from "./unserved/unserved.ts";

/** The fleet version in a beacon. */
export function beaconVersion({ message }: SignedBeacon): FleetVersion {
  return { incarnation: message.incarnation, version: message.fleet.version };
}

/**
 * The beacon that proves this version of a fleet: the author's newest, or `shown`, which a peer sent with the rows.
 * Null if neither has this version.
 */
export function proofOf(
  room: QueryRoom,
  author: BoltId,
  version: FleetVersion,
  shown: SignedBeacon | null,
  world: World,
): SignedBeacon | null {
  for (const beacon of [newestBeaconOf(room, author, world), shown]) {
    if (beacon === null || beacon.message.author !== author) continue;
    // A bolt fetches its own fleet only after it was restored from a backup. It needs the fleet from before the
    // restore, which the beacons that it has sent since do not prove.
    if (author === world.self && world.ownIncarnations.has(beacon.message.incarnation)) continue;
    const isOurs = beacon.message.genesis === world.roster.view().genesis;
    if (isOurs && compareFleetVersions(beaconVersion(beacon), version) === 0) return beacon;
  }
  return null;
}

/**
 * Compares every replica with its author's newest beacon, and returns the bolts whose rows have to be fetched. It also
 * drops the replicas of bolts that are neither members nor recently departed, unless they have unserved envoys. Finally
 * it lists the silent bolts, whose last fleets only other peers can supply: the departed ones, and members with neither
 * a beacon nor a link.
 */
export function updateFromBeacons(room: QueryRoom, ctx: QueryContext): BoltId[] {
  const { world } = ctx;
  const behind: BoltId[] = [];
  const { beforeRestore } = room;
  const departed = lastDeparted(world);
  const silent = [...departed];
  for (const author of room.replicas.keys()) {
    if (isOtherMember(author, world) || author === beforeRestore?.message.author) continue;
    if (!departed.includes(author) && !hasUnserved(room, author, world)) room.replicas.delete(author);
  }
  if (beforeRestore !== null && [...world.links].some((peer) => !room.lastFleets.movedOn.includes(peer)))
    behind.push(beforeRestore.message.author);
  for (const { id } of world.roster.view().members) {
    const beacon = id === world.self ? null : room.beacons.newestOf(id);
    if (beacon === null && id !== world.self && !world.links.has(id)) silent.push(id);
    if (beacon === null || keepsNewerReplica(room, beacon, ctx) || isStillEmpty(room, beacon)) continue;
    const replica = room.replicas.get(id);
    replica?.history.prune(world.now);
    if (replica !== undefined && isRejected(room, id, beacon, ctx)) continue;
    if (!confirmUnchanged(room, id, beacon, world)) behind.push(id);
  }
  // When a further bolt is silent, the peers that were already asked for such fleets have to be asked again.
  const silentBefore = room.lastFleets.silent;
  if (silent.some((id) => !silentBefore.includes(id))) room.lastFleets.answered = [];
  room.lastFleets.silent = silent;
  return behind;
}

/** How many beacon intervals an author is given to raise its incarnation above that of a beacon it was shown. */
const jumpIntervals = 3;

/**
 * Handles a replica that is newer than the author's newest beacon here, and returns true if it stays as it is.
 *
 * If both are of one incarnation, this bolt has only missed beacons. If the replica has a higher incarnation, the
 * author may have been restored from a backup. As soon as the author is linked, this function sends it the replica's
 * proof, so that the author can raise its incarnation and fetch its fleet back. If the author's beacons are still
 * behind after `jumpIntervals`, the replica is deleted.
 */
function keepsNewerReplica({ replicas, lastFleets }: QueryRoom, { message }: SignedBeacon, ctx: QueryContext): boolean {
  const { author, incarnation, number } = message;
  const { shownAt } = lastFleets;
  const proof = replicas.get(author)?.proof;
  if (proof === undefined || proof.message.incarnation <= incarnation) {
    if (shownAt.size > 0) shownAt.delete(author);
    return proof?.message.incarnation === incarnation && proof.message.number > number;
  }
  const { links, now, config } = ctx.world;
  if (!links.has(author)) {
    shownAt.delete(author);
    return true;
  }
  const since = shownAt.get(author);
  if (since === undefined) {
    shownAt.set(author, now);
    ctx.tell(author, { type: "newest", beacon: proof });
  } else if (now - since >= jumpIntervals * config.tier1Us) replicas.delete(author);
  return replicas.has(author);
}

/**
 * Gossip shows a newly linked peer its last beacons, in case it was restored. A replica that was refreshed, relayed or
 * read from disk may have another as its proof, and only that one announces the rows that the peer can get back (PL-21).
 */
export function showMissedProof({ replicas, beacons }: QueryRoom, author: BoltId, ctx: QueryContext): void {
  const proof = replicas.get(author)?.proof;
  if (proof !== undefined && beacons.hasMissed(proof.message)) ctx.tell(author, { type: "newest", beacon: proof });
}

/** How many beacons count as the start of an incarnation, including those sent after a change. */
const firstBeacons = 8;

/**
 * Whether the author has just restarted without any envoy, as after a lost database. The replica is not emptied during
 * the author's first beacons, for two reasons: the author fetches its fleet back from the replica, and if the author
 * fails again, the replica still shows which envoys it had (PL-21).
 */
function isStillEmpty({ replicas }: QueryRoom, { message }: SignedBeacon): boolean {
  const held = replicas.get(message.author)?.history;
  if (held === undefined || held.tree.size === 0 || message.fleet.root !== noFleet.root) return false;
  return message.incarnation > held.version.incarnation && message.number < firstBeacons;
}

/** Converts a wall time to monotonic time. A time in the future becomes now. */
export function momentOf(atMs: number, { now, wallMs }: World): Micros {
  return micros(now - ofMs(Math.max(0, wallMs - atMs)));
}

/**
 * Tells the other rooms, by the event `dead-bolts`, when the set of fenced and departed bolts has changed, or when the
 * replica of such a bolt has appeared or gone.
 */
export function reportFencedBolts({ replicas, fencedBolts }: QueryRoom, ctx: QueryContext): void {
  const fenced = new Set([...ctx.world.roster.view().fenced.keys(), ...lastDeparted(ctx.world)]);
  let hasChanged = false;
  for (const bolt of Array.from(fencedBolts.keys())) if (!fenced.has(bolt)) hasChanged = fencedBolts.delete(bolt);
  for (const bolt of fenced.keys()) {
    const isHeld = replicas.has(bolt);
    if (fencedBolts.get(bolt) === isHeld) continue;
    fencedBolts.set(bolt, isHeld);
    hasChanged = true;
  }
  if (hasChanged) ctx.emit({ type: "dead-bolts" });
}

function isOtherMember(author: BoltId, { roster, self }: World): boolean {
  return author !== self && roster.view().byId.get(author)?.standing.status === "member";
}

/** Confirms a replica that already has the rows of this beacon, under any version. False if rows must be fetched. */
export function confirmUnchanged(room: QueryRoom, author: BoltId, beacon: SignedBeacon, world: FleetWorld): boolean {
  const { root } = beacon.message.fleet;
  const replica = room.replicas.get(author);
  const version = beaconVersion(beacon);
  if (replica === undefined || replica.history.tree.root() !== root) {
    if (root !== noFleet.root) return false;
    return replaceReplica(room, author, version, FleetTree.empty, beacon, world);
  }
  if (compareFleetVersions(replica.history.version, version) !== 0) replica.history.advance(version, [], world.now);
  confirm(room, author, beacon, world);
  return true;
}

/**
 * Rejects a beacon whose fleet version is below the replica's, or equal to it but with another root hash. An author
 * must never send either, so each such version is also logged and stored as evidence, once (FT-7).
 */
function isRejected(room: QueryRoom, author: BoltId, beacon: SignedBeacon, ctx: QueryContext): boolean {
  const replica = required(room.replicas.get(author), "the copy of a fleet is missing");
  const version = beaconVersion(beacon);
  const order = compareFleetVersions(version, replica.history.version);
  const isTwin = order === 0 && replica.history.tree.root() !== beacon.message.fleet.root;
  if (order > 0 || (order === 0 && !isTwin)) return false;
  const name = versionText(version);
  if (room.rejectedVersions.get(author) === name) return true;
  room.rejectedVersions.set(author, name);
  const text = isTwin
    ? `two fleets under the version ${name}`
    : `its fleet went back to version ${name} from ${replica.history.version.version}`;
  ctx.note({ what: isTwin ? "duplicate" : "fleet-rollback", about: author, detail: text });
  if (ctx.world.storeFailed === null) {
    const evidence = { type: "evidence", about: author, wallMs: ctx.world.wallMs, text: `fleet: ${text}` } as const;
    ctx.store([evidence], [], null);
  }
  return true;
}

/** Applies received changes to a replica; false when they do not lead to the root. */
export function applyChanges(
  room: QueryRoom,
  author: BoltId,
  received: {
    readonly version: FleetVersion;
    readonly rows: readonly FleetRow[];
    readonly removed: readonly FleetKey[];
  },
  proof: SignedBeacon,
  world: FleetWorld,
): boolean {
  const held = room.replicas.get(author);
  const before = held?.history.tree ?? FleetTree.empty;
  const changes: RowChange[] = [];
  for (const row of received.rows) changes.push({ before: before.get(row) ?? null, after: row });
  for (const key of received.removed) {
    const row = before.get(key);
    if (row !== undefined) changes.push({ before: row, after: null });
  }
  const tree = before.with(changes);
  if (tree.root() !== proof.message.fleet.root) return false;
  if (held === undefined) return replaceReplica(room, author, received.version, tree, proof, world);
  held.history.advance(received.version, changes, world.now, tree);
  prepareForRows(room, received.rows, world);
  confirm(room, author, proof, world);
  return true;
}

/** Replaces a replica by a whole tree without known changes; false when its root is wrong. */
export function replaceReplica(
  room: QueryRoom,
  author: BoltId,
  version: FleetVersion,
  tree: FleetTree,
  proof: SignedBeacon,
  world: FleetWorld,
): boolean {
  if (tree.root() !== proof.message.fleet.root) return false;
  room.replicas.set(author, { history: FleetHistory.begin(version, tree), proof, confirmedAt: world.now });
  prepareForRows(room, tree.rows(), world);
  confirm(room, author, proof, world);
  return true;
}

/**
 * Stores the proof, and records when the replica was last known to be right: at the time of the author's newest beacon,
 * or as much earlier as the proof was written. If no beacon of the author has come, the time in the proof is used, and
 * the replica is marked as unconfirmed.
 */
function confirm(room: QueryRoom, author: BoltId, proof: SignedBeacon, world: World): void {
  const replica = required(room.replicas.get(author), "the copy of a fleet is missing");
  replica.proof = proof;
  const age = room.beacons.ageOf(author, world.now);
  const newest = room.beacons.newestOf(author)?.message ?? proof.message;
  const earlierMs = newest.fleet.root === proof.message.fleet.root ? 0 : newest.wallMs - proof.message.wallMs;
  replica.confirmedAt =
    age === null ? momentOf(proof.message.wallMs, world) : micros(world.now - age - ofMs(Math.max(0, earlierMs)));
  if (age === null) room.lastFleets.unconfirmed.add(author);
  else room.lastFleets.unconfirmed.delete(author);
}

/** This bolt's own fleet or the replica of another; null without one. */
export function heldFleet(room: QueryRoom, bolt: BoltId, world: World): FleetHistory | null {
  if (bolt === world.self) return room.ownFleet.upToDate(world);
  return room.replicas.get(bolt)?.history ?? null;
}

/** The rows with this hostname, key or key prefix: at most `queryLimits.found`, served envoys first. */
export function findRows(tree: FleetTree, text: string): FleetRow[] {
  const rows: FleetRow[] = [];
  const out: FleetRow[] = [];
  const add = (row: FleetRow): void => void (isServedRow(row) ? rows : out).push(row);
  if (isHostname(text)) {
    for (const row of tree.named(text)) {
      if (rows.length === queryLimits.found) break;
      add(row);
    }
  }
  if (rows.length + out.length === 0 && (isKeyBeginning(text) || parseEnvoyId(text) !== undefined)) {
    for (const chunk of tree.chunks) {
      for (const row of chunk.rows) if (row.envoy.startsWith(text)) add(row);
      if (rows.length >= queryLimits.found) break;
    }
  }
  return [...rows, ...out].slice(0, queryLimits.found);
}

/** Age of the rows of a bolt; 0 for this bolt, null without a replica. */
export function rowsAge(room: QueryRoom, bolt: BoltId, world: World): Micros | null {
  if (bolt === world.self) return 0 as Micros;
  const replica = room.replicas.get(bolt);
  if (replica === undefined) return null;
  const beacon = room.beacons.newestOf(bolt)?.message;
  const { incarnation, version } = replica.history.version;
  const isNewest = beacon?.incarnation === incarnation && beacon.fleet.version === version;
  const beaconAge = isNewest ? room.beacons.ageOf(bolt, world.now) : null;
  const replicaAge = (world.now - replica.confirmedAt) as Micros;
  return beaconAge === null || beaconAge > replicaAge ? replicaAge : beaconAge;
}

/** Below the version in any beacon. */
export const versionZero: FleetVersion = { incarnation: 0, version: 0 };

/**
 * Starts to fetch this bolt's own fleet from its peers after a restore from an old disk (T55). `beacon` is one that
 * this bolt sent before the restore. The restored rows are entered as a replica of version zero, so that only the parts
 * that differ are fetched.
 */
export function startRecovery(room: QueryRoom, beacon: SignedBeacon, ctx: QueryContext): void {
  const { self, now } = ctx.world;
  if (self === null || room.nextPullAt === null) return;
  const { tree } = room.ownFleet.upToDate(ctx.world);
  room.beforeRestore = beacon;
  room.lastFleets.movedOn = [];
  room.replicas.set(self, { history: FleetHistory.begin(versionZero, tree), proof: beacon, confirmedAt: now });
  room.nextPullAt = now;
}

/** Ends a recovery once the replica has left version zero: gives the fetched fleet to the envoys room. */
export function finishRecovery(room: QueryRoom, ctx: QueryContext): void {
  const { self } = ctx.world;
  const replica = self === null || room.beforeRestore === null ? undefined : room.replicas.get(self);
  if (replica === undefined || replica.history.version.incarnation === versionZero.incarnation) return;
  cover("a restored bolt got its fleet back");
  room.beforeRestore = null;
  room.replicas.delete(required(self, "a bolt with a past fleet has no key"));
  ctx.emit({ type: "past-fleet", rows: [...replica.history.tree.rows()] });
}

/** The newest beacon of a bolt; for this bolt, the one that began its recovery. */
export function newestBeaconOf(room: QueryRoom, bolt: BoltId, { self }: World): SignedBeacon | null {
  return bolt === self ? room.beforeRestore : room.beacons.newestOf(bolt);
}
