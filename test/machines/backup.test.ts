/** Two real servers; one is backed up under load, lost and restored. Each test goes on from the one before. */
import {
  closeSync,
  existsSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
  writeSync,
} from "node:fs";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import { LoadAgent } from "../../sim/real/bench/load-agent.ts";
import { eachOf } from "../../sim/real/bench/setup.ts";
import { collect } from "../../src/adapters/backup/collect.ts";
import { Passphrase } from "../../src/adapters/backup/encryption.ts";
import { loadLastBackups } from "../../src/adapters/backup/last-backups.ts";
import { createEd25519 } from "../../src/adapters/crypto/ed25519.ts";
import { inspectSecrets } from "../../src/adapters/os/secrets.ts";
import { decodeToken } from "../../src/core/wire/token-text.ts";
import { expectAnswer, readConfig, seeEachOther, type TrialServer } from "../../src/programs/trial/trial.ts";
import { waitTimeoutMs } from "../support/timeouts.ts";
import { cli, expectRefused, runProgram, vigocli, type Ended } from "../support/run-program.ts";
import { tempFolder } from "../support/temp-folder.ts";
import { sharedFleet } from "../support/trial-fleet.ts";
import { expectPublished } from "../support/verb-schemas.ts";

const server = sharedFleet({ names: ["east", "west"], multicast: "off", checkin: "1h" });
const longWait = { timeout: waitTimeoutMs, interval: 200 };
/** A bolt takes 40 runs of an envoy in a burst. */
const agentCount = 100;
const perSecond = 200;
const runsMax = 40;
const pathOf = (name: string): string => join(server("west").folder, name);

async function backup(line: string, config = server("east").configFile): Promise<Ended> {
  const [verb = "", name = "", ...more] = line.split(" ");
  const args = ["--config", config, "backup", verb, pathOf(name), "--passphrase-file", "-", ...more];
  const ended = await runProgram("vigocli", args, "a long passphrase\n");
  expectPublished(args, ended);
  return ended;
}

async function done(line: string, config?: string): Promise<unknown> {
  const { code, out, err } = await backup(`${line} -o json`, config);
  expect(code, err).toBe(0);
  return JSON.parse(out);
}

async function enrollAgents(at: TrialServer): Promise<LoadAgent[]> {
  const made = expectAnswer(await at.ask("token-create", { pattern: "*", count: agentCount }), "voucher");
  const token = decodeToken(made.token ?? "", createEd25519());
  if (!token.ok) throw new Error(token.refusal.message);
  const agents: LoadAgent[] = [];
  onTestFinished(() => agents.forEach((agent) => agent.close()));
  await eachOf([...Array.from({ length: agentCount }).keys()], 16, async (number) => {
    agents[number] = await LoadAgent.enroll(number, at, token.value.token);
  });
  return agents;
}

/** Each check-in is followed by a run. Returns the runs that were acknowledged before `work` began. */
async function underLoad(agents: readonly LoadAgent[], work: () => Promise<unknown>): Promise<string[]> {
  const acknowledged = [] as string[];
  const startMs = performance.now();
  const stop = new AbortController();
  const load = agents.map(async (agent, at) => {
    for (let number = 1; number <= runsMax && !stop.signal.aborted; number++) {
      const dueMs = startMs + (((number - 1) * agentCount + at) * 1_000) / perSecond;
      await setTimeout(Math.max(0, dueMs - performance.now()));
      expect(await agent.checkIn("stream")).toBe("served");
      expect(await agent.report(number)).toBe(true);
      acknowledged.push(`web${at}.east.example.com ${number}`);
    }
  });
  await Promise.race([...load, expect.poll(() => acknowledged.length, longWait).toBeGreaterThan(2 * perSecond)]);
  const before = [...acknowledged];
  await Promise.all([...load, work().finally(() => stop.abort())]);
  expect(acknowledged.length).toBeGreaterThan(before.length);
  return before;
}

async function runsOf(at: TrialServer, cursor: string | null = null): Promise<string[]> {
  const { runs, next } = expectAnswer(await at.ask("runs", { bolt: at.name, limit: 200, cursor }), "runs");
  const page = runs.map(({ hostname, number }) => `${hostname} ${number}`);
  return next === null ? page : [...page, ...(await runsOf(at, next))];
}

async function publish(at: TrialServer, text: string, exitCode = 0): Promise<void> {
  const stacks = join(at.dataDir, "stacks");
  for (const folder of ["files", "configcrates"]) mkdirSync(join(stacks, folder), { recursive: true });
  writeFileSync(join(stacks, "files/motd"), text);
  writeFileSync(join(stacks, "configcrates/a.vgo"), "resources: [{file: /etc/motd, source: files/motd}]\n");
  writeFileSync(join(stacks, "envoys.vgo"), '- {match: "*", crates: [a]}\n');
  const { code, err } = await cli(at, ["config", "publish", "--yes", "--force"]);
  expect(code, err).toBe(exitCode);
}

test("BK-2 a bolt backed up under 200 runs a second comes back with all it had acknowledged", async () => {
  const east = server("east");
  const west = server("west");
  const before = await underLoad(await enrollAgents(east), () => done("create one"));
  const client = east.client();
  expectRefused(await backup("restore one --replace --yes"), "DATA_DIR_BUSY", 6);
  expectRefused(await backup("restore one", join(tempFolder(), "server.yaml")), "ORIGINAL_RUNNING", 6);
  await east.end("SIGKILL");
  rmSync(east.folder, { recursive: true });
  await publish(west, "while east was lost", 3);

  expect(await done("restore one")).toMatchObject({ envoys: agentCount, keptIn: null, needsLicense: false });
  east.start();
  await east.ready();
  const kept = new Set(await runsOf(east));
  expect(before.filter((run) => !kept.has(run))).toEqual([]);
  expect(await client.ask("whoami", {})).toMatchObject({ refusal: { code: "UNAUTHORISED" } });
  expect(JSON.stringify(await east.ask("audit-log", {}))).toContain("backup-create");
  await expect.poll(() => seeEachOther([east, west]), longWait).toBe(true);
  await expect.poll(() => existsSync(join(east.dataDir, ".live/files/motd")), longWait).toBe(true);
  expect((await cli(west, ["spanner", "status"])).out).not.toMatch(/forked|duplicate/u);
});

test("BK-7 data gives way only with --replace, and an interrupted restore is repeated", async () => {
  const east = server("east");
  await publish(east, "from east");
  await done("create two");
  expectRefused(await backup("create two"), "FILE_EXISTS", 2);
  await east.end("SIGKILL");
  expectRefused(await backup("restore two"), "RESTORE_OVER_DATA", 6);
  const keptIn = join(east.dataDir, "replaced/1");
  expect(await done("restore two --replace --dry-run")).toMatchObject({ dryRun: true, keptIn, policies: 2 });
  expect(existsSync(keptIn)).toBe(false);
  writeFileSync(join(east.dataDir, "restoring"), "");
  expectRefused(await runProgram("vigosrv", ["--config", east.configFile]), "RESTORE_UNFINISHED", 1);
  await done("restore two");
  expect([east.dataDir, keptIn].map((folder) => readdirSync(join(folder, "db/files")).length)).toEqual([2, 2]);
  expect(readFileSync(join(east.dataDir, "stacks/files/motd"), "utf8")).toBe("from east");
});

test("a restore sets a damaged server.yaml aside as it is", async () => {
  const { configFile, dataDir } = server("east");
  const damaged = Buffer.from([0, 0, 0xe9, 0]);
  writeFileSync(configFile, damaged);
  const { keptIn } = (await done(`restore two --replace --yes --data-dir ${dataDir}`)) as { keptIn: string };
  expect(readFileSync(join(keptIn, "server.yaml"))).toEqual(damaged);
});

test("a timer's backups are kept by number, and the server knows how each ended, running or stopped", async () => {
  const west = server("west");
  const check = async (): Promise<string> => /^backup +(.*)$/mu.exec((await cli(west, ["doctor"])).out)?.[1] ?? "";
  const create = (): Promise<unknown> => done("create nightly --keep 1", west.configFile);
  expect(await check()).toMatch(
    /^ok +not watched, as regular backups are not set up; no successful backup is recorded\. To get/u,
  );
  expectRefused(await backup("create nightly --keep 1", west.configFile), "FILE_MISSING");
  expect(await check()).toMatch(/^warning .* failed: FILE_MISSING/u);
  mkdirSync(pathOf("nightly"));
  await west.end();
  await create();
  const first = readdirSync(pathOf("nightly")).map((name) => pathOf(`nightly/${name}`));
  west.start();
  await west.ready();
  expect(await check()).toMatch(/^ok +the last successful backup was made at/u);
  expect(await create()).toMatchObject({ deleted: first });
  expect(readdirSync(pathOf("nightly"))).toEqual([expect.stringMatching(/^west-\d{8}T\d{6}Z-\w{12}\.backup$/u)]);
  expect(await west.client().get("/metrics")).toMatch(/^vigo_backup_last_success_seconds [1-9]/mu);
});

/** Changes a letter of the newest policy in the file, as a disk might. */
function rot({ dataDir }: TrialServer): void {
  const path = join(dataDir, "db/vigo.db");
  const descriptor = openSync(path, "r+");
  const bytes = readFileSync(descriptor);
  for (let at = bytes.indexOf("/etc/motd"); at >= 0; at = bytes.indexOf("/etc/motd", at + 1))
    writeSync(descriptor, "!", at);
  closeSync(descriptor);
}

async function databaseCheck(at: TrialServer): Promise<string | undefined> {
  return /^database +failed +(.*)$/mu.exec((await vigocli(at, ["doctor"])).out)?.[1];
}

test("a damaged database gives no backup, running or stopped, and doctor names the ways back", async () => {
  const east = server("east");
  for (const name of readdirSync(join(east.dataDir, "db/files"))) rmSync(join(east.dataDir, "db/files", name));
  const sound = await backup("create sound");
  expect({ code: sound.code, err: sound.err }).toEqual({
    code: 0,
    err: expect.stringContaining("was damaged or missing on the server") as unknown,
  });
  east.start();
  await east.ready();
  rot(east);
  const advice = /^DATABASE_DAMAGED: .*vigocli backup restore .*spanner bolt join --again$/u;
  expectRefused(await backup("create bad"), "DATABASE_DAMAGED", 1);
  expect(await databaseCheck(east)).toMatch(advice);
  await east.end();
  expectRefused(await backup("create bad --quiet"), "DATABASE_DAMAGED", 1);
  expect(loadLastBackups(east.dataDir).failed?.why).toMatch(/^DATABASE_DAMAGED/u);
  expect(await databaseCheck(east)).toMatch(advice);
  expect(readdirSync(server("west").folder).filter((name) => /bad|vigo-backup/u.test(name))).toEqual([]);

  // What an earlier release would have written.
  const archive = collect(readConfig(east.configFile), join(east.dataDir, "db"), 0);
  await writeFile(pathOf("bad"), new Passphrase("a long passphrase").encrypt(archive));
  expectRefused(await backup("verify bad"), "BACKUP_DAMAGED", 1);
});

test("AD-28 a founder without db/ gives no backup, joins again, and ends if db/ is replaced", async () => {
  const east = server("east");
  const west = server("west");
  rmSync(join(east.dataDir, "db"), { recursive: true });
  expect(await databaseCheck(east)).toMatch(/^DATABASE_LOST/u);
  east.start();
  await expect.poll(() => east.log(), longWait).toContain("The database is lost");
  expect((await vigocli(east, ["spanner", "status"])).out).not.toContain("spanner init");
  expectRefused(await vigocli(east, ["spanner", "init"]), "DATABASE_LOST", 1);
  expectRefused(await backup("create empty"), "DATABASE_LOST", 1);
  expect((await vigocli(east, ["spanner", "bolt", "join", "--again"])).code).toBe(0);
  await expect.poll(() => seeEachOther([east, west]), longWait).toBe(true);
  expect((await cli(west, ["spanner", "status"])).out).not.toMatch(/forked|duplicate/u);

  renameSync(join(east.dataDir, "db"), join(east.dataDir, "below"));
  mkdirSync(join(east.dataDir, "db"));
  await expect.poll(() => east.exitCode, longWait).toBe(1);
  await expect.poll(() => east.log(), longWait).toContain("DATA_DIR_REPLACED");
});

test("BK-6 a crashed server goes to another place and user, and lacks a license there", async () => {
  const west = server("west");
  await west.end("SIGKILL");
  const yaml = readFileSync(west.configFile, "utf8");
  writeFileSync(west.configFile, yaml.replace("data_dir: data", "data_dir: data\n  tls: {ca_file: ../ca.pem}"));
  // Its license is bound to its own CA.
  writeFileSync(pathOf("ca.pem"), readFileSync(join(server("east").dataDir, "tls/ca")));
  await done("create three", west.configFile);
  const config = join(tempFolder(), "server.yaml");
  const dataDir = join(tempFolder(), "srv/vigo");
  writeFileSync(config, `server: {data_dir: ${dataDir}}\n`);
  const self = process.getuid?.();
  const owner = self === 0 ? 54_321 : self;
  const restored = await done(`restore three --replace --yes --owner ${owner}`, config);
  expect(restored).toMatchObject({ dataDir, needsLicense: true, policies: 2 });
  expect(readConfig(config)).toMatchObject({ name: "west", dataDir, tls: { caFile: join(dataDir, "tls/ca") } });
  expect(inspectSecrets(dataDir, owner)).toEqual([]);
  expect(["", "db/vigo.db"].map((path) => statSync(join(dataDir, path)).uid)).toEqual([owner, owner]);
});
