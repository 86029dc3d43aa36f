/**
 * Rows of one fleet counted by their state, within the budget of a step (QU-4), and the counts of an answer made of
 * them: one look at each row is enough for all axes (QU-10).
 */
import { reachabilities, type FleetRow } from "../../fleet-model/fleet-row.ts";
import type { FleetTree } from "../../fleet-model/fleet-tree.ts";
import { drifts, statuses } from "../../fleet-model/run-codec.ts";
import { required } from "../../kernel/assert.ts";
import type { EnvoyCounts, EnvoyFilter } from "../../protocol/envoys.ts";
import type { RowMatcher } from "./envoy-scan.ts";

/** Progress through the chunks of a fleet, and the rows counted so far by their group. */
export interface Tally {
  chunk: number;
  readonly counts: Map<number, number>;
}

/** Groups that are counted in arrays at a time, which is faster than in a map. */
const slots = 512;

/** The group that a row is counted in, at its place in this chunk; null for none. */
export type GroupOf = (row: FleetRow, chunk: number, place: number) => number | null;

export interface Grouping {
  readonly groupOf: GroupOf;
  /** Whether rows of one chunk with the same status, drift and reachability are in the same group. */
  readonly isByState: boolean;
}

/**
 * Counts the matching rows of as many chunks as the budget is enough for, and returns the cost. What is left of a
 * budget that the next chunk does not fit is used up.
 */
export function continueTally(
  tally: Tally,
  { chunks }: FleetTree,
  { matches, excludes, cost, isByState }: RowMatcher,
  { groupOf, isByState: isGroupedByState }: Grouping,
  budget: number,
): number {
  const { counts } = tally;
  let left = budget;
  // Neighbors are mostly in the same group, so that they are added together.
  let group = 0;
  let size = 0;
  const groups = new Float64Array(slots);
  const sizes = new Uint32Array(slots);
  const empty = (slot: number): void => {
    const of = groups[slot] ?? 0;
    const count = sizes[slot] ?? 0;
    if (count > 0) counts.set(of, (counts.get(of) ?? 0) + count);
    sizes[slot] = 0;
  };
  const add = (): void => {
    const slot = group % slots;
    if (groups[slot] !== group) empty(slot);
    groups[slot] = group;
    sizes[slot] = (sizes[slot] ?? 0) + size;
  };
  const take = (row: FleetRow, place: number, times: number): void => {
    const next = matches(row) ? groupOf(row, tally.chunk, place) : null;
    if (next === null) return;
    if (next !== group) {
      add();
      [group, size] = [next, 0];
    }
    size += times;
  };
  for (; tally.chunk < chunks.length; tally.chunk++) {
    const chunk = required(chunks[tally.chunk], "no chunk at this place");
    const { rows } = chunk;
    if (rows.length * cost > left) {
      left = 0;
      break;
    }
    if (excludes(chunk)) {
      left -= rows.length;
      continue;
    }
    left -= rows.length * cost;
    let place = 0;
    if (isByState && isGroupedByState) for (const state of chunk.states()) take(state.row, 0, state.count);
    else for (const row of rows) take(row, place++, 1);
  }
  add();
  for (let slot = 0; slot < slots; slot++) empty(slot);
  return budget - left;
}

/** The states that an answer counts, as one number. */
export function stateOf({ status, drift, reachability }: Pick<FleetRow, "status" | "drift" | "reachability">): number {
  // Compared one by one, which is much faster than `indexOf` for half a million rows.
  const ofStatus = status === "converged" ? 0 : status === "failed" ? 1 : status === "degraded" ? 2 : 3;
  const ofDrift = drift === "none" ? 0 : drift === "changed" ? 1 : 2;
  return 8 * ofStatus + 2 * ofDrift + (reachability === "online" ? 0 : 1);
}

/** The filter without what `stateOf` tells apart. */
export function withoutStates(filter: EnvoyFilter): EnvoyFilter {
  return { ...filter, status: null, drift: null, reachability: null };
}

/** The counts for a filter, of rows that match it but for their states. */
export function countsOf(tallies: readonly ReadonlyMap<number, number>[], filter: EnvoyFilter): EnvoyCounts {
  const count = (choice: Partial<EnvoyFilter>): number => {
    const chosen = { ...filter, ...choice };
    let sum = 0;
    for (const status of chosen.status === null ? statuses : [chosen.status]) {
      for (const drift of chosen.drift === null ? drifts : [chosen.drift]) {
        for (const reachability of chosen.reachability === null ? reachabilities : [chosen.reachability]) {
          const state = stateOf({ status, drift, reachability });
          for (const counts of tallies) sum += counts.get(state) ?? 0;
        }
      }
    }
    return sum;
  };
  return {
    total: count({}),
    status: {
      "no-data": count({ status: "no-data" }),
      converged: count({ status: "converged" }),
      degraded: count({ status: "degraded" }),
      failed: count({ status: "failed" }),
    },
    drift: {
      none: count({ drift: "none" }),
      changed: count({ drift: "changed" }),
      diverged: count({ drift: "diverged" }),
    },
    reachability: { online: count({ reachability: "online" }), offline: count({ reachability: "offline" }) },
  };
}
