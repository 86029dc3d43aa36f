/** Files, folders, links and lines, on real disks. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import {
  chmodSync,
  chownSync,
  linkSync,
  lstatSync,
  mkdirSync,
  readFileSync,
  readdirSync,
  readlinkSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import type { FileResource } from "../../../../src/core/policy/resource.ts";
import { a, outcomeIn, resultsIn } from "../../../support/apply-catalog.ts";
import { canMount, smallDisk, tempFolder } from "../../../support/temp-folder.ts";
import { scriptArguments } from "../../../support/joined-code.ts";

const isRoot = process.geteuid?.() === 0;
if (!isRoot) process.stderr.write("\n*** SKIPPED: not root, owners of files were NOT tested ***\n\n");

const modeOf = (path: string): number => statSync(path).mode & 0o7777;

test("a file keeps the mode that is not given, and is not written when it is as it should be", async () => {
  const root = tempFolder();
  const path = join(root, "file");
  writeFileSync(path, "old");
  chmodSync(path, 0o4711);
  await resultsIn(root, [a("file", { content: "new" })]);
  expect(modeOf(path)).toBe(0o4711);
  utimesSync(path, 1, 1);
  expect(await resultsIn(root, [a("file", { content: "new" })])).toEqual(["ok"]);
  expect(statSync(path).mtimeMs).toBe(1_000);
});

test("a file is removed when it is to be absent, and nothing is left beside it", async () => {
  const root = tempFolder();
  const gone = a("file", { ensure: "absent" });
  expect(await resultsIn(root, [a("file"), gone].slice(0, 1))).toEqual(["changed"]);
  expect((await outcomeIn(root, gone))?.detail).toBe("removed, 0 bytes");
  expect(await resultsIn(root, [gone, a("file", { path: "/no/such/folder", ensure: "absent" })])).toEqual(["ok", "ok"]);
  expect(readdirSync(root)).toEqual([]);
});

test("RS-28 a file with a check replaces the old one only when the command accepts it", async () => {
  const root = tempFolder();
  const path = join(root, "it's a file");
  writeFileSync(path, "old", { mode: 0o640 });
  const standing = (): readonly unknown[] => {
    const { ino, mode, mtimeMs } = lstatSync(path);
    return [ino, mode, mtimeMs, readFileSync(path, "utf8"), readdirSync(root)];
  };
  const before = standing();
  const named = (check: string, content = "new"): FileResource => a("file", { path: "/it's a file", content, check });
  const told = await outcomeIn(root, named('grep -q good %s || { echo "no good: $(cat %s)"; exit 3; }'));
  expect(told).toMatchObject({ result: "failed" });
  expect(told?.detail).toMatch(/^CHECK_FAILED: .*exited with code 3 and said: no good: new/u);
  expect(standing()).toEqual(before);
  const sees = 'test "$(stat -c %a %s)" = 640 && test "$(dirname %s)" = "$VIGO_ROOT" && grep -q good %s';
  expect(await resultsIn(root, [named(sees, "good")])).toEqual(["changed"]);
  expect(readFileSync(path, "utf8")).toBe("good");
  expect(readdirSync(root)).toEqual(["it's a file"]);
  // What is as it should be is not asked about.
  expect(await resultsIn(root, [named("false %s", "good")])).toEqual(["ok"]);
});

test.each(["pay$$", "a$&b", "a$`b", "a$'b"])("a check gets the path of the new file in the folder %s", async (name) => {
  const root = tempFolder();
  mkdirSync(join(root, name));
  const file = a("file", { path: `/${name}/app.conf`, content: "good", check: "grep -q good %s" });
  expect(await resultsIn(root, [file])).toEqual(["changed"]);
});

test("RS-4 a dry run says who has to accept the file, and asks nobody", async () => {
  const root = tempFolder();
  const check = `touch ${join(root, "asked")}; test -e %s`;
  const told = await outcomeIn(root, a("file", { content: "new\n", check }), { dryRun: true });
  expect(told).toMatchObject({ result: "changed" });
  expect(told?.detail).toContain(`\nfirst has to be accepted by: ${check}\n--- /dev/null`);
  expect(readdirSync(root)).toEqual([]);
});

test("a file with a second name is written under the one name only", async () => {
  const root = tempFolder();
  writeFileSync(join(root, "other"), "precious", { mode: 0o600 });
  linkSync(join(root, "other"), join(root, "file"));
  expect(await resultsIn(root, [a("file", { content: "precious", mode: "0644" })])).toEqual(["changed"]);
  expect(modeOf(join(root, "other"))).toBe(0o600);
  expect(modeOf(join(root, "file"))).toBe(0o644);
});

test("contents that are no text, and large ones, are compared byte by byte", async () => {
  const root = tempFolder();
  writeFileSync(join(root, "file"), Buffer.from([0, 255, 1]));
  const told = await outcomeIn(root, a("file", { content: "text" }), { dryRun: true });
  expect(told?.detail).toBe("content, not text\n3 bytes -> 4 bytes, not text");
  writeFileSync(join(root, "file"), "x".repeat(1_000_000));
  const content = "x".repeat(262_144);
  expect(await resultsIn(root, [a("file", { content })])).toEqual(["changed"]);
  expect(readFileSync(join(root, "file"), "utf8")).toBe(content);
});

test.skipIf(!isRoot)("owners are given by name or number, kept when not given, and told", async () => {
  const root = tempFolder();
  const path = join(root, "file");
  const told = await outcomeIn(root, a("file", { owner: "nobody", group: "1234", mode: "6755" }));
  expect(told?.result).toBe("changed");
  expect(statSync(path).uid).toBe(65_534);
  expect(statSync(path).gid).toBe(1_234);
  expect(modeOf(path)).toEqual(0o6755);
  await resultsIn(root, [a("file", { content: "new" })]);
  expect(statSync(path).uid).toBe(65_534);
  expect(statSync(path).gid).toBe(1_234);
  expect(modeOf(path)).toEqual(0o6755);
  const back = await outcomeIn(root, a("file", { content: "new", owner: "root" }));
  expect(back?.detail).toBe("owner 65534 -> 0");
  expect(modeOf(path)).toBe(0o6755);
  await resultsIn(root, [a("line", { line: "more" })]);
  expect(statSync(path).uid).toBe(0);
  expect(statSync(path).gid).toBe(1_234);
  expect(modeOf(path)).toEqual(0o6755);
});

test.each([
  [{ mode: "rw" }, "MODE_BAD"],
  [{ mode: "0999" }, "MODE_BAD"],
  [{ owner: "no-such-user" }, "USER_UNKNOWN"],
  [{ group: "no-such-group" }, "GROUP_UNKNOWN"],
  [{ owner: "-s files passwd" }, "USER_UNKNOWN"],
  [{ owner: "4294967295" }, "USER_UNKNOWN"],
  [{ group: "9999999999" }, "GROUP_UNKNOWN"],
])("RS-19 %j is refused before anything is written", async (rights, code) => {
  const root = tempFolder();
  const catalog = [a("file", { content: "x", ...rights }), a("directory", rights)];
  expect(await resultsIn(root, catalog)).toEqual([`failed ${code}`, `failed ${code}`]);
  expect(readdirSync(root)).toEqual([]);
});

test.skipIf(!isRoot)(
  "RS-19 an ordinary user is refused what only root may give, and what it may give stays",
  async () => {
    const root = tempFolder();
    writeFileSync(join(root, "of-root"), "old");
    const program = `const { resultsIn, a } = await import(${JSON.stringify(support)});
    process.setgroups([]); process.setgid(1234); process.setuid(1234);
    const bits = a("file", { path: "/bits", content: "x", mode: "7755" });
    const again = [await resultsIn(${JSON.stringify(root)}, [bits]), await resultsIn(${JSON.stringify(root)}, [bits])];
    console.log(JSON.stringify(again.flat().concat(await resultsIn(${JSON.stringify(root)}, [
      a("file", { path: "/new", owner: "root" }),
      a("file", { path: "/own", owner: "1234", group: "1234" }),
      a("directory", { path: "/folder", group: "0" }),
      a("file", { path: "/of-root", content: "new" }),
      a("line", { path: "/of-root" }),
      a("file", { path: "/closed/x" }),
      a("file", { path: "/passed/x" }),
      a("directory", { path: "/of-others", mode: "2755" }),
    ]))));`;
    mkdirSync(join(root, "of-others"));
    chownSync(join(root, "of-others"), 1234, 4321);
    chownSync(root, 1234, 1234);
    mkdirSync(join(root, "closed"), { mode: 0o700 });
    mkdirSync(join(root, "passed"), { mode: 0o711 });
    const needsRoot = "failed OWNER_NEEDS_ROOT";
    const denied = "failed STORAGE_DENIED";
    const settled = ["changed", "ok"];
    const refused = [needsRoot, "changed", needsRoot, needsRoot, needsRoot, denied, denied, needsRoot];
    expect(await resultsOf(program)).toEqual([...settled, ...refused]);
    expect(readFileSync(join(root, "of-root"), "utf8")).toBe("old");
    expect(readdirSync(root).sort()).toEqual(["bits", "closed", "of-others", "of-root", "own", "passed"]);
  },
);

test("RS-11 a folder gets its mode, keeps what is in it, and is removed only when it is empty", async () => {
  const root = tempFolder();
  expect(await resultsIn(root, [a("directory", { mode: "2770" })])).toEqual(["changed"]);
  expect(modeOf(join(root, "folder"))).toBe(0o2770);
  writeFileSync(join(root, "folder", "mine"), "");
  expect((await outcomeIn(root, a("directory", { mode: "0700" })))?.detail).toBe("mode 2770 -> 0700");
  const gone = a("directory", { ensure: "absent" });
  expect(await resultsIn(root, [gone])).toEqual(["failed FOLDER_NOT_EMPTY"]);
  expect(await resultsIn(root, [a("file", { path: "/folder/mine", ensure: "absent" }), gone])).toEqual(
    Array(2).fill("changed"),
  );
  expect(await resultsIn(root, [gone])).toEqual(["ok"]);
  expect(readdirSync(root)).toEqual([]);
});

test("a link is made, led elsewhere and removed; what it leads to is not touched", async () => {
  const root = tempFolder();
  mkdirSync(join(root, "deep/er"), { recursive: true });
  const link = (target: string) => a("symlink", { path: "/deep/er/link", target });
  expect(await resultsIn(root, [link("../file")])).toEqual(["changed"]);
  expect(readlinkSync(join(root, "deep/er/link"))).toBe("../file");
  expect((await outcomeIn(root, link("/srv/file")))?.detail).toBe("target ../file -> /srv/file");
  expect(readlinkSync(join(root, "deep/er/link"))).toBe("../../srv/file");
  expect(await resultsIn(root, [link("/srv/file")])).toEqual(["ok"]);
  expect(await resultsIn(root, [a("symlink", { path: "/deep/er/link", ensure: "absent" })])).toEqual(["changed"]);
  expect(readdirSync(join(root, "deep/er"))).toEqual([]);
});

test.each(["../../file", "/../file", "a/../../../file", "", "a\0b"])(
  "RS-7 T42 in a root the target %j is refused",
  async (target) => {
    const root = tempFolder();
    const told = await outcomeIn(root, a("symlink", { target }));
    expect(told?.detail).toMatch(/^(LINK_LEAVES_ROOT|TARGET_BAD): /);
    expect(readdirSync(root)).toEqual([]);
  },
);

test.skipIf(!canMount)("RS-5 RS-8 T52 on a full disk the old content stands, and the run goes on", async () => {
  const disk = smallDisk("64k");
  writeFileSync(join(disk.path, "file"), "old");
  const catalog = [
    a("file", { content: "x".repeat(200_000) }),
    a("line", { path: "/file", line: "y".repeat(4_000) }),
    a("file", { path: "/small" }),
  ];
  expect(await resultsIn(disk.path, catalog.slice(0, 1))).toEqual(["failed STORAGE_READONLY"]);
  expect(readdirSync(disk.path)).toEqual(["file"]);
  expect(await resultsIn(disk.path, catalog)).toEqual(["failed STORAGE_READONLY", "changed", "changed"]);
  expect(readFileSync(join(disk.path, "file"), "utf8")).toMatch(/^old\ny+$/);
  expect(readdirSync(disk.path).sort()).toEqual(["file", "small"]);
});

test.skipIf(!canMount)("RS-5 T52 on a read-only disk what is as it should be is ok, the rest failed", async () => {
  const disk = smallDisk("64k");
  const ok = [a("file", { path: "/ok" }), a("directory", { path: "/folder" }), a("symlink", { path: "/link" })];
  await resultsIn(disk.path, ok);
  disk.remount("ro");
  const changes = [
    a("file", { path: "/new" }),
    a("file", { path: "/ok", mode: "0600", content: "x" }),
    a("file", { path: "/ok/", ensure: "absent" }),
    a("directory", { path: "/other" }),
    a("directory", { path: "/folder/", mode: "0700" }),
    a("symlink", { path: "/link", target: "elsewhere" }),
    a("line", { path: "/ok" }),
    a("cron", { name: "job" }),
  ];
  expect(await resultsIn(disk.path, ok)).toEqual(["ok", "ok", "ok"]);
  for (const change of changes) expect(await resultsIn(disk.path, [change])).toEqual(["failed STORAGE_READONLY"]);
  disk.remount("rw");
  expect(await resultsIn(disk.path, ok)).toEqual(["ok", "ok", "ok"]);
});

test("RS-8 T51 an agent killed at any moment leaves all old or new, and the next run heals", async () => {
  const root = tempFolder();
  const file = join(root, "file");
  const program = `const { applyIn, a } = await import(${JSON.stringify(support)});
    for (let n = 0; ; n++) {
      const content = String(n % 10).repeat(100_000);
      await applyIn(${JSON.stringify(root)}, [
        a("file", { content, mode: "0640" }),
        a("line", { path: "/lined", line: "n = " + n, replaces: "n = " }),
        a("symlink", { target: "file-" + n }),
        a("directory", { mode: n % 2 === 0 ? "0700" : "0750" }),
      ]);
      if (n === 3) process.stdout.write("applying\\n");
    }`;
  for (let round = 0; round < 5; round++) {
    const child = spawn(process.execPath, scriptArguments(program));
    await once(child.stdout, "data");
    // A few more rounds, so that it dies at another point each time.
    await new Promise((resolve) => setTimeout(resolve, 7 * round));
    child.kill("SIGKILL");
    await once(child, "exit");
    const held = readFileSync(file);
    expect(held).toHaveLength(100_000);
    expect(new Set(held).size).toBe(1);
    expect(modeOf(file)).toBe(0o640);
    expect(readFileSync(join(root, "lined"), "utf8")).toMatch(/^n = \d+\n$/);
    expect(lstatSync(join(root, "link")).isSymbolicLink()).toBe(true);
  }
  const last = [
    a("file", { content: "end" }),
    a("line", { path: "/lined", line: "end" }),
    a("symlink"),
    a("directory"),
  ];
  await resultsIn(root, last);
  expect(await resultsIn(root, last)).toEqual(Array(4).fill("ok"));
  expect(readdirSync(root).sort()).toEqual(["file", "folder", "lined", "link"]);
});

test("RS-8 a link laid where the new file is written is not followed", async () => {
  const root = tempFolder();
  writeFileSync(join(root, "victim"), "untouched");
  // The hidden name is the same each time, so that a crash leaves at most one.
  symlinkSync("victim", join(root, ".vigo-3b9c358f36f0a31b.new"));
  expect(await resultsIn(root, [a("file", { path: "/file", content: "new" })])).toEqual(["changed"]);
  expect(readFileSync(join(root, "victim"), "utf8")).toBe("untouched");
  expect(readdirSync(root).sort()).toEqual(["file", "victim"]);
});

test("RS-5 RS-9 a folder laid where the new file is written fails that file, and the run goes on", async () => {
  const root = tempFolder();
  mkdirSync(join(root, ".vigo-3b9c358f36f0a31b.new"));
  const catalog = [a("file", { path: "/file", content: "new" }), a("file", { path: "/other" })];
  expect(await resultsIn(root, catalog)).toEqual(["failed PATH_REFUSED", "changed"]);
});

test("RS-5 a defect of vigo itself fails one resource, and the run goes on", async () => {
  const broken = a("file", { content: null as unknown as string });
  expect(await resultsIn(tempFolder(), [broken, a("file", { path: "/other" })])).toEqual([
    "failed INTERNAL",
    "changed",
  ]);
});

const support = new URL("../../../support/apply-catalog.ts", import.meta.url).href;

async function resultsOf(program: string): Promise<unknown> {
  const child = spawn(process.execPath, scriptArguments(program), {
    stdio: ["ignore", "pipe", "inherit"],
  });
  let output = "";
  child.stdout.setEncoding("utf8").on("data", (text: string) => (output += text));
  await once(child, "close");
  return JSON.parse(output);
}
