/**
 * Tracks the expectations of a scenario through a run. A state that held from the beginning proves nothing, so
 * `finally` and `within` fail unless their state was false at some check. The set-up alone makes most states false, so
 * `within` also warns unless its state was false after the first fault began.
 */
import type { Path } from "../../src/adapters/yaml/problem.ts";
import { secrecyOf } from "../../src/core/policy/secrecy.ts";
import { breachOf, type Bound } from "../figures/bounds.ts";
import type { Figures } from "../figures/figures.ts";
import { stateSchema, type Expectation, type State, type StateExpectation } from "./expectation-forms.ts";
import type { Scenario } from "./grammar.ts";
import type { ObservedRun } from "./observed.ts";
import { holds } from "./state-check.ts";
import { actualText, valueText } from "./state-text.ts";
import { figureTable } from "../figures/table.ts";

interface TrackedExpectation {
  readonly expectation: StateExpectation;
  readonly state: State;
  readonly text: string;
  wasFalse: boolean;
  wasTrue: boolean;
  /** The bolt whose view a `never` is about, as long as it has been down at every check. */
  downBolt: string | null;
  /** Whether a `within` has yet to be seen false after the first fault began, or has reached its deadline without that. */
  upset: "awaited" | "missed" | null;
}

/** An expectation that is judged at one moment. */
interface Deadline {
  readonly atUs: number;
  readonly isMet: () => boolean;
  readonly judge: () => void;
}

export class Expectations {
  readonly #run: ObservedRun;
  readonly #fail: (text: string) => void;
  readonly #tracked: TrackedExpectation[];
  readonly #bounds: readonly Bound[];

  /**
   * With `wasFalse`, every awaited state counts as having been false once. A run on real processes passes true, because the
   * simulated run of the same scenario already checks that no state held from the beginning.
   */
  constructor(all: readonly Expectation[], run: ObservedRun, fail: (text: string) => void, wasFalse = false) {
    this.#run = run;
    this.#fail = fail;
    // An expectation may quote a secret.
    const { mask } = secrecyOf([...(run.folders?.values() ?? [])].map(({ policy }) => policy));
    this.#bounds = boundsIn(all);
    this.#tracked = all
      .filter((one): one is StateExpectation => !("figure" in one))
      .map((expectation) => {
        return {
          expectation,
          state: stateOf(expectation),
          text: mask(textOf(expectation) + periodText(expectation)),
          wasFalse: wasFalse && isAwaited(expectation),
          wasTrue: false,
          downBolt: "never" in expectation ? viewerOf(expectation.never) : null,
          upset: "within" in expectation ? "awaited" : null,
        };
      });
  }

  /** Checks all expectations now. */
  check(nowUs: number): void {
    for (const tracked of this.#tracked) {
      const { expectation, state, text } = tracked;
      const { from = 0, until = Infinity } = periodOf(expectation);
      const awaitsUpset = tracked.upset === "awaited" && this.#run.hasHadFault?.() === true;
      if ((isSettled(tracked) && !awaitsUpset) || nowUs < from || nowUs > until) continue;
      const isTrue = holds(this.#run, state);
      const { downBolt } = tracked;
      if (downBolt !== null && this.#run.bolts().some((bolt) => bolt.name === downBolt && bolt.isUp()))
        tracked.downBolt = null;
      if (isTrue) tracked.wasTrue = true;
      else tracked.wasFalse = true;
      if (awaitsUpset && !isTrue) tracked.upset = null;
      if ("always" in expectation && !isTrue) {
        const lapse = tracked.wasTrue ? "no longer holds" : "does not hold at its first check";
        const advice = nowUs === 0 ? "; add from to begin after the set-up" : "";
        this.#fail(`${lapse}: ${text}${actualText(this.#run, state)}${advice}`);
      }
      if ("never" in expectation && isTrue) this.#fail(`came about: ${text}`);
    }
  }

  /** The verdicts at the end of the run. */
  finish(): void {
    for (const { expectation, state, text, wasFalse, wasTrue } of this.#tracked) {
      if ("at" in expectation) continue;
      if (!wasTrue && !wasFalse) this.#fail(`no check fell into its time, so it proves nothing: ${text}`);
      else if ("sometimes" in expectation && !wasTrue)
        this.#fail(`never came about: ${text}${actualText(this.#run, state).replace("; ", "; at the end, ")}`);
      if (!isAwaited(expectation)) continue;
      if (!holds(this.#run, state)) this.#fail(`does not hold at the end: ${text}${actualText(this.#run, state)}`);
      else if (!wasFalse) this.#fail(`held from the beginning, so it proves nothing: ${text}`);
    }
  }

  /** The verdicts on the bounds. Those of a run on real processes are left to its simulation. */
  judgeFigures(figures: Figures): void {
    // A bound that is really broken comes first, since the first violation is the one that is shrunk and explained.
    const isEmpty = ({ figure }: Bound): number => Number(figureTable[figure].read(figures) === null);
    const bounds = this.#bounds.toSorted((a, b) => isEmpty(a) - isEmpty(b));
    for (const breach of bounds.flatMap((bound) => breachOf(bound, figures) ?? [])) this.#fail(breach);
  }

  /** The states that were awaited after the heal, and had nothing to recover from, and those that could not come about. */
  warnings(): string[] {
    const unseen = this.#tracked.flatMap(({ downBolt, text }) =>
      downBolt === null ? [] : `${downBolt} was down at every check, so this could never come about: ${text}`,
    );
    const untroubled = this.#tracked
      .filter(({ upset, wasFalse }) => upset === "missed" && wasFalse)
      .map(({ text }) => `a state awaited after the heal was never false since the first fault: ${text}`);
    return [...untroubled, ...unseen];
  }

  /** Whether the run could end now with all `sometimes`, `finally` and `within` expectations met. */
  areMet(): boolean {
    return this.#tracked.every(({ expectation, state, wasTrue }) =>
      "sometimes" in expectation ? wasTrue : !isAwaited(expectation) || holds(this.#run, state),
    );
  }

  /** The `at` and `within` expectations, which the caller schedules. `healedUs` is the end of the last fault. */
  deadlines(healedUs: number): Deadline[] {
    return this.#tracked.flatMap((tracked) => {
      const { expectation, state, text } = tracked;
      if (!("expect" in expectation)) return [];
      const [atUs, when] = "at" in expectation ? [expectation.at, "then"] : [healedUs + expectation.within, "in time"];
      const isMet = (): boolean => holds(this.#run, state);
      const judge = (): void => {
        if (!isMet()) this.#fail(`does not hold ${when}: ${text}${actualText(this.#run, state)}`);
        else if (tracked.upset === "awaited" && this.#run.hasHadFault?.() === true) tracked.upset = "missed";
      };
      return { atUs, isMet, judge };
    });
  }
}

/** The bolt that has to run for the state to be true, if there is one. */
function viewerOf(state: State): string | null {
  if ("on" in state) return state.on ?? null;
  return "bolt" in state && "is" in state ? state.bolt : null;
}

/** Whether the state has to hold at the end of the run. */
function isAwaited(expectation: Expectation): boolean {
  return "finally" in expectation || "within" in expectation;
}

/** Whether further checks cannot change the result. One that failed again and again would crowd out the others. */
function isSettled({ expectation, wasFalse, wasTrue }: TrackedExpectation): boolean {
  if ("always" in expectation) return wasFalse;
  if ("sometimes" in expectation || "never" in expectation) return wasTrue;
  return "at" in expectation || (wasFalse && isAwaited(expectation));
}

export function statesIn(all: readonly Expectation[]): State[] {
  return all.flatMap((one) => ("figure" in one ? [] : stateOf(one)));
}

/** The states of a scenario with their places. A step that waits for one counts as expecting it at its moment. */
export function placedStates({ expect, steps }: Scenario): { state: State; path: Path; of: StateExpectation }[] {
  const expected = expect.flatMap((of, at) => {
    if ("figure" in of) return [];
    const state = stateOf(of);
    const [key = ""] = Object.entries(of).find(([, value]) => value === state) ?? [];
    return { state, path: ["expect", at, key], of };
  });
  const awaited = steps.flatMap((step, at) => {
    const state = "when" in step ? stateSchema.safeParse(step.when).data : undefined;
    return state === undefined ? [] : { state, path: ["steps", at, "when"], of: { at: step.at, expect: state } };
  });
  return [...expected, ...awaited];
}

export function boundsIn(all: readonly Expectation[]): Bound[] {
  return all.filter((one) => "figure" in one);
}

/** What an expectation is about: its state, or for a bound that bound itself. */
export function stateOf(expectation: StateExpectation): State;
export function stateOf(expectation: Expectation): State | Bound;
export function stateOf(expectation: Expectation): State | Bound {
  if ("figure" in expectation) return expectation;
  if ("always" in expectation) return expectation.always;
  if ("never" in expectation) return expectation.never;
  if ("sometimes" in expectation) return expectation.sometimes;
  if ("finally" in expectation) return expectation.finally;
  return expectation.expect;
}

/** The part of the run to which an expectation is limited, µs. Both ends belong to it. */
export function periodOf(expectation: Expectation): { from?: number | undefined; until?: number | undefined } {
  return "expect" in expectation || "finally" in expectation || "figure" in expectation ? {} : expectation;
}

function periodText(expectation: Expectation): string {
  const { from, until } = periodOf(expectation);
  const ends = Object.entries({ from, until }).flatMap(([end, us]) => (us === undefined ? [] : `${end} ${us / 1e6}s`));
  return ends.length === 0 ? "" : ` (${ends.join(" ")})`;
}

function textOf(expectation: Expectation): string {
  return Object.entries(stateOf(expectation))
    .map(([field, value]) => `${field.replace("_", " ")} ${fieldText(field, value)}`)
    .join(", ");
}

function fieldText(field: string, value: unknown): string {
  if (field === "since") return `${Number(value) / 1e6}s`;
  return ["contains", "content", "fields"].includes(field) ? JSON.stringify(value) : valueText(value);
}
