/**
 * Whether a machine has run what the policy gives it. An envoy's row has its hostname and the fingerprint of the catalog
 * that it ran last, and every bolt has the policy. So every bolt can tell, and nothing more has to be sent.
 *
 * Looking a hostname up in the policy takes about a microsecond, too long to repeat for half a million rows. Chunks and
 * trees never change, so what was found in each is kept for as long as the policy is served.
 */
import { memoized } from "../kernel/collections.ts";
import { atOnce, eachInSlices, memoizedInSlices, type Sliced } from "../kernel/slices.ts";
import { countFor } from "../policy/expansion.ts";
import { cratesByName, type LivePolicy } from "../policy/live.ts";
import type { PolicyLine } from "../policy/policy.ts";
import { isServedRow, type FleetRow } from "./fleet-row.ts";
import type { ServedRollout } from "./rollout.ts";
import type { Chunk, FleetTree } from "./fleet-tree.ts";

/**
 * `applied`: its last run, whatever the result, had the catalog that it should have. `pending`: it had another, or there
 * was none. `no-policy`: no line matches its hostname. `unknown`: the bolt that answers cannot tell. `waiting`: a
 * rollout is under way, and it has run the base or an earlier candidate, as it should until its wave, and after
 * its guard has taken the candidate back.
 */
export const policyStates = ["applied", "pending", "no-policy", "unknown", "waiting"] as const;
export type PolicyState = (typeof policyStates)[number];

/** `waiting` is left out without any. */
export type PolicyStateCounts = Readonly<Record<Exclude<PolicyState, "waiting">, number> & { waiting?: number }>;

/** The served rows of a chunk with the same status, drift, reachability and policy state: the first, and how many. */
export interface StateCount {
  readonly row: FleetRow;
  readonly policyState: PolicyState;
  readonly count: number;
}

export interface ChunkStates {
  readonly groups: readonly StateCount[];
  /** The policy state of each row; null if that of the first group holds for all. */
  readonly byPlace: readonly PolicyState[] | null;
}

/** The policy states of the rows under one policy. */
export class PolicyStates {
  /** For a bolt that has not worked out its policy's catalogs yet. */
  static readonly unknown: PolicyStates = new PolicyStates(() => "unknown");
  /** A machine that has made a run had a policy, so a bolt without any has merely not received it. */
  static readonly unpublished: PolicyStates = new PolicyStates((row) => (row.lastRun === 0 ? "no-policy" : "unknown"));

  readonly ofRow: (row: FleetRow) => PolicyState;
  readonly #chunks = new WeakMap<Chunk, ChunkStates>();
  readonly #trees = new WeakMap<FleetTree, Required<PolicyStateCounts>>();

  constructor(ofRow: (row: FleetRow) => PolicyState) {
    this.ofRow = ofRow;
  }

  ofChunk(chunk: Chunk): ChunkStates {
    const known = this.#chunks.get(chunk);
    if (known !== undefined) return known;
    const byPlace = chunk.rows.map(this.ofRow);
    const groups: { readonly row: FleetRow; readonly policyState: PolicyState; count: number }[] = [];
    for (const [place, row] of chunk.rows.entries()) {
      if (!isServedRow(row)) continue;
      const policyState = byPlace[place] ?? "unknown";
      const same = groups.find((group) => group.policyState === policyState && isSameState(group.row, row));
      if (same === undefined) groups.push({ row, policyState, count: 1 });
      else same.count++;
    }
    const states = { groups, byPlace: byPlace.every((one) => one === groups[0]?.policyState) ? null : byPlace };
    this.#chunks.set(chunk, states);
    return states;
  }

  /** The numbers of the served envoys of a fleet. */
  ofTree(tree: FleetTree): Required<PolicyStateCounts> {
    const known = this.#trees.get(tree);
    if (known !== undefined) return known;
    const counts = { applied: 0, pending: 0, "no-policy": 0, unknown: 0, waiting: 0 };
    for (const chunk of tree.chunks)
      for (const { policyState, count } of this.ofChunk(chunk).groups) counts[policyState] += count;
    this.#trees.set(tree, counts);
    return counts;
  }
}

function isSameState(a: FleetRow, b: FleetRow): boolean {
  return a.status === b.status && a.drift === b.drift && a.reachability === b.reachability;
}

/** The catalog of all lines with the same crates and variables. */
export interface WantedCatalog {
  /** The number of its resources, which is what its fingerprint costs. */
  readonly resources: () => number;
  /** Computed on first use. */
  readonly fingerprint: () => string;
}

/** What a policy wants of all machines. */
export interface Wanted {
  readonly catalogs: readonly WantedCatalog[];
  /** The places in `catalogs` of those that the state of a row depends on. */
  readonly placesFor: (row: FleetRow) => readonly number[];
  readonly states: PolicyStates;
}

const wantedByRollout = new WeakMap<ServedRollout, Wanted>();

/** The same object for each call with one policy and rollout. */
export function wantedBy(live: LivePolicy, rollout: ServedRollout | null = null): Wanted {
  if (rollout === null) return wantedByPolicy(live);
  return wantedByRollout.getOrInsertComputed(rollout, () => wantedDuring(rollout, wantedByPolicy(live)));
}

function wantedDuring({ staged, base }: ServedRollout, ofCandidate: Wanted): Wanted {
  const ofBase = base === null ? null : wantedByPolicy(base);
  const states = new PolicyStates((row) => {
    const state = ofCandidate.states.ofRow(row);
    if (state !== "pending") return state;
    const isBehind = ofBase?.states.ofRow(row) === "pending" && row.policyVersion <= (staged.base?.version ?? 0);
    return isBehind ? "pending" : "waiting";
  });
  const placesFor = (row: FleetRow): readonly number[] => [
    ...ofCandidate.placesFor(row),
    ...(ofBase?.placesFor(row) ?? []).map((place) => ofCandidate.catalogs.length + place),
  ];
  return { catalogs: [...ofCandidate.catalogs, ...(ofBase?.catalogs ?? [])], placesFor, states };
}

/** Lines with the same crates and variables share a catalog. `firsts` has one line for each, and `places` points there. */
const distinctLines = memoizedInSlices(function* (_: null, lines: readonly PolicyLine[]) {
  const byContent = new Map<string, number>();
  const firsts: PolicyLine[] = [];
  const places = new Map<PolicyLine | undefined, number>();
  yield* eachInSlices(lines, (line) => {
    const content = JSON.stringify([line.crates, line.variables]);
    const place = byContent.getOrInsertComputed(content, () => firsts.push(line) - 1);
    places.set(line, place);
  });
  return { firsts, places };
});

/** Does the costly part of `wantedBy` beforehand. */
export function* groupInSlices(lines: readonly PolicyLine[]): Sliced<void> {
  yield* distinctLines(null, lines);
}

const wantedByPolicy: (live: LivePolicy) => Wanted = memoized((live: LivePolicy) => {
  const crates = cratesByName(live.policy.crates);
  const { firsts, places } = atOnce(distinctLines(null, live.policy.lines));
  const catalogs = firsts.map((line): WantedCatalog => ({
    resources: () =>
      line.crates.flatMap((name) => crates.get(name) ?? []).reduce((sum, crate) => sum + countFor(crate, line), 0),
    fingerprint: () => live.fingerprintOf(line),
  }));
  const states = new PolicyStates(({ hostname, fingerprint }) => {
    const catalog = catalogs[places.get(live.lineFor(hostname)) ?? catalogs.length];
    if (catalog === undefined) return "no-policy";
    return fingerprint !== "" && catalog.fingerprint() === fingerprint ? "applied" : "pending";
  });
  const placesFor = ({ hostname }: FleetRow): readonly number[] => {
    const place = places.get(live.lineFor(hostname));
    return place === undefined ? [] : [place];
  };
  return { catalogs, placesFor, states };
});
