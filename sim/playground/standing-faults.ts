/**
 * Tells the plain effects of a fault that the user has not ended from true violations. There are two such effects:
 *
 * - Machines wait for their bolt, as the verdict says.
 * - An expectation is unmet after such a fault began, and the scenario meets all its expectations without these faults.
 */
import { sanitizeForTerminal } from "../../src/core/kernel/text.ts";
import type { Violation } from "../invariants/violation.ts";
import type { Verdict } from "../play/play.ts";
import { waitingGist } from "../report/caveats.ts";
import type { Scenario, ScenarioEvent } from "../scenario/grammar.ts";
import type { LastingFaults } from "./protocol.ts";

/** The faults of links that clicks write. */
const cuts: readonly string[] = ["partition", "isolate", "one-way"];
const cutText = "links are cut";

/** `replay` is used only if an expectation is unmet. */
export function standingFaults(
  { run, violations, waiting = [] }: Verdict,
  replay: (scenario: Scenario) => Verdict,
): { readonly violations: Violation[]; readonly standing: LastingFaults } {
  const { scenario } = run;
  const faults = scenario.steps.filter((step) => isLeftStanding(step, scenario));
  const unmet = violations.filter(({ oracle }) => oracle === "expect");
  const later = unmet.filter(({ atUs }) => faults.some(({ at }) => at <= atUs));
  const without = { ...scenario, steps: scenario.steps.filter((step) => !faults.includes(step)) };
  const upset = later.length > 0 && replay(without).violations.every(({ oracle }) => oracle !== "expect") ? later : [];
  const faultText = (step: ScenarioEvent): string =>
    "fault" in step && step.fault === "crash"
      ? `${step.bolt} ${run.bolt(step.bolt).isUp() ? "was" : "is"} down`
      : cutText;
  const causes = [
    ...waiting.map(({ bolt, because }) => (because === "cut off" ? cutText : `${bolt} is ${because}`)),
    ...(upset.length === 0 ? [] : faults.map(faultText)),
  ];
  const effects = [
    ...waiting.map(waitingGist),
    ...upset.map(
      ({ atUs, text }) => `the scenario expected otherwise at ${atUs / 1e6} s (${sanitizeForTerminal(text)})`,
    ),
  ];
  // The findings of oracles come first, since the verdict shows only one until it is opened.
  const others = [...violations.filter((one) => !unmet.includes(one)), ...unmet.filter((one) => !upset.includes(one))];
  return { violations: others, standing: { faults: [...new Set(causes)], effects } };
}

/** A crash also counts if a later step starts the bolt, since the click on Start cannot take back what was missed. */
function isLeftStanding(step: ScenarioEvent, { steps }: Scenario): boolean {
  if (!("fault" in step) || ("until" in step && step.until !== undefined)) return false;
  const isHealed = steps.some((other) => "fault" in other && other.fault === "heal" && other.at > step.at);
  return step.fault === "crash" || (cuts.includes(step.fault) && !isHealed);
}
