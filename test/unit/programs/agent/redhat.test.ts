/** What the agent does differently in the Red Hat family. The programs are stand-ins, so no real label is set. */
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { release } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { sampleFacts } from "../../../../src/core/policy/facts.ts";
import { envoyValues } from "../../../../src/core/policy/fill.ts";
import { gatherFacts } from "../../../../src/programs/agent/machine-facts.ts";
import type { RunProgram } from "../../../../src/programs/agent/resources/commands/program.ts";
import { Dnf } from "../../../../src/programs/agent/resources/packages/dnf.ts";
import { a, applyIn, outcomeIn, refreshesInMemory, resultsIn } from "../../../support/apply-catalog.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

const values = envoyValues("web", { ...sampleFacts, family: "redhat" });
const saying =
  (output: string, code = 0): RunProgram =>
  () =>
    Promise.resolve({ type: "exit", code, output });

/** A root with SELinux, and the paths in it that were there when restorecon got them. */
function labeling(): { root: string; labeled: string[]; over: { run: RunProgram; hasSelinux: true } } {
  const root = tempFolder();
  const labeled: string[] = [];
  const run: RunProgram = (words, options) => {
    if (words[0] === "restorecon")
      labeled.push(...words.filter((one) => existsSync(one)).map((one) => one.slice(root.length)));
    return saying("")(words, options);
  };
  return { root, labeled, over: { run, hasSelinux: true } };
}

test("new entries get their labels; replaced files, dry runs and runs without changes call nothing", async () => {
  const { root, labeled, over } = labeling();
  writeFileSync(join(root, "old"), "old");
  const all = [a("directory", { path: "/a/b" }), a("file"), a("symlink"), a("file", { path: "/old" })];
  const refreshes = refreshesInMemory();
  for (const dryRun of [true, false, false]) await applyIn(root, all, { ...over, refreshes, dryRun });
  expect(labeled).toEqual(["/a", "/a/b", "/file", "/link"]);
});

test("a label that could not be set fails its resource until it is set", async () => {
  const { root, labeled, over } = labeling();
  const refreshes = refreshesInMemory();
  const results: string[] = [];
  for (const run of [saying("no", 1), saying("no", 1), over.run, over.run])
    results.push(...(await resultsIn(root, [a("file")], { ...over, refreshes, run })));
  expect({ results, labeled }).toEqual({
    results: ["failed LABEL_FAILED", "failed LABEL_FAILED", "ok", "ok"],
    labeled: ["/file"],
  });
});

test("a folder that the guard puts back gets its label", async () => {
  const { root, labeled, over } = labeling();
  mkdirSync(join(root, "folder"));
  const machine = { ...over, stateFolder: tempFolder() };
  await applyIn(root, [a("directory", { ensure: "absent" })], {
    ...machine,
    guard: { type: "keep", key: "k", before: () => [] },
  });
  await applyIn(root, [], { ...machine, guard: { type: "undo", key: "k" } });
  expect(labeled).toEqual(["/folder"]);
});

test.each([
  { name: "-y" },
  { name: "vim*" },
  { name: "@core" },
  { name: "a.rpm" },
  { version: "1.rpm" },
  { version: "1 -y" },
])("%j, which dnf would take for something else, is refused", async (says) => {
  expect(await resultsIn(null, [a("package", says)], { values, run: saying("") })).toEqual(["failed PACKAGE_NAME"]);
});

test.each(["/usr/bin/dnf5", "/usr/bin/microdnf", "none"])("dnf is not called if it is %s", async (path) => {
  await expect(new Dnf(saying(path), { dryRun: false }).change([])).rejects.toMatchObject({
    refusal: { code: "NO_APT" },
  });
});

test("a database that rpm cannot open does not make a package absent", async () => {
  const run = saying("error: cannot open Packages database\nno package provides package\n", 1);
  expect(await resultsIn(null, [a("package", { ensure: "absent" })], { values, run })).toEqual([
    "failed PACKAGE_FAILED",
  ]);
});

test("a locale is there, or its package is named", async () => {
  const over = { values, run: saying("C.utf8\nen_US.utf8\n") };
  expect(await outcomeIn(tempFolder(), a("locale"), over)).toBeNull();
  expect((await outcomeIn(tempFolder(), a("locale", { name: "de_DE.UTF-8" }), over))?.detail).toContain(
    "glibc-langpack-de,",
  );
});

test.each([
  ["a later kernel", [release(), `9${release()}`], "true"],
  ["an earlier one, and one of another sort", [release(), `0.${release()}`, `9${release()}+debug`], "false"],
  ["none that runs", [`9${release()}`], "false"],
])("whether a reboot is due with %s", (_what, kernels, isDue) => {
  const root = tempFolder();
  for (const path of ["etc/os-release", ...kernels.map((one) => `lib/modules/${one}/vmlinuz`)]) {
    mkdirSync(join(root, path, ".."), { recursive: true });
    writeFileSync(join(root, path), "ID=rocky");
  }
  expect(gatherFacts(root).reboot_due).toBe(isDue);
});
