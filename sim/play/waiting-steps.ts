/**
 * Finds the moments of the steps that have a `when`. The world, the judges and the end of a run are prepared from the
 * moments of its steps, so these are found first, in trial runs. The same seed then gives the same past.
 */
import { micros } from "../../src/core/kernel/time.ts";
import { endOf } from "../scenario/bounds.ts";
import { stateSchema } from "../scenario/expectation-forms.ts";
import type { Scenario, ScenarioEvent } from "../scenario/grammar.ts";
import { holds } from "../scenario/state-check.ts";
import type { Step } from "../scenario/steps.ts";
import { observe } from "./observe.ts";
import type { ScenarioRun } from "./scenario-run.ts";

const lookEveryUs = 1_000_000;

export function isWaiting(event: ScenarioEvent): event is Step {
  return "do" in event && event.when !== undefined;
}

/** The scenario in which only those steps still wait whose state does not come before the end. */
export function withMoments(scenario: Scenario, begin: (trial: Scenario) => ScenarioRun, fromUs = 0): Scenario {
  const { steps } = scenario;
  const waiting = steps.filter(isWaiting).map((step) => ({ step, state: stateSchema.parse(step.when) }));
  if (waiting.length === 0) return scenario;
  const run = begin({ ...scenario, steps: steps.filter((event) => !waiting.some(({ step }) => step === event)) });
  const observed = observe(run);
  const endUs = endOf(scenario);
  for (let us = Math.max(fromUs, Math.min(...waiting.map(({ step }) => step.at))); us < endUs; us += lookEveryUs) {
    run.world.run(us);
    const due = new Set<ScenarioEvent>(
      waiting.flatMap(({ step, state }) => (step.at <= us && holds(observed, state) ? step : [])),
    );
    if (due.size === 0) continue;
    const begun = steps.map((event) => (due.has(event) ? beginningAt(event, us + 1) : event));
    return withMoments({ ...scenario, steps: begun }, begin, us + lookEveryUs);
  }
  return scenario;
}

/** A step with an end keeps its length. */
function beginningAt(event: ScenarioEvent, atUs: number): ScenarioEvent {
  if (!("do" in event)) return event;
  const step = { ...event, when: undefined, at: micros(atUs) };
  return step.do === "switch-off-drained" ? { ...step, until: micros(step.until + atUs - event.at) } : step;
}
