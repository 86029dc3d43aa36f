/**
 * Slows down the guessing of tokens. After a few wrong tokens from one address, the answer to each further one is
 * delayed twice as long as the one before (AM-12, T49). Requests with a right token are never delayed, so nobody can
 * lock an admin out.
 */
import { setTimeout as wait } from "node:timers/promises";
import { takeFromLimit, rateLimitWait, type RateLimit, type RateLimits } from "../../../core/kernel/rate-limit.ts";

/** An address may send `burst` wrong tokens without a delay; one of them is forgotten every `every` ms. */
export const wrongTokenLimits: RateLimit = { burst: 5, every: 30_000, namesMax: 4_096 };

const firstDelayMs = 250;
const longestDelayMs = 8_000;
/** Delayed answers at once: each occupies a connection. */
const delayedMax = 32;

/** Counts a wrong token, and returns the delay of its answer, ms. */
export function countWrongToken(failures: RateLimits, source: string, nowMs: number): number {
  // How many wrong tokens this one is beyond the burst: each of them adds `every` ms to the wait of the rate limit.
  const tooMany = Math.ceil(rateLimitWait(failures, source, wrongTokenLimits, nowMs) / wrongTokenLimits.every);
  takeFromLimit(failures, source, wrongTokenLimits, nowMs);
  return tooMany === 0 ? 0 : Math.min(longestDelayMs, firstDelayMs * 2 ** (tooMany - 1));
}

export class WrongTokens {
  readonly #failures: RateLimits = new Map();
  #delayed = 0;

  /** Resolves when the answer may be sent; false: too many are delayed, so close the connection with the answer. */
  async holdBack(source: string): Promise<boolean> {
    const delayMs = countWrongToken(this.#failures, source, performance.now());
    if (delayMs === 0) return true;
    if (this.#delayed >= delayedMax) return false;
    this.#delayed++;
    await wait(delayMs, undefined, { ref: false });
    this.#delayed--;
    return true;
  }
}
