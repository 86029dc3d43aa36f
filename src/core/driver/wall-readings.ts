/**
 * Reads the wall clock for a bolt, and detects when the clock has jumped. The bolt extrapolates from its last reading
 * with monotonic time, so after a jump it needs a new reading.
 */
import { toMs } from "../kernel/time.ts";
import type { Ports } from "./ports.ts";

/** A smaller difference is normal drift, which the periodic reading corrects. */
const jumpMs = 1_000;

export class WallReadings {
  /** Wall time minus monotonic time at the last reading. */
  #leadMs = Infinity;

  read(clock: Ports["clock"]): number {
    const wallMs = clock.wallMs();
    this.#leadMs = wallMs - toMs(clock.now());
    return wallMs;
  }

  /**
   * Whether the clock was set ahead, or the computer slept, since the last reading. Something may then have expired.
   */
  hasJumped(clock: Ports["clock"]): boolean {
    return clock.wallMs() - toMs(clock.now()) > this.#leadMs + jumpMs;
  }
}
