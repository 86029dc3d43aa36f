/** A failure names its oracle in words, the bolts concerned, and what differs. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { junitOfRuns } from "../../../sim/cli/junit.ts";
import { failureKeyOf } from "../../../sim/fuzz/shrink.ts";
import { oracleNames } from "../../../sim/invariants/violation.ts";
import { catalogGap } from "../../../sim/promises/policy/catalog-twin.ts";
import { linesOf, reportOf } from "../../../sim/report/verdict-text.ts";
import { encodeCatalog } from "../../../src/core/policy/codec.ts";
import { a } from "../../support/apply-catalog.ts";
import { playLines } from "../../support/play-lines.ts";

const split = [
  "name: b2 misses an admission",
  "bolts: {count: 2, also: [late], tier1: 2s}",
  "settle: 20s",
  "steps:",
  "  - {at: 0s, do: found, on: b1}",
  "  - {at: 1s, do: admit, bolts: b2, by: b1}",
  "  - {at: 5s, do: invite, on: b1, as: ticket, ttl: 1h}",
  "  - {at: 5s, do: enroll, on: b1, hostname: web.b1.example.com}",
  "  - {at: 10s, fault: isolate, bolts: b2}",
  "  - {at: 11s, do: join, bolt: late, with: ticket}",
];

test.each([
  ["that: all rosters equal", "b2 lacks the admission of late by b1"],
  ["that: everyone sees everyone fresh", "b1 sees b2 as stale"],
  ["that: every link is up", "b1 has no link to b2; b2 has no link to b1"],
  ["token: ticket, admits: nobody", "it admitted late"],
  ["on: b1, isolated: true", "b1 hears late by multicast"],
  ["on: b1, alarm: fork", "b1 has no alarm"],
])("{%s} fails with: %s", (state, said) => {
  const { violations } = playLines([...split, `expect: [{at: 30s, expect: {${state}}}]`]);
  expect(violations.map(({ text }) => text)).toEqual([expect.stringContaining(`; ${said}`)]);
});

test("rosters that have not converged are reported in words, and alike whatever they lack", () => {
  const verdict = playLines(split);
  const { checker, world } = verdict.run;
  const violations = checker.finish([{ servers: world.processes, apart: [], machines: world.envoys }], []);
  const report = reportOf("split.yaml", { ...verdict, violations }, 1);
  const text = "its roster still differs from that of b1; b2 lacks the admission of late by b1";
  expect(linesOf(report, "")).toContain(`I12 rosters-converge at 31 s on b2: ${text}`);
  expect(junitOfRuns([report])).toContain(`I12 rosters-converge at 31 s on b2: ${text}`);
  expect(report.violations).toContainEqual(expect.objectContaining({ oracle: "I12", oracle_name: "rosters-converge" }));
  expect(failureKeyOf([{ oracle: "I12", text }])).toBe("I12 its roster still differs from that of BOLT");
});

test("keys in a failure become names", () => {
  const { run } = playLines(split);
  const keys = [run.bolt("b1").id, run.world.envoys[0]?.id.slice(0, 12), run.bolt("b1").genesis(), "f".repeat(64)];
  run.checker.fail("P2", "", [...keys, 1_800_000_000_000].join(", "));
  const text = "b1, web.b1.example.com, the genesis by b1, ffffffffff, 1800000000000";
  expect(run.checker.violations()).toMatchObject([{ text }]);
});

test("a wrong catalog is told by the resources that differ", () => {
  const file = (path: string, content = "") => a("file", { path, content });
  const bytes = encodeCatalog([file("/same"), file("/other", "old"), file("/extra")]);
  expect(catalogGap({ bytes }, [file("/same"), file("/other", "new"), file("/lost")])).toBe(
    "it has another file /other, lacks the file /lost, should not have the file /extra",
  );
});

test("the manual has every oracle with its name, and every promise has a name", () => {
  const listed = readFileSync("docs/reference/simulator.md", "utf8").matchAll(/\b([IPRO]\d+)\*? (?:\| )?`([a-z-]+)`/gu);
  expect(Array.from(listed, ([, id, name]) => [id, name])).toEqual([...oracleNames]);
  const promises = readFileSync("docs/reference/promises.md", "utf8").match(/(?<=^\| )[PRO]\d+/gmu);
  expect(new Set(promises)).toEqual(new Set([...oracleNames.keys()].filter((id) => !id.startsWith("I"))));
});
