/** `envoys upgrade` with real processes: an agent that calls itself older, installed as /bootstrap does it. */
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { cpSync, mkdirSync, readdirSync, readFileSync, readlinkSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { agentFileName } from "../../src/programs/admin-api/bootstrap/agent-files.ts";
import { TrialMachine } from "../../src/programs/trial/trial-agent.ts";
import { writeTrialStacks } from "../../src/programs/trial/trial-policy.ts";
import { waitTimeoutMs } from "../support/timeouts.ts";
import { programs } from "../support/run-program.ts";
import { processHost } from "../../src/programs/cli/host.ts";
import { run } from "../support/cli-world.ts";
import { tempFolder } from "../support/temp-folder.ts";
import { metricOf, tokenOf, TrialAgent } from "../support/trial-agent.ts";
import { TrialFleet } from "../support/trial-fleet.ts";

const version = readFileSync(".build/run/VERSION", "utf8").trim();
const older = "0.0.9+20260101000000.g00000000";
const first = `releases/${"0".repeat(64)}`;

function copyAgent(to: string, change: (program: string) => string): void {
  const program = join(to, "app/src/agent/program.cjs");
  cpSync(dirname(programs.vigo), dirname(program), { recursive: true, filter: (path) => !path.endsWith(".cache") });
  writeFileSync(program, change(readFileSync(program, "utf8")));
  writeFileSync(join(to, "package.json"), '{"type": "module"}');
}

test("UP-4 UP-6 an agent outlives broken and unsigned programs, and takes a sound one", async () => {
  const fleet = await TrialFleet.founded({ names: ["east", "west"], checkin: "2s" });
  onTestFinished(() => fleet.end());
  const east = fleet.server("east");
  const west = fleet.server("west");
  const prefix = tempFolder();
  const home = tempFolder();
  const { connect, pause, nowMs } = processHost;
  const host = {
    connect,
    pause,
    nowMs,
    homeFolder: home,
    workingFolder: home,
    environment: { PATH: process.env["PATH"] },
  };
  const type = (line: string): ReturnType<typeof run> => run(`--config ${east.configFile} ${line}`, undefined, host);
  const upgrade = (more = ""): ReturnType<typeof run> => type(`envoys upgrade --pattern * --yes ${more}`);
  expect(await metricOf(west, `vigo_build_info{version="${version}"}`)).toBe(1);
  for (const text of [west.log(), (await type("status")).out]) expect(text).toContain(version);
  writeTrialStacks(east.dataDir, 1);
  await east.ask("config-publish", {});

  const agent = new TrialAgent("db1.west.example.com");
  await agent.enrollHere(await tokenOf(west, agent.hostname), waitTimeoutMs);
  copyAgent(join(prefix, first), (program) => program.replace(version, older));
  symlinkSync(first, join(prefix, "current"));
  const start = (): void =>
    TrialMachine.prototype.start.call(agent, ["run"], join(prefix, "current/app/src/agent/main.js"));
  const nextRun = (): Promise<void> => agent.waitForLog('"applied"', agent.logCount('"applied"') + 1);
  start();
  onTestFinished(() => agent.signal("SIGKILL"));
  await nextRun();

  const archive = join(west.dataDir, "agents", agentFileName(version, "script"));
  mkdirSync(dirname(archive));
  const serve = (change: (program: string) => string): void => {
    const folder = tempFolder();
    copyAgent(folder, change);
    execFileSync("tar", ["-czf", archive, "-C", folder, "app", "package.json"]);
  };
  const expectFailure = async (why: string, more = ""): Promise<void> => {
    expect(await upgrade(more)).toMatchObject({ code: 1, out: expect.stringContaining(why) as string });
    expect(readlinkSync(join(prefix, "current"))).toEqual(first);
    expect(readdirSync(join(prefix, "releases")).length).toBe(1);
  };
  serve(() => "no program");
  await expectFailure("SyntaxError");
  serve((program) => `if (process.argv.includes("run")) process.exit(1);${program}`);
  await expectFailure("exit code 1");
  await nextRun();
  expect(agent.status().process).toBe(agent.pid);

  // A new process, for with authors the next trial would wait a minute.
  await agent.end();
  execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", join(home, "anna")]);
  expect(await type("authors init --name anna --key anna --key-here --yes")).toMatchObject({ code: 0 });
  start();
  await expect.poll(() => agent.status().authors).toBeDefined();
  expect((await upgrade()).err).toContain("AUTHOR_NEEDED");
  serve((program) => program);
  const digest = createHash("sha256").update(readFileSync(archive)).digest("hex");
  writeFileSync(join(home, "others"), `${"1".repeat(64)}  agent.tgz\n`);
  await expectFailure("another program than the authors signed", "--checksums others --key anna");
  writeFileSync(join(home, "sums"), `${digest}  agent.tgz\n`);
  expect(await upgrade("--checksums sums --key anna")).toMatchObject({
    code: 0,
    out: expect.stringContaining("1 upgraded") as string,
  });
  expect(readlinkSync(join(prefix, "current"))).toBe(`releases/${digest}`);
  expect(JSON.parse((await upgrade("-o json")).out)).toMatchObject({ envoys: [{ state: "current", from: version }] });
  expect({ end: await agent.end(), process: agent.status().process }).toEqual({ end: 0, process: null });
});
