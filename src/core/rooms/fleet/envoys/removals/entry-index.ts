/**
 * The index of the removal log: the positions of entries by 32 bits of their subjects. It is a hash table with chains,
 * in typed arrays, so that millions of entries are no objects, and adding one takes one step whatever its subject is.
 */

/** An entry has three numbers in `#entries`. `next` is the number of the next entry in its chain, from 1; 0 ends it. */
const field = { word: 0, position: 1, next: 2 } as const;
const fields = 3;

export class EntryIndex {
  /** The number of the first entry of each chain. There are as many chains as there is room for entries. */
  #heads = new Uint32Array(0);
  #entries = new Uint32Array(0);
  #count = 0;

  /** Has room for so many entries, so that a start need not grow it step by step. */
  constructor(expected = 0) {
    if (expected > 0) this.#grow(2 ** (32 - Math.clz32(expected)));
  }

  add(word: number, position: number): void {
    if (this.#count === this.#heads.length) this.#grow(Math.max(4, 2 * this.#count));
    this.#entries[fields * this.#count + field.word] = word;
    this.#entries[fields * this.#count + field.position] = position;
    this.#link(++this.#count);
  }

  /** The positions that were added with this word, in rising order. */
  find(word: number): number[] {
    const found: number[] = [];
    for (let entry = this.#heads[this.#chainOf(word)] ?? 0; entry !== 0; entry = this.#read(entry, field.next))
      if (this.#read(entry, field.word) === word) found.push(this.#read(entry, field.position));
    return found.sort((a, b) => a - b);
  }

  #link(entry: number): void {
    const chain = this.#chainOf(this.#read(entry, field.word));
    this.#entries[fields * (entry - 1) + field.next] = this.#heads[chain] ?? 0;
    this.#heads[chain] = entry;
  }

  /** `room` is a power of two. */
  #grow(room: number): void {
    const before = this.#entries;
    this.#heads = new Uint32Array(room);
    this.#entries = new Uint32Array(fields * this.#heads.length);
    this.#entries.set(before);
    for (let entry = 1; entry <= this.#count; entry++) this.#link(entry);
  }

  #chainOf(word: number): number {
    return word & (this.#heads.length - 1);
  }

  #read(entry: number, offset: number): number {
    return this.#entries[fields * (entry - 1) + offset] ?? 0;
  }
}
