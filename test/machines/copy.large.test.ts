/** The copy between real servers that are killed at random moments. VIGO_PAIR_ROUNDS repeats each test. */
import { execFileSync } from "node:child_process";
import { createPrivateKey, randomInt } from "node:crypto";
import {
  appendFileSync,
  cpSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statfsSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, test } from "vitest";
import { DatabaseSync } from "node:sqlite";
import { expectAnswer, type TrialServer } from "../../src/programs/trial/trial.ts";
import { createEd25519 } from "../../src/adapters/crypto/ed25519.ts";
import { identityPath, openIdentity } from "../../src/adapters/crypto/identity.ts";
import { openMasterKey } from "../../src/adapters/os/secrets.ts";
import { MemoryAgent } from "../support/memory-agent.ts";
import { tokenOf } from "../support/trial-agent.ts";
import { order, Pair, rounds, setPeers, statusOf, until } from "../support/pair.ts";
import { cli, programs } from "../support/run-program.ts";
import { canMount, mountSmall, tempFolder } from "../support/temp-folder.ts";

const copiesOf = ({ dataDir }: TrialServer): string[] => readdirSync(join(dataDir, "copies"));
const notedRuns = ({ agents }: Pair): number => agents.reduce((sum, { noted }) => sum + noted.length, 0);

function moreRuns(pair: Pair): Promise<void> {
  const before = notedRuns(pair);
  return until("a run is noted", () => notedRuns(pair) > before);
}

function problemAt(server: TrialServer, code: string): Promise<void> {
  return until(code, async () => (await statusOf(server)).pair?.sending?.problem?.code === code);
}

function writesWait(server: TrialServer): Promise<void> {
  return until("a write waits", async () => ((await statusOf(server)).pair?.sending?.waitingWrites ?? 0) > 0);
}

async function expectEqualCopy(pair: Pair, server: TrialServer = pair.primary): Promise<void> {
  await pair.copied(server);
  const { tables, next } = expectAnswer(await server.ask("peer-check", {}), "peer-checked");
  expect(tables.filter(({ isEqual }) => !isEqual)).toEqual([]);
  if (next !== null) await order(server, "peer check");
}

function changeStacks({ dataDir }: TrialServer, bytes = 1): void {
  appendFileSync(join(dataDir, "stacks", "envoys.vgo"), `# ${"x".repeat(bytes)}\n`);
}

test(
  "SB-6 without its standby a primary refuses a publish and serves, until that is back or sync is none",
  rounds,
  async () => {
    const pair = await Pair.start({ sync: "one", agents: 3 });
    const { primary, standby, agents } = pair;
    const relax = async (): Promise<void> => {
      setPeers(primary, "standby: two, sync: none");
      primary.signal("SIGHUP");
      await until("the log tells of it", () => primary.log().includes("sync is none from now on"));
    };
    for (const mend of [() => pair.fleet.start("two"), relax]) {
      await pair.kill(standby);
      const logged = primary.log().length;
      await until("writes are turned away", () => primary.log().includes("STANDBY_AWAITED", logged));
      changeStacks(primary);
      expect((await cli(primary, ["config", "publish", "--yes"])).err).toContain("STANDBY_AWAITED");
      await until("all are told to wait", () => agents.every(({ refusals }) => refusals.includes("STANDBY_AWAITED")));
      await pair.servedBy(primary);
      await mend();
      await until("writes go on", () => primary.log().includes("writes go on", logged));
      // With sync: none it is published, but the standby is still away and cannot confirm it.
      expect((await cli(primary, ["config", "publish", "--yes"])).code).toBe(mend === relax ? 3 : 0);
      await moreRuns(pair);
    }
    expect(agents.map(({ asked }) => asked.size)).toEqual([1, 1, 1]);
  },
);

test("SB-7 two that stand by for each other are killed in one moment, and both serve within 15 s", rounds, async () => {
  const pair = await Pair.start({ sync: "one", mutual: true, agents: 3 });
  await sleep(randomInt(1_500));
  await pair.fleet.end();
  await pair.fleet.start();
  // From the moment when both listen: how long Node takes to start depends on the machine's other work.
  const last = (text: string): number => Math.max(...pair.fleet.servers.map((server) => loggedMs(server, text)));
  await pair.servedBy(pair.primary);
  expect(last('"ready"') - last("STANDBY_AWAITED")).toBeLessThan(15_000);
  for (const server of pair.fleet.servers) await expectEqualCopy(pair, server);
  expect(await pair.missingRuns(pair.primary)).toEqual([]);
});

function loggedMs(server: TrialServer, text: string): number {
  const line = server
    .log()
    .split("\n")
    .findLast((one) => one.includes(text));
  return line === undefined ? 0 : new Date((JSON.parse(line) as { time: string }).time).getTime();
}

test(
  "SB-7 a primary that died before an acknowledgement says what it waits for, and shows nobody the write",
  rounds,
  async () => {
    const pair = await Pair.start({ sync: "one", agents: 3 });
    const { primary, standby, agents } = pair;
    await pair.kill(standby);
    await writesWait(primary);
    await pair.kill(primary, 3_000);
    const told = (): number[] => agents.flatMap(({ noted, served }) => [noted.length, served.length]);
    primary.start();
    const readiness = (): Promise<string> => primary.client().get("/readyz").catch(String);
    await until("/readyz names the standby", async () => (await readiness()).includes("waits for its standby two"));
    const before = told();
    for (const { refusals } of agents) refusals.length = 0;
    await until("all have asked", () => agents.every(({ refusals }) => refusals.includes("STANDBY_AWAITED")));
    expect(await primary.ask("runs", {})).toMatchObject({ refusal: { code: "STANDBY_AWAITED" } });
    expect(await primary.client().get("/metrics")).toContain("vigo_");
    expect(told()).toEqual(before);
    await pair.fleet.start("two");
    await moreRuns(pair);
    await expectEqualCopy(pair);
  },
);

/** Takes an image of the primary's db/, and lets it write on. Returns how to put the image back. */
async function outliveImage(pair: Pair): Promise<() => void> {
  const db = join(pair.primary.dataDir, "db");
  const image = tempFolder();
  await pair.kill(pair.primary);
  cpSync(db, image, { recursive: true });
  await pair.fleet.start("one");
  await pair.enroll(1);
  await moreRuns(pair);
  await pair.copied();
  return () => {
    pair.loseDatabase(pair.primary);
    mkdirSync(db, { mode: 0o700 });
    cpSync(image, db, { recursive: true });
  };
}

test("SB-7 SB-24 a primary whose db/ is old, or gone, has everything again before it serves", rounds, async () => {
  const pair = await Pair.start({ sync: "one", agents: 2 });
  for (const harm of [await outliveImage(pair), () => pair.loseDatabase(pair.primary)]) {
    await pair.kill(pair.primary);
    harm();
    await pair.fleet.start("one");
    expect(await pair.missingRuns(pair.primary)).toEqual([]);
    await pair.servedBy(pair.primary);
    await expectEqualCopy(pair);
  }
  // While its standby is away this primary writes nothing, so it could mint no invite (AD-29).
  await pair.kill(pair.standby);
  pair.loseDatabase(pair.standby);
  pair.standby.start();
  await until("the standby knows its loss", () => pair.standby.log().includes("vigocli peer join --again"));
  await order(pair.standby, "peer join --again");
  await expectEqualCopy(pair);
});

test("SB-10 an old db/ that wrote on alone leaves the copy as it is, until peer reseed", rounds, async () => {
  const pair = await Pair.start({ agents: 2 });
  const { primary, standby } = pair;
  const putBack = await outliveImage(pair);
  await Promise.all([pair.kill(primary), pair.kill(standby)]);
  putBack();
  await pair.fleet.start("one");
  await pair.fleet.start("two");
  await problemAt(primary, "COPY_DIVERGED");
  const { out, err } = await cli(primary, ["peer", "status"]);
  expect(out + err).toContain("vigocli peer reseed");
  expect(copiesOf(standby).join()).not.toMatch(/seed|previous/u);
  await order(primary, "peer reseed --yes");
  await pair.copied();
  expect(await order(primary, "peer check")).toContain("equals the database");
  const previous = copiesOf(standby).find((name) => name.endsWith(".previous")) ?? "";
  expect(readFileSync(join(standby.dataDir, "copies", previous)).includes("web2.one.example.com")).toBe(true);
});

test("SB-9 the standby, then the primary, dies in a seed: the old copy is whole, and is promoted", rounds, async () => {
  const pair = await Pair.start({ sync: "one", agents: 3 });
  const { primary, standby } = pair;
  const isSeeding = (): boolean => copiesOf(standby).some((name) => name.endsWith(".seed"));
  const dieInSeed = async (victim: TrialServer): Promise<void> => {
    // A seed that is over before the moment has come is ordered again.
    for (let withinMs = 128; victim.exitCode === null; withinMs = Math.ceil(withinMs / 2)) {
      await pair.copied();
      const reseed = { isAnswered: false };
      const answered = (): void => void (reseed.isAnswered = true);
      void primary.ask("peer-reseed", {}).then(answered, answered);
      while (!isSeeding() && !reseed.isAnswered) await sleep(2);
      await sleep(randomInt(withinMs));
      if (isSeeding()) await victim.end("SIGKILL");
    }
  };
  await moreRuns(pair);
  await dieInSeed(standby);
  primary.signal("SIGSTOP");
  await pair.fleet.start("two");
  await until("the old copy has every run", async () => (await pair.missingRuns(standby)).length === 0);
  primary.signal("SIGCONT");
  await dieInSeed(primary);
  pair.loseDatabase(primary);
  await pair.promote();
  expect(await pair.missingRuns(standby)).toEqual([]);
});

test.skipIf(!canMount)(
  "SB-8 SB-11 a standby short of room pauses the copy, serves its own, and is seeded later",
  rounds,
  async () => {
    const pair = await Pair.prepare({ mode: "spanner", journal: "64KiB", agents: 1 });
    const { primary, standby } = pair;
    const files = tempFolder();
    execFileSync("cp", ["-a", `${standby.dataDir}/.`, files]);
    // Its reserve is a twentieth, and a copy leaves twice that free: 6.4 MiB here, 128 MiB on a large disk.
    mountSmall(standby.dataDir, "64m");
    execFileSync("cp", ["-a", `${files}/.`, standby.dataDir]);
    await pair.form();
    const own = new MemoryAgent("web.two.example.com", await tokenOf(standby, "*", 1));
    pair.agents.push(own);
    const filler = join(standby.dataDir, "filler");
    const { bavail, bsize } = statfsSync(standby.dataDir);
    writeFileSync(filler, new Uint8Array(bavail * bsize - 6_000_000));
    own.start();
    await problemAt(primary, "COPY_PAUSED");
    changeStacks(primary, 70_000);
    await order(primary, "config publish --yes");
    await until("the standby notes runs of its own", () => own.noted.length > 1);
    await pair.kill(primary);
    const snapshot = tempFolder();
    cpSync(join(primary.dataDir, "db"), snapshot, { recursive: true });
    const database = new DatabaseSync(join(snapshot, "vigo.db"));
    const isBounded = database.prepare("SELECT sum(length(payload)) <= 65536 AS holds FROM replication_log").all();
    database.close();
    expect(isBounded).toMatchObject([{ holds: 1 }]);
    rmSync(filler);
    const logged = primary.log().length;
    await pair.fleet.start("one");
    await expectEqualCopy(pair);
    await expect.poll(() => primary.log().slice(logged)).toContain("being seeded");
  },
);

test("SB-2 no key of one server is in a frame, or in any file of the other", rounds, async () => {
  const pair = await Pair.start({ sync: "one", mutual: true, agents: 2 });
  const { servers } = pair.fleet;
  await Promise.all(servers.map((server) => pair.kill(server)));
  for (const server of servers) {
    rmSync(join(server.dataDir, "copies"), { recursive: true });
    server.start([programs.vigosrv], join(import.meta.dirname, "../support/tapped-server.mjs"));
  }
  await pair.fleet.ready();
  await moreRuns(pair);
  const sentBy = ({ folder }: TrialServer): Buffer => readFileSync(join(folder, "sent"));
  for (const server of servers) await expect.poll(() => sentBy(server).includes("journal-head")).toBe(true);
  await pair.fleet.end();
  for (const server of servers) {
    const sent = sentBy(server);
    const { folder } = server === pair.primary ? pair.standby : pair.primary;
    const files = readdirSync(folder, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile() && entry.name !== ".reserve")
      .map(({ parentPath, name }) => readFileSync(join(parentPath, name)));
    expect(keysOf(server).filter((key) => [sent, ...files].some((bytes) => bytes.includes(key)))).toHaveLength(0);
  }
});

/** As they are stored and as they are used, each also in hex and base64. */
function keysOf({ dataDir }: TrialServer): (Buffer | string)[] {
  const master = openMasterKey(dataDir).bytes;
  const inFolder = (name: string): Buffer[] =>
    readdirSync(join(dataDir, name)).map((file) => readFileSync(join(dataDir, name, file)));
  const pems = inFolder("tls").filter((bytes) => bytes.includes("PRIVATE KEY"));
  expect(pems).not.toEqual([]);
  const scalars = pems.map((pem) => Buffer.from(createPrivateKey(pem).export({ format: "jwk" }).d ?? "", "base64url"));
  const stored = [readFileSync(identityPath(dataDir)), ...inFolder("secrets"), ...pems].map((bytes) =>
    bytes.subarray(0, -1),
  );
  const keys = [master, openIdentity(dataDir, master, createEd25519()).key.seed, ...scalars, ...stored];
  return keys.map((key) => Buffer.from(key)).flatMap((key) => [key, key.toString("hex"), key.toString("base64")]);
}
