/**
 * Records what each step asks of the bolts, and what comes of it. Expectations see only the last word
 * of a step; an operator who repeats orders also has to know which request failed, and which never got an answer.
 */
import type { RowId } from "../../src/core/kernel/id.ts";
import type { Scenario, ScenarioEvent } from "../scenario/grammar.ts";
import type { ScenarioRun } from "./scenario-run.ts";

export interface StepRequest {
  readonly stepId: string;
  /** The server that was asked; empty if the step had its answer without asking one. */
  readonly server: string;
  readonly atUs: number;
  /** False for a question and for a dry run. */
  readonly isOrder: boolean;
  /** Whether the process that was asked still exists, so that an answer may yet come. */
  readonly isAlive: () => boolean;
  /** `row` is the row of the roster that the order has written, if the answer says that it is not confirmed. */
  answer: { readonly word: string; readonly atUs: number; readonly unconfirmedRow: RowId | null } | null;
}

/** The id under which the answers of a step are kept. No id of a file has a space, so the new ones differ from all. */
export function idOf(event: ScenarioEvent, place: number): string {
  return ("do" in event ? event.id : undefined) ?? `step ${place}`;
}

export function withIds(scenario: Scenario): Scenario {
  const steps = scenario.steps.map((event, place) => ("do" in event ? { ...event, id: idOf(event, place) } : event));
  return { ...scenario, steps };
}

const logs = new WeakMap<ScenarioRun, StepRequest[]>();

/** The requests so far, in the order in which they were sent. */
export function stepRequestsOf(run: ScenarioRun): StepRequest[] {
  return logs.getOrInsertComputed(run, () => []);
}
