/** Real bolts and agents on distant, narrow and lossy lines, each host in a network namespace of the test's own. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { pinOf } from "../../src/adapters/crypto/pin.ts";
import type { HostedBolt } from "../../sim/real/bench/hosted-bolt.ts";
import { has, hasFailed, holds, publish, Regions, writeStacks, type Machine } from "../../sim/real/bench/regions.ts";
import { tempFolder } from "../support/temp-folder.ts";
import { longTest, waitTimeoutMs } from "../support/timeouts.ts";

const patiently = { interval: 200, timeout: 2 * waitTimeoutMs };
const mebibyte = 1_048_576;

async function openRegions(hosts: number): Promise<Regions> {
  const regions = await Regions.open(hosts, tempFolder());
  onTestFinished(() => regions.close());
  return regions;
}

const says = ({ root }: Machine): string => readFileSync(join(root, "motd"), "utf8");

test("three regions carry a staged version through an outage, a drain and a failover", longTest, async () => {
  const regions = await openRegions(3);
  const cli = (bolt: HostedBolt, line: string): Promise<string> =>
    regions.cli(bolt.host, "--config", bolt.configFile, ...line.split(" "));
  // Two hosts are as far apart as their two lines together: 80, 260 and 300 ms, with 1% of loss each way.
  const lines = [20, 60, 240].map((roundTripMs) => ({ roundTripMs, mbitPerS: 10, lossPercent: 0.5 }));
  for (const [host, line] of lines.entries()) await regions.setLine(host, line);
  const checkin = { interval: "5s" };
  const home = await regions.startBolt(0, undefined, { checkin });
  const near = await regions.startBolt(1, home, { checkin });
  const far = await regions.startBolt(2, home, { checkin, peers: { standby_of: [home.name] } });
  regions.addSettings(home, { peers: { standby: far.name, sync: "one" } });
  await expect.poll(async () => (await home.status()).pair?.sending?.state, patiently).toBe("following");
  await publish(home, {});
  const machines = (await Promise.all([home, near].map((bolt) => regions.startMachines(bolt, bolt.host, 3)))).flat();
  expect(await cli(home, `spanner bolt show ${far.name}`)).toMatch(/^round trip: +\d{3,4} ms$/mu);

  const files = { big: 2 * mebibyte };
  const stacks = writeStacks(join(home.dataDir, "stacks"), files, "staged");
  writeFileSync(join(stacks, "rollout.vgo"), "waves: [{canaries: 2}, rest]\nbake: 5s\n");
  await regions.setLine(1, { ...lines[1], roundTripMs: 60, mbitPerS: 2 });
  const before = regions.receivedBytes(1);
  const published = cli(home, "config publish --yes --wait --timeout 10m").then(() => "exit code 0", String);
  await expect
    .poll(() => regions.receivedBytes(1) - before, { ...patiently, interval: 50 })
    .toBeGreaterThan(files.big / 3);
  await regions.setLine(1, "cut");
  await expect.poll(() => near.program.log, patiently).toMatch(/"bolt":"b1","why":"no answer to keepalive"/u);
  expect(holds(near, files)).toBe(false);
  // The other bolts cannot answer, which is exit code 3.
  expect(await cli(near, "config status").catch(({ stdout }) => String(stdout))).toMatch(/ of 2(?:\.0)? MiB/u);
  await regions.setLine(1, lines[1] ?? null);
  expect(await published).toBe("exit code 0");
  await expect
    .poll(() => machines.filter((one) => has(one, files) && says(one) === "staged").length, patiently)
    .toBe(6);
  expect(machines.filter(hasFailed)).toEqual([]);
  expect((regions.receivedBytes(1) - before) / files.big).toBeLessThan(1.5);
  expect(await near.client.get("/metrics")).toMatch(/^vigo_link_breaks_total\{bolt="b1",reason="silent"\} [1-9]/mu);

  await cli(near, `spanner bolt drain ${near.name} --to ${home.name} --yes --wait --timeout 5m`);
  const served = async (bolt: HostedBolt): Promise<number | undefined> =>
    (await bolt.status()).bolts.find(({ name }) => name === bolt.name)?.counters.envoys;
  await expect.poll(() => served(home), patiently).toBe(6);
  await expect.poll(async () => (await home.status()).pair?.informed, patiently).toBe(6);

  // The primary loses power, so no packet says that it is gone. Its machines stay on the network.
  home.program.process.kill("SIGSTOP");
  await cli(far, "server promote --yes");
  await home.program.kill();
  await expect.poll(() => served(far), patiently).toBe(6);
  await publish(far, { ...files, more: mebibyte / 4 }, "promoted");
  await expect.poll(() => machines.map(says), patiently).toEqual(machines.map(() => "promoted"));
});

test("BO-101 a publish to a standby behind 20 kB/s is confirmed, and outlasts its primary", longTest, async () => {
  const regions = await openRegions(2);
  const primary = await regions.startBolt(0);
  const standby = await regions.startBolt(1, primary, { peers: { standby_of: [primary.name] } });
  regions.addSettings(primary, { peers: { standby: standby.name } });
  await expect.poll(async () => (await primary.status()).pair?.sending?.state, patiently).toBe("following");
  await regions.setLine(1, { roundTripMs: 100, mbitPerS: 0.16 });
  // It needs about a minute, which is twice the time that vigocli waits for an answer.
  const files = { big: mebibyte };
  writeStacks(join(primary.dataDir, "stacks"), files, "last");
  await regions.cli(0, "--config", primary.configFile, "config", "publish", "--yes");
  await primary.program.kill();
  expect(holds(standby, files)).toBe(true);
  await regions.cli(1, "--config", standby.configFile, "server", "promote", "--yes");
  await regions.cli(1, "--config", standby.configFile, "config", "pull");
  expect(readFileSync(join(standby.dataDir, "stacks", "files", "big"))).toHaveLength(files.big);
});

test("TR-111 an upload takes as long as its line needs, and a stranger's request does not", longTest, async () => {
  const regions = await openRegions(2);
  const bolt = await regions.startBolt(0, undefined, { policy: { remote_publish: true } });
  const pin = pinOf(readFileSync(join(bolt.dataDir, "tls", "cert"), "utf8"));
  await regions.cli(
    1,
    "login",
    regions.address(0),
    "--pin",
    pin,
    "--token-file",
    join(bolt.dataDir, "secrets", "admin.token"),
  );
  await regions.setLine(1, { roundTripMs: 100, mbitPerS: 0.5 });
  // As base64 the file needs 45 seconds. The stranger sends above the least rate, and would need a minute.
  const files = { big: 2 * mebibyte };
  const request = join(tempFolder(), "request");
  writeFileSync(request, Buffer.alloc(65_000));
  const slowly = [
    "--limit-rate",
    "1100",
    "--data-binary",
    `@${request}`,
    "-H",
    "content-type: application/octet-stream",
  ];
  const stranger = regions
    .run(0, "curl", "-sk", ...slowly, `https://${regions.address(0)}:8443/api/v1/join`)
    .catch(({ code }) => `exit code ${code}`);
  const before = regions.receivedBytes(0);
  await regions.cli(1, "config", "publish", "--stacks", writeStacks(tempFolder(), files), "--yes", "--timeout", "20s");
  expect(holds(bolt, files)).toBe(true);
  expect((regions.receivedBytes(0) - before) / files.big).toBeLessThan(1.6);
  // With 55 and 56, curl says that the connection ended while it sent or received.
  expect(await stranger).toMatch(/took too long|^exit code 5[56]$/u);
});
