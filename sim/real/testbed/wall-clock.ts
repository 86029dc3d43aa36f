/** The wall clock of a real server, which may be off, drift or stand still. */

export interface WallClock {
  /** The clock showed `shownMs` at the true time `sinceMs`. */
  readonly sinceMs: number;
  readonly shownMs: number;
  readonly ppm: number;
  readonly isFrozen: boolean;
}

/** The environment variable with the clock that a process starts with. */
export const clockVariable = "VIGOSIM_CLOCK";

export const trueClock: WallClock = { sinceMs: 0, shownMs: 0, ppm: 0, isFrozen: false };

export function wallTime({ sinceMs, shownMs, ppm, isFrozen }: WallClock, trueMs: number): number {
  return isFrozen ? shownMs : shownMs + Math.floor((trueMs - sinceMs) * (1 + ppm / 1_000_000));
}

export interface ClockChange extends Partial<Pick<WallClock, "ppm" | "isFrozen">> {
  readonly jumpMs?: number;
}

export function changedClock(clock: WallClock, { jumpMs = 0, ...pace }: ClockChange, trueMs: number): WallClock {
  return { ...clock, ...pace, sinceMs: trueMs, shownMs: wallTime(clock, trueMs) + Math.round(jumpMs) };
}
