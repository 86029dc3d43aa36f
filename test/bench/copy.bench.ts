/**
 * Prints what a standby costs its primary: a commit with the replication log against one without (at most 1.4 times),
 * and check-ins during a seed against those before it (less than 20 % fewer), with two real servers. Both sides of a
 * comparison take turns. Run: node .ci/ready.mjs && npx tsx test/bench/copy.bench.ts [rounds] [folder]
 */
import { randomBytes } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { monotonicUs, wallMs } from "../../src/adapters/os/clock.ts";
import { CopyingStore } from "../../src/core/driver/copying-store.ts";
import type { StorePort } from "../../src/core/driver/ports.ts";
import type { Write } from "../../src/core/protocol/durable.ts";
import { noPeers } from "../../src/core/protocol/pair.ts";
import { foundTrial } from "../../src/programs/trial/trial.ts";
import { runOf, runWrite } from "../support/durable-writes.ts";
import { MemoryAgent } from "../support/memory-agent.ts";
import { setPeers, statusOf, until } from "../support/pair.ts";
import { openDatabaseAt } from "../support/store-disks.ts";
import { tokenOf } from "../support/trial-agent.ts";
import { TrialFleet } from "../support/trial-fleet.ts";

type Took = Readonly<Record<"wall" | "processor", number>>;

const rounds = Number(process.argv[2] ?? 7);
const folder = mkdtempSync(join(process.argv[3] ?? tmpdir(), "vigo-bench-"));
const envoys = Array.from({ length: 500 }, (_, at) => runWrite(`web${at}`, runOf(1), wallMs()));
let lastRun = 0;

try {
  for (const underWay of [1, 16]) await benchCommits(underWay);
  await benchSeed();
} finally {
  rmSync(folder, { recursive: true, force: true });
}

function runOfEach(): Write[] {
  const run = runOf(++lastRun);
  return envoys.map((write) => ({ ...write, run, health: { ...write.health, lastNumber: lastRun } }));
}

async function benchCommits(underWay: number): Promise<void> {
  const plain = await openDatabaseAt(join(folder, `plain-${underWay}.db`));
  const logged = await openDatabaseAt(join(folder, `logged-${underWay}.db`));
  const ports = { store: logged.store, clock: { now: monotonicUs, wallMs }, randomBytes };
  const acknowledge = (): void => copying.release(copying.head?.number ?? 0, false);
  const copying = new CopyingStore(ports, logged.saved, { ...noPeers, standby: "two" }, acknowledge);
  const pairs: [Took, Took][] = [];
  for (let round = 0; round < 3 * rounds; round++)
    pairs.push([await commitUs(plain.store, underWay), await commitUs(copying, underWay)]);
  await Promise.all([plain.close(), logged.close()]);
  for (const clock of ["wall", "processor"] as const) {
    const figures = pairs.map(([without, within]) => [without[clock], within[clock]] as const);
    print(`${clock} µs for the commit of a run, ${underWay} at once, without and with the log`, figures);
  }
}

async function commitUs(store: Pick<StorePort, "commit">, underWay: number): Promise<Took> {
  const writes = runOfEach();
  const beganUs = monotonicUs();
  const used = process.cpuUsage();
  const commitAll = async (): Promise<void> => {
    while (writes.length > 0) await new Promise((done) => store.commit(writes.splice(-1), done));
  };
  await Promise.all(Array.from({ length: underWay }, commitAll));
  const { user, system } = process.cpuUsage(used);
  return { wall: (monotonicUs() - beganUs) / envoys.length, processor: (user + system) / envoys.length };
}

async function benchSeed(): Promise<void> {
  const fleet = await TrialFleet.prepare({
    names: ["one", "two"],
    folder,
    multicast: "off",
    interval: "5s",
    checkin: "1h",
  });
  const primary = fleet.server("one");
  const agents = [] as MemoryAgent[];
  const state = async (): Promise<string | undefined> => (await statusOf(primary)).pair?.sending?.state;
  const whole = (): Promise<void> => until("the copy is whole", async () => (await state()) === "following");
  try {
    setPeers(fleet.server("two"), "standby_of: [one]");
    await fleet.start();
    await foundTrial(fleet.servers);
    await primary.end();
    const { store, close } = await openDatabaseAt(join(primary.dataDir, "db", "vigo.db"));
    for (let runs = 0; runs < 40; runs++) store.commit(runOfEach(), () => undefined);
    await close();
    setPeers(primary, "standby: two");
    await fleet.start("one");
    await whole();
    const token = await tokenOf(primary, "*", 8);
    agents.push(...Array.from({ length: 8 }, (_, at) => new MemoryAgent(`db${at}.one.example.com`, token)));
    for (const agent of agents) agent.start();
    await until("all are served", () => agents.every(({ served }) => served.length > 0));
    await checkInsPerSecond(agents);
    const pairs: [number, number][] = [];
    for (let round = 0; round < rounds; round++) {
      const before = await checkInsPerSecond(agents);
      const beganMs = performance.now();
      await primary.ask("peer-reseed", {});
      await sleep(1_000);
      pairs.push([before, await checkInsPerSecond(agents)]);
      if ((await state()) !== "seeding") throw new Error("the seed ended before the measurement");
      await whole();
      console.log(`a seed of 20,000 runs: ${((performance.now() - beganMs) / 1_000).toFixed(1)} s`);
    }
    print("check-ins a second, before a seed and during it", pairs);
  } finally {
    for (const agent of agents) agent.stop();
    await fleet.end();
  }
}

async function checkInsPerSecond(agents: readonly MemoryAgent[]): Promise<number> {
  const untilMs = performance.now() + 2_000;
  let count = 0;
  const keepAsking = async (agent: MemoryAgent): Promise<void> => {
    while (performance.now() < untilMs) if ((await agent.repeat()).ok) count++;
  };
  await Promise.all(agents.map(keepAsking));
  return count / 2;
}

function print(what: string, pairs: readonly (readonly [number, number])[]): void {
  const median = (of: (pair: readonly [number, number]) => number): number =>
    pairs.map(of).sort((a, b) => a - b)[pairs.length >> 1] ?? 0;
  const without = median(([a]) => a);
  const within = median(([, b]) => b);
  const ratio = median(([a, b]) => b / a);
  console.log(`${what}: ${without.toFixed(0)}, ${within.toFixed(0)}; ${ratio.toFixed(2)} times`);
}
