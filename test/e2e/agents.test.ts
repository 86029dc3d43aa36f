/** Real agents against real servers: enrollment, check-ins, and crashes of the agent. */
import { randomBytes } from "node:crypto";
import { cpSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { expectAnswer } from "../../src/programs/trial/trial.ts";
import { TrialAgent, enrolledAgent, expectStreams, metricOf, tokenOf } from "../support/trial-agent.ts";
import { cli, expectRefused } from "../support/run-program.ts";
import { sharedFleet } from "../support/trial-fleet.ts";
import { tempFolder } from "../support/temp-folder.ts";

const server = sharedFleet({ names: ["east", "west"], interval: "1s", multicast: "off", checkin: "1s" });

test("PL-3 an agent enrolls at one bolt and is served by the one that owns it", async () => {
  const east = server("east");
  const west = server("west");
  const agent = new TrialAgent("web1.west.example.com");
  const { code, out, err } = await agent.enroll(await tokenOf(east, "*.west.example.com"));
  expect({ code, out }).toMatchObject({ code: 0, out: expect.stringContaining("is enrolled at") as string });
  expect(err).toBe(`Next: vigo run --root ${agent.root}\n`);
  const status = agent.status();
  expect(status).toMatchObject({ state: "enrolled", hostname: agent.hostname, runsWaiting: 0 });
  expect(status.placement).toEqual({ fence: 0, generation: 1 });
  agent.start();
  await expectStreams(west, 1);
  await expectStreams(east, 0);
  expect(await agent.end()).toBe(0);
  await expectStreams(west, 0);
  expect(await agent.vigo("run", "--once")).toMatchObject({ code: 0 });
  // The fallback list grows as the owner hears of its peers; all else stays.
  const served = { sinceMs: expect.any(Number) as unknown, sinceAt: expect.any(String) as unknown, trouble: null };
  expect(agent.status()).toEqual({ ...status, contact: served, fallback: expect.any(Array) as unknown });
});

test("AG-4 EN-3 asked again with the same key, also killed at any moment, it is the same envoy", async () => {
  const agent = new TrialAgent("web3.west.example.com");
  const token = await tokenOf(server("east"), "*.west.example.com");
  let place = null;
  const keys = new Set<string>();
  for (let after = 150; place === null && after < 60_000; after *= 1.4) {
    const killed = new TrialAgent(agent.hostname, agent.root);
    killed.start(["enroll", "--token", token, "--hostname", agent.hostname]);
    await new Promise((resolve) => setTimeout(resolve, after));
    await killed.end("SIGKILL");
    const { envoy, placement } = agent.status();
    if (envoy !== null) keys.add(envoy);
    place = placement;
  }
  if (place === null) expect(await agent.enroll(token)).toMatchObject({ code: 0 });
  const status = agent.status();
  expect([...keys]).toEqual([status.envoy]);
  expect(status.placement).toEqual({ fence: 0, generation: 1 });
  for (const after of [200, 700, 1_100, 1_900]) {
    agent.start();
    await new Promise((resolve) => setTimeout(resolve, after));
    await agent.end("SIGKILL");
    expect(agent.status()).toMatchObject({ envoy: status.envoy, placement: status.placement });
  }
  expect(await agent.vigo("run", "--once")).toMatchObject({ code: 0 });
});

test("AG-1 AG-6 one process holds a state directory; secrets in it are for its owner alone", async () => {
  const agent = await enrolledAgent(server("east"), "web4.east.example.com");
  agent.start();
  await agent.waitForLog("running");
  expectRefused(await agent.vigo("run", "--once"), "STATE_DIR_BUSY", 6);
  expect(await agent.vigo("status")).toMatchObject({ code: 0 });
  for (const file of ["key", "key.previous", "place"]) {
    expect(statSync(join(agent.state, file)).mode & 0o777, file).toBe(0o600);
  }
  expect(statSync(agent.state).mode & 0o777).toBe(0o700);
});

test("AG-2 T51 a spoilt file falls back to its other copy and this is said; key and place need one", async () => {
  const agent = await enrolledAgent(server("east"), "web5.east.example.com");
  const before = agent.status();
  writeFileSync(join(agent.state, "key"), "spoilt");
  const fallen = await agent.vigo("status", "-o", "json");
  expect(fallen.err).toContain("its previous copy");
  expect(JSON.parse(fallen.out)).toEqual({ ...before, version: expect.stringMatching(/^0\.\d/u) as string });
  const spoil = (...names: string[]): void => {
    for (const name of names) writeFileSync(join(agent.state, name), randomBytes(100));
  };
  spoil("place", "work", "work.previous", "cadence", "contact");
  const healed = await agent.vigo("run", "--once");
  expect({ code: healed.code, err: healed.err }).toEqual({
    code: 0,
    err: expect.stringContaining("work cannot be read; the policy is fetched") as unknown,
  });
  expect(agent.status()).toMatchObject({ hostname: before.hostname, owner: before.owner, placement: before.placement });
  spoil("place", "place.previous");
  expectRefused(await agent.vigo("run", "--once"), "STATE_CORRUPT", 1);
  expect(await agent.enroll(await tokenOf(server("east"), agent.hostname))).toMatchObject({ code: 0 });
  expect(agent.status()).toMatchObject({ envoy: before.envoy, hostname: before.hostname });
});

test("TR-101 T12 two copies of one agent have one stream, and are shown until one gets a new key", async () => {
  const east = server("east");
  const agent = await enrolledAgent(east, "web6.east.example.com");
  const clone = new TrialAgent(agent.hostname, join(tempFolder(), "clone"));
  cpSync(agent.state, clone.state, { recursive: true });
  agent.start();
  await expectStreams(east, 1);
  clone.start();
  const replaced = 'vigo_agent_refused_total{reason="replaced"}';
  await expect.poll(() => metricOf(east, replaced)).toBeGreaterThan(0);
  await agent.waitForLog("another agent uses this key");
  await expect
    .poll(() => east.log())
    .toMatch(new RegExp(`${agent.status().envoy ?? "-"}.*"older":"127.*"newer":"127.*--new-key`, "u"));
  await expectStreams(east, 1);
  const west = server("west");
  const mark = async (): Promise<unknown> =>
    expectAnswer(await west.ask("envoy-show", { envoy: agent.hostname }), "envoy").envoy.duplicate;
  await expect.poll(mark).toBeDefined();
  // `envoys show` asks the owner, while the others learn of it with the next heartbeat.
  for (const words of [["envoys", "list"], ["envoys", "show", agent.hostname], ["doctor"]]) {
    const shown = (): Promise<string> => cli(west, words).then(({ out, err }) => out + err);
    await expect.poll(shown).toMatch(/duplicate.*127\S+ and 127.*vigo enroll --new-key/su);
  }
  await clone.end();
  const token = await tokenOf(east, "*.east.example.com");
  expect(await clone.enroll(token, "--new-key")).toMatchObject({ code: 6 });
  expect(clone.status().envoy).toBe(agent.status().envoy);
  expect(await clone.enroll(token, "--new-key", "--hostname", "copy.east.example.com")).toMatchObject({ code: 0 });
  clone.start();
  await expectStreams(east, 2);
  await expect.poll(mark).toBeUndefined();
});

test("RW-48 a push asked at another bolt reaches the agent over the stream it holds", async () => {
  const agent = await enrolledAgent(server("east"), "web7.west.example.com");
  agent.start();
  await expectStreams(server("west"), 1);
  await expect
    .poll(async () => (await cli(server("east"), ["envoys", "push", agent.hostname, "--yes"])).out)
    .toMatch(/^web7\S+ +delivered$/mu);
  await agent.waitForLog("asked to apply policy");
});
