/**
 * An index that narrows down which of many patterns can overlap a given one. Two patterns can match the same hostname
 * only if the literal prefix of one begins with that of the other, and likewise for their suffixes. The index counts
 * the candidates by prefix and by suffix, and returns the shorter list.
 */
import { compareText } from "../kernel/collections.ts";
import type { Pattern } from "./glob.ts";

/** Maps texts to their positions in a list. The texts are sorted, so that those with a common prefix are adjacent. */
class PrefixIndex {
  readonly #positions = new Map<string, number[]>();
  readonly #lengths: readonly number[];
  readonly #texts: readonly string[];
  /** For each sorted text, the total number of positions of the texts before it. */
  readonly #before: readonly number[];

  constructor(texts: readonly string[]) {
    for (const [position, text] of texts.entries()) {
      const same = this.#positions.get(text);
      if (same === undefined) this.#positions.set(text, [position]);
      else same.push(position);
    }
    this.#texts = [...this.#positions.keys()].sort(compareText);
    this.#lengths = [...new Set(this.#texts.map(({ length }) => length))];
    const before = [0];
    for (const text of this.#texts) before.push((before.at(-1) ?? 0) + (this.#positions.get(text)?.length ?? 0));
    this.#before = before;
  }

  /** How many positions `related` gives. */
  countRelated(text: string): number {
    const { from, to } = this.#extensions(text);
    let count = (this.#before[to] ?? 0) - (this.#before[from] ?? 0);
    for (const length of this.#lengths) if (length < text.length) count += this.#at(text.slice(0, length)).length;
    return count;
  }

  /** Positions of the texts that begin with this one or that this one begins with. */
  related(text: string): number[] {
    const { from, to } = this.#extensions(text);
    const positions = this.#texts.slice(from, to).flatMap((longer) => this.#at(longer));
    for (const length of this.#lengths) if (length < text.length) positions.push(...this.#at(text.slice(0, length)));
    return positions;
  }

  #at(text: string): readonly number[] {
    return this.#positions.get(text) ?? [];
  }

  /** The range of sorted texts that begin with this one, itself included. */
  #extensions(text: string): { readonly from: number; readonly to: number } {
    // "~" sorts after every character of a hostname.
    return { from: this.#firstNotBefore(text), to: this.#firstNotBefore(`${text}~`) };
  }

  #firstNotBefore(text: string): number {
    let low = 0;
    let high = this.#texts.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#texts[middle] ?? "") < text) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

/** An index over patterns, by their position in the list given. */
export class AffixIndex {
  readonly #prefixes: PrefixIndex;
  readonly #suffixes: PrefixIndex;

  constructor(patterns: readonly Pattern[]) {
    this.#prefixes = new PrefixIndex(patterns.map((pattern) => pattern.prefix));
    this.#suffixes = new PrefixIndex(patterns.map((pattern) => reversed(pattern.suffix)));
  }

  /** Positions, ascending, of every pattern that may overlap this one. */
  candidates(pattern: Pattern): number[] {
    const suffix = reversed(pattern.suffix);
    const byPrefix = this.#prefixes.countRelated(pattern.prefix) < this.#suffixes.countRelated(suffix);
    const positions = byPrefix ? this.#prefixes.related(pattern.prefix) : this.#suffixes.related(suffix);
    return positions.sort((a, b) => a - b);
  }
}

function reversed(text: string): string {
  return [...text].reverse().join("");
}
