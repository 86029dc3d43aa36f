/**
 * What a room says has to hold of its own state between any two steps. Only the simulator asks, and it does the
 * comparing (I25). Making a self-check changes nothing.
 */
import type { Continuations, Tagged } from "./context.ts";

/** By name, something that a room keeps, and what that has to equal. Maps and sets may differ in their order. */
export type Pairs = Readonly<Record<string, readonly [kept: unknown, expected: unknown]>>;

export interface SelfCheck<State> {
  /** Indexes, counters and caches, each beside the same worked out anew. */
  readonly derived?: Pairs;
  /** What changes only once its write is durable, beside what a start would read. It holds after a failed write too. */
  readonly stored?: (atStart: State) => Pairs;
  /** The same for what changes when its write begins, and so stays ahead of a disk that has failed. */
  readonly written?: (atStart: State) => Pairs;
  /** The marks of work under way. None is set, or has an entry, in a bolt that awaits nothing. */
  readonly underWay?: Readonly<Record<string, unknown>>;
}

type AnyOf<Own extends Continuations> = Extract<Own[keyof Own], Tagged>;

/** The room's continuations of this type whose outcome has yet to come. */
export type AwaitedBy<Own extends Continuations> = <Type extends AnyOf<Own>["type"]>(
  type: Type,
) => readonly (AnyOf<Own> & { readonly type: Type })[];

/** Pairs these fields of two values. */
export function fieldsOf<Value>(kept: Value, expected: Value, ...names: readonly (keyof Value & string)[]): Pairs {
  return Object.fromEntries(names.map((name) => [name, [kept[name], expected[name]]]));
}

/** Pairs what each function reads of two values. */
export function readingsOf<Value>(kept: Value, expected: Value, reads: Record<string, (of: Value) => unknown>): Pairs {
  return Object.fromEntries(Object.entries(reads).map(([name, read]) => [name, [read(kept), read(expected)]]));
}

export function sumOf<Item>(items: Iterable<Item>, countOf: (item: Item) => number): number {
  return [...items].reduce((sum, item) => sum + countOf(item), 0);
}

/** A map of these keys, without those that have no value. */
export function mapOver<Key, Value>(keys: Iterable<Key>, valueOf: (key: Key) => Value | undefined): Map<Key, Value> {
  const map = new Map<Key, Value>();
  for (const key of keys) {
    const value = valueOf(key);
    if (value !== undefined) map.set(key, value);
  }
  return map;
}

/** The same map without one field of its values. */
export function without<Key, Value>(field: keyof Value, map: Iterable<readonly [Key, Value]>): Map<Key, unknown> {
  return new Map(Array.from(map, ([key, value]) => [key, { ...value, [field]: undefined }]));
}
