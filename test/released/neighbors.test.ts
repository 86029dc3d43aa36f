/** From the last release to today's programs and back, as docs/operating/upgrading.md says it, with real processes. */
import { statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { lastReleaseCommit } from "../../src/core/kernel/oldest-peer.ts";
import type { TrialMachine } from "../../src/programs/trial/trial-agent.ts";
import { foundTrial, type TrialServer } from "../../src/programs/trial/trial.ts";
import { order, Pair } from "../support/pair.ts";
import { programs } from "../support/run-program.ts";
import { tempFolder } from "../support/temp-folder.ts";
import { longTest } from "../support/timeouts.ts";
import { TrialFleet } from "../support/trial-fleet.ts";
import { node, restart, said, stacksSaying, startAgent } from "./neighbors.ts";
import { programsOf, type Programs } from "./releases.ts";

const before = programsOf(lastReleaseCommit);
const patiently = { interval: 300 };

function vigocli(build: Programs, { configFile }: TrialServer, line: string): string {
  return node(build.vigocli, "--config", configFile, ...line.split(" "));
}

async function restartAgent(machine: TrialMachine, { vigo }: Programs): Promise<void> {
  await machine.end();
  machine.start(["run"], vigo);
}

test("RL-4 UP-9 bolts and agents go up and back, either first, and each stage publishes to all", async () => {
  const fleet = await TrialFleet.prepare({ names: ["east", "west"] });
  onTestFinished(() => fleet.end());
  const east = fleet.server("east");
  const west = fleet.server("west");
  await Promise.all(fleet.servers.map((server) => restart(server, before)));
  await foundTrial(fleet.servers);
  const machines = [await startAgent(east, "db1", before.vigo), await startAgent(west, "db1", before.vigo)] as const;
  // Those of east and the agent of west; those of west, the agent of east, and the vigocli that is used at east.
  const stages = [
    [before, before],
    [programs, before],
    [programs, programs],
    [before, programs],
    [before, before],
  ] as const;
  for (const [at, stage] of stages.entries()) {
    for (const side of [0, 1] as const) {
      if (at === 0 || stages[at - 1]?.[side] === stage[side]) continue;
      await restart(side === 0 ? east : west, stage[side]);
      await restartAgent(machines[side === 0 ? 1 : 0], stage[side]);
    }
    stacksSaying(east, `stage${at}`);
    vigocli(stage[1], east, "config publish --yes");
    const envoys = [stage[1], stage[0]].map(({ vigo }) => ({
      status: "converged",
      policyVersion: at + 1,
      agent: { version: node(vigo, "--version").trim() },
    }));
    for (const server of fleet.servers) {
      for (const source of ["fanout", "local"] as const)
        await expect.poll(() => server.ask("envoys", { source }), patiently).toMatchObject({ envoys });
    }
    expect(machines.map((machine) => said(machine))).toEqual([`stage${at}`, `stage${at}`]);
  }
  for (const { hostname } of machines) vigocli(before, west, `runs show ${hostname} 1`);
  vigocli(before, west, "audit verify");
});

test("RL-4 UP-9 a bolt and its standby go up and back during a rollout, and lose nothing", longTest, async () => {
  // A canary that is off for three intervals halts the rollout, and a restart on a busy machine takes seconds.
  const pair = await Pair.prepare({ mode: "spanner", sync: "one", checkin: "10s" });
  const { primary, standby } = pair;
  await Promise.all([restart(primary, before), restart(standby, before)]);
  await order(primary, `spanner init --recovery-out ${pair.recoveryFile}`);
  await pair.join(standby, primary);
  await pair.copied();
  const stacks = stacksSaying(primary, "base");
  vigocli(before, primary, "config publish --yes");
  const canary = await startAgent(primary, "db1", before.vigo);
  const later = await startAgent(standby, "db2", before.vigo);
  const gone = await startAgent(primary, "gone", before.vigo);
  const words = (): string => `${said(canary)} ${said(later)}`;
  await expect.poll(words).toBe("base base");
  writeFileSync(join(stacks, "rollout.vgo"), 'waves: [{match: "db1.*"}, rest]\nbake: 2h\n');
  stacksSaying(primary, "staged");
  vigocli(before, primary, "config publish --yes");
  await expect.poll(words).toBe("staged base");
  const writtenAt = (): number[] => [canary, later].map(({ root }) => statSync(join(root, "says")).ctimeMs);
  const written = writtenAt();

  /** Replaces one server and its agent. The rollout stays in its first wave, and the copy stays whole. */
  const change = async (server: TrialServer, build: Programs, state: string): Promise<void> => {
    await restart(server, build);
    const machine = server === primary ? canary : later;
    await restartAgent(machine, build);
    const envoy = { status: "converged", agent: { version: node(build.vigo, "--version").trim() } };
    await expect
      .poll(() => server.ask("envoys", { hostname: machine.hostname }), patiently)
      .toMatchObject({ envoys: [envoy] });
    const rollout = { state, version: 2, wave: 1, waves: [{ applied: 1 }, { given: 0 }] };
    for (const one of [primary, standby])
      await expect.poll(() => one.ask("rollout-status", {}), patiently).toMatchObject({ rollout });
    await pair.enroll(1);
    await pair.copied();
    await order(primary, "peer check");
    expect(writtenAt()).toEqual(written);
  };
  await change(standby, programs, "running");
  await change(primary, programs, "running");

  await order(primary, `envoys remove ${gone.hostname} --yes`);
  await order(primary, "rollout halt --reason doubts --yes");
  const folder = tempFolder();
  writeFileSync(join(folder, "passphrase"), "a passphrase of some length", { mode: 0o600 });
  const backup = `${folder}/today.backup --passphrase-file ${folder}/passphrase`;
  vigocli(programs, primary, `backup create ${backup}`);
  vigocli(before, primary, `backup verify ${backup}`);

  await change(primary, before, "halted");
  await change(standby, before, "halted");
  expect(await pair.missingRuns(primary)).toEqual([]);
  await gone.end();
  expect(() => node(before.vigo, "run", "--once", "--root", gone.root)).toThrow("ENVOY_REMOVED");
  vigocli(before, primary, "audit verify");
  vigocli(before, primary, "rollout abort --yes");
  await expect.poll(words).toBe("base base");
});

test("RL-4 a rollout runs to its end and a hold arrives while releases are mixed", async () => {
  const fleet = await TrialFleet.prepare({ names: ["east", "west"], interval: "1s" });
  onTestFinished(() => fleet.end());
  const east = fleet.server("east");
  const west = fleet.server("west");
  await Promise.all([restart(east, programs), restart(west, before)]);
  await foundTrial(fleet.servers);
  const stacks = stacksSaying(east, "first");
  await order(east, "config publish --yes");
  const machines = [await startAgent(east, "db1", before.vigo), await startAgent(west, "db1", programs.vigo)];
  const words = (): string => machines.map((machine) => said(machine)).join(" ");
  await expect.poll(words).toBe("first first");
  stacksSaying(east, "staged", '{health: well, run: "true"}');
  writeFileSync(join(stacks, "rollout.vgo"), "waves: [{canaries: 1}, rest]\nbake: 1s\n");
  for (const server of [east, west]) {
    for (const line of ["envoys list --source fanout", "doctor"])
      await expect.poll(() => order(server, line), patiently).not.toMatch(/too old|not asked/iu);
  }
  expect(await order(east, "config publish --yes --wait")).toContain("has finished");
  expect(words()).toBe("staged staged");
  expect(await order(west, "envoys hold db1.east.example.com --for 1h --reason disks")).toContain("is held");
});
