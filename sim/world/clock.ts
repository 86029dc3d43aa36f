/**
 * The clocks of one simulated bolt: a monotonic one that may drift, and a wall clock with an offset that may jump.
 * Both are functions of simulated time, so a clock needs no events of its own.
 */
import { micros, type Micros } from "../../src/core/kernel/time.ts";

/** Simulated time 0 as wall time: 2026-01-01T00:00:00Z. */
export const epochMs = 1_767_225_600_000;

export class SimClock {
  /** The largest share by which it has ever run slow. */
  slowness = 0;
  #offsetMs = 0;
  #driftPpm = 0;
  #frozenAtMs: number | null = null;
  /** The simulated time of the last change of the drift, and what the monotonic clock showed then. */
  #baseUs = 0;
  #baseMonotonicUs = 0;

  /** Microseconds of the bolt's monotonic clock at a simulated time. */
  monotonic(simulatedUs: number): Micros {
    return micros(this.#baseMonotonicUs + (simulatedUs - this.#baseUs) * (1 + this.#driftPpm / 1_000_000));
  }

  /** The first simulated time at which the monotonic clock shows `at`. */
  whenMonotonic(at: Micros): number {
    return Math.ceil(this.#baseUs + (at - this.#baseMonotonicUs) / (1 + this.#driftPpm / 1_000_000));
  }

  wallMs(simulatedUs: number): number {
    if (this.#frozenAtMs !== null) return this.#frozenAtMs;
    return epochMs + Math.floor(this.monotonic(simulatedUs) / 1_000) + this.#offsetMs;
  }

  /** Moves the wall clock forward, or back for a negative amount. */
  jump(byMs: number): void {
    this.#offsetMs += byMs;
  }

  /** Makes the monotonic clock run fast (positive) or slow from now on. */
  drift(ppm: number, simulatedUs: number): void {
    this.#baseMonotonicUs = this.monotonic(simulatedUs);
    this.#baseUs = simulatedUs;
    this.#driftPpm = ppm;
    this.slowness = Math.max(this.slowness, -ppm / 1_000_000);
  }

  /** Stops the wall clock, or lets it go on. */
  freeze(isFrozen: boolean, simulatedUs: number): void {
    this.#frozenAtMs = isFrozen ? this.wallMs(simulatedUs) : null;
  }
}
