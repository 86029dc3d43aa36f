/** The one timer of a driver. */
import { monotonicUs } from "../../adapters/os/clock.ts";
import { toMs, type Micros } from "../../core/kernel/time.ts";

/** The longest wait a Node timer takes. */
const timerMaxMs = 2_147_483_647;

export class WakeTimer {
  readonly #onDue: () => void;
  #timer: NodeJS.Timeout | null = null;
  #immediate: NodeJS.Immediate | null = null;

  constructor(onDue: () => void) {
    this.#onDue = onDue;
  }

  set(at: Micros | undefined): void {
    if (this.#timer !== null) clearTimeout(this.#timer);
    if (this.#immediate !== null) clearImmediate(this.#immediate);
    this.#timer = this.#immediate = null;
    if (at === undefined) return;
    const waitMs = Math.min(timerMaxMs, Math.max(0, Math.ceil(toMs(at) - toMs(monotonicUs()))));
    // Work in many steps lets sockets be read between them, but does not wait the millisecond of the shortest timer.
    if (at === 0) this.#immediate = setImmediate(this.#onDue);
    else this.#timer = setTimeout(this.#onDue, waitMs);
  }
}
