/** The tests of `vigo-spanner/sim` as its users have it: in an empty project, with nothing but its page of the manual. */
import { spawnSync } from "node:child_process";
import { cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { lastReleaseCommit } from "../../src/core/kernel/oldest-peer.ts";
import { tempFolder } from "../support/temp-folder.ts";
import { checkoutOf, git } from "./releases.ts";

const top = join(import.meta.dirname, "..", "..");
const page = readFileSync(join(top, "docs/reference/library.md"), "utf8");
const examples = examplesIn(page);

/** The blocks of a page that begin with the name of a file. */
function examplesIn(markdown: string): Record<string, string> {
  return Object.fromEntries(
    Array.from(markdown.matchAll(/^```\w+\n((?:\/\/|#) (\S+\.\w+)\n.*?)^```/gmsu), ([, text = "", name = ""]) => [
      name,
      text,
    ]),
  );
}

/** Runs Node in the project, and returns what it has printed. */
type Node = (...words: string[]) => string;

/** A project with the package, these files, and links to some packages of a checkout. */
function project(
  installed: string,
  files: Readonly<Record<string, string>>,
  packages: readonly string[] = [],
  from = top,
): Node {
  const cwd = tempFolder();
  // The library needs no other package.
  const filter = (path: string): boolean => path !== join(installed, "node_modules");
  cpSync(installed, join(cwd, "node_modules/vigo-spanner"), { recursive: true, filter });
  for (const name of packages) {
    mkdirSync(dirname(join(cwd, "node_modules", name)), { recursive: true });
    symlinkSync(join(from, "node_modules", name), join(cwd, "node_modules", name));
  }
  for (const [name, text] of Object.entries({ "package.json": "{}", ...files })) writeFileSync(join(cwd, name), text);
  return (...words) => {
    const env = { PATH: process.env["PATH"], NO_COLOR: "1" };
    const { status, stdout, stderr } = spawnSync(process.execPath, words, { cwd, env, encoding: "utf8" });
    expect(status, stdout + stderr).toBe(0);
    return stdout + stderr;
  };
}

const strictly = [
  join(top, "node_modules/typescript-native/bin/tsc"),
  ..."--noEmit --strict --exactOptionalPropertyTypes --target es2025 --lib es2025".split(" "),
];

const typed = `import { play, start, type Machine, type Scenario } from "vigo-spanner/sim";
const scenario: Scenario = { name: "a", bolts: { count: 1 }, steps: [{ at: "0s", do: "found", on: "b1" }] };
export const machines: readonly Machine[] = start(scenario).machines();
export const rows: number | undefined = start(scenario).bolt("b1").status?.rows;
start(scenario).inject({ fault: "crash-loop", bolt: "b1", every: "2s" }, "1m");
// @ts-expect-error
play({ ...scenario, steps: [{ at: "0s", do: "fuond", on: "b1" }] });
// @ts-expect-error
start(scenario).inject({ fault: "crash", bolts: "b1" });
// @ts-expect-error
start(scenario).oracle("a", () => true);`;

const imports = `import { createRequire } from "node:module";
const require = createRequire(import.meta.url);
const traces = () => [Reflect.ownKeys(globalThis).map(String), process.eventNames().map(String), Object.keys(Reflect),
  process.getActiveResourcesInfo().filter((kind) => !/Req/.test(kind)), process.exitCode, Error.stackTraceLimit].join();
// Node opens stderr as soon as anything imports node:util.
await import("node:util");
const before = traces();
const names = Object.keys(await import("vigo-spanner/sim"));
if (traces() !== before) throw new Error(before + " became " + traces());
for (const path of ["package", "package.json", "docs/schemas/scenario.schema", "docs/schemas/scenario.schema.json",
  ".build/run/sim/main.js", "src/programs/bin/vigosim.mjs", "scenarios/admission/found-and-join.yaml"])
  require.resolve("vigo-spanner/" + path);
console.log(names.join(" "));`;

const shrinks = `import { readFileSync } from "node:fs";
import { fuzz, plantBug, play } from "vigo-spanner/sim";
const setup = (sim) => sim.oracle("nobody is down", (world) => world.bolts().find(({ isUp }) => !isUp)?.name);
const { failure } = fuzz({ about: "membership", seeds: [37, 80], setup });
const again = play(failure.scenario, { setup });
again.writeReport("report.html");
const faults = failure.scenario.steps.filter((one) => "fault" in one).length;
const codeOf = (edit) => plantBug(edit).then(() => "planted", ({ code }) => code);
console.log(JSON.stringify({
  faults,
  isSame: again.fingerprint === failure.result.fingerprint,
  isReported: /<strong>nobody is down<.*<script>/s.test(readFileSync("report.html", "utf8")),
  codes: [await codeOf({ replace: "no such text", with: "" }), await codeOf({ replace: "if (left + underway", with: "(" })],
}));`;

/** `installed` is the folder of the unpacked package. */
export function libraryTests(installed: string): void {
  test("the library exports what is promised, and does nothing on import; deep paths still resolve", () => {
    const node = project(installed, { "imports.mjs": imports });
    expect(node("imports.mjs")).toBe("fuzz loadScenario plantBug play scenarioText scenarios shrink start\n");
  });

  test("the types of the library compile in a strict project that has no other package", () => {
    const node = project(installed, { "typed.mts": typed });
    node(...strictly, "--module", "nodenext", "typed.mts");
    node(...strictly, "--module", "esnext", "--moduleResolution", "bundler", "typed.mts");
  });

  test("the examples of the manual have the right types, and pass under node:test and vitest", () => {
    const tests = Object.keys(examples).filter((name) => name.endsWith(".test.mjs"));
    expect(tests.length).toBe(4);
    expect(page.match(/^```js/gmu)?.length).toBe(4);
    expect(examples["rollback.test.mjs"]?.split("\n").length).toBeLessThan(40);
    const node = project(installed, examples, ["fast-check", "@types/node"]);
    node(...strictly, "--module", "nodenext", "--types", "node", "--allowJs", "--checkJs", ...tests);
    expect(node("--test", "--test-reporter=tap", ...tests)).toMatch(/^# pass 6$/mu);
    const rewritten = Object.entries(examples).map(([name, text]) => [name, text.replace('"node:test"', '"vitest"')]);
    const withVitest = project(installed, Object.fromEntries(rewritten) as typeof examples, ["fast-check", "vitest"]);
    expect(withVitest("node_modules/vitest/vitest.mjs", "run", "--no-isolate", "--maxWorkers=1")).toMatch(/6 passed/u);
  });

  test("the examples of the last release's manual are today's, or still have the right types and pass", () => {
    const released = examplesIn(git("show", `${lastReleaseCommit}:docs/reference/library.md`));
    const tests = Object.keys(released).filter((name) => name.endsWith(".test.mjs"));
    expect(tests).not.toEqual([]);
    if (Object.entries(released).every(([name, text]) => examples[name] === text)) return;
    const node = project(installed, released, ["fast-check", "@types/node"], checkoutOf(lastReleaseCommit));
    node(...strictly, "--module", "nodenext", "--types", "node", "--allowJs", "--checkJs", ...tests);
    node("--test", ...tests);
  });

  test("each bug that the manual lists can be planted", () => {
    const rows = [...page.matchAll(/^\| a [^|]+ \| `(.+?)` \| `(.+)` \|$/gmu)];
    const edits = rows.map(([, replace, other]) => ({ replace, with: other }));
    const plants = `await (await import("vigo-spanner/sim")).plantBug(...${JSON.stringify(edits)});`;
    expect(edits.length).toBe(4);
    expect(project(installed, { "plants.mjs": plants })("plants.mjs")).toBe("");
  });

  test("the library shrinks and reports what an own oracle finds, and refuses a bug that does not fit", () => {
    expect(JSON.parse(project(installed, { "shrinks.mjs": shrinks })("shrinks.mjs"))).toEqual({
      faults: 1,
      isSame: true,
      isReported: true,
      codes: ["MUTANT_INVALID", "MUTANT_INVALID"],
    });
  });
}
