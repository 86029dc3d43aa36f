/** Measures the processor time and peak memory of the real programs with a policy of the usual size, and a multiple. */
import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { eventually, expectAnswer } from "../../../src/programs/trial/trial.ts";
import type { Report } from "../../bench/figure.ts";
import { hostOf, writeLargeStacks } from "./large-stacks.ts";
import { programFile } from "../../../src/programs/trial/program-file.ts";
import { foundedServer, scratchFolder, tokenText, usageOf } from "./setup.ts";

/** A module that makes its process write its resource usage to descriptor 3 when it exits. */
const usageWriter = `data:text/javascript,import fs from "node:fs";
  process.on("exit", () => fs.writeSync(3, JSON.stringify(process.resourceUsage())))`;

export async function benchPolicySize(report: Report, sizes: { times: number }): Promise<void> {
  for (const times of new Set([1, sizes.times])) await measure(report, times);
}

async function measure(report: Report, times: number): Promise<void> {
  const server = await foundedServer({ interval: "60s", checkin: "5m" });
  const reportStep = (step: string, cpuMs: number, peakKb: number): void => {
    report(`policy_${times}k_${step}_cpu_s`, cpuMs / 1_000, "s");
    report(`policy_${times}k_${step}_peak_mb`, peakKb / 1_024, "MiB");
  };
  const measureProgram = (step: string, program: "agent" | "cli", ...args: string[]): void => {
    const { status, output } = spawnSync(process.execPath, ["--import", usageWriter, programFile(program), ...args], {
      stdio: ["ignore", "ignore", "pipe", "pipe"],
      encoding: "utf8",
    });
    if (status !== 0) throw new Error(`${step} failed: ${output[2]}`);
    const { userCPUTime, systemCPUTime, maxRSS } = JSON.parse(output[3] ?? "") as NodeJS.ResourceUsage;
    reportStep(step, (userCPUTime + systemCPUTime) / 1_000, maxRSS);
  };
  const measureServer = async (step: string, work: () => unknown): Promise<void> => {
    const beforeMs = usageOf(server).cpuMs;
    await work();
    const isServed = (): Promise<boolean> => Promise.resolve(existsSync(join(server.dataDir, ".live")));
    await eventually(isServed, 120_000, () => "the policy is not served");
    const { cpuMs, peakKb } = usageOf(server);
    reportStep(`server_${step}`, cpuMs - beforeMs, peakKb);
  };
  const stacks = join(server.dataDir, "stacks");
  writeLargeStacks(stacks, times);
  const root = ["--root", scratchFolder()];
  const token = await tokenText(server, hostOf(0), 1);
  measureProgram("enroll", "agent", "enroll", ...root, "--hostname", hostOf(0), "--token", token);
  measureProgram("validate", "cli", "config", "validate", stacks);
  await measureServer("publish", async () => expectAnswer(await server.ask("config-publish", {}), "published"));
  for (const step of ["first_run", "quiet_run"])
    await measureServer(step, () => measureProgram(`agent_${step}`, "agent", "run", "--once", ...root));
  await server.end();
}
