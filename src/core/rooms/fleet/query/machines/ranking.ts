/**
 * Decides where a machine is when several fleets have it: the highest placement counts (QU-120). The result is a function
 * of the fleets and of the standings of their bolts. Every status needs it, so this cache looks only at the rows that have
 * changed since it was last asked.
 */
import { compareKeys, isServedRow, type FleetRow, type SourcedRow } from "../../../../fleet-model/fleet-row.ts";
import { FleetTree, type RowChange } from "../../../../fleet-model/fleet-tree.ts";
import { compareHeights } from "../../../../fleet-model/placement.ts";
import { compareText, memoized } from "../../../../kernel/collections.ts";
import type { BoltId, EnvoyId } from "../../../../kernel/id.ts";

export interface ReportedFleet {
  readonly tree: FleetTree;
  readonly standing: "active" | "fenced" | "departed";
}

/** What is left of the report of one bolt. */
interface Ranked {
  report: ReportedFleet;
  /** The rows that do not count, each with the bolt whose row does. */
  readonly outranked: Map<FleetRow, BoltId>;
  readonly takenBy: Map<BoltId, number>;
  /** The report without those rows; null when it has to be made anew. */
  tree: FleetTree | null;
  /** The rows that have entered or left `outranked` since `tree` was made. */
  readonly flipped: Set<FleetRow>;
}

const noReport: ReportedFleet = { tree: FleetTree.empty, standing: "active" };

/** Up to so many rows are always ranked. The index takes about 70 bytes for each. */
const rowsAlwaysRanked = 20_000;

const hasMoved = memoized(({ chunks }: FleetTree) => ({ any: chunks.some((chunk) => chunk.moved().length > 0) }));

/** Whether these are large fleets in which every machine still has its first placement, so that no row is higher. */
function areUnmoved(reports: ReadonlyMap<BoltId, ReportedFleet>): boolean {
  let rows = 0;
  for (const { tree } of reports.values()) rows += tree.size;
  return (
    rows > rowsAlwaysRanked &&
    [...reports.values()].every(({ tree, standing }) => standing === "active" && !hasMoved(tree).any)
  );
}

export class Ranking {
  /** The last reports, if they count as they are. They are indexed only when a row is looked up by its key. */
  #unmoved: ReadonlyMap<BoltId, ReportedFleet> | null = null;
  readonly #bolts = new Map<BoltId, Ranked>();
  /** The row that counts, for every machine. */
  readonly #best = new Map<EnvoyId, SourcedRow>();
  /** All rows of the few machines that have several. */
  readonly #rivals = new Map<EnvoyId, readonly SourcedRow[]>();

  /** Ranks these fleets. The other methods answer for the last call. */
  rank(reports: ReadonlyMap<BoltId, ReportedFleet>): void {
    this.#unmoved = areUnmoved(reports) ? reports : null;
    // An index that exists is kept up, or it would hold on to old rows.
    if (this.#unmoved === null || this.#best.size > rowsAlwaysRanked) this.#index(reports);
  }

  #index(reports: ReadonlyMap<BoltId, ReportedFleet>): void {
    for (const bolt of this.#bolts.keys()) if (!reports.has(bolt)) this.#follow(bolt, noReport);
    for (const [bolt, report] of reports) this.#follow(bolt, report);
  }

  rowOf(envoy: EnvoyId): SourcedRow | undefined {
    if (this.#unmoved !== null) this.#index(this.#unmoved);
    return this.#best.get(envoy);
  }

  /** The fleet of a bolt without the rows that do not count. It is the very tree of its report if all do. */
  fleetOf(bolt: BoltId): FleetTree {
    if (this.#unmoved !== null) return (this.#unmoved.get(bolt) ?? noReport).tree;
    const ranked = this.#at(bolt);
    const { report, outranked, flipped } = ranked;
    const changeOf = (row: FleetRow): RowChange => ({ before: row, after: outranked.has(row) ? null : row });
    if (outranked.size === 0) ranked.tree = report.tree;
    else
      ranked.tree =
        ranked.tree?.with([...flipped].map(changeOf)) ?? report.tree.with([...outranked.keys()].map(changeOf));
    if (flipped.size > 0) flipped.clear();
    return ranked.tree;
  }

  /** How many machines of this bolt's report each other bolt has, or has removed. */
  takenFrom(bolt: BoltId): ReadonlyMap<BoltId, number> {
    if (this.#unmoved !== null) return new Map();
    return new Map([...this.#at(bolt).takenBy].filter(([by, count]) => by !== bolt && count > 0));
  }

  #at(bolt: BoltId): Ranked {
    let ranked = this.#bolts.get(bolt);
    if (ranked === undefined) {
      ranked = { report: noReport, outranked: new Map(), takenBy: new Map(), tree: null, flipped: new Set() };
      this.#bolts.set(bolt, ranked);
    }
    return ranked;
  }

  #follow(bolt: BoltId, report: ReportedFleet): void {
    const ranked = this.#at(bolt);
    const before = ranked.report;
    ranked.report = report;
    if (report.tree !== before.tree) {
      ranked.tree = null;
      for (const change of report.tree.changesSince(before.tree)) this.#change(bolt, change);
    }
    if (report.standing !== before.standing) for (const [envoy, rows] of this.#rivals) this.#judge(envoy, rows);
  }

  #change(bolt: BoltId, { before, after }: RowChange): void {
    const envoy = (before ?? after)?.envoy;
    if (envoy === undefined) return;
    const best = this.#best.get(envoy);
    const rivals = best && this.#rivals.get(envoy);
    if (best === undefined || (before !== null && rivals === undefined)) {
      if (after === null) this.#best.delete(envoy);
      else this.#best.set(envoy, { row: after, bolt });
      return;
    }
    if (before !== null) this.#setOutranked({ row: before, bolt }, undefined);
    const others = (rivals ?? [best]).filter((one) => one.bolt !== bolt || one.row !== before);
    this.#judge(envoy, after === null ? others : [...others, { row: after, bolt }]);
  }

  /**
   * The key of a former member may have been stolen, and may have signed any placement. So its rows do not count against
   * an active bolt that serves the machine.
   */
  #judge(envoy: EnvoyId, rows: readonly SourcedRow[]): void {
    const standingOf = ({ bolt }: SourcedRow): ReportedFleet["standing"] => this.#at(bolt).report.standing;
    const isServed = rows.some((one) => standingOf(one) === "active" && isServedRow(one.row));
    const trusted = isServed ? rows.filter((one) => standingOf(one) !== "departed") : rows;
    const best = trusted.reduce((a, b) => (compareRivals(b, a) > 0 ? b : a));
    this.#best.set(envoy, best);
    if (rows.length > 1) this.#rivals.set(envoy, rows);
    else this.#rivals.delete(envoy);
    for (const one of rows) this.#setOutranked(one, one === best ? undefined : best.bolt);
  }

  #setOutranked({ row, bolt }: SourcedRow, by: BoltId | undefined): void {
    const { outranked, takenBy, flipped } = this.#at(bolt);
    const before = outranked.get(row);
    if (before === by) return;
    if (by === undefined) outranked.delete(row);
    else outranked.set(row, by);
    if ((by === undefined || before === undefined) && !flipped.delete(row)) flipped.add(row);
    if (!isServedRow(row)) return;
    if (before !== undefined) takenBy.set(before, (takenBy.get(before) ?? 0) - 1);
    if (by !== undefined) takenBy.set(by, (takenBy.get(by) ?? 0) + 1);
  }
}

/** The row of a removal has the lowest placement that the machine can get again, so it loses a tie. */
function compareRivals(a: SourcedRow, b: SourcedRow): number {
  const byService = Number(isServedRow(a.row)) - Number(isServedRow(b.row));
  return compareHeights(a.row, b.row) || byService || compareText(a.bolt, b.bolt) || compareKeys(a.row, b.row);
}
