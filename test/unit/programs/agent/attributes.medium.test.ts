/** Access control lists and extended attributes of files that are replaced, set and read as their raw bytes. */
import { execFileSync, spawnSync } from "node:child_process";
import { chmodSync, chownSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import type { Resource } from "../../../../src/core/policy/resource.ts";
import { a, applyIn, resultsIn } from "../../../support/apply-catalog.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

const trial = "import os,tempfile; f = tempfile.NamedTemporaryFile(); os.setxattr(f.name, 'user.x', b'')";
const canSet = spawnSync("python3", ["-c", trial]).status === 0;
if (!canSet) process.stderr.write("\n*** SKIPPED: no way to set them, attributes of files were NOT tested ***\n\n");

const listName = "system.posix_acl_access";
/** `user:33:r--` beside the mode, as the kernel keeps it: a tag, rights and an id for each entry. */
const listWith = (mode: string): string =>
  [
    "02000000",
    `01000${mode[1]}00ffffffff`,
    "0200040021000000",
    "04000400ffffffff",
    `10000${mode[2]}00ffffffff`,
    `20000${mode[3]}00ffffffff`,
  ].join("");

function setAttributes(path: string): void {
  const each = "[os.setxattr(sys.argv[1], name, bytes.fromhex(value)) for name, value in json.loads(sys.argv[2])]";
  const values = JSON.stringify([
    [listName, listWith("0640")],
    ["user.origin", "6d"],
  ]);
  execFileSync("python3", ["-c", `import os,sys,json; ${each}`, path, values]);
}

function attributesOf(path: string): unknown {
  const all = "{name: os.getxattr(sys.argv[1], name).hex() for name in os.listxattr(sys.argv[1])}";
  const script = `import os,sys,json; print(json.dumps(${all}))`;
  return JSON.parse(execFileSync("python3", ["-c", script, path]).toString());
}

const changes: readonly (readonly [Resource, string, string])[] = [
  [a("line", { line: "port=2", replaces: "port=" }), "port=2\n", "0640"],
  [a("file", { content: "new" }), "new", "0640"],
  [a("file", { content: "new", check: "test -s %s" }), "new", "0640"],
  // The rights of the group bound the list, as after chmod.
  [a("file", { content: "new", mode: "0600" }), "new", "0600"],
  [a("file", { content: "port=1\n", mode: "0644" }), "port=1\n", "0644"],
];
test.skipIf(!canSet).each(changes)(
  "RS-31 a file keeps its access list and attributes: %j",
  async (resource, content, mode) => {
    const root = tempFolder();
    const path = join(root, "file");
    writeFileSync(path, "port=1\n");
    chmodSync(path, 0o640);
    setAttributes(path);
    const before = statSync(path).ino;
    expect(await resultsIn(root, [resource])).toEqual(["changed"]);
    expect(statSync(path).ino).not.toBe(before);
    expect(readFileSync(path, "utf8")).toEqual(content);
    expect((statSync(path).mode & 0o7777).toString(8)).toEqual(mode.slice(1));
    expect(attributesOf(path)).toEqual({ [listName]: listWith(mode), "user.origin": "6d" });
    expect(readdirSync(root)).toEqual(["file"]);
    expect(await resultsIn(root, [resource])).toEqual(["ok"]);
  },
);

test.runIf(canSet && process.geteuid?.() === 0)("a file that the guard puts back has its capabilities", async () => {
  const root = tempFolder();
  const stateFolder = tempFolder();
  const path = join(root, "file");
  writeFileSync(path, "old", { mode: 0o755 });
  chownSync(path, 1234, 1235);
  setAttributes(path);
  // cap_net_bind_service=ep
  const capability = "0100000200040000000000000000000000000000";
  const set = `import os,sys; os.setxattr(sys.argv[1], 'security.capability', bytes.fromhex('${capability}'))`;
  execFileSync("python3", ["-c", set, path]);
  const before = attributesOf(path);
  await applyIn(root, [a("file", { content: "new" })], {
    stateFolder,
    guard: { type: "keep", key: "k", before: () => [] },
  });
  await applyIn(root, [], { stateFolder, guard: { type: "undo", key: "k" } });
  expect(readFileSync(path, "utf8")).toBe("old");
  expect(attributesOf(path)).toEqual(before);
});
