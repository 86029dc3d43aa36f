/**
 * Sorting, copying and caching of plain state. Text is ordered by code unit, never by locale, so it sorts the same
 * everywhere.
 */

/** Negative, zero or positive as `a` sorts before, with or after `b`. */
export type Compare<T> = (a: T, b: T) => number;

/** By code unit. */
export function compareText(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}

/** Whether both lists have the same texts in the same order. */
export function sameTexts(a: readonly string[], b: readonly string[]): boolean {
  return a.length === b.length && a.every((text, at) => text === b[at]);
}

/** Adds the item to the list under the key, which is created if there is none. */
export function append<Key, Item>(lists: Map<Key, Item[]>, key: Key, item: Item): void {
  const list = lists.get(key);
  if (list === undefined) lists.set(key, [item]);
  else list.push(item);
}

/** A sorted copy. */
export function sorted<T>(items: Iterable<T>, compare: Compare<T>): T[] {
  const list = [...items];
  return list.length < 2 ? list : list.sort(compare);
}

/**
 * `{ ...base, ...more }` for objects that are read often. V8 may give each object that begins with a spread and gains
 * fields a hidden class of its own, which slows down all code that reads it.
 */
export function extended<Base extends object, const More extends object>(base: Base, more: More): Base & More {
  return Object.assign({}, base, more);
}

/** Caches the result of a pure function for as long as its argument lives. The argument must not change. */
export function memoized<Key extends object, Value>(compute: (key: Key) => Value): (key: Key) => Value {
  const results = new WeakMap<Key, Value>();
  return (key) => results.get(key) ?? remember(results, key, compute(key));
}

/** The number of items that pass the test, by binary search. Those that pass must come before all others. */
export function countLeading<T>(items: readonly T[], passes: (item: T) => boolean): number {
  let low = 0;
  let high = items.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    const item = items[middle];
    if (item !== undefined && passes(item)) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Caches the results of a pure function of a text. The cache is emptied when it has `limit` entries. */
export function memoizedByText<Value>(limit: number, compute: (text: string) => Value): (text: string) => Value {
  const results = new Map<string, Value>();
  return (text) => {
    const known = results.get(text);
    if (known !== undefined) return known;
    if (results.size === limit) results.clear();
    return remember(results, text, compute(text));
  };
}

function remember<Key, Value>(results: { set(key: Key, value: Value): unknown }, key: Key, value: Value): Value {
  results.set(key, value);
  return value;
}

/**
 * A deep copy of plain state (objects, arrays, Map, Set, byte arrays), so that a machine and its image share nothing
 * that changes. Frozen objects and instances of classes are immutable by agreement and shared.
 */
export function clonePlain<T>(value: T): T {
  return copy(value) as T;
}

function copy(value: unknown): unknown {
  if (typeof value !== "object" || value === null || Object.isFrozen(value)) return value;
  if (Array.isArray(value)) return value.map(copy);
  if (value instanceof Map) return new Map([...value].map(([key, item]) => [copy(key), copy(item)] as const));
  if (value instanceof Set) return new Set([...value].map(copy));
  if (value instanceof Uint8Array) return value.slice();
  if (Object.getPrototypeOf(value) !== Object.prototype) return value;
  const fields: Record<string, unknown> = { ...value };
  for (const name of Object.keys(fields)) if (typeof fields[name] === "object") fields[name] = copy(fields[name]);
  return fields;
}

/**
 * A map of the operations under way, for when there is nearly always just one. The newest entry is kept outside the
 * `Map`, so that the `Map` is rarely touched. A `Map` that gains and loses an entry at each request leaves old hash
 * tables behind, which keep their entries alive until the next full garbage collection.
 */
export class InFlightMap<Key, Value> {
  readonly #others = new Map<Key, Value>();
  #newest: readonly [Key, Value] | null = null;

  /** Adds an entry with a key that is not in use. */
  add(key: Key, value: Value): void {
    if (this.#newest !== null) this.#others.set(...this.#newest);
    this.#newest = [key, value];
  }

  /** Removes an entry and returns it; undefined when there is none. */
  take(key: Key): Value | undefined {
    if (this.#newest?.[0] === key) {
      const value = this.#newest[1];
      this.#newest = null;
      return value;
    }
    if (this.#others.size === 0) return undefined;
    const value = this.#others.get(key);
    this.#others.delete(key);
    return value;
  }

  size(): number {
    return this.#others.size + (this.#newest === null ? 0 : 1);
  }

  /** The oldest first. */
  keys(): Key[] {
    return [...this.#others.keys(), ...(this.#newest === null ? [] : [this.#newest[0]])];
  }
}

/** The `count` lowest texts in order, without sorting all of them. */
export function firstTexts<Text extends string>(texts: readonly Text[], count: number): Text[] {
  const first: Text[] = [];
  for (const text of texts) {
    const at = first.findLastIndex((one) => one <= text) + 1;
    if (at === count) continue;
    first.splice(at, 0, text);
    first.length = Math.min(first.length, count);
  }
  return first;
}
