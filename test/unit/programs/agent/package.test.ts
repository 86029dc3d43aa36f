/** Packages by the machine's own apt and dpkg, and what is refused without asking them. */
import { execFileSync } from "node:child_process";
import { existsSync } from "node:fs";
import { expect, test } from "vitest";
import { Apt } from "../../../../src/programs/agent/resources/packages/apt.ts";
import { checkPackage } from "../../../../src/programs/agent/resources/packages/package.ts";
import { createProgramRunner, type RunProgram } from "../../../../src/programs/agent/resources/commands/program.ts";
import type { ResourceContext } from "../../../../src/programs/agent/resources/context.ts";
import type { PackageResource } from "../../../../src/core/policy/resource.ts";
import { a, outcomeIn, resultsIn } from "../../../support/apply-catalog.ts";
import { AptMachine, hasApt } from "../../../support/apt-machine.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

const isDebian = existsSync("/usr/bin/apt-get") && existsSync("/usr/bin/dpkg-query");
if (!isDebian) process.stderr.write("\n*** SKIPPED: no apt here, packages were NOT tested ***\n\n");
const names: readonly Partial<PackageResource>[] = [
  { name: "-o" },
  { name: "hello-" },
  { name: "hello*" },
  { name: "^hello$" },
  { name: "hello/sid" },
  { name: "Hello" },
  { name: "hello", version: "-1" },
  { name: "hello", version: "1 --purge" },
];
test.each(names)("%j, which apt would take for something else, is refused", async (says) => {
  expect(await resultsIn(null, [a("package", says)])).toEqual(["failed PACKAGE_NAME"]);
});

test("packages are not touched inside a root", async () => {
  const told = await outcomeIn(tempFolder(), a("package", { name: "hello" }));
  expect(told?.detail).toMatch(/^PACKAGE_IN_ROOT: Packages belong to the whole machine; .*\(hello\)/);
});

test.skipIf(!isDebian)("what is there in any version, and what is absent, is ok", async () => {
  const version = execFileSync("dpkg-query", ["-W", "-f", "$" + "{Version}", "dpkg"]).toString();
  const catalog = [a("package", { name: "dpkg" }), a("package", { name: "no-such-package", ensure: "absent" })];
  expect(await resultsIn(null, catalog)).toEqual(["ok", "ok"]);
  expect(await resultsIn(null, [a("package", { name: "dpkg", version })])).toEqual(["ok"]);
  const other = await outcomeIn(null, a("package", { name: "dpkg", version: "9.9" }), { dryRun: true });
  if (process.geteuid?.() === 0) expect(other?.detail).toContain("no list of packages has it yet");
  else expect(other?.detail).toMatch(/^NEEDS_ROOT/);
});

test.skipIf(!hasApt)("a package is installed, found so, removed, and refused in a version nobody has", async () => {
  const machine = new AptMachine({ "hello 2.10": "" });
  const present = a("package", { name: "hello" });
  const gone = a("package", { name: "hello", ensure: "absent" });
  expect(await machine.apply([present], true)).toEqual(["changed: installed"]);
  expect(machine.installed()).toBe("");
  expect(await machine.apply([present])).toEqual(["changed: installed"]);
  expect(machine.installed()).toBe("hello 2.10");
  expect(await machine.apply([present])).toEqual(["ok"]);
  expect(await machine.apply([gone])).toEqual(["changed: removed, it was 2.10"]);
  expect(await machine.apply([gone])).toEqual(["ok"]);
  const [unknown] = await machine.apply([a("package", { name: "hello", version: "0.0.1" })]);
  expect(unknown).toMatch(/^failed: PACKAGE_UNKNOWN: .*\(hello=0\.0\.1\); next: apt-cache policy hello/);
  expect(machine.installed()).toBe("");
});

test.skipIf(!isDebian)("a package of which apt tells a lot is offered all the same", async () => {
  const really = createProgramRunner(null);
  // Such descriptions are not everywhere, and nothing is installed here.
  const run: RunProgram = ([program, ...words], options) => {
    if (program === "dpkg-query") return really([program, ...words], options);
    if (program !== "apt-cache") return Promise.resolve({ type: "exit", code: 0, output: "" });
    return really(["sh", "-c", "echo 'Package: large'; head -c 90000 /dev/zero | tr '\\0' x"], options);
  };
  const ctx = { tree: { root: null }, apt: new Apt(run), run } as unknown as ResourceContext;
  const look = await checkPackage(a("package", { name: "no-such-package" }), ctx);
  if (look.type !== "differs") throw new Error(look.type);
  await look.apply();
});

test.skipIf(!hasApt)("a virtual package is refused with the names of those that provide it", async () => {
  const machine = new AptMachine({ "postfix 3.7": "Provides: mta", "exim 4.9": "Provides: mta" });
  const [told] = await machine.apply([a("package", { name: "mta" })]);
  expect(told).toMatch(/^failed: PACKAGE_VIRTUAL: .* that provides it: (exim, postfix|postfix, exim)\. \(mta\)/);
});

test.skipIf(!hasApt)("a package for all architectures is there by every name that apt takes", async () => {
  const machine = new AptMachine({ "tool 1.0": "" });
  const name = `tool:${execFileSync("dpkg", ["--print-architecture"]).toString().trim()}`;
  expect(await machine.apply([a("package", { name })])).toEqual(["changed: installed"]);
  expect(await machine.apply([a("package", { name })])).toEqual(["ok"]);
  expect(await machine.apply([a("package", { name, ensure: "absent" })])).toEqual(["changed: removed, it was 1.0"]);
  expect(machine.installed()).toBe("");
});
