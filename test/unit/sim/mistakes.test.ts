/** Mistakes in scenario files: what the problem says, and what was meant. */
import { expect, test } from "vitest";
import type { Problem } from "../../../src/adapters/yaml/problem.ts";
import { allMarks } from "../../../src/core/protocol/status.ts";
import { noteTexts } from "../../../src/core/rooms/context.ts";
import { reportOf } from "../../../sim/report/verdict-text.ts";
import { loadScenario } from "../../../sim/scenario/load.ts";
import { play } from "../../../sim/play/play.ts";

function problemsOf(steps: readonly string[], expected: readonly string[] = []): readonly Problem[] {
  const expects = expected.length === 0 ? [] : ["expect:", ...expected];
  const lines = ["name: slips", "bolts: {count: 2}", "steps:", ...steps, ...expects, ""];
  const loaded = loadScenario(lines.join("\n"), "test.yaml");
  return loaded.ok ? [] : loaded.problems;
}

const found = "  - {at: 0s, do: found, on: b1}";

test("a mark and a note are held against the list of them", () => {
  const problems = problemsOf(
    [found],
    [
      "  - {never: {on: b1, sees: b2, marked: [stale, isolatd]}}",
      "  - {never: {on: b1, sees: b2, not: [link-down]}}",
      "  - {never: {noted: admited}}",
    ],
  );
  expect(problems.map(({ path, value, suggestion, allowed }) => [path, value, suggestion, allowed])).toEqual([
    ["expect[0].never.marked[1]", '"isolatd"', "isolated", allMarks.join(", ")],
    ["expect[1].never.not[0]", '"link-down"', "link down", allMarks.join(", ")],
    ["expect[2].never.noted", '"admited"', "admitted", Object.values(noteTexts).join(", ")],
  ]);
});

test("a misspelt fault, step or parameter is told as that, whatever else stands in the line", () => {
  const problems = problemsOf([
    "  - {at: 1s, fault: partitoin, groups: [[b1], [b2]], until: 2s}",
    "  - {at: 1s, fault: partition, group: [[b1], [b2]], until: 2s}",
    "  - {at: 1s, do: fuond, on: b1}",
    "  - {at: 1s, do: claim, bolt: b1, paterns: ['*.a']}",
  ]);
  expect(problems.map(({ path, suggestion }) => [path, suggestion])).toEqual([
    ["steps[0].fault", "partition"],
    ["steps[1].group", "groups"],
    ["steps[2].do", "found"],
    ["steps[3].paterns", "patterns"],
  ]);
});

test("a bolt that there is not is told wherever a step names one", () => {
  const problems = problemsOf([
    found,
    "  - {at: 1s, do: invite, on: b1, as: key-bound, for: b9}",
    "  - {at: 1s, do: admit, bolts: [b2, b9], by: b1}",
    "  - {at: 1s, do: drain, on: b9, bolt: b1, to: b9}",
    "  - {at: 1s, fault: partition, groups: [[b1], [b9]], until: 2s}",
  ]);
  expect(problems.map(({ path, value }) => [path, value])).toEqual([
    ["steps[1].for", '"b9"'],
    ["steps[2].bolts", '"b9"'],
    ["steps[3].on", '"b9"'],
    ["steps[3].to", '"b9"'],
    ["steps[4].groups", '"b9"'],
  ]);
});

test("a fault or step by the name it has elsewhere is answered with ours", () => {
  const problems = problemsOf([
    "  - {at: 1s, fault: netsplit, groups: [[b1], [b2]]}",
    "  - {at: 1s, do: init, on: b1}",
  ]);
  expect(problems.map(({ path, suggestion }) => [path, suggestion])).toEqual([
    ["steps[0].fault", "partition"],
    ["steps[1].do", "found"],
  ]);
});

test("a time without its unit is told as that, in steps, faults and expectations", () => {
  const problems = problemsOf(
    ["  - {at: 10, do: found, on: b1}", '  - {at: 1s, fault: isolate, bolts: b2, until: "20"}'],
    ["  - {at: 30, expect: {bolt: b1, is: member}}", "  - {within: 30 after heal, expect: {bolt: b1, is: member}}"],
  );
  const wanted = "A duration is a number with its unit (us, ms, s, m, h, d), such as 30s.";
  expect(problems.map(({ path, message, value }) => [path, message, value])).toEqual([
    ["steps[0].at", wanted, "10"],
    ["steps[1].until", wanted, '"20"'],
    ["expect[0].at", wanted, "30"],
    ["expect[1].within", "This is a duration and the words `after heal`, such as 30s after heal.", '"30 after heal"'],
  ]);
});

test("a failed expectation says what was there instead, and the run what was refused on the way", () => {
  const lines = [
    "name: instead",
    "bolts: {count: 3, tier1: 5s}",
    "steps:",
    found,
    "  - {at: 1s, do: admit, bolts: b2, by: b1}",
    "  - {at: 10s, do: invite, on: b1, as: ticket}",
    "  - {at: 20s, fault: isolate, bolts: b1, until: 60s}",
    "  - {at: 30s, id: early, do: join, bolt: b3, with: ticket, via: b2}",
    "  - {at: 50s, do: enroll, on: b3, hostname: web1.b2.example.com}",
    "expect:",
    "  - {at: 40s, expect: {answer: early, is: [joined]}}",
    "  - {at: 40s, expect: {bolt: b3, is: member}}",
    "  - {finally: {envoy: web1.b2.example.com, served_by: b2}}",
    "settle: 60s",
    "",
  ];
  const loaded = loadScenario(lines.join("\n"), "test.yaml");
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.problems));
  const verdict = play(loaded.scenario, { seed: 1, inBytes: false, realCrypto: false, keepRecords: 0 });
  expect(verdict.violations.map(({ text }) => text)).toEqual([
    "does not hold then: answer early, is joined; it was TOKEN_UNVERIFIABLE",
    "does not hold then: bolt b3, is member; it was unadmitted",
    "does not hold at the end: envoy web1.b2.example.com, served by b2; it was nobody",
  ]);
  expect(reportOf("x.yaml", verdict, 1).refusals).toMatchObject([
    { bolt: "b3", text: "join: TOKEN_UNVERIFIABLE" },
    { text: "token-create: NOT_A_MEMBER" },
  ]);
});

test("who is a member instead is told as each of them sees it", () => {
  const lines = ["name: two", "bolts: {count: 3}", "steps:", found, "  - {at: 1s, do: admit, bolts: b2, by: b1}"];
  const wanted = ["expect:", "  - {finally: {members: [b1, b2, b3]}}", "settle: 60s", ""];
  const loaded = loadScenario([...lines, ...wanted].join("\n"), "test.yaml");
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.problems));
  const { violations } = play(loaded.scenario, { seed: 1, inBytes: false, realCrypto: false, keepRecords: 0 });
  expect(violations.map(({ text }) => text)).toContain(
    "does not hold at the end: members b1, b2, b3; b1, b2 have b1, b2",
  );
});
