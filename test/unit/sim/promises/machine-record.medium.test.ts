/** The record of machines that the judges share: what clones have in common, and what a fleet beyond its limit leaves out. */
import { expect, test } from "vitest";
import type { Verdict } from "../../../../sim/play/play.ts";
import { followedMax } from "../../../../sim/promises/machines/record.ts";
import { caveatLines } from "../../../../sim/report/caveats.ts";
import { reportOf } from "../../../../sim/report/verdict-text.ts";
import { playLines } from "../../../support/play-lines.ts";

function played(envoys: number, ...steps: string[]): Verdict {
  return playLines([
    "name: record",
    "bolts: {count: 1, checkin: 60s, nodes: 5000}",
    "steps:",
    "  - {at: 0s, do: found, on: b1}",
    "  - {at: 1s, do: publish, on: b1, says: one}",
    `  - {at: 2s, do: enroll, on: b1, envoys: ${envoys}, hostname: "web{n}.b1.example.com"}`,
    ...steps.map((step) => `  - ${step}`),
    "settle: 1m",
  ]);
}

test("a clone has a history of its own, and shares that of its key", () => {
  const { run, unfollowed } = played(2, '{at: 30s, fault: agent-clone, envoys: "web1.*"}');
  const { machines } = run.model.scene;
  expect(unfollowed).toBeUndefined();
  expect(machines.all().map(({ hostname, isMistakable }) => [hostname, isMistakable])).toEqual([
    ["web1.b1.example.com", true],
    ["web2.b1.example.com", false],
    ["web1.b1.example.com", true],
  ]);
  expect([...machines.keys.values()].map(({ hasClone }) => hasClone)).toEqual([true, false]);
  expect(machines.named("web1.b1.example.com")).toBeUndefined();
});

test("a fleet beyond the limit passes, and its verdict says how many machines were left out", () => {
  const verdict = played(followedMax + 3);
  expect([verdict.violations, verdict.warnings, verdict.unfollowed]).toEqual([[], [], 3]);
  const report = reportOf("large.yaml", verdict, 0);
  expect(report.unfollowed).toBe(3);
  expect(caveatLines(report)).toContain("the promises were judged by the first 2000 machines, without the other 3");
});
