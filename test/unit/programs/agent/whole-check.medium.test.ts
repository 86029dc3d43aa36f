/** Checks of files: the name of the new file, and changes that are checked in their place and taken back. */
import { spawnSync } from "node:child_process";
import {
  cpSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { readStacks } from "../../../../src/adapters/compiler/stacks.ts";
import { decodeCatalog, encodeCatalog, levelOf } from "../../../../src/core/policy/codec.ts";
import type { Resource } from "../../../../src/core/policy/resource.ts";
import { sweepWithoutPolicy } from "../../../../src/programs/agent/run.ts";
import { a, applyIn, outcomeIn, refreshesInMemory, resultsIn } from "../../../support/apply-catalog.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

function machine(): { readonly root: string; readonly stateFolder: string } {
  const root = tempFolder();
  mkdirSync(join(root, "conf.d"));
  writeFileSync(join(root, "conf.d/a.conf"), "old\n", { mode: 0o640 });
  utimesSync(join(root, "conf.d/a.conf"), 1_000, 1_000);
  return { root, stateFolder: tempFolder() };
}

function filesOf(root: string): readonly string[] {
  return readdirSync(join(root, "conf.d")).map((name) => {
    const path = join(root, "conf.d", name);
    return `${name} ${statSync(path).mode.toString(8)} ${statSync(path).mtimeMs} ${readFileSync(path, "utf8")}`;
  });
}

const path = "/conf.d/a.conf";
const changes: readonly (readonly [string, (wholeCheck: string) => Resource, string])[] = [
  ["a changed file", (wholeCheck) => a("file", { path, content: "new\n", mode: "0600", wholeCheck }), "new\n"],
  ["a new file", (wholeCheck) => a("file", { path: "/conf.d/b.conf", content: "new\n", wholeCheck }), "old\nnew\n"],
  ["a line", (wholeCheck) => a("line", { path, line: "new", wholeCheck }), "old\nnew\n"],
  ["a removal", (wholeCheck) => a("file", { path, ensure: "absent", wholeCheck }), ""],
];

test.each(changes)("RS-92 %s is checked in its place, and taken back if that fails", async (_name, change, seen) => {
  const { root, stateFolder } = machine();
  const before = filesOf(root);
  const refreshes = refreshesInMemory();
  const catalog = (verdict: string): readonly Resource[] => [
    { ...change(`cat /dev/null $(find conf.d -type f | sort) > seen; ${verdict}`), notify: ["command command"] },
    a("command", { refreshOnly: true }),
  ];
  const { outcomes } = await applyIn(root, catalog("false"), { stateFolder, dryRun: true });
  expect(outcomes[0]?.detail).toContain("is taken back unless then accepted by: cat");
  expect(readdirSync(root)).toEqual(["conf.d"]);
  expect(filesOf(root)).toEqual(before);
  expect(await resultsIn(root, catalog("false"), { stateFolder, refreshes })).toEqual(["failed CHECK_FAILED", "ok"]);
  expect(readFileSync(join(root, "seen"), "utf8")).toEqual(seen);
  expect(filesOf(root)).toEqual(before);
  expect(refreshes.ids()).toEqual([]);
  expect(await resultsIn(root, catalog("true"), { stateFolder })).toEqual(["changed", "changed"]);
  expect(await resultsIn(root, catalog("false"), { stateFolder })).toEqual(["ok", "ok"]);
  expect(readdirSync(stateFolder)).toEqual([]);
});

/** The machine as a power cut in the middle of the check would leave it. */
async function cutOff(change: (wholeCheck: string) => Resource): Promise<ReturnType<typeof machine>> {
  const { root, stateFolder } = machine();
  const left = { root: tempFolder(), stateFolder: tempFolder() };
  await applyIn(root, [change(`cp -a conf.d ${left.root}; cp -a ${stateFolder}/. ${left.stateFolder}`)], {
    stateFolder,
  });
  return left;
}

test.each(changes)(
  "RS-92 T51 %s whose check was cut off is taken back, whatever the policy says",
  async (_, change) => {
    const { root, stateFolder } = await cutOff(change);
    const left = filesOf(root);
    expect(await resultsIn(root, [change("false")], { stateFolder, dryRun: true })).toEqual(["changed", "changed"]);
    expect(filesOf(root)).toEqual(left);
    expect(await resultsIn(root, [], { stateFolder })).toEqual(["changed"]);
    expect(filesOf(root)).toEqual(filesOf(machine().root));
    expect(readdirSync(stateFolder)).toEqual([]);
  },
);

const changed = (wholeCheck: string): Resource => a("file", { path, content: "new\n", wholeCheck });

test("RS-92 a machine that has lost its policy since puts the file back too", async () => {
  const { root, stateFolder } = await cutOff(changed);
  const logged: string[] = [];
  const log = (text: string): void => void logged.push(text);
  sweepWithoutPolicy({ root, stateFolder, hostname: "web-1", refreshesFile: "" }, { info: log, warn: log });
  expect(filesOf(root)).toEqual(filesOf(machine().root));
  expect(logged).toEqual([expect.stringContaining("put back")]);
});

test("RS-92 a file that was mended by hand since is not put back", async () => {
  const { root, stateFolder } = await cutOff(changed);
  writeFileSync(join(root, path), "mended\n");
  expect(await resultsIn(root, [], { stateFolder })).toEqual([]);
  expect(readFileSync(join(root, path), "utf8")).toBe("mended\n");
  expect(readdirSync(stateFolder)).toEqual([]);
});

test("RS-92 a file that cannot be put back does not pass for checked, and is put back later", async () => {
  const { root, stateFolder } = await cutOff(changed);
  const aside = tempFolder();
  const copy = readdirSync(stateFolder).find((name) => name.startsWith("unchecked-")) ?? "";
  cpSync(join(stateFolder, copy), join(aside, copy));
  rmSync(join(stateFolder, copy));
  const failure = "failed CHECK_UNFINISHED";
  expect(await resultsIn(root, [changed("false")], { stateFolder })).toEqual([failure, failure]);
  cpSync(join(aside, copy), join(stateFolder, copy));
  expect(await resultsIn(root, [changed("false")], { stateFolder })).toEqual(["changed", "failed CHECK_FAILED"]);
  expect(filesOf(root)).toEqual(filesOf(machine().root));
});

test("RS-92 nothing is changed when the old file cannot be saved", async () => {
  const { root, stateFolder } = machine();
  const results = await resultsIn(root, [changed("true")], { stateFolder: join(stateFolder, "gone") });
  expect(results).toEqual(["failed STORAGE_FAILED"]);
  expect(filesOf(root)).toEqual(filesOf(machine().root));
});

test("RS-92 a removed file comes back with its attributes", async () => {
  const { root, stateFolder } = machine();
  const python = (call: string): string =>
    spawnSync("python3", ["-c", `import os,sys; print(os.${call})`, join(root, path)], { encoding: "utf8" }).stdout;
  python("setxattr(sys.argv[1], 'user.origin', b'here')");
  await applyIn(root, [a("file", { path, ensure: "absent", wholeCheck: "false" })], { stateFolder });
  expect(python("getxattr(sys.argv[1], 'user.origin')")).toBe("b'here'\n");
});

test.each([
  ['{file: /a, content: "", check: nginx -t}', 5],
  ["{file: /a, ensure: absent, check: nginx -t}", 5],
  ["{line: a, in: /a, check: nginx -t}", 5],
  ["{symlink: /a, target: b, check: nginx -t}", 6],
  ["{symlink: /a, target: b}", 1],
  ["{line: a, in: /a, continued: false}", 5],
  ['{file: /a, content: "", check: nginx -t -c %s}', 2],
])("SK-3 %s reaches agents from level %i on", (resource, level) => {
  const crate = { path: "configcrates/a.vgo", text: `resources: [${resource}]` };
  const read = readStacks([crate, { path: "envoys.vgo", text: '- {match: "*", crates: [a]}' }], "stacks");
  const resources = read.ok ? (read.policy.crates[0]?.resources ?? []) : [];
  expect(levelOf(resources)).toEqual(level);
  expect(decodeCatalog(encodeCatalog(resources))).toEqual(resources);
});

test("RS-28 the new file is checked beside the old one, with its extension, and no * finds it", async () => {
  const { root } = machine();
  const check = 'case %s in "$PWD"/conf.d/.*.conf) test "$(echo conf.d/*.conf)" = conf.d/a.conf;; *) false;; esac';
  expect(await outcomeIn(root, a("file", { path, check }))).toMatchObject({ result: "changed" });
  expect(readdirSync(join(root, "conf.d"))).toEqual(["a.conf"]);
});

test.each([
  ["a new link", { path: "/on/b", target: "new" }, "old\nnew\n"],
  ["another target", { path: "/on/a", target: "new" }, "new\n"],
  ["a removed link", { path: "/on/a", ensure: "absent" }, ""],
] as const)(
  "RS-92 %s is checked in its place, and taken back after a failure or a crash",
  async (_name, says, seen) => {
    const { root, stateFolder } = machine();
    mkdirSync(join(root, "on"));
    symlinkSync("old", join(root, "on/a"));
    const links = (): string[] => readdirSync(join(root, "on")).map((name) => readlinkSync(join(root, "on", name)));
    const catalog = (check: string) => [
      a("symlink", { ...says, check, notify: ["command command"] }),
      a("command", { refreshOnly: true }),
    ];
    const guard = { type: "keep", key: "k", before: () => [] } as const;
    expect(await resultsIn(root, catalog("readlink on/* > seen; false"), { stateFolder, guard })).toEqual([
      "failed CHECK_FAILED",
      "ok",
    ]);
    expect(readFileSync(join(root, "seen"), "utf8")).toEqual(seen);
    expect(links()).toEqual(["old"]);
    expect(await resultsIn(root, [], { stateFolder, guard: { type: "undo", key: "k" } })).toEqual([]);

    const crashed = tempFolder();
    expect(await resultsIn(root, catalog(`cp -a ${stateFolder}/. ${crashed}`), { stateFolder })).toEqual([
      "changed",
      "changed",
    ]);
    expect(await resultsIn(root, catalog("false"), { stateFolder })).toEqual(["ok", "ok"]);
    for (const dryRun of [true, false])
      expect(await resultsIn(root, [], { stateFolder: crashed, dryRun })).toEqual(["changed"]);
    expect(links()).toEqual(["old"]);
  },
);

test("a link with a check comes after the file that it leads to", async () => {
  const catalog = [a("symlink", { check: "grep -q site %s" }), a("file", { content: "site" })];
  expect(await resultsIn(tempFolder(), catalog)).toEqual(["changed", "changed"]);
});
