/** Licenses between simulated bolts: the envoys that each counts, and those it lets in. */
import { expect, test } from "vitest";
import type { LicenseReport } from "../../../../../../src/core/protocol/license.ts";
import type { Verdict } from "../../../../../../sim/play/play.ts";
import { playLines } from "../../../../../support/play-lines.ts";

const two = (bolts: string): string[] => [
  "name: two",
  `bolts: {count: 2, tier1: 5s, checkin: 5s, ${bolts}}`,
  "steps:",
  "  - {at: 0s, do: found, on: b1}",
  "  - {at: 1s, do: admit, bolts: [b2], by: b1}",
];
const enroll = (at: number, on: string, envoys: number, letter = "a"): string =>
  `  - {at: ${at}s, do: enroll, on: ${on}, envoys: ${envoys}, hostname: "${letter}{n}.${on}.example.com"}`;

/** The license as the operator of a bolt sees it. */
function licenseOf(verdict: Verdict, bolt: string): LicenseReport {
  const { run } = verdict;
  let found: LicenseReport | null = null;
  run.ask(run.bolt(bolt), { type: "licence" }, (told) => {
    if (told.type === "licence") found = told.licence;
  });
  if (found === null) throw new Error("no answer");
  return found;
}

test("local counts own envoys, aggregate all that are known, those of a silent bolt too with their age", () => {
  const story = [
    ...two("license_mode: aggregate, nodes: 50, each: {b1: {license_mode: local}}"),
    enroll(20, "b1", 3),
    enroll(20, "b2", 4),
    "  - {at: 60s, fault: crash, bolt: b1}",
    "settle: 100s",
  ];
  const verdict = playLines(story);
  const { counted, bolts, mode } = licenseOf(verdict, "b2");
  expect({ mode, counted }).toEqual({ mode: "aggregate", counted: 7 });
  expect(bolts.map(({ name, weighed }) => [name, weighed])).toEqual([
    ["b2", 4],
    ["b1", 3],
  ]);
  expect(bolts[1]?.ageMs).toBeGreaterThan(90_000);
  const local = playLines([...story.slice(0, 7), "settle: 100s"]);
  expect(licenseOf(local, "b1")).toMatchObject({ mode: "local", counted: 3 });
});

test("LI-13 T57 a peer's limit is believed by a real signature, in bytes, and after a restart", () => {
  const story = [
    ...two("license_mode: aggregate, nodes: 50, each: {b2: {nodes: 7}}"),
    enroll(20, "b2", 4),
    "  - {at: 60s, fault: restart, bolt: b1}",
    "settle: 100s",
  ];
  const verdict = playLines(story, { inBytes: true, realCrypto: true });
  expect(verdict.violations).toEqual([]);
  expect(licenseOf(verdict, "b1").bolts[1]).toMatchObject({ name: "b2", limit: 7, weighed: 4 });
});

test("LI-15 what moved counts once, and a full license stops no hand-over and no check-in", () => {
  const verdict = playLines([
    ...two("nodes: 4, license_mode: aggregate"),
    enroll(20, "b1", 4),
    enroll(60, "b1", 1, "late"),
    "  - {at: 100s, do: reassign, on: b1, envoy: a1.b1.example.com, from: b1, to: b2}",
    "settle: 100s",
  ]);
  expect(verdict.violations).toEqual([]);
  for (const bolt of ["b1", "b2"]) expect(licenseOf(verdict, bolt)).toMatchObject({ counted: 4, stage: "blocked" });
  expect(verdict.run.bolt("b2").bolt()?.ledger.held()).toBe(1);
});

test("LI-101 a herd that comes at once does not get in past the limit", () => {
  const verdict = playLines([...two("nodes: 20"), enroll(20, "b1", 100), "settle: 100s"]);
  expect(licenseOf(verdict, "b1")).toMatchObject({ counted: 22, stage: "blocked" });
});

test("since when it is full survives a restart", () => {
  const verdict = playLines([
    ...two("nodes: 10"),
    enroll(20, "b1", 10),
    "  - {at: 200s, fault: restart, bolt: b1}",
    "settle: 200s",
  ]);
  const { blockedAtMs } = licenseOf(verdict, "b1");
  const reachedMs = (blockedAtMs ?? 0) - 14 * 86_400_000 - Date.UTC(2026, 0, 1);
  expect(reachedMs).toBeGreaterThan(20_000);
  expect(reachedMs).toBeLessThan(130_000);
});

test("the correction of a slow clock does not end a license early", () => {
  const verdict = playLines([
    "name: corrected",
    "bolts: {count: 3, tier1: 30s, each: {b3: {clock: -2d, license_ends: 1d}}}",
    "steps:",
    "  - {at: 0s, do: found, on: b1}",
    "  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}",
    "  - {at: 70s, fault: clock-jump, bolt: b3, by: 2d}",
    "expect:",
    "  - {at: 95s, expect: {on: b3, license: warning}}",
    "settle: 100s",
  ]);
  expect(verdict.violations).toEqual([]);
});

test("BO-3 T56 a clock set back before the start revives nothing where most others are ahead", () => {
  const verdict = playLines([
    "name: back",
    "bolts: {count: 4, tier1: 5s, each: {b4: {clock: -400d, license_ends: 60s}}}",
    "steps:",
    "  - {at: 0s, do: found, on: b1}",
    "  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}",
    "expect:",
    "  - {at: 20s, expect: {on: b4, license: warning}}",
    "  - {at: 80s, expect: {on: b4, license: blocked}}",
    "settle: 100s",
  ]);
  expect(verdict.violations).toEqual([]);
});
