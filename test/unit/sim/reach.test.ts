/** What a campaign says that it has reached: steps, faults, coverage points, and lines of the core. */
import { expect, test } from "vitest";
import { coveragePoints } from "../../../sim/campaign/gen/coverage-points.ts";
import { excusesIn, neverReached } from "../../../sim/campaign/reach.ts";
import { countedLines } from "../../../sim/cli/line-coverage/lines.ts";

test("what no seed has reached is named, and so is a request that was always refused", () => {
  const [first, ...others] = coveragePoints;
  const reached = { "step pin": 2, "fault crash": 1, [`mark ${first}`]: 1, "excuse a limit": 3 };
  const never = neverReached({ ...reached, "request pin": 2, "success pin": 1, "request leave": 1 });
  expect(never.steps.includes("pin")).toBe(false);
  expect(never.steps.includes("drain")).toBe(true);
  expect(never.faults.includes("crash")).toBe(false);
  expect(never.faults.includes("wipe")).toBe(true);
  expect({ marks: never.marks, successes: never.successes }).toEqual({ marks: others, successes: ["leave"] });
  expect(excusesIn(reached)).toEqual({ "a limit": 3 });
});

test("only code inside functions counts, and a branch that never ran is missed", () => {
  const text = "const top = 1;\nfunction f(a) {\n  // why\n  if (a) {\n    rare();\n  }\n  usual();\n}\n";
  const range = (from: string, to: string, count: number) => {
    return { startOffset: text.indexOf(from), endOffset: text.lastIndexOf(to) + to.length, count };
  };
  const functions = [
    { functionName: "", isBlockCoverage: true, ranges: [range("const", "\n", 1)] },
    { functionName: "f", isBlockCoverage: true, ranges: [range("function", "}", 4), range("{\n    rare", "  }", 0)] },
  ];
  expect(countedLines(text, functions).map(({ number, isReached }) => [number, isReached])).toEqual([
    [2, true],
    [4, true],
    [5, false],
    [7, true],
  ]);
});
