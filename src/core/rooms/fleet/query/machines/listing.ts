/**
 * Says which machines exist, at which bolt and in which state (QU-120). Whatever lists, counts or previews machines reads
 * this, and never the fleets that bolts report: those lag while machines move, and stand still once a bolt is gone.
 *
 *   reported --ranked against all others--> without the machines that have left --> listed
 *
 * Nothing here changes the state of the bolt, so a status may ask. The fleets are immutable, and are the same objects
 * for as long as nothing changes.
 */
import type { FleetRow } from "../../../../fleet-model/fleet-row.ts";
import { FleetTree, servedRowsOf, type RowChange } from "../../../../fleet-model/fleet-tree.ts";
import { compareHeights } from "../../../../fleet-model/placement.ts";
import { memoized } from "../../../../kernel/collections.ts";
import type { BoltId } from "../../../../kernel/id.ts";
import { hasDeparted } from "../../../../roster/view.ts";
import type { World } from "../../../context.ts";
import { goneBolts } from "../../../spanner/gone-bolts.ts";
import type { QueryRoom } from "../state.ts";
import { lastFleetOf } from "../unserved/inherited.ts";
import { Ranking, type ReportedFleet } from "./ranking.ts";

export interface Listed {
  /** What the bolt has last said, with the rows that others know of it. */
  readonly reported: FleetTree;
  /** Its machines. A row that says that a machine was removed is among them, for the merge with other bolts' answers. */
  readonly tree: FleetTree;
  /** The machines that enrolled at a gone bolt and never checked in. Only `envoys expected` lists them. */
  readonly enrolled: readonly FleetRow[];
}

export interface Listing {
  /** In the order of the roster, without the bolts of whose fleet nothing is known. */
  readonly bolts: ReadonlyMap<BoltId, Listed>;
  /** It answers for this listing only until the next one is made. */
  readonly ranking: Pick<Ranking, "rowOf" | "takenFrom">;
}

/** Asks for a listing other than the present one. */
export interface Supposing {
  /** Earlier versions of some fleets. */
  readonly earlier?: ReadonlyMap<BoltId, FleetTree>;
  readonly removed?: BoltId;
}

const cachesOf = memoized((_: QueryRoom) => ({ ranking: new Ranking(), dropped: changer() }));
const none: readonly never[] = [];

export function listingOf(room: QueryRoom, world: World, { earlier, removed }: Supposing = {}): Listing {
  const { ranking, dropped } = cachesOf(room);
  const view = world.roster.view();
  const reports = new Map<BoltId, ReportedFleet>();
  for (const { id, standing: member } of view.admitted) {
    const isDeparted = id === removed || hasDeparted(view, id);
    if (member.status !== "member" && !isDeparted && id !== world.self) continue;
    const tree = earlier?.get(id) ?? (id === world.self ? ownReport(room, world) : lastFleetOf(room, id)?.tree);
    const standing = isDeparted ? "departed" : view.fenced.has(id) ? "fenced" : "active";
    if (tree !== undefined) reports.set(id, { tree, standing });
  }
  ranking.rank(reports);
  const bolts = new Map<BoltId, Listed>();
  for (const [bolt, { tree: reported }] of reports) {
    const unseen = room.lastFleets.inherited.has(bolt) ? [...(lastFleetOf(room, bolt)?.enrolled ?? none)] : none;
    const enrolled = unseen.filter((row) => ranking.rowOf(row.envoy)?.row === row);
    bolts.set(bolt, { reported, tree: dropped(ranking.fleetOf(bolt), removalsOf(enrolled)), enrolled });
  }
  return { bolts, ranking };
}

/** The own fleet as it was last read. A machine that was taken from a gone bolt since then must not look unserved. */
function ownReport(room: QueryRoom, world: World): FleetTree {
  const tree = room.ownFleet.last?.tree ?? FleetTree.empty;
  const gone = goneBolts(world).map((bolt) => servedRowsOf(lastFleetOf(room, bolt)?.tree ?? FleetTree.empty));
  if (gone.length === 0) return tree;
  const unread = room.ownFleet.unreadRows((envoy) => gone.some((rows) => rows.has(envoy)), world);
  return tree.with(unread.map((after) => ({ before: null, after })));
}

/** Returns `FleetTree.with`, except that the same changes of a tree as last time give the same object. */
function changer(): (tree: FleetTree, changes: readonly RowChange[]) => FleetTree {
  const results = new WeakMap<FleetTree, { readonly changes: readonly RowChange[]; readonly result: FleetTree }>();
  return (tree, changes) => {
    if (changes.length === 0) return tree;
    const last = results.get(tree);
    const isSame = ({ before, after }: RowChange, at: number): boolean =>
      before === changes[at]?.before && after === changes[at].after;
    if (last?.changes.length === changes.length && last.changes.every(isSame)) return last.result;
    const result = tree.with(changes);
    results.set(tree, { changes, result });
    return result;
  };
}

export function removalsOf(rows: readonly FleetRow[]): RowChange[] {
  return rows.map((before) => ({ before, after: null }));
}

/** A fleet without the rows of removed machines. */
export const servedIn: (tree: FleetTree) => FleetTree = memoized((tree: FleetTree) =>
  tree.with(removalsOf(tree.chunks.flatMap((chunk) => chunk.takenOut()))),
);

/**
 * Whether a row that a bolt has just sent is of a machine that is known to be elsewhere. If the bolt says that the machine
 * checks in with it, the copies here may be the ones that lag.
 */
export function isOutdated(row: FleetRow, listed: Pick<Listed, "reported" | "tree"> | undefined): boolean {
  if (listed === undefined || listed.tree === listed.reported || row.reachability === "online") return false;
  const reported = listed.reported.get(row);
  return reported !== undefined && compareHeights(reported, row) >= 0 && listed.tree.get(row) === undefined;
}
