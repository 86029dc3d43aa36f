/**
 * A timer wheel with one slot for each second, for timeouts that are nearly always extended. Moments are in ms.
 *
 * An envoy is added for the moment at which it would count as offline, and a check-in does not move it. When its slot
 * is due and the envoy has checked in since, the caller adds it again for a later moment. So neither a check-in nor an
 * empty second costs anything here.
 */
import { required } from "./assert.ts";

export class TimerWheel<Item> {
  readonly #slots = new Map<number, Set<Item>>();
  /** The first slot in use; Infinity when none is. */
  #next = Infinity;

  /** Schedules the item for this moment. */
  add(item: Item, at: number): void {
    const second = secondOf(at);
    this.#slots.getOrInsertComputed(second, () => new Set()).add(item);
    if (second < this.#next) this.#next = second;
  }

  /** Removes the item from the slot of the moment it was added for. */
  remove(item: Item, at: number): void {
    const slot = this.#slots.get(secondOf(at));
    slot?.delete(item);
    if (slot?.size === 0) this.#close(secondOf(at));
  }

  /** The moment at which the next slot is due; undefined when there is none. */
  due(): number | undefined {
    return this.#slots.size === 0 ? undefined : this.#next * 1_000;
  }

  /** Removes and returns the due items, in the order of the seconds, at most `most`. */
  take(now: number, most: number): readonly Item[] {
    const found: Item[] = [];
    while (found.length < most && this.#slots.size > 0 && this.#next * 1_000 <= now) {
      const second = this.#next;
      const slot = required(this.#slots.get(second), "the first slot of a timer wheel is missing");
      const isTakenWhole = found.length + slot.size <= most;
      for (const item of slot) {
        if (found.length === most) break;
        found.push(item);
        if (!isTakenWhole) slot.delete(item);
      }
      if (isTakenWhole) this.#close(second);
    }
    return found;
  }

  /** Deletes a slot and finds the next one in use. Over time, that search takes one step for each second. */
  #close(second: number): void {
    this.#slots.delete(second);
    if (this.#slots.size === 0) this.#next = Infinity;
    else if (second === this.#next) while (!this.#slots.has(this.#next)) this.#next++;
  }
}

function secondOf(at: number): number {
  return Math.ceil(at / 1_000);
}
