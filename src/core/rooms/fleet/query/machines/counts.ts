/**
 * What the listing adds to a status. The heartbeat of a bolt is newer than the copy of its fleet, so its counts stand
 * unless the listing knows better: of machines that nobody serves, or that another bolt has taken.
 */
import type { FleetRow } from "../../../../fleet-model/fleet-row.ts";
import { Chunk, type FleetTree } from "../../../../fleet-model/fleet-tree.ts";
import { append, memoized } from "../../../../kernel/collections.ts";
import type { BoltId } from "../../../../kernel/id.ts";
import { countEnvoy, noEnvoys, type Counters, type Sums } from "../../../../protocol/fleet.ts";
import type { MovingRow } from "../../../../protocol/machines.ts";
import type { StatusReport } from "../../../../protocol/status.ts";
import type { UnservedReport } from "../../../../protocol/unserved.ts";
import { nameOf } from "../../../../roster/names.ts";
import type { World } from "../../../context.ts";
import { whyGone } from "../../../spanner/gone-bolts.ts";
import type { QueryRoom } from "../state.ts";
import { firstRows, unservedAt, unservedIn } from "../unserved/unserved.ts";
import { servedIn, type Listing } from "./listing.ts";
import { movingIn } from "./moving.ts";

export type ListedCounts = Pick<StatusReport, "moving" | "overdue" | "arriving" | "unserved" | "recounted">;

const hostnamesNamed = 3;

/** Those at a bolt that is gone or silent are unserved instead. */
export function movingCounts(listing: Listing, room: QueryRoom, world: World): ListedCounts {
  const moves = movingIn(listing, room, world).filter(({ bolt }) => unservedAt(room, bolt, world) === undefined);
  if (moves.length === 0) return {};
  const countersOf = (some: readonly MovingRow[]): Counters => countersIn(new Chunk(some.map(({ row }) => row)));
  const byTarget = new Map<BoltId, MovingRow[]>();
  for (const one of moves) append(byTarget, one.bolt, one);
  const arriving = [...byTarget].map(([bolt, own]) => {
    return { bolt, name: nameOf(world, bolt), counters: countersOf(own) };
  });
  const overdue = countersOf(moves.filter(({ move }) => move.isOverdue));
  return { moving: moves.length, arriving, ...(overdue.envoys > 0 && { overdue }) };
}

export function correctedCounts(listing: Listing, world: World): ListedCounts {
  const unserved = unservedIn(listing, world).map(({ bolt, why, tree, enrolled }): UnservedReport => {
    const hostnames = firstRows(tree, hostnamesNamed).map(({ hostname }) => hostname);
    const counters = countersWithout(tree, enrolled);
    return { bolt, name: nameOf(world, bolt), why, counters, enrolled: enrolled.length, hostnames };
  });
  const recounted: (readonly [BoltId, Counters])[] = [];
  for (const [bolt, { reported, tree }] of listing.bolts) {
    if (tree === reported || whyGone(bolt, world) !== null) continue;
    if (servedIn(tree).size < servedIn(reported).size) recounted.push([bolt, countersWithout(servedIn(tree), [])]);
  }
  return {
    ...(unserved.length > 0 && { unserved }),
    ...(recounted.length > 0 && { recounted: Object.fromEntries(recounted) }),
  };
}

function countersWithout({ chunks }: FleetTree, rows: readonly FleetRow[]): Counters {
  const sums = { ...noEnvoys };
  for (const chunk of chunks) add(sums, countersIn(chunk), 1);
  add(sums, countersIn(new Chunk(rows)), -1);
  return sums;
}

const countersIn = memoized(({ rows }: Chunk): Counters => {
  const counters: Sums = { ...noEnvoys };
  for (const row of rows) countEnvoy(counters, row, row.reachability === "offline", 1);
  return counters;
});

function add(sums: Sums, counters: Counters, times: 1 | -1): void {
  // The keys of `noEnvoys` are exactly the names of the counters.
  for (const name of Object.keys(noEnvoys) as (keyof Counters)[]) sums[name] += times * counters[name];
}
