/** Real bolts and agents: a bolt dies and comes back, envoys are moved, a bolt is emptied, an envoy is taken out. */
import { expect, onTestFinished, test } from "vitest";
import type { VerbInput, VerbName } from "../../src/programs/admin-api/verbs.ts";
import { StateDir } from "../../src/programs/agent/state-dir.ts";
import type { Placement } from "../../src/core/fleet-model/placement.ts";
import type { TrialServer } from "../../src/programs/trial/trial.ts";
import { waitTimeoutMs } from "../support/timeouts.ts";
import { cli } from "../support/run-program.ts";
import { TrialAgent, metricOf, tokenOf } from "../support/trial-agent.ts";
import { TrialFleet } from "../support/trial-fleet.ts";

const names = ["east", "west", "north"] as const;
const timeout = { interval: 200 };

test("PL-10 PL-11 PL-16 PL-19 DR-1 T38 a dead bolt, its return, a reassign, a drain and a removal", async () => {
  const fleet = await TrialFleet.founded({ names, interval: "1s", multicast: "off", checkin: "1s" });
  onTestFinished(() => fleet.end());
  const [east, west, north] = names.map((name) => fleet.server(name)) as [TrialServer, TrialServer, TrialServer];
  const hostnames = ["web1.west.example.com", "web2.west.example.com", "db1.east.example.com"];
  const agents = hostnames.map((hostname) => new TrialAgent(hostname));
  for (const agent of agents) {
    await agent.enrollHere(await tokenOf(north, agent.hostname), waitTimeoutMs);
    agent.start();
  }
  const [web1, , db1] = agents as [TrialAgent, TrialAgent, TrialAgent];
  /** Envoys that each bolt serves, as its own metrics say; null of one that is down. */
  const served = (): Promise<(number | null)[]> =>
    Promise.all([east, west, north].map((one) => metricOf(one, 'vigo_nodes{state="all"}').catch(() => null)));
  await expect.poll(served, timeout).toEqual([1, 2, 0]);

  await west.end("SIGKILL");
  expect(await told(north, "drain", { bolt: "west" })).toBe("NO_ANSWER");
  // It counts as dead once it was silent for long enough.
  await expect.poll(() => told(north, "takeover", { bolt: "west" }), timeout).toBe("fenced");
  await expect.poll(async () => ((await served())[0] ?? 0) + ((await served())[2] ?? 0), timeout).toBe(3);
  expect(placeOf(web1)?.fence).toBe(1);

  await fleet.start("west");
  await expect.poll(async () => (await served())[1], timeout).toBe(0);
  await expect.poll(() => told(east, "return", { bolt: "west" }), timeout).toBe("returned");
  await expect.poll(() => rebalanced(north, served), timeout).toEqual([1, 2, 0]);

  const before = placeOf(web1)?.generation ?? 0;
  const order = { envoy: web1.hostname, from: "west", to: "north" };
  // A bolt that is still writing the end of the last move answers BUSY.
  let answer = "";
  await expect.poll(async () => (answer = await told(east, "reassign", order)), timeout).not.toBe("BUSY");
  expect(answer).toBe("reassigned");
  await expect.poll(served, timeout).toEqual([1, 1, 1]);
  expect(placeOf(web1)).toMatchObject({ fence: 1, generation: before + 1 });
  expect(await told(east, "reassign", { ...order, to: "east" })).toBe("PLACEMENT_CHANGED");

  expect(await cli(north, ["spanner", "bolt", "drain", "east", "--wait", "--timeout", "600s"])).toMatchObject({
    code: 0,
  });
  expect((await served())[0]).toBe(0);
  expect(await told(north, "activate", { bolt: "east" })).toBe("drain");
  await expect.poll(async () => (await rebalanced(north, served))[0], timeout).toBe(1);

  expect(await cli(west, ["envoys", "remove", db1.hostname])).toMatchObject({ code: 2, out: "" });
  expect(await cli(west, ["envoys", "remove", db1.hostname, "--yes"])).toMatchObject({ code: 0 });
  expect((await served())[0]).toBe(0);
  await db1.waitForLog("ENVOY_REMOVED");
  for (const agent of agents) expect(await agent.end()).toBe(0);
});

test("PL-26 a removed server that runs on tells its agents so, and the others take them over", async () => {
  const fleet = await TrialFleet.founded({ names, interval: "1s", multicast: "off", checkin: "1s" });
  onTestFinished(() => fleet.end());
  const [east, west, north] = names.map((name) => fleet.server(name)) as [TrialServer, TrialServer, TrialServer];
  const agents = ["web1", "web2"].map((name) => new TrialAgent(`${name}.west.example.com`));
  for (const agent of agents) {
    await agent.enrollHere(await tokenOf(north, agent.hostname), waitTimeoutMs);
    agent.start();
  }
  const servedBy = (server: TrialServer): Promise<number> => metricOf(server, 'vigo_nodes{state="all"}');
  await expect.poll(() => servedBy(west), timeout).toBe(2);
  // Only the machines in its last known fleet are taken over.
  for (const other of [east, north])
    await expect.poll(() => other.ask("envoy-counts", {}), timeout).toMatchObject({ total: 2 });
  expect(await cli(east, ["spanner", "bolt", "remove", "west", "--yes"])).toMatchObject({ code: 0 });
  await expect.poll(async () => (await servedBy(east)) + (await servedBy(north)), timeout).toBe(2);
  expect(agents.map((agent) => placeOf(agent)?.fence)).toEqual([1, 1]);
  // Both may have gone to east before north heard of the removal.
  await expect
    .poll(async () => (await cli(north, ["spanner", "status", "-o", "name"])).out)
    .toMatch(/^east\nnorth\n$/u);
  expect(await told(north, "takeover", { bolt: "west" })).toBe("BOLT_GONE");
  for (const agent of agents) expect(await agent.end()).toBe(0);
});

test("PL-11 PL-5 T51 servers killed while they hand envoys over: each is served by one bolt in the end", async () => {
  const fleet = await TrialFleet.founded({ names, interval: "1s", multicast: "off", checkin: "1s" });
  onTestFinished(() => fleet.end());
  const [east, west, north] = names.map((name) => fleet.server(name)) as [TrialServer, TrialServer, TrialServer];
  const agents = ["web1", "web2", "web3", "web4"].map((name) => new TrialAgent(`${name}.west.example.com`));
  for (const agent of agents) {
    await agent.enrollHere(await tokenOf(north, agent.hostname), waitTimeoutMs);
    agent.start();
  }
  const settled = (): Promise<void> =>
    expect
      .poll(async () => (await countsOf(agents, fleet.servers)).every(([here, placed]) => here === placed), timeout)
      .toBe(true);
  const rounds = [
    { source: west, target: north, killed: west },
    { source: north, target: west, killed: west },
    { source: west, target: north, killed: north },
    { source: north, target: west, killed: north },
  ];
  for (const [round, { source, target, killed }] of rounds.entries()) {
    await settled();
    const orders = agents.map((agent) => {
      return east.ask("reassign", { envoy: agent.hostname, from: source.name, to: target.name }).catch(() => null);
    });
    // Some hand-overs have begun by then, some are through.
    for (let answers = 0; answers < 2 + round * 4; answers++) await east.ask("status", {});
    await killed.end("SIGKILL");
    await Promise.all(orders);
    await fleet.start(killed.name);
  }
  await settled();
  for (const agent of agents) expect(await agent.end()).toBe(0);
});

/** Envoys that each bolt serves, and agents whose disk says that they belong there. */
function countsOf(agents: readonly TrialAgent[], servers: readonly TrialServer[]): Promise<[number, number][]> {
  const owners = agents.map((agent) => agent.status().owner?.tlsPin);
  return Promise.all(
    servers.map(async (server): Promise<[number, number]> => {
      const served = await metricOf(server, 'vigo_nodes{state="all"}');
      return [served, owners.filter((pin) => pin === server.pin()).length];
    }),
  );
}

/** What became of an order: the kind of its answer, or the code of the refusal. */
async function told<Name extends VerbName>(server: TrialServer, verb: Name, input: VerbInput<Name>): Promise<string> {
  const answer = await server.ask(verb, input);
  return answer.answer === "refused" ? answer.refusal.code : answer.answer;
}

/** Orders a rebalance, which does nothing when everyone is home, and looks who serves whom. */
async function rebalanced(server: TrialServer, served: () => Promise<(number | null)[]>): Promise<(number | null)[]> {
  await told(server, "rebalance", {});
  return served();
}

/** The placement on the agent's disk. */
function placeOf(agent: TrialAgent): Placement | undefined {
  return new StateDir(agent.state, () => undefined).loadPlace()?.receipt.message.placement;
}
