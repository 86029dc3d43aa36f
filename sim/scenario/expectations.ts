/**
 * Tracks the expectations of a scenario through a run. A state that held from the beginning proves nothing, so
 * `finally` and `within` fail unless their state was false at some check.
 */
import { secrecyOf } from "../../src/core/policy/secrecy.ts";
import type { Expectation, State } from "./expectation-forms.ts";
import { actualLoadText, isLoadState } from "./load-forms.ts";
import { isMachineState } from "./machine-state-forms.ts";
import type { ObservedRun } from "./observed.ts";
import { holds, envoyText, membersText, policiesText, resultOf, servedBy, wholeOf } from "./state-check.ts";

interface TrackedExpectation {
  readonly expectation: Expectation;
  readonly state: State;
  readonly text: string;
  wasFalse: boolean;
  wasTrue: boolean;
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

  /**
   * With `wasFalse`, every awaited state counts as having been false once. A run on real processes passes true, because the
   * simulated run of the same scenario already checks that no state held from the beginning.
   */
  constructor(all: readonly Expectation[], run: ObservedRun, fail: (text: string) => void, wasFalse = false) {
    this.#run = run;
    this.#fail = fail;
    // An expectation may quote a secret.
    const { mask } = secrecyOf([...(run.folders?.values() ?? [])].map(({ policy }) => policy));
    this.#tracked = all.map((expectation) => {
      return {
        expectation,
        state: stateOf(expectation),
        text: mask(textOf(expectation) + periodText(expectation)),
        wasFalse: wasFalse && isAwaited(expectation),
        wasTrue: false,
      };
    });
  }

  /** Checks all expectations now. */
  check(nowUs: number): void {
    for (const tracked of this.#tracked) {
      const { expectation, state, text } = tracked;
      const { from = 0, until = Infinity } = periodOf(expectation);
      if (isSettled(tracked) || nowUs < from || nowUs > until) continue;
      const isTrue = holds(this.#run, state);
      if (isTrue) tracked.wasTrue = true;
      else tracked.wasFalse = true;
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

  /** Whether the run could end now with all `sometimes`, `finally` and `within` expectations met. */
  areMet(): boolean {
    return this.#tracked.every(({ expectation, state, wasTrue }) =>
      "sometimes" in expectation ? wasTrue : !isAwaited(expectation) || holds(this.#run, state),
    );
  }

  /** The `at` and `within` expectations, which the caller schedules. `healedUs` is the end of the last fault. */
  deadlines(healedUs: number): Deadline[] {
    return this.#tracked.flatMap(({ expectation, state, text }) => {
      if (!("expect" in expectation)) return [];
      const [atUs, when] = "at" in expectation ? [expectation.at, "then"] : [healedUs + expectation.within, "in time"];
      const isMet = (): boolean => holds(this.#run, state);
      const judge = (): void => {
        if (!isMet()) this.#fail(`does not hold ${when}: ${text}${actualText(this.#run, state)}`);
      };
      return { atUs, isMet, judge };
    });
  }
}

/** Whether the state has to hold at the end of the run. */
function isAwaited(expectation: Expectation): boolean {
  return "finally" in expectation || "within" in expectation;
}

/** Adds to a failure what its machines have, the load, or that its bolt is off, on which no state holds. */
function reasonText(run: ObservedRun, state: State): string {
  if (isMachineState(state)) return `; ${run.machines(state).actual}`;
  if (isLoadState(state) && run.load !== undefined) return `; it was ${actualLoadText(run.load, state)}`;
  return "on" in state && state.on !== undefined && !run.bolt(state.on).isUp() ? `; ${state.on} is off` : "";
}

/** The actual value, where a few words describe it. */
function actualText(run: ObservedRun, state: State): string {
  const reason = reasonText(run, state);
  if (reason !== "" || isMachineState(state)) return reason;
  if ("that" in state) return spannerText(run, state.that);
  if ("answer" in state) return `; it was ${run.answer(state.answer) ?? "never given"}`;
  if ("envoy" in state && "served_by" in state) return `; it was ${servedBy(run, state.envoy)}`;
  if ("envoy" in state && "refused" in state) return `; it was ${run.refusalOf(state.envoy) ?? "taken"}`;
  if ("busiest_second" in state) return `; it was ${run.bolt(state.on).busiestSecond(state.since)}`;
  if ("applied" in state) return `; it was ${run.appliedText(state.envoy)}`;
  if ("envoy" in state) return `; it was ${envoyText(run, state.envoy)}`;
  if ("counts" in state) return `; it was ${valueText(run.bolt(state.on).counters() ?? {})}`;
  if ("members" in state) return `; ${membersText(run)}`;
  if ("up" in state) return "";
  if ("bolt" in state && "is" in state) return `; it was ${run.bolt(state.bolt).status()?.phase ?? "down"}`;
  if ("bolt" in state) return `; its last join got ${run.bolt(state.bolt).lastJoinAnswer() ?? "no answer"}`;
  const actual = "on" in state ? actualOn(run, state) : undefined;
  return actual === undefined ? "" : `; it was ${actual}`;
}

function actualOn(run: ObservedRun, state: Extract<State, { on: string }>): string | number | undefined {
  const bolt = run.bolt(state.on);
  if ("check" in state) return resultOf(bolt, state.check);
  if ("gives" in state) return bolt.policyText();
  if ("rollout" in state) {
    const rollout = bolt.rollout();
    return rollout === null ? "none" : `${rollout.state} in wave ${rollout.wave}`;
  }
  if ("rivals" in state) return bolt.status()?.rivals?.count ?? 0;
  if ("machines_ahead" in state) return bolt.status()?.ahead?.machines ?? 0;
  if ("serves" in state) return bolt.serves() ?? undefined;
  if ("counted" in state) return bolt.status()?.licence.counted;
  if ("licence" in state) return bolt.status()?.licence.stage;
  if ("owner_of" in state) return bolt.ownerOf(state.owner_of) ?? "nobody";
  if ("holds_of" in state) return bolt.holdsOf(run.bolt(state.holds_of).id);
  if ("rows_of" in state) return bolt.rowsOf(run.bolt(state.rows_of).id);
  if ("copy_of" in state) return run.bolt(state.copy_of).copyState();
  if ("sees" in state) {
    const peer = bolt.status()?.bolts.find(({ id }) => id === run.bolt(state.sees).id);
    return peer === undefined ? "not listed" : `${peer.marks.join(", ") || "without marks"}, by ${peer.heardBy}`;
  }
  const mint = "invite" in state ? run.mintOf(state.invite) : undefined;
  return mint === undefined ? undefined : bolt.inviteState(mint);
}

function spannerText(run: ObservedRun, what: Extract<State, { that: string }>["that"]): string {
  const unserved = what === "every envoy served" ? unservedText(run) : null;
  if (unserved !== null) return `; ${unserved}`;
  const whole = wholeOf(run);
  if (typeof whole === "string") return `; ${whole}`;
  return what === "one policy everywhere" ? `; ${policiesText(run)}` : "";
}

function unservedText(run: ObservedRun): string | null {
  if (run.hostnames().length === 0) return "no agent was started";
  const unserved = run.hostnames().filter((hostname) => servedBy(run, hostname) === "nobody");
  if (unserved.length === 0) return null;
  const more = unserved.length > 3 ? ` and ${unserved.length - 3} more` : "";
  return `nobody serves ${unserved.slice(0, 3).join(", ")}${more}`;
}

/** Whether further checks cannot change the result. One that failed again and again would crowd out the others. */
function isSettled({ expectation, wasFalse, wasTrue }: TrackedExpectation): boolean {
  if ("always" in expectation) return wasFalse;
  if ("sometimes" in expectation || "never" in expectation) return wasTrue;
  return "at" in expectation || (wasFalse && isAwaited(expectation));
}

export function stateOf(expectation: Expectation): State {
  if ("always" in expectation) return expectation.always;
  if ("never" in expectation) return expectation.never;
  if ("sometimes" in expectation) return expectation.sometimes;
  if ("finally" in expectation) return expectation.finally;
  return expectation.expect;
}

/** The part of the run to which an expectation is limited, µs. Both ends belong to it. */
export function periodOf(expectation: Expectation): { from?: number | undefined; until?: number | undefined } {
  return "expect" in expectation || "finally" in expectation ? {} : expectation;
}

function periodText(expectation: Expectation): string {
  const { from, until } = periodOf(expectation);
  const ends = Object.entries({ from, until }).flatMap(([end, us]) => (us === undefined ? [] : `${end} ${us / 1e6}s`));
  return ends.length === 0 ? "" : ` (${ends.join(" ")})`;
}

function valueText(value: unknown): string {
  if (Array.isArray(value)) return value.join(", ");
  if (typeof value !== "object" || value === null) return String(value);
  return Object.entries(value)
    .map(([name, count]) => `${count} ${name}`)
    .join(", ");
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
