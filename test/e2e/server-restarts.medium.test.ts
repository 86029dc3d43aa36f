/** Real agents come back to a server that has restarted, or has a new TLS key. */
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { expectAnswer } from "../../src/programs/trial/trial.ts";
import { enrolledAgent, expectStreams, metricOf, tokenOf } from "../support/trial-agent.ts";
import { expectRefused } from "../support/run-program.ts";
import { TrialFleet } from "../support/trial-fleet.ts";

test("EV-4 a server by itself takes agents of any name; it restarts, and they come back", async () => {
  const fleet = await TrialFleet.prepare({ names: ["east"], multicast: "off", checkin: "1s" });
  onTestFinished(() => fleet.end());
  const east = fleet.server("east");
  const text = readFileSync(east.configFile, "utf8");
  writeFileSync(east.configFile, text.replace("mode: spanner", "mode: standalone"));
  await fleet.start("east");
  const agent = await enrolledAgent(east, "db1.anywhere.example.org");
  agent.start();
  await expectStreams(east, 1);
  // The stream is open before what it asked is on disk.
  await expect.poll(() => metricOf(east, 'vigo_nodes{state="all"}')).toBe(1);
  await east.end("SIGKILL");
  await agent.waitForLog("the connection to the bolt is lost");
  await agent.waitForLog("no answer");
  expect(await agent.vigo("status")).toMatchObject({ code: 0 });
  await fleet.start("east");
  await expectStreams(east, 1);
  // Without any server an agent ends in order.
  await east.end();
  await agent.waitForLog("no answer", 2);
  expect(await agent.end()).toBe(0);
  expect(await agent.vigo("run", "--once")).toMatchObject({ code: 5 });
});

test("an agent learns its server's new TLS key, also one that was off", async () => {
  const fleet = await TrialFleet.prepare({ names: ["east"], multicast: "off", checkin: "1s" });
  onTestFinished(() => fleet.end());
  const east = fleet.server("east");
  const text = readFileSync(east.configFile, "utf8");
  writeFileSync(east.configFile, text.replace("mode: spanner", "mode: standalone"));
  await fleet.start("east");
  const agent = await enrolledAgent(east, "db1.anywhere.example.org");
  const dropTls = (): void => ["cert", "key"].forEach((name) => rmSync(join(east.dataDir, "tls", name)));
  agent.start();
  await expectStreams(east, 1);
  const pin = agent.status().owner?.tlsPin;
  dropTls();
  east.signal("SIGHUP");
  await expect.poll(() => agent.status().owner?.tlsPin).not.toBe(pin);
  await east.end();
  await fleet.start("east");
  await expectStreams(east, 1);
  await agent.end();
  await east.end();
  dropTls();
  await fleet.start("east");
  expect(await agent.vigo("run", "--once")).toMatchObject({ code: 0 });
  const envoy = agent.status().envoy;
  const token = await tokenOf(east, agent.hostname);
  expectRefused(await agent.enroll(token), "ALREADY_ENROLLED", 6);
  expect(await agent.vigo("enroll", "--again", "--token", token)).toMatchObject({ code: 0 });
  expect(await agent.vigo("run", "--once")).toMatchObject({ code: 0 });
  expect(agent.status()).toMatchObject({ envoy, hostname: agent.hostname });
  const { vouchers } = expectAnswer(await east.ask("token-list", {}), "vouchers");
  expect(vouchers[0]?.used).toBe(0);
});

test("a restarted server has its agent's stream back long before the next check-in", async () => {
  const fleet = await TrialFleet.founded({ names: ["east"], multicast: "off", checkin: "1h" });
  onTestFinished(() => fleet.end());
  const east = fleet.server("east");
  const agent = await enrolledAgent(east, "web1.east.example.com");
  agent.start();
  await expect.poll(() => metricOf(east, 'vigo_nodes{state="all"}')).toBe(1);
  await east.end();
  await fleet.start("east");
  await expectStreams(east, 1);
  expect(await agent.end()).toBe(0);
});
