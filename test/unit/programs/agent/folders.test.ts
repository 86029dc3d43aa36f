/** Folders that other resources need: their order, and those that are made along. */
import { chmodSync, chownSync, mkdirSync, readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { resourceId, type Resource } from "../../../../src/core/policy/resource.ts";
import { foldersFirst } from "../../../../src/programs/agent/resources/files/folder-order.ts";
import { a, outcomeIn, resultsIn } from "../../../support/apply-catalog.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

const isRoot = process.geteuid?.() === 0;
const folder = (path: string, says = {}): Resource => a("directory", { path, ...says });
const file = (path: string, says = {}): Resource => a("file", { path, ...says });
const gone = { ensure: "absent" } as const;
const idsOf = (resources: readonly Resource[]): string[] => foldersFirst(resources).map(resourceId);

test("whatever the order, folders are made before what lies in them and removed after it", async () => {
  const root = tempFolder();
  const catalog = [
    a("command", { run: "ls page", cwd: "/srv/current", dependsOn: ["file /srv/current/page"] }),
    a("file", { path: "/srv/current/page" }),
    a("symlink", { path: "/srv/current", target: "releases/3" }),
    a("line", { path: "/srv/conf/app" }),
    folder("/srv/releases/3"),
    folder("/srv/conf"),
    folder("/srv/releases"),
    folder("/srv"),
  ];
  expect(await resultsIn(root, catalog)).toEqual(Array(8).fill("changed"));
  const removed = [
    folder("/srv/conf", gone),
    a("file", { path: "/srv/conf/app", ...gone }),
    a("directory", { path: "/srv/conf/old", ...gone }),
  ];
  expect(await resultsIn(root, removed)).toEqual(["changed", "ok", "changed"]);
  expect(readdirSync(join(root, "srv")).sort()).toEqual(["current", "releases"]);
});

test("all else stays in its order, and relations count more than folders", () => {
  const right = [folder("/a"), file("/a/x"), a("package", { name: "p" }), folder("/b"), file("/b/x")];
  expect(foldersFirst(right)).toEqual(right);
  const late = [a("package", { name: "p" }), file("/b/x"), a("service", { name: "s" }), folder("/b")];
  expect(idsOf(late)).toEqual(["package p", "directory /b", "file /b/x", "service s"]);
  const reversed = [file("/b/x"), folder("/b", { dependsOn: ["file /b/x"] })];
  expect(idsOf(reversed)).toEqual(["file /b/x", "directory /b"]);
  const notifying = [file("/b/x", { notify: ["directory /b"] }), folder("/b")];
  expect(idsOf(notifying)).toEqual(["file /b/x", "directory /b"]);
  const links = [a("symlink", { path: "/x", target: "/y" }), a("symlink", { path: "/y", target: "/x" })];
  expect(idsOf(links).sort()).toEqual(["symlink /x", "symlink /y"]);
});

test("a directory is made with the missing ones above it, which others can enter and not write", async () => {
  const root = tempFolder();
  const deep = a("directory", { path: "/srv/shop/conf", mode: "0700" });
  const said = "new folder, mode 0700, and /srv, /srv/shop above it";
  expect(await outcomeIn(root, deep, { dryRun: true })).toMatchObject({ result: "changed", detail: said });
  expect(readdirSync(root)).toEqual([]);
  expect(await outcomeIn(root, deep)).toMatchObject({ result: "changed", detail: said });
  const modes = ["srv", "srv/shop", "srv/shop/conf"].map((path) => statSync(join(root, path)).mode & 0o7777);
  expect(modes).toEqual([0o755, 0o755, 0o700]);
  const catalog = [folder("/opt/shop/conf"), file("/opt/shop/page")];
  expect(await resultsIn(root, catalog, { dryRun: true })).toEqual(["changed", "changed"]);
  expect(await resultsIn(root, catalog)).toEqual(["changed", "changed"]);
});

test("a folder that another resource is to make is not made along", async () => {
  const missing = "failed NO_FOLDER";
  const deep = folder("/srv/shop/conf");
  const owned = folder("/srv/shop", { owner: "no-such-user" });
  expect(await resultsIn(tempFolder(), [deep, owned])).toEqual(["failed USER_UNKNOWN", missing]);
  expect(await resultsIn(tempFolder(), [folder("/srv/shop", gone), deep])).toEqual(["ok", missing]);
  const clone = a("command", { name: "clone", run: "false", creates: "/srv/shop/.git" });
  expect(await resultsIn(tempFolder(), [clone, deep])).toEqual(["failed COMMAND_FAILED", missing]);
});

test.skipIf(!isRoot)("in a folder that belongs to others nothing is made along", async () => {
  const root = tempFolder();
  chmodSync(root, 0o755);
  mkdirSync(join(root, "home"));
  chownSync(join(root, "home"), 12_345, 12_345);
  const told = await outcomeIn(root, folder("/home/.config/app"));
  expect(told?.detail).toMatch(/^NO_FOLDER: .* \(\/home\/\.config\)$/u);
  expect(readdirSync(join(root, "home"))).toEqual([]);
});

test("of a missing way the first folder that is missing is named", async () => {
  const root = tempFolder();
  mkdirSync(join(root, "etc"));
  for (const resource of [file("/etc/nginx/conf.d/x"), a("line", { path: "/etc/nginx/conf.d/x" })]) {
    const told = await outcomeIn(root, resource);
    expect(told?.detail).toBe(
      "NO_FOLDER: This folder does not exist, and no resource made it; add a directory resource for it. (/etc/nginx)",
    );
  }
});
