/** rollout.vgo: what it means, and the place of each mistake in it. */
import { expect, test } from "vitest";
import { fitWarnings, patternsBesideLines, readPlan } from "../../../../src/adapters/compiler/rollout.ts";
import { readStacks } from "../../../../src/adapters/compiler/stacks.ts";
import { problemText, warningText } from "../../../../src/adapters/yaml/problem.ts";
import { required } from "../../../../src/core/kernel/assert.ts";
import type { Hostname } from "../../../../src/core/pattern/hostname.ts";
import { atOnce } from "../../../../src/core/kernel/slices.ts";
import { changedTexts } from "../../../../src/core/policy/changed-texts.ts";
import { planFit, planText } from "../../../../src/core/policy/plan-review.ts";
import { Writer } from "../../../../src/core/kernel/bytes.ts";
import { decodePolicy, encodePolicy, policyLevel } from "../../../../src/core/policy/codec.ts";
import { planCodec } from "../../../../src/core/policy/plan.ts";
import { policySaying } from "../../../../sim/scenario/publish.ts";

const text = `waves:
  - canaries: 2
  - match: ["*.west.example.com","db*.west.example.com","*.wset.example.com"]
    bake: 30m
  - share: 12.5%
  - rest
bake: 90s
tolerate: 2%
`;
const file = { file: "rollout.vgo", text };
const plan = required(readPlan(file).plan, "the sample is no plan");

test("a plan goes into the policy and its diff, and means what it says", () => {
  const lines = { path: "envoys.vgo", text: '- {match: "*"}' };
  const [before, after] = [[lines], [lines, { path: "rollout.vgo", text }]].map((files) => readStacks(files, "stacks"));
  const texts = before?.ok === true && after?.ok === true ? changedTexts(before.policy, after.policy) : [];
  expect(texts).toEqual([{ what: "added", of: "plan", name: "rollout.vgo", before: "", after: text }]);
  const short = readPlan({ ...file, text: "waves: [{match: web1}, {share: 100%}]\ntolerate: 3" }).plan;
  expect(short && planText(short)).toBe('waves:\n  - match: ["web1"]\n  - rest\ntolerate: 3\n');
});

test.each([
  ["waves:\n- share: 50%\n- share: 10%\n- rest", /^rollout.vgo:3:10 .*above 50%/u],
  ["waves:\n- share: 10%\n- canaries: 1\n- rest", /:3:13 .*Only the first wave/u],
  ["waves:\n- canaries: 1\n- share: 50%", /:3:3 .*end with the wave `rest`/u],
  ["waves:\n- rest\n- share: 50%", /:3:10 .*after rest/u],
  ["waves:\n- {canaries: 1, share: 5%}\n- rest", /:2:24 .*two waves/u],
  ["waves:\n- bake: 5m\n- rest", /:2:3 .*names no machines/u],
  ["waves:\n- match: [a*]\n- match: [b*, a*]\n- rest", /:3:15 .*twice/u],
  ["waves:\n- canary: 1\n- rest", /:2:3 .*canaries/u],
  ["waves:\n- share: 25\n- rest", /:2:10 .*such as 20%/u],
  ["waves:\n- match: ['a b']\n- rest", /:2:11 /u],
  ["waves:\n- canaries: 1\n- rset", /:3:3 .*rest/u],
  ["bake: 10", /:1:7 .*unit/u],
  ["tolerate: -1", /:1:11 /u],
  ["tolerate: 150%", /:1:11 .*100%/u],
])("%j is refused at its place", (wrong, says) => {
  const { plan: read, problems } = readPlan({ ...file, text: wrong });
  expect(read).toBe(undefined);
  expect(problems.map(problemText)).toEqual([expect.stringMatching(says)]);
});

test("patterns that take no machine, and bakes below two check-ins, are warned of at their places", () => {
  const fit = atOnce(planFit(plan, 60_000, ["db1.west.example.com", "web1.east.example.com"] as Hostname[]));
  expect(fitWarnings(file, fit).map(warningText)).toEqual([
    expect.stringMatching(/^rollout.vgo:3:34 .*takes no machine.*db\*/u),
    expect.stringMatching(/^rollout.vgo:3:57 .*wset/u),
    expect.stringMatching(/^rollout.vgo:7:7 .*so 2m is used/u),
  ]);
  const lines = ["db1.west.example.com", "*.east.example.com"].map((match) => ({ match, crates: [], variables: [] }));
  expect(patternsBesideLines(plan, lines)).toEqual(["*.wset.example.com"]);
  expect(readPlan({ ...file, text: "waves: [rest]\ntolerate: 100%" }).warnings).toHaveLength(2);
});

test.each([
  { written: "", hasBudgets: true, bytes: [1, 0], level: 5 },
  { written: "tolerate: 0", bytes: [0, 0], level: 5 },
  { written: "tolerate: 0%", bytes: [0, 0], level: 5 },
  { written: "budgets: false", bytes: [0, 0], level: 5 },
  { written: "tolerate: 0\nbudgets: true", hasBudgets: true, bytes: [1, 0], level: 5 },
  { written: "tolerate: 0.2%", bytes: [1, 20], level: 5 },
  { written: "tolerate: 0.2%\nbudgets: true", hasBudgets: true, bytes: [3, 20], level: 6 },
])("a plan with $written has budgets: $hasBudgets, at level $level", ({ written, hasBudgets, bytes, level }) => {
  const read = required(readPlan({ ...file, text: `bake: 1h\n${written}` }).plan, "it is no plan");
  expect(read.tolerate.hasBudgets).toBe(hasBudgets);
  const writer = new Writer();
  planCodec.write(writer, read);
  expect([...writer.finish()].slice(-3, -1)).toEqual(bytes);
  const policy = { ...policySaying("any"), plan: read };
  expect(policyLevel(policy)).toBe(level);
  expect(decodePolicy(encodePolicy(policy))).toMatchObject({ plan: read });
  expect(readPlan({ ...file, text: planText(read) }).plan).toEqual(read);
});
