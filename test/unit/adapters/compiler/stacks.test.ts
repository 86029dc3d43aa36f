/** stacks/: what people write, the policy it makes, and everything that can be wrong with it. */
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { lineKey } from "../../../../src/adapters/compiler/check.ts";
import { readStacksFolder } from "../../../../src/adapters/compiler/folder.ts";
import { crateJsonSchema, envoysJsonSchema } from "../../../../src/adapters/compiler/schema.ts";
import { readStacks } from "../../../../src/adapters/compiler/stacks.ts";
import type { Hostname } from "../../../../src/core/pattern/hostname.ts";
import { decodeCatalog, decodePolicy } from "../../../../src/core/policy/codec.ts";
import type { PolicyLine } from "../../../../src/core/policy/policy.ts";
import { LivePolicy } from "../../../../src/core/policy/live.ts";
import { policyFault } from "../../../../src/core/policy/validity.ts";
import { problemText } from "../../../../src/adapters/yaml/problem.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

type Files = Readonly<Record<string, string>>;

const filesOf = (files: Files): { path: string; text: string }[] =>
  Object.entries(files).map(([path, text]) => ({
    path: path === "envoys" ? "envoys.vgo" : `configcrates/${path}.vgo`,
    text,
  }));

/** Every problem on a line of its own. */
function problemsOf(files: Files): string[] {
  const read = readStacks(filesOf(files), "stacks");
  return read.ok ? [] : read.problems.map(problemText);
}

const every = `
variables:
  greeting: hello
  port: 80
resources:
  - file: /etc/motd
    content: "{{ greeting }} on {{ envoy.hostname }}, port {{ port }}\\n"
    mode: "644"
    notify: [command reload]
  - directory: /srv/www
    owner: www-data
  - symlink: /srv/current
    target: /srv/www
    depends_on: [directory /srv/www]
  - line: "PermitRootLogin no"
    in: /etc/ssh/sshd_config
    replaces: PermitRootLogin
  - command: reload
    run: systemctl reload web
    refresh_only: true
  - package: nginx
    version: "1.22"
    may_remove: [apache2]
  - service: nginx
    running: true
    depends_on: [package nginx]
  - cron: rotate
    schedule: "*/5 2 * * mon-fri"
    run: /usr/bin/rotate
  - file: /etc/old
    ensure: absent
`;

test("a crate says every kind of resource, and what is left out has its default", () => {
  const read = readStacks(filesOf({ envoys: '- match: "*"\n  crates: [every]\n', every }), "stacks");
  if (!read.ok) throw new Error(read.problems.map(problemText).join("\n"));
  expect(decodePolicy(read.bytes)).toEqual(read.policy);
  expect(policyFault(read.policy)).toBeNull();
  const catalog = new LivePolicy(read.policy, 1, "").catalogFor("web1.example.com" as Hostname);
  const resources = catalog === null ? [] : decodeCatalog(catalog.bytes);
  expect(resources).toHaveLength(9);
  expect(resources).toContainEqual({
    kind: "file",
    path: "/etc/motd",
    ensure: "present",
    mode: "0644",
    owner: null,
    group: null,
    content: "hello on {{ envoy.hostname }}, port 80\n",
    dependsOn: [],
    notify: ["command reload"],
  });
  expect(resources).toContainEqual({
    kind: "package",
    name: "nginx",
    ensure: "present",
    version: "1.22",
    mayRemove: ["apache2"],
    dependsOn: [],
    notify: [],
  });
  expect(resources).toContainEqual({
    kind: "command",
    name: "reload",
    run: "systemctl reload web",
    unless: null,
    onlyIf: null,
    creates: null,
    cwd: null,
    timeoutS: 300,
    refreshOnly: true,
    dependsOn: [],
    notify: [],
  });
  expect(resources).toContainEqual({
    kind: "cron",
    name: "rotate",
    ensure: "present",
    schedule: "*/5 2 * * mon-fri",
    user: "root",
    command: "/usr/bin/rotate",
    dependsOn: [],
    notify: [],
  });
  for (const [file, schema] of [
    ["configcrate", crateJsonSchema()],
    ["envoys", envoysJsonSchema()],
  ] as const) {
    const committed = readFileSync(new URL(`../../../../docs/schemas/${file}.schema.json`, import.meta.url), "utf8");
    expect(JSON.parse(committed)).toEqual(schema);
  }
});

test("what is wrong with a resource is told at its key, with what was meant", () => {
  const crate = [
    "resources:",
    "  - file: etc/motd",
    '    content: ""',
    "  - file: /etc/x",
    "  - file: /etc/y",
    "    content: y",
    "    mode: 0644",
    "  - comand: x",
    "    run: x",
    "  - service: x",
    "    runing: true",
    "  - cron: daily",
    "    schedule: every day",
    "    run: x",
  ];
  const told = problemsOf({ envoys: "[]", web: crate.join("\n") });
  expect(told.map((text) => text.replace(/ CONFIG_INVALID/u, ""))).toEqual([
    expect.stringContaining("web.vgo:2:11 resources[0].file: A path begins with a /"),
    expect.stringContaining("web.vgo:4:11 resources[1].file: This file needs `content`, `source` or `url`."),
    expect.stringContaining("web.vgo:7:11 resources[2].mode: This must be a text, in quotes, such as"),
    expect.stringContaining("Did you mean command?"),
    expect.stringContaining("web.vgo:11:5 resources[4].runing: This key is not known here. Did you mean running?"),
    expect.stringContaining("web.vgo:13:15 resources[5].schedule: A schedule has five fields"),
  ]);
});

test("lines that nobody reaches, crates that are not there, values that nothing asks for", () => {
  const envoys = [
    '- match: "web*"',
    "  crates: [wbe, web, web]",
    '- match: "web*"',
    '- match: "db[1"',
    '- match: "*"',
    "  crates: [web]",
    "  variables: {greting: hi}",
    "- match: late.example.com",
  ];
  const web = 'variables: {greeting: hello}\nresources: [{file: /etc/motd, content: "{{ greeting }}"}]';
  expect(problemsOf({ envoys: envoys.join("\n"), web })).toEqual([
    expect.stringContaining("stacks/envoys.vgo:4:10 CONFIG_INVALID"),
  ]);
  const sound = envoys.filter((text) => !text.includes("db[1"));
  expect(problemsOf({ envoys: sound.join("\n"), web })).toEqual([
    expect.stringMatching(/envoys\.vgo:2:12 .*configcrates\/wbe\.vgo is missing\. Did you mean web\?/u),
    expect.stringMatching(/envoys\.vgo:2:22 .*This crate stands here twice/u),
    expect.stringMatching(/envoys\.vgo:3:10 .*line 1 of the list matches first/u),
    expect.stringMatching(/envoys\.vgo:6:24 .*No crate of this line has this variable\. Did you mean greeting\?/u),
    expect.stringMatching(/envoys\.vgo:7:10 .*line 3 of the list matches first/u),
  ]);
  expect(problemsOf({ web })).toEqual([
    expect.stringContaining("stacks/envoys.vgo:1:1 CONFIG_INVALID This file is missing"),
  ]);
});

test("what leads nowhere, is there twice, waits for itself or has no value is told where it was written", () => {
  const envoys = '- match: "*"\n  crates: [a, b]\n';
  const a = [
    "resources:",
    '  - {file: /etc/a, content: "{{ nme }} {{ Bad }}", depends_on: [file /etc/bb]}',
    "  - {file: /etc/b, content: b}",
    "variables: {name: x}",
    "edition: 1",
  ];
  const b = "resources:\n  - {file: /etc/a, content: other}\n";
  expect(problemsOf({ envoys, a: a.join("\n"), b })).toEqual([
    expect.stringMatching(/a\.vgo:2:5 .*Two braces begin a variable/u),
    expect.stringMatching(/a\.vgo:2:5 .*no value.*Did you mean name\?.*\{\{ nme \}\}/u),
    expect.stringMatching(/a\.vgo:2:\d+ .*resources\[0\]\.depends_on\[0\]: .*Did you mean file \/etc\/b\?/u),
    expect.stringMatching(/b\.vgo:2:5 .*contradicts .*a\.vgo:2:5/u),
  ]);
  const ring = [
    "resources:",
    "  - {file: /x, content: x, depends_on: [file /y]}",
    "  - {file: /y, content: y, depends_on: [file /x]}",
  ].join("\n");
  expect(problemsOf({ envoys: '- match: "*"\n  crates: [a]\n', a: ring })).toEqual([
    expect.stringMatching(/a\.vgo:2:5 .*depend on each other: file \/x -> file \/y -> file \/x/u),
  ]);
  expect(
    problemsOf({ envoys: "[]", a: "resources: [{file: /x, content: '{{ none }}', notify: [service z]}]" }),
  ).toEqual([expect.stringContaining("no resource of this name")]);
  const across = { a: "resources: [{file: /x, content: x, notify: [service z]}]", b: "resources: [{service: z}]" };
  expect(problemsOf({ envoys, ...across })).toEqual([]);
});

test("PO-17 T47 what variables would make too much of is told where it stands, and never made", () => {
  const value = "x".repeat(4_000);
  const a = `resources:\n  - {file: /a, content: ok}\n  - {file: /b, content: "${"{{ v }}".repeat(30_000)}"}\n`;
  const envoys = `- match: "*"\n  crates: [a]\n  variables: {v: "${value}"}\n`;
  expect(problemsOf({ envoys, a })).toEqual([
    expect.stringMatching(/configcrates\/a\.vgo:3:5 CONFIG_INVALID .*up to 120000000 bytes.*at most 262144 are sent/u),
    expect.stringMatching(/envoys\.vgo:2:11 CONFIG_INVALID .*up to 1200\d+ bytes by this line.*at most 4194304/u),
  ]);
  expect(problemsOf({ envoys: envoys.replace(value, "short"), a })).toEqual([]);
});

test("T47 lines that differ in values alone are judged as one, and what differs is told of each", () => {
  const line = (value: string): PolicyLine => ({ match: "a", crates: ["a"], variables: [["v", value]] });
  expect(new Set(["one", "two", "three"].map((value) => lineKey(line(value), []))).size).toBe(1);

  const a = "resources: [{directory: /srv/a, owner: z}, {directory: '/srv/{{ name }}', owner: '{{ name }}'}]";
  const told = ["name: b, nmae: b", "name: c, nmae: c", "name: a", "name: '{{ x }}'"];
  const envoys = told.map((values, at) => `- {match: h${at}, crates: [a], variables: {${values}}}\n`).join("");
  expect(problemsOf({ envoys, a })).toEqual([
    expect.stringMatching(/a\.vgo:1:\d+ .*differ in `owner`/u),
    expect.stringMatching(/a\.vgo:1:\d+ .*This variable has no value.* x /u),
    expect.stringMatching(/envoys\.vgo:1:\d+ .*No crate of this line has this variable.*nmae/u),
    expect.stringMatching(/envoys\.vgo:2:\d+ .*No crate of this line has this variable.*nmae/u),
  ]);
});

test("T47 everything in all files at once, each once; bombs and strange texts are refused", () => {
  const bad = "resources: [{file: x, content: ''}]";
  const envoys = '- match: "a*"\n  crates: [one, none]\n- match: "b*"\n  crates: [one, none]\n';
  const told = problemsOf({ envoys, one: bad, two: bad });
  expect(told.map((text) => text.slice(0, text.indexOf(" ")))).toEqual([
    "stacks/configcrates/one.vgo:1:20",
    "stacks/configcrates/two.vgo:1:20",
    "stacks/envoys.vgo:2:17",
    "stacks/envoys.vgo:4:17",
  ]);
  const bombs = [
    "a: &a [x]\nresources: [*a]",
    `resources: ${"[".repeat(50)}${"]".repeat(50)}`,
    "variables: {__proto__: 1}",
    "variables: {a: .nan}",
    "variables: {a: 1, a: 2}",
    "variables: {a: 1e400}",
    "x".repeat(600_000),
    "variables: {envoy.hostname: x}",
    "resources: [{file: /x, content: !!js x}]",
  ];
  for (const text of bombs)
    expect(problemsOf({ envoys: "[]", one: text }).length, text.slice(0, 40)).toBeGreaterThan(0);
});

test("PO-6 T42 only plain files in their two places are read", () => {
  const folder = join(tempFolder(), "stacks");
  const absent = readStacksFolder(folder, "stacks");
  expect(absent.ok ? [] : absent.problems.map(problemText)).toEqual([
    expect.stringContaining("There is no such folder"),
  ]);
  mkdirSync(join(folder, "configcrates"), { recursive: true });
  writeFileSync(join(folder, "envoys.vgo"), '- match: "*"\n  crates: [motd]\n');
  writeFileSync(join(folder, "configcrates", "motd.vgo"), "resources: [{file: /etc/motd, content: hi}]\n");
  writeFileSync(join(folder, ".gitignore"), "*");
  expect(readStacksFolder(folder).ok).toBe(true);
  symlinkSync("/etc/passwd", join(folder, "rollout.vgo"));
  symlinkSync("configcrates", join(folder, "variables"));
  writeFileSync(join(folder, "configcrates", "raw.vgo"), Buffer.from([0xff, 0xfe, 0x00]));
  writeFileSync(join(folder, "configcrates", "Loud.vgo"), "");
  const refused = readStacksFolder(folder, "stacks");
  expect(refused.ok ? [] : refused.problems.map(({ file, message }) => `${file}: ${message}`)).toEqual([
    expect.stringContaining("stacks/configcrates/raw.vgo: This line has bytes that are not"),
    expect.stringContaining("stacks/rollout.vgo: Neither links"),
    expect.stringContaining("stacks/variables: Neither links"),
  ]);
});

test("what cannot be read as files is told in a sentence", () => {
  const folder = join(tempFolder(), "stacks");
  writeFileSync(folder, "");
  const told = readStacksFolder(folder, "stacks");
  expect(told.ok ? [] : told.problems.map(problemText)).toEqual([
    expect.stringMatching(/^stacks:1:1 CONFIG_INVALID This is no folder; /u),
  ]);
});

test("CO-25 the order in which files are found does not matter", () => {
  const files = filesOf({ envoys: '- match: "*"\n  crates: [every]\n  variables: {port: 1, greeting: x}\n', every });
  const one = readStacks(files, "a");
  const other = readStacks([...files].reverse(), "b");
  expect(one.ok && other.ok && Buffer.from(one.bytes).equals(other.bytes)).toBe(true);
});

test("a variable has the digits that were written", () => {
  const one = 'variables: {python: 3.10, mask: 0027}\nresources: [{command: a, run: "{{ python }} {{ mask }}"}]\n';
  const read = readStacks(
    filesOf({ envoys: '- {match: "*", crates: [one], variables: {mask: 0x1F}}\n', one }),
    "stacks",
  );
  if (!read.ok) throw new Error(read.problems.map(problemText).join("\n"));
  const { crates, lines } = read.policy;
  expect(crates[0]?.variables).toEqual([
    ["mask", "0027"],
    ["python", "3.10"],
  ]);
  expect(lines[0]?.variables).toEqual([["mask", "0x1F"]]);
});

test("what one resource would undo of another in every run is refused", () => {
  const envoys = '- {match: "*", crates: [one]}\n';
  const file = "  - {file: /etc/hosts, content: a}\n";
  const line = problemsOf({ envoys, one: `resources:\n${file}  - {line: b, in: /etc/hosts}\n` });
  expect(line).toHaveLength(1);
  expect(line[0]).toContain(
    "configcrates/one.vgo:3:5 CONFIG_INVALID resources[1]: This contradicts file /etc/hosts at",
  );
  for (const path of ["/etc//hosts", "/etc/./hosts", "/etc/hosts/"]) {
    expect(problemsOf({ envoys, one: `resources:\n${file}  - {file: ${path}, content: b}\n` })[0]).toContain(
      "A path begins",
    );
  }
  expect(problemsOf({ envoys, one: "resources: [{command: a, run: b, cwd: /}]\n" })).toEqual([]);
});

test("what is valid can be published, and no machine refuses it", () => {
  const wrong = [
    `{line: "${"\u00fc".repeat(3_000)}", in: /etc/x}`,
    '{file: /etc/x, content: x, mode: "00644"}',
    '{directory: /srv/x, owner: "root:root"}',
    '{file: /etc/x, ensure: absent, check: "sshd -t -f %s"}',
    "{line: a, in: /etc/x, multiple: true}",
    '{line: a, in: /etc/x, after: ""}',
    "{package: Network*}",
    "{service: my web}",
    `{cron: a, schedule: "@daily", run: ${"x".repeat(999)}}`,
  ];
  const envoys = '- {match: "*", crates: [one]}\n';
  for (const resource of wrong)
    expect(problemsOf({ envoys, one: `resources: [${resource}]\n` }), resource).toHaveLength(1);
  const filled = 'variables: {app: web}\nresources: [{package: "{{ app }}-server"}, {service: "{{ app }}"}]\n';
  expect(problemsOf({ envoys, one: filled })).toEqual([]);
});

test("the place of a line reaches the machine, and two sections can have lines that begin alike", () => {
  const inSection = (name: string, more = ""): string =>
    `{line: port=1, in: /etc/x, replaces: port=, after: "[${name}]", before: "["${more}}`;
  const one = `resources: [${inSection("a")}, ${inSection("b", ', multiple: true, check: "true %s"')}]\n`;
  const read = readStacks(filesOf({ envoys: '- {match: "*", crates: [one]}\n', one }), "stacks");
  if (!read.ok) throw new Error(read.problems.map(problemText).join("\n"));
  const [first, second] = read.policy.crates[0]?.resources ?? [];
  expect(first).toMatchObject({ path: "/etc/x", line: "port=1", replaces: "port=", after: "[a]", before: "[" });
  expect(first).not.toHaveProperty("multiple");
  expect(second).toMatchObject({ after: "[b]", multiple: true, check: "true %s" });
});

test.each([
  ["{fiel: /x, group: a, content: x}", "Did you mean file?"],
  ["{cron: x, user: bob, run: 1}", "run: This must be a text"],
  ["{user: bob, group: a, shel: /bin/sh}", "Did you mean shell?"],
  ["{user: root, ensure: absent}", "Root is never removed"],
  ["{user: bob, authorized_keys: [ssh-rsa AAAA]}", "whole line of its .pub file"],
])("a mistake in %s is told as one of its own kind", (resource, told) => {
  expect(problemsOf({ envoys: "[]", one: `resources: [${resource}]` })).toEqual([expect.stringContaining(told)]);
});
