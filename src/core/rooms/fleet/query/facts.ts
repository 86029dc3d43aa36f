/**
 * The facts of envoys in queries: filters by them, and counts by their values. Both read the agent tables that this
 * bolt holds, so they also cover the envoys of a bolt that is down (FA-105).
 */
import { entryOf, noAgents, type AgentTable } from "../../../fleet-model/agent-table.ts";
import { factTestOf, type FactTest } from "../../../fleet-model/fact-filter.ts";
import type { FactIndex } from "../../../fleet-model/fact-index.ts";
import type { FleetRow } from "../../../fleet-model/fleet-row.ts";
import type { Chunk } from "../../../fleet-model/fleet-tree.ts";
import { commonFacts, untold, type CommonFact, type PackedFacts } from "../../../fleet-model/packed-facts.ts";
import { compareText } from "../../../kernel/collections.ts";
import type { BoltId, EnvoyId } from "../../../kernel/id.ts";
import { compareVersions, unknownFact } from "../../../policy/facts.ts";
import { factGroupsMax, type EnvoyFilter, type FactCounts } from "../../../protocol/envoys.ts";
import type { World } from "../../context.ts";
import type { RowMatcher } from "./envoy-scan.ts";
import { stateGroups, statesAmong, type Grouping } from "./row-tally.ts";
import type { Part, QueryRoom } from "./state.ts";

/** The agent table that is held of a bolt. */
export function tableOf(room: QueryRoom, bolt: BoltId, world: World): AgentTable {
  return bolt === world.self ? room.ownFleet.agents : (room.tables.get(bolt)?.table ?? noAgents);
}

export function heldFacts(room: QueryRoom, bolt: BoltId, envoy: EnvoyId, world: World): PackedFacts | undefined {
  return entryOf(tableOf(room, bolt, world), envoy)?.facts;
}

/** Finds the facts of rows. Scans go through a chunk row by row, so the row after the last one is found at once. */
export class RowFacts {
  readonly index: FactIndex;
  #rows: readonly FleetRow[] = [];
  /** The places of these rows in the index. */
  readonly #places: number[] = [];
  #at = 0;

  constructor(index: FactIndex) {
    this.index = index;
  }

  /** Goes on to the chunk that the scan comes to. Returns whether the place of any of its rows passes the test. */
  enter(chunk: Chunk, test: (place: number) => boolean): boolean {
    this.index.findPlaces(chunk, this.#places);
    this.#rows = chunk.rows;
    this.#at = 0;
    for (let at = 0; at < chunk.rows.length; at++) if (test(this.#places[at] ?? 0)) return true;
    return false;
  }

  placeOf(row: FleetRow): number {
    if (this.#rows[this.#at + 1] === row) this.#at++;
    return this.#rows[this.#at] === row ? (this.#places[this.#at] ?? 0) : this.index.placeOf(row.envoy);
  }
}

const anyFacts: FactTest = { fitsCommon: () => true, fits: () => true };

/** The matcher with a filter by facts. Without a filter it only keeps `facts` in step with the scan. */
export function matchingFacts(matcher: RowMatcher, filter: string | undefined, facts: RowFacts): RowMatcher {
  const { fitsCommon, fits, mayFitAmong } = filter === undefined ? anyFacts : factTestOf(filter);
  const { index } = facts;
  const verdicts = index.commons.map(fitsCommon);
  const mayFit = verdicts.includes(true) && (mayFitAmong === undefined || index.mayHave(mayFitAmong));
  const fitsAt = (place: number): boolean =>
    verdicts[index.kindAt(place)] === true && (mayFitAmong === undefined || fits(index.factsAt(place)));
  return {
    ...matcher,
    matches: (row) => fitsAt(facts.placeOf(row)) && matcher.matches(row),
    excludes: (chunk) => !mayFit || matcher.excludes(chunk) || !facts.enter(chunk, fitsAt),
    isByState: false,
    cost: matcher.cost + 2,
  };
}

/** Divides each group of states by the common facts of its rows. `numbers` gives each such text a number, from 0. */
export function groupingByFacts({ groupOf }: Grouping, facts: RowFacts, numbers: Map<string, number>): Grouping {
  return {
    isByState: false,
    groupOf: (row, chunk, place, policyState) => {
      const common = facts.index.commons[facts.index.kindAt(facts.placeOf(row))] ?? untold.common;
      const number = numbers.getOrInsert(common, numbers.size);
      return number * stateGroups + (groupOf(row, chunk, place, policyState) ?? 0);
    },
  };
}

/** How many of the envoys that fit the filter have each combination of values of these facts. */
export function factCountsOf(
  parts: readonly Pick<Part, "counted">[],
  filter: EnvoyFilter,
  by: readonly CommonFact[],
): FactCounts {
  const states = statesAmong(filter);
  const places = by.map((fact) => commonFacts.indexOf(fact));
  const ofCommon = new Map<string, number>();
  for (const { counted } of parts) {
    const commons = [...(counted?.commons.keys() ?? [])];
    for (const [group, count] of counted?.counts ?? []) {
      const common = commons[Math.floor(group / stateGroups)] ?? untold.common;
      if (states.has(group % stateGroups)) ofCommon.set(common, (ofCommon.get(common) ?? 0) + count);
    }
  }
  const sums = new Map<string, number>();
  for (const [common, count] of ofCommon) {
    const words = common.split(" ");
    const values = places.map((at) => words[at] ?? unknownFact).join(" ");
    sums.set(values, (sums.get(values) ?? 0) + count);
  }
  const largest = [...sums].sort(([a, ofA], [b, ofB]) => ofB - ofA || compareText(a, b));
  const groups = largest.slice(0, factGroupsMax).map(([values, count]) => ({ values: values.split(" "), count }));
  return {
    facts: by,
    groups: groups.sort((a, b) => compareValues(a.values, b.values)),
    others: largest.slice(factGroupsMax).reduce((sum, [, count]) => sum + count, 0),
  };
}

/** Rising, with what is unknown last. */
function compareValues(a: readonly string[], b: readonly string[]): number {
  for (const [at, one] of a.entries()) {
    const other = b[at] ?? "";
    const order =
      Number(one === unknownFact) - Number(other === unknownFact) ||
      compareVersions(one, other) ||
      compareText(one, other);
    if (order !== 0) return order;
  }
  return 0;
}
