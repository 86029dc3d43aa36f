/** The engine: order, what depends, what is notified, what is told. */
import { spawnSync } from "node:child_process";
import { mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { refreshesInFile } from "../../../../src/programs/agent/resources/pending-refreshes.ts";
import { a, applyIn, outcomeIn, refreshesInMemory, resultsIn } from "../../../support/apply-catalog.ts";
import { tempFolder } from "../../../support/temp-folder.ts";
import { scriptArguments } from "../../../support/joined-code.ts";

const support = new URL("../../../support/apply-catalog.ts", import.meta.url).href;
const refreshesModule = new URL("../../../../src/programs/agent/resources/pending-refreshes.ts", import.meta.url).href;

const reload = (file: string, run = `echo reloaded >> log`) =>
  a("command", { name: "reload", run, refreshOnly: true, dependsOn: [file] });

test("RS-1 a catalog is applied in order, and applied again all of it is ok", async () => {
  const root = tempFolder();
  const catalog = [
    a("directory", { path: "/srv", mode: "0750" }),
    a("file", { path: "/srv/page", content: "hello\n", mode: "0640" }),
    a("symlink", { path: "/current", target: "/srv/page" }),
    a("line", { path: "/srv/hosts", line: "127.0.0.1 localhost" }),
    a("command", { name: "mark", run: "touch mark", creates: "/mark" }),
    a("cron", { name: "clean", command: "rm -f /tmp/x" }),
  ];
  expect(await resultsIn(root, catalog)).toEqual(Array(6).fill("changed"));
  expect(readFileSync(join(root, "current"), "utf8")).toBe("hello\n");
  expect(await resultsIn(root, catalog)).toEqual(Array(6).fill("ok"));
});

test("RS-1 what someone changed by hand is put back, and only that", async () => {
  const root = tempFolder();
  const catalog = [a("file", { path: "/a", content: "a" }), a("file", { path: "/b", content: "b" })];
  await applyIn(root, catalog);
  writeFileSync(join(root, "b"), "mine");
  expect(await resultsIn(root, catalog)).toEqual(["ok", "changed"]);
  expect(readFileSync(join(root, "b"), "utf8")).toBe("b");
});

test("RS-2 what depends on a failed resource is skipped, and what depends on that; each says on what", async () => {
  const root = tempFolder();
  const told: string[] = [];
  const catalog = [
    a("file", { path: "/missing/conf" }),
    a("file", { path: "/second", dependsOn: ["file /missing/conf"] }),
    a("file", { path: "/third", dependsOn: ["file /second"] }),
    a("file", { path: "/other" }),
  ];
  const tell = (id: string, result: string, detail: string): void => void told.push(`${id} ${result} ${detail}`);
  const { counts } = await applyIn(root, catalog, { onResult: tell });
  expect(counts).toEqual({ ok: 0, changed: 1, failed: 1, skipped: 2 });
  expect(told[0]).toContain("file /missing/conf failed NO_FOLDER");
  expect(told[1]).toBe("file /second skipped depends on file /missing/conf, which failed");
  expect(told[2]).toBe("file /third skipped depends on file /second, which was skipped");
});

test("RS-3 a change runs what it notifies once, after it; without a change nothing runs", async () => {
  const root = tempFolder();
  const notify = ["command reload"];
  const first = a("file", { path: "/a", content: "1", notify });
  const catalog = [first, a("file", { path: "/b", content: "1", notify }), reload("file /a")];
  expect(await resultsIn(root, catalog)).toEqual(["changed", "changed", "changed"]);
  expect(readFileSync(join(root, "log"), "utf8")).toBe("reloaded\n");
  expect(await resultsIn(root, catalog)).toEqual(["ok", "ok", "ok"]);
  expect(readFileSync(join(root, "log"), "utf8")).toBe("reloaded\n");
});

test("RS-3 a refresh that failed or was skipped is owed until it is done", async () => {
  const root = tempFolder();
  const pending = refreshesInMemory();
  const catalog = [
    a("file", { path: "/a", content: "1", notify: ["command reload"] }),
    reload("file /a", "test -e ready"),
  ];
  expect(await resultsIn(root, catalog, { refreshes: pending })).toEqual(["changed", "failed COMMAND_FAILED"]);
  expect(pending.ids()).toEqual(["command reload"]);
  expect(await resultsIn(root, catalog, { refreshes: pending })).toEqual(["ok", "failed COMMAND_FAILED"]);
  writeFileSync(join(root, "ready"), "");
  expect(await resultsIn(root, catalog, { refreshes: pending })).toEqual(["ok", "changed"]);
  expect(pending.ids()).toEqual([]);
  expect(await resultsIn(root, catalog, { refreshes: pending })).toEqual(["ok", "ok"]);
});

test("RS-3 what is owed is on disk before the change, and a change that was not made owes nothing", async () => {
  const root = tempFolder();
  const path = join(tempFolder(), "owed.json");
  const seen = a("command", { name: "look", run: `cp ${path} seen`, notify: ["command reload"] });
  await applyIn(root, [seen, reload("command look")], { refreshes: refreshesInFile(path) });
  expect(JSON.parse(readFileSync(join(root, "seen"), "utf8"))).toEqual(["command reload"]);
  const failing = a("command", { name: "look", run: "false", notify: ["command reload"] });
  await applyIn(root, [failing, reload("command look")], { refreshes: refreshesInFile(path) });
  expect(refreshesInFile(path).load()).toEqual([]);
  writeFileSync(path, '["command gone"');
  expect(refreshesInFile(path).load()).toEqual([]);
});

test("RS-3 T51 an agent killed between a change and what it notifies refreshes it in its next run", async () => {
  const root = tempFolder();
  const path = join(tempFolder(), "owed.json");
  const catalog = (run: string) => [
    a("file", { path: "/a", notify: ["command reload"] }),
    a("command", { name: "reload", run, refreshOnly: true }),
  ];
  const program = `const { applyIn } = await import(${JSON.stringify(support)});
    const { refreshesInFile } = await import(${JSON.stringify(refreshesModule)});
    const [root, path, resources] = JSON.parse(process.argv[1]);
    await applyIn(root, resources, { refreshes: refreshesInFile(path) });`;
  const given = JSON.stringify([root, path, catalog("kill -KILL $PPID")]);
  const node = [...scriptArguments(program), given];
  expect(spawnSync(process.execPath, node).signal).toBe("SIGKILL");
  expect(statSync(join(root, "a")).isFile()).toBe(true);
  expect(await resultsIn(root, catalog("touch reloaded"), { refreshes: refreshesInFile(path) })).toEqual([
    "ok",
    "changed",
  ]);
  expect(await resultsIn(root, catalog("touch reloaded"), { refreshes: refreshesInFile(path) })).toEqual(["ok", "ok"]);
});

test("RS-3 a change that cannot be owed is not made", async () => {
  const root = tempFolder();
  const pending = refreshesInFile(join(root, "no", "folder", "owed.json"));
  const catalog = [a("file", { path: "/a", notify: ["command reload"] }), reload("file /a")];
  expect(await resultsIn(root, catalog, { refreshes: pending })).toEqual(["failed STORAGE_FAILED", "skipped"]);
  expect(() => statSync(join(root, "a"))).toThrow();
});

test("RS-3 what left the catalog is owed nothing", async () => {
  const pending = refreshesInMemory(["command gone", "command kept"]);
  await applyIn(tempFolder(), [a("command", { name: "kept", run: "false" })], { refreshes: pending });
  expect(pending.ids()).toEqual(["command kept"]);
});

test("RS-4 a dry run touches nothing and shows what would change, also below a folder not made yet", async () => {
  const root = tempFolder();
  writeFileSync(join(root, "motd"), "Welcome.\nOld line.\n");
  const pending = refreshesInMemory();
  const catalog = [
    a("file", { path: "/motd", content: "Welcome.\nNew line.\n", notify: ["command reload"] }),
    a("directory", { path: "/srv" }),
    a("file", { path: "/srv/page", content: "a\tb\u001b[31m\n" }),
    reload("file /motd"),
  ];
  const told: string[] = [];
  const tell = (_id: string, result: string, detail: string): void => void told.push(`${result} ${detail}`);
  await applyIn(root, catalog, { dryRun: true, refreshes: pending, onResult: tell });
  expect(told).toEqual([
    "changed content +1 -1 lines\n--- /motd\n+++ /motd\n@@ -1,2 +1,2 @@\n Welcome.\n-Old line.\n+New line.",
    "changed new folder, mode 0755",
    "changed new file, 9 bytes, mode 0644\n--- /dev/null\n+++ /srv/page\n@@ -0,0 +1,1 @@\n+a\\tb\\u001b[31m",
    "changed run: echo reloaded >> log",
  ]);
  expect(readFileSync(join(root, "motd"), "utf8")).toContain("Old line.");
  expect(() => statSync(join(root, "srv"))).toThrow();
  expect(pending.ids()).toEqual([]);
});

test("a root that is not there is the error of the run", async () => {
  const missing = join(tempFolder(), "missing");
  const { error, counts } = await applyIn(missing, [a("file")]);
  expect(error).toMatch(/^ROOT_BAD: .*mkdir -p/);
  expect(counts).toEqual({ ok: 0, changed: 0, failed: 0, skipped: 0 });
  expect(await resultsIn("/", [a("file")])).toEqual(["error ROOT_BAD"]);
});

test("a stopped run ends its program, skips the rest and returns", async () => {
  const stop = new AbortController();
  const root = tempFolder();
  mkdirSync(join(root, "x"));
  const catalog = [
    a("command", { name: "long", run: "touch begun; sleep 600", timeoutS: 900 }),
    a("file", { path: "/after" }),
  ];
  const running = resultsIn(root, catalog, { cancel: stop.signal });
  while (!isThere(join(root, "begun"))) await new Promise((resolve) => setTimeout(resolve, 5));
  stop.abort();
  expect(await running).toEqual(["failed COMMAND_FAILED", "skipped"]);
});

test("RS-6 a run tells of files what changed, never what they hold", async () => {
  const root = tempFolder();
  const created = await outcomeIn(root, a("file", { path: "/key", content: "hunter2\n", mode: "0600" }));
  expect(created?.detail).toBe("new file, 8 bytes, mode 0600");
  const changed = await outcomeIn(root, a("file", { path: "/key", content: "hunter3\n", mode: "0640" }));
  expect(changed?.detail).toBe("content +1 -1 lines; mode 0600 -> 0640");
  rmSync(join(root, "key"));
});

test("the machine fills in what only it knows, unescapes braces last, and ids go along", async () => {
  const root = tempFolder();
  const content = "{{ envoy.hostname }} {{envoy.os}} {{ envoy.arch }} {{{{ envoy.os }}\n";
  const catalog = [
    a("file", { path: "/{{ envoy.hostname }}", content }),
    a("command", { name: "after", run: "true", dependsOn: ["file /{{ envoy.hostname }}"] }),
  ];
  expect(await resultsIn(root, catalog)).toEqual(["changed", "changed"]);
  expect(readFileSync(join(root, "web-1.example"), "utf8")).toBe("web-1.example linux x64 {{ envoy.os }}\n");
});

test("a name without a value, two resources that became one, and a broken order touch nothing", async () => {
  const root = tempFolder();
  const first = a("file", { path: "/first" });
  expect(await resultsIn(root, [first, a("file", { content: "{{ port }}" })])).toEqual(["error VARIABLE_UNKNOWN"]);
  const same = [first, a("file", { path: "/linux", content: "other" }), a("file", { path: "/{{ envoy.os }}" })];
  expect(await resultsIn(root, same)).toEqual(["error CATALOG_BAD"]);
  expect(await resultsIn(root, [a("file", { dependsOn: ["file /nowhere"] })])).toEqual(["error CATALOG_BAD"]);
  expect(() => statSync(join(root, "first"))).toThrow();
});

function isThere(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false }) !== undefined;
}
