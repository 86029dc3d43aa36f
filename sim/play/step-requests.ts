/**
 * Records what each step that has an id asks of the bolts, and what comes of it. Expectations see only the last word
 * of a step; an operator who repeats orders also has to know which request failed, and which never got an answer.
 */
import type { RowId } from "../../src/core/kernel/id.ts";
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
  /** `row` is the row of the roster that the answer confirms. */
  answer: { readonly word: string; readonly atUs: number; readonly row: RowId | null } | null;
}

const logs = new WeakMap<ScenarioRun, StepRequest[]>();

/** The requests so far, in the order in which they were sent. */
export function stepRequestsOf(run: ScenarioRun): StepRequest[] {
  const log = logs.get(run) ?? [];
  logs.set(run, log);
  return log;
}
