/** The single timer that wakes a driver at its next deadline. Setting it replaces the previous deadline. */
import { monotonicUs } from "../../adapters/os/clock.ts";
import { toMs, type Micros } from "../../core/kernel/time.ts";

/** The longest wait a Node timer takes. */
const timerMaxMs = 2_147_483_647;

export class WakeTimer {
  readonly #onDue: () => void;
  #timer: NodeJS.Timeout | null = null;
  #immediate: NodeJS.Immediate | null = null;
  /** The deadline that is waited for. Most steps leave it as it is, and a new timer costs as much as a step. */
  #at: Micros | undefined;

  constructor(onDue: () => void) {
    this.#onDue = () => {
      this.#at = undefined;
      onDue();
    };
  }

  set(at: Micros | undefined): void {
    // A deadline that has passed gets a new timer, so that it yields to the requests that wait. Otherwise a busy server
    // pushes a rollback faster than it can answer, its queue overflows, and agents are sent away for seconds.
    if (at === this.#at && (at === undefined || at > monotonicUs())) return;
    this.#at = at;
    if (this.#timer !== null) clearTimeout(this.#timer);
    if (this.#immediate !== null) clearImmediate(this.#immediate);
    this.#timer = this.#immediate = null;
    if (at === undefined) return;
    const waitMs = Math.min(timerMaxMs, Math.max(0, Math.ceil(toMs(at) - toMs(monotonicUs()))));
    // 0 asks for the next step of a long task: sockets are read first, but a timer would waste a millisecond.
    if (at === 0) this.#immediate = setImmediate(this.#onDue);
    else this.#timer = setTimeout(this.#onDue, waitMs);
  }
}
