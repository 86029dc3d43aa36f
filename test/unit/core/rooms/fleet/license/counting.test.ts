/** The counting rule alone. */
import { expect, test } from "vitest";
import type { BoltId } from "../../../../../../src/core/kernel/id.ts";
import { wallText } from "../../../../../../src/core/kernel/time.ts";
import {
  enrollmentRefusal,
  graceMs,
  nextFullSince,
  reportOf,
  warningMs,
  countBolt,
  type ReportedCount,
  type Count,
} from "../../../../../../src/core/rooms/fleet/license/counting.ts";

const nowMs = 1_800_000_000_000;
const bolt = "a".repeat(64) as BoltId;
const own = (envoys: number): ReportedCount => ({
  bolt,
  name: "own",
  envoys,
  ageMs: 0,
  isSelf: true,
  limit: 1_000,
  takenOver: 0,
});
const peer = (envoys: number, limit: number | null, ageMs: number | null = 5_000, takenOver = 0): ReportedCount => {
  return { bolt: "b".repeat(64) as BoltId, name: "peer", envoys, ageMs, isSelf: false, limit, takenOver };
};
const times = { nowMs, clockMs: nowMs };
const allowance = { id: "lic-1", nodes: 1_000, expiresMs: nowMs + 365 * 86_400_000 };
const countOf = (claims: readonly ReportedCount[], more: Partial<Count> = {}): Count => {
  return {
    mode: "aggregate",
    allowance,
    bolts: claims.map(countBolt),
    expected: 0,
    fullSinceMs: null,
    ...times,
    ...more,
  };
};

test.each([
  [peer(50, 200), 50],
  [peer(5_000_000, 200), 200],
  [peer(5_000_000, null), 100],
  [peer(50, 200, null), 0],
  [peer(50, 200, 5_000, 30), 20],
  [peer(300, 200, 5_000, 30), 200],
  [peer(50, 200, 5_000, 60), 0],
  [own(1_200), 1_200],
])("LI-13 T57 a bolt weighs at most its own signed limit: %o", (claimed, weighed) => {
  expect(countBolt(claimed).weighed).toBe(weighed);
});

test("the sum is of all bolts, each with its age and why", () => {
  const report = reportOf(countOf([own(10), peer(20, 200, 3_600_000)]));
  expect(report).toMatchObject({ counted: 30, nodes: 1_000, stage: "within", blockedAtMs: null });
  expect(report.bolts.map(({ ageMs, why }) => [ageMs, why])).toEqual([
    [0, "its own count"],
    [3_600_000, "its newest count known here"],
  ]);
});

test.each([
  [899, null, "within", null],
  [900, null, "warning", null],
  [1_000, null, "grace", null],
  [1_099, nowMs - graceMs + 1, "grace", null],
  [1_100, nowMs, "blocked", "LICENSE_LIMIT"],
  [1_000, nowMs - graceMs, "blocked", "LICENSE_LIMIT"],
] as const)("LI-101 at %d counted, full since %o: %s", (envoys, fullSinceMs, stage, code) => {
  const count = countOf([own(envoys)], { fullSinceMs });
  expect(reportOf(count).stage).toBe(stage);
  const refusal = enrollmentRefusal(count);
  expect(refusal?.code ?? null).toBe(code);
  if (refusal !== null) expect(refusal).toMatchObject({ value: String(envoys), next: "vigocli license explain" });
});

test("LI-101 who was promised a place counts before it is seen, and the free tier has no grace", () => {
  expect(enrollmentRefusal(countOf([own(1_090)], { expected: 9 }))).toBeNull();
  expect(enrollmentRefusal(countOf([own(1_090)], { expected: 10 }))).toMatchObject({
    code: "LICENSE_LIMIT",
    value: "1100",
  });
  const told = reportOf(countOf([own(890)], { expected: 10 }));
  expect(told).toMatchObject({ counted: 890, expected: 10, stage: "warning" });
  expect(told.why).toContain("900 of 1000 nodes are counted, 10 of them expected to check in");
  const free = countOf([own(100)], { allowance: { id: null, nodes: 100, expiresMs: null } });
  expect(reportOf(free)).toMatchObject({ stage: "blocked", blockedAtMs: null });
  expect(enrollmentRefusal({ ...free, bolts: [countBolt(own(99))] })).toBeNull();
});

test("LI-101 T56 an end that is near warns with the moment, one that has come blocks whatever is counted", () => {
  const ends = (inMs: number): Count => countOf([own(1)], { allowance: { ...allowance, expiresMs: nowMs + inMs } });
  expect(reportOf(ends(warningMs + 1)).stage).toBe("within");
  expect(reportOf(ends(warningMs))).toMatchObject({ stage: "warning", blockedAtMs: nowMs + warningMs });
  expect(enrollmentRefusal(ends(1))).toBeNull();
  expect(reportOf(ends(0))).toMatchObject({ stage: "blocked", blockedAtMs: nowMs });
  expect(enrollmentRefusal(ends(0))).toMatchObject({ code: "LICENSE_EXPIRED" });
});

test("since when it is full is forgotten below nine tenths only, so that grace is not had twice", () => {
  const after = (fullSinceMs: number | null, envoys: number, expected = 0): number | null =>
    nextFullSince(countOf([own(envoys)], { fullSinceMs, expected }));
  expect(after(null, 999)).toBeNull();
  expect(after(null, 1_000)).toBe(nowMs);
  expect(after(5, 1_000)).toBe(5);
  expect(after(5, 900)).toBe(5);
  expect(after(5, 899)).toBeNull();
  // Told by a clock that was ahead.
  expect(after(nowMs + 700 * 86_400_000, 1_000)).toBe(nowMs);
  // A seat is a seat: otherwise envoys that never come would put the end of grace off for ever.
  expect(after(null, 990, 10)).toBe(nowMs);
});

test("the grace period promises no day after the license has expired", () => {
  const expiresMs = nowMs + 86_400_000;
  const { why } = reportOf(countOf([own(1_000)], { allowance: { ...allowance, expiresMs } }));
  expect(why).toContain(`until the license expires at ${wallText(expiresMs)}.`);
});
