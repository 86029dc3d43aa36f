/**
 * Finds the ancestors of rows, and the rows that another bolt lacks. A row's parents are the rows that it names:
 * `prev`, `seen` and those in its body. No row is merged before its parents, so a bolt that has a row has all its
 * ancestors. The heads of a log (its newest rows) therefore describe everything that a bolt has of it.
 */
import type { BoltId, RowId } from "../kernel/id.ts";
import { parentsOf } from "./row-validation.ts";
import { compareSignedRows, type RowIndex } from "./row-index.ts";
import type { SignedRow } from "./row.ts";

/** The ids of these rows and of all their ancestors. Ids of rows that are not merged are skipped. */
export function closureOf(index: RowIndex, starts: Iterable<RowId>): Set<RowId> {
  const reached = new Set<RowId>();
  const due = [...starts];
  for (let id = due.pop(); id !== undefined; id = due.pop()) {
    if (reached.has(id)) continue;
    const row = index.get(id);
    if (row === undefined) continue;
    reached.add(id);
    due.push(...parentsOf(row));
  }
  return reached;
}

/** Whether the row is one of these heads or an ancestor of one by `prev`. */
export function isWithinHeads(id: RowId, heads: readonly RowId[], index: RowIndex): boolean {
  return heads.some((head) => head === id || index.isAncestorByPrev(id, head));
}

/** Rows that another bolt is known to hold. */
export interface KnownRows {
  /**
   * For each author, ids of rows of its log that the other bolt holds; an empty list means none. Of authors that are
   * not listed, it is assumed to hold every row that counts.
   */
  readonly heads: ReadonlyMap<BoltId, readonly RowId[]>;
  /** Ids of further rows that it holds, by any author. */
  readonly others: readonly RowId[];
}

/**
 * The rows that the other bolt lacks among `starts` and their ancestors, in row order. Rows that do not count here are
 * included only as such ancestors or starts.
 */
export function missingFrom(
  starts: readonly RowId[],
  known: KnownRows,
  index: RowIndex,
  counts: (id: RowId) => boolean,
): readonly SignedRow[] {
  let closure: Set<RowId> | undefined;
  const isMissing = ({ message }: SignedRow): boolean => {
    const { id, origin } = message;
    const heads = known.heads.get(origin);
    if (heads !== undefined && isWithinHeads(id, heads, index)) return false;
    if (counts(id)) return heads !== undefined;
    // A version vector leaves out rows that do not count, so such a row is looked up among all ancestors of the known
    // rows. That is slow, but few exchanges need it.
    closure ??= closureOf(index, [...[...known.heads.values()].flat(), ...known.others]);
    return !closure.has(id);
  };
  const first = new Set(starts);
  const seen = new Set<RowId>();
  const missing: SignedRow[] = [];
  const due = [...starts];
  for (let id = due.pop(); id !== undefined; id = due.pop()) {
    if (seen.has(id)) continue;
    seen.add(id);
    const row = index.get(id);
    if (row === undefined || !(first.has(id) || isMissing(row))) continue;
    missing.push(row);
    due.push(...parentsOf(row));
  }
  return missing.sort(compareSignedRows);
}
