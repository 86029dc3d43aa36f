/** `each`, and variables in every field and in other variables: from a folder to what each machine gets. */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { readStacksFolder } from "../../../../src/adapters/compiler/folder.ts";
import { readStacks, type StacksReadResult } from "../../../../src/adapters/compiler/stacks.ts";
import { problemText } from "../../../../src/adapters/yaml/problem.ts";
import { Malformed, readOrThrow } from "../../../../src/core/kernel/bytes.ts";
import type { Hostname } from "../../../../src/core/pattern/hostname.ts";
import { changingMachines } from "../../../../src/core/policy/change-groups.ts";
import { addCandidate, ChangeGroups, chooseCanaries } from "../../../../src/core/policy/canaries.ts";
import { policyDifference } from "../../../../src/core/policy/difference.ts";
import { changedTexts } from "../../../../src/core/policy/changed-texts.ts";
import { decodeCatalog, decodePolicy, encodePolicy, policyLevel } from "../../../../src/core/policy/codec.ts";
import { explain } from "../../../../src/core/policy/explanation.ts";
import { filesOf } from "../../../../src/core/policy/file-source.ts";
import { atOnce } from "../../../../src/core/kernel/slices.ts";
import { irreversibleChanges } from "../../../../src/core/policy/irreversible.ts";
import { leavingOf } from "../../../../src/core/policy/leaving.ts";
import { LivePolicy } from "../../../../src/core/policy/live.ts";
import { machineChanges } from "../../../../src/core/policy/machine-changes.ts";
import type { Policy } from "../../../../src/core/policy/policy.ts";
import { kinds, resourceId, type Resource } from "../../../../src/core/policy/resource.ts";
import { secrecyOf } from "../../../../src/core/policy/secrecy.ts";
import { withoutMark } from "../../../../src/core/policy/strict-mark.ts";
import { policyFault } from "../../../../src/core/policy/validity.ts";
import { a, applyIn } from "../../../support/apply-catalog.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

const everywhere = '- {match: "*", crates: [c]}';

function read(crate: string, lines = everywhere): StacksReadResult {
  const files = [
    { path: "configcrates/c.vgo", text: crate },
    { path: "envoys.vgo", text: lines },
  ];
  return readStacks(files, "s");
}

function readFolder(files: Readonly<Record<string, string>>): StacksReadResult {
  const folder = tempFolder();
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
  return readStacksFolder(folder, "s");
}

const problemsIn = (result: StacksReadResult): string => (result.ok ? "" : result.problems.map(problemText).join("\n"));
const problemsOf = (crate: string, lines?: string): string => problemsIn(read(crate, lines));

/** The policy as another bolt has it. */
function policyIn(result: StacksReadResult): Policy {
  const policy = result.ok ? readOrThrow(decodePolicy(result.bytes)) : expect.fail(problemsIn(result));
  expect(policyFault(policy)).toBeNull();
  return policy;
}

const policyOf = (crate: string, lines?: string): Policy => policyIn(read(crate, lines));
const live = (policy: Policy): LivePolicy => new LivePolicy(policy, 1, "");

function catalogOf(policy: Policy, hostname = "web1"): readonly Resource[] {
  return readOrThrow(decodeCatalog(live(policy).catalogFor(hostname as Hostname)?.bytes ?? new Uint8Array()));
}

const idsOf = (policy: Policy, hostname?: string): string[] => catalogOf(policy, hostname).map(resourceId);

async function filesWritten(policy: Policy, ...paths: string[]): Promise<string[]> {
  const root = tempFolder();
  await applyIn(root, catalogOf(policy));
  return paths.map((path) => readFileSync(join(root, path), "utf8"));
}

const lineOf = (match: string, variables: string): string =>
  `- {match: ${match}, crates: [c], variables: {${variables}}}\n`;

test.each([
  ["a list in place", "", '{package: "{{ item }}", each: [curl, git]}', "{package: [curl, git]}"],
  ["a list variable", "tools: [curl, git]", '{package: "{{item}}", each: "{{ tools }}"}', "{package: [curl, git]}"],
  ["an empty list", "tools: []", '{package: "{{ item }}", each: "{{ tools }}"}', ""],
  ["joined lists", "tools: [git]", '{package: "{{ item }}", each: [curl, "{{ tools }}"]}', "{package: [curl, git]}"],
  [
    "a map, in its written order",
    'ports: {"443": https, "80": http}',
    '{line: "{{ item.value }} {{ item.key }}", in: /p, each: "{{ ports }}"}',
    '{line: "https 443", in: /p}, {line: "http 80", in: /p}',
  ],
  [
    "a map in place",
    "",
    '{directory: "/{{ item.key }}", mode: "{{ item.value.mode }}", each: {9: {mode: 0700}, 1: {mode: 755}}}',
    '{directory: /9, mode: "0700"}, {directory: /1, mode: "0755"}',
  ],
  [
    "optional keys",
    "users: [{name: ann, uid: 1500, groups: [adm]}, {name: bob, shell: /bin/zsh, gone: absent}], sh: /bin/sh",
    `{user: "{{ item.name }}", uid: "{{ item.uid | default(omit) }}", shell: "{{ item.shell | default: sh }}",
      ensure: "{{ item.gone | default: 'present' }}", groups: "{{ item.groups | default: [] }}", each: "{{ users }}"}`,
    "{user: ann, uid: 1500, shell: /bin/sh, groups: [adm]}, {user: bob, shell: /bin/zsh, ensure: absent, groups: []}",
  ],
  [
    "typed fields",
    "state: absent, up: yes, m: 0600, id: 7, when: '@daily', dir: /srv",
    `{package: a1, ensure: "{{ state }}"}, {service: s, running: "{{ up }}"}, {directory: "{{ dir }}/x", mode: "{{ m }}"},
     {group: g, gid: "{{ id }}"}, {cron: "job-{{ id }}", schedule: "{{ when }}", run: x}`,
    `{package: a1, ensure: absent}, {service: s, running: true}, {directory: /srv/x, mode: "0600"}, {group: g, gid: 7},
     {cron: job-7, schedule: "@daily", run: x}`,
  ],
  ["an empty variable", "v: ''", '{package: a1, version: "{{ v | default: omit }}"}', "{package: a1}"],
  [
    "keys of maps",
    "db: {port: 5432, Max-Conn: 9}",
    '{file: /f, content: "{{ db.port }} {{ db.Max-Conn }}"}',
    '{file: /f, content: "5432 9"}',
  ],
  [
    "a map as env",
    "e: {A: 1, B: '{{ b }}'}, b: x",
    '{command: c, run: r, env: "{{ e }}"}',
    "{command: c, run: r, env: {A: 1, B: x}}",
  ],
  [
    "variables in variables",
    'app: shop, dir: "/srv/{{ app }}", log: "{{ dir }}/{{ envoy.hostname }}.log", all: "{{ some }}", some: ["{{ app }}"]',
    '{file: "{{ log }}", content: "{{ dir }}"}, {user: u, groups: "{{ all }}"}',
    '{file: "/srv/shop/{{ envoy.hostname }}.log", content: /srv/shop}, {user: u, groups: [shop]}',
  ],
  [
    "braces in a value",
    "f: ['{{.Name}}']",
    '{file: /f, content: "{{ item }}", each: "{{ f }}"}',
    '{file: /f, content: "{{{{.Name}}"}',
  ],
  [
    "relations of and to each",
    "",
    `{service: s, depends_on: ["package {{item}}"]}, {package: "{{ item }}", each: [a1, b1], notify: ["service {{ item }}"]},
     {service: "{{ item }}", each: [a1, b1], depends_on: ["package a1"]}`,
    `{service: s, depends_on: [package a1, package b1]}, {package: a1, notify: [service a1], together: true},
     {package: b1, notify: [service b1], together: true},
     {service: a1, depends_on: [package a1]}, {service: b1, depends_on: [package a1]}`,
  ],
])("EX-101 %s: a machine gets what it would get if all were written out", (_, variables, resources, writtenOut) => {
  const policy = policyOf(`variables: {${variables}}\nresources: [${resources}]`);
  expect(catalogOf(policy)).toEqual(catalogOf(policyOf(`resources: [${writtenOut}]`)));
  expect(policyLevel(policy)).toBe(5);
});

test("EX-101 every field of every kind takes a variable", () => {
  for (const { name, fields } of kinds) {
    for (const { key, form } of fields.values()) {
      if (form === null || key === "when") continue;
      const problems = problemsOf(
        `resources: [{${key === name ? "" : `${name}: "{{ v }}", `}${key}: "{{ v }}", each: []}]`,
      );
      expect(problems.split("\n").filter((one) => one.includes(`.${key}:`))).toEqual([]);
    }
  }
});

test("EX-102 a policy that uses none of it is not expanded, and an agent needs no newer level for one that does", () => {
  const crate =
    'variables: {a: 1, l: [1], idle: "{{ idle }}"}\nresources: [{file: "/{{a}}", template: true, content: "{{ l | size }}"}]';
  expect(policyOf(crate).crates[0]?.expansion).toBeUndefined();
  expect(live(policyOf('resources: [{service: "{{ item }}", each: [ssh]}]')).levelFor("web1" as Hostname)).toBe(1);
});

test.each([
  [
    '{file: /f, content: "", mode: "{{ v }}"}',
    "v: 999",
    /c.vgo:2:43 .*mode: A mode has.* comes from s\/envoys.vgo:1:45\. Value: "999"/u,
  ],
  ['{user: u, uid: "{{ v }}"}', "v: many", /uid: This must be a number\. The value comes from s\/envoys.vgo:1:45/u],
  ['{package: a1, ensure: "{{ v }}"}', "v: absnt", /envoys.vgo:1:45\. Did you mean absent/u],
  ['{user: u, groups: "{{ v }}"}', 'v: [a, "b:c"]', /groups\[1\]: Owner and group .* comes from s\/envoys.vgo:1:49/u],
  ['{user: u, groups: "{{ v }}"}', "v: adm", /groups: This must be a list\. The value comes from s\/envoys.vgo:1:45/u],
  [
    '{user: "{{ item.nme }}", each: "{{ v }}"}',
    "v: [{name: a}]",
    /map at s\/envoys.vgo:1:46 has no key nme.*Did you mean item.name/u,
  ],
  [
    '{user: "{{ item }}", each: "{{ v }}"}',
    "v: ann",
    /each: This needs a list or a map, and the value at s\/envoys.vgo:1:45/u,
  ],
  ['{user: "{{ item }}", each: v}', "v: [a]", /each: .*a variable in quotes/u],
  [
    '{user: "{{ item }}", each: "{{ w }}"}',
    "v: [a]",
    /no value, neither in the crate nor in the line at s\/envoys.vgo:1:3.*Did you mean v/u,
  ],
  ['{user: "{{ v }}"}', "v: [a]", /A text belongs here, and the value at s\/envoys.vgo:1:45 is a list/u],
  ['{user: "{{ item }}"}', "v: a", /Only a resource with `each` has an item/u],
  ['{user: "{{ item }}", each: [], shel: x}', "v: a", /shel: This key is not known here\. Did you mean shell/u],
  [
    '{file: /f, content: "{{ item }}", each: "{{ v }}"}',
    "v: [a, b]",
    /differ in `content`.* for the item at s\/envoys.vgo:1:49/u,
  ],
  [
    '{user: "{{ v }}"}',
    'v: "{{ w }}", w: "a{{ x }}", x: "{{ v }}"',
    /use each other: v -> w -> x -> v, at s\/envoys.vgo:1:45/u,
  ],
  [
    '{file: /f, source: "files/{{ v }}"}',
    'v: "{{ envoy.hostname }}"',
    /only the machine knows.*`when`.*envoy.hostname/u,
  ],
  ['{user: "{{ item }}", each: "{{ envoy.addresses }}"}', "v: a", /each: .*only the machine knows/u],
  ['{service: s, running: "{{ envoy.reboot_due }}"}', "v: a", /running: .*only the machine knows/u],
  ['{file: /f, source: "files/{{ v }}"}', "v: ../envoys.vgo", /A source lies below files/u],
  ['{user: u, uid: "{{ v }}", depends_on: [5, "{{ v }}"]}', "v: 1", /c.vgo:2:52 must be a text/u],
  ['{user: u, uid: "{{ v }}", groups: [null, "{{ v }}"]}', "v: 1", /c.vgo:2:48 is missing/u],
  ['{command: c, run: r, each: [a], env: {A: null, B: "{{ v }}"}}', "v: 1", /c.vgo:2:54 is missing/u],
  ["{package: [2048]}", "v: 1", /c.vgo:2:24 must be a text/u],
  ["{user: {{ v }}}", "v: a", /^s\/configcrates\/c.vgo:2:20 .* put this whole value in quotes[^\n]*$/u],
])("EX-103 %s with %s is refused with its places", (resource, variables, said) => {
  expect(problemsOf(`variables: {v: ""}\nresources: [${resource}]`, lineOf("web1", variables))).toMatch(said);
});

test.each(["{{ v }}", "{{v}}/x", "{{ v | default: 1 }}"])(
  "EX-103 %s without quotes gets one refusal that says so",
  (value) => {
    expect(problemsOf(`resources:\n  - directory: ${value}\n    mode: "0644"\n`)).toMatch(
      /^\S+:2:16 [^\n]* in quotes[^\n]*$/u,
    );
  },
);

test("EX-101 a template has its item, and variables that use others, with their quotes", async () => {
  const crate = `
variables:
  who: 'a "b" \\'
  title: "by {{ who }}"
  sites: [{name: x, id: "1", by: "{{ who }}"}, {name: y, id: 2}]
resources:
  - {file: "/{{ item.name }}", template: true, content: "{{ item | json }} {{ title }}", each: "{{ sites }}"}
  - {file: /all, template: true, content: "{% for item in sites %}{{ item.by | default: 0 }}{% endfor %}"}`;
  expect(await filesWritten(policyOf(crate), "x", "y", "all")).toEqual([
    '{"name":"x","id":"1","by":"a \\"b\\" \\\\"} by a "b" \\',
    '{"name":"y","id":2} by a "b" \\',
    'a "b" \\0',
  ]);
  expect(problemsOf(crate.replace("item | json", "item.by"))).toMatch(/cannot be rendered: item.by has no value/u);
});

test("EX-101 a condition tests items and variables that use others, and spares what it leaves out a sound value", () => {
  const crate = `
variables: {tls: no, cert: "", role: web, label: "{{ role }}-1", users: [{name: ann, uid: 1}, {name: bob}, {name: eve, uid: x, off: yes}]}
resources:
  - {user: "{{ item.name }}", uid: "{{ item.uid }}", when: item.uid and not item.off, each: "{{ users }}"}
  - {file: /tls, source: "files/{{ cert }}", when: tls}
  - {package: "{{ item }}", each: "{{ unset }}", when: tls}
  - {service: s, depends_on: [file /tls, user bob], when: label == "web-1"}`;
  const policy = policyOf(crate, lineOf("db1", "role: db") + everywhere);
  expect(idsOf(policy)).toEqual(["user ann", "service s"]);
  expect(idsOf(policy, "db1")).toEqual(["user ann"]);
  expect(
    live(policy)
      .leftOutFor("web1" as Hostname)
      .map(({ id }) => id),
  ).toEqual(["user bob", "user eve", "file /tls"]);
  expect(problemsOf(crate, lineOf("db1", "tls: yes") + everywhere)).toMatch(
    /source: A source lies below.*\n.*each: This variable has no value/u,
  );
});

test("EX-104 a secret stays secret in other variables and in items", async () => {
  const crateWith = (resources: string, secret = "XYZZY-1"): string => `
secrets: {pw: '${secret}"'}
variables: {url: "db://u:{{ pw }}@h", dbs: [{name: a, pass: "{{ pw }}"}], none: []}
resources: [${resources}]`;
  const resources = `{file: /u, content: "{{ url }}"}, {file: "/{{ item.name }}", template: true, content: "{{ item.pass }}", each: "{{ dbs }}"}`;
  const policy = policyOf(crateWith(resources));
  expect(await filesWritten(policy, "u", "a")).toEqual(['db://u:XYZZY-1"@h', 'XYZZY-1"']);
  expect(withoutMark(catalogOf(policy)).map((one) => "secrets" in one && one.secrets)).toEqual([
    ['XYZZY-1"'],
    ['XYZZY-1"'],
  ]);
  const idle = policyOf(crateWith('{file: /u, content: "{{ url }}", each: "{{ none }}"}', "XYZZY-2"));
  const shown = [policy, idle].map((one) => [
    explain(live(one), "web1" as Hostname),
    changedTexts(null, one),
    machineChanges(null, one, "web1" as Hostname, secrecyOf([one])),
  ]);
  expect(JSON.stringify(shown)).not.toContain("XYZZY");
  for (const open of [
    '{command: c, run: "{{ url }}"}',
    '{user: "{{ item.pass }}", each: "{{ dbs }}"}',
    '{user: u, uid: "{{ pw }}"}',
  ]) {
    expect(problemsOf(crateWith(open))).toMatch(/would show this secret/u);
    expect(problemsOf(crateWith(open))).not.toContain("XYZZY");
  }
});

test("EX-104 an item that stands in the place of a private key is hidden", () => {
  const key = `${"XYZZY".repeat(8)}abc=`;
  const crate = `variables: {nets: [{name: wg0, key: "${key}"}]}
resources: [{file: "/{{ item.name }}", mode: "0600", content: "PrivateKey = {{ item.key }}", each: "{{ nets }}"}]`;
  const policy = policyOf(crate);
  expect(JSON.stringify([explain(live(policy), "web1" as Hostname), changedTexts(null, policy)])).not.toContain(
    "XYZZY",
  );
});

test("EX-105 values that double are refused quickly, as texts and as lists", () => {
  for (const twice of [
    (name: string) => `"{{ ${name} }}{{ ${name} }}"`,
    (name: string) => `["{{ ${name} }}", {k: "{{ ${name} }}"}]`,
  ]) {
    const variables = Array.from({ length: 60 }, (_, at) => `v${at + 1}: ${twice(`v${at}`)}`);
    const crate = `variables: {v0: x, ${variables.join(", ")}}\nresources: [{file: /f, template: true, content: "{{ v60 }}"}]`;
    expect(problemsOf(crate)).toMatch(
      /The value of v\d+ at s\/configcrates\/c.vgo:1:\d+ grows to more than (?:262144|1048576) characters/u,
    );
  }
});

test("EX-105 too many resources and characters are refused at their entry", () => {
  const numbers = (count: number): string => Array.from({ length: count }, (_, at) => at).join();
  const many = `variables: {l: [${numbers(7_000)}]}\nresources: [{directory: "/{{ item }}", each: ["{{ l }}", "{{ l }}", "{{ l }}"]}]`;
  expect(problemsOf(many)).toMatch(/c.vgo:2:46 .*each: This makes 21000 resources/u);
  const large = `resources: [{file: "/{{ item }}", content: ${"x".repeat(200_000)}, each: [${numbers(400)}]}]`;
  expect(problemsOf(large)).toMatch(/each: With this resource, .* more than 67108864 characters/u);
});

test("EX-106 each machine gets its own file, and may fetch no other", () => {
  const hosts = Array.from({ length: 1_200 }, (_, at) => `h${at}`);
  const files = {
    "configcrates/c.vgo": 'resources: [{package: git}, {file: /f, source: "files/{{ host }}.conf"}, {package: curl}]',
    "envoys.vgo": hosts.map((host) => lineOf(host, `host: ${host}`)).join(""),
    ...Object.fromEntries(hosts.map((host) => [`files/${host}.conf`, host])),
  };
  const policy = policyIn(readFolder(files));
  expect(policy.crates.map(({ name }) => name)).toEqual(["c"]);
  expect(policy.crates[0]?.resources.length).toBe(1_202);
  expect(catalogOf(policy, "h7")).toMatchObject([
    { name: "git" },
    { source: { path: "files/h7.conf" } },
    { name: "curl" },
  ]);
  const given = filesOf(policy).filter(({ digest }) => live(policy).givesFile("h7" as Hostname, digest));
  expect(given.map(({ path }) => path)).toEqual(["files/h7.conf"]);
  const lacking = readFolder({
    "configcrates/c.vgo": files["configcrates/c.vgo"],
    "envoys.vgo": lineOf("h1", "host: h1"),
  });
  expect(problemsIn(lacking)).toMatch(
    /source: There is no such file in stacks\/\. The value comes from s\/envoys.vgo:1:46/u,
  );
});

test("EX-106 a change of one line's list is told for that line, under the crate's own name", () => {
  const crate =
    'variables: {users: [ann]}\nsecrets: {pw: XYZZY}\nresources: [{user: "{{ item }}", each: "{{ users }}"}]';
  const withUsers = (users: string): Policy =>
    policyOf(crate, lineOf("web1", `users: [${users}]`) + lineOf("web2", "users: [bob]") + everywhere);
  const before = withUsers("bob, eve");
  const after = withUsers("bob, joe");
  const hostnames = ["web1", "web2", "web3"] as Hostname[];
  expect(changedTexts(before, after).map(({ what, name }) => `${what} ${name}`)).toEqual([
    "changed web1",
    "changed c",
    "added c: user joe (for web1)",
    "removed c: user eve (for web1)",
  ]);
  expect(changingMachines([{ policy: before, hostnames }], after).groups).toMatchObject([
    { hostnames: ["web1"], changes: ['users: ["bob","joe"]', "added user joe", "removed user eve"] },
  ]);
  const { stays } = leavingOf(live(before), after, new Map(hostnames.map((one) => [one, true])));
  expect(stays.machines).toBe(1);
  expect(stays.resources.map(({ resource }) => resource)).toEqual(["user eve"]);
  expect(atOnce(irreversibleChanges(before, after))).toEqual(["c: user joe (for web1)"]);
  expect(explain(live(after), "web1" as Hostname).crates).toMatchObject([
    { name: "c", resources: 2, variables: [{ name: "pw" }, { name: "users", value: '["bob","joe"]', from: "line" }] },
  ]);
  expect(idsOf(after, "web3")).toEqual(["user ann"]);
});

test("EX-106 a selection that another bolt has changed shows in the diff, or is refused", () => {
  const policy = policyOf(
    'variables: {u: [ann]}\nresources: [{user: "{{ item }}", each: "{{ u }}"}]',
    lineOf("web1", "u: [bob]") + everywhere,
  );
  const forged = (match: string, adds: number[]): Policy => ({
    ...policy,
    crates: policy.crates.map((crate) => ({
      ...crate,
      expansion: {
        variables: ["u"],
        secrets: [],
        usual: 1,
        selections: [{ matches: [match], edits: [{ at: 0, removes: 1, adds }] }],
      },
    })),
  });
  expect(changedTexts(policy, forged("web1", [1]))).toEqual([]);
  expect(
    changedTexts(policy, forged("*", [1]))
      .map(({ after }) => after)
      .join(),
  ).toContain("for: *");
  expect(decodePolicy(encodePolicy(forged("web1", [2])))).toBeInstanceOf(Malformed);
});

test("EX-106 lines share work and resources, yet each gets and is refused what it would be alone", async () => {
  const crate = `
variables: {a: x, b: "{{ a }}1", m: 644, l: [p], db: {port: 1}, tag: t}
resources:
  - {directory: "/d/{{ b }}", mode: "{{ m }}"}
  - {file: "/d/{{ item }}", content: "{{ a }} {{ db.port }}", each: "{{ l }}"}
  - {file: /d/q, content: "{{ tag }} 1"}
  - {file: "/t/{{ item }}", template: true, content: "{{ b }}{{ item }}", each: ["{{ a }}", z]}
  - {command: c, run: "{{ tag }}", depends_on: ["file /d/{{ item }}", "file /d/p"]}`;
  const values = fc.record(
    {
      a: fc.constantFrom("x", "t", "y", "{{ tag }}"),
      b: fc.constantFrom("b", "{{ tag }}{{ m }}", "q"),
      m: fc.constantFrom("600", "644", "60{{ db.port }}"),
      l: fc.constantFrom(["p"], ["p", "q"], ["r", "p"], ["p", "{{ b }}"], ["p", "r"], []),
      db: fc.constantFrom({ port: "2" }, { port: "{{ tag }}" }),
      "db.port": fc.constant("3"),
      tag: fc.constantFrom("t", "4"),
    },
    { requiredKeys: [] },
  );
  await fc.assert(
    fc.property(fc.array(values, { minLength: 2, maxLength: 5 }), (all) => {
      const lines = all.map((variables, at) => `- ${JSON.stringify({ match: `h${at}`, crates: ["c"], variables })}\n`);
      const alone = lines.map((line) => read(crate, line));
      const sound = lines.filter((_, at) => alone[at]?.ok === true);
      for (const line of lines.filter((one) => !sound.includes(one)))
        expect(read(crate, sound.join("") + line).ok).toBe(false);
      const together = sound.length === 0 ? null : policyOf(crate, sound.join(""));
      for (const [at, one] of alone.entries())
        if (one.ok && together !== null) expect(catalogOf(together, `h${at}`)).toEqual(catalogOf(one.policy, `h${at}`));
    }),
    { numRuns: 40 },
  );
});

const times = (count: number, one: (at: number) => string): string[] =>
  Array.from({ length: count }, (_, at) => one(at));

test.each(["s.vm.swappiness == 10", "own.vm.swappiness == 10", "tls and tls.port == 443", "tls.port == 443 and tls"])(
  "EX-101 a condition reads a name with dots as a field does: %s",
  (when) => {
    const variables = 's: {vm.swappiness: 10}, own: "{{ s }}", tls: yes, tls.port: 443';
    expect(idsOf(policyOf(`variables: {${variables}}\nresources: [{user: u, when: ${when}}]`))).toEqual(["user u"]);
  },
);

test.each([
  '{command: c, run: r, only_if: "{{ s.lacking | default: unset }}", when: not s.a.b}',
  '{command: c, run: r, only_if: "{{ s.lacking | default: unset }}", when: not l.00}',
  '{file: /f, owner: "{{ item.owner }}", template: true, content: "{{ item | json }}", each: [{}], when: item.owner}',
])("EX-101 what is left out with a missing value is neither refused nor sent: %s", (resource) => {
  expect(idsOf(policyOf(`variables: {s: {a.b: yes}, l: [yes]}\nresources: [${resource}]`))).toEqual([]);
});

const sum = "a".repeat(64);

test.each([
  ['{archive: /a, url: "https://example.com/a", sha256: "{{ v }}"}', sum, "abc"],
  [`{file: /a, url: "{{ v }}", sha256: ${sum}}`, "https://example.com/a", "example.com/a"],
  ['{sysctl: vm.swappiness, value: "{{ v }}"}', "1", ""],
])("EX-103 %s is checked with the value of every line", (resource, good, bad) => {
  const lines = lineOf("web1", `v: "${good}"`) + lineOf("web2", `v: "${bad}"`);
  expect(problemsOf(`resources: [${resource}]`, lines)).toContain("With the values of its variables");
});

test("EX-104 the refusal of a URL does not show its secret", () => {
  const crate = `secrets: {pw: 'XYZZY" XYZZY'}\nresources: [{archive: /a, url: "https://u:{{ pw }}@example.com/a", sha256: ${sum}}]`;
  expect(problemsOf(crate)).toMatch(/is no URL.*u:\{\{ pw \}\}@/u);
});

test.each([
  'template: true, content: "PrivateKey = {{ item.key }}"',
  "template: true, source: files/wg.conf",
  'content: "PrivateKey = {{ item.key }}", when: item.key',
])("EX-104 diffs hide an item that is a private key with %s", (fields) => {
  const crate = `variables: {nets: [{key: "${"XYZZY".repeat(8)}abc="}]}\nresources: [{file: /wg, ${fields}, each: "{{ nets }}"}]`;
  const policy = policyIn(
    readFolder({
      "configcrates/c.vgo": crate,
      "envoys.vgo": everywhere,
      "files/wg.conf": "PrivateKey = {{ item.key }}",
    }),
  );
  const secrecy = secrecyOf([policy]);
  const ofMachine = machineChanges(null, policy, "web1" as Hostname, secrecy).texts.map(({ after }) =>
    secrecy.mask(after),
  );
  expect(JSON.stringify([changedTexts(null, policy), ofMachine])).not.toContain("XYZZY");
});

test.each(['template: true, content: "{{ item.port }}"', "content: x, when: item.port > 100"])(
  "EX-106 a diff shows the edited item of a file with %s",
  (fields) => {
    const withPort = (port: number): Policy => policyOf(`resources: [{file: /f, ${fields}, each: [{port: ${port}}]}]`);
    expect(changedTexts(withPort(80), withPort(443)).at(-1)?.after).toContain("443");
  },
);

test("EX-105 a long chain of variables is refused, from whichever end it is used", () => {
  const variables = times(250, (at) => `v${at + 1}: [[[[[["{{ v${at} }}"]]]]]]`);
  for (const each of [['"{{ v250 }}"'], times(250, (at) => `"{{ v${at} }}"`)]) {
    const crate = `variables: {v0: x, ${variables.join()}}\nresources: [{user: u, each: [${each.join()}]}]`;
    expect(problemsOf(crate)).toMatch(/each: More than 64 variables use each other.* at s\/configcrates\/c.vgo:1:/u);
  }
});

test("EX-105 lists that multiply, and a name of very many steps, are refused before they fill the memory", () => {
  const lists = `a: [${times(10_000, () => "x").join()}], b: [${times(8_000, () => '"{{a}}"').join()}]`;
  expect(problemsOf(`variables: {${lists}}\nresources: [{user: u, each: "{{ b }}"}]`)).toMatch(
    /The value of b at .* grows/u,
  );
  expect(problemsOf(`resources: [{user: u, each: "{{ ${"a.".repeat(100_000)}a }}"}]`)).toContain("has no value");
});

test("EX-105 a large value counts for each line that has a part in it, and else once", () => {
  const lines = times(400, (at) => lineOf(`h${at}`, `n: ${at}`)).join("");
  const crate = (name: string): string => `
variables: {m: 1, a: "{{ ${name} }}${"x".repeat(4_000)}", b: {small: u, large: "${"{{ a }}".repeat(60)}"}}
resources: [{user: "{{ b.small }}", uid: "{{ n }}"}]`;
  expect(problemsOf(crate("m"), lines)).toBe("");
  expect(problemsOf(crate("n"), lines)).toMatch(/c.vgo:3:13 .*more than 67108864 characters/u);
});

test("EX-105 many lines that each replace a long list are refused", () => {
  const crate = `variables: {l: [${times(5_000, String).join()}]}\nresources: [{directory: "/{{ item }}", each: "{{ l }}"}]`;
  const lines = times(801, (at) => lineOf(`h${at}`, `l: [h${at}]`)).join("");
  expect(problemsOf(crate, lines + everywhere)).toMatch(/each: .*more than 4000000 differences/u);
});

test("EX-105 thousands of items may make one resource, and a contradiction among them is found", () => {
  const crate = `resources: [{directory: /d, mode: "{{ item }}", each: [${"755,".repeat(5_000)}700]}]`;
  expect(problemsOf(crate)).toMatch(/^[^\n]*differ in `mode`[^\n]*$/u);
});

test("EX-106 a bolt compares a crate of 150,000 resources", () => {
  const folder = a("directory");
  const resources = times(150_000, (at) => `/${at}`).map((path) => ({ ...folder, path }));
  const policy = { lines: [], sources: [], crates: [{ name: "c", variables: [], resources }] };
  expect(policyDifference(null, policy).more).toBe(149_801);
});

test("EX-106 each new list, and what is new under a condition, gets a canary that has it", () => {
  const version = (motd: string, site: string, tool: string): Policy =>
    policyOf(
      `variables: {tls: no, tools: []}\nresources: [{file: /motd, content: ${motd}}, {file: /site, content: ${site}, when: tls},
       {package: ["{{ tools }}"]}]`,
      lineOf("b", "tls: yes") + lineOf("c", `tools: [${tool}1]`) + lineOf("d", `tools: [${tool}2]`) + everywhere,
    );
  const canariesOf = (before: Policy | null, after: Policy): string[] => {
    const all = new ChangeGroups(before && live(before), live(after));
    for (const [rank, hostname] of (["a", "b", "c", "d"] as Hostname[]).entries()) {
      const group = all.groupOf(hostname);
      if (group !== null) addCandidate(group, { hostname, rank }, 1);
    }
    return atOnce(chooseCanaries(all.groups, 1, 1_000)).chosen.map(({ hostname }) => hostname);
  };
  const first = version("x", "x", "x");
  expect(canariesOf(null, first)).toEqual(["a", "b"]);
  expect(canariesOf(first, version("y", "x", "x"))).toEqual(["a"]);
  expect(canariesOf(first, version("y", "y", "x"))).toEqual(["a", "b"]);
  expect(canariesOf(first, version("x", "x", "y"))).toEqual(["c", "d"]);
});

test("a condition on a key that no item has is refused as a typo, or else gets a warning", () => {
  const warningsOf = (key: string): string[] => {
    const crate = `resources: [{user: "{{ item.name }}", each: "{{ team }}", when: item.${key}}]`;
    const result = read(crate, lineOf("a", "team: [{name: a}]") + lineOf("b", "team: [{name: b, admin: no}]"));
    return (result.ok ? result.warnings : result.problems).map(problemText);
  };
  expect(warningsOf("admin")).toEqual([]);
  expect(warningsOf("amdin")).toEqual([expect.stringContaining("The crate reads amdin")]);
  expect(warningsOf("locked")).toEqual([
    expect.stringContaining("Nothing reads the key admin"),
    expect.stringMatching(/c.vgo:1:\d+ .*No item has this key.*item\.locked/su),
  ]);
});

test.each([
  '{file: /f, content: "{{ v }}"}',
  '{file: /f, template: true, content: "{{ v }}"}',
  "{user: u, when: v > 1}",
  '{user: "{{ item }}", each: "{{ v }}"}',
  '{user: u, uid: "{{ v }}"}, {group: g, depends_on: [user u]}',
  '{user: u, shell: "{{ v.shell }}", when: v.shell}',
  '{user: "{{ w | default: v }}"}',
])("a crate needs its values only once a line has it: %s", (resources) => {
  const crate = `resources: [${resources}]`;
  expect(policyFault(policyOf(crate, '- {match: "*", crates: []}'))).toBeNull();
  expect(problemsOf(crate)).toMatch(/has no value|No variable has/u);
});

const longList = `l: [${times(5_000, String).join()}]`;
const numbered = (count: number): string => times(count, (at) => lineOf(`h${at}`, `n: ${at + 1}`)).join("");

// Only a publish that makes these resources finds their wrong `uid`.
test.each([
  ["250000 resources", '{user: "u{{ item }}", uid: "x{{ n }}", each: "{{ l }}"}', numbered(51)],
  ["at most 20000", times(5, () => '{user: u, uid: "x{{ item }}", each: "{{ l }}"}').join(), everywhere],
  ["4000000 steps", `{user: u, uid: "x${"{{ item }}".repeat(801)}", each: "{{ l }}"}`, everywhere],
])("EX-105 the limit of %s is found by counting, before the resources are made", (words, resources, lines) => {
  const told = problemsOf(`variables: {${longList}}\nresources: [${resources}]`, lines);
  expect(told.split("\n").slice(0, 2)).toEqual([expect.stringContaining(words)]);
});

test("EX-105 a value of many parts counts them for each line that has a part in it", () => {
  const crate = `variables: {a: {s: u, l: ["{{ n }}"${",x".repeat(15_000)}]}}\nresources: [{user: "{{ a.s }}", uid: "{{ n }}"}]`;
  expect(problemsOf(crate, numbered(300))).toContain("4000000 steps");
});

test("EX-105 one mistake that thousands of items repeat ends their entry", () => {
  const items = `${"{},".repeat(1_000)}{shell: wrong}`;
  const crate = `variables: {n: x}\nresources: [{user: u, uid: "{{ n }}", shell: "{{ item.shell | default: omit }}", each: [${items}]}]`;
  expect(problemsOf(crate).split("\n")).toEqual([expect.stringContaining("uid")]);
});

test("a diff names the fields of a resource as its author wrote them", () => {
  const policy = policyOf('resources: [{file: /f, content: "{{ envoy.kernel }}", check: nginx -t}]');
  expect(changedTexts(null, policy).at(-1)?.after?.match(/^\w+/gmu)).toEqual(["check", "content", "ensure"]);
  const command = policyOf("resources: [{command: c, run: date, creates: /f, timeout: 7}]");
  expect(changedTexts(null, command).at(-1)?.after).toMatch(/^timeout: 7$/mu);
});
