/** What a standalone server remembers of earlier rollouts. */
import { expect, test } from "vitest";
import { playLines } from "../../../../../support/play-lines.ts";
import { askSim } from "../../../../../support/sim-fleet.ts";

test("a single server knows which earlier versions were halted and not resumed, also after a restart", () => {
  const verdict = playLines(
    [
      "name: halts",
      "bolts: {count: 1, checkin: 5s, each: {b1: {standalone: true}}}",
      "settle: 10s",
      "steps:",
      "  - {at: 1s, do: enroll, on: b1, hostname: web1.b1.example.com}",
      "  - {at: 2s, do: publish, on: b1, says: old}",
      "  - {at: 20s, do: publish, on: b1, says: bad, staged: true, harm: {does: fails}}",
      "  - {at: 40s, do: publish, on: b1, says: doubted, staged: true}",
      "  - {at: 41s, do: rollout-halt, on: b1}",
      "  - {at: 42s, do: rollout-resume, on: b1}",
      "  - {at: 43s, do: publish, on: b1, says: good, staged: true}",
      "  - {at: 100s, fault: crash, bolt: b1, until: 101s}",
    ],
    { skipsAudit: true },
  );
  const history = askSim(verdict, "b1", { type: "config-history" });
  const setbacks = history.type === "policy-history" && history.versions.map((one) => one.setbacks ?? []);
  expect(setbacks).toEqual([[], ["halted"], [], []]);
  const rollback = askSim(verdict, "b1", { type: "config-rollback", version: "2", comment: "", dryRun: true });
  expect(rollback).toMatchObject({ setbacks: ["halted"] });
});
