/** Folders in which others than root can write: what they lay, exchange or rename leads the agent nowhere else. */
import {
  chmodSync,
  chownSync,
  lchownSync,
  mkdirSync,
  readdirSync,
  renameSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { Worker } from "node:worker_threads";
import { expect, onTestFinished, test } from "vitest";
import { FileTree } from "../../../../src/programs/agent/resources/files/file-tree.ts";
import { createProgramRunner } from "../../../../src/programs/agent/resources/commands/program.ts";
import { a, outcomeIn, resultsIn } from "../../../support/apply-catalog.ts";
import { emptyGroup } from "../../../support/empty-group.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

const isRoot = process.geteuid?.() === 0;
if (!isRoot) process.stderr.write("\n*** SKIPPED: not root, folders of other users were NOT tested ***\n\n");

const bob = 1234;
const alice = 4321;
const team = 2345;

interface Entry {
  readonly mode?: number;
  readonly owner?: number;
  readonly group?: number;
}

function folder(path: string, { mode = 0o755, owner = 0, group = owner }: Entry = {}): string {
  mkdirSync(path);
  chownSync(path, owner, group);
  chmodSync(path, mode);
  return path;
}

function link(path: string, target: string, owner: number): void {
  symlinkSync(target, path);
  lchownSync(path, owner, owner);
}

/** A root with /etc of root's, /own of bob's, and /place as told. */
function rootWith(place: Entry): string {
  const root = tempFolder();
  folder(join(root, "etc"));
  folder(join(root, "own"), { owner: bob });
  folder(join(root, "shared"), { mode: 0o2775, group: team });
  folder(join(root, "place"), place);
  return root;
}

const unsafe = "failed PATH_UNSAFE";
const nobodys = emptyGroup();
const openToTeam = { mode: 0o2775, group: team };

test.skipIf(!isRoot).each<[string, Entry, linkOwner: number, target: string, result: string]>([
  ["root's, in a folder of bob's, to root's", { owner: bob }, 0, "/etc", unsafe],
  ["root's, in a folder of bob's, to bob's", { owner: bob }, 0, "/own", "changed"],
  ["alice's, in a folder of bob's, to root's", { owner: bob, mode: 0o777 }, alice, "/etc", unsafe],
  ["root's, in a folder of root's, to root's", {}, 0, "/etc", "changed"],
  ["bob's, in a folder of root's, to root's", {}, bob, "/etc", unsafe],
  ["root's, where a team can write, to root's", openToTeam, 0, "/etc", unsafe],
  ["bob's, where a team can write, to bob's", openToTeam, bob, "/own", unsafe],
  ["root's, where a team can write, to the team's", openToTeam, 0, "/shared", "changed"],
  ["root's, where root's group can write, to root's", { mode: 0o775 }, 0, "/etc", "changed"],
  [
    "root's, where a group without members can write, to root's",
    { mode: 0o2775, group: nobodys },
    0,
    "/etc",
    "changed",
  ],
  ["root's, where all can write, to the team's", { mode: 0o777 }, 0, "/shared", unsafe],
  ["root's, in a sticky folder, to root's", { mode: 0o1777 }, 0, "/etc", unsafe],
  ["bob's, in a sticky folder, to bob's", { mode: 0o1777 }, bob, "/own", "changed"],
  ["alice's, in a sticky folder, to bob's", { mode: 0o1777 }, alice, "/own", unsafe],
])("RS-9 T42 a link of %s", async (_name, place, owner, target, result) => {
  const root = rootWith(place);
  link(join(root, "place", "way"), target, owner);
  expect(await resultsIn(root, [a("file", { path: "/place/way/file" })])).toEqual([result]);
});

test.skipIf(!isRoot)("RS-9 T42 no kind of resource goes through a link that others could have laid", async () => {
  const root = rootWith({ owner: bob });
  link(join(root, "place", "way"), "/etc", 0);
  const path = "/place/way/x";
  const catalog = [
    a("file", { path }),
    a("line", { path }),
    a("directory", { path }),
    a("symlink", { path }),
    a("command", { name: "begins there", run: "touch x", cwd: "/place/way" }),
    a("command", { name: "looks there", run: "touch x", creates: path }),
  ];
  for (const resource of catalog) expect([resource, await resultsIn(root, [resource])]).toEqual([resource, [unsafe]]);
  expect(readdirSync(join(root, "etc"))).toEqual([]);
});

test.skipIf(!isRoot)("RS-9 T42 links that are exchanged all the time lead to what is root's not once", () => {
  const root = rootWith({ owner: bob });
  link(join(root, "place", "data"), "/etc", bob);
  link(join(root, "place", "current"), "/own", 0);
  const exchange = `const { renameSync } = require("node:fs");
    const place = require("node:worker_threads").workerData;
    for (;;) {
      renameSync(place + "/data", place + "/other");
      renameSync(place + "/current", place + "/data");
      renameSync(place + "/other", place + "/current");
    }`;
  const exchanging = new Worker(exchange, { eval: true, workerData: join(root, "place") });
  onTestFinished(async () => void (await exchanging.terminate()));
  const place = FileTree.open(root, null);
  const reached = { roots: 0, bobs: 0, refused: 0 };
  // At least until both links were met: then they were exchanged, however busy the machine is.
  for (let round = 0; round < 2_000 || reached.bobs === 0 || reached.refused === 0; round++) {
    try {
      place.within(
        "/place/data/file",
        (spot) => reached[statSync(spot.systemPath(".")).uid === 0 ? "roots" : "bobs"]++,
      );
    } catch {
      reached.refused++;
    }
  }
  expect(reached.roots).toBe(0);
});

test.skipIf(!isRoot)("RS-21 T42 a folder of root's is not given away where others may have brought it", async () => {
  const root = rootWith({ owner: bob });
  folder(join(root, "place", "roots"), { mode: 0o700 });
  writeFileSync(join(root, "place", "roots", "key"), "precious");
  renameSync(join(root, "place", "roots"), join(root, "place", "data"));
  const path = "/place/data";
  for (const wanted of [a("directory", { path, owner: String(bob) }), a("directory", { path, group: String(team) })]) {
    for (const dryRun of [true, false]) {
      const told = await outcomeIn(root, wanted, { dryRun });
      expect(told?.detail).toMatch(/^PATH_UNSAFE: The folder is root's and not empty/u);
    }
  }
  expect(statSync(join(root, path))).toMatchObject({ uid: 0, gid: 0 });
  // Where only root can write it was root who put it there; and of an empty one nobody gains anything.
  renameSync(join(root, path), join(root, "etc", "data"));
  folder(join(root, path));
  const given = ["/etc/data", path].map((one) => a("directory", { path: one, owner: String(bob) }));
  expect(await resultsIn(root, given)).toEqual(["changed", "changed"]);
});

test("RS-9 T42 a command begins in the folder that was looked up, whatever has its name by then", async () => {
  const root = tempFolder();
  mkdirSync(join(root, "work"));
  mkdirSync(join(root, "elsewhere"));
  const run = createProgramRunner(null);
  const ended = await FileTree.open(root, null).inFolder("/work", (cwd) => {
    renameSync(join(root, "work"), join(root, "moved"));
    symlinkSync("elsewhere", join(root, "work"));
    return run(["/bin/sh", "-c", "touch here"], { timeoutS: 60, cwd });
  });
  expect(ended).toMatchObject({ type: "exit", code: 0 });
  expect(readdirSync(join(root, "moved"))).toEqual(["here"]);
  expect(readdirSync(join(root, "elsewhere"))).toEqual([]);
});
