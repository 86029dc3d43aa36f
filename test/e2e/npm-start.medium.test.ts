/** `npm start` as a new user runs it. */
import { expect, test } from "vitest";
import { spawn, spawnSync, type ChildProcess } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { eventually } from "../../src/programs/trial/trial.ts";
import { waitTimeoutMs } from "../support/timeouts.ts";
import { processesOf } from "../support/trial-processes.ts";

const root = join(import.meta.dirname, "..", "..");

interface Started {
  readonly child: ChildProcess;
  readonly output: () => string;
  readonly closed: Promise<unknown>;
}

function startNpm(...args: string[]): Started {
  const child = spawn("npm", ["start", "--silent", "--", ...args], { cwd: root, stdio: ["ignore", "pipe", "pipe"] });
  let output = "";
  child.stdout.setEncoding("utf8").on("data", (text: string) => (output += text));
  child.stderr.setEncoding("utf8").on("data", (text: string) => (output += text));
  return { child, output: () => output, closed: new Promise((resolve) => child.once("close", resolve)) };
}

async function says({ output }: Started, text: string): Promise<void> {
  await eventually(() => Promise.resolve(output().includes(text)), waitTimeoutMs, output, 10);
}

test("--once that is ended too early is a failure, and leaves nobody behind", async () => {
  const early = startNpm("--once");
  await says(early, "They serve");
  early.child.kill("SIGTERM");
  await early.closed;
  expect(early.child.exitCode).toBe(1);
  expect(processesOf(early.output())).toEqual([]);
});

test("a bad publish halts, machines are moved, and one more is enrolled, by the commands that npm start shows", async () => {
  const started = startNpm();
  await says(started, "Ctrl-C ends");
  const [, config = ""] = /export VIGO_CONFIG_FILE=(\S+)/u.exec(started.output()) ?? [];
  const [, block = ""] = /^Move machines.*\n([^]*?)\n\n/mu.exec(started.output()) ?? [];
  const commands = block.split("\n").filter((line) => line.startsWith("  npx "));
  expect(commands).toHaveLength(7);
  const env = { ...process.env, VIGO_CONFIG_FILE: config };
  const typed = (line: string): string => {
    const { status, stdout, stderr } = spawnSync("sh", ["-c", line], { cwd: root, env, encoding: "utf8" });
    expect(status, `${line}\n${stderr}`).toBe(0);
    return stdout;
  };
  const [, bad = ""] = /^ {2}(npx vigocli config publish --stacks .*)/mu.exec(started.output()) ?? [];
  expect(typed(`${bad} --yes 2>&1; [ $? = 7 ]`)).toMatch(/greeting\.sh.*Syntax error/u);
  // The canary's guard removes the file and its folder.
  expect(typed("npx vigocli rollout abort --wait")).not.toContain("stays");
  for (const line of commands) typed(line);
  const listed = typed("npx vigocli envoys list --source fanout");
  expect(listed).toMatch(/web1\.west\.example\.com +west/u);
  expect(listed).toMatch(/web1\.east\.example\.com +east/u);
  expect(listed).toMatch(/web2\.north\.example\.com +north/u);
  started.child.kill("SIGTERM");
  await started.closed;
});

test("SV-6 a broken file heals; a TERM ends servers and agents, a second one who hangs", async () => {
  const started = startNpm();
  await says(started, "Ctrl-C ends");
  const [, broken = ""] = /echo broken > (\S+)/u.exec(started.output()) ?? [];
  const whole = readFileSync(broken, "utf8");
  writeFileSync(broken, "broken\n");
  await expect.poll(() => readFileSync(broken, "utf8")).toBe(whole);
  const running = processesOf(started.output());
  expect(running).toHaveLength(3 + 4);
  const hanging = Number(/kill -9 (\d+)/u.exec(started.output())?.[1]);
  expect(running).toContain(hanging);
  process.kill(hanging, "SIGSTOP");
  started.child.kill("SIGTERM");
  // The others end in order; the one that cannot is ended by the second signal.
  await expect.poll(() => processesOf(started.output())).toEqual([hanging]);
  started.child.kill("SIGTERM");
  await started.closed;
  expect(processesOf(started.output())).toEqual([]);
});

test("npm start shows its options, refuses others, and starts nothing for either", () => {
  const start = (option: string): { status: number | null; stdout: string; stderr: string } =>
    spawnSync("npm", ["start", "--silent", "--", option], { cwd: root, encoding: "utf8" });
  for (const option of ["--help", "-h"]) {
    const help = start(option);
    expect({ status: help.status, stderr: help.stderr }).toEqual({ status: 0, stderr: "" });
    expect(help.stdout).toContain("npm start -- --once");
    expect(help.stdout).not.toContain("Three servers in");
  }
  for (const mistake of ["--onec", "once", "--once=1"]) {
    const refused = start(mistake);
    expect({ status: refused.status, stdout: refused.stdout }).toEqual({ status: 2, stdout: "" });
    expect(refused.stderr).toMatch(/^BAD_USAGE: [A-Z].*\. Value: ".+"\. Next: npm start -- --help\n$/u);
    expect(refused.stderr).toContain(`"${mistake}"`);
  }
});
