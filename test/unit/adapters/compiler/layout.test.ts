/** What else may lie in the folder of a policy, and what is taken for a mistake. */
import { chmodSync, mkdirSync, statSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { assert, expect, test } from "vitest";
import { readStacksFolder } from "../../../../src/adapters/compiler/folder.ts";
import { fillStacks, stacksReader } from "../../../../src/adapters/compiler/pull.ts";
import { isUnchanged, printOf } from "../../../../src/adapters/compiler/sources.ts";
import { unsafeStacks } from "../../../../src/adapters/compiler/writers.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

function stacksWith(paths: readonly string[], content: string | Uint8Array = "{}"): string {
  const folder = tempFolder();
  const write = (path: string, text: string | Uint8Array): void => {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  };
  write("envoys.vgo", '[{match: "*", crates: [web]}]');
  write("configcrates/web.vgo", "resources: [{directory: /srv}]");
  for (const path of paths) write(path, content);
  return folder;
}

function remarksOn(folder: string): string[] {
  const read = readStacksFolder(folder, "s");
  return read.ok
    ? read.warnings.map(({ file }) => `warned ${file}`)
    : read.problems.map(({ file }) => `refused ${file}`);
}

test("what cannot be policy is not read, whoever may write it, and changes no byte", () => {
  const others = `README.md LICENSE Makefile compose.yaml envoys.vgo.orig tests/envoys.vgo configcrates/Thumbs.db
    configcrates/README configcrates/#web.vgo# configcrates/web.yaml configcrates/old.vgo~ configcrates/vendor/db.vgo
    configcrates/._web.vgo secrets/db.vgo.example secrets/db.sops.yaml variables/README.md
    rollout.sh configcrates/Makefile configcrates/LICENSE.txt envoys.d/desktop.ini configcrates/gone.vgo.orig`.split(
    /\s+/u,
  );
  const folder = stacksWith(others, Uint8Array.of(0xff, 0xfe, 0));
  for (const path of others) chmodSync(join(folder, path), 0o666);
  symlinkSync("nowhere", join(folder, "result"));
  symlinkSync("../README.md", join(folder, "configcrates/README.md"));
  symlinkSync("../tests", join(folder, "configcrates/shared"));
  expect(remarksOn(folder)).toEqual([]);
  expect(readStacksFolder(folder)).toEqual(readStacksFolder(stacksWith([])));
  expect(unsafeStacks(folder, statSync(folder))).toBeNull();
});

test.each([
  ["refused", "configcrates/Db.vgo"],
  ["refused", "configcrates/db.VGO"],
  ["refused", "configcrates/db.yaml"],
  ["refused", "envoys.d/db.vog"],
  ["refused", "db.vgo"],
  ["refused", "rollout.yml"],
  ["warned", "configcrates/db"],
  ["refused", "rollout.vgo.txt"],
  ["warned", "rollouts.yaml"],
  ["warned", "rollout_vgo"],
  ["warned", "configcrates/Db"],
  ["refused", "envoys.d/db.conf"],
  ["refused", "envoys.d/db.example.com.yaml"],
  ["refused", "variables/db.vgo.j2"],
])("a misnamed file is pointed out: %s %s", (verdict, path) => {
  expect(remarksOn(stacksWith([path]))).toEqual([`${verdict} s/${path}`]);
});

test.each([
  ["refused", "envoy.d"],
  ["warned", "configcrate"],
  ["warned", "vars"],
  ["refused", "envoys.d/east"],
])("a misplaced folder is pointed out: %s %s", (verdict, path) => {
  expect(remarksOn(stacksWith([`${path}/db.vgo`]))).toEqual([`${verdict} s/${path}`]);
});

test("lines that lie several folders too deep are pointed out", () => {
  expect(remarksOn(stacksWith(["envoys.d/east/prod/db.vgo"]))).toEqual(["refused s/envoys.d/east"]);
});

test.each(["rollout.yaml", "rollout.vgo", "envoys.d/db.vgo"])("a link named %s is refused", (path) => {
  const folder = stacksWith(["envoys.d/README"]);
  symlinkSync(join(folder, "envoys.vgo"), join(folder, path));
  expect(remarksOn(folder)).toEqual([`refused s/${path}`]);
});

test("T42 a linked crate is never read, and stops only a policy that uses it", async () => {
  const folder = stacksWith([]);
  const alone = readStacksFolder(folder);
  symlinkSync("web.vgo", join(folder, "configcrates/db.vgo"));
  expect(remarksOn(folder)).toEqual(["warned s/configcrates/db.vgo"]);
  expect({ ...readStacksFolder(folder), warnings: [] }).toEqual(alone);
  assert(alone.ok);
  expect((await fillStacks(folder, alone.policy, stacksReader(folder), true)).removed).toEqual([]);
  expect(unsafeStacks(folder, statSync(folder))).toBeNull();
  writeFileSync(join(folder, "envoys.vgo"), '[{match: "*", crates: [web, db]}]');
  expect(remarksOn(folder)).toEqual(["refused s/envoys.vgo", "refused s/configcrates/db.vgo"]);
});

test("a misnamed file that appears after a dry run has the folder read again", () => {
  const folder = stacksWith([]);
  const read = readStacksFolder(folder);
  assert(read.ok);
  expect(isUnchanged(folder, printOf(read.policy))).toBe(true);
  writeFileSync(join(folder, "rollout"), "");
  expect(isUnchanged(folder, printOf(read.policy))).toBe(false);
});
