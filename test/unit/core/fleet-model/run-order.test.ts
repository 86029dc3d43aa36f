/** The order of runs in lists. */
import { expect, test } from "vitest";
import { compareRunPositions } from "../../../../src/core/fleet-model/run.ts";
import { envoyIdOfName } from "../../../support/durable-writes.ts";

test("runs are ordered by start, then envoy, then number, the newest first", () => {
  const [low, high] = [envoyIdOfName("x"), envoyIdOfName("y")].sort();
  if (low === undefined || high === undefined) throw new Error("two envoys");
  const inOrder = [
    { startedMs: 9, envoy: low, number: 1 },
    { startedMs: 8, envoy: high, number: 1 },
    { startedMs: 8, envoy: low, number: 7 },
    { startedMs: 8, envoy: low, number: 3 },
    { startedMs: 7, envoy: high, number: 9 },
  ];
  expect([...inOrder].reverse().sort(compareRunPositions)).toEqual(inOrder);
});
