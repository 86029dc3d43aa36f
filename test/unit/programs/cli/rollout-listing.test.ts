/** What `rollout status` and the check say of everyday noise, and of the machines that a rollout has left out. */
import { expect, test } from "vitest";
import { rolloutFindings } from "../../../../src/adapters/checks/rollout-checks.ts";
import type { HaltReport, RolloutStatus } from "../../../../src/core/protocol/rollouts.ts";
import { hostOf } from "../../../support/harness-agents.ts";
import { json, runAt, statusReport } from "../../../support/cli-world.ts";
import { haltedRollout } from "../../../support/sample-rollout.ts";

const running: RolloutStatus = { ...haltedRollout, state: "running", halts: [] };
const hostname = hostOf("db1");

async function textOf(rollout: RolloutStatus): Promise<string> {
  return (await runAt("rollout status", () => json({ type: "rollout", rollout }))).out;
}

function haltedFor(...whys: HaltReport["why"][]): RolloutStatus {
  return { ...haltedRollout, halts: haltedRollout.halts.flatMap((halt) => whys.map((why) => ({ ...halt, why }))) };
}

test("a running rollout explains its failed machines, names its canary and gives its end", async () => {
  const expectedEndMs = running.startedMs + 6_000_000;
  expect(await textOf({ ...running, expectedEndMs, canaries: [{ hostname, state: "baking" }] })).toMatch(
    /expected to finish in about .* at 01:41 UTC.*do not halt the rollout so far.*canary db1.example.com is baking/su,
  );
});

test.each([
  ["failed", "3 machines (db1.example.com, ...) recently failed or reverted"],
  ["silent", "3 machines (db1.example.com, ...) fell silent"],
  ["hurt", "which must pass this one first"],
] as const)("a pause (%s) needs nobody and passes the check, unless something holds it too", async (why, text) => {
  const rollout = { ...running, pause: { why, machines: 3, hostnames: [hostname] } };
  expect(await textOf(rollout)).toContain(`${text}. No action is needed`);
  expect(rolloutFindings(statusReport({ rollout }))).toMatchObject([
    { result: "ok", says: "version 12 is paused in wave 2 of 3" },
  ]);
  expect(await textOf({ ...rollout, overdue: [hostname] })).toContain(`${text}.\nThe rollout is held`);
});

test("only a halt for silence alone is said to end by itself", async () => {
  expect(await textOf(haltedFor("silent"))).toContain("ends by itself");
  expect(await textOf(haltedFor("silent", "failed"))).not.toContain("ends by itself");
});

test("a resume is said to retry a refusal", async () => {
  expect(await textOf(haltedFor("taken-back"))).toMatch(/try it again.*envoys hold/u);
  expect(await textOf(haltedFor("failed"))).not.toContain("try it again");
});

test("a finished rollout names the machines that it has left out, and the bolts that have not told", async () => {
  const missing = { machines: 12, first: [{ hostname, why: "silent" }] } as const;
  expect(await textOf({ ...running, state: "finished", missing, unlistedOn: ["west-1"] })).toMatch(
    /finished without 12 machines, among them:\nFell silent .*: db1.example.com.\n.*machines of west-1/u,
  );
});

test("a finished rollout tells of its finish, and where to see the present", async () => {
  const missing = { machines: 1, first: [{ hostname, why: "off" }] } as const;
  expect(await textOf({ ...running, state: "finished", missing })).toMatch(
    /\nOffline at the finish .*: db1.example.com.\n.*vigocli envoys list --pending/u,
  );
});
