/**
 * Orders the published versions of the policy; the last one is live (PO-7, PO-101). The order is that of their rows,
 * which prefers the longer of two branches. That would let a bolt that was declared dead undo what was published in its
 * absence, so a PREFACE row before a POLICY row can put that version above such a branch.
 *
 * A version "knows" the rows that its publisher is proven to have had. No version is put above one that knows it.
 * docs/contributing/decisions/0030-the-last-word.md has the reasons.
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
 * The version that this POLICY row only repeats for older bolts; undefined for a version of its own. A publish never
 * has the number of an earlier version, so it is not mistaken for the second half of a restatement that a crash cut.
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
  /** `above`: the versions that wait for this one to be placed below them. No unplaced rank is below `rankMin`. */
  const place = (row: Row, above: readonly RowId[], rankMin: number): void => {
    const version = unplaced.get(row.id);
    if (version === undefined) return;
    unplaced.delete(row.id);
    const preface = above.length < depthMax ? prefaceOf(index, row.id) : undefined;
    if (preface !== undefined) {
      const waiting = [...above, row.id];
      const outranked = outrankedBy(index, row, preface).filter(({ id }) => unplaced.has(id));
      const below = withHistory(index, outranked, waiting, rankMin);
      if (below.length > 0) cover("a version was put above a longer branch");
      for (const one of below) place(one, waiting, rankMin);
    }
    ordered.push(version);
  };
  for (const row of rowsOf(index, [...unplaced.keys()])) place(row, [], row.rank);
  return ordered;
}

/** The rows that a version claims to stand above. Two publishers that have fenced each other claim nothing by that. */
function outrankedBy(index: RowIndex, version: Row, preface: Preface): readonly Row[] {
  const bolts = new Set(preface.fenced.map(({ bolt }) => bolt).filter((bolt) => bolt !== version.origin));
  const fenced = [...bolts].flatMap((bolt) => policiesOf(index, bolt));
  const beaten = fenced.filter(
    (row) => isFencedIn(index, preface, row) && !isFencedIn(index, prefaceOf(index, row.id), version),
  );
  return [...beaten, ...rowsOf(index, preface.shown)];
}

function policiesOf(index: RowIndex, bolt: BoltId): readonly Row[] {
  return index.ofAuthor(bolt).flatMap(({ message }) => (message.body.kind === "policy" ? [message] : []));
}

/** Whether the preface names a TAKEOVER of this row's author that the author had not ended when it wrote the row. */
function isFencedIn(index: RowIndex, preface: Preface | undefined, row: Row): boolean {
  if (preface === undefined) return false;
  const ended = returnsBefore(index, row).flatMap(({ body }) => (body.kind === "return" ? body.takeovers : []));
  return preface.fenced.some(({ bolt, takeover }) => bolt === row.origin && !ended.includes(takeover));
}

/** Those of `rows` that know none of `unknown`, with all rows that they know, in row order. */
function withHistory(index: RowIndex, rows: readonly Row[], unknown: readonly RowId[], rankMin: number): Row[] {
  const history = new Knowledge(index, rankMin, true);
  let probe = new Knowledge(index, rankMin, true);
  let aware: RowId | undefined;
  for (const { id } of rows) {
    if (aware !== undefined && index.isAncestorByPrev(aware, id)) continue;
    probe.add(id);
    if (!unknown.some((one) => probe.has(one))) history.add(id);
    else {
      cover("a fenced bolt published over the fix");
      aware = id;
      probe = new Knowledge(index, rankMin, true);
    }
  }
  return rowsOf(index, history.rows()).sort(compareRows);
}

function rowsOf(index: RowIndex, ids: readonly RowId[]): Row[] {
  return ids.flatMap((id) => index.get(id)?.message ?? []);
}
