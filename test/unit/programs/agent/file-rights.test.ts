/** Files of which only mode and owner are kept. */
import {
  appendFileSync,
  chmodSync,
  existsSync,
  linkSync,
  mkdirSync,
  readFileSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import type { FileResource, Resource } from "../../../../src/core/policy/resource.ts";
import { a, resultsIn } from "../../../support/apply-catalog.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

const isRoot = process.geteuid?.() === 0;
const rights = (says: Partial<FileResource> = {}) => a("file", { rightsOnly: true, mode: "0640", ...says });

function machine() {
  const root = tempFolder();
  const stateFolder = tempFolder();
  const file = join(root, "file");
  const guarded = (type: "keep" | "undo", ...resources: Resource[]) =>
    resultsIn(root, resources, { stateFolder, guard: { type, key: "k", before: () => [] } });
  const run = async (...resources: Resource[]): Promise<string[]> => {
    const foretold = await resultsIn(root, resources, { dryRun: true });
    expect(await resultsIn(root, resources)).toEqual(foretold);
    return foretold;
  };
  return {
    root,
    file,
    run,
    guarded,
    state: () => `${(statSync(file).mode & 0o7777).toString(8)} ${readFileSync(file, "utf8")}`,
  };
}

test("the file itself gets the mode, and keeps its content", async () => {
  const { file, run, state } = machine();
  writeFileSync(file, "mine", { mode: 0o604 });
  const { ino } = statSync(file);
  expect(await run(rights())).toEqual(["changed"]);
  expect(await run(rights())).toEqual(["ok"]);
  expect({ state: state(), ino: statSync(file).ino }).toEqual({ state: "640 mine", ino });
});

test("a missing file fails, is passed over or is made, and a link is not followed", async () => {
  const { root, run, state } = machine();
  symlinkSync("file", join(root, "link"));
  const skipped = ["/file", "/no/file"].map((path) => rights({ path, ifMissing: "skip" }));
  expect(await run(rights(), rights({ path: "/link" }))).toEqual(["failed FILE_NOT_THERE", "failed PATH_TAKEN"]);
  expect(await run(...skipped)).toEqual(["ok", "ok"]);
  expect(await run(rights({ ifMissing: "create" }))).toEqual(["changed"]);
  expect(state()).toBe("640 ");
});

test.for([true, false])("it goes together with lines, in either order (file there: %s)", async (isThere) => {
  for (const resources of [
    [rights(), a("line")],
    [a("line"), rights()],
  ]) {
    const { file, run, state } = machine();
    if (isThere) writeFileSync(file, "", { mode: 0o600 });
    await run(...resources);
    expect(state()).toBe("640 line\n");
    expect(await run(...resources)).toEqual(["ok", "ok"]);
  }
});

test("a guard takes the mode back and leaves what was written since", async () => {
  const { root, file, guarded, state } = machine();
  writeFileSync(file, "one\n", { mode: 0o600 });
  await guarded("keep", rights(), ...["/empty", "/used"].map((path) => rights({ path, ifMissing: "create" })));
  for (const path of [file, join(root, "used")]) appendFileSync(path, "two\n");
  await guarded("undo");
  expect([state(), ...["empty", "used"].map((name) => existsSync(join(root, name)))]).toEqual([
    "600 one\ntwo\n",
    false,
    true,
  ]);
  for (const resources of [
    [rights(), a("line")],
    [a("line"), rights()],
  ]) {
    await guarded("keep", ...resources);
    await guarded("undo");
    expect(state()).toBe("600 one\ntwo\n");
  }
});

test.skipIf(!isRoot)("a new owner ends set-user-id, and in a folder of others nobody gains a file", async () => {
  const { root, file, run, state } = machine();
  writeFileSync(file, "x");
  chmodSync(file, 0o4755);
  expect(await run(rights({ mode: null, owner: "4242" }))).toEqual(["changed"]);
  expect(state()).toBe("755 x");
  mkdirSync(join(root, "open"));
  chmodSync(join(root, "open"), 0o777);
  linkSync(file, join(root, "open/second"));
  for (const name of ["private", "program"]) writeFileSync(join(root, "open", name), "x", { mode: 0o600 });
  const wanted = [
    rights({ path: "/open/second" }),
    rights({ path: "/open/private" }),
    rights({ path: "/open/program", mode: "4600" }),
  ];
  expect(await run(...wanted)).toEqual(wanted.map(() => "failed PATH_UNSAFE"));
});
