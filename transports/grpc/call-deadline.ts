/** The time limit of an agent's call. The bytes that arrive on its connection prolong it (TR-111). */
import { msAtLeastRate, prolonged } from "../../src/core/kernel/transfer.ts";

/** A request up to this size needs no time of its own. */
const smallBytes = 1_024;

/** The time for a request whose way to the bolt the agent cannot see. */
export function msToSend(bytes: number): number {
  return bytes <= smallBytes ? 0 : msAtLeastRate(bytes);
}

export class CallDeadline {
  #untilMs: number;
  #timer: NodeJS.Timeout;
  readonly #onLate: () => void;

  constructor(timeoutMs: number, onLate: () => void) {
    this.#untilMs = performance.now() + timeoutMs;
    this.#onLate = onLate;
    this.#timer = setTimeout(() => this.#onDue(), timeoutMs);
  }

  onBytes(bytes: number, nowMs: number): void {
    this.#untilMs = prolonged(this.#untilMs, bytes, nowMs);
  }

  cancel(): void {
    clearTimeout(this.#timer);
  }

  #onDue(): void {
    const leftMs = this.#untilMs - performance.now();
    if (leftMs > 0) this.#timer = setTimeout(() => this.#onDue(), leftMs);
    else this.#onLate();
  }
}
