/**
 * `npm run test:alerts`: a real Prometheus scrapes three real bolts with the rules as they ship, waiting times included. The
 * fleet is healthy at first, and then has eleven incidents. It needs root, for a small disk and for strace.
 */
import { execFileSync, spawn } from "node:child_process";
import { closeSync, mkdirSync, openSync, readFileSync, rmSync, statfsSync, writeFileSync, writeSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { writeTrialStacks } from "../../src/programs/trial/trial-policy.ts";
import { foundTrial, type TrialServer } from "../../src/programs/trial/trial.ts";
import { MemoryAgent } from "../support/memory-agent.ts";
import { order, setPeers, until } from "../support/pair.ts";
import { longTest, waitTimeoutMs } from "../support/timeouts.ts";
import { dashboardQueries, startPrometheus, type Query } from "../support/prometheus.ts";
import { vigocli } from "../support/run-program.ts";
import { mountSmall, tempFolder } from "../support/temp-folder.ts";
import { tokenOf } from "../support/trial-agent.ts";
import { TrialFleet } from "../support/trial-fleet.ts";

const machines = 50;
/** A standby has to be a minute behind, and its rule waits another. */
const longWait = { timeout: waitTimeoutMs + 120_000, interval: 2_000 };

/** West is the standby of east, and north lies on a small disk. */
async function startBolts(): Promise<TrialFleet> {
  const folder = tempFolder();
  mkdirSync(join(folder, "north"));
  mountSmall(join(folder, "north"), "400m");
  const names = ["east", "west", "north"];
  const fleet = await TrialFleet.prepare({ folder, names, interval: "2s", multicast: "off", checkin: "15s" });
  onTestFinished(() => fleet.end());
  setPeers(fleet.server("east"), "standby: west");
  setPeers(fleet.server("west"), "standby_of: [east]");
  await fleet.start();
  await foundTrial(fleet.servers);
  const stacks = writeTrialStacks(fleet.server("east").dataDir);
  writeFileSync(join(stacks, "envoys.vgo"), '- {match: "web*", crates: [welcome, site]}\n');
  await order(fleet.server("east"), "config publish --yes");
  return fleet;
}

async function startMachine(hostname: string, at: TrialServer): Promise<MemoryAgent> {
  const agent = new MemoryAgent(hostname, await tokenOf(at, hostname));
  onTestFinished(() => agent.stop());
  agent.start();
  return agent;
}

function givePassphrase({ folder }: TrialServer): string {
  writeFileSync(join(folder, "backup.pass"), "a long passphrase\n");
  return join(folder, "backup.pass");
}

/** The server gets a certificate for 20 days, and no key with which to renew it. */
async function shortenCertificate(server: TrialServer): Promise<void> {
  const cwd = join(server.dataDir, "tls");
  // Only `openssl ca` can date a certificate back, and one that is new is not warned of.
  const settings =
    "[ca]\ndefault_ca=it\n[it]\ndatabase=index\npolicy=any\nrand_serial=yes\ncopy_extensions=copy\n[any]\nCN=supplied\n";
  writeFileSync(join(cwd, "conf"), settings);
  writeFileSync(join(cwd, "index"), "");
  const extensions = "-addext subjectAltName=IP:127.0.0.1,DNS:localhost -addext basicConstraints=CA:FALSE";
  const dates = "-startdate 20260101000000Z -days 20";
  for (const line of [
    `req -new -key key -subj /CN=north ${extensions} -out request`,
    `ca -batch -notext -config conf -cert ca -keyfile ca_key -md sha256 -outdir . ${dates} -in request -out cert`,
  ])
    execFileSync("openssl", line.split(" "), { cwd, stdio: "pipe" });
  rmSync(join(cwd, "ca_key"));
  await order(server, "license update");
}

/** Leaves a twentieth of the disk. */
function fillDisk({ folder }: TrialServer): void {
  const { bavail, blocks, bsize } = statfsSync(folder);
  execFileSync("fallocate", ["--length", String(Math.floor(bavail - blocks / 20) * bsize), join(folder, "filler")]);
}

/** Changes a letter of the policy wherever the files of the database have it. */
function rotDatabase({ dataDir }: TrialServer): void {
  for (const name of ["vigo.db", "vigo.db-wal"]) {
    const descriptor = openSync(join(dataDir, "db", name), "r+");
    const bytes = readFileSync(descriptor);
    for (let at = bytes.indexOf("/etc/motd"); at >= 0; at = bytes.indexOf("/etc/motd", at + 1))
      writeSync(descriptor, "!", at);
    closeSync(descriptor);
  }
}

/** Does this to every sync of every thread of the server. */
function spoilSyncs({ pid }: TrialServer, how: "delay_enter=3600s" | "error=EIO"): void {
  const injection = ["-e", "trace=fsync,fdatasync", "-e", `inject=fsync,fdatasync:${how}`];
  const strace = spawn("strace", ["-f", "-p", String(pid), ...injection], { stdio: "ignore" });
  onTestFinished(() => void strace.kill("SIGKILL"));
}

/** Waits until each of these alerts fires, and prints when it did. None may be pending before its incident. */
async function expectAlerts(query: Query, wanted: readonly string[], incidents: () => Promise<void>): Promise<void> {
  const alertsOf = async (selector: string): Promise<string[]> =>
    (await query(selector)).map(({ alertname, instance, check }) => `${alertname} ${instance ?? check ?? ""}`.trim());
  expect((await alertsOf("ALERTS")).filter((alert) => wanted.includes(alert))).toEqual([]);
  const beganMs = performance.now();
  await incidents();
  const missing = new Set(wanted);
  const look = async (): Promise<object> => {
    for (const alert of await alertsOf('ALERTS{alertstate="firing"}'))
      if (missing.delete(alert))
        console.log(`${alert} fires after ${Math.round((performance.now() - beganMs) / 1e3)} s`);
    return missing.size === 0 ? {} : { missing: [...missing], active: await alertsOf("ALERTS") };
  };
  await expect.poll(look, longWait).toEqual({});
}

test(
  "a healthy fleet fires no alert and fills the dashboard, and each of eleven incidents fires its own",
  longTest,
  async () => {
    const fleet = await startBolts();
    const east = fleet.server("east");
    const west = fleet.server("west");
    const north = fleet.server("north");
    const agents: MemoryAgent[] = [];
    for (let number = 0; number < machines; number++) {
      const at = fleet.servers[number % fleet.servers.length] ?? east;
      agents.push(await startMachine(`web${number}.${at.name}.example.com`, at));
    }
    await until("all have run", () => agents.every(({ noted }) => noted.length > 0));
    agents[0]?.stop();
    const backup = ["backup", "create", tempFolder(), "--keep", "2", "--passphrase-file", givePassphrase(east)];
    expect((await vigocli(east, backup)).code).toBe(0);
    const query = await startPrometheus(fleet.servers);

    const wasOffForLong = `sum(min_over_time(vigo_nodes{state="offline"}[45s])) == ${machines / 50}`;
    await expect.poll(() => query(`${wasOffForLong} and count(up offset 45s == 1) == 3`), longWait).toHaveLength(1);
    // A pending alert is in this series too.
    expect(await query("count_over_time(ALERTS[45s])")).toEqual([]);
    for (const expression of dashboardQueries) expect(await query(expression), expression).not.toEqual([]);
    console.log(`1 of ${machines} machines is off: no alert, and all ${dashboardQueries.length} queries have data`);

    const first = [
      "VigoFleetFailing",
      "VigoMachinesWithoutPolicy policy coverage",
      "VigoTokenEnding east",
      "VigoNoBackup west",
      "VigoCertificateEnding north",
      "VigoDiskFilling north",
    ];
    await expectAlerts(query, first, async () => {
      for (const agent of agents) agent.isFailing = true;
      await startMachine("printer.east.example.com", east);
      await order(east, "auth token create ci --role publisher --ttl 2h");
      givePassphrase(west);
      await shortenCertificate(north);
      fillDisk(north);
    });
    const second = ["VigoDatabaseDamaged north", "VigoDiskHung west", "VigoStandbyBehind east"];
    await expectAlerts(query, second, async () => {
      // Reading a database from its disk takes room for a copy.
      rmSync(join(north.folder, "filler"));
      rotDatabase(north);
      spoilSyncs(west, "delay_enter=3600s");
    });
    await expectAlerts(query, ["VigoPeerDiskFailed peer north"], async () => spoilSyncs(north, "error=EIO"));
    await expectAlerts(query, ["VigoServerDown north"], async () => {
      await north.end("SIGKILL");
    });
    // A bolt that is down has ten minutes to come back, which alerts.test.yml lets pass.
    const ofNorth = 'ALERTS{check="peer north"} or ALERTS{alertname="VigoServerDown"}';
    const states = (await query(ofNorth)).map((one) => `${one["alertname"]} ${one["severity"]} ${one["alertstate"]}`);
    expect(states.toSorted()).toEqual(["VigoBoltDead critical pending", "VigoServerDown warning firing"]);
    // Minutes of scrapes have not stopped the server whose disk hangs.
    expect(await query('min_over_time(up{instance="west"}[3m]) == 1')).toHaveLength(1);
  },
);
