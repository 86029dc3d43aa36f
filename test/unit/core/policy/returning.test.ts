/** Which policies bring a withdrawn change back, and which count as corrected. */
import { expect, test } from "vitest";
import { under } from "../../../../sim/scenario/sample-conditions.ts";
import type { Hostname } from "../../../../src/core/pattern/hostname.ts";
import type { Crate, Policy, PolicyLine, Variables } from "../../../../src/core/policy/policy.ts";
import type { Resource } from "../../../../src/core/policy/resource.ts";
import { atOnce } from "../../../../src/core/kernel/slices.ts";
import { carriedChanges, returningChanges } from "../../../../src/core/policy/returning.ts";

type File = Extract<Resource, { kind: "file" }>;

function file(path: string, content: string, more: Partial<File> = {}): File {
  const usual = { mode: null, owner: null, group: null, dependsOn: [], notify: [] };
  return { kind: "file", path, ensure: "present", content, ...usual, ...more };
}

function crate(name: string, resources: readonly Resource[], variables: Variables = []): Crate {
  return { name, variables, resources };
}

function line(match: string, crates: string, variables: Variables = []): PolicyLine {
  return { match, crates: crates.split(" "), variables };
}

function policy(crates: readonly Crate[], lines = [line("*", crates.map(({ name }) => name).join(" "))]): Policy {
  return { lines, crates, sources: [] };
}

const web = (...resources: readonly Resource[]): Policy => policy([crate("web", resources)]);
const a = file("/a", "a");
const b = file("/b", "b");
const motd = file("/motd", "hello");
const sourced = (digit: string, path = "files/a"): File =>
  file("/a", "", { source: { path, digest: digit.repeat(64), size: 1 } });
const template = (content: string, more: Partial<File> = {}): File =>
  file("/a", content, { template: [], values: [], ...more });
const sourcedTemplate = (digit: string, content: string): File => template(content, { ...sourced(digit), content });
const exact = { notations: ["{{ envoy.notation.port }}"] };
const listening = file("/a", "{{ envoy.address }}");
const usingPort = file("/a", "{{port}}");
const withPort = (port: string, ...more: Variables): Policy =>
  policy([crate("web", [usingPort], [["port", port], ...more])]);
const two = [crate("web", [a]), crate("db", [b])];
const withLines = (...lines: PolicyLine[]): Policy => policy(two, lines);
/** The values of one line give it another form of the file `b`. */
const selections = [{ matches: ["x"], edits: [{ at: 1, removes: 1, adds: [2] }] }];
const withOwnForm = policy(
  [{ ...crate("web", [a, b, file("/b", "x")]), expansion: { variables: [], secrets: [], usual: 2, selections } }],
  [line("x", "web"), line("*", "web")],
);

interface Story {
  readonly good: Policy;
  readonly bad: Policy;
  readonly named: string;
  /** They still have the bad change, beside other edits. */
  readonly stale: readonly Policy[];
  readonly corrected: readonly Policy[];
}

const stories: Readonly<Record<string, Story>> = {
  "a changed text": {
    good: web(file("/a", "one\ngood")),
    bad: web(file("/a", "one\nbad")),
    named: "crate web: file /a",
    stale: [
      web(file("/a", "one\nbad"), motd),
      web(file("/a", "two\nbad")),
      web(file("/a", "one\nbad", { mode: "0600" })),
      policy([crate("site", [file("/a", "one\nbad")])]),
    ],
    corrected: [web(file("/a", "one\nbetter")), web(motd)],
  },
  "a lost line that the text has twice": {
    good: web(file("/a", "one {\n}\ntwo {\n}")),
    bad: web(file("/a", "one {\ntwo {\n}")),
    named: "crate web: file /a",
    stale: [web(file("/a", "one {\nthree {\n}"))],
    corrected: [web(file("/a", "one {\n}\nthree {\n}"))],
  },
  "a changed line whose two forms occur elsewhere": {
    good: web(file("/a", "a\non\n\nb\non\n\nc\noff")),
    bad: web(file("/a", "a\non\n\nb\noff\n\nc\noff")),
    named: "crate web: file /a",
    stale: [web(file("/a", "a\non\n\nb\noff\n\nc\noff\n\nd"))],
    corrected: [web(file("/a", "a\non\n\nb\nauto\n\nc\noff"))],
  },
  "a crate that a line gets beside a new one": {
    good: withLines(line("*", "web")),
    bad: policy([...two, crate("motd", [motd])]),
    named: "line *: its crates",
    stale: [policy([...two, crate("motd", [file("/motd", "other")])])],
    corrected: [policy([...two, crate("motd", [file("/motd", "other")])], [line("*", "web motd")])],
  },
  "a field that was dropped": {
    good: web(file("/a", "a", { mode: "0600" })),
    bad: web(a),
    named: "crate web: file /a",
    stale: [web(file("/a", "other"))],
    corrected: [web(file("/a", "a", { mode: "0640" }))],
  },
  "one of two changes": {
    good: web(a, b),
    bad: web(file("/a", "bad"), file("/b", "bad")),
    named: "crate web: file /a",
    stale: [web(file("/a", "bad"), b)],
    corrected: [web(file("/a", "better"), b)],
  },
  "an added resource": {
    good: web(a),
    bad: web(a, b),
    named: "crate web: file /b",
    stale: [web(motd, a, b), withOwnForm],
    corrected: [web(a, file("/b", "b", { mode: "0600" })), web(a, motd)],
  },
  "a removed resource": {
    good: web(a, b),
    bad: web(a),
    named: "crate web: file /b",
    stale: [web(a, motd)],
    corrected: [web(a, file("/b", "other"))],
  },
  "the order of resources": {
    good: web(a, b),
    bad: web(b, a),
    named: "crate web: the order of its resources",
    stale: [web(b, motd, a)],
    corrected: [web(a, motd, b)],
  },
  "a file of files/": {
    good: web(sourced("1")),
    bad: web(sourced("2")),
    named: "crate web: file /a",
    stale: [web(sourced("2"), motd), web(sourced("2", "files/moved"))],
    corrected: [web(sourced("3"))],
  },
  "a template of files/": {
    good: web(sourcedTemplate("1", "one\ngood")),
    bad: web(sourcedTemplate("2", "one\nbad")),
    named: "crate web: file /a",
    stale: [web(sourcedTemplate("3", "two\nbad"))],
    corrected: [web(sourcedTemplate("3", "one\nbetter"))],
  },
  "a template that an earlier release added": {
    good: web(b),
    bad: web(b, template("bad")),
    named: "crate web: file /a",
    stale: [web(b, template("bad", exact))],
    corrected: [web(b, template("better", exact))],
  },
  "the exact rendering of a template": {
    good: policy([crate("web", [template("a")])], [line("*", "web")]),
    bad: policy([crate("web", [template("a", exact)])], [line("*", "web", [["envoy.notation.port", "1"]])]),
    named: "crate web: file /a",
    stale: [policy([crate("web", [template("a", exact), b])], [line("*", "web", [["envoy.notation.port", "1"]])])],
    corrected: [policy([crate("web", [template("b", exact)])], [line("*", "web", [["envoy.notation.port", "1"]])])],
  },
  "the strict rules": {
    good: web(listening),
    bad: policy([{ ...crate("web", [listening]), isStrict: true }]),
    named: "crate web: file /a",
    stale: [policy([{ ...crate("web", [listening, b]), isStrict: true }])],
    corrected: [policy([{ ...crate("web", [a]), isStrict: true }])],
  },
  "the quotes of a variable": {
    good: withPort("80", ["envoy.notation.port", "0"]),
    bad: withPort("80", ["envoy.notation.port", "1"]),
    named: "crate web: how variable port is written",
    stale: [withPort("80", ["envoy.notation.port", "1"], ["user", "www"])],
    corrected: [withPort("80")],
  },
  "a variable of a crate": {
    good: withPort("80"),
    bad: withPort("8o"),
    named: "crate web: variable port",
    stale: [withPort("8o", ["user", "www"])],
    corrected: [withPort("81")],
  },
  "a resource with its new variable": {
    good: web(a),
    bad: withPort("8o"),
    named: "crate web: file /a",
    stale: [withPort("8o", ["user", "www"])],
    corrected: [withPort("80"), policy([crate("web", [a], [["port", "8o"]])])],
  },
  "a variable of a line": {
    good: withLines(line("*", "web")),
    bad: withLines(line("*", "web", [["port", "8o"]])),
    named: "line *: variable port",
    stale: [withLines(line("*", "web db", [["port", "8o"]]))],
    corrected: [withLines(line("*", "web", [["port", "80"]]))],
  },
  "the crates of a line": {
    good: withLines(line("w*", "web")),
    bad: withLines(line("w*", "web db")),
    named: "line w*: its crates",
    stale: [withLines(line("w*", "web db"), line("d*", "db"))],
    corrected: [withLines(line("w*", "web"), line("d*", "db"))],
  },
  "an added line": {
    good: withLines(line("w*", "web")),
    bad: withLines(line("w*", "web"), line("*", "db", [["port", "8o"]])),
    named: "line *",
    stale: [withLines(line("x*", "db"), line("w*", "web"), line("*", "db", [["port", "8o"]]))],
    corrected: [
      withLines(line("w*", "web"), line("d*", "db", [["port", "8o"]])),
      withLines(line("w*", "web"), line("*", "db", [["port", "80"]])),
    ],
  },
  "the order of lines": {
    good: withLines(line("w*", "web"), line("*", "db")),
    bad: withLines(line("*", "db"), line("w*", "web")),
    named: "the order of the lines",
    stale: [withLines(line("x*", "db"), line("*", "db"), line("w*", "web"))],
    corrected: [withLines(line("x*", "db"), line("w*", "web"), line("*", "db"))],
  },
  "a new crate": {
    good: web(a),
    bad: policy([crate("web", [a]), crate("db", [b, motd])]),
    named: "crate db",
    stale: [policy([crate("web", [a, file("/c", "c")]), crate("db", [b, motd, file("/d", "d")])])],
    corrected: [
      policy([crate("web", [a]), crate("db", [file("/b", "better"), motd])]),
      policy([crate("web", [a]), crate("db", [b, motd])], [line("d*", "db"), line("*", "web")]),
    ],
  },
};

test.each(Object.entries(stories))("PO-30 %s is back until it is corrected, or live again", (_, story) => {
  const { good, bad, named, stale, corrected } = story;
  const returning = (next: Policy, live = good): string[] =>
    atOnce(returningChanges({ kept: good, withdrawn: bad, next, live }));
  expect(returning(bad)).toContain(named);
  for (const next of stale) expect(returning(next)).toEqual([named]);
  for (const next of [good, ...corrected]) expect(returning(next)).toEqual([]);
  for (const next of stale) expect(returning(next, bad)).toEqual([]);
});

const bad = file("/a", "bad");
const better = file("/b", "better");
const roles = [line("web*", "web"), line("db*", "db")];
const byRole = (ofWeb: Resource, ofDb: Resource, lines = roles): Policy =>
  policy([crate("web", [ofWeb]), crate("db", [ofDb])], lines);
const byPort = (ofWeb: string, ofDb: string, usual = "80", more: readonly Resource[] = []): Policy =>
  policy(
    [crate("all", [usingPort, ...more], [["port", usual]])],
    [line("web*", "all", [["port", ofWeb]]), line("db*", "all", [["port", ofDb]]), line("*", "all")],
  );
const byCrates = (ofWeb: string, ofDb: string): Policy =>
  policy([...two, crate("motd", [motd])], [line("web*", ofWeb), line("db*", ofDb)]);
const onlyDb = [file("/b", "b", under("port != 81"))];
const ported = file("/c", "{{port}}");
const catchAll = line("*", "db");

test.each<[string, Policy, Policy, Policy, string[]]>([
  ["another role's crate", byRole(a, b), byRole(bad, better), byRole(a, better), []],
  ["another role's value", byPort("1", "1"), byPort("2", "3"), byPort("1", "3"), []],
  ["a default that it replaces", byPort("1", "1"), byPort("2", "1", "81"), byPort("1", "1", "81"), []],
  [
    "a resource that it leaves out",
    byPort("81", "5"),
    byPort("81", "5", "80", [motd, ...onlyDb]),
    byPort("81", "5", "80", onlyDb),
    [],
  ],
  ["its own change", byRole(a, b), byRole(bad, better), byRole(bad, better), ["crate web: file /a"]],
  [
    "its change, though it is moved away",
    byRole(a, b),
    byRole(bad, b),
    byRole(bad, b, [line("web1", "db"), ...roles]),
    ["crate web: file /a"],
  ],
  ["its edit in another crate", byRole(a, a), byRole(bad, bad), byRole(a, bad), ["crate db: file /a"]],
  ["its value in another line", byPort("1", "5"), byPort("2", "2"), byPort("1", "2"), ["line db*: variable port"]],
  [
    "its new crate in another line",
    byCrates("web", "db"),
    byCrates("web motd", "db motd"),
    byCrates("web", "db motd"),
    ["line db*: its crates"],
  ],
  [
    "its lost crate in another line",
    byCrates("web motd", "db motd"),
    byCrates("web", "db"),
    byCrates("web motd", "db"),
    ["line db*: its crates"],
  ],
  [
    "the order that moved it",
    withLines(...roles, catchAll),
    withLines(catchAll, ...roles),
    withLines(line("web1", "web"), catchAll, ...roles),
    ["the order of the lines"],
  ],
  [
    "any change, if it would get the same again",
    byPort("1", "1"),
    byPort("1", "2", "81", [ported]),
    byPort("1", "1", "81", [ported]),
    ["crate all: variable port"],
  ],
  ["any change, if it got none", byRole(a, b), byRole(a, better), byRole(motd, better), ["crate db: file /b"]],
])("WV-118 after web1 has failed, a publish keeps %s", (_, kept, withdrawn, next, barred) => {
  const victims = ["web1" as Hostname];
  expect(atOnce(returningChanges({ kept, withdrawn, next, live: null }))).not.toEqual([]);
  expect(atOnce(returningChanges({ kept, withdrawn, next, live: null, victims }))).toEqual(barred);
});

const lines = (...texts: string[]): Policy => web(file("/a", texts.join("\n")));

test.each<[string, Policy, Policy, Policy, boolean]>([
  ["is beside another edit", web(a), web(a, b), web(a, b, motd), true],
  ["is undone", web(a), web(a, b), web(a, motd), false],
  ["is replaced", lines("1", "2"), lines("1", "x"), lines("1", "y"), false],
  ["has one of two lines mended", lines("1", "2"), lines("x", "y"), lines("x", "z"), true],
  ["still lacks a line", lines("1", "2", "3"), lines("1", "x"), lines("1", "y"), true],
  [
    "is a new crate with one resource mended",
    web(a),
    policy(two),
    policy([crate("web", [a]), crate("db", [file("/b", "c")])]),
    true,
  ],
  ["is a source that is edited again", web(sourced("1")), web(sourced("2")), web(sourced("3")), true],
  ["is a source that is put back", web(sourced("1")), web(sourced("2")), web(sourced("1")), false],
  ["is a removal", web(a, b), web(a), web(a, motd), true],
  ["is a value", withPort("1"), withPort("2"), withPort("2", ["other", "x"]), true],
])("WV-133 a staged change that %s", (_, base, staged, next, isCarried) => {
  expect(atOnce(carriedChanges(base, staged, next)).length > 0).toBe(isCarried);
});
