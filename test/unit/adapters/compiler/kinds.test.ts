/** How lists of packages, rights of files, downloads and settings of the kernel are written, merged and left. */
import { expect, test } from "vitest";
import { readStacks, type StacksReadResult } from "../../../../src/adapters/compiler/stacks.ts";
import { problemText } from "../../../../src/adapters/yaml/problem.ts";
import type { Hostname } from "../../../../src/core/pattern/hostname.ts";
import { decodeCatalog, decodePolicy } from "../../../../src/core/policy/codec.ts";
import { atOnce } from "../../../../src/core/kernel/slices.ts";
import { irreversibleChanges } from "../../../../src/core/policy/irreversible.ts";
import { leavingOf } from "../../../../src/core/policy/leaving.ts";
import { LivePolicy } from "../../../../src/core/policy/live.ts";

const host = "h1" as Hostname;
const sha = `sha256: ${"1".repeat(64)}`;
const fetched = `url: "https://example.com/x", ${sha}`;

function read(resources: string, more = ""): StacksReadResult {
  const crate = { path: "configcrates/a.vgo", text: `resources: [${resources}]\n${more}` };
  return readStacks([{ path: "envoys.vgo", text: '- {match: "*", crates: [a]}' }, crate], "s");
}

const told = (result: StacksReadResult): string => (result.ok ? "" : result.problems.map(problemText).join("\n"));

function served(resources: string, more = ""): LivePolicy {
  const result = read(resources, more);
  if (!result.ok) throw new Error(told(result));
  expect(decodePolicy(result.bytes)).toEqual(result.policy);
  return new LivePolicy(result.policy, 1, "");
}

const catalogOf = (resources: string, more = ""): unknown =>
  decodeCatalog(served(resources, more).catalogFor(host)?.bytes ?? new Uint8Array());

test.for([
  "{file: /x, owner: app}",
  `{file: /x, ${fetched}}`,
  `{archive: /x, ${fetched}}`,
  "{command: c, run: x, user: app}",
  "{service: s, reload: true}",
  "{service: s, masked: true}",
  "{package: [aa, bb]}",
  "{package: aa, ensure: absent, purge: true}",
  "{sysctl: vm.swappiness, value: 10}",
  "{paths: /srv/**, mode: go-w}",
  "{mount: /x, device: tmpfs, type: tmpfs, options: [size=1G]}",
  "{locale: en_US.UTF-8}",
  "{users: system, password_locked: true}",
  "{user: anna, password_max_days: 90}",
  "{line: a, in: /x, if_missing: skip}",
])("%s needs an agent of level 5", (resource) => {
  expect(served(resource).levelFor(host)).toBe(5);
});

test("each name of a list is a resource that merges, can be named, and has its own place", () => {
  expect(
    catalogOf("{package: [aa, bb]}, {package: bb, version: '2'}, {service: s, depends_on: [package bb]}"),
  ).toMatchObject([{ name: "aa", together: true }, { name: "bb", together: true, version: "2" }, { name: "s" }]);
  expect(told(read("{package: [aa, bb]}, {package: [bb], ensure: absent}"))).toMatch(
    /differ in `ensure`.* item at s\/configcrates\/a\.vgo:1:45/u,
  );
  expect(told(read("{package: [aa, bb]}, {service: s, notify: [none]}"))).toContain("resources[1].notify[0]");
  expect(told(read("{package: [aa, B*B]}"))).toMatch(/A package is named as.*a\.vgo:1:28/u);
});

test("the packages of `each` share a call too, and the new fields take variables", () => {
  const variables = `variables: {names: [aa, bb], mode: "0600", strip: 1, off: true, sum: "${"a".repeat(64)}"}`;
  const resources = `{package: "{{ item }}", each: "{{ names }}"}, {file: /x, mode: "{{ mode }}"}, {service: s, masked: "{{ off }}"},
    {archive: /a, url: "https://example.com/{{ envoy.arch }}", sha256: "{{ sum }}", strip: "{{ strip }}"},
    {sysctl: "{{ item.key }}", value: "{{ item.value }}", each: {vm.swappiness: 010}}`;
  expect(catalogOf(resources, variables)).toMatchObject([
    { name: "aa", together: true },
    { name: "bb", together: true },
    { rightsOnly: true, mode: "0600" },
    { masked: true },
    { strip: 1, sha256: "a".repeat(64) },
    { name: "vm.swappiness", value: "010" },
  ]);
});

test("mode and owner merge into a file with content, in either order, and stand beside its lines", () => {
  const both = ["{file: /x, mode: '600', if_missing: skip}", "{file: /x, content: text, owner: app}"];
  const whole = catalogOf("{file: /x, content: text, owner: app, mode: '600'}");
  expect(catalogOf(both.join())).toEqual(whole);
  expect(catalogOf(both.toReversed().join())).toEqual(whole);
  expect(catalogOf("{line: a, in: /x}, {file: /x, mode: '600'}")).toHaveLength(2);
});

test.for([
  ["{file: /x}", "give `mode`, `owner` or `group`"],
  ["{file: /x, mode: '600', check: 'true'}", "needs its content"],
  ["{file: /x, content: x, if_missing: skip}", "only mode and owner"],
  ["{file: /x, url: 'https://example.com/x'}", "its `sha256`; fetch one whose content varies with a `command`"],
  ["{line: a, in: /x, mode: '0644'}", "Give it to a `file` with the same path"],
  ["{health: up, run: 'true', tries: 300}", "To wait longer, retry within `run`"],
  [`{file: /x, content: x, ${fetched}}`, "has no `content`"],
  ["{archive: /x, url: 'https://example.com/x'}", "a `sha256`"],
  [`{archive: /x, url: 'ftp://example.com/x', ${sha}}`, "begins with https://"],
  [`{archive: /x, ${fetched}, except: [/y/docs]}`, "lies in the archive's folder"],
  [`{archive: /x, ${fetched}, except: [../docs]}`, "a path in the folder"],
  [`{archive: /x, ${fetched}, except: ["doc?"]}`, "no other wildcards"],
  [`{archive: /x, ${fetched}, exclude: [docs]}`, "except"],
  ["{archive: /x, url: 'https://example.com/x', sha256: abc}", "64 hex digits"],
  ["{service: s, masked: true, enabled: true}", "neither run nor be enabled"],
  ["{package: aa, purge: true}", "ensure: absent"],
  ["{sysctl: ../x, value: 1}", "A key is written"],
  ["{sysctl: vm.swappiness}", "needs a `value`"],
] as const)("%s is refused", ([resource, why]) => {
  expect(told(read(resource))).toContain(why);
});

test("a password in a URL has to be a secret", () => {
  const archive = (account: string): string => `{archive: /x, url: 'https://${account}@example.com/x', ${sha}}`;
  expect(told(read(archive("me:{{ word }}"), "secrets: {word: sesame}"))).toBe("");
  for (const result of [read(archive("me:sesame")), read(archive("{{ word }}"), "variables: {word: sesame}")])
    expect(told(result)).toMatch(/^(?![^]*sesame).*write it below `secrets`/u);
});

test.for([
  ["except: [docs, /x/*.bat]", 6],
  ["allow_outside_links: true", 6],
  ["allow_outside_links: false", 5],
] as const)("an archive with %s needs an agent of level %d", ([field, level]) => {
  expect(served(`{archive: /x, ${fetched}, ${field}}`).levelFor(host)).toBe(level);
});

test("what leaves the policy is named with its removal, and an archive as irreversible", () => {
  const all = `{archive: /a, ${fetched}}, {sysctl: vm.swappiness, value: 1}, {service: s, masked: true}, {package: [aa, bb]},
    {file: /x, mode: '600'}, {file: /y, mode: '600'}, {line: a, in: /y}`;
  const before = served(all);
  const left = (next: string) =>
    leavingOf(before, served(next).policy, new Map([[host, true]])).stays.resources.map(({ removeWith }) =>
      removeWith.slice(2),
    );
  const advice = left("{package: [aa]}, {file: /y, mode: '600'}");
  expect(advice).toEqual([
    "{archive: /a, ensure: absent}",
    "{line: a, in: /y, ensure: absent}",
    "{package: bb, ensure: absent}",
    "{service: s, masked: false}",
    "{sysctl: vm.swappiness, ensure: absent}",
  ]);
  expect(left(`{package: aa}, ${advice.join()}`)).toEqual([]);
  expect(atOnce(irreversibleChanges(null, before.policy))).toEqual(["a: archive /a", "a: package aa", "a: package bb"]);
});

test.for([
  ["{paths: /srv/**.log, mode: go-w}", "** as a whole name"],
  ["{paths: /srv/*, mode: +x}", "A mode is octal"],
  ["{paths: /srv/*}", "Give what the paths should have"],
  ["{paths: /srv/*, ensure: absent, only: directories}", "never a folder"],
  ['{paths: "{{ empty }}/**", owner: app}', "begin it with a folder"],
  ["{paths: /srv/*, mode: go-w}, {paths: /srv/*, mode: g+w}", "differ in `mode`"],
  ['{paths: "/srv/{{ empty }}/**", ensure: absent}', "an empty name"],
  ["{paths: /**, mode: o-w}", "`only: files`"],
  ['{paths: /srv/**, mode: "2775"}', "`only: directories`"],
  ["{paths: /srv/**, mode: u+s, only: files}", "`only: directories`"],
  ['{paths: "/srv/*.{a,b}", mode: go-w}', "no other wildcards"],
  ['{paths: /srv/*, ensure: absent, except: ["/srv/[ab]"]}', "no other wildcards"],
  ['{paths: "/srv/a?", mode: go-w}', "no other wildcards"],
  ['{mount: "/srv/{{ empty }}", ensure: absent}', "an empty name"],
  ["{mount: /x, options: [ro, rw]}", "exclude each other"],
  ['{users: system, shell: /bin/false, except: ["git, postgres"]}', "one user"],
  ["{mount: /x, device: tmpfs}", "both its `device` and its `type`"],
  ['{mount: /x, options: ["nodev,nosuid"]}', "Each item is one option"],
  ['{mount: /x, options: ["password=a"]}', "credentials="],
  ['{mount: /x, options: ["{{ empty }}"]}', "not one option"],
  ["{mount: /x, options: [ro]}, {mount: /x, options: [rw]}", "differ in `options`"],
  ["{mount: /, ensure: absent}", "The root file system"],
  ["{locale: en US}", "A locale is named"],
  ["{users: all, shell: /bin/sh}", "regular"],
  ["{users: regular, password_locked: false}", "unlock each"],
  ["{user: anna, password_min_days: 9, password_max_days: 8}", "would expire before"],
])("%s is refused", ([resources = "", words]) => {
  expect(told(read(resources, 'variables: {empty: ""}'))).toContain(words);
});

test("a mount and a locale that leave the policy are named, and rights and options are not", () => {
  const before = served(`{mount: /x, device: tmpfs, type: tmpfs}, {mount: /y, options: [nodev]}, {locale: de_DE},
    {paths: /srv/*, mode: go-w, only: files}, {paths: /srv/*, mode: g+w, only: directories}, {users: system, shell: /bin/false}`);
  const { stays } = leavingOf(before, served("").policy, new Map([[host, true]]));
  expect(stays.resources.map(({ removeWith }) => removeWith)).toEqual([
    "- {locale: de_DE, ensure: absent}",
    "- {mount: /x, ensure: absent}",
  ]);
  expect(atOnce(irreversibleChanges(null, before.policy))).toEqual(["a: users system"]);
});

test("nobody is advised to unmount what the system itself has mounted", () => {
  const before = served("{mount: /dev/shm, device: tmpfs, type: tmpfs}");
  const { stays } = leavingOf(before, served("").policy, new Map([[host, true]]));
  expect(stays.resources[0]?.removeWith).toBe("- {mount: /dev/shm, ensure: absent, now: false}");
});
