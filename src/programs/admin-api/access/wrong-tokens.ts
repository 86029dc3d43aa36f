/**
 * Delays the answers to wrong tokens, each time twice as long (AM-12, T49). Requests with the right token are never
 * delayed, so nobody can lock an admin out.
 */
import { setTimeout as wait } from "node:timers/promises";
import { takeFromLimit, rateLimitWait, type RateLimit, type RateLimits } from "../../../core/kernel/rate-limit.ts";

/** Wrong tokens without a delay for one source, and ms until one is forgotten. */
export const wrongTokenLimits: RateLimit = { burst: 5, every: 30_000, namesMax: 4_096 };

const firstDelayMs = 250;
const longestDelayMs = 8_000;
/** Delayed answers at once: each occupies a connection. */
const delayedMax = 32;

/** Counts a wrong token, and returns the delay of its answer, ms. */
export function countWrongToken(failures: RateLimits, source: string, nowMs: number): number {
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
