/** The folder that a run keeps open while it only looks. */
import { mkdirSync, readFileSync, renameSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { FileTree, MissingFolder } from "../../../../src/programs/agent/resources/files/file-tree.ts";
import { a, resultsIn } from "../../../support/apply-catalog.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

function rootWithFile(): string {
  const root = tempFolder();
  mkdirSync(join(root, "old"));
  writeFileSync(join(root, "old", "a"), "a");
  return root;
}

test("a folder is walked to once while it is held", () => {
  const root = rootWithFile();
  const tree = FileTree.open(root, null);
  const read = (): string => tree.within("/old/a", (at) => readFileSync(at.systemPath("a"), "utf8"));
  tree.hold();
  read();
  renameSync(join(root, "old"), join(root, "moved"));
  expect(read()).toBe("a");
  tree.release();
  expect(read).toThrow(MissingFolder);
});

test("a change goes where its path leads by then", async () => {
  const root = rootWithFile();
  mkdirSync(join(root, "new"));
  symlinkSync("old", join(root, "current"));
  const check = 'ln -sfn new "$VIGO_ROOT/current"; test -f %s';
  expect(await resultsIn(root, [a("file", { path: "/current/a", content: "b", check })])).toEqual(["changed"]);
  expect(["old", "new"].map((name) => readFileSync(join(root, name, "a"), "utf8"))).toEqual(["a", "b"]);
});

test.each([
  ["ok", "ä", [0xc3, 0xa4]],
  ["changed", "ab", [0x61, 0x63]],
  ["changed", "\ufffd", [0xf0, 0x90, 0x80]],
])("a file of the wanted length is compared byte for byte: %s for %s", async (result, content, bytes) => {
  const root = tempFolder();
  writeFileSync(join(root, "file"), Buffer.from(bytes));
  expect(await resultsIn(root, [a("file", { content })], { stateFolder: tempFolder() })).toEqual([result]);
});
