/**
 * Measures what a standby costs its primary: a commit with the replication log against one without, and, with two real
 * servers, the check-ins during a seed against those before it. The two sides of a comparison take turns.
 */
import { randomBytes } from "node:crypto";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { medianOf, repeated, type Report } from "../../sim/bench/figure.ts";
import { prepareServers, restart, scratchFolder } from "../../sim/real/bench/setup.ts";
import { monotonicUs, wallMs } from "../../src/adapters/os/clock.ts";
import { CopyingStore } from "../../src/core/driver/copying-store.ts";
import { required } from "../../src/core/kernel/assert.ts";
import { noPeers } from "../../src/core/protocol/pair.ts";
import { foundTrial } from "../../src/programs/trial/trial.ts";
import { MemoryAgent } from "../support/memory-agent.ts";
import { setPeers, statusOf, until } from "../support/pair.ts";
import { openDatabaseAt } from "../support/store-disks.ts";
import { tokenOf } from "../support/trial-agent.ts";
import { checkInsPerSecond, commitUs, reportPairs, runOfEach, type Pair, type Took } from "./in-turn.ts";

const folder = scratchFolder();

export async function bench(report: Report, { rounds }: { rounds: number }): Promise<void> {
  for (const underWay of [1, 16]) await benchCommits(report, rounds, underWay);
  await benchSeed(report, rounds);
}

async function benchCommits(report: Report, rounds: number, underWay: number): Promise<void> {
  const plain = await openDatabaseAt(join(folder, `plain-${underWay}.db`));
  const logged = await openDatabaseAt(join(folder, `logged-${underWay}.db`));
  const ports = { store: logged.store, clock: { now: monotonicUs, wallMs }, randomBytes };
  const acknowledge = (): void => copying.release(copying.head?.number ?? 0, false);
  const copying = new CopyingStore(ports, logged.saved, { ...noPeers, standby: "two" }, acknowledge);
  const pairs: Pair<Took>[] = [];
  for (let round = 0; round < 3 * rounds; round++)
    pairs.push({ without: await commitUs(plain.store, underWay), within: await commitUs(copying, underWay) });
  await Promise.all([plain.close(), logged.close()]);
  for (const clock of ["wall", "processor"] as const) {
    const figures = pairs.map(({ without, within }) => ({ without: without[clock], within: within[clock] }));
    reportPairs(report, `log_${underWay}_at_once_${clock}`, figures, "us");
  }
}

async function benchSeed(report: Report, rounds: number): Promise<void> {
  const servers = await prepareServers({ names: ["one", "two"], interval: "5s" });
  const [primary] = servers;
  const state = async (): Promise<string | undefined> => (await statusOf(primary)).pair?.sending?.state;
  const whole = (): Promise<void> => until("the copy is whole", async () => (await state()) === "following");
  setPeers(required(servers[1], "there is no standby"), "standby_of: [one]");
  await Promise.all(servers.map(restart));
  await foundTrial(servers);
  await primary.end();
  const { store, close } = await openDatabaseAt(join(primary.dataDir, "db", "vigo.db"));
  for (let runs = 0; runs < 40; runs++) store.commit(runOfEach(), () => undefined);
  await close();
  setPeers(primary, "standby: two");
  await restart(primary);
  await whole();
  const token = await tokenOf(primary, "*", 8);
  const agents = repeated(8, (at) => new MemoryAgent(`db${at}.one.example.com`, token));
  for (const agent of agents) agent.start();
  await until("all are served", () => agents.every(({ served }) => served.length > 0));
  await checkInsPerSecond(agents);
  const pairs: Pair<number>[] = [];
  const seedsMs: number[] = [];
  for (let round = 0; round < rounds; round++) {
    const without = await checkInsPerSecond(agents);
    const beganMs = performance.now();
    await primary.ask("peer-reseed", {});
    await sleep(1_000);
    pairs.push({ without, within: await checkInsPerSecond(agents) });
    if ((await state()) !== "seeding") throw new Error("the seed ended before the measurement");
    await whole();
    seedsMs.push(performance.now() - beganMs);
  }
  report("seed_20k_runs_s", medianOf(seedsMs) / 1_000, "s");
  reportPairs(report, "seed_checkins", pairs, "1/s");
}
