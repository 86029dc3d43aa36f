/**
 * Tracks the open calls of one stream. Our calls ("asked") are open until their reply or timeout; the peer's calls
 * ("served") until we answer or their timeout is over. Each of our calls ends exactly once, and never before the
 * function that made it has returned (TR-7).
 */
import type { CarrierOutcome } from "../../src/core/driver/ports.ts";
import type { CallFailure } from "../../src/core/rooms/context.ts";

type Done = (outcome: CarrierOutcome) => void;

interface Asked {
  readonly done: Done;
  readonly timer: NodeJS.Timeout;
}

export class Calls {
  readonly #asked = new Map<bigint, Asked>();
  readonly #served = new Map<bigint, number>();
  #next = 1n;

  get askedCount(): number {
    return this.#asked.size;
  }

  get servedCount(): number {
    return this.#served.size;
  }

  nextId(): bigint {
    return this.#next++;
  }

  /** Waits for the reply; `late` is called when the timeout is over. */
  ask(id: bigint, timeoutMs: number, done: Done, late: () => void): void {
    this.#asked.set(id, { done, timer: setTimeout(late, timeoutMs) });
  }

  /** Ends one of our calls; a reply to a call that has already ended is ignored. */
  settle(id: bigint, outcome: CarrierOutcome): void {
    const asked = this.#asked.get(id);
    if (asked === undefined) return;
    this.#asked.delete(id);
    clearTimeout(asked.timer);
    asked.done(outcome);
  }

  /** Fails all our calls. Those in `unsent` have certainly not arrived. */
  settleAll(why: CallFailure["why"], unsent: ReadonlySet<bigint>): void {
    for (const id of Array.from(this.#asked.keys())) this.settle(id, { ok: false, why, perhapsDone: !unsent.has(id) });
    this.#served.clear();
  }

  /** Notes a call of the peer; false when one of that number is under way. */
  serve(id: bigint, untilMs: number): boolean {
    if (this.#served.has(id)) return false;
    this.#served.set(id, untilMs);
    return true;
  }

  /** Closes a call of the peer. False when it was closed before, so that no reply should be sent. */
  answer(id: bigint): boolean {
    return this.#served.delete(id);
  }

  /** Forgets calls whose callers have stopped waiting. */
  expire(nowMs: number): void {
    for (const [id, untilMs] of this.#served) if (untilMs < nowMs) this.#served.delete(id);
  }
}

/** Fails a call that never began. `done` is called only after the calling function has returned. */
export function failSoon(done: Done): void {
  setImmediate(() => done({ ok: false, why: "unreachable", perhapsDone: false }));
}
