/**
 * An ordered table of patterns, in which the first pattern that matches a hostname wins. It is indexed for ten thousand
 * patterns that are looked up far more often than they change.
 */
import { required } from "../kernel/assert.ts";
import { AffixIndex } from "./affix-index.ts";
import { matches, type Pattern } from "./glob.ts";
import type { Hostname } from "./hostname.ts";
import { LiteralIndex } from "./literal-index.ts";
import { overlap } from "./overlap.ts";

/** A pattern and its owner. */
export interface Entry<T> {
  readonly pattern: Pattern;
  readonly owner: T;
}

/** An entry and its position in the order of precedence, from 0. */
export interface FoundEntry<T> extends Entry<T> {
  readonly index: number;
}

/** An entry that overlaps a pattern, and a hostname that both match. */
export interface OverlappingEntry<T> extends FoundEntry<T> {
  readonly witness: Hostname;
}

/** Selects the entries to search. Without a filter, all are searched. */
export type EntryFilter<T> = (owner: T, index: number) => boolean;

/** Builds the table. The entries are in order of precedence: the first match wins. */
export function buildTable<T>(entries: readonly Entry<T>[]): PatternTable<T> {
  return new PatternTable(entries);
}

/** Immutable; answers depend on the entries and their order alone. */
export class PatternTable<T> {
  readonly entries: readonly Entry<T>[];
  readonly #patterns: readonly Pattern[];
  // Each index is built at its first use, because many tables never need it.
  #byLiteral: LiteralIndex | undefined;
  #byAffix: AffixIndex | undefined;

  constructor(entries: readonly Entry<T>[]) {
    this.entries = Object.freeze([...entries]);
    this.#patterns = this.entries.map((entry) => entry.pattern);
  }

  /** The first entry that matches, or undefined. */
  find(hostname: Hostname, counts?: EntryFilter<T>): FoundEntry<T> | undefined {
    let first = this.#patterns.length;
    this.#literals().eachBucket(hostname, (positions) => {
      for (const index of positions) {
        if (index >= first) return;
        if (!matches(this.#pattern(index), hostname)) continue;
        if (counts === undefined || counts(this.#entry(index).owner, index)) first = index;
      }
    });
    return first === this.#patterns.length ? undefined : this.#found(first);
  }

  /** Every entry that matches, in order: the first owns the name, the others would if those before were gone. */
  findAll(hostname: Hostname): FoundEntry<T>[] {
    const indexes = new Set<number>();
    this.#literals().eachBucket(hostname, (positions) => {
      for (const index of positions) if (matches(this.#pattern(index), hostname)) indexes.add(index);
    });
    return [...indexes].sort((a, b) => a - b).map((index) => this.#found(index));
  }

  /** The first entry that overlaps the pattern, or undefined. */
  firstOverlap(pattern: Pattern, counts?: EntryFilter<T>): OverlappingEntry<T> | undefined {
    for (const index of this.#affixes().candidates(pattern)) {
      if (counts !== undefined && !counts(this.#entry(index).owner, index)) continue;
      const witness = overlap(pattern, this.#pattern(index));
      if (witness !== undefined) return { ...this.#found(index), witness };
    }
    return undefined;
  }

  #literals(): LiteralIndex {
    return (this.#byLiteral ??= new LiteralIndex(this.#patterns));
  }

  #affixes(): AffixIndex {
    return (this.#byAffix ??= new AffixIndex(this.#patterns));
  }

  #pattern(index: number): Pattern {
    return required(this.#patterns[index], "an index names a position outside its table");
  }

  #entry(index: number): Entry<T> {
    return required(this.entries[index], "an index names a position outside its table");
  }

  #found(index: number): FoundEntry<T> {
    const { pattern, owner } = this.#entry(index);
    return { index, pattern, owner };
  }
}
