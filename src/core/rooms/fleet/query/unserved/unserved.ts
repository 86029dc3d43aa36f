/**
 * The unserved envoys: those in the last fleet of a bolt that is gone, which no other bolt has taken over and no
 * operator has removed (FT-10). They are what the listing has at such a bolt.
 *
 * Nothing is noted when such an envoy is served or removed. Both put a row into the fleet of another bolt, which every
 * bolt holds. So all bolts come to the same envoys, and one comes back if that row is lost with its disk.
 */
import type { FleetRow } from "../../../../fleet-model/fleet-row.ts";
import type { FleetTree } from "../../../../fleet-model/fleet-tree.ts";
import type { BoltId } from "../../../../kernel/id.ts";
import type { ExpectedEnvoy } from "../../../../protocol/enrollment-tokens.ts";
import type { Gone, Unserved } from "../../../../protocol/unserved.ts";
import { nameOf } from "../../../../roster/names.ts";
import { hasDeparted } from "../../../../roster/view.ts";
import type { World } from "../../../context.ts";
import { goneBolts, whyGone } from "../../../spanner/gone-bolts.ts";
import type { QueryRoom } from "../state.ts";
import { lastFleetOf } from "./inherited.ts";
import { listingOf, type Listing, servedIn } from "../machines/listing.ts";
import type { FleetWorld } from "../../world.ts";

/** The unserved envoys of one bolt. */
export interface UnservedFleet {
  readonly bolt: BoltId;
  readonly why: Gone;
  readonly tree: FleetTree;
  /** Its rows of envoys that never checked in, which only `envoys expected` lists. */
  readonly enrolled: readonly FleetRow[];
}

/** The bolts that have unserved envoys, the oldest first. */
export function unservedFleets(room: QueryRoom, world: World): readonly UnservedFleet[] {
  const mayHaveAny = goneBolts(world).some((bolt) => (lastFleetOf(room, bolt)?.tree.size ?? 0) > 0);
  return mayHaveAny ? unservedIn(listingOf(room, world), world) : [];
}

export function unservedIn({ bolts }: Listing, world: World): readonly UnservedFleet[] {
  return goneBolts(world).flatMap((bolt) => {
    const why = whyGone(bolt, world);
    const listed = bolts.get(bolt);
    if (why === null || listed === undefined) return [];
    const { enrolled } = listed;
    const tree = servedIn(listed.tree).with(enrolled.map((after) => ({ before: null, after })));
    return tree.size === 0 ? [] : [{ bolt, why, tree, enrolled }];
  });
}

export function hasUnserved(room: QueryRoom, bolt: BoltId, world: World): boolean {
  return unservedFleets(room, world).some((one) => one.bolt === bolt);
}

/** The former members that a list of envoys has to read, because they have unserved envoys or may have. */
export function formerSources(room: QueryRoom, world: FleetWorld): readonly BoltId[] {
  if (goneBolts(world).length === 0) return [];
  const listed = world.machines.fleets().flatMap(({ bolt }) => (bolt === world.self ? [] : bolt));
  const bolts = new Set([...listed, ...awaitedFleets(room)]);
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

/** The first `most` unserved envoys of each bolt, as `envoys expected` lists them. */
export function expectedUnserved(room: QueryRoom, most: number, world: World): ExpectedEnvoy[] {
  return unservedFleets(room, world).flatMap(({ bolt, why: unserved, tree, enrolled }) =>
    firstRows(tree, most).map((row): ExpectedEnvoy => {
      const why = enrolled.includes(row) ? "enrolled" : "moved";
      return { envoy: row.envoy, hostname: row.hostname, why, bolt, boltName: nameOf(world, bolt), unserved };
    }),
  );
}

export function firstRows(tree: FleetTree, most: number): FleetRow[] {
  const rows: FleetRow[] = [];
  for (const row of tree.rows()) if (rows.push(row) === most) break;
  return rows;
}
