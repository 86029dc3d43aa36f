/**
 * Merges the pages of several bolts into one. Live and cached pages are merged alike, so the same versions give the
 * same answer (QU-2). An envoy in the fleets of two bolts, one of them outdated, is listed by its higher placement.
 */
import { isMoved, type FleetRow, type SourcedRow } from "../../../fleet-model/fleet-row.ts";
import { comparePlacements } from "../../../fleet-model/placement.ts";
import { countLeading } from "../../../kernel/collections.ts";
import type { BoltId, EnvoyId } from "../../../kernel/id.ts";
import { cover } from "../../../kernel/coverage.ts";
import type { EnvoyPage, EnvoyPosition, EnvoySort } from "../../../protocol/envoys.ts";
import { comparePositions, positionOf } from "../../../protocol/envoy-order.ts";

export interface Merged {
  readonly rows: readonly SourcedRow[];
  /** The cursor for the next page; null after the last. There need not be a row at this position. */
  readonly next: EnvoyPosition | null;
}

export interface PageOrder {
  readonly sort: EnvoySort;
  readonly descending: boolean;
  readonly limit: number;
}

/** The next row of one bolt's page. */
interface Head extends SourcedRow {
  readonly position: EnvoyPosition;
  readonly rows: readonly FleetRow[];
  readonly at: number;
}

/**
 * Merges sorted pages by always taking the first of their next rows. A row is skipped if it repeats the one before, or
 * if another bolt has the envoy, or has removed it, with a higher placement. So is one that `isWanted` rules out.
 */
export function mergePages(
  pages: ReadonlyMap<BoltId, EnvoyPage>,
  { sort, descending, limit }: PageOrder,
  isWanted: (one: SourcedRow) => boolean = () => true,
): Merged {
  const headOf = (bolt: BoltId, rows: readonly FleetRow[], at: number): Head[] => {
    const row = rows[at];
    return row === undefined ? [] : [{ row, bolt, position: positionOf(row, sort), rows, at }];
  };
  const compare = (a: Head, b: Head): number =>
    comparePositions(a.position, b.position, descending) || compareByPlacement(b, a);
  const heads = [...pages].flatMap(([bolt, { rows }]) => headOf(bolt, rows, 0)).sort(compare);
  const bound = completeUntil(pages, sort, descending);
  const highest = highestPlacements(pages);
  const takenOut = [...pages.values()].flatMap((page) => page.takenOut ?? []);
  const merged: Head[] = [];
  for (let head = heads.shift(); head !== undefined; head = heads.shift()) {
    for (const next of headOf(head.bolt, head.rows, head.at + 1)) insert(heads, next, compare);
    const last = merged.at(-1);
    if (last !== undefined && comparePositions(last.position, head.position, descending) === 0) continue;
    const best = highest.get(head.row.envoy);
    if (best !== undefined && compareByPlacement(best, head) > 0) {
      cover("a list met an envoy at two bolts");
      continue;
    }
    if (isTakenOut(head.row, takenOut) || !isWanted(head)) continue;
    const isBeyond = bound !== null && comparePositions(head.position, bound, descending) > 0;
    if (isBeyond) return { rows: merged.map(sourcedRow), next: bound };
    if (merged.length === limit) return { rows: merged.map(sourcedRow), next: last?.position ?? null };
    merged.push(head);
  }
  return { rows: merged.map(sourcedRow), next: bound };
}

/** Whether another bolt has removed the envoy with a higher placement, which the bolt of this row does not know yet. */
function isTakenOut({ envoy, fence, generation }: FleetRow, takenOut: readonly FleetRow[]): boolean {
  return takenOut.some((out) => out.envoy === envoy && (out.fence - fence || out.generation - generation) > 0);
}

/** The row with the highest placement of each envoy that has been at more than one bolt. */
function highestPlacements(pages: ReadonlyMap<BoltId, EnvoyPage>): ReadonlyMap<EnvoyId, SourcedRow> {
  const highest = new Map<EnvoyId, SourcedRow>();
  for (const [bolt, { rows }] of pages) {
    for (const row of rows) {
      if (!isMoved(row)) continue;
      const before = highest.get(row.envoy);
      if (before === undefined || compareByPlacement({ row, bolt }, before) > 0) highest.set(row.envoy, { row, bolt });
    }
  }
  return highest;
}

/** The earliest end of a page that has more rows. Beyond it the merge could miss rows, so it stops there. */
function completeUntil(
  pages: ReadonlyMap<BoltId, EnvoyPage>,
  sort: EnvoySort,
  descending: boolean,
): EnvoyPosition | null {
  let end: EnvoyPosition | null = null;
  for (const { rows, more } of pages.values()) {
    const last = rows.at(-1);
    if (!more || last === undefined) continue;
    const position = positionOf(last, sort);
    if (end === null || comparePositions(position, end, descending) < 0) end = position;
  }
  return end;
}

/** Inserts a head into the sorted heads. */
function insert(heads: Head[], head: Head, compare: (a: Head, b: Head) => number): void {
  const place = countLeading(heads, (other) => compare(other, head) <= 0);
  heads.splice(place, 0, head);
}

function sourcedRow({ row, bolt }: Head): SourcedRow {
  return { row, bolt };
}

/** Compares two rows by placement: positive if `a` has the higher one. */
export function compareByPlacement(a: SourcedRow, b: SourcedRow): number {
  const of = ({ row, bolt }: SourcedRow): Parameters<typeof comparePlacements>[0] => {
    return { fence: row.fence, generation: row.generation, owner: bolt };
  };
  return comparePlacements(of(a), of(b));
}
