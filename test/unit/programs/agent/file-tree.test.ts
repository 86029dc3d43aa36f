/** Where paths of resources lead, and where they must not. */
import { execFileSync } from "node:child_process";
import {
  chownSync,
  lchownSync,
  lstatSync,
  mkdirSync,
  readFileSync,
  readlinkSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { Worker } from "node:worker_threads";
import { expect, test } from "vitest";
import { setFolderRights, readEntry } from "../../../../src/programs/agent/resources/files/entry.ts";
import { FileTree } from "../../../../src/programs/agent/resources/files/file-tree.ts";
import { a, outcomeIn, resultsIn } from "../../../support/apply-catalog.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

const isRoot = process.geteuid?.() === 0;
if (!isRoot) process.stderr.write("\n*** SKIPPED: not root, links of other users were NOT tested ***\n\n");

/** A root with a folder beside it that nothing may reach. */
function rootAndOutside(): { readonly root: string; readonly outside: string } {
  const parent = tempFolder();
  mkdirSync(join(parent, "root"));
  mkdirSync(join(parent, "outside"));
  writeFileSync(join(parent, "outside", "victim"), "untouched");
  return { root: join(parent, "root"), outside: join(parent, "outside") };
}

test.each([
  ["an absolute link", (outside: string) => outside],
  ["a link that climbs", () => "../outside"],
  ["a link that climbs beyond everything", (outside: string) => `${"../".repeat(50)}${outside.slice(1)}`],
])("RS-7 T42 %s out of the root is followed inside it, where nothing is", async (_name, target) => {
  const { root, outside } = rootAndOutside();
  symlinkSync(target(outside), join(root, "way"));
  const catalog = [
    a("file", { path: "/way/victim", content: "taken" }),
    a("file", { path: "/way/new" }),
    a("directory", { path: "/way/folder" }),
    a("symlink", { path: "/way/link" }),
    a("line", { path: "/way/victim" }),
    a("command", { name: "here", run: "touch victim", cwd: "/way" }),
  ];
  expect(await resultsIn(root, catalog)).toEqual(Array(6).fill("failed NO_FOLDER"));
  expect(execFileSync("ls", [outside]).toString()).toBe("victim\n");
  expect(readFileSync(join(outside, "victim"), "utf8")).toBe("untouched");
});

test("RS-7 links lead where they would if the root were /", async () => {
  const { root } = rootAndOutside();
  mkdirSync(join(root, "srv/releases/3"), { recursive: true });
  symlinkSync("/srv/releases/3", join(root, "srv/current"));
  symlinkSync("../../../../srv/./current", join(root, "srv/releases/latest"));
  expect(await resultsIn(root, [a("file", { path: "/srv/releases/latest/page", content: "3" })])).toEqual(["changed"]);
  expect(readFileSync(join(root, "srv/releases/3/page"), "utf8")).toBe("3");
});

test.each([
  ["/../outside/victim", "PATH_BAD"],
  ["/a/../../outside/victim", "PATH_BAD"],
  ["outside/victim", "PATH_BAD"],
  ["", "PATH_BAD"],
  ["/", "PATH_BAD"],
  ["/a\0b", "PATH_BAD"],
  [`/${"a".repeat(300)}`, "PATH_REFUSED"],
])("RS-7 T42 the path %j is refused", async (path, code) => {
  const { root } = rootAndOutside();
  expect(await resultsIn(root, [a("file", { path })])).toEqual([`failed ${code}`]);
});

test("RS-7 links in a ring, and files where folders are meant, are told", async () => {
  const { root } = rootAndOutside();
  symlinkSync("two", join(root, "one"));
  symlinkSync("one", join(root, "two"));
  writeFileSync(join(root, "file"), "");
  const catalog = [a("file", { path: "/one/a" }), a("file", { path: "/file/a" })];
  expect(await resultsIn(root, catalog)).toEqual(["failed PATH_BAD", "failed PATH_BAD"]);
});

test("RS-7 T42 a folder that is swapped for a link again and again never leads out", async () => {
  const { root, outside } = rootAndOutside();
  mkdirSync(join(root, "way"));
  const seen = new Set<string>();
  await whileSwapped(join(root, "way"), outside, async (round) => {
    const catalog = [a("file", { path: "/way/victim", content: `round ${round}` })];
    for (const result of await resultsIn(root, catalog)) seen.add(result);
  });
  expect(seen).toContain("changed");
  expect(readFileSync(join(outside, "victim"), "utf8")).toBe("untouched");
  expect(execFileSync("ls", ["-A", outside]).toString()).toBe("victim\n");
});

test("RS-9 T42 a link that came in place of a file after it was looked at is not read or given rights", () => {
  const { root, outside } = rootAndOutside();
  symlinkSync(join(outside, "victim"), join(root, "file"));
  symlinkSync(outside, join(root, "folder"));
  const rights = { mode: 0o777, uid: null, gid: null };
  const place = FileTree.open(root, null);
  expect(() => place.within("/file", (spot) => readEntry(spot, 100))).toThrow("ELOOP");
  expect(() => place.within("/folder", (spot) => setFolderRights(spot, rights))).toThrow("ENOTDIR");
  expect(lstatSync(outside).mode & 0o777).not.toBe(0o777);
});

/** Does rounds of work while a thread puts a link in place of an entry, and back, all the time. */
async function whileSwapped(entry: string, target: string, work: (round: number) => Promise<void>): Promise<void> {
  const swap = `const { renameSync, symlinkSync } = require("node:fs");
    const [entry, target] = require("node:worker_threads").workerData;
    symlinkSync(target, entry + "-link");
    const move = (from, to) => { try { renameSync(from, to); } catch {} };
    for (;;) {
      move(entry, entry + "-own");
      move(entry + "-link", entry);
      move(entry, entry + "-link");
      move(entry + "-own", entry);
    }`;
  const swapper = new Worker(swap, { eval: true, workerData: [entry, target] });
  try {
    for (let round = 0; round < 300; round++) await work(round);
  } finally {
    await swapper.terminate();
  }
}

test("RS-9 the last name is not followed, and what is of another kind is left alone and told", async () => {
  const { root, outside } = rootAndOutside();
  symlinkSync(join(outside, "victim"), join(root, "link"));
  mkdirSync(join(root, "folder"));
  writeFileSync(join(root, "file"), "mine");
  execFileSync("mkfifo", [join(root, "pipe")]);
  const catalog = [
    a("file", { path: "/link" }),
    a("file", { path: "/link", ensure: "absent", content: "other id" }),
    a("line", { path: "/link" }),
    a("directory", { path: "/link" }),
    a("file", { path: "/folder" }),
    a("line", { path: "/folder" }),
    a("symlink", { path: "/folder" }),
    a("directory", { path: "/file" }),
    a("symlink", { path: "/file", ensure: "absent" }),
    a("directory", { path: "/folder/", ensure: "absent" }),
    a("file", { path: "/pipe" }),
  ];
  for (const resource of catalog.slice(0, 9)) {
    expect(await resultsIn(root, [resource])).toEqual(["failed PATH_TAKEN"]);
  }
  expect(await resultsIn(root, catalog.slice(9))).toEqual(["changed", "failed PATH_TAKEN"]);
  expect(readlinkSync(join(root, "link"))).toBe(join(outside, "victim"));
  expect(readFileSync(join(outside, "victim"), "utf8")).toBe("untouched");
  expect(readFileSync(join(root, "file"), "utf8")).toBe("mine");
  const told = await outcomeIn(root, a("file", { path: "/link" }));
  expect(told?.detail).toBe(
    "PATH_TAKEN: A symbolic link is in the place of a file; use `symlink` for the link itself, " +
      "name the path it leads to, or move it away. (/link); " +
      "next: ls -ld /link",
  );
});

test.skipIf(!isRoot)("RS-9 T42 a link of another user leads only to what is that user's own", async () => {
  const { root } = rootAndOutside();
  const user = 1234;
  const other = 4321;
  for (const name of ["home", "etc", "own"]) mkdirSync(join(root, name));
  chownSync(join(root, "own"), user, user);
  for (const [name, target] of Object.entries({ bad: "/etc", good: "/own" })) {
    symlinkSync(target, join(root, "home", name));
    lchownSync(join(root, "home", name), user, user);
  }
  symlinkSync("/own", join(root, "home", "others"));
  lchownSync(join(root, "home", "others"), other, other);
  symlinkSync("/own", join(root, "home", "roots"));
  const through = (name: string) => a("file", { path: `/home/${name}/x-${name}` });
  expect(await resultsIn(root, ["bad", "good", "others", "roots"].map(through))).toEqual([
    "failed PATH_UNSAFE",
    "changed",
    "failed PATH_UNSAFE",
    "changed",
  ]);
  expect(lstatSync(join(root, "own/x-good")).isFile()).toBe(true);
});

test("RS-7 a root may itself be reached by a link and moved afterwards", async () => {
  const { root } = rootAndOutside();
  const link = join(dirname(root), "link");
  symlinkSync(root, link);
  expect(await resultsIn(link, [a("file", { path: "/a" })])).toEqual(["changed"]);
  rmSync(link);
  renameSync(root, link);
  expect(await resultsIn(link, [a("file", { path: "/a" })])).toEqual(["ok"]);
});

test("RS-20 what the agent keeps for itself is not touched by a policy, by whatever way it leads there", async () => {
  const { root } = rootAndOutside();
  const own = join(root, "var", "vigo");
  mkdirSync(join(own, "deeper"), { recursive: true });
  writeFileSync(join(own, "key"), "secret");
  symlinkSync("var/vigo", join(root, "way"));
  symlinkSync("../way", join(root, "var", "state"));
  const catalog = [
    a("file", { path: "/var/vigo/key" }),
    a("file", { path: "/way/key", ensure: "absent" }),
    a("line", { path: "/var/vigo/deeper/new" }),
    a("directory", { path: "/var/vigo", mode: "0777" }),
    a("symlink", { path: "/var/vigo/link" }),
    // The agent finds its state by these.
    a("symlink", { path: "/way", ensure: "absent" }),
    a("symlink", { path: "/var/state", ensure: "absent" }),
    a("file", { path: "/var/other" }),
  ];
  const refused = Array.from({ length: 7 }, () => "failed PATH_OWN");
  const shown = { stateFolder: join(root, "var", "state") };
  expect(await resultsIn(root, catalog, shown)).toEqual([...refused, "changed"]);
  expect(readFileSync(join(own, "key"), "utf8")).toBe("secret");
});
