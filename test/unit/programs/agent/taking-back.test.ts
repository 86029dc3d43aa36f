/** What a guarded run keeps, and how the next takes it back, on a real disk. */
import {
  appendFileSync,
  existsSync,
  lchownSync,
  lstatSync,
  mkdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
  statSync,
  symlinkSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import type { Resource } from "../../../../src/core/policy/resource.ts";
import { copiesBytesMax } from "../../../../src/programs/agent/kept-state.ts";
import { a, applyIn, resultsIn } from "../../../support/apply-catalog.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

async function machineWith(base: readonly Resource[]) {
  const root = tempFolder();
  const stateFolder = tempFolder();
  writeFileSync(join(root, "hosts"), "one\n", { mode: 0o640 });
  await applyIn(root, base, { stateFolder });
  return {
    stateFolder,
    path: (name: string) => join(root, name),
    read: (name: string) => readFileSync(join(root, name), "utf8"),
    keep: (resources: readonly Resource[], key = "k") =>
      applyIn(root, resources, { stateFolder, guard: { type: "keep", key, before: () => base } }),
    undo: (over = {}) => applyIn(root, base, { stateFolder, guard: { type: "undo", key: "k" }, ...over }),
    plain: (resources = base) => applyIn(root, resources, { stateFolder, guard: null }),
  };
}

const reload = (name: string) => a("command", { name, run: `echo ${name} >> log`, refreshOnly: true });
const rules = (content: string, mode: string | null = null) =>
  a("file", { path: "/rules", content, mode, notify: ["command old"] });

test("files, folders, links, lines and jobs are put back, and what they notify is refreshed", async () => {
  const machine = await machineWith([rules("open"), a("symlink", { target: "one" }), reload("old")]);
  const added = [
    a("directory", { path: "/new/deep" }),
    a("file", { path: "/new/deep/file", content: "x", notify: ["command new"] }),
    a("symlink", { target: "two" }),
    a("line", { path: "/hosts", line: "two" }),
    a("line", { path: "/hosts", line: "three" }),
    a("cron"),
    reload("old"),
    reload("new"),
  ];
  await machine.keep([rules("closed", "0600"), ...added]);
  await machine.keep([rules("closed again"), ...added]);
  writeFileSync(machine.path("log"), "");
  expect((await machine.undo()).counts.failed).toBe(0);
  expect(["rules", "hosts", "log"].map(machine.read)).toEqual(["open", "one\n", "new\nold\n"]);
  expect(["rules", "hosts"].map((name) => statSync(machine.path(name)).mode & 0o777)).toEqual([0o644, 0o640]);
  expect(readlinkSync(machine.path("link"))).toBe("one");
  expect([machine.path("new"), machine.path("etc"), join(machine.stateFolder, "kept")].filter(existsSync)).toEqual([]);
  expect((await machine.undo()).counts.changed).toBe(0);
});

test("a removed file comes back, and what others have added or edited stays", async () => {
  const machine = await machineWith([]);
  writeFileSync(machine.path("old"), "mine");
  await machine.keep([
    a("file", { path: "/old", ensure: "absent" }),
    a("directory", { path: "/data" }),
    a("line", { path: "/hosts", line: "two" }),
  ]);
  mkdirSync(machine.path("data/theirs"));
  appendFileSync(machine.path("hosts"), "theirs\n");
  const { outcomes } = await machine.undo();
  expect(outcomes.map(({ result }) => result)).toEqual(["skipped", "skipped", "changed"]);
  expect(["old", "hosts"].map(machine.read)).toEqual(["mine", "one\ntwo\ntheirs\n"]);
});

test("drift that a guarded run repairs is not brought back", async () => {
  const base = [rules("open"), reload("old")];
  const machine = await machineWith(base);
  writeFileSync(machine.path("rules"), "by hand");
  await machine.keep(base);
  expect((await machine.undo()).counts.changed).toBe(0);
});

test("an undo that is cut off goes on in the next run, and a run without a guard drops what was kept", async () => {
  const machine = await machineWith([]);
  const added = [a("file", { content: "x", notify: ["command new"] }), reload("new")];
  await machine.keep(added);
  await machine.undo({ cancel: AbortSignal.abort() });
  await machine.plain();
  expect(machine.read("log")).toBe("new\nnew\n");
  await machine.keep(added);
  await machine.plain(added);
  await machine.undo();
  expect(machine.read("file")).toBe("x");
});

test("the old content of a file that cannot be put back is not lost", async () => {
  const machine = await machineWith([]);
  await machine.keep([a("file", { path: "/hosts", ensure: "absent" })]);
  mkdirSync(machine.path("hosts"));
  const { outcomes } = await machine.undo();
  const [, copy = ""] = /^PATH_TAKEN.*the old content is kept in (.*)$/u.exec(outcomes[0]?.detail ?? "") ?? [];
  expect((await machine.plain()).counts.failed).toBe(0);
  expect(readFileSync(copy, "utf8")).toBe("one\n");
});

const kinds = {
  file: (ensure: "present" | "absent") => a("file", { path: "/it", ensure, content: "" }),
  link: (ensure: "present" | "absent") => a("symlink", { path: "/it", ensure, target: "hosts" }),
  folder: (ensure: "present" | "absent") => a("directory", { path: "/it", ensure }),
};
const names = ["file", "link", "folder"] as const;

test.each(names.flatMap((old) => names.filter((next) => next !== old).map((next) => [old, next] as const)))(
  "a %s comes back after one version has removed it and the next has put a %s in its place",
  async (old, next) => {
    const machine = await machineWith([]);
    await machine.plain([kinds[old]("present")]);
    const { mode } = lstatSync(machine.path("it"));
    for (const one of [kinds[old]("absent"), kinds[next]("present")])
      expect((await machine.keep([one])).counts.changed).toBe(1);
    expect((await machine.undo()).outcomes).toMatchObject([{ result: "changed" }]);
    expect(lstatSync(machine.path("it")).mode).toEqual(mode);
    expect(machine.read("hosts")).toBe("one\n");
    expect((await machine.plain([kinds[old]("present")])).counts.ok).toBe(1);
  },
);

test("a link of others, or a folder that they have filled, does not give way to the old file", async () => {
  const machine = await machineWith([]);
  writeFileSync(machine.path("it"), "mine");
  await machine.keep([kinds.file("absent"), a("file", { path: "/hosts", ensure: "absent" })]);
  await machine.keep([kinds.folder("present")]);
  writeFileSync(machine.path("it/theirs"), "");
  symlinkSync("elsewhere", machine.path("hosts"));
  const taken = { detail: expect.stringMatching(/^PATH_TAKEN.*the old content is kept in/u) as string };
  expect((await machine.undo()).outcomes).toMatchObject([taken, taken]);
});

const withoutContent = a("file", { path: "/it", content: "", mode: "0600", rightsOnly: true, ifMissing: "create" });

test.each([
  ["", "changed"],
  ["theirs", "skipped"],
])("a file without content that holds '%s' where a link was removed is %s by a revert", async (content, result) => {
  const machine = await machineWith([]);
  symlinkSync("hosts", machine.path("it"));
  await machine.keep([kinds.link("absent")]);
  await machine.keep([withoutContent]);
  writeFileSync(machine.path("it"), content);
  expect((await machine.undo()).outcomes).toMatchObject([{ result }]);
  expect(machine.read("it")).toBe(content || "one\n");
});

test.each([
  ["its mode", withoutContent],
  ["a line", a("line", { path: "/it", line: "ours" })],
])("a file that others have put in place of a link stays, although a version has set %s", async (_what, resource) => {
  const machine = await machineWith([]);
  symlinkSync("hosts", machine.path("it"));
  await machine.keep([kinds.link("absent")]);
  writeFileSync(machine.path("it"), "theirs\n", { mode: 0o644 });
  expect((await machine.keep([resource])).counts.changed).toBe(1);
  expect((await machine.undo()).outcomes).toMatchObject([{ detail: expect.stringMatching(/^PATH_TAKEN/u) as string }]);
  expect(machine.read("it")).toMatch(/^theirs/u);
});

const refusedFile = a("file", { path: "/it", content: "x", check: "false %s" });

test.each([
  ["has failed to make one", true, [refusedFile]],
  ["has made one and the next has removed it", true, [kinds.file("present"), kinds.file("absent")]],
  ["has made one and the next has removed it", false, [kinds.file("present"), kinds.file("absent")]],
  ["has removed its own and failed to make another", false, [kinds.file("present"), kinds.file("absent"), refusedFile]],
  ["has made one, removed it, and made it empty", false, [kinds.file("present"), kinds.file("absent"), withoutContent]],
  ["has made one empty, and the next has failed to fill it", false, [withoutContent, refusedFile]],
])("a file of others stays after a version %s (in place of a link: %s)", async (_what, wasLink, versions) => {
  const machine = await machineWith([]);
  if (wasLink) symlinkSync("hosts", machine.path("it"));
  for (const one of [kinds.link("absent"), ...versions]) await machine.keep([one]);
  writeFileSync(machine.path("it"), "theirs");
  await machine.undo();
  expect(machine.read("it")).toBe("theirs");
});

test.each([
  ["a link that a version has made and removed", [kinds.link("present"), kinds.link("absent")]],
  ["a file that a version has added", [kinds.file("present")]],
])("a link of others stays in the place of %s", async (_what, versions) => {
  const machine = await machineWith([]);
  for (const one of versions) await machine.keep([one]);
  rmSync(machine.path("it"), { force: true });
  symlinkSync("theirs", machine.path("it"));
  await machine.undo();
  expect(readlinkSync(machine.path("it"))).toBe("theirs");
});

test("a file of a version is still removed after the next has failed to remove it", async () => {
  const machine = await machineWith([]);
  await machine.keep([kinds.file("present")]);
  const refused = a("file", { path: "/it", ensure: "absent", wholeCheck: "test -e it" });
  expect((await machine.keep([refused])).counts.failed).toBe(1);
  await machine.undo();
  expect(existsSync(machine.path("it"))).toBe(false);
});

test("a file of others comes back if a version has written over it where an earlier one had removed its own", async () => {
  const machine = await machineWith([]);
  for (const ensure of ["present", "absent"] as const) await machine.keep([kinds.file(ensure)]);
  writeFileSync(machine.path("it"), "theirs");
  await machine.keep([kinds.file("present")]);
  await machine.undo();
  expect(machine.read("it")).toBe("theirs");
});

const written = (content: string) => a("file", { path: "/it", content });

/** The versions have removed the file `it`, which held "mine". */
async function machineAfterRemoval() {
  const machine = await machineWith([]);
  writeFileSync(machine.path("it"), "mine");
  await machine.keep([kinds.file("absent")]);
  return machine;
}

test.each([
  ["", [], []],
  [", made it anew and removed it again", [written("new"), kinds.file("absent")], []],
  [" and failed to make another", [refusedFile], []],
  [" and made it empty", [withoutContent], []],
  [", and later sets only the mode", [], [withoutContent]],
  [", and later fails to write it", [], [refusedFile]],
])("a file of others stays where a version has removed the old one%s", async (_what, before, after) => {
  const machine = await machineAfterRemoval();
  for (const one of before) await machine.keep([one]);
  writeFileSync(machine.path("it"), "theirs");
  for (const one of after) await machine.keep([one]);
  const { outcomes } = await machine.undo();
  expect(machine.read("it")).toBe("theirs");
  const [, copy = ""] = /^PATH_TAKEN.*the old content is kept in (.*)$/u.exec(outcomes[0]?.detail ?? "") ?? [];
  expect(readFileSync(copy, "utf8")).toBe("mine");
});

test.each([
  ["a version has made it anew", null, [written("new")]],
  ["a version has made it anew with a line", null, [a("line", { path: "/it", line: "new" })]],
  ["a version has written over one of others", "theirs", [written("new")]],
  ["it is there with its old content", "mine", []],
])("a removed file comes back if %s", async (_what, content, versions) => {
  const machine = await machineAfterRemoval();
  if (content !== null) writeFileSync(machine.path("it"), content);
  for (const one of versions) expect((await machine.keep([one])).counts.changed).toBe(1);
  expect((await machine.undo()).counts.failed).toBe(0);
  expect(machine.read("it")).toBe("mine");
});

test.each([
  ["theirs", 1],
  ["hosts", 0],
])("a link of others to '%s' stays where a version has removed the old one", async (target, failed) => {
  const machine = await machineWith([]);
  symlinkSync("hosts", machine.path("it"));
  await machine.keep([kinds.link("absent")]);
  symlinkSync(target, machine.path("it"));
  expect((await machine.undo()).counts.failed).toEqual(failed);
  expect(readlinkSync(machine.path("it"))).toEqual(target);
});

test.each([
  ["written over", written("new")],
  ["edited", a("line", { path: "/it", line: "new" })],
])("a file that others have put in place of an added link comes back if a version has %s it", async (_what, one) => {
  const machine = await machineWith([]);
  await machine.keep([kinds.link("present")]);
  rmSync(machine.path("it"));
  writeFileSync(machine.path("it"), "theirs\n");
  await machine.keep([one]);
  expect((await machine.undo()).counts.failed).toBe(0);
  expect(machine.read("it")).toBe("theirs\n");
});

const inner = (ensure: "present" | "absent") => a("file", { path: "/it/deep/conf", ensure, content: "new" });
const linkTo = (target: string) => a("symlink", { path: "/it", target });

/** Each of the folders holds its own name in `deep/conf`. */
async function machineWithFolders(...folders: readonly string[]) {
  const machine = await machineWith([]);
  for (const name of folders) {
    mkdirSync(machine.path(`${name}/deep`), { recursive: true, mode: 0o755 });
    writeFileSync(machine.path(`${name}/deep/conf`), name);
  }
  return { ...machine, confs: () => folders.map((name) => machine.read(`${name}/deep/conf`)) };
}

test.each([
  ["", []],
  [", and has written through that", [inner("present")]],
])("the files of a folder come back in it after a version has made it a link%s", async (_what, more) => {
  const machine = await machineWithFolders("it", "other");
  const folders = ["/it", "/it/deep"];
  const versions = [
    ...folders.map((path) => a("directory", { path, mode: "0700" })),
    inner("absent"),
    ...folders.toReversed().map((path) => a("directory", { path, ensure: "absent" })),
    linkTo("other"),
    ...more,
  ];
  for (const one of versions) expect((await machine.keep([one])).counts.changed).toBe(1);
  const { counts } = await machine.undo();
  expect({ confs: machine.confs(), failed: counts.failed }).toEqual({ confs: ["it", "other"], failed: 0 });
});

test("a file comes back where it was changed, although a later version has turned the link to it elsewhere", async () => {
  const machine = await machineWithFolders("one", "two", "three");
  symlinkSync("one", machine.path("it"));
  for (const one of [linkTo("two"), inner("present"), linkTo("three")]) await machine.keep([one]);
  await machine.undo();
  expect(machine.confs()).toEqual(["one", "two", "three"]);
  expect(readlinkSync(machine.path("it"))).toBe("one");
});

test.each(["changed", "added"])("no %s file is reverted through a link that others have made", async (what) => {
  const machine = await machineWithFolders("other", "it");
  if (what === "added") rmSync(machine.path("it/deep/conf"));
  await machine.keep([inner("present")]);
  rmSync(machine.path("it"), { recursive: true });
  symlinkSync("other", machine.path("it"));
  const { outcomes } = await machine.undo();
  expect(machine.read("other/deep/conf")).toBe("other");
  expect(outcomes).toMatchObject([{ detail: expect.stringMatching(/^PATH_TAKEN/u) as string }]);
});

test("a restored file behind a link notifies what the earlier version names", async () => {
  const conf = a("file", { path: "/it/conf", content: "old", notify: ["command old"] });
  const machine = await machineWith([a("directory", { path: "/one" }), linkTo("one"), conf, reload("old")]);
  await machine.keep([{ ...conf, content: "new", notify: [] }]);
  writeFileSync(machine.path("log"), "");
  await machine.undo();
  expect(["one/conf", "log"].map(machine.read)).toEqual(["old", "old\n"]);
});

test("notes that cannot be read or removed stop no run, and are not undone twice", async () => {
  const machine = await machineWith([a("file", { path: "/base", content: "x" })]);
  await machine.keep([a("file", { content: "x", notify: ["command new"] }), reload("new")]);
  for (const name of ["damaged.json", "undoing"]) mkdirSync(join(machine.stateFolder, "kept", name));
  expect(await machine.undo()).toMatchObject({ error: null, counts: { ok: 1, changed: 2 } });
  expect(await machine.undo()).toMatchObject({ error: null, counts: { ok: 1, changed: 0 } });
});

test("an undo that is cut off again and again leaves its commands out", async () => {
  const machine = await machineWith([]);
  await machine.keep([a("file", { content: "x", notify: ["command new"] }), reload("new")]);
  for (let tries = 0; tries < 3; tries++) await machine.undo({ cancel: AbortSignal.abort() });
  expect((await machine.plain()).outcomes).toMatchObject([{ id: "command new", result: "failed" }]);
  expect((await machine.plain()).outcomes).toEqual([]);
  expect(machine.read("log")).toBe("new\n");
});

test("a file that its check has refused is not taken back", async () => {
  const machine = await machineWith([]);
  const refused = (path: string) => a("file", { path, content: "x", check: "false %s", notify: ["command new"] });
  expect((await machine.keep([refused("/hosts"), refused("/added"), reload("new")])).counts.failed).toBe(2);
  for (const name of ["hosts", "added"]) writeFileSync(machine.path(name), "theirs");
  expect((await machine.undo()).outcomes).toEqual([]);
  expect(["hosts", "added"].map(machine.read)).toEqual(["theirs", "theirs"]);
});

test.runIf(process.geteuid?.() === 0)("the link of a user does not come back as one of root", async () => {
  const machine = await machineWith([]);
  symlinkSync("hosts", machine.path("link"));
  lchownSync(machine.path("link"), 1234, 1235);
  await machine.keep([a("symlink", { target: "two" })]);
  await machine.undo();
  expect(lstatSync(machine.path("link"))).toMatchObject({ uid: 1234, gid: 1235 });
  expect(statSync(machine.path("link")).uid).toBe(0);
});

test("a test of health comes last, is tried again, and is unknown in a dry run after a change", async () => {
  const root = tempFolder();
  const file = a("file", { content: "x" });
  const health = (run: string, tries = 1) => a("health", { run, tries });
  expect(await resultsIn(root, [health("test -e file"), file], { dryRun: true })).toEqual(["changed", "unknown"]);
  expect(await resultsIn(root, [health("test -e file"), file])).toEqual(["changed", "ok"]);
  expect(await resultsIn(root, [health("test -e seen || ! touch seen", 2)])).toEqual(["ok"]);
  expect(await resultsIn(root, [health("false")])).toEqual(["failed HEALTH_FAILED"]);
});

test("the copies of a rollout have a limit, beyond which a file is changed without one, and the run says so", async () => {
  const machine = await machineWith([rules("open"), reload("old")]);
  await machine.keep([rules("closed"), reload("old")]);
  const large = join(machine.stateFolder, "kept", "large.copy");
  writeFileSync(large, "");
  truncateSync(large, copiesBytesMax - "open".length);
  const run = await machine.keep([a("file", { path: "/hosts", content: "two" })]);
  expect(JSON.stringify(run)).toContain("it cannot be taken back: The copies of one rollout may take 256 MiB");
  await machine.undo();
  expect(machine.read("rules")).toBe("open");
  expect(machine.read("hosts")).toBe("two");
});

test("an undo that goes on does not repeat its steps, whose paths may lead elsewhere by now", async () => {
  const machine = await machineWith([a("directory", { path: "/one" }), a("symlink", { target: "one" })]);
  writeFileSync(machine.path("one/conf"), "mine");
  await machine.keep([
    a("directory", { path: "/two" }),
    a("symlink", { target: "two" }),
    a("file", { path: "/link/conf", content: "x" }),
    a("line", { path: "/hosts", line: "two" }),
    a("line", { path: "/hosts", line: "three" }),
  ]);
  await machine.undo({ cancel: AbortSignal.abort() });
  expect((await machine.undo()).outcomes).toEqual([]);
  expect(["one/conf", "hosts"].map(machine.read)).toEqual(["mine", "one\n"]);
});

test("a restored file notifies what the earlier version names, unless that resource was never disturbed", async () => {
  const line = a("line", { path: "/hosts", line: "one", notify: ["command line"] });
  const machine = await machineWith([rules("open"), line, reload("old"), reload("line")]);
  const added = a("line", { path: "/hosts", line: "two" });
  await machine.keep([{ ...rules("closed"), notify: ["command new"] }, line, added, reload("new"), reload("line")]);
  writeFileSync(machine.path("log"), "");
  await machine.undo();
  expect(machine.read("log")).toBe("new\nold\n");
});

test.each([
  ["skipped", "true", ["command cause"]],
  ["failed", "false", []],
])("a test of health that is %s is listed for the guard, however long the report", async (result, run, dependsOn) => {
  const many = Array.from({ length: 200 }, (_, at) => a("file", { path: `/missing/${at}` }));
  const all = [a("command", { name: "cause", run: "false" }), ...many, a("health", { run, dependsOn })];
  const { outcomes } = await applyIn(tempFolder(), all);
  expect(outcomes[0]).toMatchObject({ id: "command cause" });
  expect(outcomes.at(-1)).toMatchObject({ id: "health health", result });
});

test("a command that the version added runs after the earlier command that notifies it", async () => {
  const build = { ...reload("old"), run: "cp rules built" };
  const machine = await machineWith([rules("open"), build]);
  await machine.keep([
    rules("closed"),
    { ...build, notify: ["command new"] },
    { ...reload("new"), run: "cp built live" },
  ]);
  await machine.undo();
  expect(machine.read("live")).toBe("open");
});
