/** Finds out whether a scenario mixes releases, and checks the settings and steps that do. */
import type { Complaint, Path } from "../../src/adapters/yaml/problem.ts";
import { lastRelease } from "../../src/core/kernel/oldest-peer.ts";
import type { ReleaseSettings } from "../world/release-names.ts";
import type { Scenario, ScenarioEvent } from "./grammar.ts";
import type { Hostnames } from "./hostnames.ts";

/** Whether some server or agent runs the last release at some time. */
export function mixesReleases({ bolts, agents, steps }: Scenario): boolean {
  const beginnings = [bolts, agents].flatMap((all: ReleaseSettings["agents"]) => [
    all,
    ...Object.values(all?.each ?? {}),
  ]);
  return (
    beginnings.some((one) => one?.release === lastRelease) ||
    steps.some((step) => "do" in step && step.do === "downgrade")
  );
}

export function checkReleases(
  scenario: Scenario,
  hostnames: Hostnames,
  complain: (path: Path, complaint: Complaint) => void,
): void {
  for (const pattern of Object.keys(scenario.agents?.each ?? {})) {
    const message = "No machine of the scenario has a hostname that matches this pattern.";
    if (!hostnames.hasMatch(pattern)) complain(["agents", "each", pattern], { message, value: pattern });
  }
  const isMixed = mixesReleases(scenario);
  scenario.steps.forEach((step, at) => {
    const message = whyInvalid(step, isMixed);
    if (message !== null) complain(["steps", at, "do"], { message });
  });
}

function whyInvalid(step: ScenarioEvent, isMixed: boolean): string | null {
  if (!("do" in step) || (step.do !== "upgrade" && step.do !== "downgrade")) return null;
  const isForAll = step.do === "upgrade" && step.all === true;
  if (step.do === "upgrade" && isForAll && (step.on ?? step.bolts ?? step.envoys) !== undefined)
    return "With all, this upgrades every server and agent. Leave out on, bolts and envoys.";
  if (step.do === "upgrade" && step.on !== undefined) {
    const isOrder = step.envoys !== undefined && step.bolts === undefined;
    return isOrder ? null : "With on, this orders the upgrade of envoys. To upgrade servers, give only bolts.";
  }
  if (step.do === "upgrade" && (step.bolt ?? step.named ?? step.signed) !== undefined)
    return "The fields bolt, named and signed belong to an order, which needs on. To upgrade servers, give bolts.";
  if (!isForAll && (step.bolts ?? step.envoys) === undefined) return "This step needs bolts or envoys, or both.";
  return isMixed
    ? null
    : `Nothing runs an earlier release here. Say release: ${lastRelease} below bolts or agents, or give an order with on.`;
}
