/**
 * Tracks the open calls of one stream. Our calls ("asked") are open until their reply or timeout; the peer's calls
 * ("served") until we answer or their timeout is over. Each of our calls ends exactly once, and never before the
 * function that made it has returned (TR-7). A transfer is a call whose timeout is prolonged by bytes (TR-111).
 */
import type { CarrierOutcome } from "../../src/core/driver/ports.ts";
import { prolonged, timeoutMsMax } from "../../src/core/kernel/transfer.ts";
import type { CallFailure } from "../../src/core/rooms/context.ts";

type Done = (outcome: CarrierOutcome) => void;

interface Asked {
  readonly done: Done;
  readonly timer: NodeJS.Timeout;
}

interface Transfer {
  readonly late: () => void;
  readonly requestBytes: number;
  untilMs: number;
}

export class Calls {
  readonly #asked = new Map<bigint, Asked>();
  /** Those of our calls that are transfers. */
  readonly #transfers = new Map<bigint, Transfer>();
  /** The peer's calls and transfers, with the moment at which they are forgotten. */
  readonly #served = { calls: new Map<bigint, number>(), transfers: new Map<bigint, number>() };
  #next = 1n;
  /** The bytes of requests whose replies have shown, since the last `expire`, that they have arrived. */
  #deliveredBytes = 0;

  get askedCount(): number {
    return this.#asked.size;
  }

  servedCount(isTransfer: boolean): number {
    return this.#servedOf(isTransfer).size;
  }

  nextId(): bigint {
    return this.#next++;
  }

  /** Waits for the reply; `late` is called when the timeout is over. */
  ask(id: bigint, timeoutMs: number, done: Done, late: () => void): void {
    this.#asked.set(id, { done, timer: setTimeout(late, timeoutMs) });
  }

  /** Waits for the reply to a transfer; `late` is called once `expire` finds that its time is over. */
  askTransfer(id: bigint, transfer: Transfer, done: Done): void {
    this.ask(id, timeoutMsMax, done, transfer.late);
    this.#transfers.set(id, transfer);
  }

  /** Ends one of our calls; a reply to a call that has already ended is ignored. */
  settle(id: bigint, outcome: CarrierOutcome): void {
    const asked = this.#asked.get(id);
    if (asked === undefined) return;
    const transfer = outcome.ok ? this.#transfers.get(id) : undefined;
    if (transfer !== undefined) {
      this.#deliveredBytes += transfer.requestBytes;
      for (const later of this.#transfers.keys()) if (later > id) this.#asked.get(later)?.timer.refresh();
    }
    this.#asked.delete(id);
    this.#transfers.delete(id);
    clearTimeout(asked.timer);
    asked.done(outcome);
  }

  /** Fails all our calls. Those in `unsent` have certainly not arrived. */
  settleAll(why: CallFailure["why"], unsent: ReadonlySet<bigint>): void {
    for (const id of Array.from(this.#asked.keys())) this.settle(id, { ok: false, why, perhapsDone: !unsent.has(id) });
    for (const served of Object.values(this.#served)) served.clear();
  }

  /** Notes a call of the peer; false when one of that number is under way. */
  serve(id: bigint, untilMs: number, isTransfer: boolean): boolean {
    if (this.#served.calls.has(id) || this.#served.transfers.has(id)) return false;
    this.#servedOf(isTransfer).set(id, untilMs);
    return true;
  }

  /** Closes a call of the peer. False when it was closed before, so that no reply should be sent. */
  answer(id: bigint, isTransfer: boolean): boolean {
    return this.#servedOf(isTransfer).delete(id);
  }

  /**
   * Prolongs our transfers by the bytes that have come since the last time, and ends those whose time is over. Forgets
   * calls whose callers have stopped waiting.
   */
  expire(nowMs: number, arrivedBytes: number): void {
    const bytes = arrivedBytes + this.#deliveredBytes;
    this.#deliveredBytes = 0;
    for (const transfer of this.#transfers.values()) {
      transfer.untilMs = prolonged(transfer.untilMs, bytes, nowMs);
      if (transfer.untilMs <= nowMs) transfer.late();
    }
    for (const served of Object.values(this.#served))
      for (const [id, untilMs] of served) if (untilMs < nowMs) served.delete(id);
  }

  #servedOf(isTransfer: boolean): Map<bigint, number> {
    return isTransfer ? this.#served.transfers : this.#served.calls;
  }
}

/** Fails a call that never began. `done` is called only after the calling function has returned. */
export function failSoon(done: Done): void {
  setImmediate(() => done({ ok: false, why: "unreachable", perhapsDone: false }));
}
