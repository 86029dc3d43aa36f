/** The crates of docs/examples, as a reader would copy them. */
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { readStacksFolder } from "../../../../src/adapters/compiler/folder.ts";
import { problemText } from "../../../../src/adapters/yaml/problem.ts";
import { tempFolder } from "../../../support/temp-folder.ts";
import { readFolderPolicy } from "../../../../src/programs/authoring/folder-policy.ts";

const docs = join(import.meta.dirname, "../../../../docs");
const key = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEB admin";

function problemsIn(folder: string): readonly string[] {
  const read = readStacksFolder(folder);
  return (read.ok ? read.warnings : read.problems).map(problemText);
}

test("the examples are a valid policy once they have the admin's key, and not before", () => {
  const stacks = tempFolder();
  cpSync(join(docs, "examples"), stacks, { recursive: true });
  expect(problemsIn(stacks)).toEqual([expect.stringContaining("admin_key")]);
  const envoys = join(stacks, "envoys.vgo");
  writeFileSync(envoys, readFileSync(envoys, "utf8").replace(/# admin_key: .*/u, `admin_key: ${key}`));
  expect(problemsIn(stacks)).toEqual([]);
});

test.each(["time", "node_exporter"])("the manual shows the crate %s as it is", (name) => {
  const crate = readFileSync(join(docs, `examples/configcrates/${name}.vgo`), "utf8");
  expect(readFileSync(join(docs, "reference/examples.md"), "utf8")).toContain(crate);
});

test("one example can be tried without the values that another needs", () => {
  expect(readFolderPolicy("examples", docs, { crate: ["os_hardening"] }).warnings).toEqual([]);
});
