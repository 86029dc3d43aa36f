/**
 * Decides which frames of transfers leave the stream between two bolts for the bulk connection beside it (TR-113), for
 * real and simulated carriers alike. The stream takes only so much of them that a heartbeat or a halt behind them waits
 * little, even on a narrow line. So the small transfers of an ordinary day need no second connection.
 */

/** What the stream takes at once, and in each second after that. */
const allowanceBytes = 16_384;
/** Smaller frames always stay on the stream, so that a request or a short answer never waits behind a file. */
const smallBytes = 1_024;

/** One direction of one stream. */
export class BulkRoute {
  #leftBytes = allowanceBytes;
  #atMs = 0;

  /** Whether this frame of a transfer takes the bulk connection. If not, it counts as sent on the stream. */
  isBulk(bytes: number, nowMs: number): boolean {
    if (bytes < smallBytes) return false;
    this.#leftBytes = Math.min(allowanceBytes, this.#leftBytes + (allowanceBytes * (nowMs - this.#atMs)) / 1_000);
    this.#atMs = nowMs;
    if (bytes > this.#leftBytes) return true;
    this.#leftBytes -= bytes;
    return false;
  }
}
