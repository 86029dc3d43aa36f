/** How old runs are said to be that come from a standby's copy. */
import { expect, test } from "vitest";
import { playLines } from "../../../../../support/play-lines.ts";
import { advance, askSim } from "../../../../../support/sim-fleet.ts";

test("a clock that was set back does not make a copy look older", () => {
  const verdict = playLines([
    "name: set back",
    "bolts: {count: 2, tier1: 5s, each: {b1: {peers: {standby: b2}}}}",
    "steps:",
    "  - {at: 0s, do: found, on: b1}",
    "  - {at: 1s, do: admit, bolts: [b2], by: b1}",
    "  - {at: 20s, fault: clock-jump, bolt: b2, by: -10m}",
    "settle: 60s",
  ]);
  verdict.run.bolt("b1").crash(false);
  advance(verdict, 5);
  const query = { envoy: null, number: null, status: null, sinceMs: null, beforeMs: null, limit: 5 };
  const answer = askSim(verdict, "b2", { type: "runs", bolt: null, query, cursor: null });
  const copied = answer.type === "runs" ? answer.bolts.find(({ source }) => source === "cache") : undefined;
  expect(copied?.ageMs).toBeLessThan(60_000);
});
