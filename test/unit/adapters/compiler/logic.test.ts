/** Logic in fields and values, the one meaning of tests, assertions, and the warnings for crates of edition 1. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { readStacksFolder } from "../../../../src/adapters/compiler/folder.ts";
import type { Hostname } from "../../../../src/core/pattern/hostname.ts";
import { sampleFacts, type Facts } from "../../../../src/core/policy/facts.ts";
import { envoyValues } from "../../../../src/core/policy/fill.ts";
import { resourceId, type Resource } from "../../../../src/core/policy/resource.ts";
import { secrecyOf } from "../../../../src/core/policy/secrecy.ts";
import { fillCatalog } from "../../../../src/programs/agent/apply-values.ts";
import { rendered } from "../../../../src/programs/agent/resources/files/file-template.ts";
import { remarksOn, sentTo, served, type Texts } from "../../../support/stacks-texts.ts";
import { tempFolder } from "../../../support/temp-folder.ts";
import { explain } from "../../../../src/core/policy/explanation.ts";
import { leftOutOf } from "../../../../src/core/policy/conditions/left-out.ts";
import { assertionsOn, withCrateNamed } from "../../../../src/core/fleet-model/failed-assertion.ts";

const rocky = { system: "rocky", family: "redhat", release: "8.10", major: "8" };
const app = (crate: object): Texts => ({ "configcrates/app.vgo": JSON.stringify(crate, null, 1) });
const said = (texts: Texts): string => remarksOn(texts).join("\n");

function applied(texts: Texts, facts: Partial<Facts> = {}, hostname = "web1"): readonly Resource[] {
  return fillCatalog(sentTo(served(texts), hostname), envoyValues(hostname, { ...sampleFacts, ...facts }));
}

async function contents(...given: Parameters<typeof applied>): Promise<string[]> {
  const files = applied(...given).filter((one) => one.kind === "file");
  return Promise.all(files.map(async (one) => (one.template === undefined ? one : await rendered(one)).content));
}

const variables = { stage: "test", tls: "yes", list: ["a", "b c"], map: { Port: 1 }, none: [], python: "3.10" };

test.each([
  ["{{ stage == 'prod' }}", "false"],
  ["{{ list[0] }}{{ map.Port | plus: 1 }}{{ list.size }}", "a22"],
  ["{% if tls %}on{% else %}off{% endif %} {{ envoy.hostname }}", "on web1"],
  ["{% for one in list %}-{{ one | upcase }}{% endfor %}", "-A-B C"],
  ["{{ list | quote | join: ' ' }}", "'a' 'b c'"],
  ["{{ list | yaml | indent: 2 }}", '- "a"\n  - "b c"'],
  ["{{ map | combine: map | yaml }} {{ map | keys | first }} {{ map | values | sum }}", "Port: 1 Port 1"],
  ["{{ '/a/b' | dirname }} {{ '/a/b' | basename }} {{ tls | bool }}", "/a b true"],
  ["{{ list | flatten | difference: 'a' | join }}", "b c"],
  ["{{ envoy.memory_mb > 2048 | ternary: 'large', 'small' }}", "large"],
  ["{% case envoy.release %}{% when 9 %}nine{% when 8 %}eight{% endcase %}", "eight"],
  ["{% raw %}{{ job }} {% if %}{% endraw %} {{{{ a }}", "{{ job }} {% if %} {{ a }}"],
  ["{{ none | default: 'x' }}", "x"],
])("%s gives the same in a field, a value and a template", async (content, wanted) => {
  const resources = [
    { file: "/a", content },
    { file: "/b", content: "{{ x }}" },
    { file: "/c", content, template: true },
    { file: "/d", content: "{{ x }}", template: true },
  ];
  const texts = app({ variables: { ...variables, x: content }, resources });
  expect(await contents(texts, rocky)).toEqual(Array(4).fill(wanted));
});

test.each([
  ["list.size > 0", true],
  ["list.first == 'a'", true],
  ["tls == true", true],
  ["envoy.release >= '8.9'", true],
  ["envoy.release == 8", true],
  ["envoy.release > 8", false],
  ["envoy.release == 8.1", false],
  ["envoy.kernel == 6.1", true],
  ["python >= '3.9'", true],
  ["none and tls or list", true],
  ["not stage == 'prod'", true],
  ["map.missing == ''", true],
  ["map.missing < 3", false],
])("in edition 2, %s is %s in a condition, a field and a template", async (when, holds) => {
  const content = `{% if ${when} %}true{% else %}false{% endif %}`;
  const resources = [
    { file: "/a", content: "true", when },
    { file: "/a", content: "false", when: `not (${when})` },
    { file: "/b", content },
    { file: "/c", content, template: true },
  ];
  const texts = app({ variables, resources });
  expect(await contents(texts, rocky)).toEqual(Array(3).fill(String(holds)));
  expect(served(texts).levelFor("web1" as Hostname)).toBe(6);
});

test("a computed value follows the variables of each line and layer", async () => {
  const texts = {
    ...app({
      resources: [
        { file: "/a", content: "{{ loud }}", when: "prod" },
        { file: "/b", content: "{{ loud }}", mode: "{{ prod | ternary: '0600', omit }}" },
      ],
    }),
    "variables/all.vgo": `prod: "{% if stage == 'prod' %}yes{% endif %}"\nloud: "{{ stage | upcase }}"\nstage: test`,
    "envoys.vgo": '[{match: "a.{s}", crates: [app]}, {layer: s=p, variables: {stage: prod}}, {layer: s=t}]',
  };
  expect(said(texts)).toBe("");
  expect(await contents(texts, {}, "a.p")).toEqual(["PROD", "PROD"]);
  expect(applied(texts, {}, "a.t")).toMatchObject([{ content: "TEST", mode: null }]);
});

test("FA-106 a machine is sent every case of a look-up by a fact, and picks its own with its relations", () => {
  const texts = app({
    variables: {
      systems: {
        debian: { packages: ["apache2", "ssl-cert"], name: "apache2" },
        redhat: { packages: ["httpd"], name: "httpd" },
      },
      os: "{{ systems[envoy.family] }}",
    },
    resources: [
      { service: "{{ os.name }}", depends_on: ["package {{ item }}"] },
      {
        file: "/etc/{{ os.name }}/a",
        content: "x",
        notify: ["service {{ os.name }}"],
        depends_on: ["package {{ os.packages }}"],
      },
      { package: "{{ systems[envoy.family].packages }}" },
    ],
  });
  expect(said(texts)).toBe("");
  expect(applied(texts, rocky).map(resourceId)).toEqual(["package httpd", "file /etc/httpd/a", "service httpd"]);
  expect(applied(texts).at(-2)).toMatchObject({
    dependsOn: ["package apache2", "package ssl-cert"],
    notify: ["service apache2"],
  });
  expect(() => applied(texts, { family: "suse" })).toThrow("systems has no key suse");
});

test("a look-up within one entry of a map concerns only the machines that pick this entry", async () => {
  const texts = app({
    variables: {
      versions: { debian: { "12": "8.2" } },
      version: "{{ versions[envoy.system][envoy.major] }}",
      systems: { debian: { name: "php{{ version }}", port: 1 }, redhat: { name: "php", port: "2" } },
      os: "{{ systems[envoy.family] }}",
    },
    resources: [{ file: "/a", content: "{{ os.name }} {{ os.port | json }}" }],
  });
  expect(await contents(texts)).toEqual(["php8.2 1"]);
  expect(await contents(texts, rocky)).toEqual(['php "2"']);
  expect(() => applied(texts, { release: "10", major: "10" })).toThrow("versions.debian has no key 10");
  expect(() => applied(texts, { family: "suse" })).toThrow("systems has no key suse");
});

test("a default or a condition spares the machines that a map has no key for", () => {
  const texts = app({
    variables: { names: { debian: "a" }, by_release: { "8": "c", "8.10": "d" } },
    resources: [
      { package: "{{ names[envoy.family] }}", when: "envoy.family == 'debian'" },
      { package: "{{ names[envoy.family] | default: [] }}" },
      { package: "{{ by_release[envoy.release] | default: 'b' }}" },
    ],
  });
  expect(said(texts)).toBe("");
  expect(applied(texts, rocky).map(resourceId)).toEqual(["package d"]);
  expect(applied(texts).map(resourceId)).toEqual(["package a", "package b"]);
});

test("a variable that is omitted leaves its field out, and is empty in a template", async () => {
  const texts = app({
    variables: { x: "{{ y | default: omit }}" },
    resources: [{ file: "/a", owner: "{{ x }}", template: true, content: "{{ x }}" }],
  });
  expect(applied(texts)[0]).toMatchObject({ owner: null });
  expect(await contents(texts)).toMatchObject([""]);
});

test.each(["{{ 1 == 2 }}\n", "{% if 1 == 2 %} yes {% else %} no {% endif %}", "{% if 1 == 2 %}a{% endif %}\n"])(
  "the variable %j is false despite its blanks",
  (x) => expect(applied(app({ variables: { x }, resources: [{ directory: "/a", when: "x" }] }))).toEqual([]),
);

test("SC-1 what a filter makes of a secret is a secret", () => {
  const secrets = { pw: "{% if hunter2 %}" };
  const encoded = Buffer.from(`me:${secrets.pw}`).toString("base64");
  const content = "{{ pw | prepend: 'me:' | base64_encode }}";
  const texts = app({ secrets, resources: [{ file: "/a", content }] });
  const { policy } = served(texts);
  expect(said(texts)).toBe("");
  expect(applied(texts)).toMatchObject([{ content: encoded, secrets: [encoded] }]);
  expect(JSON.stringify(policy.crates[0]?.resources)).not.toContain(encoded);
  expect(secrecyOf([policy]).mask(`${encoded} ${secrets.pw}`)).toBe("(secret) (secret)");
  for (const run of [content, "{{ pw | split: '' | join }}", "{{ pw[0] }}", "{{ pw > 'a' }}", "{{ pw | size }}"])
    expect(said(app({ secrets, resources: [{ command: "c", run }] }))).toMatch(/CONFIG_INVALID.*secret/u);
});

test.each([
  ["{% if stgae %}a{% endif %}", "Did you mean stage?"],
  ["{{ envoy.famly | upcase }}", "Did you mean envoy.family?"],
  ["{{ stage | upper }}", "write upcase"],
  ["{{ lookup('env', 'PW') }}", "no functions"],
  ["{{ envoy.processors | times: 2 }}", "template: true"],
  ["{% for a in envoy.addresses %}{{ a }}{% endfor %}", "template: true"],
  ["{{ map[envoy.family] }}", "No known system has the value Port"],
  ["a {{ list | reverse }}", "cannot be printed"],
  ["{% for n in (1..70) %}{% if envoy.processors == n %}{{ n }}{% endif %}{% endfor %}", "more than 64 cases"],
])("%s is refused with a remedy", (content, remedy) => {
  expect(said(app({ variables, resources: [{ file: "/a", content }] }))).toContain(remedy);
});

test.each([1, 2])("the braces of other programs are text in edition %i", async (edition) => {
  const x = ["{{.Name}} {{ $labels.job }} %{%d}t $", "{x%}"].join("");
  const texts = app({ edition, variables: { x }, resources: [{ file: "/a", content: "{{ x }}" }] });
  expect([said(texts), ...(await contents(texts))]).toEqual(["", x]);
});

test("an assertion stops the publish for its line, and leaves no trace where it holds", () => {
  const crate = app({
    variables: { port: 80 },
    assert: [{ that: "port < 1024", message: "Port {{ port }} is too high." }],
    resources: [{ directory: "/{{ item }}", each: ["{{ port }}"] }],
  });
  const withPort = (port: number): Texts => ({
    ...crate,
    "envoys.vgo": `- {match: a, crates: [app]}\n- {match: b, crates: [app], variables: {port: ${port}}}`,
  });
  expect(remarksOn(withPort(8080))).toEqual([
    "stacks/configcrates/app.vgo:7:12 CONFIG_INVALID assert[0].that: This does not hold for b at stacks/envoys.vgo:2: Port 8080 is too high.",
  ]);
  expect(applied(withPort(81), {}, "b").map(resourceId)).toEqual(["directory /81"]);
  expect(said(withPort(81))).toBe("");
  expect(served(withPort(81)).level).toBe(5);
});

test("an assertion on facts stops the machines that break it", () => {
  const texts = app({ assert: [{ that: "envoy.system == 'debian'", message: "Not for {{ envoy.system }}." }] });
  expect(applied(texts)).toEqual([]);
  expect(served(texts).level).toBe(6);
  expect(() => applied(texts, rocky)).toThrow("Not for rocky.");
});

test.each<[object, object, RegExp]>([
  [{ x: [{ name: "a", state: "absent" }] }, { user: "{{ item.name }}", each: "{{ x }}" }, /^warning .*the key state/u],
  [
    { x: [{ name: "a", state: "absent" }] },
    { user: "{{ item.name }}", ensure: "{{ item.ensure | default: 'present' }}", each: "{{ x }}" },
    /CONFIG_INVALID .*the key state/u,
  ],
  [{ x: 1 }, { directory: "/a" }, /^warning .*variables.x: Nothing in this crate reads/u],
  [{ x: "a" }, { directory: "/a", when: "x." }, /CONFIG_INVALID .*take the dot out/u],
  [{ x: { a: 1 } }, { directory: "/a", when: "x.size > 0" }, /CONFIG_INVALID .*no key size/u],
])("%j with %j gives %s", (own, resource, remark) => {
  expect(remarksOn(app({ variables: own, resources: [resource] }))).toEqual([expect.stringMatching(remark)]);
});

test("a value that misses its crate is refused", () => {
  const texts = {
    ...app({ requires: ["web"], variables: { port: 1 } }),
    "configcrates/web.vgo": '{variables: {port: 2}, resources: [{directory: "/{{ port }}"}]}',
    "variables/all.vgo": "prot: 3",
  };
  expect(said(texts)).toMatch(/INVALID .*does not reach the crate web.*\n.*all.vgo:1.*INVALID .*Write port/u);
});

test("a source with a variable of its crate is refused, unless it is said to be no template", () => {
  const folder = tempFolder();
  for (const name of ["files", "configcrates"]) mkdirSync(join(folder, name));
  writeFileSync(join(folder, "envoys.vgo"), '- {match: "*", crates: [app]}');
  writeFileSync(join(folder, "files/a"), "{{instance}}\n{{ port }}");
  const readWith = (more: string): unknown => {
    writeFileSync(
      join(folder, "configcrates/app.vgo"),
      `{variables: {port: 1}, resources: [{file: "/{{ port }}", source: files/a${more}}]}`,
    );
    return readStacksFolder(folder);
  };
  expect(readWith("")).toHaveProperty("problems.0.message", expect.stringContaining("files/a:2 has the variable port"));
  expect(readWith(", template: false")).toHaveProperty("warnings", []);
});

test("2,000 sites and a deep map feed a template, at level 6", async () => {
  const sites = Array.from({ length: 2_000 }, (_, at) => ({ name: `${at}`.padEnd(200, "x") }));
  const content = `{% for s in sites %}{{ s.name }}{% endfor %}{{ deep${".a".repeat(20)} }}`;
  const texts = {
    ...app({ edition: 1, variables: { sites }, resources: [{ file: "/a", template: true, content, when: "sites" }] }),
    "variables/all.vgo": `deep: ${"{a: ".repeat(20)}1${"}".repeat(20)}`,
  };
  expect((await contents(texts))[0]).toHaveLength(400_001);
  expect(served(texts).levelFor("web1" as Hostname)).toBe(6);
});

test.each([
  ["{{ names | map: envoy.family | join }}", "a b"],
  ["{{ names | where: envoy.family, 'b' | size }}", "1"],
  ["{{ envoy.addresses == empty }}", "true"],
  ["{{ wipe | ternary: 'wipe', 'keep' }}", "keep"],
  ["{% assign rest = wipe | remove: 'false' %}{{ rest == '' }}", "true"],
  ["{{ port | json }}", '"80"'],
])("%s is the same at the publish as on the machine", async (content, wanted) => {
  const texts = app({
    variables: { names: [{ debian: "a", redhat: "c" }, { debian: "b" }], port: "80" },
    secrets: { wipe: "false" },
    resources: [
      { file: "/a", content },
      { file: "/b", content, template: true },
    ],
  });
  expect(await contents(texts, { addresses: "" })).toEqual([wanted, wanted]);
});

test("layers that differ only in quotes keep them", async () => {
  const texts = {
    ...app({ resources: [{ file: "/a", content: "{{ n | json }}" }] }),
    "envoys.vgo": '[{match: "{s}", crates: [app]}, {layer: s=a, variables: {n: "5"}}, {layer: s=b, variables: {n: 5}}]',
  };
  expect(await contents(texts, {}, "a")).toEqual(['"5"']);
  expect(await contents(texts, {}, "b")).toEqual(["5"]);
});

test("a key that is missing in its message does not turn an assertion round", () => {
  const assert = [{ that: "envoy.major > 8", message: "Too old for {{ names[envoy.family] }}." }];
  const texts = app({ variables: { names: { debian: "a" } }, assert, resources: [{ directory: "/a" }] });
  expect(applied(texts, { ...rocky, major: "9" })).toHaveLength(1);
  expect(() => applied(texts, rocky)).toThrow("Nothing was applied");
});

test("a look-up may stand beside a condition on a path", () => {
  const when = 'exists("/srv")';
  const texts = app({
    variables: { names: { debian: "a" } },
    resources: [{ directory: "/{{ names[envoy.family] }}", when }],
  });
  expect(said(texts)).toBe("");
  expect(applied(texts).map(resourceId)).toEqual(["directory /a"]);
  expect(applied(texts, rocky)).toMatchObject([{ run: "false", testsPaths: true }]);
});

test("logic that runs out of time is the last that is worked out", () => {
  let now = 0;
  const clock = vi.spyOn(performance, "now").mockImplementation(() => (now += 6_000));
  onTestFinished(() => clock.mockRestore());
  const resources = ["/a", "/b"].map((file) => ({ file, content: "{{ 1 | plus: 1 }}" }));
  expect(remarksOn(app({ resources }))).toEqual([expect.stringContaining("more than 5 seconds")]);
});

test("problems and explanations name a filtered secret as its author does", () => {
  const content = "{{ token | upcase }}";
  const crate = { secrets: { token: "hunter2" }, resources: [{ file: "/a", content }] };
  expect(said(app({ ...crate, assert: [{ that: "envoy.major > 8", message: content }] }))).toMatch(
    /Runs would show.*\{\{ token \}\}/u,
  );
  expect(explain(served(app(crate)), "web1" as Hostname).crates).toMatchObject([{ variables: [{ name: "token" }] }]);
});

const half = "{{ envoy.processors | divided_by: 2 }}";
const templated = (own: object, content: string): Texts =>
  app({ variables: own, resources: [{ file: "/a", template: true, content }] });

test.each<[object, string, string]>([
  [{ x: half }, "{{ x | json }} {{ x | plus: 1 }}", "1 2"],
  [{ x: "{{ y | times: n }}M", y: half, n: 3 }, "{{ x }} {{ y }}", "3M 1"],
  [{ x: "{{ envoy.hostname | split: 'e' | first }}" }, "{{ x }}", "w"],
  [{ x: "{{ own | default: y }}", y: half }, "{{ x }}", "1"],
  [{ x: "{% if y > 4 %}4{% else %}{{ y }}{% endif %}", y: half }, "{{ x | json }}", "1"],
  [{ x: "{{ envoy.hostname contains 'db' }}\n" }, "{{ x | json }}", "false"],
  [{ x: "{% for n in (1..envoy.processors) %}0{{ n }}{% endfor %}" }, "{{ x }}", "0102"],
  [{ x: `${half} {{.Name}} %{%d} {` }, "{{ x }}", "1 {{.Name}} %{%d} {"],
  [{ x: [half, "a", 2, "{{ more }}"], more: ["b"] }, "{{ x | json }}", '[1,"a",2,"b"]'],
  [{ db: { n: half, port: "1" }, "a.b": half }, "db.n\n{{ db.n }} {{ db.port | json }} {{ a.b }}", 'db.n\n1 "1" 1'],
  [{ x: "{{ by[envoy.family] | times: envoy.processors }}", by: { redhat: 1, debian: 2 } }, "{{ x }}", "4"],
])("the machine works out %j for a template", async (own, content, wanted) => {
  const texts = templated(own, content);
  expect([said(texts), ...(await contents(texts))]).toEqual(["", wanted]);
});

test("a line may replace a formula or its parts, and its secret stays one", async () => {
  const texts = {
    ...templated({ x: "{{ envoy.processors | times: n }}{{ pw }}", n: 1 }, "{{ x }}"),
    "secrets/all.vgo": "pw: hunter2",
    "envoys.vgo": "[{match: a, crates: [app], variables: {x: 7}}, {match: b, crates: [app], variables: {n: 3}}]",
  };
  expect([await contents(texts, {}, "a"), await contents(texts, {}, "b")]).toEqual([["7"], ["6hunter2"]]);
  expect(applied(texts, {}, "b")).toMatchObject([{ secrets: ["hunter2"] }]);
});

test.each<[object, string, string]>([
  [{ db: { n: half } }, "{{ db | json }}", "write db.n"],
  [{ x: `${half}{{ x }}` }, "{{ x }}", "a ring"],
  [{ x: `{% assign n = 2 %}${half}`, n: 1 }, "{{ x }}{{ n }}", "would change the variable n"],
  [{ x: `${half}\n` }, "{{ x }}{{ typo }}", "line 1, column 11"],
  [{ x: "{{ envoy.hostname | times: 2 }}" }, "{{ x }}", "in a variable that computes"],
])("%j does not pass in %s", (own, content, remedy) => {
  expect(said(templated(own, content))).toContain(remedy);
});

test("a map may have more hostnames than fit into a condition", async () => {
  const host = (at: number): string => `${"web".repeat(20)}${at}.example.com`;
  const ids = Object.fromEntries(Array.from({ length: 12 }, (_, at) => [host(at), at]));
  const texts = app({ variables: { ids }, resources: [{ file: "/a", content: "{{ ids[envoy.hostname] }}" }] });
  expect(await contents(texts, {}, host(11))).toEqual(["11"]);
  expect(() => applied(texts)).toThrow("ids has no key web1");
});

test.each([
  ["{{ none or stage }}", 3],
  ["{{ tls and 'on' | upcase }}", 3],
  ["{% assign a = map.Port or 80 %}{{ a }}", 3],
  ["{% assign a = none or stage %}{% if a %}a{% endif %}", 0],
  ["{{ tls or stage == 'prod' }} {{ none or stage | bool }} {{ 'a or b' }} {% raw %}{{ a or b }}{% endraw %}", 0],
])("%s gets %i refusals in a field, a value and a template", (content, count) => {
  const resources = [
    { file: "/a", content },
    { file: "/b", content: "{{ x }}", when: "tested" },
    { file: "/c", content, template: true },
  ];
  const remarks = said(app({ variables: { ...variables, x: content, tested: content }, resources }));
  expect(remarks.match(/app.vgo:\d+.*INVALID .*never one of their values/gmu) ?? []).toHaveLength(count);
});

test.each([
  [{ line: "\\1: files" }, /INVALID .*`backrefs: true`/u],
  [{ line: "a\\nb", backrefs: true }, /INVALID .*one `line` for each/u],
  [{ line: "a\\nb" }, /INVALID .*one `line` for each/u],
  [{ line: "\\1\\n", backrefs: false }, /^$/u],
  [{ line: "\\1\\\\n", backrefs: true }, /^$/u],
  [{ line: "PS1='\\n'" }, /^$/u],
])("the escapes of %j give %s", (fields, remark) => {
  expect(said(app({ resources: [{ ...fields, in: "/a", regexp: "^(a):" }] }))).toMatch(remark);
});

test.each([
  ["db1.{s}", "override_layers: true", '"99"'],
  ["db1.{s}", "override_layers: false", "8"],
  ["*.{s}", "", "8"],
])("beside a layer, %s with '%s' gets %s", async (match, more, wanted) => {
  const texts = {
    ...templated({}, "{{ n | json }}"),
    "envoys.vgo": `- {match: "${match}", crates: [app], variables: {n: "99"}, ${more}}\n- {layer: s=p, variables: {n: 8}}\n- {layer: s=t}`,
  };
  expect(await contents(texts, {}, "db1.p")).toEqual([wanted]);
  expect(said(texts)).toBe("");
});

test.each([
  [{ line: "\\1 (b)", in: "/a" }, /INVALID .*`backrefs: true`/u],
  [{ line: "s/(a)/\\1/", in: "/a" }, /^$/u],
  [{ file: "/a", content: "a\\nb" }, /INVALID .*double quotes/u],
  [{ file: "/a", content: "a\\nb", template: false }, /^$/u],
  [{ file: "/a", content: '["a\\"\\nb"]' }, /^$/u],
])("without a regexp, %j gives %s", (resource, remark) => {
  expect(said(app({ resources: [resource] }))).toMatch(remark);
});

test.each([
  [["db[1-3].{s}", "*.{s}"], /^\S+:1:.*INVALID .*override_layers.*$/u],
  [["db1.{s}"], /^\S+:1:.*INVALID .*s=p, at \S+envoys.vgo:2.*override_layers.*$/u],
  [["db*.{s}", "web*.{s}"], /^$/u],
  [["*.{s}", "db1.p"], /^\S+:2:.*INVALID .*envoys.vgo:1 takes this machine first.*$/u],
  [["*.{s}", "db1.{s}"], /takes this machine first/u],
  [["db1.p", "*.{s}"], /^$/u],
])("values beside the matches %j give %s", (matches, remark) => {
  const lines = matches.map((match) => `- {match: "${match}", crates: [app], variables: {n: 99}}\n`).join("");
  const layers = "- {layer: s=p, variables: {n: 8}}\n- {layer: s=t}";
  expect(said({ ...templated({}, "{{ n }}"), "envoys.vgo": lines + layers })).toMatch(remark);
});

test("a catalog alone tells the cases of other machines, and its policy tells the crate of a missing key", () => {
  const crate = (names: object, more: object[]): string =>
    JSON.stringify({
      variables: { names },
      resources: [{ package: "{{ names[envoy.family] }}" }, ...more],
    });
  const live = served({
    "configcrates/a.vgo": crate({ debian: "a", redhat: "b" }, [{ directory: "/a", when: 'envoy.family == "redhat"' }]),
    "configcrates/b.vgo": crate({ debian: "c" }, []),
    "envoys.vgo": "[{match: web1, crates: [a, b]}]",
  });
  expect(leftOutOf(sentTo(live, "web1"), () => "debian")).toMatchObject([{ id: "directory /a" }]);
  const error = "Nothing was applied: names has no key redhat, this machine's envoy.family. Add the key, or a default.";
  expect(withCrateNamed(error, assertionsOn(live, "web1" as Hostname))).toContain("applied: crate b: names");
});
