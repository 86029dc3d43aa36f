/**
 * Keeps rows that arrived before the rows that they name. Their number is limited for each author and in total, so a
 * peer that sends rows without ancestors costs little memory and displaces only its own rows (RO-101). A dropped row is
 * fetched again later.
 */
import type { BoltId, RowId } from "../kernel/id.ts";
import { compareText, sorted } from "../kernel/collections.ts";
import type { SignedRow } from "./row.ts";

/** Limits of waiting rows. */
export const waitingLimits = { perAuthor: 1_024, total: 16_384 } as const;

interface WaitingRow {
  readonly row: SignedRow;
  readonly missing: readonly RowId[];
}

/** Waiting rows by the rows they wait for, the oldest first. */
export class WaitingRows {
  readonly #rows = new Map<RowId, WaitingRow>();
  readonly #byMissing = new Map<RowId, Set<RowId>>();
  readonly #byAuthor = new Map<BoltId, Set<RowId>>();

  size(): number {
    return this.#rows.size;
  }

  has(id: RowId): boolean {
    return this.#rows.has(id);
  }

  /**
   * Keeps a row until the `missing` rows arrive. At the author's limit this drops that author's oldest row; at the
   * total limit, the oldest row of the author with the most.
   */
  add(row: SignedRow, missing: readonly RowId[]): void {
    const { id, origin } = row.message;
    const own = this.#byAuthor.getOrInsertComputed(origin, () => new Set());
    if (own.size >= waitingLimits.perAuthor) this.#dropOldest(origin);
    else if (this.#rows.size >= waitingLimits.total) this.#dropOldest(this.#authorWithMost());
    own.add(id);
    // Dropping the author's only row removes its set from the map.
    this.#byAuthor.set(origin, own);
    this.#rows.set(id, { row, missing });
    for (const name of missing) {
      this.#byMissing.getOrInsertComputed(name, () => new Set()).add(id);
    }
  }

  /** Removes and returns the rows that waited for this one; they may lack others too. */
  release(arrived: RowId): readonly SignedRow[] {
    const waiters = this.#byMissing.get(arrived);
    return waiters === undefined ? [] : [...waiters].flatMap((id) => this.#remove(id) ?? []);
  }

  /** Rows that wait for this one, and perhaps for others too. */
  waitingFor(id: RowId): readonly SignedRow[] {
    return [...(this.#byMissing.get(id) ?? [])].flatMap((waiter) => this.#rows.get(waiter)?.row ?? []);
  }

  /** Ids that rows wait for and that do not wait themselves, in id order. */
  missingIds(): readonly RowId[] {
    return sorted(
      [...this.#byMissing.keys()].filter((id) => !this.#rows.has(id)),
      compareText,
    );
  }

  /** Authors of waiting rows, in id order. */
  authors(): readonly BoltId[] {
    return sorted(this.#byAuthor.keys(), compareText);
  }

  /** Waiting rows, the oldest first. */
  list(): readonly SignedRow[] {
    return [...this.#rows.values()].map(({ row }) => row);
  }

  #authorWithMost(): BoltId | undefined {
    let found: BoltId | undefined;
    let most = 0;
    for (const author of this.authors()) {
      const count = this.#byAuthor.get(author)?.size ?? 0;
      if (count > most) [found, most] = [author, count];
    }
    return found;
  }

  #dropOldest(author: BoltId | undefined): void {
    if (author === undefined) return;
    for (const id of this.#byAuthor.get(author) ?? []) {
      this.#remove(id);
      return;
    }
  }

  #remove(id: RowId): SignedRow | undefined {
    const waiting = this.#rows.get(id);
    if (waiting === undefined) return undefined;
    this.#rows.delete(id);
    const { origin } = waiting.row.message;
    deleteFrom(this.#byAuthor, origin, id);
    for (const name of waiting.missing) deleteFrom(this.#byMissing, name, id);
    return waiting.row;
  }
}

function deleteFrom<K>(index: Map<K, Set<RowId>>, key: K, id: RowId): void {
  const ids = index.get(key);
  ids?.delete(id);
  if (ids?.size === 0) index.delete(key);
}
