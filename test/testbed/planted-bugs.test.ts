/** Scores the oracles by the bugs of the catalog that few seeds find. This is part of `npm run test:testbed`. */
import { expect, test } from "vitest";
import { catchingScenarios } from "../support/catching-scenarios.ts";
import { mutants, reportsIn } from "../support/run-mutants.ts";

test("the first seeds of a campaign find the plain bugs of the catalog", { timeout: 5_400_000 }, () => {
  const rareAreas = ["promises", "subtle", "blind", "drawn", "load", "rollouts", "noise"];
  const rare = /^(?:unpin-ignored|moved-to-older-policy|sb-(?:3|5-answer-of|7-takes|10|15|17)-.*)$/u;
  const all = reportsIn(mutants("--list", "-o", "json").stdout);
  const names = all
    .filter(({ area, name }) => !rareAreas.includes(area) && !rare.test(name))
    .map(({ name }) => name)
    .filter((name) => !catchingScenarios.some(([bug]) => bug === name));
  const { stdout } = mutants(
    ...names,
    "--together",
    "--no-scenarios",
    "--about",
    "basic",
    "--seeds",
    "1..300",
    "-o",
    "json",
  );
  expect(reportsIn(stdout).flatMap(({ name, result }) => (result === "killed" ? name : []))).toEqual(names);
});
