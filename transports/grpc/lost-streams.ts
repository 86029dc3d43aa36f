/**
 * Decides whether the end of an agent's stream means that its machine may be gone. It does not for an agent that
 * a timer starts for one run, nor when this process was stalled and its agents gave up on it.
 */

/** An agent of an earlier release does not say whether it stays connected, so it counts as staying after this long. */
const staysAfterMs = 120_000;
const stallMs = 10_000;
/** The interval at which `onTick` must be called. */
export const tickMs = 2_000;

/** All times come from a monotonic clock. */
export class LostStreams {
  #tickedMs: number;
  /** After this process was stalled, lost streams are ignored until this time. */
  #deafUntilMs = 0;

  constructor(nowMs: number) {
    this.#tickedMs = nowMs;
  }

  onTick(nowMs: number): void {
    if (nowMs - this.#tickedMs > stallMs) this.#deafUntilMs = nowMs + stallMs;
    this.#tickedMs = nowMs;
  }

  /** Whether the loss of this stream counts. `stays` is the header that the agent sent when it opened the stream. */
  counts(stays: string | undefined, openedMs: number, nowMs: number): boolean {
    this.onTick(nowMs);
    return nowMs >= this.#deafUntilMs && (stays === undefined ? nowMs - openedMs >= staysAfterMs : stays === "1");
  }
}
