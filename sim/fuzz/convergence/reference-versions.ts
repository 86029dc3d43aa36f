/** The slow model of the order of versions (PO-7, PO-101 to PO-103). It keeps nothing from one question to the next. */
import type { RowId } from "../../../src/core/kernel/id.ts";
import type { Body, Preface, Row } from "../../../src/core/roster/row.ts";
import type { PublishedPolicy } from "../../../src/core/roster/view.ts";
import { namesOf } from "./mergeable.ts";
import type { ReferenceView } from "./reference-view.ts";

export class ReferenceVersions {
  /** The last one is live. */
  readonly ordered: PublishedPolicy[] = [];
  readonly #view: ReferenceView;
  readonly #unplaced: Map<Row, PublishedPolicy>;

  constructor(view: ReferenceView) {
    this.#view = view;
    const versions = view.policies().map((one) => [view.row(one.row), one] as const);
    this.#unplaced = new Map(versions.filter(([row]) => !this.#isRestatement(row)));
    for (const [row] of versions) this.#place(row, [], row.rank);
  }

  /** The newest versions that a row with these parents would not know. */
  beside(parents: readonly RowId[]): RowId[] {
    const newestFirst = this.ordered.map(({ row }) => row).toReversed();
    return newestFirst.filter((id, at) => !this.#known([...parents, ...newestFirst.slice(0, at)], 0, false).has(id));
  }

  /** Before a version come those that it outranks, with all that they know, unless they know one that waits for them. */
  #place(row: Row, above: readonly Row[], rankMin: number): void {
    const version = this.#unplaced.get(row);
    if (version === undefined) return;
    this.#unplaced.delete(row);
    const waiting = [...above, row];
    const below = [...this.#unplaced.keys()]
      .filter((other) => this.#outranks(row, other))
      .map(({ id }) => this.#known([id], rankMin, true))
      .filter((known) => !waiting.some(({ id }) => known.has(id)));
    for (const other of this.#view.rows)
      if (below.some((known) => known.has(other.id))) this.#place(other, waiting, rankMin);
    const stage = this.#announcement(row, ["rollback", "preface"]);
    const back = this.#announcement(row, []);
    this.ordered.push({
      ...version,
      ...(stage?.kind === "stage" && { stage }),
      ...(back?.kind === "rollback" && { rollback: { to: back.to, push: back.push } }),
    });
  }

  #outranks(row: Row, other: Row): boolean {
    if (this.#preface(row)?.shown.includes(other.id) === true) return true;
    return row.origin !== other.origin && this.#fences(row, other) && !this.#fences(other, row);
  }

  /** Whether the version names a takeover of the other's author, from which that had not returned. */
  #fences(row: Row, other: Row): boolean {
    const view = this.#view;
    const isEnded = (takeover: RowId): boolean =>
      view.rows.some(
        (one) => one.body.kind === "return" && one.body.takeovers.includes(takeover) && view.follows(other, one),
      );
    return (
      this.#preface(row)?.fenced.some(({ bolt, takeover }) => bolt === other.origin && !isEnded(takeover)) === true
    );
  }

  #known(starts: readonly RowId[], rankMin: number, hasShown: boolean): Set<RowId> {
    const known = new Set(starts);
    for (const id of known) {
      const row = this.#view.byId.get(id);
      if (row === undefined || row.rank < rankMin) continue;
      const listed = row.body.kind === "preface" ? [...row.body.known, ...(hasShown ? row.body.shown : [])] : [];
      for (const other of [...namesOf(row), ...listed, ...this.#knownByNumber(row)]) known.add(other);
    }
    return known;
  }

  /** A version without a preface knows the one with the number before its own, if there is just one. */
  #knownByNumber(row: Row): RowId[] {
    if (row.body.kind !== "policy" || this.#preface(row) !== undefined) return [];
    const number = row.body.version - 1;
    const earlier = this.#view.rows.filter(
      (one) => one.body.kind === "policy" && one.body.version === number && !this.#isRestatement(one),
    );
    return earlier.filter(({ rank }) => earlier.length === 1 && rank < row.rank).map(({ id }) => id);
  }

  #preface(row: Row): Preface | undefined {
    const body = this.#announcement(row, ["rollback"]);
    return body?.kind === "preface" ? body : undefined;
  }

  #isRestatement(row: Row): boolean {
    const body = this.#announcement(row, []);
    return body?.kind === "restatement" && row.body.kind === "policy" && body.version === row.body.version;
  }

  /** What stands before a version in its log, past rows of these kinds, if it is about the same content. */
  #announcement(row: Row, past: readonly Body["kind"][]): Body | undefined {
    const view = this.#view;
    const body = past.reduce((at, kind) => (at?.body.kind === kind ? view.prev(at) : at), view.prev(row))?.body;
    return body !== undefined && "tree" in body && "tree" in row.body && body.tree === row.body.tree ? body : undefined;
  }
}
