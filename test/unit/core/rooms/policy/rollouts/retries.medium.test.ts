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

const outage = (fault: string, at = 50): string => `{at: ${at}s, fault: ${fault}, bolt: b1, until: ${at + 55}s}`;

function playCanary(
  plan: string,
  harm: string,
  steps: readonly string[],
  first = "canaries: 1",
): ReturnType<typeof playLines> {
  return playLines([
    "name: a canary",
    "bolts: {count: 1, checkin: 10s, each: {b1: {standalone: true}}}",
    "settle: 6m",
    "steps:",
    `  - {at: 1s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com"}`,
    `  - {at: 2s, ${version(1)}}`,
    `  - {at: 40s, ${version(2)}, plan: {waves: [{${first}}, rest], bake: 1m, guard: 30s, ${plan}},`,
    harm === "" ? "     }" : `     harm: {${harm}, resource: file /etc/site.conf, contains: listen 2;}}`,
    ...steps.map((step) => `  - ${step}`),
  ]);
}

test.each([
  { when: "is stopped", steps: [outage("stop")] },
  { when: "loses power", steps: [outage("power-cut")] },
  { when: "stands still", steps: [outage("pause")] },
  { when: "is stopped under a strict plan", steps: [outage("stop")], plan: "tolerate: 0" },
  { when: "misses the first report", steps: [outage("crash", 41)] },
  { when: "misses the first report under a strict plan", steps: [outage("crash", 41)], plan: "tolerate: 0" },
])("WV-140 a good version finishes although its canary blames it, if the bolt $when", (row) => {
  const { violations, run } = playCanary(row.plan ?? "budgets: true", "", row.steps);
  expect(violations).toEqual([]);
  expect(run.world.envoys.some(({ machine }) => machine.hasUndone)).toBe(true);
  expect(run.bolt("b1").rolloutStatus()?.state).toBe("finished");
});

test.each([
  { harm: "does: cuts-off", steps: [outage("stop")], tries: 2 },
  { harm: "does: cuts-off", steps: ["{at: 25s, fault: restart, bolt: b1}"], tries: 1 },
  { harm: unhealthy, steps: [outage("stop")], tries: 1 },
  { harm: unhealthy, steps: [outage("stop")], plan: "tolerate: 0", tries: 1 },
])("WV-140 a bad version halts after $tries tries of its canary: $harm, $steps", (row) => {
  const { violations, run } = playCanary(row.plan ?? "budgets: true", row.harm, row.steps);
  expect(violations).toEqual([]);
  expect(run.world.envoys.flatMap(({ machine }) => machine.harmLog())).toHaveLength(row.tries);
  expect(run.bolt("b1").rolloutStatus()?.state).toBe("halted");
});

test("WV-108 a machine whose disk was full halts nothing by its revert", () => {
  const full = `{at: 25s, fault: resource-fails, envoys: ${host}, resource: state directory, until: 55s}`;
  const { violations, run } = playCanary("budgets: true", `${unhealthy}, envoys: ${host}`, [full], `match: [${host}]`);
  expect(violations).toEqual([]);
  expect(run.bolt("b1").rolloutStatus()).toMatchObject({ state: "finished", halts: [] });
  expect(run.world.envoys.find(({ hostname }) => hostname === host)?.work?.guard?.phase).toBe("refusing");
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
