/** Conditions with `exists`, from the crate to the disk and to a simulated machine. */
import { rmSync } from "node:fs";
import { expect, test } from "vitest";
import { Catalogs } from "../../../../sim/world/machine.ts";
import { encodeCatalog, levelOf } from "../../../../src/core/policy/codec.ts";
import { sampleFacts } from "../../../../src/core/policy/facts.ts";
import { catalogOf, CrateMachine, keeping, reverting } from "../../../support/crate-machine.ts";

const file = (path: string, when: string, content = "x"): string =>
  `{file: ${path}, content: ${content}, when: '${when}'}`;

test.for([
  ['exists("/d/a")', true],
  ['exists("/d/")', true],
  ['exists("/etc/passwd")', false],
  ['exists("/d/a/b")', false],
  ['exists("/no") or exists("/d") and not exists("/d/b")', true],
  ['exists("{{ folder }}/{{name}}") and envoy.processors > 0', true],
  ['exists("/{{ envoy.hostname }}")', true],
  ['exists("/{{ odd }}")', true],
  ['exists(whole) and exists(folder ~ "/a")', true],
] as const)("%s is %s", async ([when, holds]) => {
  const machine = new CrateMachine({ "d/a": "", "web-1.example": "", 'q")': "" });
  const catalog = catalogOf(
    file("/f", when, '"{{ name }}{{ odd }}{{ whole }}"'),
    `folder: /d, name: a, odd: 'q")', whole: "{{ folder }}/a"`,
  );
  expect(levelOf(catalog)).toBe(6);
  expect(await machine.thrice(catalog)).toEqual(holds ? ["changed", "changed", "ok"] : ["skipped", "", ""]);
});

test("each item asks for its own path, and a variable may still be named exists", async () => {
  const each = `{file: "/{{ item }}/f", content: x, each: [a, b], when: 'exists and exists("/{{ item }}")'}`;
  const machine = new CrateMachine({ "b/x": "" });
  expect(await machine.run(catalogOf(each, "exists: true"))).toBe("changed");
  expect(machine.read("b/f")).toBe("x");
});

test("it is decided at its turn, and what depends on one that is left out is applied", async () => {
  const catalog = catalogOf(`${file("/a", 'exists("/d")')}, {directory: /d, depends_on: [file /a]},
    ${file("/b", 'exists("/d")')}, ${file("/c", 'not exists("/d")')}`);
  const results = ["skipped, changed, changed, skipped", "changed, changed", "changed, ok, ok"];
  expect(await new CrateMachine().thrice(catalog)).toEqual(results);
  const simulated = new Catalogs().resources({ fingerprint: "f", bytes: encodeCatalog(catalog) }, "h1", sampleFacts);
  expect(simulated?.map(({ id }) => id)).toEqual(["file /a", "directory /d", "file /b"]);
});

test("a dry run does not guess what a command makes, unless the answer does not matter", async () => {
  const catalog = catalogOf(`{command: c, run: touch m, creates: /m}, ${file("/a", 'exists("/m")')},
    ${file("/b", 'exists("/m") or exists("/there")')}`);
  const results = ["changed, unknown, changed", "changed, changed, changed", "ok, ok, ok"];
  expect(await new CrateMachine({ there: "" }).thrice(catalog)).toEqual(results);
});

test("one resource has a declaration for each case, and the guard reverts either", async () => {
  const catalog = catalogOf(`${file("/f", 'exists("/m")', "a")}, ${file("/f", 'not exists("/m")', "b")}`);
  const machine = new CrateMachine();
  expect(await machine.run(catalog, keeping)).toBe("changed");
  expect(machine.read("f")).toBe("b");
  machine.write({ m: "" });
  expect(await machine.run(catalog, keeping)).toBe("changed");
  expect(machine.read("f")).toBe("a");
  expect(await machine.run([], reverting)).toBe("changed");
  expect(machine.read("f")).toBe(null);
});

test("a false condition removes no job, and leaves no refresh owed", async () => {
  const catalog = catalogOf(`{cron: j, schedule: "@daily", run: x, when: 'exists("/m")'},
    {file: /f, content: x, notify: [command c]}, {command: c, run: "true", refresh_only: true, when: 'not exists("/m")'}`);
  const machine = new CrateMachine({ m: "" });
  expect(await machine.run(catalog)).toBe("changed, changed");
  rmSync(`${machine.root}/m`);
  for (const ms of [0, 9e6]) expect(await machine.run(catalog, { uptime: () => ({ boot: "", ms }) })).toBe("ok, ok");
});

test("a resource that is left out claims nothing from others", async () => {
  const catalog = catalogOf(`{directory: /a, when: 'exists("/no")'}, {directory: /a/b}`);
  expect(await new CrateMachine().run(catalog)).toBe("changed");
});

test.for([
  [file("/f", "exists(/a)"), 'exists("/etc/app")'],
  [file("/f", 'exists "/a"'), 'exists("/etc/app")'],
  [file("/f", '"/a" is exists'), 'exists("/etc/app")'],
  [file("/f", 'exists("/a/*")'), "one path"],
  [file("/f", "exists(name)"), "one path"],
  [file("/f", "exists(all)"), "use `each`"],
  [file("/f", 'exists("/{{ nmae }}")'), "Did you mean name"],
  [`${file("/f", 'exists("/a")', "a")}, ${file("/f", 'not exists("/b")')}`, "contradicts"],
] as const)("a publish refuses %s", ([resources, message]) => {
  expect(() => catalogOf(resources, "name: a, all: [/a]")).toThrow(message);
});

test("it works in edition 2, but not in an assertion", async () => {
  const second = (rest: string) => catalogOf("", "", { "configcrates/a.vgo": rest });
  const catalog = second(
    `resources: [{file: "/{{ item | upcase }}", content: x, each: [a, b], when: 'exists("/{{ item }}")'}]`,
  );
  expect(await new CrateMachine({ b: "" }).thrice(catalog)).toEqual(["skipped, changed", "changed", "ok"]);
  expect(() => second(`resources: []\nassert: [{that: 'exists("/a")', message: m}]`)).toThrow("cannot ask for a path");
});
