/**
 * Orders the published versions of the policy; the last one is live (PO-7, PO-101). The order is that of their rows,
 * which prefers the longer of two branches. That would let a bolt that was declared dead undo what was published in its
 * absence, so a PREFACE row before a POLICY row can put that version above such a branch.
 *
 * A version "knows" the rows that its publisher is proven to have had. No version is put above one that knows it.
 * docs/contributing/decisions/policy.md has the reasons.
 */
import type { BoltId, RowId } from "../kernel/id.ts";
import { cover } from "../kernel/coverage.ts";
import type { Stage } from "./rollout-rows.ts";
import type { RowIndex } from "./row-index.ts";
import { parentsOf } from "./row-validation.ts";
import { compareRows, type Preface, type Row } from "./row.ts";
import type { PublishedPolicy } from "./view.ts";

/** How deep versions that make way for one may have others make way for them. Only forged rows get near it. */
const depthMax = 64;

/** The PREFACE of a POLICY row. A ROLLBACK row may stand between the two. */
export function prefaceOf(index: RowIndex, policy: RowId): Preface | undefined {
  const body = index.get(policy)?.message.body;
  const last = index.prevOf(policy)?.message;
  const before = last?.body.kind === "rollback" ? index.prevOf(last.id)?.message.body : last?.body;
  return body?.kind === "policy" && before?.kind === "preface" && before.tree === body.tree ? before : undefined;
}

/** The STAGE of a POLICY row. A PREFACE and a ROLLBACK row may stand between the two. */
export function stageOf(index: RowIndex, policy: RowId, tree: string): Stage | undefined {
  let before = index.prevOf(policy)?.message;
  for (const kind of ["rollback", "preface"]) if (before?.body.kind === kind) before = index.prevOf(before.id)?.message;
  return before?.body.kind === "stage" && before.body.tree === tree ? before.body : undefined;
}

/**
 * Stored by 0.6.0: restatements. Returns the version that this POLICY row only repeats; undefined for one of its own.
 * A publish never has the number of an earlier version, so it is not taken for the second half of one that a crash cut.
 */
export function restatedBy(index: RowIndex, policy: RowId): RowId | undefined {
  const body = index.get(policy)?.message.body;
  const before = index.prevOf(policy)?.message.body;
  if (body?.kind !== "policy" || before?.kind !== "restatement") return undefined;
  return before.tree === body.tree && before.version === body.version ? before.row : undefined;
}

/** The RETURN rows that come before this row in its author's log. */
export function returnsBefore(index: RowIndex, { id, origin }: Row): readonly Row[] {
  return index
    .returnsOf(origin)
    .map(({ message }) => message)
    .filter((one) => index.isAncestorByPrev(one.id, id));
}

/** A growing set of rows: those that were added, and all that they know. */
export class Knowledge {
  readonly #index: RowIndex;
  readonly #rankMin: number;
  readonly #hasShown: boolean;
  readonly #rows = new Set<RowId>();

  /**
   * Rows below `rankMin` are left out. With `hasShown`, a version also knows those that machines had shown to its
   * publisher, who saw neither their rows nor their content.
   */
  constructor(index: RowIndex, rankMin = 0, hasShown = false) {
    this.#index = index;
    this.#rankMin = rankMin;
    this.#hasShown = hasShown;
  }

  has(id: RowId): boolean {
    return this.#rows.has(id);
  }

  rows(): readonly RowId[] {
    return [...this.#rows];
  }

  add(start: RowId): this {
    const due = [start];
    for (let id = due.pop(); id !== undefined; id = due.pop()) {
      const row = this.#index.get(id);
      if (row === undefined || row.message.rank < this.#rankMin || this.#rows.has(id)) continue;
      this.#rows.add(id);
      due.push(...parentsOf(row), ...this.#knownBeside(row.message));
    }
    return this;
  }

  /**
   * What a row knows without descending from it. Older bolts write no PREFACE, but they number a version one above the
   * highest that they have, which names that one unless two have its number.
   */
  #knownBeside({ id, rank, body }: Row): readonly RowId[] {
    const index = this.#index;
    if (body.kind === "preface") return this.#hasShown ? [...body.known, ...body.shown] : body.known;
    if (body.kind !== "policy" || prefaceOf(index, id) !== undefined) return [];
    const [only, other] = index
      .policiesNumbered(body.version - 1)
      .filter(({ message }) => restatedBy(index, message.id) === undefined);
    return only !== undefined && other === undefined && only.message.rank < rank ? [only.message.id] : [];
  }
}

/** Puts versions, given in row order, into the order in which each replaces those before it. */
export function orderPolicies(index: RowIndex, versions: readonly PublishedPolicy[]): readonly PublishedPolicy[] {
  const unplaced = new Map(versions.map((one) => [one.row, one]));
  const ordered: PublishedPolicy[] = [];
  const fenced = new FencedVersions(index, unplaced);
  /** `above`: the versions that wait for this one to be placed below them. No unplaced rank is below `rankMin`. */
  const place = (row: Row, above: readonly RowId[], rankMin: number): void => {
    const version = unplaced.get(row.id);
    if (version === undefined) return;
    unplaced.delete(row.id);
    const preface = above.length < depthMax ? prefaceOf(index, row.id) : undefined;
    if (preface !== undefined) {
      const waiting = [...above, row.id];
      const shown = rowsOf(index, preface.shown).filter(({ id }) => unplaced.has(id));
      const outranked = [...fenced.beatenBy(row, preface, rankMin), ...shown.map((one) => [one])];
      const below = withHistory(index, outranked, waiting, rankMin);
      if (below.length > 0) cover("a version was put above a longer branch");
      for (const one of below) place(one, waiting, rankMin);
    }
    ordered.push(version);
  };
  for (const row of rowsOf(index, [...unplaced.keys()])) place(row, [], row.rank);
  return ordered;
}

/**
 * Finds the unplaced versions that bolts have written while they were fenced. Every version of a failover names the same
 * TAKEOVER, so the log is searched once for them all, and only between the failover and the RETURN. Otherwise a week of
 * failover would slow down every publish of the following years.
 */
class FencedVersions {
  readonly #index: RowIndex;
  readonly #unplaced: ReadonlyMap<RowId, unknown>;
  readonly #branches = new Map<`${BoltId} ${RowId}`, readonly Set<Row>[]>();

  constructor(index: RowIndex, unplaced: ReadonlyMap<RowId, unknown>) {
    this.#index = index;
    this.#unplaced = unplaced;
  }

  /** Those that `version` claims to stand above, for each branch of a fenced log with the oldest first. */
  beatenBy(version: Row, { fenced }: Preface, rankMin: number): Iterable<Row>[] {
    return fenced.flatMap(({ bolt, takeover }) => {
      if (bolt === version.origin) return [];
      const branches = this.#branches.get(`${bolt} ${takeover}`) ?? this.#search(bolt, takeover, rankMin);
      this.#branches.set(`${bolt} ${takeover}`, branches);
      return branches.filter(({ size }) => size > 0).map((branch) => this.#beatenIn(branch, version));
    });
  }

  /** Two publishers that have fenced each other claim nothing by that. */
  *#beatenIn(branch: Set<Row>, version: Row): Iterable<Row> {
    for (const row of branch) {
      if (!this.#unplaced.has(row.id)) branch.delete(row);
      else if (!isFencedIn(this.#index, prefaceOf(this.#index, row.id), version)) yield row;
    }
  }

  #search(bolt: BoltId, takeover: RowId, rankMin: number): Set<Row>[] {
    const index = this.#index;
    const returns = index
      .returnsOf(bolt)
      .filter(({ message: { body } }) => body.kind === "return" && body.takeovers.includes(takeover));
    return index.headIds(bolt).map((head) => {
      const rows: Row[] = [];
      const end = returns.find(({ message }) => index.isAncestorByPrev(message.id, head)) ?? index.get(head);
      for (let row = end?.message; row !== undefined && row.rank >= rankMin; row = index.prevOf(row.id)?.message)
        if (this.#unplaced.has(row.id)) rows.push(row);
      return new Set(rows.reverse());
    });
  }
}

/** Whether the preface names a TAKEOVER of this row's author that the author had not ended when it wrote the row. */
function isFencedIn(index: RowIndex, preface: Preface | undefined, row: Row): boolean {
  if (preface === undefined) return false;
  const ended = returnsBefore(index, row).flatMap(({ body }) => (body.kind === "return" ? body.takeovers : []));
  return preface.fenced.some(({ bolt, takeover }) => bolt === row.origin && !ended.includes(takeover));
}

/**
 * The rows of these branches that know none of `unknown`, with all rows that they know, in row order. A row knows all
 * that is before it in its branch, so the first that knows too much ends the branch.
 */
function withHistory(
  index: RowIndex,
  branches: readonly Iterable<Row>[],
  unknown: readonly RowId[],
  rankMin: number,
): Row[] {
  const history = new Knowledge(index, rankMin, true);
  let probe = new Knowledge(index, rankMin, true);
  for (const branch of branches) {
    for (const { id } of branch) {
      probe.add(id);
      if (unknown.some((one) => probe.has(one))) {
        cover("a fenced bolt published over the fix");
        probe = new Knowledge(index, rankMin, true);
        break;
      }
      history.add(id);
    }
  }
  return rowsOf(index, history.rows()).sort(compareRows);
}

function rowsOf(index: RowIndex, ids: readonly RowId[]): Row[] {
  return ids.flatMap((id) => index.get(id)?.message ?? []);
}
