/**
 * How long a carrier waits before it dials a peer again (RW-101), and which failures it reports to the health checks.
 * Each carrier adds up to half of the wait as jitter. Between the dials it probes (probes.ts).
 *
 * The wait grows while dialling fails, and also while streams keep ending. The latter happens when two servers have one
 * key: a peer holds one stream for that key, so each of them ends the other's by dialling.
 */

/** In ms. A wait doubles from the first to the longest. */
export interface RedialTimes {
  readonly firstWait: number;
  readonly longestWait: number;
}

export const redialTimes: RedialTimes = { firstWait: 200, longestWait: 15_000 };

/** The reasons for ending a connection that was accepted and then hung, as when large packets are lost on the way. */
export const hangs = {
  tls: "it takes the connection, then TLS hangs, as when large packets are lost: look at the MTU",
  hello: "the hello took too long",
  stream: "no answer to keepalive",
} as const;

/** A failed round of dialling is reported once so many have failed before it, because a peer may just be restarting. */
export const unreportedFailures = 2;

/** Streams that end within this time of each other count as a series. It is longer than the waits of two rivals. */
const seriesGapMs = 15_000;
/** So many ends in a series are followed by the first wait, because a peer may restart several times. */
const ordinaryEnds = 3;
/** Without multicast, peers notice two servers with one key only as these take turns, so this wait stays short. */
const doublingsMax = 4;

/** The wait after a failed round of dialling, when `failures` rounds have failed before it. */
export function waitAfterFailure({ firstWait, longestWait }: RedialTimes, failures: number): number {
  return Math.min(longestWait, firstWait * 2 ** failures);
}

/** Counts the streams to one peer that have ended in a series. */
export class EndedStreams {
  #count = 0;
  #lastMs = -Infinity;

  /** Notes that the stream has ended and no other has taken its place. Returns the wait. */
  onEnded(times: RedialTimes, nowMs: number): number {
    this.#count = nowMs - this.#lastMs < seriesGapMs ? this.#count + 1 : 1;
    this.#lastMs = nowMs;
    return waitAfterFailure(times, Math.min(doublingsMax, Math.max(0, this.#count - ordinaryEnds)));
  }
}

/** Begins the text of every failed look-up. */
export const nameNotFound = "host name not found";
