/** The largest worlds that ship. */
import { expect, test } from "vitest";
import { runsOf, vigosim } from "../support/run-vigosim.ts";
import { expectPassed, largestScenarios } from "../support/shipped-scenarios.ts";

test("SM-1 the largest scenarios pass", async () => {
  const played = await vigosim(["run", ...largestScenarios, "--jobs", "2", "-o", "json"]);
  const runs = runsOf(played);
  expectPassed(runs);
  expect([played.code, runs.length]).toEqual([0, largestScenarios.length]);
});
