/** Patch day by the guide, on real processes: each of three bolts is drained, stopped and activated, while work goes on. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { lastReleaseCommit } from "../../src/core/kernel/oldest-peer.ts";
import { foundTrial, type TrialServer } from "../../src/programs/trial/trial.ts";
import { MemoryAgent } from "../support/memory-agent.ts";
import { order, statusOf, until } from "../support/pair.ts";
import { startPrometheus } from "../support/prometheus.ts";
import { cli, programs } from "../support/run-program.ts";
import { longTest } from "../support/timeouts.ts";
import { tokenOf } from "../support/trial-agent.ts";
import { TrialFleet } from "../support/trial-fleet.ts";
import { restart, stacksSaying } from "./neighbors.ts";
import { programsOf } from "./releases.ts";

test("three bolts are upgraded in turn, and then patched without anybody noticing", longTest, async () => {
  const fleet = await TrialFleet.prepare({ names: ["east", "west", "north"], interval: "1s", multicast: "off" });
  onTestFinished(() => fleet.end());
  const { servers } = fleet;
  await Promise.all(servers.map((server) => restart(server, programsOf(lastReleaseCommit))));
  await foundTrial(servers);
  const ids = new Map(await Promise.all(servers.map(async (one) => [one, (await statusOf(one)).self] as const)));
  const query = await startPrometheus(servers);
  const online = new Set<MemoryAgent>();

  const enroll = async (name: string, region: TrialServer, at: TrialServer): Promise<MemoryAgent> => {
    const hostname = `${name}.${region.name}.example.com`;
    const agent = new MemoryAgent(hostname, await tokenOf(at, hostname));
    onTestFinished(() => agent.stop());
    agent.start();
    online.add(agent);
    await until(`${hostname} is served`, () => agent.noted.length > 0);
    return agent;
  };
  const switchOff = (agent: MemoryAgent): void => {
    agent.stop();
    online.delete(agent);
  };
  const awaitServed = async (isWanted: (agent: MemoryAgent) => boolean): Promise<void> => {
    const seen = new Map([...online].map((agent) => [agent, agent.served.length]));
    await until("all are served", () => [...seen].every(([one, count]) => one.served.length > count && isWanted(one)));
  };
  let version = 0;
  const publishLine = (at: TrialServer): string => {
    writeFileSync(join(stacksSaying(at, `v${++version}`), "rollout.vgo"), "waves: [{canaries: 1}, rest]\nbake: 1s\n");
    return "config publish --yes --force --wait --timeout 5m";
  };

  const [first] = servers as [TrialServer];
  stacksSaying(first, "v0");
  await order(first, "config publish --yes");
  for (const region of servers) for (const name of ["web1", "web2"]) await enroll(name, region, region);

  // A bolt of the last release misses one that is drained, so orders may exit with 3.
  for (const [turn, server] of servers.entries()) {
    const other = servers[(turn + 1) % servers.length] as TrialServer;
    await order(other, `spanner bolt drain ${server.name} --wait --timeout 2m`);
    await server.end();
    await enroll(`first${turn}`, other, other);
    expect([0, 3]).toContain((await cli(other, publishLine(other).split(" "))).code);
    await restart(server, programs);
    await order(other, `spanner bolt activate ${server.name} --wait --timeout 2m`);
    await awaitServed((one) => !one.hostname.includes(server.name) || one.server === ids.get(server));
  }

  for (const region of servers) {
    const laptop = await enroll("laptop", region, region);
    await until("it knows all bolts", () => servers.every((one) => laptop.knows(ids.get(one) ?? "")));
    switchOff(laptop);
  }
  const offline = async (): Promise<string> =>
    order(first, "envoys list --reachability offline -o name --source fanout");
  await until("the laptops are offline", async () => (await offline()).trim().split("\n").length === servers.length);
  for (const agent of online) agent.refusals.length = 0;

  for (const [turn, server] of servers.entries()) {
    const other = servers[(turn + 1) % servers.length] as TrialServer;
    const job = order(other, publishLine(other));
    await until("the rollout has begun", async () => (await statusOf(other)).policy?.version === version + 1);
    await order(other, `spanner bolt drain ${server.name} --wait --timeout 2m`);
    await server.end();
    await job;
    await awaitServed((one) => one.server !== ids.get(server));

    const [held, gone] = await Promise.all(servers.map((region) => enroll(`new${turn}`, region, other)));
    await order(other, publishLine(other));
    await order(other, `envoys hold ${held?.hostname} --reason disks`);
    await order(other, `envoys release ${held?.hostname}`);
    if (gone !== undefined) switchOff(gone);
    await order(other, `envoys remove ${gone?.hostname} --yes`);
    const isStale = async (): Promise<boolean> =>
      (await statusOf(other)).bolts.some(({ name, marks }) => name === server.name && marks.includes("stale"));
    await until(`${server.name} is stale`, isStale);
    for (const at of servers.filter((one) => one !== server))
      for (const line of [
        "envoys list --source fanout",
        "envoys token list",
        "config status",
        "rollout status",
        "runs list",
        "runs failures",
        `runs show web1.${server.name}.example.com`,
        "force-push --pattern web*",
        "spanner status --verify",
        "doctor",
      ])
        await order(at, line);
    await until("Prometheus misses it", async () => (await query(`up{instance="${server.name}"} == 0`)).length > 0);
    // One that is only pending would fire if the bolt stayed off.
    await expect.poll(() => query('ALERTS{severity="critical"}')).toEqual([]);

    await restart(server, programs);
    await order(other, `spanner bolt activate ${server.name} --wait --timeout 2m`);
    await awaitServed((one) => !one.hostname.includes(server.name) || one.server === ids.get(server));
  }

  expect(await query('max_over_time(ALERTS{severity="critical", alertstate="firing"}[1h])')).toEqual([]);
  // A check-in that meets a hand-over is told to come back, and a machine has moved twice.
  for (const { hostname, refusals } of online)
    expect(refusals.length, `${hostname}: ${refusals.join()}`).toBeLessThan(5);
});
