/**
 * Measures the round trip of a stream with no message of its own. Now and then a message is marked as a ping, and the
 * peer's next message says how long after it that one was sent.
 */
import { smoothedRoundTripMs } from "../../src/core/driver/silence.ts";
import type { Carried } from "../../src/core/wire/gen/spanner_pb.ts";

/** The pause between an answer and the next ping. */
const pauseMs = 1_000;

export class RoundTrip {
  /** Null until the first answer. */
  ms: number | null = null;
  /** When our ping was sent; null while none is under way. */
  #pingedMs: number | null = null;
  #nextPingMs = 0;
  /** When the peer's ping came; null once it is answered. */
  #askedMs: number | null = null;

  /** Called with each message as it is handed to the connection. */
  stamp(carried: Carried, nowMs: number): void {
    if (this.#askedMs !== null) carried.heldUs = Math.min(2 ** 32 - 1, Math.round(1_000 * (nowMs - this.#askedMs)));
    this.#askedMs = null;
    if (this.#pingedMs !== null || nowMs < this.#nextPingMs) return;
    carried.isPing = true;
    this.#pingedMs = nowMs;
  }

  onReceived({ isPing, heldUs }: Carried, nowMs: number): void {
    if (isPing) this.#askedMs = nowMs;
    if (heldUs === undefined || this.#pingedMs === null) return;
    this.ms = smoothedRoundTripMs(this.ms, Math.max(0, nowMs - this.#pingedMs - heldUs / 1_000));
    this.#pingedMs = null;
    this.#nextPingMs = nowMs + pauseMs;
  }
}
