/**
 * Tracks the expectations of a scenario through a run. A state that held from the beginning proves nothing: an
 * expectation that waits for one fails unless it was false once.
 */
import type { Expectation, State } from "./expectation-forms.ts";
import { countersOf, holds, envoyText, membersText, servedBy, statusOf } from "./state-check.ts";
import type { ScenarioRun } from "./scenario-run.ts";

interface TrackedExpectation {
  readonly expectation: Expectation;
  readonly state: State;
  readonly text: string;
  wasFalse: boolean;
  wasTrue: boolean;
}

export class Expectations {
  readonly #run: ScenarioRun;
  readonly #tracked: TrackedExpectation[];

  constructor(run: ScenarioRun) {
    this.#run = run;
    this.#tracked = run.scenario.expect.map((expectation) => {
      const state = stateOf(expectation);
      return { expectation, state, text: textOf(expectation), wasFalse: false, wasTrue: false };
    });
    for (const tracked of this.#tracked) this.#schedule(tracked);
  }

  /** Checks all expectations now. */
  check(): void {
    for (const tracked of this.#tracked) {
      const { expectation, state, text } = tracked;
      if (isSettled(tracked)) continue;
      const isTrue = holds(this.#run, state);
      if (isTrue) tracked.wasTrue = true;
      else tracked.wasFalse = true;
      if ("always" in expectation && !isTrue) this.#fail(`no longer holds: ${text}`);
      if ("never" in expectation && isTrue) this.#fail(`came about: ${text}`);
    }
  }

  /** The verdicts at the end of the run. */
  finish(): void {
    for (const { expectation, state, text, wasFalse, wasTrue } of this.#tracked) {
      if ("sometimes" in expectation && !wasTrue) this.#fail(`never came about: ${text}`);
      const waits = "finally" in expectation || "within" in expectation;
      if (!waits) continue;
      if (!holds(this.#run, state)) this.#fail(`does not hold at the end: ${text}${actualText(this.#run, state)}`);
      else if (!wasFalse) this.#fail(`held from the beginning, so it proves nothing: ${text}`);
    }
  }

  #schedule({ expectation, state, text }: TrackedExpectation): void {
    const { world, healedUs } = this.#run;
    if ("at" in expectation) {
      world.at(expectation.at, () => {
        if (!holds(this.#run, state)) this.#fail(`does not hold then: ${text}${actualText(this.#run, state)}`);
      });
    } else if ("within" in expectation) {
      world.at(healedUs + expectation.within, () => {
        if (!holds(this.#run, state)) this.#fail(`does not hold in time: ${text}${actualText(this.#run, state)}`);
      });
    }
  }

  #fail(text: string): void {
    this.#run.checker.fail("expect", "", text);
  }
}

/** The actual value, where a few words describe it. */
function actualText(run: ScenarioRun, state: State): string {
  if ("on" in state && !run.bolt(state.on).isUp()) return `; ${state.on} is off`;
  if ("that" in state && state.that === "every envoy served") return unservedText(run);
  if ("answer" in state) return `; it was ${run.answers.get(state.answer) ?? "never given"}`;
  if ("envoy" in state && "served_by" in state) return `; it was ${servedBy(run, state.envoy)}`;
  if ("envoy" in state && "refused" in state) return `; it was ${run.envoys.get(state.envoy)?.refusal ?? "taken"}`;
  if ("busiest_second" in state) return `; it was ${run.checkIns.busiestSecond(run.bolt(state.on), state.since)}`;
  if ("envoy" in state) return `; it was ${envoyText(run, state.envoy)}`;
  if ("counts" in state) return `; it was ${valueText(countersOf(run.bolt(state.on)) ?? {})}`;
  if ("members" in state) return `; ${membersText(run)}`;
  if ("bolt" in state && "is" in state) return `; it was ${statusOf(run.bolt(state.bolt))?.phase ?? "down"}`;
  return "";
}

function unservedText(run: ScenarioRun): string {
  if (run.envoys.size === 0) return "; no agent was started";
  const unserved = [...run.envoys.keys()].filter((hostname) => servedBy(run, hostname) === "nobody");
  if (unserved.length === 0) return "; fewer than two members are up";
  const more = unserved.length > 3 ? ` and ${unserved.length - 3} more` : "";
  return `; nobody serves ${unserved.slice(0, 3).join(", ")}${more}`;
}

/** Whether further checks cannot change the result. */
function isSettled({ expectation, wasFalse, wasTrue }: TrackedExpectation): boolean {
  if ("sometimes" in expectation) return wasTrue;
  return "at" in expectation || (wasFalse && ("finally" in expectation || "within" in expectation));
}

export function stateOf(expectation: Expectation): State {
  if ("always" in expectation) return expectation.always;
  if ("never" in expectation) return expectation.never;
  if ("sometimes" in expectation) return expectation.sometimes;
  if ("finally" in expectation) return expectation.finally;
  return expectation.expect;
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
    .map(([field, value]) => `${field.replace("_", " ")} ${valueText(value)}`)
    .join(", ");
}
