/** Exact rendering from a folder into a file: what it writes and refuses, and that only a publish changes it. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { readStacks, type StacksRead, type StacksReadResult } from "../../../../src/adapters/compiler/stacks.ts";
import { problemText } from "../../../../src/adapters/yaml/problem.ts";
import { readOrThrow } from "../../../../src/core/kernel/bytes.ts";
import type { Hostname } from "../../../../src/core/pattern/hostname.ts";
import { changedTexts } from "../../../../src/core/policy/changed-texts.ts";
import { decodeCatalog, decodePolicy, policyLevel } from "../../../../src/core/policy/codec.ts";
import { policyDifference } from "../../../../src/core/policy/difference.ts";
import { LivePolicy } from "../../../../src/core/policy/live.ts";
import type { Policy } from "../../../../src/core/policy/policy.ts";
import type { Resource } from "../../../../src/core/policy/resource.ts";
import { applyIn } from "../../../support/apply-catalog.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

const everywhere = '- {match: "*", crates: [c]}';

function folder(crate: string, lines = everywhere): StacksReadResult {
  const files = [
    { path: "configcrates/c.vgo", text: crate },
    { path: "envoys.vgo", text: lines },
  ];
  return readStacks(files, "s");
}

const fileOf = (content: string, template = true): string => JSON.stringify({ file: "/f", template, content });

function stacks(variables: string, content: string, lines = everywhere): StacksReadResult {
  return folder(`edition: 1\nvariables: {${variables}}\nresources: [${fileOf(content)}]`, lines);
}

const problemsOf = (read: StacksReadResult): string[] => (read.ok ? [] : read.problems.map(problemText));
const accepted = (read: StacksReadResult): StacksRead => (read.ok ? read : expect.fail(problemsOf(read).join("\n")));
const warningsOf = (read: StacksReadResult): string[] => accepted(read).warnings.map(problemText);
const policyOf = (read: StacksReadResult): Policy => readOrThrow(decodePolicy(accepted(read).bytes));

/** The file that an agent writes, or why it fails. */
async function written(policy: Policy, hostname = "web-1.example"): Promise<string> {
  const bytes = new LivePolicy(policy, 1, "").catalogFor(hostname as Hostname)?.bytes ?? new Uint8Array();
  const root = tempFolder();
  const [outcome] = (await applyIn(root, readOrThrow(decodeCatalog(bytes)))).outcomes;
  return outcome?.result === "changed" ? readFileSync(join(root, "f"), "utf8") : (outcome?.detail ?? "");
}

/** As a release before level 5 has stored it. */
function asStored(policy: Policy): Policy {
  const first = (resource: Resource): Resource => {
    if (resource.kind !== "file") return resource;
    const { notations: _notations, ...file } = resource;
    return file;
  };
  const crates = policy.crates.map(({ name, variables, resources }) => ({
    name,
    variables: variables.filter(([one]) => !one.startsWith("envoy.")),
    resources: resources.map(first),
  }));
  return { ...policy, crates };
}

const keys = "{% for p in v %}{{ p[0] }} {% endfor %}";

test.each([
  [
    '{a: "3", b: 3, c: "true", d: true}',
    "{{ v | json }}",
    '{"a":"3","b":3,"c":"true","d":true}',
    '{"a":3,"b":3,"c":true,"d":true}',
  ],
  ['[["1"], 2]', "{% for i in v %}{{ i | json }}{% endfor %}", '["1"]2', "[1]2"],
  ["'80'", "{% assign w = v %}{{ w | json }}", '"80"', "80"],
  ["{900: a, x: b, 20: c}", keys, "900 x 20 ", "20 900 x "],
  ["[{m: {2: a, 1: b}}]", "{{ v | json }}", '[{"m":{"2":"a","1":"b"}}]', '[{"m":{"1":"b","2":"a"}}]'],
  ["{a: 1, b: 2}", '{{ v.size | default: "10G" }}{% if v.size %}!{% endif %}', "10G", "2!"],
  ["[{size: 5}, {a: 1}]", '{{ v | map: "size" | compact | join }} {{ v | sum: "size" }}', "5 5", "5 1 6"],
  ["{a: 1, length: 7}", "{{ v | size }}", "2", "7"],
  ["80", "{% for p in v %}<{{ p }}>{% endfor %}", "<80>", ""],
  ["[1, [2, 3], a]", "{% for l in v %}{% for p in l %}{{ p }}{% endfor %}{% endfor %}", "123a", "23a"],
  ["3", "{{ v | times: 0.7 }}", "2.1", "2.0999999999999996"],
  ["100", "{{ v | times: 0.29 | floor }}", "29", "28"],
  ["100.1", "{{ v | minus: 100 }}", "0.1", "0.09999999999999432"],
  ["0.3", "{{ v | modulo: 0.1 }}", "0", "0.09999999999999998"],
  ["[0.1, 0.2]", "{{ v | sum }}", "0.3", "0.30000000000000004"],
  [
    "10",
    "{% assign t = v | divided_by: 3 %}{{ t }} {{ t | times: 3 }}",
    "3.33333333333333 10",
    "3.3333333333333335 10",
  ],
  ["1", "{{ v | divided_by: 10000000 }}", "0.0000001", "1e-7"],
  [
    "9007199254740993",
    "{{ v | plus: 2 }} {{ v > 9007199254740992 }}",
    "9007199254740995 true",
    "9007199254740994 false",
  ],
  ['"10,9"', '{{ v | split: "," | sort | join }}', "9 10", "10 9"],
  ["[[1, 2], [3]]", '{{ v | join: " " }}', "1 2 3", "1,2 3"],
  ["[{a: {b: 1}}, {a: {b: 2}}]", '{{ v | where: "a.b", 2 | size }}', "1", "0"],
  ["[{a: 1}, {a: 1}]", "{{ v | uniq | size }}", "1", "2"],
])("RS-39 with %s, %j makes %j from the next publish on, and %j until then", async (value, text, exact, first) => {
  const policy = policyOf(stacks(`v: ${value}`, text));
  expect(policyLevel(policy)).toBe(5);
  expect(await written(policy)).toEqual(exact);
  expect(await written(asStored(policy))).toEqual(first);
});

test.each([
  ['{b: "1", 2: x, 1: y}', "{{ v.b }}{{ v[2] }}{% if v.b == 1 %}!{% endif %}", "1x!"],
  ['["10", 9, "9"]', "{{ v | sort | uniq | join }} {{ v | sum }}", "9 10 28"],
  ['"2"', '{{ "abcde" | slice: v, v }}{% for i in (1..5) offset: v limit: v %}{{ i }}{% endfor %}', "cd34"],
  ["{size: 1G, first: a, last: b}", "{{ v.size }}{{ v.first }}{{ v.last }}", "1Gab"],
  ["{a: 1}", "{{ v.first | default: 0 }}{{ v.last | default: 0 }}", "00"],
  ['{a: 007, b: "null", c: 1.5}', "{{ v | json }}", '{"a":"007","b":"null","c":1.5}'],
  ["08", "{{ v | plus: 1 }} {{ v | divided_by: 16 }} {{ v | times: -1 | modulo: 3 }}", "9 0.5 1"],
  ["-2.5", "{{ v | round }} {{ v | ceil }} {{ v | floor }} {{ v | abs }} {{ v | at_least: 0 }}", "-3 -2 -3 2.5 0"],
  [
    "2024-01-31",
    '{{ v < "2024-02-01" }} {{ "22.04.1" >= 20.04 }} {{ "" > 0 }} {{ "a" < "b" }}',
    "true true false true",
  ],
  ["4096", '{% if envoy.hostname contains "web" %}{{ v | divided_by: 2 }}{% endif %}', "2048"],
])("RS-39 with %s, %j makes %j both ways, and stays at its level", async (value, text, content) => {
  const read = folder(`edition: 1\nvariables: {v: ${value}}\nresources: [${fileOf(text)}]`);
  const policy = policyOf(read);
  expect(policyLevel(policy)).toBe(3);
  expect(await written(policy)).toEqual(content);
  expect(warningsOf(read)).toEqual([]);
  expect(policy).toEqual(asStored(policy));
});

const unary = ["abs", "ceil", "floor", "round", "sum"];
const binary = ["plus", "minus", "times", "divided_by", "modulo", "at_least", "at_most"];

test.each([
  ...unary.map((name) => ["4G", `{{ v | ${name} }}`, "needs a number"]),
  ...binary.map((name) => ["4G", `{{ v | ${name}: 2 }}`, "needs a number"]),
  ...binary.map((name) => ["4G", `{{ 2 | ${name}: v }}`, "needs a number"]),
  ['""', "{{ v | plus: 1 }}", "empty or missing"],
  ["true", "{{ v | plus: 1 }}", "needs a number"],
  ["{a: 1}", "{% assign n = v.b | times: 2 %}", "empty or missing"],
  ["4G", "{{ v | times: 2 }}{% if envoy.arch == 'x64' %}{% endif %}", "needs a number"],
  ["10", "{% for i in (1..200) %}{% assign v = v | times: 10 %}{% endfor %}", "100 digits"],
  ["10G", "{% if v > 2 %}{% endif %}", "not both numbers"],
  ["512M", '{% if v > "4G" %}{% endif %}', "not both numbers"],
  ["1.10.0", '{% if v > "1.9.0" %}{% endif %}', "not both numbers"],
  ["[1]", "{% if v > 0 %}{% endif %}", "has no order"],
  ["true", "{% for i in (1..v) %}{% endfor %}", "whole number"],
  ["all", "{% for i in (1..3) limit: v %}{% endfor %}", "whole number"],
  ["x", '{{ "abc" | truncate: v }}', "whole number"],
  ["false", "{% for i in v %}{% endfor %}", "once or never"],
  ["{a: 1}", "{{ v.size }}", "no key size"],
  ["{a: 1}", "{% if v.size > 0 %}{% endif %}", "no key size"],
  ["{a: 1}", "{{ v | first }}", "needs a list"],
  ["[{a: 1}]", "{{ v | join }}", "single values"],
  ["[a, b]", "{{ v | upcase }}", "single values"],
  ["[{a: 2}, {a: 1}]", "{{ v | sort | json }}", "needs the key"],
])("RS-40 with %s, %j is refused: %s", (value = "", text = "", why = "") => {
  expect(problemsOf(stacks(`v: ${value}`, text))).toEqual([expect.stringContaining(why)]);
});

test("each line has its own quotes and order, and other files get the value as before", async () => {
  const lines = `
- {match: a, crates: [c], variables: {v: 80, m: {1: a, 2: b}}}
- {match: b, crates: [c], variables: {m: {3: a, 2: "1"}}}
- {match: "*", crates: [c]}`;
  const policy = policyOf(stacks('v: "80", m: {2: a, 1: b}', "{{ v | json }}{{ m | json }}", lines));
  expect(await Promise.all(["a", "b", "c"].map((hostname) => written(policy, hostname)))).toEqual([
    '80{"1":"a","2":"b"}',
    '"80"{"3":"a","2":"1"}',
    '"80"{"2":"a","1":"b"}',
  ]);
  expect(new Map(policy.crates[0]?.variables).get("v")).toBe("80");
});

test("a secret is a text, and no refusal quotes it", async () => {
  const withSecret = (value: string, text: string): StacksReadResult =>
    folder(`secrets: {pin: ${value}}\nresources: [${fileOf(text)}]`);
  expect(await written(policyOf(withSecret("123456", "{{ pin | json }} {{ pin | plus: 1 }}")))).toBe('"123456" 123457');
  expect(problemsOf(withSecret("zq", "{{ pin | plus: 1 }}")).join()).toMatch(/^(?!.*zq).*needs a number/u);
});

test("a wrong value is found behind more than a hundred right ones, which cost no level", () => {
  const lines = Array.from({ length: 150 }, (_, at) => `- {match: h${at}, crates: [c], variables: {v: ${at}}}\n`).join(
    "",
  );
  expect(policyLevel(policyOf(stacks("v: 1", "{{ v | times: 2 }}", lines)))).toBe(3);
  const last = "- {match: last, crates: [c], variables: {v: 8G}}";
  expect(problemsOf(stacks("v: 1", "{{ v | times: 2 }}", lines + last))).toHaveLength(1);
});

test.each([
  ["4G", '{% if envoy.hostname contains "web" %}{{ v | times: 2 }}{% endif %}', 1],
  ["{web-1.example: 4G, db: 4}", "{{ v[envoy.hostname] | times: 2 }}", 0],
  ["1", "{{ envoy.hostname | plus: v }}", 0],
])("RS-40 with %s, %j fails on the machine that it concerns", async (value, text, warnings) => {
  const read = stacks(`v: ${value}`, text);
  expect(await written(policyOf(read))).toMatch(/^TEMPLATE_FAILED: .* needs a number/u);
  expect(warningsOf(read).length).toBeGreaterThanOrEqual(warnings);
});

test("a line that names its machine is tried with that name alone", () => {
  const text = '{{ envoy.hostname | remove: "web" | plus: v }}';
  expect(policyLevel(policyOf(stacks("v: 1", text, "- {match: web7, crates: [c]}")))).toBe(3);
  expect(warningsOf(stacks("v: 1", text, "- {match: db7, crates: [c]}"))).toEqual([
    expect.stringContaining("a number"),
  ]);
});

test("a publish names the files whose rendering changes, and shows values as they were written", () => {
  const policy = policyOf(stacks('v: {443: "1", 80: 2}, w: [22]', "{{ v | json }}"));
  expect(policyDifference(asStored(policy), policy).changes[0]).toEqual({
    what: "changed",
    of: "rendering",
    name: "c: file /f",
  });
  const shown = changedTexts(null, policy).map(({ after }) => after);
  expect(shown.join()).toContain('v: {"443":"1","80":2}\n');
  expect(JSON.stringify(shown)).not.toMatch(/u0000|notation/u);
  expect(policyDifference(policy, policy).changes).toEqual([]);
});

test.each([
  [fileOf("{# note #}"), "no comment in Liquid"],
  ['{file: /f, content: "{# note #}"}', "no comment in Liquid"],
  [fileOf("{# note #}", false), null],
  [fileOf("deb [arch={{ envoy.arch }}]", false), "amd64"],
  [fileOf('{% if envoy.arch == "amd64" %}{% endif %}'), "amd64"],
  [fileOf("{{ v | json }}"), "in quotes"],
  [fileOf(`\${#a[@]} {#A} {#B} {% raw %}{# kept #}{% endraw %}`), null],
  [fileOf(`printf '{%s}' \${x%}`, false), null],
  [fileOf('{{ envoy.arch | replace: "x64", "amd64" }}'), null],
])("%s is refused for %j", (resource, why) => {
  expect(problemsOf(folder(`variables: {v: 1.0}\nresources: [${resource}, {directory: "/{{ v }}"}]`))).toEqual(
    why === null ? [] : [expect.stringContaining(why)],
  );
});

test("envoy.arch without the words of another naming is only warned of", () => {
  const read = folder(`resources: [${fileOf("node-linux-{{ envoy.arch }}.tar.xz", false)}]`);
  expect(warningsOf(read)).toEqual([expect.stringContaining("envoy.architecture")]);
});

test("no problem shows the mark of a list", () => {
  const resources = '[{package: "{{ v }}"}, {file: "/{{ v }}", content: "", owner: "{{ v }}"}]';
  const problems = problemsOf(folder(`variables: {v: {a: b}}\nresources: ${resources}`));
  expect(problems).toEqual(Array.from({ length: 3 }, (): unknown => expect.stringContaining("is a map")));
});
