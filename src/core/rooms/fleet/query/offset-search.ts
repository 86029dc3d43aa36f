/**
 * Bolts page through envoys by cursor ("after this row"), but a caller may ask for the page at an offset ("from row
 * 50,000"). This file turns the offset into a cursor without sorting all rows: it finds the row just before the offset
 * in the fleets held here. Each step counts rows in groups, and the next step looks only at the group that contains the
 * row:
 *
 *   ranges of sort values --> one value --> the chunks of its rows --> the row --> the page after it
 *
 * A sort value is the number by which a row is sorted, such as the time of its last run. A chunk is a run of
 * neighboring rows in a fleet's tree. When sorting by hostname, the search begins with the chunks. As soon as few rows
 * are left, they are collected and sorted. `rank` is the place of the wanted row among the rows still in question.
 */
import { compareKeys, type FleetRow, type FleetKey } from "../../../fleet-model/fleet-row.ts";
import { chunkRowsMax, type FleetTree } from "../../../fleet-model/fleet-tree.ts";
import { required } from "../../../kernel/assert.ts";
import { countLeading, sorted } from "../../../kernel/collections.ts";
import type { EnvoyFilter, EnvoyQuery, EnvoySort } from "../../../protocol/envoys.ts";
import { comparePositions, positionOf, sortValueOf } from "../../../protocol/envoy-order.ts";
import { stateOf, withoutStates, type Grouping, type GroupOf } from "./row-tally.ts";
import type { EnvoyRequest, OffsetStep } from "./state.ts";

/** The rows of one fleet that a step has counted. */
export interface Counted {
  readonly tree: FleetTree;
  readonly counts: ReadonlyMap<number, number>;
  readonly matches: (row: FleetRow) => boolean;
}

type OffsetRequest = Extract<EnvoyRequest, { type: "offset" }>;

/** How many sort values form one group in the first step. Times of runs need wide groups: each envoy has its own. */
const firstWidths: Readonly<Record<EnvoySort, OffsetStep["width"]>> = {
  hostname: "chunk",
  status: 1,
  drift: 1,
  reachability: 1,
  policy: 1,
  "last-run": 262_144,
};

/** How much narrower the ranges of the next step are. */
const narrowing = 512;
/** A group of at most this many rows is collected and sorted. */
const rowsMax = 4_000;
/** The most chunk starts that the binary search in a larger group uses as pivots. */
const startsMax = 1_000;

/** The first request on the way to the page that begins at this offset, counted from 0. */
export function pageAt(query: EnvoyQuery, offset: number): EnvoyRequest {
  if (offset === 0) return { type: "page", query };
  return {
    type: "offset",
    query,
    rank: offset - 1,
    from: 0,
    below: Number.MAX_SAFE_INTEGER,
    width: firstWidths[query.sort],
  };
}

const byState: GroupOf = (row, _chunk, _place, policyState) => stateOf(row, policyState);

/** What a request counts, and how it groups the rows. */
export function groupingOf(
  request: Extract<EnvoyRequest, { type: "counts" | "offset" }>,
): Grouping & { readonly filter: EnvoyFilter } {
  if (request.type === "counts") return { filter: withoutStates(request.filter), groupOf: byState, isByState: true };
  const { query, from, below, width } = request;
  const { filter, sort } = query;
  if (sort === "hostname") return { filter, groupOf: (_row, chunk) => chunk, isByState: true };
  const groupOf: GroupOf = (row, chunk, place) => {
    const value = sortValueOf(row, sort);
    if (value < from || value >= below) return null;
    if (width === "chunk") return chunk;
    // With the width "row" each row is a group of its own, whose number encodes where `rowAmong` finds the row.
    return width === "row" ? chunk * chunkRowsMax + place : Math.floor(value / width);
  };
  return { filter, groupOf, isByState: width !== "row" && ["status", "drift", "reachability"].includes(sort) };
}

/** The request that follows a step: the next step, or the page. An offset past the last row leads to an empty page. */
export function nextStep(request: OffsetRequest, fleets: readonly Counted[]): EnvoyRequest {
  const { query, rank, width } = request;
  if (width === "chunk" || width === "row") {
    const row = width === "row" ? rowAmong(request, fleets) : rowAt(request, fleets);
    return { type: "page", query: row === null ? query : { ...query, after: positionOf(row, query.sort) } };
  }
  const sums = new Map<number, number>();
  for (const { counts } of fleets) {
    for (const [group, count] of counts) sums.set(group, (sums.get(group) ?? 0) + count);
  }
  const groups = sorted(sums, ([a], [b]) => (query.descending ? b - a : a - b));
  let before = 0;
  for (const [place, [group, count]] of groups.entries()) {
    const isLast = place === groups.length - 1;
    if (rank - before < count || isLast) {
      const range = { from: group * width, below: (group + 1) * width };
      const next = count <= rowsMax ? "row" : width === 1 ? "chunk" : width / narrowing;
      return { ...request, rank: Math.min(rank - before, count - 1), ...range, width: next };
    }
    before += count;
  }
  return { type: "page", query };
}

/** The row at the rank of a step that counted rows one by one; null without any. */
function rowAmong({ query, rank }: OffsetRequest, fleets: readonly Counted[]): FleetRow | null {
  const rows = fleets.flatMap(({ tree, counts }) =>
    [...counts.keys()].flatMap((at) => tree.chunks[Math.floor(at / chunkRowsMax)]?.rows[at % chunkRowsMax] ?? []),
  );
  const { sort, descending } = query;
  rows.sort((a, b) => comparePositions(positionOf(a, sort), positionOf(b, sort), descending));
  return rows[Math.min(rank, rows.length - 1)] ?? null;
}

/**
 * The row at the rank of a step that counted by chunks. Returns the last row if the rank is beyond it, and null if
 * there are no rows. A binary search over the starts of chunks finds a short range of keys, whose rows are then sorted.
 */
function rowAt({ query, rank, from, below }: OffsetRequest, fleets: readonly Counted[]): FleetRow | null {
  const isCounted = ({ matches }: Counted, row: FleetRow): boolean => {
    const value = sortValueOf(row, query.sort);
    return value >= from && value < below && matches(row);
  };
  const sums = fleets.map(({ tree, counts }) => sumsOf(tree, counts));
  const total = sums.reduce((sum, of) => sum + (of.at(-1) ?? 0), 0);
  if (total === 0) return null;
  const index = query.descending ? Math.max(0, total - 1 - rank) : Math.min(rank, total - 1);
  // The number of counted rows, in all fleets, that sort before the key. Only the chunk with the key is looked into.
  const countBefore = (key: FleetKey): number =>
    fleets.reduce((sum, fleet, place) => {
      const chunk = fleet.tree.chunkOf(key);
      const rows = fleet.tree.chunks[chunk]?.rows;
      if (rows === undefined) return sum;
      const counted = fleet.counts.get(chunk) ?? 0;
      const end = placeIn(rows, key);
      const isAll = counted === rows.length;
      const before = isAll || counted === 0 ? 0 : rows.slice(0, end).filter((row) => isCounted(fleet, row)).length;
      return sum + (sums[place]?.[chunk] ?? 0) + (isAll ? end : before);
    }, 0);
  const starts = startsOf(fleets);
  const low = countLeading(starts, (key) => countBefore(key) <= index);
  const start = required(starts[low - 1], "the first chunk begins before every row");
  const rows = fleets.flatMap((fleet) =>
    rowsBetween(fleet.tree, start, starts[low] ?? null).filter((row) => isCounted(fleet, row)),
  );
  return sorted(rows, compareKeys)[Math.min(index - countBefore(start), rows.length - 1)] ?? start;
}

/** The first rows of the chunks of all fleets, sorted. If there are too many, only every n-th chunk is used. */
function startsOf(fleets: readonly Counted[]): readonly FleetRow[] {
  const count = fleets.reduce((sum, { tree }) => sum + tree.chunks.length, 0);
  const every = Math.ceil(count / startsMax);
  const starts: FleetRow[] = [];
  for (const { tree } of fleets) {
    for (let chunk = 0; chunk < tree.chunks.length; chunk += every) {
      starts.push(required(tree.chunks[chunk], "no chunk at this place").first());
    }
  }
  return sorted(starts, compareKeys);
}

/** The rows from the key `from` up to, but without, `below`. A null `below` means the end of the fleet. */
function rowsBetween(tree: FleetTree, from: FleetKey, below: FleetKey | null): readonly FleetRow[] {
  const first = Math.max(0, tree.chunkOf(from));
  const chunks = tree.chunks.slice(first, below === null ? undefined : tree.chunkOf(below) + 1);
  return chunks.flatMap(({ rows }) =>
    rows.slice(placeIn(rows, from), below === null ? undefined : placeIn(rows, below)),
  );
}

/** The number of these ordered rows before a key. */
function placeIn(rows: readonly FleetRow[], key: FleetKey): number {
  return countLeading(rows, (row) => compareKeys(row, key) < 0);
}

/** Prefix sums: for each chunk the counted rows in all chunks before it, and finally the total. */
function sumsOf({ chunks }: FleetTree, counts: ReadonlyMap<number, number>): readonly number[] {
  let sum = 0;
  const sums = [0];
  for (let chunk = 0; chunk < chunks.length; chunk++) sums.push((sum += counts.get(chunk) ?? 0));
  return sums;
}
