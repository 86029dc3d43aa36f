/**
 * The one rule for all that can be large, such as files, policies, fleets, copies and uploads (TR-111): a transfer is given
 * up only when its bytes stop coming, and it asks for enough at once to keep the line full. Everything here is plain
 * data, and every time is in ms of a monotonic clock.
 */
import { ofMs, type Micros } from "./time.ts";

export const transferLimits = {
  /** A transfer ends when nothing of it has come for so long. */
  stallMs: 30_000,
  /** It also ends when it stays below this rate, so that a trickle cannot hold it open. */
  leastBytesPerS: 1_024,
} as const;

/**
 * No call lasts longer, and no transfer once those before it are answered. That ends one which is never answered while
 * others keep the line busy.
 */
export const timeoutMsMax = 300_000;

/** The timeout that a call gets if its caller asks for this one. */
export function clampTimeout(ms: number): number {
  return Math.min(timeoutMsMax, Math.max(1, Math.ceil(ms)));
}

/** The timeout with which a call of a transfer begins. */
export const stallTime: Micros = ofMs(transferLimits.stallMs);

/**
 * The moment at which a transfer is given up, after `bytes` more of it have come. Each byte buys the time that it takes
 * at the least rate, and no more than `stallMs` can be saved up. A transfer begins with `nowMs + stallMs`.
 */
export function prolonged(untilMs: number, bytes: number, nowMs: number): number {
  return Math.max(untilMs, Math.min(untilMs + msAtLeastRate(bytes), nowMs + transferLimits.stallMs));
}

/** The time that a sender allows for bytes whose progress it cannot see, because they wait in its kernel. */
export function msAtLeastRate(bytes: number): number {
  return Math.ceil((1_000 * bytes) / transferLimits.leastBytesPerS);
}

/**
 * The moment at which a sender gives up, after it has written `bytes` more. Kernels and tunnels take megabytes at once and
 * show no progress until much of that has left, so each byte gets its time at the least rate, for up to `bufferedBytes`.
 */
export function prolongedByWriting(untilMs: number, bytes: number, nowMs: number, bufferedBytes: number): number {
  const doneMs = Math.max(untilMs, nowMs) + msAtLeastRate(bytes);
  return Math.min(doneMs, nowMs + msAtLeastRate(Math.max(bytes, bufferedBytes)));
}

/** What a transfer in parts has seen of its line, from which follows how many parts may be under way. */
export interface PartWindow {
  /** When the latest parts have come. */
  readonly arrivedMs: number[];
  /** The shortest time from asking for a part to having it. */
  quickestMs: number;
  /** The bytes of short parts, which count once they add up to a whole one. */
  oddBytes: number;
}

/** The most parts that one transfer between bolts has under way. */
export const partsMax = 64;
/** Parts that take longer than this are not asked for further ahead. */
const slowestMs = 1_500;

export function newWindow(): PartWindow {
  return { arrivedMs: [], quickestMs: slowestMs, oddBytes: 0 };
}

export function notePart(window: PartWindow, askedMs: number, nowMs: number): void {
  window.quickestMs = Math.min(window.quickestMs, Math.max(1, nowMs - askedMs));
  if (window.arrivedMs.push(nowMs) > partsMax / 2) window.arrivedMs.shift();
}

/** Notes an answer of any size in a window that counts parts of `partBytes`. */
export function noteBytes(window: PartWindow, bytes: number, partBytes: number, askedMs: number, nowMs: number): void {
  for (window.oddBytes += bytes; window.oddBytes >= partBytes; window.oddBytes -= partBytes)
    notePart(window, askedMs, nowMs);
}

/**
 * How many parts may be under way: twice as many as have come within two round trips, and at least two. So the number
 * grows until the line is full, and then stays at what the line carries in a few round trips, or in three seconds.
 * Whatever is asked for next waits no longer than that.
 */
export function windowSize({ arrivedMs, quickestMs }: PartWindow, nowMs: number, most: number): number {
  const sinceMs = nowMs - Math.min(slowestMs, 2 * quickestMs);
  return Math.min(most, 2 * Math.max(1, arrivedMs.filter((atMs) => atMs >= sinceMs).length));
}
