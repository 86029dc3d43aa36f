/** Commands by a real shell: guards, folder, environment, time, output. */
import { existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { userInfo } from "node:os";
import { expect, onTestFinished, test, vi } from "vitest";
import type { CommandResource } from "../../../../src/core/policy/resource.ts";
import { createProgramRunner } from "../../../../src/programs/agent/resources/commands/program.ts";
import { a, outcomeIn, resultsIn } from "../../../support/apply-catalog.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

const guards: readonly (readonly [string, Partial<CommandResource>, boolean])[] = [
  ["without guards", {}, true],
  ["unless something that holds", { unless: "true" }, false],
  ["unless something that does not hold", { unless: "false" }, true],
  ["unless a program that is not there", { unless: "no-such-program-here" }, true],
  ["only if something holds", { onlyIf: "true" }, true],
  ["only if something holds that does not", { onlyIf: "exit 7" }, false],
  ["when what it creates is not there", { creates: "/made" }, true],
  ["when what it creates is in a folder that is not there", { creates: "/no/such/made" }, true],
  ["when what it creates is there", { creates: "/there" }, false],
  ["when what it creates is a link to nothing", { creates: "/dangling" }, false],
  ["when one guard of several says no", { onlyIf: "true", unless: "true" }, false],
  ["on refresh only, without one", { refreshOnly: true }, false],
];
test.each(guards)("a command runs %s: %j %j", async (_name, says, runs) => {
  const root = tempFolder();
  writeFileSync(join(root, "there"), "");
  symlinkSync("/nothing", join(root, "dangling"));
  const command = a("command", { run: "echo ran >> made", ...says });
  expect(await resultsIn(root, [command], { dryRun: true })).toEqual([runs ? "changed" : "ok"]);
  expect(existsSync(join(root, "made"))).toBe(false);
  expect(await resultsIn(root, [command])).toEqual([runs ? "changed" : "ok"]);
  expect(existsSync(join(root, "made"))).toBe(runs);
});

test("a command runs in its folder, with an environment that holds nothing of the agent's", async () => {
  const root = tempFolder();
  mkdirSync(join(root, "srv"));
  process.env["VIGO_TEST_SECRET"] = "hunter2";
  await resultsIn(root, [a("command", { run: "pwd > ../out; env >> ../out", cwd: "/srv" })]);
  delete process.env["VIGO_TEST_SECRET"];
  const [pwd, ...env] = readFileSync(join(root, "out"), "utf8").trimEnd().split("\n");
  expect(pwd).toBe(join(root, "srv"));
  expect(env).toContain(`VIGO_ROOT=${root}`);
  expect(env).toContain(`HOME=${root}`);
  const names = env.map((line) => line.split("=")[0]).sort();
  expect(names.filter((name) => !["OLDPWD", "SHLVL", "_"].includes(name ?? ""))).toEqual([
    "HOME",
    "LANG",
    "LC_ALL",
    "PATH",
    "PWD",
    "VIGO_ROOT",
  ]);
});

test("without a root a command begins in / and knows of none", async () => {
  const out = join(tempFolder(), "out");
  await resultsIn(null, [a("command", { run: `{ pwd; env; } > ${out}` })]);
  expect(readFileSync(out, "utf8")).toMatch(/^\/\n/);
  expect(readFileSync(out, "utf8")).not.toContain("VIGO_ROOT");
});

test.each([
  ["echo one; echo two >&2; exit 3", ")\none\ntwo"],
  ["exit 1", "COMMAND_FAILED: The command exited with code 1. "],
  ["kill -9 $$", "COMMAND_FAILED: The command was killed by SIGKILL. "],
  ["printf 'a\\033[31m\\000b'; exit 1", "COMMAND_FAILED: The command exited with code 1 and said: a\\u0000b. "],
])("how %j ended is told, harmless to show", async (run, told) => {
  expect((await outcomeIn(tempFolder(), a("command", { run })))?.detail).toContain(told);
});

test("a folder that is not there fails the command before it runs", async () => {
  expect(await resultsIn(tempFolder(), [a("command", { cwd: "/missing" })])).toEqual(["failed NO_FOLDER"]);
  expect(await resultsIn(tempFolder(), [a("command", { cwd: "/../" })])).toEqual(["failed PATH_BAD"]);
});

test("T52 of endless output the end is kept, and the rest is not held", async () => {
  const run = createProgramRunner(null);
  const ended = await run(["/bin/sh", "-c", "seq 1 200000; exit 1"], { timeoutS: 60 });
  if (ended.type !== "exit") throw new Error(`it ended by ${ended.type}`);
  expect(ended.output).toMatch(/200000\n$/);
  expect(ended.output.length).toBeLessThanOrEqual(16_384);
});

test("RS-14 when its time is up a command ends with all it started, also what ignores being asked", async () => {
  const root = tempFolder();
  const run = "(trap '' TERM; echo $$ > ignores; while :; do sleep 0.1; done) & trap '' TERM; echo x; sleep 600";
  const told = await outcomeIn(root, a("command", { run, timeoutS: 1 }));
  expect(told?.detail).toMatch(/^COMMAND_LATE: The command timed out and was killed and said: x\./);
  // A group that is gone cannot be signalled.
  const group = Number(readFileSync(join(root, "ignores"), "utf8"));
  await until(() => !isAlive(-group));
});

test("RS-14 a guard whose time is up fails the resource, and the command is not run", async () => {
  const root = tempFolder();
  const command = a("command", { run: "touch made", unless: "sleep 600", timeoutS: 1 });
  expect(await resultsIn(root, [command])).toEqual(["failed GUARD_FAILED"]);
  expect(existsSync(join(root, "made"))).toBe(false);
});

test("what a command leaves in the background goes on, and is not waited for", async () => {
  const root = tempFolder();
  expect(await resultsIn(root, [a("command", { run: "sleep 600 & echo $! > pid" })])).toEqual(["changed"]);
  const pid = Number(readFileSync(join(root, "pid"), "utf8"));
  expect(isAlive(pid)).toBe(true);
  process.kill(pid, "SIGKILL");
});

test("RS-5 a program that is not there is told, not thrown", async () => {
  const run = createProgramRunner(null);
  expect(await run(["no-such-program"], { timeoutS: 1 })).toEqual({ type: "not-started", why: "ENOENT" });
  expect(await run(["/etc/passwd"], { timeoutS: 1 })).toEqual({ type: "not-started", why: "EACCES" });
  expect(await run(["a\0b"], { timeoutS: 1 })).toMatchObject({ type: "not-started" });
  expect(await run(["/bin/sh", "-c", "x".repeat(3_000_000)], { timeoutS: 1 })).toEqual({
    type: "not-started",
    why: "E2BIG",
  });
});

function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch {
    return false;
  }
}

async function until(holds: () => boolean): Promise<void> {
  while (!holds()) await new Promise((resolve) => setTimeout(resolve, 5));
}

test("commands have the home of their user also where nobody has told the agent, as under systemd", async () => {
  vi.stubEnv("HOME", undefined);
  onTestFinished(() => void vi.unstubAllEnvs());
  const command = a("command", { run: `test "$HOME" = "${userInfo().homedir}"` });
  expect(await resultsIn(null, [command])).toEqual(["changed"]);
});

test("a program that has exited keeps its exit code if the run is canceled while its output is still open", async () => {
  const folder = tempFolder();
  const holder = `while kill -0 $0 2>/dev/null; do sleep 0.01; done; touch gone; timeout 20 sh -c "until [ -e end ]; do sleep 0.01; done"`;
  const cancel = new AbortController();
  const script = `cd ${folder}; setsid sh -c '${holder}' $$ & exit 0`;
  const result = createProgramRunner(cancel.signal)(["sh", "-c", script], { timeoutS: 60, isChange: true });
  await vi.waitUntil(() => existsSync(join(folder, "gone")), { timeout: 20_000 });
  cancel.abort();
  writeFileSync(join(folder, "end"), "");
  expect(await result).toMatchObject({ type: "exit", code: 0 });
});
