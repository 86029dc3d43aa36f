/** A real primary dies at a random moment. Acknowledged is what its clients wrote down. */
import { randomInt } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, test } from "vitest";
import { comparePlacements } from "../../src/core/fleet-model/placement.ts";
import { required } from "../../src/core/kernel/assert.ts";
import type { MemoryAgent } from "../support/memory-agent.ts";
import { order, Pair, rounds, setPeers, statusOf, until } from "../support/pair.ts";
import { cli, expectRefused } from "../support/run-program.ts";
import { metricOf } from "../support/trial-agent.ts";

/** Promotes the standby of a primary that lost its disk amid runs. */
async function loseNoRun(pair: Pair): Promise<void> {
  const { primary, standby, agents } = pair;
  await until("all report", () => agents.every(({ noted }) => noted.length > 0));
  await pair.kill(primary);
  pair.loseDatabase(primary);
  expect(await pair.promote()).toContain("every change that the primary confirmed");
  const waits = (): number[] => agents.map(({ refusals }) => refusals.filter((code) => code !== "BUSY").length);
  const before = waits();
  await pair.servedBy(standby);
  // Each was taken at its next request; one answer may have been on its way.
  expect(waits().filter((count, at) => count > (before[at] ?? 0) + 1)).toEqual([]);
  expect(await pair.missingRuns(standby)).toEqual([]);
  const listed = await order(standby, `runs list --envoy ${agents[0]?.hostname ?? ""} --limit 100`);
  expect(listed, "the runs at the primary are listed").toMatch(/ one +\w+$/mu);
}

/** Each check-in was served by the one owner that the agent had then, and all end up at the primary alone. */
async function comeHome(pair: Pair): Promise<void> {
  const { primary, standby, agents } = pair;
  await pair.copied();
  await order(standby, "peer return --timeout 5m");
  await pair.servedBy(primary);
  for (const { served } of agents) {
    expect(served.filter(({ by, placement }) => by !== placement.owner)).toEqual([]);
    expect(served).toEqual(served.toSorted((a, b) => comparePlacements(a.placement, b.placement)));
  }
  const counts = await Promise.all([primary, standby].map((at) => metricOf(at, 'vigo_nodes{state="all"}')));
  expect(counts).toEqual([agents.length, 0]);
  await pair.copied();
  await order(primary, "peer check");
  expect(await pair.missingRuns(standby)).toEqual([]);
}

test("SB-14 with sync: one the standby of a bolt lists every noted run, and serves all", rounds, async () => {
  await loseNoRun(await Pair.start({ mode: "spanner", sync: "one", agents: 50 }));
});

test("so does that of a standalone server on the free tier, and a third server is refused", rounds, async () => {
  const pair = await Pair.prepare({ sync: "one", agents: 50, others: ["three"] });
  const third = pair.fleet.server("three");
  setPeers(third, "standby_of: [one]");
  await pair.fleet.start();
  const spare = (await cli(pair.primary, ["peer", "invite"])).out.trim();
  await pair.form();
  expect((await statusOf(pair.standby)).licence.nodes).toBe(100);
  expectRefused(await cli(pair.primary, ["peer", "invite"]), "PAIR_FULL", 4);
  expectRefused(await cli(third, ["peer", "join", "--code", spare]), "PAIR_FULL", 4);
  await loseNoRun(pair);
});

test("SB-16 a machine that was said to be out stays out, whether its agent runs or not", rounds, async () => {
  const pair = await Pair.start({ sync: "one", agents: 24 });
  const { primary, standby, agents } = pair;
  const kept = agents.slice(0, 4);
  const doomed = agents.slice(4);
  const asleep = doomed.filter((_, at) => at % 2 === 0);
  const listed = async (): Promise<string[]> => (await cli(standby, ["envoys", "list", "-o", "name"])).out.split("\n");
  await until("the standby lists all", async () => (await listed()).length > agents.length);
  for (const agent of asleep) agent.stop();
  const out: MemoryAgent[] = [];
  let killed: Promise<void> | undefined;
  for (const agent of doomed) {
    if ((await cli(primary, ["envoys", "remove", agent.envoy, "--yes"])).code === 0) out.push(agent);
    if (out.length >= 2) killed ??= pair.kill(primary, 500);
  }
  await required(killed, "nobody was taken out");
  pair.loseDatabase(primary);
  await pair.promote();
  await pair.servedBy(standby, kept);
  const names = await listed();
  expect(out.map(({ hostname }) => hostname).filter((name) => names.includes(name))).toEqual([]);
  for (const agent of asleep) agent.start();
  const { self } = await statusOf(standby);
  await until("each has its answer", () =>
    out.every((one) => one.refusals.includes("ENVOY_REMOVED") || one.server === self),
  );
  expect(out.filter(({ server }) => server === self).map(({ hostname }) => hostname)).toEqual([]);
});

test("SB-14 a primary that was killed comes back, and gets its machines and the new ones", rounds, async () => {
  const pair = await Pair.start({ agents: 10 });
  await pair.kill(pair.primary);
  await pair.promote();
  await pair.enroll(2, pair.standby);
  await pair.fleet.start("one");
  await comeHome(pair);
});

test("SB-30 a primary that only stood still comes back, and its waiting writes reach the copy", rounds, async () => {
  const pair = await Pair.start({ sync: "one", agents: 10 });
  const { primary, standby } = pair;
  await sleep(randomInt(1_500));
  standby.signal("SIGSTOP");
  await until("writes wait", async () => (await metricOf(primary, "vigo_standby_waiting_writes")) > 0);
  await sleep(randomInt(1_500));
  primary.signal("SIGSTOP");
  standby.signal("SIGCONT");
  await pair.promote();
  const { self } = await statusOf(standby);
  await until("some have moved", () => pair.agents.some(({ server }) => server === self));
  await sleep(randomInt(1_500));
  primary.signal("SIGCONT");
  await comeHome(pair);
});
