/** Finds the signs that a written scenario has not tested what it says. A run with any of them does not pass. */
import { durationText } from "../../src/adapters/yaml/units.ts";
import { eventText } from "../scenario/event-text.ts";
import type { Ending } from "./ending.ts";
import { refusedSteps, retryOf } from "./failed-orders.ts";
import { asksFor, refusedMachines } from "./refusals.ts";
import type { ScenarioRun } from "./scenario-run.ts";
import { withIds } from "./step-requests.ts";

const advice = "Mend the step, expect this answer, or write allow_refusals: true into the file";

/** The violations, as the ids of their oracles with their texts. */
export function whatIsUntested(run: ScenarioRun, { sides, unjudged }: Ending): (readonly [string, string])[] {
  const { scenario } = run;
  if (scenario.allow_refusals === true) return [];
  const steps = refusedSteps(run, withIds(scenario).steps).flatMap(({ step, why, server }) => {
    // Such a step may have had its effect, unless it lies unread at a server that stays paused.
    const isOpen = why === "unanswered" && run.find(server)?.isPaused() !== true;
    if (isOpen || why === "BUSY" || retryOf(why) === "check first") return [];
    const order = step.do === "admit" ? "join" : step.do;
    const refused = { bolt: server, order, code: why === "unanswered" ? "" : why, step: step.id ?? null };
    if (scenario.expect.some((one) => asksFor(one, refused))) return [];
    return `the step at ${durationText(step.at)} (${eventText(step)}) ended with "${why}". ${advice}`;
  });
  const machines = refusedMachines(run).filter(
    ({ machine, isExpected }) => !isExpected && machine.refusal !== "BUSY" && !run.enrolledByFaults.has(machine),
  );
  const [first] = machines;
  if (first !== undefined) {
    const others = machines.length > 1 ? ` and ${machines.length - 1} more` : "";
    steps.push(`the enrollment of ${first.hostname}${others} ended with "${first.machine.refusal}". ${advice}`);
  }
  if (steps.length > 0) return steps.map((text) => ["step", text]);
  if (sides.length > 0 || scenario.expect.length > 0 || unjudged === null) return [];
  return [["unjudged", `the file expects nothing, and no oracle could judge the end: ${unjudged}`]];
}
