/** Tells which release a failure of a random mixed run comes from, by playing its scenario with each release alone. */
import { lastRelease } from "../../src/core/kernel/oldest-peer.ts";
import type { Scenario, ScenarioEvent } from "../scenario/grammar.ts";
import type { ReleaseName } from "../world/release-names.ts";

/** A sentence for whoever has to look into the failure. `fails` says whether a scenario fails in the same way. */
export function originOf(scenario: Scenario, fails: (alone: Scenario) => boolean): string {
  if (fails(withOnly("current", scenario))) return "It also fails with this build alone.";
  return fails(withOnly(lastRelease, scenario))
    ? `It fails with ${lastRelease} alone, and not with this build alone.`
    : "It fails with neither release alone.";
}

function withOnly(release: ReleaseName, scenario: Scenario): Scenario {
  const { bolts, agents, steps } = scenario;
  const each = Object.fromEntries(Object.entries(bolts.each).map(([name, own]) => [name, { ...own, release }]));
  return {
    ...scenario,
    bolts: { ...bolts, release, each },
    agents: { ...agents, release, each: {} },
    steps: steps.filter((step) => !isInstall(step)),
  };
}

/** An `upgrade` with `on` is an operator's order, which both releases know. */
function isInstall(step: ScenarioEvent): boolean {
  return "do" in step && (step.do === "downgrade" || (step.do === "upgrade" && step.on === undefined));
}
