/**
 * When a stream between two bolts counts as dead (TR-112), for real and simulated carriers alike. Each end says something
 * once a second, and every byte from a member counts as life, also one of a message that is not whole yet. TCP repeats a
 * lost segment after a round trip and a little, and doubles that wait each time, so a distant peer gets more patience.
 */

/** In ms. */
export interface SilenceTimes {
  /** The patience with a peer nearby. A keepalive is due after a third of it. */
  readonly silence: number;
}

export const silenceTimes: SilenceTimes = { silence: 3_000 };
/** No peer gets more patience than this. `server promote` waits longer for the link to a dead primary to end. */
export const silenceMsMax = 10_000;

/** What Linux adds to the round trip before it repeats a segment. */
const repeatMs = 200;
/** The waits before three repeats in a row, in units of the first. */
const threeRepeats = 1 + 2 + 4;

/** An end that has sent nothing for so long sends a keepalive. */
export function keepaliveMs({ silence }: SilenceTimes): number {
  return silence / 3;
}

/** The time without a byte from the peer after which its stream is ended. Up to a round trip of 85 ms it is `silence`. */
export function patienceMs(times: SilenceTimes, roundTripMs: number): number {
  const factor = (keepaliveMs(silenceTimes) + threeRepeats * (roundTripMs + repeatMs)) / silenceTimes.silence;
  return Math.ceil(times.silence * Math.min(silenceMsMax / silenceTimes.silence, Math.max(1, factor)));
}

/** The round trip of a link after one more measurement. Waits in queues and for repeated segments count. */
export function smoothedRoundTripMs(beforeMs: number | null, measuredMs: number): number {
  return beforeMs === null ? measuredMs : beforeMs + (measuredMs - beforeMs) / 4;
}
