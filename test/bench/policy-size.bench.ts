/**
 * Prints processor time and peak memory of real programs with a policy of the usual size, and of ten times that. Run:
 * node .ci/ready.mjs && npx tsx test/bench/policy-size.bench.ts
 */
import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { usageOf } from "../../sim/real/loaded-server.ts";
import { required } from "../../src/core/kernel/assert.ts";
import {
  eventually,
  expectAnswer,
  foundTrial,
  freePort,
  prepareTrial,
  type TrialServer,
} from "../../src/programs/trial/trial.ts";

const programOf = (name: string): string => join(import.meta.dirname, "../../.build/run/src/programs", name, "main.js");
const hostOf = (at: number): string => `h${at}.east.example.com`;
const lines = (count: number, line: (at: number) => string): string =>
  Array.from({ length: count }, (_, at) => `${line(at)}\n`).join("");

/** For each of `times`: a crate of 1,000 resources, and 5,000 machines with a value of their own. h0 gets all. */
function writeStacks(folder: string, times: number): void {
  const write = (path: string, text: string): void => {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  };
  const parts = Array.from({ length: times }, (_, part) => `c${part}`);
  for (const [part, name] of parts.entries()) {
    const files = lines(
      999,
      (at) => `  - {file: /${name}/${name}-${at}.conf, content: "id = {{ id }}\\n", mode: "0644"}`,
    );
    write(`configcrates/${name}.vgo`, `resources:\n  - directory: /${name}\n${files}`);
    const entry = (at: number): string =>
      `- {match: ${hostOf(at)}, crates: [${at === 0 ? parts.join() : name}], variables: {id: ${at}}}`;
    write(
      `envoys.d/${name}.vgo`,
      lines(5_000, (at) => entry(part * 5_000 + at)),
    );
  }
}

function print(what: string, cpuMs: number, peakKb: number): void {
  process.stdout.write(`  ${what}: ${(cpuMs / 1_000).toFixed(2)} s, ${Math.round(peakKb / 1_024)} MiB\n`);
}

const tellUsage = `data:text/javascript,import fs from "node:fs";
  process.on("exit", () => fs.writeSync(3, JSON.stringify(process.resourceUsage())))`;

function measure(what: string, program: string, ...args: string[]): void {
  const { status, output } = spawnSync(process.execPath, ["--import", tellUsage, programOf(program), ...args], {
    stdio: ["ignore", "ignore", "pipe", "pipe"],
    encoding: "utf8",
  });
  if (status !== 0) throw new Error(`${what} failed: ${output[2]}`);
  const { userCPUTime, systemCPUTime, maxRSS } = JSON.parse(output[3] ?? "") as NodeJS.ResourceUsage;
  print(what, (userCPUTime + systemCPUTime) / 1_000, maxRSS);
}

async function measureServer(what: string, server: TrialServer, work: () => unknown): Promise<void> {
  const before = usageOf(server).cpuMs;
  await work();
  const isServed = (): Promise<boolean> => Promise.resolve(existsSync(join(server.dataDir, ".live")));
  await eventually(isServed, 120_000, () => "the policy is not served");
  const peak = /VmHWM:\s+(\d+)/u.exec(readFileSync(`/proc/${server.pid}/status`, "utf8"))?.[1];
  print(`server, ${what}`, usageOf(server).cpuMs - before, Number(peak));
}

for (const times of [1, 10]) {
  process.stdout.write(`${times * 1_000} resources, ${times * 5_000} lines\n`);
  const folder = mkdtempSync(join(tmpdir(), "vigo-bench-"));
  const options = { folder, names: ["east"], interval: "60s", checkin: "5m", multicast: "off" } as const;
  const server = required((await prepareTrial({ ...options, multicastPort: await freePort() }))[0], "no server");
  try {
    server.start([], programOf("server"));
    await server.ready();
    await foundTrial([server]);
    const stacks = join(server.dataDir, "stacks");
    const root = join(folder, "machine");
    writeStacks(stacks, times);
    mkdirSync(root);
    const { token } = expectAnswer(await server.ask("token-create", { pattern: hostOf(0), count: 1 }), "voucher");
    measure("enroll", "agent", "enrol", "--root", root, "--hostname", hostOf(0), "--token", token ?? "");
    measure("validate", "cli", "config", "validate", stacks);
    await measureServer("publish", server, async () =>
      expectAnswer(await server.ask("config-publish", {}), "published"),
    );
    for (const what of ["first run", "run without a change"])
      await measureServer(what, server, () => measure(`agent, ${what}`, "agent", "run", "--once", "--root", root));
  } finally {
    await server.end();
    rmSync(folder, { recursive: true });
  }
}
