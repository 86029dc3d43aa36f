/**
 * Writes events to the journal for the health checks that count envoys, such as how many are offline. In a large fleet
 * these counts change all the time, and an event for each change would use up the journal's rate limit, which other
 * checks need too. So the beginning of a problem is recorded at once, but a doubling of its count, another title and its
 * end only at a limited rate. If a problem returns before its end could be recorded, it counts as the same problem.
 */
import { ageText } from "../../adapters/wording/amount-text.ts";
import type { Finding } from "../../adapters/status/finding.ts";
import { rateLimitWait, takeFromLimit, type RateLimit, type RateLimits } from "../../core/kernel/rate-limit.ts";

export const fleetChecks: readonly string[] = ["fleet", "convergence", "policy coverage"];

/** Applies separately to the ends and to the growth of each check. `every` is in milliseconds. */
const pace: RateLimit = { burst: 3, every: 30 * 60_000, namesMax: 2 * fleetChecks.length };

type OnEvent = (verb: string, detail: string) => void;

/** A problem whose beginning is in the journal, and whose end is not. */
interface Recorded {
  /** The lowest count since the last event; null while the problem is known only from before the start. */
  fewest: number | null;
  /** That of the last event; undefined if that was before the start. */
  readonly title?: string;
  /** Since when the check has been ok while its end waits for the rate limit; null while the problem lasts. */
  okSinceMs: number | null;
}

export class FleetEvents {
  readonly #onEvent: OnEvent | undefined;
  readonly #recorded: Map<string, Recorded>;
  readonly #limits: RateLimits = new Map();

  /** `unended` is what `unended()` returned before the server was restarted. */
  constructor(onEvent: OnEvent | undefined, unended: readonly string[]) {
    this.#onEvent = onEvent;
    this.#recorded = new Map(unended.map((check) => [check, { fewest: null, okSinceMs: null }]));
  }

  /** The checks whose last event is a warning. */
  unended(): string[] {
    return [...this.#recorded.keys()];
  }

  /**
   * `isAllHeard` says that every bolt has reported its counts since the start. Until then a problem may only seem to
   * have ended.
   */
  follow(findings: readonly Finding[], nowMs: number, isAllHeard: boolean): void {
    for (const check of fleetChecks) {
      const problem = findings.find((one) => one.check === check && one.result !== "ok");
      if (problem === undefined) this.#onOk(check, nowMs, isAllHeard);
      else this.#onProblem(problem, nowMs, isAllHeard);
    }
  }

  #onProblem({ check, result, title = check, says, count = 1 }: Finding, nowMs: number, isAllHeard: boolean): void {
    const recorded = this.#recorded.get(check);
    const fewest = recorded?.fewest ?? (isAllHeard ? count : null);
    const told = recorded?.title ?? title;
    const hasChanged = count >= 2 * (fewest ?? Infinity) || title !== told;
    const isNews = recorded === undefined || (hasChanged && this.#takeTurn(`${check} grows`, nowMs));
    const last = isNews ? { fewest: count, title } : { fewest: fewest && Math.min(fewest, count), title: told };
    this.#recorded.set(check, { ...last, okSinceMs: null });
    if (isNews) this.#onEvent?.(`check-${result}`, `${title}: ${says}`);
  }

  #onOk(check: string, nowMs: number, isAllHeard: boolean): void {
    const recorded = this.#recorded.get(check);
    if (recorded === undefined || (recorded.fewest === null && !isAllHeard)) return;
    recorded.okSinceMs ??= nowMs;
    if (!this.#takeTurn(`${check} ends`, nowMs)) return;
    this.#recorded.delete(check);
    const late = nowMs > recorded.okSinceMs ? `, and has been for ${ageText(nowMs - recorded.okSinceMs)}` : "";
    this.#onEvent?.("check-ok", `${check} is ok again${late}`);
  }

  /** Whether the rate limit allows an event of this name now; if so, the event is counted against the limit. */
  #takeTurn(name: string, nowMs: number): boolean {
    if (rateLimitWait(this.#limits, name, pace, nowMs) > 0) return false;
    takeFromLimit(this.#limits, name, pace, nowMs);
    return true;
  }
}
