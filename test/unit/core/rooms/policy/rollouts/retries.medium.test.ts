/** How often a machine tries a version that it keeps reverting, with the real agent. */
import { expect, test } from "vitest";
import { playLines } from "../../../../../support/play-lines.ts";

const host = "web1.b1.example.com";
const version = (port: number): string =>
  `do: publish-crates, on: b1, says: ports, lines: [{match: "*", crates: [web, checks], port: ${port}}]`;
const unhealthy = "does: fails, shows_in: health site, after: 15s";
const resume = "{at: 200s, do: rollout-resume, on: b1}";
const hold = `{at: 190s, do: hold, on: b1, envoy: ${host}}`;

test.each([
  { when: "it turns unhealthy", tries: 2 },
  { when: "its bolt restarts", steps: ["{at: 75s, fault: restart, bolt: b1}"], tries: 2 },
  { when: "the plan is strict", plan: "tolerate: 0", tries: 1 },
  { when: "it is cut off at once", harm: "does: cuts-off", tries: 1 },
  { when: "the rollout is resumed", steps: [resume], tries: 3 },
  { when: "it is held before the resume", steps: [hold, resume], tries: 2, state: "finished" },
  { when: "it is tolerated", plan: "tolerate: 1", tries: 1, state: "finished" },
])("WV-123 WV-124 a machine has $tries tries if $when", (row) => {
  const { plan = "budgets: true", harm = unhealthy, steps = [], tries, state = "halted" } = row;
  const { violations, run } = playLines([
    "name: retries",
    "bolts: {count: 1, checkin: 10s, each: {b1: {standalone: true}}}",
    "settle: 3m",
    "steps:",
    `  - {at: 1s, do: enroll, on: b1, hostname: ${host}}`,
    `  - {at: 2s, ${version(1)}}`,
    `  - {at: 30s, ${version(2)}, plan: {waves: [rest], bake: 1m, guard: 10s, ${plan}},`,
    `     harm: {${harm}, resource: file /etc/site.conf, contains: listen 2;}}`,
    ...steps.map((step) => `  - ${step}`),
  ]);
  expect(violations).toEqual([]);
  expect(run.world.envoys[0]?.machine.harmLog()).toHaveLength(tries);
  expect(run.bolt("b1").rolloutStatus()?.state).toBe(state);
});

test("a machine that has to keep a signed candidate gets a guard for it, although a halt offers it the base", () => {
  const { run } = playLines([
    "name: a crash before the stamp is saved",
    "bolts: {count: 1, checkin: 10s}",
    "settle: 20s",
    "steps:",
    "  - {at: 0s, do: found, on: b1}",
    `  - {at: 1s, do: enroll, on: b1, hostname: ${host}}`,
    "  - {at: 2s, do: set-authors, on: b1, keys: [anna, bob, carol], need: 1}",
    `  - {at: 3s, ${version(1)}}`,
    '  - {at: 50s, fault: agent-crash-at-write, envoys: "*", until: 70s, number: 1, moment: before}',
    `  - {at: 51s, ${version(2)}, plan: {waves: [rest], bake: 1m, guard: 40s}}`,
    "  - {at: 65s, do: rollout-halt, on: b1}",
  ]);
  expect(run.world.envoys[0]?.work?.guard).toMatchObject({ phase: "proven", silenceMs: 40_000 });
});
