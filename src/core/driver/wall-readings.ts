/** Reads the wall clock for a machine, which goes on from its last reading by monotonic time. */
import { toMs } from "../kernel/time.ts";
import type { Ports } from "./ports.ts";

/** Less is the usual wander of a clock, which the periodic reading corrects. */
const jumpMs = 1_000;

export class WallReadings {
  /** Wall time less monotonic time at the last reading. */
  #leadMs = Infinity;

  read(clock: Ports["clock"]): number {
    const wallMs = clock.wallMs();
    this.#leadMs = wallMs - toMs(clock.now());
    return wallMs;
  }

  /** Whether the clock was set ahead since, or the machine slept: then something may have expired (BO-18). */
  hasJumped(clock: Ports["clock"]): boolean {
    return clock.wallMs() - toMs(clock.now()) > this.#leadMs + jumpMs;
  }
}
