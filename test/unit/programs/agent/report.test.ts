/** What a run carries of its outcomes. */
import { expect, test } from "vitest";
import { ApplyReport } from "../../../../src/programs/agent/apply-report.ts";
import { decodeRun, encodeRun } from "../../../../src/core/fleet-model/run-codec.ts";
import { runLimits, type ResourceResult, type Run } from "../../../../src/core/fleet-model/run.ts";

function runOf(report: ApplyReport, error: string | null = null): Run {
  const { outcomes, counts } = { outcomes: report.outcomes(), counts: report.counts() };
  const head = {
    number: 9_000_000,
    trigger: "policy",
    fingerprint: "ab".repeat(16),
    policyVersion: 1_000_000,
  } as const;
  return { ...head, startedMs: 1_800_000_000_000, tookMs: 600_000_000, counts, outcomes, error };
}

test("all are counted, the ok ones are not listed, the order is the run's", () => {
  const report = new ApplyReport();
  const results: readonly ResourceResult[] = ["ok", "skipped", "failed", "ok", "changed"];
  for (const [at, result] of results.entries()) report.add(`r${at}`, result, result === "ok" ? "" : `d${at}`);
  expect(report.counts()).toEqual({ ok: 2, changed: 1, failed: 1, skipped: 1 });
  expect(report.outcomes().map(({ id }) => id)).toEqual(["r1", "r2", "r4"]);
});

test("one that is ok with a remark is counted as ok, and listed for its remark", () => {
  const report = new ApplyReport();
  report.add("command fill", "ok", "tool was not found");
  expect(report.counts()).toMatchObject({ ok: 1, skipped: 0 });
  expect(report.outcomes()).toEqual([{ id: "command fill", result: "skipped", detail: "tool was not found" }]);
});

test("RS-102 of too many outcomes failures stay first, then changes, then skips", () => {
  const report = new ApplyReport();
  for (let at = 0; at < 900; at++)
    report.add(`r${at}`, (["skipped", "changed", "failed"] as const)[at % 3] ?? "ok", "d");
  const outcomes = report.outcomes();
  expect(outcomes).toHaveLength(runLimits.outcomes);
  expect(new Set(outcomes.map(({ result }) => result))).toEqual(new Set(["failed"]));
  const fewer = new ApplyReport();
  for (let at = 0; at < 300; at++)
    fewer.add(`r${at}`, at % 3 === 0 ? "failed" : at % 3 === 1 ? "changed" : "skipped", "");
  const count = (result: ResourceResult): number => fewer.outcomes().filter((one) => one.result === result).length;
  expect(count("failed")).toBe(100);
  expect(count("changed")).toBe(100);
  expect(count("skipped")).toBe(0);
});

test.each([
  ["short ids, long details", 1_000, 10, 2_500],
  ["long ids of many bytes a character", 1_000, 600, 2_500],
  ["one of each", 1, 600, 20_000],
  ["details that just fit", 20, 10, 2_300],
])("RS-102 the largest run of %s can be told", (_name, count, idLength, detailLength) => {
  const report = new ApplyReport();
  for (let at = 0; at < count; at++) report.add(`${at}${"ü".repeat(idLength)}`, "failed", "語".repeat(detailLength));
  const run = runOf(report, "e".repeat(runLimits.errorBytes));
  const bytes = encodeRun(run);
  expect(bytes.length).toBeLessThanOrEqual(runLimits.bytes);
  expect(decodeRun(bytes)).toEqual(run);
  for (const { detail } of run.outcomes) expect(detail).toMatch(/^語+\.\.\.$/u);
});

test("RS-102 short details are kept whole beside long ones", () => {
  const report = new ApplyReport();
  for (let at = 0; at < 100; at++) report.add(`r${at}`, "failed", at % 2 === 0 ? "short enough" : "x".repeat(2_000));
  const outcomes = report.outcomes();
  expect(outcomes[0]?.detail).toBe("short enough");
  expect(outcomes[1]?.detail.length).toBeGreaterThan(700);
});
