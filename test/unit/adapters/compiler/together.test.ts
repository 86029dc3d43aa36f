/** Crates on one machine: what is merged, what is refused, and policies beyond the limits of older versions. */
import { expect, test } from "vitest";
import { readStacks, type StacksReadResult } from "../../../../src/adapters/compiler/stacks.ts";
import { problemText } from "../../../../src/adapters/yaml/problem.ts";
import type { Hostname } from "../../../../src/core/pattern/hostname.ts";
import { decodeCatalog, decodePolicy } from "../../../../src/core/policy/codec.ts";
import { leavingOf, mayLeave } from "../../../../src/core/policy/leaving.ts";
import { LivePolicy } from "../../../../src/core/policy/live.ts";
import { policyFault } from "../../../../src/core/policy/validity.ts";

const both = '- {match: "*", crates: [a, b]}';
const host = "h1" as Hostname;

function read(a: string, b: string, envoys = both, more: Record<string, string> = {}): StacksReadResult {
  const crates = { "configcrates/a.vgo": `resources: [${a}]`, "configcrates/b.vgo": `resources: [${b}]` };
  return readStacks(
    Object.entries({ "envoys.vgo": envoys, ...crates, ...more }).map(([path, text]) => ({ path, text })),
    "s",
  );
}

const told = (result: StacksReadResult): string => (result.ok ? "" : result.problems.map(problemText).join("\n"));

function served(result: StacksReadResult): LivePolicy {
  if (!result.ok) throw new Error(told(result));
  expect(decodePolicy(result.bytes)).toEqual(result.policy);
  expect(policyFault(result.policy)).toBeNull();
  return new LivePolicy(result.policy, 1, "");
}

const catalogOf = (live: LivePolicy): unknown => decodeCatalog(live.catalogFor(host)?.bytes ?? new Uint8Array());
const withValues = (...values: string[]): string =>
  values.map((value, at) => `- {match: h${at}, crates: [a, b], variables: {v: ${value}}}\n`).join("");

test("declarations that agree are one, which older agents read and older bolts do not serve", () => {
  const a = '{package: curl}, {directory: /srv, mode: "755", group: root, notify: [service a]}, {service: a}';
  const b = '{directory: /srv, owner: www, group: "0", notify: [service b]}, {package: curl}, {service: b}';
  const live = served(read(a, b));
  const folder = { mode: "0755", owner: "www", group: "root", notify: ["service a", "service b"] };
  expect(catalogOf(live)).toMatchObject([{ name: "curl" }, folder, { name: "a" }, { name: "b" }]);
  expect(live.level).toBe(3);
  expect(live.levelFor(host)).toBe(1);
  expect(served(read(a, "")).level).toBe(1);
  expect(served(read("{directory: /x}", "{directory: '/{{ v }}'}", withValues("y", "x"))).level).toBe(3);
});

test("relations that add up to a cycle, or to more than an agent reads, are refused", () => {
  const needing = (names: readonly string[], own = "x"): string =>
    `{service: ${own}, depends_on: [${names.map((name) => `service ${name}`).join()}]}, ` +
    names.map((name) => `{service: ${name}}`).join();
  expect(told(read(needing(["y"]), needing(["x"], "y")))).toContain("depend on each other");
  const many = (name: string): string => needing(Array.from({ length: 40 }, (_, at) => `${name}${at}`));
  expect(told(read(many("a"), many("b")))).toContain("too long with all its declarations together");
});

test.each([
  ["{package: curl}", "{package: curl, ensure: absent}", "`ensure`"],
  ["{file: /x, mode: '600'}", "{file: /x, content: x, mode: '644'}", "`mode`"],
  ["{file: /x, mode: '600'}", "{file: /x, ensure: absent}", "`ensure`"],
  ["{command: c, run: x}", "{command: c, run: x, user: u}", "`user`"],
  ["{user: u, ensure: absent}", "{command: c, run: x, user: u}", "needs user u"],
  ["{service: s, running: true}", "{service: s, masked: true}", "`masked`"],
  ["{sysctl: net.a.b, value: 1}", "{sysctl: net/a/b, value: 0}", "`value`"],
  ["{archive: /x, ensure: absent}", "{directory: /x}", "what is at /x"],
  ["{command: c, run: x}", "{command: c, run: x, only_if: y}", "`only_if`"],
  ["{file: /x, content: x, check: a}", "{file: /x, content: x, check: b}", "`check`"],
  ["{service: s, running: true}", "{service: s.service, running: false}", "`running`"],
  ["{line: a 1, in: /x, replaces: a}", "{line: a 2, in: /x, replaces: a}", "`line`"],
  ["{user: u, uid: 1500}", "{user: u, uid: 1501}", "`uid`"],
  ["{user: u, ensure: absent}", "{directory: /x, owner: u}", "needs user u"],
  ["{file: /x, content: x}", "{file: /x, content: x, template: true}", "`template`"],
  ["{file: /x, content: x}", "{symlink: /x, target: y}", "what is at /x"],
  ['{cron: j, schedule: "@daily", run: x}', "{file: /etc/cron.d/vigo-j, ensure: absent}", "what is at"],
  ["{directory: /x, ensure: absent}", "{line: a, in: /x/y/z}", "to be absent"],
  ["{file: /x, content: x}", "{directory: /x/y}", "to be a file"],
  ["{line: a 1, in: /x}", "{line: a 2, in: /x, replaces: a}", "undo each other"],
  ["{line: a 1, in: /x, replaces: a}", "{line: a 1, in: /x, ensure: absent}", "undo each other"],
])("%s contradicts %s, in either order and with both places", (a, b, why) => {
  for (const text of [told(read(a, b)), told(read(b, a))]) {
    expect(text).toMatch(/^s\/configcrates\/b\.vgo:1:13 .* at s\/configcrates\/a\.vgo:1:13: .*$/u);
    expect(text).toContain(why);
  }
  expect(told(read(a, b, "[{match: x, crates: [a]}, {match: y, crates: [b]}]"))).toBe("");
});

test.each([
  ["{line: ab 1, in: /x}", "{line: a 2, in: /x, replaces: a}"],
  ["{line: a 1, in: /x, after: s}", "{line: a 2, in: /x, replaces: a, after: t}"],
  ["{line: a 1, in: /x, replaces: a}", "{line: a 1, in: /x, replaces: '#a'}"],
  ["{line: a 1, in: /x, replaces: a}", "{line: a 2, in: /x, ensure: absent}"],
  ["{directory: /x, ensure: absent}", "{file: /x/y, ensure: absent}"],
  ["{user: u, groups: [a]}", "{user: u, groups: [b], uid: 1500}"],
  ["{line: a 1, in: /x, section: s}", "{line: a 2, in: /x, replaces: a, section: t}"],
  ["{symlink: /x, target: y}", "{file: /x/y, content: y}"],
  ["{cron: j, ensure: absent}", '{cron: j, ensure: absent, schedule: "@daily", run: x}'],
])("%s fits %s", (a, b) => expect(told(read(a, b))).toBe(""));

test.each([
  ["{file: /x, content: fine}", "{file: /x, content: '{{ v }}'}", "other", "`content`"],
  ["{file: /x, content: x}", "{directory: '/{{ v }}/y'}", "/x", "to be a file"],
  ["{service: s, depends_on: [directory /fine]}", "{directory: '/{{ v }}'}", "x", "no resource of this name"],
  ["", "{directory: /x, owner: '{{ v }}'}", "'root:root'", "two fields"],
  ["", "{package: '{{ v }}'}", "curl wget", "not the name of a package"],
])("with %s and %s the value %s of a later line is refused", (a, b, value, why) => {
  expect(told(read(a, b, withValues("fine", "fine")))).toBe("");
  expect(told(read(a, b, withValues("fine", value)))).toContain(why);
});

test("True stays True, and a section may be commented out", () => {
  const empty = { "configcrates/b.vgo": "variables:\nresources:\n#  - package: curl\n" };
  const live = served(read("{file: /x, content: '{{ v }}'}", "", withValues("x", "True"), empty));
  expect(catalogOf(live)).toMatchObject([{ content: "True" }]);
});

test("lines of envoys.d come first, by name, and a file that is too large names it", () => {
  const split = { "envoys.d/2.vgo": "- {match: h*, crates: [a]}", "envoys.d/1.vgo": "- {match: h1, crates: [b]}" };
  const live = served(read("{package: aa}", "{package: bb}", both, split));
  expect(live.level).toBe(3);
  expect(catalogOf(live)).toMatchObject([{ name: "bb" }]);
  expect(told(read("", "", "- {match: h1}", split))).toContain("matches first, at s/envoys.d/1.vgo:1.");
  expect(told(read("", "", " ".repeat(3_000_000)))).toContain("2097152 are read. Split it into files envoys.d/");
});

test("a catalog of over 1,000 resources reaches only agents that read it", () => {
  const many = Array.from({ length: 1_001 }, (_, at) => `{directory: /${at}}`).join();
  const live = served(read(many, "", "[{match: h1, crates: [a]}, {match: h2, crates: [b]}]"));
  expect(catalogOf(live)).toHaveLength(1_001);
  expect(live.levelFor(host)).toBe(3);
  expect(live.levelFor("h2" as Hostname)).toBe(1);
  // An older bolt cannot decode such a crate, used or not.
  expect(served(read(many, "", "- {match: h1, crates: [b]}")).level).toBe(3);
});

test("a large crate leaves many machines with a line each, of which one keeps a part by its value", () => {
  const many = Array.from({ length: 300 }, (_, at) => `{directory: /d${at}}`).join();
  const lines = Array.from({ length: 1_000 }, (_, at) => {
    return { match: `h${at}`, crates: ["a", "b"], variables: [["v", at === 0 ? "d0" : `own${at}`] as const] };
  });
  const policyOf = (a: string) => ({ ...served(read(a, "{directory: '/{{ v }}'}", withValues("x"))).policy, lines });
  const machines = new Map(lines.map(({ match }) => [match as Hostname, true]));
  const before = policyOf(many);
  const { stays } = leavingOf(new LivePolicy(before, 1, ""), policyOf(""), machines);
  expect(stays).toMatchObject({ count: 300, machines: 1_000 });
  expect(stays.resources[0]).toMatchObject({ resource: "directory /d1", machines: 1_000 });
  expect(mayLeave({ ...before, lines: lines.slice(0, -1) }, before)).toBe(false);
});

test("what leaves is told with lines that can be published, after which nothing stays", () => {
  const machines = new Map(["h0", "h1", "unmatched"].map((name) => [name as Hostname, true]));
  const a =
    '{package: curl}, {directory: /srv}, {command: c, run: x}, {cron: j, schedule: "@daily", run: x}, ' +
    "{line: 'a: \"b\" #', in: /x, after: '[s]'}, {service: 'true', running: true}, {file: /gone, ensure: absent}";
  const b = "{package: curl}, {directory: '/srv/{{ v }}'}";
  const before = served(read(a, b, withValues("x", "y")));
  const next = served(read("", b, withValues("x", "z"))).policy;
  expect(mayLeave(before.policy, next)).toBe(true);
  expect(mayLeave(next, next)).toBe(false);
  const { stays, jobs } = leavingOf(before, next, machines);
  const all = [...stays.resources, ...jobs.resources];
  expect(all.map((one) => `${one.machines} ${one.resource}`)).toEqual([
    '2 line /x: a: "b" # after [s]',
    "2 service true",
    "1 directory /srv/y",
    "2 cron j",
  ]);
  const mended = served(read(all.map(({ removeWith }) => removeWith.slice(2)).join(), b, withValues("x", "z")));
  expect(leavingOf(before, mended.policy, machines)).toMatchObject({ stays: { count: 0 }, jobs: { count: 0 } });
  const unmatched = served(read(a, b, withValues("x"))).policy;
  expect(leavingOf(before, unmatched, machines)).toMatchObject({
    stays: { count: 5, machines: 1 },
    jobs: { count: 1 },
  });
});

test("PO-2 of a pattern and a plain hostname the earlier line counts", () => {
  const first = (envoys: string): unknown => served(read("", "", envoys)).lineFor(host)?.match;
  expect(first("[{match: h*}, {match: h1}]")).toBe("h*");
  expect(first("[{match: H1}, {match: h*}]")).toBe("h1");
});

const key = "'ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEB'";
const admin = `{user: al, groups: [sudo, adm], authorized_keys: [${key}]}`;
const inSudo = "user al in group sudo";
const inAdm = "user al in group adm";
const keys = "authorized keys of user al";

test.for<[string, before: string, after: string, other: string, stay: string[]]>([
  ["a group leaves the list", admin, admin.replace("sudo, ", ""), "", [inSudo]],
  ["both fields are deleted", admin, "{user: al}", "", [inAdm, inSudo, keys]],
  ["the keys are taken away", admin, "{user: al, groups: [sudo, adm], authorized_keys: []}", "", []],
  ["another crate says part of it", admin, "", "{user: al, group: adm, authorized_keys: []}", [inSudo]],
  ["the user is still needed", admin, "", "{directory: /x, owner: al}", [inAdm, inSudo, keys]],
  ["the whole user leaves", admin, "", "", ["user al"]],
  ["the user is absent", admin, "{user: al, ensure: absent}", "", []],
  ["the group is absent", "{user: al, groups: [x]}", "{user: al}, {group: x, ensure: absent}", "", []],
  [
    "accounts of the system leave",
    `{user: root, authorized_keys: [${key}]}, {user: www-data, groups: [adm]}, {user: nobody}, {group: sudo}`,
    "",
    "",
    ["user www-data in group adm", "authorized keys of user root"],
  ],
])("groups and keys that stay are told when %s", ([, a, next, b, stay]) => {
  const before = served(read(a, b));
  const staying = (crate: string) => leavingOf(before, served(read(crate, b)).policy, new Map([[host, true]])).stays;
  const { resources } = staying(next);
  expect(resources.map(({ resource }) => resource)).toEqual(stay);
  if (stay.length === 0) return;
  expect(mayLeave(before.policy, served(read(next, b)).policy)).toBe(true);
  const advice = resources.map(({ removeWith }) => removeWith.slice(2));
  expect(staying([...advice, next].join()).count).toBe(0);
});

test("a group that a variable names stays where its value changes", () => {
  const crate = "{user: al, groups: ['{{ v }}']}";
  const before = served(read(crate, "", withValues("sudo", "sudo")));
  const next = served(read(crate, "", withValues("sudo", "adm"))).policy;
  expect(mayLeave(before.policy, next)).toBe(true);
  const machines = new Map(["h0", "h1"].map((name) => [name as Hostname, true]));
  const removeWith =
    '- {command: "al leaves sudo", run: "gpasswd -d al sudo", only_if: "id -Gnz al | grep -qzxF sudo"}';
  expect(leavingOf(before, next, machines).stays.resources).toEqual([{ resource: inSudo, machines: 1, removeWith }]);
});
