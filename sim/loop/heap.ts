/** A 4-ary heap in typed arrays, keyed by (time, sequence): nothing is allocated once the arrays have grown. */
export class Heap {
  #size = 0;
  #times = new Float64Array(256);
  #sequences = new Float64Array(256);
  #items = new Int32Array(256);

  size(): number {
    return this.#size;
  }

  /** The time of the first item. The heap must not be empty. */
  firstTime(): number {
    return this.#times[0] as number;
  }
  firstSequence(): number {
    return this.#sequences[0] as number;
  }

  push(time: number, sequence: number, item: number): void {
    if (this.#size === this.#times.length) this.#grow();
    const times = this.#times;
    const sequences = this.#sequences;
    const items = this.#items;
    let at = this.#size++;
    while (at > 0) {
      const above = (at - 1) >> 2;
      const aboveTime = times[above] as number;
      if (aboveTime < time || (aboveTime === time && (sequences[above] as number) < sequence)) break;
      times[at] = aboveTime;
      sequences[at] = sequences[above] as number;
      items[at] = items[above] as number;
      at = above;
    }
    times[at] = time;
    sequences[at] = sequence;
    items[at] = item;
  }

  /** Removes and returns the first item. The heap must not be empty. */
  pop(): number {
    const item = this.#items[0] as number;
    const last = --this.#size;
    if (last > 0) {
      this.#sink(this.#times[last] as number, this.#sequences[last] as number, this.#items[last] as number);
    }
    return item;
  }

  #sink(time: number, sequence: number, item: number): void {
    const times = this.#times;
    const sequences = this.#sequences;
    const items = this.#items;
    const size = this.#size;
    let at = 0;
    for (;;) {
      const first = at * 4 + 1;
      if (first >= size) break;
      const end = first + 4 < size ? first + 4 : size;
      let least = first;
      let leastTime = times[first] as number;
      for (let child = first + 1; child < end; child++) {
        const childTime = times[child] as number;
        if (childTime > leastTime) continue;
        if (childTime === leastTime && (sequences[child] as number) > (sequences[least] as number)) continue;
        least = child;
        leastTime = childTime;
      }
      if (leastTime > time || (leastTime === time && (sequences[least] as number) > sequence)) break;
      times[at] = leastTime;
      sequences[at] = sequences[least] as number;
      items[at] = items[least] as number;
      at = least;
    }
    times[at] = time;
    sequences[at] = sequence;
    items[at] = item;
  }

  #grow(): void {
    const capacity = this.#size * 2;
    this.#times = widened(this.#times, new Float64Array(capacity));
    this.#sequences = widened(this.#sequences, new Float64Array(capacity));
    this.#items = widened(this.#items, new Int32Array(capacity));
  }
}

export function widened<Numbers extends Float64Array | Int32Array>(from: Numbers, into: Numbers): Numbers {
  into.set(from);
  return into;
}
