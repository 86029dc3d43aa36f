/**
 * A rate limiter (the generic cell rate algorithm, ITU-T I.371). Each name may use a burst at once, and then one more
 * after each span of `every`. The state of a name is one number: the moment at which its whole burst is available
 * again. Beyond `namesMax` names, the least recently used is forgotten. The caller chooses the clock and its unit.
 */

export interface RateLimit {
  readonly burst: number;
  /** The span after which one more is allowed. */
  readonly every: number;
  readonly namesMax: number;
}

/** For each name the moment at which its whole burst is available again; the name used last comes last. */
export type RateLimits = Map<string, number>;

/** How long the name has to wait for its next use; 0 when it need not wait. */
export function rateLimitWait(
  allowances: ReadonlyMap<string, number>,
  name: string,
  limits: RateLimit,
  now: number,
): number {
  const fullAt = allowances.get(name) ?? now;
  return Math.max(0, fullAt - now - (limits.burst - 1) * limits.every);
}

/** Counts one use, whether or not it is within the limit. */
export function takeFromLimit(allowances: RateLimits, name: string, limits: RateLimit, now: number): void {
  const fullAt = Math.max(now, allowances.get(name) ?? now) + limits.every;
  allowances.delete(name);
  allowances.set(name, fullAt);
  if (allowances.size <= limits.namesMax) return;
  for (const oldest of allowances.keys()) {
    allowances.delete(oldest);
    return;
  }
}

/** Takes back one use that should not have counted. */
export function refundLimit(allowances: RateLimits, name: string, limits: RateLimit): void {
  const fullAt = allowances.get(name);
  if (fullAt !== undefined) allowances.set(name, fullAt - limits.every);
}
