/** Finds out whether a scenario mixes releases, and checks the settings and steps that do. */
import type { Complaint, Path } from "../../src/adapters/yaml/problem.ts";
import { lastRelease, type EarlierName, type ReleaseSettings } from "../world/release-names.ts";
import type { Scenario, ScenarioEvent } from "./grammar.ts";
import type { Hostnames } from "./hostnames.ts";

/** The earlier releases that a scenario names, each with the place that does. */
function namedIn({ bolts, agents, steps }: Scenario): { readonly release: EarlierName; readonly path: Path }[] {
  const inSettings = Object.entries({ bolts, agents }).flatMap(([key, all]: [string, ReleaseSettings["agents"]]) => [
    { release: all?.release, path: [key, "release"] },
    ...Object.entries(all?.each ?? {}).map(([name, { release }]) => ({ release, path: [key, "each", name] })),
  ]);
  const inSteps = steps.flatMap((step, at) =>
    "do" in step && step.do === "downgrade"
      ? [{ release: step.release ?? lastRelease, path: ["steps", at, "do"] }]
      : [],
  );
  return [...inSettings, ...inSteps].flatMap(({ release, path }) =>
    release === undefined || release === "current" ? [] : [{ release, path }],
  );
}

/** The earlier release that some server or agent runs at some time. */
export function earlierReleaseOf(scenario: Scenario): EarlierName | null {
  return namedIn(scenario)[0]?.release ?? null;
}

export function mixesReleases(scenario: Scenario): boolean {
  return earlierReleaseOf(scenario) !== null;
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
  const earlier = earlierReleaseOf(scenario);
  for (const { release, path } of namedIn(scenario)) {
    const message = `This means the release ${release}, but a scenario has only one earlier release. Say release: ${earlier ?? release} here too.`;
    if (release !== earlier) complain(path, { message });
  }
  scenario.steps.forEach((step, at) => {
    const message = whyInvalid(step, earlier !== null);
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
