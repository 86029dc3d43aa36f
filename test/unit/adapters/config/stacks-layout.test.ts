/** What else may lie in the folder of a policy, and what is taken for a slip. */
import { chmodSync, mkdirSync, statSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { readStacksFolder } from "../../../../src/adapters/config/stacks-folder.ts";
import { unsafeStacks } from "../../../../src/adapters/config/stacks-writers.ts";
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
    configcrates/._web.vgo secrets/db.vgo.example secrets/db.sops.yaml variables/README.md`.split(/\s+/u);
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
  ["warned", "variables/db.vgo.txt"],
])("a misnamed file is pointed out: %s %s", (verdict, path) => {
  expect(remarksOn(stacksWith([path]))).toEqual([`${verdict} s/${path}`]);
});

test.each([
  ["refused", "envoy.d"],
  ["warned", "configcrate"],
  ["warned", "envoys.d/east"],
])("a misplaced folder is pointed out: %s %s", (verdict, path) => {
  expect(remarksOn(stacksWith([`${path}/db.vgo`]))).toEqual([`${verdict} s/${path}`]);
});
