/** A dry run against the run that follows it: each verdict is true, or says that it is not known. */
import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import type { Resource } from "../../../../src/core/policy/resource.ts";
import { a, applyIn, resultsIn } from "../../../support/apply-catalog.ts";
import { AptMachine, hasApt } from "../../../support/apt-machine.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

type Case = readonly [what: string, catalog: readonly Resource[], foreseen: string];

const first = (run: string): Resource => a("command", { name: "first", run });
const reload = a("command", { name: "reload", refreshOnly: true });
const notify = ["command reload"];

async function holds(...[, catalog, foreseen]: Case): Promise<void> {
  const root = tempFolder();
  writeFileSync(join(root, "old"), "old\n");
  const dry = await resultsIn(root, catalog, { dryRun: true });
  expect(dry.join(", ")).toBe(foreseen);
  const done = await resultsIn(root, catalog);
  expect(done.map((result, at) => (dry[at] === "unknown" ? "unknown" : result))).toEqual(dry);
}

test.each<Case>([
  ["a line below a new one", [a("line", { line: "[a]" }), a("line", { after: "[a]" })], "changed, changed"],
  ["a command whose file is made", [a("file"), a("command", { creates: "/file" })], "changed, ok"],
  [
    "a command whose file goes",
    [a("file", { path: "/old", ensure: "absent" }), a("command", { creates: "/old" })],
    "changed, changed",
  ],
  ["a link that leads nowhere", [a("symlink"), a("file", { path: "/link/x" })], "changed, failed NO_FOLDER"],
  ["a command without its folder", [a("command", { cwd: "/none" })], "failed NO_FOLDER"],
  ["the folder of a job", [a("cron"), a("file", { path: "/etc/x" })], "changed, changed"],
])("DY-1 %s", holds);

test.each<Case>([
  ["a folder by a command", [first("mkdir -p a/b"), a("file", { path: "/a/b/c" })], "changed, unknown"],
  ["a folder made twice", [first("mkdir folder"), a("directory")], "changed, unknown"],
  ["a command too late", [a("file", { path: "/a/c" }), first("mkdir a")], "failed NO_FOLDER, changed"],
  ["a file to take away", [first("touch file"), a("file", { ensure: "absent" })], "changed, unknown"],
  ["a file spoiled", [first("echo >> old"), a("file", { path: "/old", content: "old\n" })], "changed, unknown"],
  ["a file left alone", [first("true"), a("file", { path: "/old", content: "old\n" })], "changed, ok"],
  [
    "lines of a file to come",
    [first("echo line > file"), a("line", { line: "x" }), a("line")],
    "changed, unknown, unknown",
  ],
  ["an owner to come", [first("true"), a("file", { owner: "no-such-user" })], "changed, unknown"],
  ["what nothing mends", [first("true"), a("package")], "changed, failed PACKAGE_IN_ROOT"],
])("%s", holds);

test.each<Case>([
  ["a guard on a new file", [a("file"), a("command", { onlyIf: 'test -f "$VIGO_ROOT/file"' })], "changed, unknown"],
  ["a guard on another file", [a("file"), a("command", { unless: "grep -q old old" })], "changed, ok"],
  ["a guard that may read anything", [a("file"), a("command", { unless: "find | grep -q fil" })], "changed, unknown"],
  ["a guard in a new folder", [a("directory"), a("command", { cwd: "/folder", unless: "ls x" })], "changed, unknown"],
  ["a refresh", [a("file", { notify }), reload], "changed, changed"],
  ["no refresh", [first("true"), reload], "changed, ok"],
  ["perhaps a refresh", [first("echo line > file"), a("line", { notify }), reload], "changed, unknown, unknown"],
])("%s", holds);

test("what is unknown names the cause, and shows what it can", async () => {
  const catalog = [first("mkdir a"), a("file", { path: "/a/b", content: "new\n" })];
  const { outcomes } = await applyIn(tempFolder(), catalog, { dryRun: true });
  expect(outcomes[1]?.detail).toMatch(/^command first comes first and may make \/a\n.*: new file.*\+new$/su);
});

test.skipIf(!hasApt)("packages are seen together, and what they bring is not guessed", async () => {
  const machine = new AptMachine({ "lib 1": "", "shop 1": "Depends: lib", "rival 1": "Conflicts: shop" });
  const packages = ["shop", "lib", "rival", "later"].map((name) => a("package", { name }));
  const told = await machine.apply(
    [...packages, a("file", { path: machine.path("etc/shop/a"), ensure: "absent" })],
    true,
  );
  expect(told.map((one) => one.split(":")[0])).toEqual(["changed", "changed", "unknown", "unknown", "unknown"]);
  expect(told[1]).toBe("changed: marked as manually installed");
  expect(machine.installed()).toBe("");
});

test.skipIf(process.geteuid?.() !== 0 || !existsSync("/etc/skel/.profile"))(
  "a new user owns what follows, and its home is not taken for empty",
  async () => {
    const name = "vigo-foreseen";
    const home = join(tempFolder(), "home");
    const inside = [a("file", { path: `${home}/notes`, owner: name }), a("line", { path: `${home}/.profile` })];
    const foreseen = await resultsIn(null, [a("user", { name, home }), ...inside], { dryRun: true });
    expect(foreseen).toEqual(["changed", "changed", "unknown"]);
  },
);

test("a job that the policy drops is named with the time that it has left", async () => {
  const root = tempFolder();
  const stateFolder = tempFolder();
  await applyIn(root, [a("cron")], { stateFolder });
  const { outcomes } = await applyIn(root, [], { stateFolder, dryRun: true });
  expect(outcomes).toEqual([
    { id: "cron job", result: "skipped", detail: expect.stringContaining("60 min") as string },
  ]);
});
