/** What reports and warnings say about an exercise. */
import { expect, test } from "vitest";
import { play } from "../../../sim/play/play.ts";
import { recordHistory } from "../../../sim/report/record-history.ts";
import { timelineOf } from "../../../sim/report/timeline.ts";
import { scenarioSchema, type Scenario } from "../../../sim/scenario/grammar.ts";

const options = { seed: 1, inBytes: false, realCrypto: false, keepRecords: 10_000 };
const found = { at: "0s", do: "found", on: "b1" };

function scenarioOf(steps: object[], exercise: string[]): Scenario {
  return scenarioSchema.parse({ name: "exercise", bolts: { count: 1 }, steps, exercise });
}

test("the report has the steps of an exercise, each as an event", () => {
  const scenario = scenarioOf([found], ["enroll", "remove"]);
  const { verdict, history } = recordHistory(scenario, options, play(scenario, options));
  expect({ warnings: verdict.warnings, limits: history.limits }).toEqual({ warnings: [], limits: [] });
  for (const { steps } of [history, timelineOf(scenario, verdict)])
    expect(steps.map(({ label }) => label)).toEqual(["found", "pin", "enroll", "take-out"]);
  expect(history.texts).toContainEqual(expect.stringMatching(/^step: take-out/u));
});

test.each<[string, object[], string[]]>([
  ["no member of a spanner runs", [], ["list"]],
  ["the spanner has not recovered", [found, { at: "9s", fault: "disk-full", bolt: "b1" }], ["list"]],
  ["remove met no machine", [found], ["remove"]],
  ["drain was skipped", [found], ["enroll", "drain"]],
])("an exercise warns: %s", (says, steps, exercise) => {
  expect(play(scenarioOf(steps, exercise), options).warnings).toContainEqual(expect.stringContaining(says));
});
