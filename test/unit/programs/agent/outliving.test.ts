/** What goes on by itself when the agent ends, and what ends with it. */
import { spawn } from "node:child_process";
import { chmodSync, existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { a, applyIn, refreshesInMemory, resultsIn } from "../../../support/apply-catalog.ts";
import { tempFolder } from "../../../support/temp-folder.ts";
import { scriptArguments } from "../../../support/joined-code.ts";

/** A folder with a package manager that begins, waits for `go`, and dies by what it then prints if nobody reads it. */
function withPackages(): string {
  const root = tempFolder();
  const waits = "touch begun; while [ ! -e go ]; do sleep 0.05; done";
  writeFileSync(join(root, "apt-get"), `#!/bin/sh\n${waits}; echo Unpacking; echo Setting up >&2; touch done\n`);
  chmodSync(join(root, "apt-get"), 0o755);
  return root;
}

const upgrade = a("command", { name: "upgrade", run: "./apt-get", creates: "/done", notify: ["command reload"] });
const reload = a("command", { name: "reload", run: "touch reloaded", refreshOnly: true });

/** Resolves when the file is there. */
async function comes(root: string, name: string): Promise<void> {
  await expect.poll(() => existsSync(join(root, name)), { timeout: 120_000 }).toBe(true);
}

test("RS-27 RS-3 packages that change when the agent's time is up go on, and what they notify is owed", async () => {
  const root = withPackages();
  const stop = new AbortController();
  const pending = refreshesInMemory();
  const running = resultsIn(root, [upgrade, reload], { cancel: stop.signal, refreshes: pending });
  await comes(root, "begun");
  stop.abort();
  expect(await running).toEqual(["skipped", "skipped"]);
  expect(pending.ids()).toEqual(["command reload"]);
  writeFileSync(join(root, "go"), "");
  await comes(root, "done");
  expect(await resultsIn(root, [upgrade, reload], { refreshes: pending })).toEqual(["ok", "changed"]);
});

test("RS-27 packages that change when the agent is killed go on", async () => {
  const root = withPackages();
  const support = new URL("../../../support/apply-catalog.ts", import.meta.url).href;
  const program = `const { applyIn } = await import(${JSON.stringify(support)});
    await applyIn(...JSON.parse(process.argv[1]));`;
  const words = [...scriptArguments(program), JSON.stringify([root, [upgrade, reload]])];
  const agent = spawn(process.execPath, words, { stdio: "ignore" });
  await comes(root, "begun");
  agent.kill("SIGKILL");
  await expect.poll(() => agent.signalCode).toBe("SIGKILL");
  writeFileSync(join(root, "go"), "");
  await comes(root, "done");
});

test("what a command leaves in the background may go on printing", async () => {
  const root = tempFolder();
  const worker = "{ while [ ! -e go ]; do sleep 0.05; done; echo one; echo two; touch done; } &";
  expect((await applyIn(root, [a("command", { run: worker })])).counts).toMatchObject({ changed: 1 });
  writeFileSync(join(root, "go"), "");
  await comes(root, "done");
});
