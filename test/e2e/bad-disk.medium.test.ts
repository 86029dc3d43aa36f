/** Disks that are full, read-only or open to others, under real servers. Needs the right to mount a small disk. */
import { afterEach, expect, test } from "vitest";
import {
  chmodSync,
  cpSync,
  existsSync,
  lstatSync,
  readdirSync,
  renameSync,
  rmSync,
  readFileSync,
  statSync,
  statfsSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import {
  eventually,
  expectAnswer,
  foundTrial,
  seeEachOther,
  type TrialServer,
} from "../../src/programs/trial/trial.ts";
import { openDatabaseAt } from "../support/store-disks.ts";
import { waitTimeoutMs } from "../support/timeouts.ts";
import { cli, expectRefusalLine, expectRefused } from "../support/run-program.ts";
import { refusedOpening } from "../support/refused-opening.ts";
import { refusedStart } from "../support/refused-start.ts";
import { canMount, smallDisk } from "../support/temp-folder.ts";
import { TrialFleet } from "../support/trial-fleet.ts";

let fleet: TrialFleet | null = null;
afterEach(async () => {
  await fleet?.end();
  fleet = null;
});

/** Puts the data directory of a server that does not run onto a small disk of its own. */
function moveToDisk(server: TrialServer, size: string): ReturnType<typeof smallDisk> {
  const disk = smallDisk(size);
  const data = join(disk.path, "data");
  cpSync(server.dataDir, data, { recursive: true });
  for (const path of [data, ...readdirSync(data, { recursive: true }).map((name) => join(data, String(name)))]) {
    chmodSync(path, lstatSync(path.replace(data, server.dataDir)).mode);
  }
  renameSync(server.dataDir, `${server.dataDir}.before`);
  symlinkSync(data, server.dataDir);
  const text = readFileSync(server.configFile, "utf8");
  writeFileSync(server.configFile, text.replace("data_dir: data", `data_dir: ${data}`));
  return disk;
}

/** Takes the room that is free now, and so leaves alone the reserve that a running server then gives up. */
function fill(disk: { readonly path: string }): void {
  const { bavail, bsize } = statfsSync(disk.path);
  try {
    writeFileSync(join(disk.path, "filler"), new Uint8Array(bavail * bsize), { flag: "a" });
  } catch (caught) {
    if (!String(caught).includes("ENOSPC")) throw caught;
  }
}

/** Asks for invites until one is refused; how many were given out. */
async function inviteUntilRefused(server: TrialServer): Promise<{ readonly given: number; readonly code: string }> {
  for (let given = 0; given < 2_000; given++) {
    const answer = await server.ask("invite", {});
    if (answer.answer === "refused") return { given, code: answer.refusal.code };
  }
  throw new Error("the disk took two thousand invites");
}

async function inviteCount(server: TrialServer): Promise<number> {
  return expectAnswer(await server.ask("invite-list", {}), "invites").invites.length;
}

test.skipIf(!canMount)("SV-13 T52 a disk that fills up under a running server", async () => {
  fleet = await TrialFleet.prepare({ names: ["east", "west", "north"] });
  const east = fleet.server("east");
  const west = fleet.server("west");
  const north = fleet.server("north");
  const disk = moveToDisk(east, "6m");
  await fleet.start();
  expectAnswer(await east.ask("init", {}), "founded");
  const first = expectAnswer(await east.ask("invite", {}), "invited");
  expectAnswer(await west.ask("join", { code: first.code ?? "" }), "joined");
  const { key } = expectAnswer(await north.ask("identity", {}), "identity");
  const bound = { key: key ?? "", name: "north", patterns: ["*.north.example.com"] };
  const { code } = expectAnswer(await east.ask("invite", { bound }), "invited");
  const before = await inviteCount(east);
  expect(existsSync(join(east.dataDir, ".reserve"))).toBe(true);

  fill(disk);
  const refused = await inviteUntilRefused(east);
  expect(refused.code).toBe("STORAGE_READONLY");
  expectRefused(await cli(east, ["spanner", "bolt", "invite"]), "STORAGE_READONLY", 1);
  // The token is refused before anything is acknowledged, and the joiner is nowhere.
  const joining = await cli(north, ["spanner", "bolt", "join", "--code", code ?? "", "--from", east.url]);
  expectRefused(joining, "STORAGE_READONLY", 1);
  await servesOn(east, west);
  const doctor = await cli(east, ["doctor", "--filter", "check=disk"]);
  expect(doctor.code).toBe(1);
  expect(doctor.err.includes("CHECKS_FAILED")).toBe(true);
  expect(doctor.out).toMatch(/^disk +failed +is full: .*df -h .*The server then resumes automatically$/mu);
  expect(existsSync(join(disk.path, "data", ".reserve"))).toBe(false);
  expect(await east.end()).toBe(0);

  // What the reserve gave back is enough to start on, though not for long.
  await fleet.start("east");
  expect(await inviteCount(east)).toBe(before + refused.given);
  expect(await east.end()).toBe(0);
  rmSync(join(disk.path, "filler"));
  await fleet.start("east");
  expect(existsSync(join(east.dataDir, ".reserve"))).toBe(true);
  const { status } = expectAnswer(await east.ask("status", {}), "status");
  expect({ bolts: status.bolts.length, storeFailed: status.storeFailed }).toEqual({ bolts: 2, storeFailed: null });
  expectAnswer(await east.ask("invite", {}), "invited");
  expectAnswer(await north.ask("join", { code: code ?? "", from: [east.url] }), "joined");
});

test.skipIf(!canMount)("SV-33 T52 T53 disks that take writes again: the servers go on, and lost nothing", async () => {
  fleet = await TrialFleet.prepare({ names: ["east", "west"] });
  const east = fleet.server("east");
  const west = fleet.server("west");
  const disk = moveToDisk(east, "6m");
  await fleet.start();
  await foundTrial(fleet.servers);
  const before = await inviteCount(east);
  const processes = [east.pid, west.pid];

  fill(disk);
  limitFiles(west, "1");
  const given = [await inviteUntilRefused(east), await inviteUntilRefused(west)];
  for (const { code } of given) expect(code).toMatch(/^STORAGE_/u);
  expect(await west.client().get("/readyz")).toContain("the disk failed: fsync; once it takes writes again");
  rmSync(join(disk.path, "filler"));
  limitFiles(west, "unlimited");
  await fleet.ready();

  expect([east.pid, west.pid]).toEqual(processes);
  for (const server of [east, west]) {
    await expect.poll(() => server.log()).toContain("restarting with the state on it");
    const { name } = server;
    const log = server.log();
    // Once: none began anew on a disk that was still bad.
    expect([name, log.split("restarting with the state on it").length - 1]).toEqual([name, 1]);
    expect({ name, log }).toEqual({
      name,
      log: expect.stringMatching(/"why":"[^"]+","msg":"the disk takes no more writes"/u) as unknown,
    });
  }
  await eventually(
    () => seeEachOther([east, west]),
    waitTimeoutMs,
    () => "they do not see each other",
  );
  expectAnswer(await west.ask("invite", {}), "invited");
  const held = given.reduce((sum, one) => sum + one.given, before + 1);
  await eventually(
    async () => (await inviteCount(east)) === held,
    waitTimeoutMs,
    () => "invites that were given out are gone",
  );
  expect(await Promise.all([east.end(), west.end()])).toEqual([0, 0]);
});

test("SV-33 a server that begins anew stays in its folder, though server.yaml names another by now", async () => {
  fleet = await TrialFleet.prepare({ names: ["east"], multicast: "off" });
  const east = fleet.server("east");
  await fleet.start();
  expectAnswer(await east.ask("init", {}), "founded");
  const text = readFileSync(east.configFile, "utf8");
  writeFileSync(east.configFile, text.replace("data_dir: data", "data_dir: larger"));
  process.kill(east.pid ?? 0, "SIGHUP");
  const says = (what: string): Promise<void> =>
    eventually(
      () => Promise.resolve(east.log().includes(what)),
      waitTimeoutMs,
      () => east.log(),
    );
  await says('"msg":"reloaded"');
  limitFiles(east, "1");
  expect((await inviteUntilRefused(east)).code).toMatch(/^STORAGE_/u);
  limitFiles(east, "unlimited");
  await says("restarting with the state on it");
  await fleet.ready();
  expect(existsSync(join(east.dataDir, "..", "larger"))).toBe(false);
  expect(expectAnswer(await east.ask("status", {}), "status").status.phase).toBe("member");
});

/** The largest file that a running server may write; beyond it the system refuses, as a broken device does. */
function limitFiles(server: TrialServer, bytes: string): void {
  execFileSync("prlimit", ["--pid", String(server.pid), `--fsize=${bytes}:unlimited`]);
}

/** Reads, beacons and health go on without a disk, and say what is wrong. */
async function servesOn(east: TrialServer, west: TrialServer): Promise<void> {
  expect(await east.client().get("/healthz")).toContain("true");
  expect(await east.client().get("/readyz")).toContain(
    "the disk failed: full; once it takes writes again, the server goes on",
  );
  expect(await east.client().get("/metrics")).toMatch(/^vigo_store_failures_total [1-9]/mu);
  const isHeard = async (): Promise<boolean> => {
    const { status } = expectAnswer(await west.ask("status", {}), "status");
    const seen = status.bolts.find(({ name }) => name === "east");
    return seen !== undefined && !seen.marks.includes("stale") && (seen.ageMs ?? Infinity) < 1_000;
  };
  await eventually(isHeard, waitTimeoutMs, () => "east is not heard any more");
}

test.skipIf(!canMount)("SV-13 T52 nothing starts on a full disk or a read-only one, or changes it", async () => {
  fleet = await TrialFleet.prepare({ names: ["east"] });
  const east = fleet.server("east");
  const disk = moveToDisk(east, "4m");
  fill(disk);
  const full = await refusedStart(east);
  expectRefusalLine(full.log, "STORAGE_READONLY");
  expect(full.code).toBe(1);
  expect(full.err.includes("disk is full")).toBe(true);
  rmSync(join(disk.path, "filler"));
  const files = readdirSync(disk.path, { recursive: true }).sort();
  disk.remount("ro");
  const readOnly = await refusedStart(east);
  expectRefusalLine(readOnly.log, "STORAGE_READONLY");
  expect(readOnly.code).toBe(1);
  expect(readOnly.err.includes("findmnt")).toBe(true);
  expect(readdirSync(disk.path, { recursive: true }).sort()).toEqual(files);
  disk.remount("rw");
  rmSync(east.logFile);
  await fleet.start();
  expectAnswer(await east.ask("init", {}), "founded");
});

const secrets = ["secrets/.master.key", "secrets/admin.token", "bolt/identity.wrapped", "tls/key", "tls/ca_key"];
const folders = ["secrets", "bolt"];

test("SY-5 T50 each secret that others could read is refused by its name, and what is advised mends it", async () => {
  fleet = await TrialFleet.prepare({ names: ["east"], multicast: "off" });
  await fleet.start();
  const east = fleet.server("east");
  const { key } = expectAnswer(await east.ask("identity", {}), "identity");
  await east.end();
  for (const name of [...secrets, ...folders]) {
    const path = join(east.dataDir, name);
    const mode = statSync(path).mode & 0o777;
    expect({ name, mode }).toEqual({ name, mode: folders.includes(name) ? 0o700 : 0o600 });
    chmodSync(path, mode | 0o040);
    const { code, next = "" } = await refusedOpening(east);
    expect({ code, next }).toEqual({ code: "SECRET_MODE", next: expect.stringMatching(/^chmod /u) as unknown });
    expect([name, next.includes(path)]).toEqual([name, true]);
    expect(statSync(path).mode & 0o777).toBe(mode | 0o040);
    execFileSync("sh", ["-c", next]);
    expect(statSync(path).mode & 0o777).toBe(mode);
  }
  // All at once: one refusal, one line that mends everything. And a link is never followed.
  for (const name of secrets) chmodSync(join(east.dataDir, name), 0o666);
  const all = await refusedStart(east);
  expectRefusalLine(all.log, "SECRET_MODE");
  expect(all.code).toBe(1);
  execFileSync("sh", ["-c", /Next: (chmod .*)\n$/u.exec(all.err)?.[1] ?? ""]);
  const token = join(east.dataDir, "secrets", "admin.token");
  renameSync(token, `${east.dataDir}/token`);
  symlinkSync(`${east.dataDir}/token`, token);
  expectRefusalLine((await refusedStart(east)).log, "SECRET_MODE");
  renameSync(`${east.dataDir}/token`, token);
  rmSync(east.logFile);
  await fleet.start();
  expect(expectAnswer(await east.ask("identity", {}), "identity").key).toBe(key);
});

test("T51 spoilt files: an identity from its copy, and what has no copy is refused and left alone", async () => {
  fleet = await TrialFleet.prepare({ names: ["east"], multicast: "off" });
  await fleet.start();
  const east = fleet.server("east");
  const { key } = expectAnswer(await east.ask("identity", {}), "identity");
  await east.end();
  writeFileSync(join(east.dataDir, "bolt", "identity.wrapped"), "garbage");
  await fleet.start();
  expect(expectAnswer(await east.ask("identity", {}), "identity").key).toBe(key);
  await east.end();
  const spoilt = {
    "db/vigo.db": "DATABASE_DAMAGED",
    "secrets/.master.key": "MASTER_KEY_CORRUPT",
    "secrets/admin.token": "ADMIN_TOKEN_CORRUPT",
  };
  for (const [name, code] of Object.entries(spoilt)) {
    const path = join(east.dataDir, name);
    const good = readFileSync(path);
    writeFileSync(path, "garbage");
    expectRefusalLine((await refusedStart(east)).log, code);
    expect(readFileSync(path, "utf8")).toBe("garbage");
    writeFileSync(path, good);
  }
  const { store, close } = await openDatabaseAt(join(east.dataDir, "db", "vigo.db"));
  await new Promise((done) => store.commit([{ type: "setting", name: "authors", value: "{}" }], done));
  await close();
  const { log } = await refusedStart(east);
  expectRefusalLine(log, "DATABASE_DAMAGED");
  expect(log).toContain('"authors"');
  rmSync(join(east.dataDir, "secrets", ".master.key"));
  expectRefusalLine((await refusedStart(east)).log, "MASTER_KEY_MISSING");
});
