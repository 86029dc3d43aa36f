/**
 * Counts the rows of one fleet in groups, within the work budget of a step (QU-4), and derives an answer's counts from
 * these tallies. A row's state combines its status, drift, reachability and policy state, so one pass serves all.
 */
import { reachabilities, type FleetRow } from "../../../fleet-model/fleet-row.ts";
import type { FleetTree } from "../../../fleet-model/fleet-tree.ts";
import { policyStates, type PolicyState } from "../../../fleet-model/policy-state.ts";
import { drifts, statuses } from "../../../fleet-model/run-codec.ts";
import { invariant, required } from "../../../kernel/assert.ts";
import { isAmong, type EnvoyCounts, type EnvoyFilter } from "../../../protocol/envoys.ts";
import type { RowMatcher } from "./envoy-scan.ts";

/** Progress through the chunks of a fleet, and the rows counted so far by their group. */
export interface Tally {
  /** The first chunk that is not in `counts`. The tally is done when this is the number of chunks. */
  chunk: number;
  readonly counts: Map<number, number>;
  /** In a count by facts, the common facts that have been met, with their numbers (facts.ts). */
  readonly commons: Map<string, number>;
}

export function startTally(): Tally {
  return { chunk: 0, counts: new Map(), commons: new Map() };
}

/** The size of a small array cache in front of the map of counts, which is slower to update. */
const slots = 512;

/** A row's group, given its chunk and its place in it: a whole number from 0, or null if the row is not counted. */
export type GroupOf = (row: FleetRow, chunk: number, place: number, policyState: PolicyState) => number | null;

export interface Grouping {
  readonly groupOf: GroupOf;
  /** Whether rows of one chunk with the same state are in the same group. */
  readonly isByState: boolean;
}

/**
 * Counts the matching rows of as many whole chunks as the budget allows, and returns the cost. If the next chunk does
 * not fit, the rest of the budget counts as spent, so that the caller ends its step.
 *
 * Updating a Map for each row is slow, so a count passes through two buffers, and is in one place at a time:
 *
 *   take --> runSize --addRun--> slotSizes --flushSlot--> tally.counts
 *
 * The buffers are flushed before returning. `counts` then covers exactly the chunks before `tally.chunk`.
 */
export function continueTally(
  tally: Tally,
  { chunks }: FleetTree,
  { matches, excludes, cost, isByState, takesAnyState, states }: RowMatcher,
  { groupOf, isByState: isGroupedByState }: Grouping,
  budget: number,
): number {
  const { counts } = tally;
  let left = budget;
  // Neighboring rows are mostly in the same group, so each such run is added at once.
  let runGroup = 0;
  let runSize = 0;
  // Runs are first added up in a cache: slot `group % slots` holds one group and its count, and is written to `counts`
  // when another group needs the slot.
  const slotGroups = new Float64Array(slots);
  const slotSizes = new Uint32Array(slots);
  let unflushed = 0;
  const flushSlot = (slot: number): void => {
    const slotGroup = slotGroups[slot] ?? 0;
    const count = slotSizes[slot] ?? 0;
    if (count > 0) counts.set(slotGroup, (counts.get(slotGroup) ?? 0) + count);
    unflushed -= count;
    slotSizes[slot] = 0;
  };
  const addRun = (): void => {
    const slot = runGroup % slots;
    if (slotGroups[slot] !== runGroup) flushSlot(slot);
    slotGroups[slot] = runGroup;
    slotSizes[slot] = (slotSizes[slot] ?? 0) + runSize;
    unflushed += runSize;
  };
  // Every sample row matches then, and reading them all would be most of the work.
  const takesAll = isByState && isGroupedByState && takesAnyState;
  const take = (row: FleetRow, place: number, policyState: PolicyState, times: number): void => {
    const group = takesAll || matches(row) ? groupOf(row, tally.chunk, place, policyState) : null;
    if (group === null) return;
    if (group !== runGroup) {
      addRun();
      runGroup = group;
      runSize = 0;
    }
    runSize += times;
  };
  for (; tally.chunk < chunks.length; tally.chunk++) {
    const chunk = required(chunks[tally.chunk], "no chunk at this place");
    const { rows } = chunk;
    // `tally` has no position within a chunk, so a chunk is counted whole or left for the next step.
    if (rows.length * cost > left) {
      left = 0;
      break;
    }
    if (excludes(chunk)) {
      left -= rows.length;
      continue;
    }
    left -= rows.length * cost;
    const { groups: samples, byPlace } = states.ofChunk(chunk);
    // `byPlace` is null when all rows of the chunk have the same policy state.
    const sharedState = samples[0]?.policyState ?? "unknown";
    let place = 0;
    // If only the state matters, one sample row stands for all rows of the chunk that have its state.
    if (isByState && isGroupedByState)
      for (const { row, policyState, count } of samples) take(row, 0, policyState, count);
    else
      for (const row of rows) {
        take(row, place, byPlace?.[place] ?? sharedState, 1);
        place++;
      }
  }
  addRun();
  for (let slot = 0; slot < slots; slot++) flushSlot(slot);
  // A negative or fractional group has no slot, and a typed array would drop its rows without an error.
  invariant(unflushed === 0, "a tally has lost rows in its cache");
  return budget - left;
}

/** Above every `stateOf`. It is a prime, so that its multiples spread over the slots of a tally. */
export const stateGroups = 163;

/** Packs a state into one group number. */
export function stateOf(
  { status, drift, reachability }: Pick<FleetRow, "status" | "drift" | "reachability">,
  policyState: PolicyState,
): number {
  // Compared one by one, which is much faster than `indexOf` for half a million rows.
  const ofStatus = status === "converged" ? 0 : status === "failed" ? 1 : status === "degraded" ? 2 : 3;
  const ofDrift = drift === "none" ? 0 : drift === "changed" ? 1 : 2;
  const ofPolicy = policyState === "applied" ? 0 : policyState === "pending" ? 1 : policyStates.indexOf(policyState);
  return 32 * ofPolicy + 8 * ofStatus + 2 * ofDrift + (reachability === "online" ? 0 : 1);
}

const allStates = statuses.flatMap((status) =>
  drifts.flatMap((drift) =>
    reachabilities.flatMap((reachability) =>
      policyStates.map((policyState) => ({ status, drift, reachability, policyState })),
    ),
  ),
);

/** Whether a state fits the filter's conditions on states. */
export function fitsState(state: (typeof allStates)[number], filter: EnvoyFilter): boolean {
  return (
    isAmong(state.status, filter.status) &&
    isAmong(state.drift, filter.drift) &&
    isAmong(state.reachability, filter.reachability) &&
    isAmong(state.policyState, filter.policyState)
  );
}

/** The groups of the states that fit a filter. */
export function statesAmong(filter: EnvoyFilter): ReadonlySet<number> {
  return new Set(allStates.flatMap((state) => (fitsState(state, filter) ? stateOf(state, state.policyState) : [])));
}

/** The filter without its conditions on states. */
export function withoutStates(filter: EnvoyFilter): EnvoyFilter {
  return { ...filter, status: null, drift: null, reachability: null, policyState: null };
}

/** The counts of an answer. The tallies must be grouped by `stateOf`, of rows that match `withoutStates(filter)`. */
export function countsOf(tallies: readonly ReadonlyMap<number, number>[], filter: EnvoyFilter): EnvoyCounts {
  const sums = new Map<number, number>();
  for (const counts of tallies)
    for (const [group, size] of counts) sums.set(group % stateGroups, (sums.get(group % stateGroups) ?? 0) + size);
  const found = allStates.flatMap((state) => {
    const size = sums.get(stateOf(state, state.policyState));
    return size === undefined ? [] : { state, size };
  });
  const count = (choice: Partial<EnvoyFilter>): number => {
    const chosen = { ...filter, ...choice };
    return found.reduce((sum, { state, size }) => sum + (fitsState(state, chosen) ? size : 0), 0);
  };
  const waiting = count({ policyState: "waiting" });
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
    policyState: {
      applied: count({ policyState: "applied" }),
      pending: count({ policyState: "pending" }),
      "no-policy": count({ policyState: "no-policy" }),
      unknown: count({ policyState: "unknown" }),
      ...(waiting === 0 ? {} : { waiting }),
    },
  };
}
