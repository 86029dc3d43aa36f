/**
 * Measures what distrust of the disk costs: a commit that is counted against one that is not, commits during a regular reading, and the check-ins and
 * commits of a real server while it reads its database at full speed against those before.
 */
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { medianOf, type Report } from "../../sim/bench/figure.ts";
import { prepareServers, restart, scratchFolder } from "../../sim/real/bench/setup.ts";
import { expectAnswer, foundTrial, type TrialServer } from "../../src/programs/trial/trial.ts";
import { MemoryAgent } from "../support/memory-agent.ts";
import { until } from "../support/pair.ts";
import { rowWrite, someRows } from "../support/durable-writes.ts";
import { openDatabaseAt } from "../support/store-disks.ts";
import { tokenOf } from "../support/trial-agent.ts";
import { commitUs, reportPairs, runOfEach, type Pair } from "./in-turn.ts";

type Waits = Readonly<Record<"checkin" | "order", number[]>>;

export async function bench(report: Report, { rounds, runs }: { rounds: number; runs: number }): Promise<void> {
  await benchCommits(report, rounds, runs);
  await benchReading(report, rounds, runs);
}

async function benchCommits(report: Report, rounds: number, runs: number): Promise<void> {
  const folder = scratchFolder();
  const plain = await openDatabaseAt(join(folder, "plain.db"));
  const counted = await openDatabaseAt(join(folder, "counted.db"), {
    tally: { file: join(folder, "tally"), isOwn: true },
  });
  // The commits of a database without rows leave the tally alone.
  counted.store.commit(someRows(1).map(rowWrite), () => undefined);
  const pairs: Pair<number>[] = [];
  for (let round = 0; round < rounds; round++)
    pairs.push({ without: (await commitUs(plain.store, 1)).wall, within: (await commitUs(counted.store, 1)).wall });
  reportPairs(report, "counted_commit", pairs, "us");
  const paced: Pair<number>[] = [];
  for (let batch = 0; batch < runs / 500; batch++) counted.store.commit(runOfEach(), () => undefined);
  await counted.look();
  for (let round = 0; round < rounds; round++) {
    const without = (await commitUs(counted.store, 1)).wall;
    const reading = counted.read(true);
    paced.push({ without, within: (await commitUs(counted.store, 1)).wall });
    await reading;
  }
  reportPairs(report, "paced_reading_commit", paced, "us");
  await Promise.all([plain.close(), counted.close()]);
}

async function benchReading(report: Report, rounds: number, runs: number): Promise<void> {
  const [server] = await prepareServers({ names: ["one"], interval: "5s" });
  const { store, close } = await openDatabaseAt(join(await stoppedAfterFounding(server), "db", "vigo.db"));
  for (let batch = 0; batch < runs / 500; batch++) store.commit(runOfEach(), () => undefined);
  await close();
  await restart(server);
  const agent = new MemoryAgent("db.one.example.com", await tokenOf(server, "*", 1));
  agent.start();
  await until("it is served", () => agent.served.length > 0);
  const pairs: Pair<Waits>[] = [];
  const readingsMs: number[] = [];
  for (let round = 0; round < rounds; round++) {
    const beganMs = performance.now();
    const reading = server.ask("database-check", {});
    const within = await waitsUntil(server, agent, reading);
    const tookMs = performance.now() - beganMs;
    readingsMs.push(tookMs);
    pairs.push({ within, without: await waitsUntil(server, agent, sleep(tookMs)) });
    const [own] = expectAnswer(await reading, "database-checked").databases;
    if (own?.result !== "sound") throw new Error(`the reading failed: ${own?.why}`);
    if (round === 0) report("database_mib", (own.bytes ?? 0) / 1_048_576, "MiB");
  }
  report("reading_s", medianOf(readingsMs) / 1_000, "s");
  for (const what of ["checkin", "order"] as const) {
    for (const percent of [50, 99]) {
      const of = (waits: Waits): number =>
        waits[what].toSorted((a, b) => a - b).at(waits[what].length * (percent / 100)) ?? 0;
      const figures = pairs.map(({ without, within }) => ({ without: of(without), within: of(within) }));
      reportPairs(report, `reading_${what}_p${percent}`, figures, "ms");
    }
  }
}

async function stoppedAfterFounding(server: TrialServer): Promise<string> {
  await restart(server);
  await foundTrial([server]);
  await server.end();
  return server.dataDir;
}

/** Checks in, and gives an order that has to be committed, in turn. Returns how long each answer took, ms. */
async function waitsUntil(server: TrialServer, agent: MemoryAgent, end: Promise<unknown>): Promise<Waits> {
  const waits: Waits = { checkin: [], order: [] };
  const timed = async (into: number[], ask: () => Promise<unknown>): Promise<void> => {
    const beganMs = performance.now();
    await ask();
    into.push(performance.now() - beganMs);
  };
  const ended = end.then(() => true);
  do {
    await timed(waits.checkin, () => agent.repeat());
    await timed(waits.order, () => server.ask("database-accept-loss", {}));
  } while (!(await Promise.race([ended, sleep(5, false)])));
  return waits;
}
