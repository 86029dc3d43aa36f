/** Scenario files that contradict themselves, or ask for more than any run can hold. */
import { expect, test } from "vitest";
import { loadScenario } from "../../../sim/scenario/load.ts";
import type { Problem } from "../../../src/adapters/yaml/problem.ts";

const many = (count: number, item: string): string =>
  Array.from({ length: count }, (_, at) => item.replace("#", String(at + 1))).join(", ");

/** The line is the second of its file. */
function problemsOf(line: string): readonly Problem[] {
  const rest = ["bolts: {count: 100}", "steps: []"].filter((one) => !line.startsWith(one.slice(0, 6)));
  const loaded = loadScenario(["name: bad", line, ...rest].join("\n"), "bad.yaml");
  return loaded.ok ? [] : loaded.problems;
}

// A caret marks the column that is named.
test.each([
  ["this one begins at 9s", "steps: [{at: 9s, fault: crash, bolt: b1, until: ^5s}]"],
  ["Unexpected ,", `steps: [,^${",".repeat(500_000)}]`],
  ["more than 10000 items", `steps: ^[${"1,".repeat(400_000)}]`],
  ["before its since", "expect: [^{at: 5s, expect: {on: b1, busiest_second: 1, since: 9s}}]"],
  ["the shorter first", "network: {latency: ^9ms..1ms}"],
  ["two durations", "network: {latency: ^1ms..2ms..3ms}"],
  ["in two groups", "steps: [{at: 1s, fault: partition, groups: ^[[b1, b2], [b2]]}]"],
  ["no enrollment token of this name", "steps: [{at: 1s, do: revoke-token, on: b1, enrollment_token: ^web}]"],
  ["only at 9s", "steps: [{at: 1s, do: restore, bolt: b1, backup: ^a}, {at: 9s, do: backup, bolt: b1, as: a}]"],
  ["at most 1000", "bolts: {count: ^1000000000}"],
  ["more than 1024 servers", `bolts: {count: 1000, also: [${many(24, "x#")}, ^last]}`],
  ["Another server", "bolts: {count: 2, also: [^b2]}"],
  ["this name already", "steps: [{at: 1s, fault: clone, bolt: b1, as: ^b2}]"],
  ["repetitions", "steps: [{at: 1s, fault: crash-loop, bolt: b1, every: ^1s, until: 3650d}]"],
  ["10000000 agents", `steps: [{at: 1s, do: enroll, on: [${many(100, "b#")}], hostname: a, envoys: ^100000}]`],
  ["bytes of noise", "steps: [{at: 1s, fault: noise, to: b1, count: 100000, bytes: ^65535}]"],
  ["2000 items", `expect: ^[${many(2_000, "{never: {}}")}]`],
  ["32 deep", `about: ${"[".repeat(32)}^${"[".repeat(100_000)}`],
  ["Anchors", "about: [&a ^[x, x], &b [*a, *a], [*b, *b]]"],
])("refused: %s", (reason, line) => {
  const [problem] = problemsOf(line.replace("^", ""));
  expect(problem?.message).toContain(reason);
  expect(problem).toMatchObject({ line: 2, column: line.indexOf("^") + 1 });
});

test("an expectation after the end is a mistake", () => {
  const text = "name: late\nbolts: {count: 1}\nsteps: []\nexpect: [{at: 1h, expect: {that: nothing pending}}]";
  expect(loadScenario(text, "late.yaml")).toMatchObject({ problems: [{ line: 4, column: 15 }] });
});

test("a replay gets a warning unless its bolt was captured before", () => {
  const replaying = (bolt: string): string =>
    `name: again\nbolts: {count: 2}\nsteps:\n- {at: 1s, fault: capture, bolt: ${bolt}}\n` +
    "- {at: 9s, fault: replay, bolt: b2, to: b1}";
  expect(loadScenario(replaying("b1"), "again.yaml")).toMatchObject({ ok: true, warnings: [{ line: 5 }] });
  expect(loadScenario(replaying("b2"), "again.yaml")).toMatchObject({ ok: true, warnings: [] });
});

test("a name of a backup may be given again after its use", () => {
  const steps = ["backup, as: a", "restore, backup: a", "backup, as: a"].map(
    (step) => `{at: 1s, bolt: b1, do: ${step}}`,
  );
  expect(loadScenario(`name: twice\nbolts: {count: 1}\nsteps: [${steps.join()}]`, "twice.yaml").ok).toBe(true);
});

test("of very many unknown names a hundred are told", () => {
  expect(problemsOf(`steps: [{at: 1s, fault: isolate, bolts: [${many(1_000, "x#")}]}]`)).toHaveLength(100);
});
