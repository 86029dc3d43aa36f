/** The smoke tests: old regression scenarios that expect nothing of their own. */
import { expect, test } from "vitest";
import { runsOf, vigosim } from "../support/run-vigosim.ts";
import { expectPassed, smokeScenarios } from "../support/shipped-scenarios.ts";
import { longTest } from "../support/timeouts.ts";

test("SM-1 the smoke tests pass", longTest, async () => {
  const played = await vigosim(["run", ...smokeScenarios, "--jobs", "2", "-o", "json"]);
  const runs = runsOf(played);
  expectPassed(runs);
  expect([played.code, runs.length]).toEqual([0, smokeScenarios.length]);
});
