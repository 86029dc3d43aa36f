/** The scenarios that ship, split into those that every change plays and those that are played at night. */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { root, type runsOf } from "./run-vigosim.ts";

/** Each takes as long as a dozen others. */
export const largestScenarios = [
  "gossip/hundred-bolts",
  "gossip/back-after-sixty-days",
  "fleet/cold-restart",
  "fleet/drain-with-target-crash",
  "found/rollouts/a-bolt-dies-after-a-large-drain-during-a-rollout",
].map((name) => `scenarios/${name}.yaml`);
/** It needs more memory than a process may use unless it is told so. */
const tooLarge = "scenarios/fleet/half-a-million-envoys.yaml";

export const usualScenarios = readdirSync(join(root, "scenarios"), { recursive: true, encoding: "utf8" })
  .map((name) => join("scenarios", name))
  .filter((path) => path.endsWith(".yaml") && ![...largestScenarios, tooLarge].includes(path))
  .sort();

/** Whether the text of a scenario says what has to happen, or which planted bug it finds. */
export const claimsSomething = (text: string): boolean => /^(?:expect|catches):/mu.test(text);

/** All have passed, and the examples without a warning. Shrunk random scenarios keep faults that only shift the timing. */
export function expectPassed(runs: ReturnType<typeof runsOf>): void {
  expect(runs.filter(({ ok }) => !ok)).toEqual([]);
  const examples = runs.filter(({ file }) => !/scenarios\/(?:found|releases)\//u.test(file));
  expect(examples.flatMap(({ file, warnings }) => warnings.map((text) => `${file}: ${text}`))).toEqual([]);
}
