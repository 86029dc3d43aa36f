/**
 * The ancestors of rows, and the rows that another bolt lacks, given heads that it holds. No row is merged before the
 * rows it names, so a bolt that holds a row holds all its ancestors.
 */
import type { BoltId, RowId } from "../kernel/id.ts";
import { parentsOf } from "./row-validation.ts";
import { compareSignedRows, type RowIndex } from "./row-index.ts";
import type { SignedRow } from "./row.ts";

/** The rows with all ancestors by prev, seen and named rows. */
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
    // No vector names rows that do not count, so all ancestors are compared. Few exchanges meet such a row.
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
