/** A job that is stopped or killed is never green, and keeps what it has found. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { PassThrough } from "node:stream";
import { text } from "node:stream/consumers";
import { expect, onTestFinished, test } from "vitest";
import { programs } from "../support/run-program.ts";
import { tempFolder } from "../support/temp-folder.ts";

const failing = `name: a bolt that is never to be down
bolts: {count: 1}
settle: 10s
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 2s, fault: crash, bolt: b1, until: 5s}
expect:
  - {never: {bolt: b1, up: false}, from: 1s, despite_faults: true}
`;
const vigosim = [process.execPath, programs.vigosim];

/** Starts a million seeds, and waits until the report has a failure with its command. */
async function started(command: string, { before = vigosim, env = {} } = {}) {
  const cwd = tempFolder();
  writeFileSync(join(cwd, "fails.yaml"), failing);
  writeFileSync(join(cwd, "junit.xml"), "the green report of an earlier job");
  const args = [command, "fails.yaml", "--seeds", "1..1000000", "--junit", "junit.xml", "-o", "json"];
  const [file = "", ...first] = before;
  const child = spawn(file, [...first, ...args], { cwd, detached: true, env: { ...process.env, ...env } });
  const group = -(child.pid ?? NaN);
  onTestFinished(() => {
    if (child.exitCode === null && child.signalCode === null) process.kill(group, "SIGKILL");
  });
  const report = () => readFileSync(join(cwd, "junit.xml"), "utf8");
  await expect.poll(report).toContain("again: vigosim run");
  return { child, out: child.stdout.pipe(new PassThrough()), group, report, exited: once(child, "exit") };
}

async function expectWhole({ out, report }: Awaited<ReturnType<typeof started>>): Promise<void> {
  // Nobody reads the output until the report is final.
  await expect.poll(report).toContain("The job was stopped by SIGTERM.");
  const { runs } = JSON.parse(await text(out)) as { runs: unknown[] };
  expect(runs.length).toBeGreaterThan(0);
  expect(report().match(/<testcase /gu)).toHaveLength(runs.length + 1);
}

test.each(["run", "fuzz"])("SM-105 %s dies of SIGTERM, with its whole output and a failed case", async (command) => {
  const job = await started(command);
  job.child.kill("SIGTERM");
  await expectWhole(job);
  expect(await job.exited).toEqual([null, "SIGTERM"]);
});

test("SM-105 a repeated SIGTERM, as from timeout, does not cut the output", async () => {
  const job = await started("fuzz");
  const repeating = setInterval(() => job.child.kill("SIGTERM"), 1);
  onTestFinished(() => clearInterval(repeating));
  await expectWhole(job);
});

test("SM-105 a killed job leaves the runs so far, and a failed case", async () => {
  const { child, report, exited } = await started("run");
  child.kill("SIGKILL");
  await exited;
  expect(report()).toMatch(/name="all runs are played">\s*<failure /u);
});

test("SM-105 under npx, one SIGTERM to the process group counts once", async () => {
  const bin = join(import.meta.dirname, "..", "..", "src", "programs", "bin", "vigosim.mjs");
  const before = ["sh", "-c", '"$@"; true', "sh", process.execPath, bin];
  const job = await started("fuzz", { before, env: { npm_lifecycle_event: "npx" } });
  process.kill(job.group, "SIGTERM");
  await expectWhole(job);
});

test.runIf(process.getuid?.() === 0)("SM-105 process 1 exits with 143", async () => {
  const job = await started("fuzz", { before: ["unshare", "--pid", "--kill-child", ...vigosim] });
  const { pid } = job.child;
  process.kill(Number(readFileSync(`/proc/${pid}/task/${pid}/children`, "utf8")), "SIGTERM");
  await expectWhole(job);
  expect(await job.exited).toEqual([143, null]);
});
