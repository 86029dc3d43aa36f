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

test.skipIf(!hasApt)("what is there in any version, and what is absent, is ok", async () => {
  const machine = new AptMachine({ "hello 2.10": "" });
  machine.apt("install", "hello");
  const catalog = [a("package", { name: "hello" }), a("package", { name: "no-such-package", ensure: "absent" })];
  expect(await machine.apply(catalog)).toEqual(["ok", "ok"]);
  expect(await machine.apply([a("package", { name: "hello", version: "2.10" })])).toEqual(["ok"]);
});

test.skipIf(!isDebian)("a dry run says that another version needs new lists, or root", async () => {
  const other = await outcomeIn(null, a("package", { name: "dpkg", version: "9.9" }), { dryRun: true });
  if (process.geteuid?.() === 0) expect(other?.detail).toContain("no list of packages has it yet");
  else expect(other?.detail).toMatch(/^NEEDS_ROOT/);
});

test.skipIf(!hasApt)(
  "a listed package that came as a dependency outlasts autoremove, and notifies nothing",
  async () => {
    const machine = new AptMachine({
      "shop 1": "Depends: lib, tool, old, rest",
      "lib 1": "",
      "tool 1": "",
      "old 1": "",
      "rest 1": "",
    });
    const listed = (name: string) => a("package", { name, together: true, notify: ["command command"] });
    const restart = a("command", { refreshOnly: true });
    const marked = "changed: marked as manually installed";
    for (const dryRun of [true, false])
      expect(await machine.apply([a("package", { name: "shop" }), listed("lib"), restart], dryRun)).toEqual([
        "changed: installed",
        marked,
        "ok",
      ]);
    for (const dryRun of [true, false])
      expect(await machine.apply([listed("tool"), listed("lib"), restart], dryRun)).toEqual([marked, "ok", "ok"]);
    machine.offer("old 2", "");
    await machine.apply([a("package", { name: "old", version: "2" })]);
    machine.apt("remove", "--autoremove", "shop");
    expect(machine.installed()).toBe("lib 1, old 2, tool 1");
  },
);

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
