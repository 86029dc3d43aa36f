/**
 * Scans one bolt's fleet for one page: the rows that match the filter, in order, after the previous page. A scan pauses
 * when it has used up the work budget of one step and resumes there later, so that no query blocks a bolt (QU-4).
 */
import type { BoltId } from "../../../kernel/id.ts";
import { matches as matchesPattern, parsePattern } from "../../../pattern/glob.ts";
import type { Routing } from "../../../roster/routing.ts";
import { compareKeys, isServedRow, rowSize, type FleetKey, type FleetRow } from "../../../fleet-model/fleet-row.ts";
import { PolicyStates } from "../../../fleet-model/policy-state.ts";
import { misplaced } from "../../../fleet-model/record.ts";
import type { Chunk, FleetTree } from "../../../fleet-model/fleet-tree.ts";
import { isAmong, takenOutMax, type EnvoyPage, type EnvoyFilter, type EnvoyQuery } from "../../../protocol/envoys.ts";
import { comparePositions, positionOf, sortValueOf } from "../../../protocol/envoy-order.ts";
import { fleetLimits } from "../../../protocol/fleet.ts";
import { invariant } from "../../../kernel/assert.ts";

/** What a scan carries from one step to the next. */
export interface ScanProgress {
  /** The last row seen, whether or not it matched. The next step begins after it. */
  readonly at: FleetKey | null;
  /** The candidates. Once `isDone`, they are in page order and at most `limit + 1`; the extra one means `more`. */
  readonly kept: readonly FleetRow[];
  /** At most `takenOutMax` rows of removed envoys, by which the merge hides their outdated rows in other fleets. */
  readonly takenOut: readonly FleetRow[];
  readonly isDone: boolean;
}

export const scanStart: ScanProgress = { at: null, kept: [], takenOut: [], isDone: false };

/** The bytes that an envoy's last-seen time adds to its row in a message. */
const seenBytes = 15;

/** A compiled filter, and its cost for one row; 1 for a filter that only compares fields. */
export interface RowMatcher {
  readonly matches: (row: FleetRow) => boolean;
  readonly cost: number;
  /** Whether the filter depends only on status, drift, reachability and policy state. */
  readonly isByState: boolean;
  /** Whether it has no condition on those four. */
  readonly takesAnyState: boolean;
  readonly states: PolicyStates;
  /** A cheap test, at a cost of 1 per row, that no row of the chunk can match. False means that some may. */
  readonly excludes: (chunk: Chunk) => boolean;
}

/** Whether the envoy is served by another bolt than its hostname routes to, although no operator put it there. */
export function isMisplaced(row: FleetRow, bolt: BoltId, routing: Routing): boolean {
  return isServedRow(row) && misplaced(routing, { hostname: row.hostname, placedBy: row.placedBy, at: bolt }) !== null;
}

/** Compiles a filter for the rows of that bolt. */
export function rowMatcher(
  filter: EnvoyFilter,
  bolt: BoltId,
  routing: Routing,
  states: PolicyStates = PolicyStates.unknown,
): RowMatcher {
  const { status, drift, reachability, policyState, policyVersion, misplaced: requiresMisplaced } = filter;
  const pattern = filter.hostname === null ? null : parsePattern(filter.hostname);
  const glob = pattern?.ok === true ? pattern.value : null;
  const matches = (row: FleetRow): boolean =>
    isServedRow(row) &&
    isAmong(row.status, status) &&
    isAmong(row.drift, drift) &&
    isAmong(row.reachability, reachability) &&
    (policyVersion === null || row.policyVersion === policyVersion) &&
    (glob === null || matchesPattern(glob, row.hostname)) &&
    (policyState === null || isAmong(states.ofRow(row), policyState)) &&
    (requiresMisplaced === null || isMisplaced(row, bolt, routing) === requiresMisplaced);
  // The costs are relative to comparing the fields of one row. A glob that is split into literal `pieces` is cheaper to
  // match than any other, and routing a hostname to see whether it is misplaced costs most.
  const globCost = glob === null ? 0 : glob.pieces === null ? 8 : 2;
  const parts = glob === null ? [] : (glob.pieces ?? [glob.prefix, glob.suffix]).filter((part) => part !== "");
  const excludes = (chunk: Chunk): boolean =>
    parts.some((part) => !chunk.hasInHostname(part)) ||
    (policyState !== null && !states.ofChunk(chunk).groups.some((group) => isAmong(group.policyState, policyState)));
  const isByState = glob === null && policyVersion === null && requiresMisplaced === null;
  const cost = 1 + globCost + (policyState === null ? 0 : 4) + (requiresMisplaced === null ? 0 : 30);
  const takesAnyState = (status ?? drift ?? reachability ?? policyState) === null;
  return { matches, excludes, isByState, takesAnyState, states, cost };
}

/**
 * Continues a scan until it is done or has used up `budget`. `tree` yields its rows by hostname, which gives two cases:
 *
 *   sort        begins at        ends at                `kept` on the way
 *   hostname    `query.after`    match `limit + 1`      is in page order
 *   any other   the first row    the last row           is sorted and cut to `limit + 1` when it exceeds `4 * limit`
 *
 * In both, `kept` includes the best `limit + 1` matches after the cursor among the rows up to `at`. Letting it grow to
 * four pages spreads the cost of one sort over many rows.
 */
export function continueScan(
  progress: ScanProgress,
  tree: FleetTree,
  query: EnvoyQuery,
  matcher: RowMatcher,
  budget: number,
): { readonly progress: ScanProgress; readonly cost: number } {
  const { sort, descending, after, limit } = query;
  invariant(!progress.isDone, "a scan is continued after its end");
  // Otherwise `slice` would get a negative count, which it reads as "all but so many".
  invariant(progress.takenOut.length <= takenOutMax, "a scan has more removed envoys than a page may carry");
  const start = progress.at ?? (sort === "hostname" ? after : null);
  const kept = [...progress.kept];
  const takenOut = [...progress.takenOut];
  const isAfterCursor = followsPosition(query);
  // Unless `cutoff` is null, `kept` has `limit + 1` rows whose sort value is `cutoff` or better.
  let cutoff = sort === "hostname" ? null : keepFirstPage(kept, query);
  let left = budget;
  let at = progress.at;
  for (const { chunk, rows } of tree.chunksFrom(start, descending)) {
    // A chunk is skipped whole or not at all. If `left` does not cover that, the loop below still advances `at`.
    if (rows.length <= left && matcher.excludes(chunk)) {
      left -= rows.length;
      // An outdated row in another fleet may match by policy state or facts although nothing here does, so the merge
      // still needs the removals. A hostname that rules out a row here rules it out there too.
      if (query.filter.policyState !== null || query.filter.facts !== undefined)
        takenOut.push(...chunk.takenOut().slice(0, takenOutMax - takenOut.length));
      at = rows.at(-1) ?? at;
      continue;
    }
    for (const row of rows) {
      // The test precedes the charge, so any positive `budget` advances `at`, and `cost` may exceed it by one row.
      if (left <= 0) return { progress: { at, kept, takenOut, isDone: false }, cost: budget - left };
      left -= matcher.cost;
      at = row;
      if (!isServedRow(row) && takenOut.length < takenOutMax) takenOut.push(row);
      if (!matcher.matches(row)) continue;
      if (sort === "hostname") {
        if (kept.push(row) > limit) return { progress: { at, kept, takenOut, isDone: true }, cost: budget - left };
        continue;
      }
      const value = sortValueOf(row, sort);
      // A tie with `cutoff` loses too: hostnames break ties, in the direction in which the scan meets them.
      if (cutoff !== null && (descending ? value <= cutoff : value >= cutoff)) continue;
      if (isAfterCursor(row, value) && kept.push(row) > 4 * limit) cutoff = keepFirstPage(kept, query);
    }
  }
  if (sort !== "hostname") keepFirstPage(kept, query);
  return { progress: { at, kept, takenOut, isDone: true }, cost: budget - left };
}

/** Returns a test whether a row comes after the query's cursor. It must be given the rows in scan order. */
function followsPosition({ sort, descending, after }: EnvoyQuery): (row: FleetRow, value: number) => boolean {
  if (after === null) return () => true;
  // Among rows with the cursor's value, all that follow the first one past the cursor are past it too.
  let isPast = false;
  return (row, value) => {
    if (value !== after.value) return descending ? value < after.value : value > after.value;
    isPast ||= comparePositions(positionOf(row, sort), after, descending) > 0;
    return isPast;
  };
}

/** The page of a scan that is done: at most the requested number of rows, as many as fit a message. */
export function pageOf({ kept, takenOut }: ScanProgress, { limit }: EnvoyQuery): EnvoyPage {
  let bytes = takenOut.reduce((sum, row) => sum + rowSize(row), 0);
  let count = 0;
  for (const row of kept.slice(0, limit)) {
    bytes += rowSize(row) + seenBytes;
    if (bytes > fleetLimits.pageBytes) break;
    count++;
  }
  return { rows: kept.slice(0, count), more: count < kept.length, ...(takenOut.length > 0 && { takenOut }) };
}

/** Sorts the rows and drops those beyond the page; returns the value of the last one when the page is full. */
function keepFirstPage(kept: FleetRow[], { sort, descending, limit }: EnvoyQuery): number | null {
  kept.sort((a, b) => {
    const order = sortValueOf(a, sort) - sortValueOf(b, sort) || compareKeys(a, b);
    return descending ? -order : order;
  });
  kept.length = Math.min(kept.length, limit + 1);
  const last = kept[limit];
  return last === undefined ? null : sortValueOf(last, sort);
}
