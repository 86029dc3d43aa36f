/**
 * The time of a scenario that real processes play. It passes as the true time does, but stands still while the
 * testbed waits for something, and never catches up: a slow machine stretches a scenario, and keeps its order.
 */
import { setTimeout as sleep } from "node:timers/promises";

type Action = () => unknown;

export class Schedule {
  readonly #due: { readonly atUs: number; readonly action: Action }[] = [];
  readonly #work = new Set<Promise<unknown>>();
  readonly #signal: AbortSignal;
  #nowUs = 0;
  /** The true time at which it became `nowUs`. */
  #sinceMs = performance.now();
  #failure: { readonly cause: unknown } | null = null;

  constructor(signal: AbortSignal) {
    this.#signal = signal;
  }

  get nowUs(): number {
    return this.#nowUs;
  }

  /** Schedules an action. Those of one moment keep their order, and each waits for the promise of the one before. */
  at(atUs: number, action: Action): void {
    const before = this.#due.findLastIndex((other) => other.atUs <= atUs);
    this.#due.splice(before + 1, 0, { atUs, action });
  }

  /** Schedules an action for now, ahead of all others that are due. */
  first(action: Action): void {
    this.#due.unshift({ atUs: this.#nowUs, action });
  }

  beginAfter(delayUs: number, work: () => Promise<unknown>): void {
    this.at(this.#nowUs + delayUs, () => this.begin(work()));
  }

  /** Tracks work that goes on in the background. If it rejects, so does `advance`. */
  begin(work: Promise<unknown>): void {
    const watched = work.catch((cause: unknown) => (this.#failure ??= { cause }));
    this.#work.add(watched);
    void watched.then(() => this.#work.delete(watched));
  }

  get isBusy(): boolean {
    return this.#work.size > 0;
  }

  /** Waits for all background work, at most `limitMs`. Work that takes longer is not waited for again. */
  async finishWork(limitMs: number): Promise<void> {
    const endMs = performance.now() + limitMs;
    while (this.isBusy && performance.now() < endMs) await this.pause(20);
    this.#work.clear();
  }

  /** Lets true time pass, and none of the scenario's. */
  pause(ms: number): Promise<void> {
    return sleep(ms, undefined, { signal: this.#signal });
  }

  /** Performs all that is due up to that moment. */
  async advance(untilUs: number): Promise<void> {
    while (this.#nowUs < untilUs || this.#nextUs() <= untilUs) {
      await this.#reach(Math.min(this.#nextUs(), untilUs));
      if (this.#nextUs() <= this.#nowUs) await this.#due.shift()?.action();
    }
  }

  #nextUs(): number {
    return this.#due[0]?.atUs ?? Infinity;
  }

  async #reach(atUs: number): Promise<void> {
    if (this.#failure !== null) throw this.#failure.cause;
    if (atUs <= this.#nowUs) return;
    await this.pause(Math.max(0, this.#sinceMs + (atUs - this.#nowUs) / 1_000 - performance.now()));
    this.#nowUs = atUs;
    this.#sinceMs = performance.now();
  }
}
