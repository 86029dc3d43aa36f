/**
 * The events of the checks that count envoys (CK-2). In a large fleet their counts never rest, and an event for each
 * change would use up the pace of the journal that other checks need. So the journal hears at once that such a problem
 * begins, and only now and then that it has doubled or ended. An end that has to wait hides the next beginning.
 */
import { ageText } from "../../adapters/wording/amount-text.ts";
import type { Finding } from "../../adapters/status/finding.ts";
import { rateLimitWait, takeFromLimit, type RateLimit, type RateLimits } from "../../core/kernel/rate-limit.ts";

export const fleetChecks: readonly string[] = ["fleet", "convergence"];

/** For the ends of each check, and for its growth; in ms. */
const pace: RateLimit = { burst: 3, every: 30 * 60_000, namesMax: 2 * fleetChecks.length };

type OnEvent = (verb: string, detail: string) => void;

interface Told {
  /** The fewest envoys since the last event; null while the problem is known only from before the start. */
  fewest: number | null;
  okSinceMs: number | null;
}

export class FleetEvents {
  readonly #onEvent: OnEvent | undefined;
  readonly #told: Map<string, Told>;
  readonly #limits: RateLimits = new Map();

  /** `unended`: what `unended()` gave before the start. */
  constructor(onEvent: OnEvent | undefined, unended: readonly string[]) {
    this.#onEvent = onEvent;
    this.#told = new Map(unended.map((check) => [check, { fewest: null, okSinceMs: null }]));
  }

  /** The checks whose last event is a warning. */
  unended(): string[] {
    return [...this.#told.keys()];
  }

  /** `isAllHeard`: every bolt has told its counts since the start; until then a problem may only seem to have ended. */
  follow(findings: readonly Finding[], nowMs: number, isAllHeard: boolean): void {
    for (const check of fleetChecks) {
      const problem = findings.find((one) => one.check === check && one.result !== "ok");
      if (problem === undefined) this.#onOk(check, nowMs, isAllHeard);
      else this.#onProblem(problem, nowMs, isAllHeard);
    }
  }

  #onProblem({ check, result, title = check, says, count = 1 }: Finding, nowMs: number, isAllHeard: boolean): void {
    const told = this.#told.get(check);
    const fewest = told?.fewest ?? (isAllHeard ? count : null);
    const isNews = told === undefined || (count >= 2 * (fewest ?? Infinity) && this.#take(`${check} grows`, nowMs));
    this.#told.set(check, { fewest: isNews ? count : fewest && Math.min(fewest, count), okSinceMs: null });
    if (isNews) this.#onEvent?.(`check-${result}`, `${title}: ${says}`);
  }

  #onOk(check: string, nowMs: number, isAllHeard: boolean): void {
    const told = this.#told.get(check);
    if (told === undefined || (told.fewest === null && !isAllHeard)) return;
    told.okSinceMs ??= nowMs;
    if (!this.#take(`${check} ends`, nowMs)) return;
    this.#told.delete(check);
    const late = nowMs > told.okSinceMs ? `, and has been for ${ageText(nowMs - told.okSinceMs)}` : "";
    this.#onEvent?.("check-ok", `${check} is ok again${late}`);
  }

  #take(name: string, nowMs: number): boolean {
    if (rateLimitWait(this.#limits, name, pace, nowMs) > 0) return false;
    takeFromLimit(this.#limits, name, pace, nowMs);
    return true;
  }
}
