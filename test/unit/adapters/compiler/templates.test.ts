/** Templates on their whole way: from a crate through the bytes of policy and catalog into a file. */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { StacksFiles } from "../../../../src/adapters/compiler/files.ts";
import { readStacks, type StacksReadResult } from "../../../../src/adapters/compiler/stacks.ts";
import { problemText } from "../../../../src/adapters/yaml/problem.ts";
import { readOrThrow } from "../../../../src/core/kernel/bytes.ts";
import type { Hostname } from "../../../../src/core/pattern/hostname.ts";
import { decodeCatalog, decodePolicy, levelOf } from "../../../../src/core/policy/codec.ts";
import { LivePolicy } from "../../../../src/core/policy/live.ts";
import type { Resource } from "../../../../src/core/policy/resource.ts";
import { applyIn, resultsIn } from "../../../support/apply-catalog.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

const variables = [
  'version: 3.10, zip: 007, big: 12345678901234567890, port: 80, tls: false, gzip: off, none: "", nothing: []',
  'web: a, web.root: /srv, me: "{{ envoy.hostname }}", odd: "{% if %}{{{{ port }}$&", secret: hunter2',
  "pool: [b, 1.10, 80], sites: [{name: a, tls: true}, {name: b}], limits: {soft: 1, hard: 2}",
].join(", ");

function stacks(resource: string, ofLine = "", folder: string | null = null): StacksReadResult {
  const crate = {
    path: "configcrates/c.vgo",
    text: `variables: {${variables}}\nresources:\n  - ${resource}\nedition: 1\n`,
  };
  return readStacks(
    [crate, { path: "envoys.vgo", text: `- {match: "*", crates: [c], variables: {${ofLine}}}` }],
    "s",
    new StacksFiles(folder),
  );
}

const fileOf = (text: string, template = true): string => JSON.stringify({ file: "/f", template, content: text });
const problemsOf = (read: StacksReadResult): string[] => (read.ok ? [] : read.problems.map(problemText));

function catalogOf(read: StacksReadResult): readonly Resource[] {
  if (!read.ok) return expect.fail(problemsOf(read).join("\n"));
  const live = new LivePolicy(readOrThrow(decodePolicy(read.bytes)), 1, "");
  return readOrThrow(decodeCatalog(live.catalogFor("web-1.example" as Hostname)?.bytes ?? new Uint8Array()));
}

async function contentBy(read: StacksReadResult): Promise<string> {
  const root = tempFolder();
  const catalog = catalogOf(read);
  expect(await resultsIn(root, catalog)).toEqual(["changed"]);
  expect(await resultsIn(root, catalog)).toEqual(["ok"]);
  return readFileSync(join(root, "f"), "utf8");
}

test("RS-38 a text without tags makes the same file as a template, and only its own variables travel", async () => {
  const text =
    "{{ version }} {{zip}} {{ big }} {{ tls }} {{ web }}{{ web.root }} {{ me }} {{ odd }} {{{{ x }} {{ port }}\r\n";
  const read = stacks(fileOf(text), "port: 81");
  expect(await contentBy(read)).toBe(await contentBy(stacks(fileOf(text, false), "port: 81")));
  expect(levelOf(catalogOf(read))).toBe(3);
  expect(JSON.stringify(catalogOf(read))).not.toContain("hunter2");
});

test.each([
  ["{% if tls or gzip or none or nothing %}y{% elsif gzip %}y{% else %}n{% endif %}", "n"],
  ["{% unless gzip %}y{% endunless %}{% if not tls and port %}y{% endif %}", "yy"],
  [
    '{{ port == 80 }} {{ port == "80" }} {{ tls == "false" }} {{ port > "9" }} {{ none == empty }}',
    "true true true true true",
  ],
  ['{{ version == 3.10 }} {{ version == "3.10" }} {{ version == 3.1 }}', "true true false"],
  ['{% case port %}{% when "80" %}y{% else %}n{% endcase %} {{ pool contains "80" }}', "y true"],
  ['{% if envoy.hostname contains "web" %}{{ envoy.hostname | split: "." | first }}{% endif %}', "web-1"],
  ["a\n{%- for p in pool %}\n  {{ forloop.index }} {{ p }}\n{%- endfor %}\n", "a\n  1 b\n  2 1.10\n  3 80\n"],
  ["{% for s in sites %}{{ s.name }}{% if s.tls %}!{% endif %}{{ s.port | default: 1 }}{% endfor %}", "a!1b1"],
  ['{{ sites | where: "tls" | map: "name" | join }} {{ limits | json }} {{ pool.size }}', 'a {"soft":1,"hard":2} 3'],
  [
    "{% assign n = port | plus: 1 %}{% for i in (port..n) %}{{ i }}{% endfor %} {{ tls | default: true }}",
    "8081 false",
  ],
  ["{% if tls %}{% assign port = 443 %}{% endif %}{{ port }}{% for p in pool limit: 1 %}{{ p }}{% endfor %}", "80b"],
  ["{% raw %}{{ .Go }}{% x %}{% endraw %}{% # note %}{% capture c %}x{% endcapture %}{{ c }}", "{{ .Go }}{% x %}x"],
])("%j makes %j", async (text, content) => {
  expect(await contentBy(stacks(fileOf(text)))).toBe(content);
});

test.each([
  ['{% include "other" %}', "reads no other files"],
  ['{{ "now" | date }}', "undefined filter: date"],
  ["{{ pool.constructor }}", "pool.constructor has no value"],
  ["{{ pool }}", "cannot be printed"],
  ["{% if port = 1 %}{% endif %}", "cannot be rendered"],
  ["{% if port tls %}{% endif %}", "operator is missing"],
  ["{% if port == %}{% endif %}", "operator is missing"],
  ["{% for p in pool | sort %}{% endfor %}", "assign the list first"],
  ["{% if port %}", "not closed"],
  ["{{ port | divided_by: 0 }}", "no number"],
  ["{% for i in (1..99999999999) %}{% endfor %}", "items and characters"],
  ["{% for i in (9007199254740992..9007199254740994) %}{% endfor %}", "whole number"],
  ["{% for i in (1..40) %}{% capture web %}{{ web }}{{ web }}{% endcapture %}{% endfor %}", "more than 262144 bytes"],
  ["{% for i in (1..40) %}{% assign pool = pool | concat: pool %}{% endfor %}", "items and characters"],
])("RS-40 %j is refused: %s", (text, why) => {
  expect(problemsOf(stacks(fileOf(text)))).toEqual([expect.stringContaining(why)]);
});

test("RS-40 a template that fails only on a machine leaves its file, and the run goes on", async () => {
  const root = tempFolder();
  writeFileSync(join(root, "f"), "old");
  const { outcomes } = await applyIn(
    root,
    catalogOf(stacks(`${fileOf("\n {{ limits[envoy.os] }}")}\n  - directory: /d`)),
  );
  expect(outcomes[0]?.detail).toMatch(/^TEMPLATE_FAILED: .* line 2, column 5: limits.linux has no value/u);
  expect(outcomes[1]?.result).toBe("changed");
  expect(readFileSync(join(root, "f"), "utf8")).toBe("old");
});

test("an unknown name is told where it stands, also in a branch that is not taken", () => {
  const file = "file: /f\n    template: true\n    content: |\n      {% if tls %}\n        {{ prot }}{% endif %}";
  expect(problemsOf(stacks(file))).toEqual([
    expect.stringMatching(/^s\/configcrates\/c.vgo:7:12 .*Did you mean port/u),
  ]);
  expect(problemsOf(stacks(file, "prot: 1"))).toEqual([]);
  expect(problemsOf(stacks(fileOf("{{ port }}", false), "port: [1]"))).toEqual([expect.stringContaining("is a list")]);
});

test("a source may be a template, and its mistakes are told in its own file", async () => {
  const folder = tempFolder();
  mkdirSync(join(folder, "files"));
  const read = (content: string | Buffer): StacksReadResult => {
    writeFileSync(join(folder, "files/t"), content);
    return stacks("{file: /f, source: files/t, template: true}", "", folder);
  };
  expect(await contentBy(read("\ufeffü {% if port %}{{ version }}{% endif %}"))).toBe("\ufeffü 3.10");
  expect(problemsOf(read("\n{{ prot }}"))).toEqual([expect.stringMatching(/^s\/files\/t:2:4 /u)]);
  read("{% if port %}{% endif %}");
  expect(stacks("{file: /f, source: files/t}", "", folder)).toMatchObject({
    warnings: expect.arrayContaining([expect.objectContaining({ path: "resources[0].source" })]) as unknown,
  });
  expect(problemsOf(read(Buffer.from([255])))).toEqual([expect.stringContaining("save it as UTF-8")]);
  expect(problemsOf(read(Buffer.alloc(262_145)))).toEqual([expect.stringContaining("at most 262144 bytes")]);
});
