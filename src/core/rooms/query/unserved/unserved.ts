/**
 * The unserved envoys: those in the last fleet of a bolt that is gone, which no other bolt has taken over and no
 * operator has removed (FT-10). This file finds them for lists, for the status, and for the envoys room.
 *
 * Nothing is noted when such an envoy is served or removed. Both put a row into the fleet of another bolt, which every
 * bolt holds. So all bolts come to the same envoys, and one comes back if that row is lost with its disk.
 */
import { isServedRow, type FleetRow } from "../../../fleet-model/fleet-row.ts";
import { Chunk, FleetTree, type RowChange } from "../../../fleet-model/fleet-tree.ts";
import { compareHeights } from "../../../fleet-model/placement.ts";
import { append } from "../../../kernel/collections.ts";
import type { BoltId, EnvoyId } from "../../../kernel/id.ts";
import type { ExpectedEnvoy } from "../../../protocol/enrollment-tokens.ts";
import { noEnvoys, type Counters } from "../../../protocol/fleet.ts";
import type { Gone, Unserved, UnservedReport } from "../../../protocol/unserved.ts";
import { nameOf } from "../../../roster/names.ts";
import { hasDeparted } from "../../../roster/view.ts";
import type { World } from "../../context.ts";
import { goneBolts, whyGone } from "../../gone-bolts.ts";
import { compareByPlacement, type SourcedRow } from "../merging.ts";
import type { QueryRoom } from "../state.ts";
import { lastFleetOf } from "./inherited.ts";
import { takesOver, WaitingRows, type Fleets } from "./waiting-rows.ts";

/** The unserved envoys of one bolt. */
export interface UnservedFleet {
  readonly bolt: BoltId;
  readonly why: Gone;
  readonly tree: FleetTree;
  /** Its rows of envoys that never checked in, which only `envoys expected` lists. */
  readonly enrolled: readonly FleetRow[];
}

const caches = new WeakMap<QueryRoom, WaitingRows>();

/** What a query has read, so that each envoy is in exactly one of its parts. */
export interface Read {
  /** The fleets to judge by, in place of the present ones. */
  readonly fleets: Fleets;
  /** A query at a vector shows no moves. */
  readonly hasMoves: boolean;
}

const asItIs: Read = { fleets: new Map(), hasMoves: true };

/** The bolts that have unserved envoys, the oldest first. This changes no state, so a status may call it. */
export function unservedFleets(room: QueryRoom, world: World, read = asItIs): readonly UnservedFleet[] {
  const gone = new Map<BoltId, FleetTree>();
  for (const bolt of goneBolts(world)) {
    const tree = lastFleetOf(room, bolt)?.tree;
    if (tree !== undefined && tree.size > 0) gone.set(bolt, tree);
  }
  if (gone.size === 0) {
    caches.delete(room);
    return [];
  }
  const rows = caches.get(room) ?? new WaitingRows();
  caches.set(room, rows);
  const waiting = rows.find(gone, otherFleets(room, world, read.fleets), world.roster.view());
  if ([...waiting.values()].every(({ size }) => size === 0)) return [];
  const taken = takenLately(room, rows, read, world);
  return [...waiting].flatMap(([bolt, all]) => {
    const tree = all.with(taken.get(bolt) ?? []);
    const why = whyGone(bolt, world);
    const enrolled = [...(lastFleetOf(room, bolt)?.enrolled ?? [])].filter((row) => tree.get(row) === row);
    return tree.size === 0 || why === null ? [] : [{ bolt, why, tree, enrolled }];
  });
}

function otherFleets({ replicas, ownFleet }: QueryRoom, world: World, read: Fleets): Fleets {
  const fleets = new Map<BoltId, FleetTree>();
  for (const { id } of world.roster.view().members) {
    const tree = read.get(id) ?? (id === world.self ? ownFleet.last : replicas.get(id)?.history)?.tree;
    if (tree !== undefined && whyGone(id, world) === null) fleets.set(id, tree);
  }
  return fleets;
}

/** Takes out the envoys that are on their way to a bolt that serves, and those that this bolt has only just taken. */
function takenLately(
  { ownFleet }: QueryRoom,
  waiting: WaitingRows,
  read: Read,
  world: World,
): Map<BoltId, RowChange[]> {
  const { self, roster } = world;
  const taken = new Map<EnvoyId, SourcedRow>();
  for (const { row, to } of read.hasMoves ? world.moving.listed() : []) {
    const last = waiting.rowOf(row.envoy);
    if (last !== undefined && compareHeights(row, last.row) > 0 && whyGone(to, world) === null)
      taken.set(row.envoy, last);
  }
  const isWaiting = (envoy: EnvoyId): boolean => waiting.rowOf(envoy) !== undefined;
  for (const row of self === null || read.fleets.has(self) ? [] : ownFleet.unreadRows(isWaiting, world)) {
    const last = waiting.rowOf(row.envoy);
    if (self !== null && last !== undefined && takesOver({ row, bolt: self }, last, roster.view()))
      taken.set(row.envoy, last);
  }
  const changes = new Map<BoltId, RowChange[]>();
  for (const { row, bolt } of taken.values()) append(changes, bolt, { before: row, after: null });
  return changes;
}

export function hasUnserved(room: QueryRoom, bolt: BoltId, world: World): boolean {
  return unservedFleets(room, world).some((one) => one.bolt === bolt);
}

/**
 * How many envoys wait once this bolt is removed, with those that are moving to it; null if nothing is held of its fleet.
 * The bolt's own standing plays no part, so a removal and its dry run count alike. Rows end a wait as in `takesOver`.
 */
export function countLeftBy(room: QueryRoom, bolt: BoltId, world: World): number | null {
  const rowsOf = (id: BoltId): Iterable<FleetRow> | undefined => {
    const tree = id === world.self ? room.ownFleet.upToDate(world).tree : lastFleetOf(room, id)?.tree;
    return tree?.with(world.moving.changesOf(id, tree)).rows();
  };
  const rows = rowsOf(bolt);
  if (rows === undefined) return null;
  const left = new Map([...rows].filter(isServedRow).map((row) => [row.envoy, { row, bolt }]));
  const { admitted, fenced } = world.roster.view();
  for (const { id, standing } of admitted) {
    if (id === bolt || left.size === 0) continue;
    const isActive = standing.status === "member" && !fenced.has(id);
    for (const row of rowsOf(id) ?? []) {
      const last = left.get(row.envoy);
      if (last === undefined) continue;
      if (compareByPlacement({ row, bolt: id }, last) > 0 || (isActive && isServedRow(row))) left.delete(row.envoy);
    }
  }
  return left.size;
}

/** The envoys in the last fleet of a gone bolt that are served elsewhere, or removed. */
export function noLongerWaiting(room: QueryRoom, bolt: BoltId, world: World, read: Read): ReadonlySet<EnvoyId> {
  const waiting = unservedFleets(room, world, read).find((one) => one.bolt === bolt)?.tree ?? FleetTree.empty;
  const shared = new Set(waiting.chunks);
  const envoys = new Set<EnvoyId>();
  for (const chunk of lastFleetOf(room, bolt)?.tree.chunks ?? [])
    if (!shared.has(chunk)) for (const { envoy } of chunk.rows) envoys.add(envoy);
  for (const { rows } of waiting.chunks) for (const { envoy } of rows) envoys.delete(envoy);
  return envoys;
}

/** The former members that a list of envoys has to read, because they have unserved envoys or may have. */
export function formerSources(room: QueryRoom, world: World): readonly BoltId[] {
  const listed = unservedFleets(room, world).filter(({ tree, enrolled }) => tree.size > enrolled.length);
  const bolts = new Set([...listed.map(({ bolt }) => bolt), ...awaitedFleets(room)]);
  return [...bolts].filter((bolt) => hasDeparted(world.roster.view(), bolt));
}

/** The gone bolts of which nothing is held, while the first peer is being asked for their last fleets. */
function awaitedFleets(room: QueryRoom): readonly BoltId[] {
  const { searches, answered } = room.lastFleets;
  if (searches.size === 0 || room.pull === null || answered.length > 0) return [];
  return [...searches.keys()].filter((bolt) => lastFleetOf(room, bolt) === null);
}

/** Whether a last fleet, the copy here, or the pages of a standby are being read. */
export function isFetching(room: QueryRoom, { roster }: World): boolean {
  for (const [bolt, { reading, asked }] of room.lastFleets.searches)
    if (reading !== null || (asked !== null && asked === roster.view().namings.get(bolt)?.standby)) return true;
  return awaitedFleets(room).length > 0;
}

/** What became of the bolt of a listed envoy; undefined while it serves. */
export function unservedAt({ beacons }: QueryRoom, bolt: BoltId, world: World): Unserved | undefined {
  if (bolt === world.self) return undefined;
  const gone = whyGone(bolt, world);
  if (gone !== null || world.links.has(bolt)) return gone ?? undefined;
  return (beacons.ageOf(bolt, world.now) ?? Infinity) > beacons.staleAfterOf(bolt, world) ? "silent" : undefined;
}

const hostnamesNamed = 3;

export function unservedReports(room: QueryRoom, world: World): UnservedReport[] {
  return unservedFleets(room, world).map(({ bolt, why, tree, enrolled }) => {
    const counters = { ...noEnvoys };
    for (const chunk of tree.chunks) add(counters, countersOf(chunk));
    add(counters, countersOf(new Chunk(enrolled)), -1);
    const hostnames = firstRows(tree, hostnamesNamed).map(({ hostname }) => hostname);
    return { bolt, name: nameOf(world, bolt), why, counters, enrolled: enrolled.length, hostnames };
  });
}

type Sums = Record<keyof Counters, number>;

/** A cache, because a status is read every few seconds. */
const chunkCounters = new WeakMap<Chunk, Counters>();

function countersOf(chunk: Chunk): Counters {
  const known = chunkCounters.get(chunk);
  if (known !== undefined) return known;
  const counters: Sums = { ...noEnvoys, envoys: chunk.rows.length };
  for (const { status, drift, reachability } of chunk.rows) {
    counters[status === "no-data" ? "noData" : status]++;
    if (drift !== "none") counters[drift]++;
    if (reachability === "offline") counters.offline++;
  }
  chunkCounters.set(chunk, counters);
  return counters;
}

function add(sums: Sums, counters: Counters, times = 1): void {
  // The keys of `noEnvoys` are exactly the names of the counters.
  for (const name of Object.keys(noEnvoys) as (keyof Counters)[]) sums[name] += times * counters[name];
}

/** The first `most` unserved envoys of each bolt, as `envoys expected` lists them. */
export function expectedUnserved(room: QueryRoom, most: number, world: World): ExpectedEnvoy[] {
  return unservedFleets(room, world).flatMap(({ bolt, why: unserved, tree, enrolled }) =>
    firstRows(tree, most).map((row): ExpectedEnvoy => {
      const why = enrolled.includes(row) ? "enrolled" : "moved";
      return { envoy: row.envoy, hostname: row.hostname, why, bolt, boltName: nameOf(world, bolt), unserved };
    }),
  );
}

function firstRows(tree: FleetTree, most: number): FleetRow[] {
  const rows: FleetRow[] = [];
  for (const row of tree.rows()) if (rows.push(row) === most) break;
  return rows;
}
