/**
 * Whether the end of an agent's stream says that its machine may be gone (CK-8). It does not for an agent that a timer
 * starts, nor when this process stood still and its agents gave up on it.
 */

/** Agents of earlier releases do not say whether they stay; a single run is shorter than this. */
const staysAfterMs = 120_000;
const stallMs = 10_000;
/** `onTick` is called so often. */
export const tickMs = 2_000;

/** Times never fall. */
export class LostStreams {
  #tickedMs: number;
  #deafUntilMs = 0;

  constructor(nowMs: number) {
    this.#tickedMs = nowMs;
  }

  onTick(nowMs: number): void {
    if (nowMs - this.#tickedMs > stallMs) this.#deafUntilMs = nowMs + stallMs;
    this.#tickedMs = nowMs;
  }

  /** `stays`: what the agent said when it opened the stream. */
  counts(stays: string | undefined, openedMs: number, nowMs: number): boolean {
    this.onTick(nowMs);
    return nowMs >= this.#deafUntilMs && (stays === undefined ? nowMs - openedMs >= staysAfterMs : stays === "1");
  }
}
