/** `vigo status --wait` beside real agents, at a bolt with the default check-in interval. */
import { cpSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { order } from "../support/pair.ts";
import { policyFolder } from "../support/policy-folder.ts";
import { expectRefused, expectRefusalLine } from "../support/run-program.ts";
import { TrialAgent, tokenOf } from "../support/trial-agent.ts";
import { sharedFleet } from "../support/trial-fleet.ts";
import { readAgentStatus } from "../support/verb-schemas.ts";

const server = sharedFleet({ names: ["east"], interval: "1s", multicast: "off", checkin: "5m" });

async function giveToken({ state }: TrialAgent): Promise<void> {
  mkdirSync(state, { recursive: true });
  writeFileSync(join(state, "enroll.conf"), await tokenOf(server("east"), "{id}.web.east.example.com"));
}

async function expectObstacle(agent: TrialAgent, code: number, words: RegExp): Promise<void> {
  const ended = await agent.vigo("status", "--wait", "--timeout", "0s", "-o", "json");
  expect(ended).toMatchObject({ code, err: expect.stringMatching(words) as string });
  expectRefusalLine(`${ended.err.split("\n").at(-2) ?? ""}\n`, "[A-Z_]+");
  expect(readAgentStatus(ended.out).folder).toBe(agent.state);
}

test("AG-25 the wait names each obstacle of a first boot, and outlasts them all", async () => {
  const agent = new TrialAgent("unused");
  for (const wrong of ["--timeout 1s", "--wait --timeout soon", "--wait -o xml"])
    expectRefused(await agent.vigo("status", ...wrong.split(" ")), "BAD_USAGE", 2);
  const waiting = agent.vigo("status", "--wait", "-o", "json");
  await expectObstacle(agent, 5, /^POLICY_PENDING: This machine is not enrolled/u);
  await giveToken(agent);
  await expectObstacle(agent, 5, /token file, and no agent runs/u);
  await agent.vigo("run", "--once");
  await expectObstacle(agent, 5, /no policy/u);

  const policy = policyFolder([{ file: "/app/conf", content: "x" }]);
  cpSync(policy, join(server("east").dataDir, "stacks"), { recursive: true });
  await order(server("east"), "config publish --yes");
  await agent.vigo("hold", "--reason", "repairs");
  agent.start();
  await agent.waitForLog("running");
  await expectObstacle(agent, 5, /is held by .*repairs/u);
  await agent.vigo("release");
  await agent.waitForLog("applied, not all of it");
  await expectObstacle(agent, 1, /^file \/app\/conf: NO_FOLDER.*\nRUN_FAILED/u);
  expect(await agent.vigo("status")).toMatchObject({ code: 0 });

  mkdirSync(join(agent.root, "app"));
  const { code, out } = await waiting;
  expect(code).toBe(0);
  expect(readAgentStatus(out).lastRun).toMatchObject({ failed: 0, changed: 1 });
  await agent.vigo("leave");
  await expectObstacle(agent, 5, /has left the fleet/u);
});

test("AG-25 the runs of an earlier boot or of the original do not count, and a copy says that it is one", async () => {
  const agent = new TrialAgent("unused");
  const expectApplied = async (): Promise<void> => {
    expect((await agent.vigo("run", "--once")).err).not.toContain("DISK_COPIED");
    expect(await agent.vigo("status", "--wait")).toMatchObject({ code: 0, err: "" });
  };
  for (const folder of ["app", "etc"]) mkdirSync(join(agent.root, folder));
  await giveToken(agent);
  await expectApplied();
  writeFileSync(join(agent.state, "boot"), "an earlier one");
  await expectObstacle(agent, 5, /since this machine booted/u);
  await expectApplied();

  writeFileSync(join(agent.root, "etc/machine-id"), "second");
  expect((await agent.vigo("run", "--once")).err).toContain("DISK_COPIED");
  expect((await agent.vigo("status")).out).toMatch(/^copy: +This disk is a copy/mu);
  expect(agent.status().isCopy).toBe(true);
  await expectObstacle(agent, 6, /^DISK_COPIED/u);
  await giveToken(agent);
  await expectObstacle(agent, 5, /token file/u);
  await expectApplied();
  writeFileSync(join(agent.root, "etc/machine-id"), "third");
  rmSync(join(agent.state, "instance"));
  await expectApplied();

  await order(server("east"), `envoys remove ${agent.status().hostname ?? ""} --yes`);
  await agent.vigo("run", "--once");
  await expectObstacle(agent, 6, /^ENVOY_REMOVED/u);
});
