/** What shrinking has to know of a run that has ended. It does not keep the world alive. */
import type { LimitationId } from "../../invariants/limitations/all.ts";
import { failedOrders, requestsByStep } from "../../play/failed-orders.ts";
import type { Ending, Script, Trial } from "./trial.ts";

export interface Outcome<Result> extends Ending<Result> {
  readonly script: Script;
  /** The orders that have come to nothing, and were not given again with success. Equal orders have equal texts. */
  readonly failedOrders: ReadonlySet<string>;
  /** The places of the steps that have given an order. */
  readonly ordering: ReadonlySet<number>;
  /** The known limitations that the run has relied on. */
  readonly excused: readonly LimitationId[];
}

/** The fields in which an order and its repetition may differ. */
const freeFields: ReadonlySet<string> = new Set(["at", "id", "on", "bolts", "until"]);

export function endTrial<Result>(script: Script, trial: Trial<Result>): Outcome<Result> {
  const ending = trial.finish();
  const run = trial.run();
  const unmended = new Set<string>();
  const ordering = new Set<number>();
  if (run === null) return { ...ending, script, failedOrders: unmended, ordering, excused: [] };
  const { steps } = script.scenario;
  const failed = failedOrders(run, steps);
  for (const [place, requests] of requestsByStep(run, steps)) {
    const order = JSON.stringify(Object.entries(steps[place] ?? {}).filter(([field]) => !freeFields.has(field)));
    const failure = failed.get(place);
    for (const server of ["", ...requests.map((request) => request.server)]) unmended.delete(`${order} at ${server}`);
    if (failure === undefined) unmended.delete(`${order} lost`);
    else if (failure.why === "lost") unmended.add(`${order} lost`);
    else for (const server of failure.servers) unmended.add(`${order} at ${server}`);
    if (requests.some(({ isOrder }) => isOrder)) ordering.add(place);
  }
  return { ...ending, script, failedOrders: unmended, ordering, excused: [...run.checker.excused] };
}
