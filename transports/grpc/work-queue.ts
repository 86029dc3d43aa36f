/**
 * A bounded queue for the work of many callers (TR-21). It is done in slices, with everything else of the process in
 * between. Work that does not fit is refused by the caller at once, which costs far less than doing it, so an overload
 * ends when the callers stay away.
 */

export interface WorkQueueLimits {
  readonly waitingMax: number;
  /** Length of one slice, ms. */
  readonly sliceMs: number;
}

export const workQueueLimits: WorkQueueLimits = { waitingMax: 2_048, sliceMs: 5 };

export class WorkQueue {
  readonly #limits: WorkQueueLimits;
  readonly #waiting: (() => void)[] = [];
  /** The index of the next work in `#waiting`, during a slice. */
  #at = 0;
  #isDue = false;

  constructor(limits: WorkQueueLimits = workQueueLimits) {
    this.#limits = limits;
  }

  get waiting(): number {
    return this.#waiting.length - this.#at;
  }

  /** Queues the work. False when the queue is full; then the work will not be done. */
  take(work: () => void): boolean {
    if (this.waiting >= this.#limits.waitingMax) return false;
    this.#waiting.push(work);
    this.#plan();
    return true;
  }

  #plan(): void {
    if (this.#isDue) return;
    this.#isDue = true;
    setImmediate(() => this.#slice());
  }

  #slice(): void {
    this.#isDue = false;
    const endMs = performance.now() + this.#limits.sliceMs;
    while (this.#at < this.#waiting.length) {
      this.#waiting[this.#at++]?.();
      if (performance.now() >= endMs) break;
    }
    // Finished work is removed after each slice, because under steady load the queue never runs empty.
    this.#waiting.splice(0, this.#at);
    this.#at = 0;
    if (this.waiting > 0) this.#plan();
  }
}
