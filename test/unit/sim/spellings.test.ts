/** What 0.6.0 saved has other words than today's, and loads as the same scenario. */
import { expect, test } from "vitest";
import { shardSchema } from "../../../sim/campaign/shard.ts";
import { formsText } from "../../../sim/cli/forms-text.ts";
import type { Scenario } from "../../../sim/library/gen/schemas.ts";
import { play, scenarioText } from "../../../sim/library/main.ts";
import { loadScenario } from "../../../sim/scenario/load.ts";
import { referencePages } from "../../../src/packaging/generate/reference.ts";

function enrollments(isOlder: boolean): Scenario {
  const enroll = isOlder ? "enrol" : "enroll";
  const pattern = "*.b1.example.com";
  const token = isOlder ? { voucher: pattern } : { token_for: pattern };
  return {
    name: "spellings",
    bolts: { count: 1 },
    settle: "30s",
    steps: [
      { at: "0s", do: "found", on: "b1" },
      { at: "2s", do: enroll, id: "first", on: "b1", hostname: "a.b1.example.com", ...token },
      { at: "3s", do: `${enroll}-hosts`, on: "b1", hostnames: ["b.b1.example.com"] },
      { at: "4s", do: "make-token", on: "b1", as: "web", hostnames: pattern, uses: 5 },
      { at: "5s", do: `${enroll}-with`, enrollment_token: "web", hostname: "c.b1.example.com" },
      { at: "15s", do: `${enroll}-again`, enrollment_token: "web", envoys: "c.*" },
    ],
    expect: [
      { at: "20s", expect: isOlder ? { on: "b1", licence: "within" } : { on: "b1", license: "within" } },
      { finally: { answer: "first", is: [isOlder ? "voucher" : "token-created"] } },
    ],
  } as Scenario;
}

test("both spellings give one fingerprint, and one scenario from a file", () => {
  const newer = play(enrollments(false));
  expect(newer.violations).toEqual([]);
  expect(newer.fingerprint).toBe(play(enrollments(true)).fingerprint);
  const loaded = loadScenario(scenarioText(enrollments(false)), "a.yaml");
  expect(loaded.ok).toBe(true);
  expect(loaded).toEqual(loadScenario(scenarioText(enrollments(true)), "a.yaml"));
});

test("a shard of 0.6.0 has reached the same steps and requests", () => {
  const reached = { "step enrol": 3, "request voucher": 2, "success vouchers": 1, "mark licence": 4 };
  expect(shardSchema.shape.reached.parse(reached)).toEqual({
    "step enroll": 3,
    "request token-create": 2,
    "success token-list": 1,
    "mark licence": 4,
  });
});

test("the names of bolts are left alone", () => {
  const loaded = loadScenario("name: a\nbolts: {count: 1, also: [license], each: {license: {}}}\nsteps: []", "a.yaml");
  expect(loaded).toMatchObject({ scenario: { bolts: { also: ["license"], each: { license: {} } } } });
});

test.each([
  ["steps: [{at: 1s, do: enrool}]", { suggestion: "enroll" }],
  ["steps: []\nexpect: [{always: {on: b1, license: fine}}]", { path: "expect[0].always.license", column: 37 }],
  ["steps: []\nexpect: [{always: {on: b1, licence: fine}}]", { path: "expect[0].always.license", line: 4 }],
  ["steps: [{at: 1s, do: enroll, on: b1, hostname: a, voucher: a, token_for: b}]", { path: "steps[0].voucher" }],
])("a mistake is shown where it is written: %s", (lines, problem) => {
  expect(loadScenario(`name: a\nbolts: {count: 1}\n${lines}`, "a.yaml")).toMatchObject({ problems: [problem] });
});

test("the reference and vigosim faults have only the spelling of the manual", () => {
  for (const text of [formsText(), referencePages()["scenarios.md"]]) {
    expect(text).toContain("enroll-hosts");
    expect(text).not.toMatch(/\benrol\b|voucher/u);
  }
});
