/**
 * Keeps the rows of a live table from jumping while somebody reads it. When new data would sort the rows differently,
 * their contents are updated but they stay in their order, until the reader asks for them to be sorted anew.
 */
import { computed, signal, type ReadonlySignal } from "@preact/signals";

interface Source<Value, Trouble> {
  readonly value: ReadonlySignal<Value | null>;
  readonly atMs: ReadonlySignal<number>;
  readonly trouble: ReadonlySignal<Trouble>;
  readonly again: () => void;
}

export interface Ordered<Value, Trouble> extends Source<Value, Trouble> {
  /** How many rows are not where the newest answer has them; `again` sorts. */
  readonly movedRows: ReadonlySignal<number>;
}

/** Wraps a live answer so that the list in its `field` keeps its order. `keyOf` identifies a row across answers. */
export function order<Field extends string, Row, Value extends Readonly<Record<Field, readonly Row[]>>, Trouble>(
  source: Source<Value, Trouble>,
  field: Field,
  keyOf: (row: Row) => string,
): Ordered<Value, Trouble> {
  // Counts the reader's requests to sort. While `sortsDone` equals it, the order of the keys in `shown` is kept.
  const sortsAsked = signal(0);
  let shown: readonly string[] = [];
  let sortsDone = 0;
  const current = computed(() => {
    const value = source.value.value;
    if (value === null) return { value, movedRows: 0 };
    const rows = new Map(value[field].map((row) => [keyOf(row), row]));
    const keys = [...rows.keys()];
    shown = sortsAsked.value === sortsDone ? keptOrder(shown, keys) : keys;
    sortsDone = sortsAsked.value;
    if (shown.every((key, at) => key === keys[at])) return { value, movedRows: 0 };
    const movedRows = keys.length - longestRise(shown.map((key) => keys.indexOf(key)));
    const list = shown.flatMap((key) => rows.get(key) ?? []);
    return { value: { ...value, [field]: list }, movedRows };
  });
  const value = computed(() => current.value.value);
  const again = (): void => {
    sortsAsked.value++;
    source.again();
  };
  const movedRows = computed(() => current.value.movedRows);
  return { value, atMs: source.atMs, trouble: source.trouble, again, movedRows };
}

/** The rows that were shown keep their order; each new row goes behind the one that it follows in `now`. */
function keptOrder(shown: readonly string[], now: readonly string[]): readonly string[] {
  const there = new Set(now);
  const order = shown.filter((key) => there.has(key));
  if (order.length === 0) return now;
  const known = new Set(order);
  for (const [at, key] of now.entries()) {
    if (known.has(key)) continue;
    const before = now[at - 1];
    order.splice(before === undefined ? 0 : order.indexOf(before) + 1, 0, key);
  }
  return order;
}

/** The length of the longest increasing subsequence. That many rows could stay; all others count as moved. */
function longestRise(places: readonly number[]): number {
  /** At index n, the smallest place with which an increasing subsequence of length n + 1 ends. */
  const ends: number[] = [];
  for (const place of places) {
    const at = ends.findIndex((end) => end >= place);
    ends[at === -1 ? ends.length : at] = place;
  }
  return ends.length;
}
