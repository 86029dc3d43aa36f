/** Measures real servers with a long history of versions: a start, a publish before and after a failover, and a join. */
import { randomUUID } from "node:crypto";
import { join } from "node:path";
import { required } from "../../../src/core/kernel/assert.ts";
import { writeTrialStacks } from "../../../src/programs/trial/trial-policy.ts";
import { expectAnswer, foundTrial, type TrialServer } from "../../../src/programs/trial/trial.ts";
import { medianOf, type Report } from "../../bench/figure.ts";
import { addVersions, failOverAndBack, untilServed } from "./aging.ts";
import { prepareServers, restart, usageOf, writeText } from "./setup.ts";

const joinTimeoutMs = 30 * 60_000;

/** `failover` is the number of versions that are published while the usual publisher is dead. */
type Sizes = Readonly<Record<"versions" | "canaries" | "failover" | "runs", number>>;

export async function benchAged(report: Report, { versions, canaries, failover, runs }: Sizes): Promise<void> {
  const [east, ...others] = await prepareServers({ names: ["east", "west", "north"], interval: "2s" });
  const west = required(others[0], "west was not prepared");
  const north = required(others[1], "north was not prepared");
  const reportMedian = async (name: string, measureMs: () => Promise<number>): Promise<void> => {
    const all: number[] = [];
    while (all.length < runs) all.push(await measureMs());
    report(name, medianOf(all), "ms");
  };
  await Promise.all([east, west].map(restart));
  await foundTrial([east, west]);
  await publish(east, west);
  const version = await addVersions([east, west], { versions: versions - 1, canaries });

  await reportMedian("aged_start_ms", async () => {
    await east.end();
    return elapsedMs(() => restart(east));
  });
  report("aged_start_cpu_ms", usageOf(east).cpuMs, "ms");
  report("aged_memory_mb", usageOf(east).rssKb / 1_024, "MiB");
  await Promise.all([west, north].map(restart));

  const code = expectAnswer(await east.ask("invite", {}), "invited").code ?? "";
  const joinMs = await elapsedMs(async () => {
    expectAnswer(await north.client(joinTimeoutMs).ask("join", { code }), "joined");
    await untilServed(north, version);
  });
  report("aged_join_ms", joinMs, "ms");
  await north.end();

  const stallMs = (): Promise<number> => longestWaitMs(east, publish(east, west));
  await reportMedian("aged_publish_stall_ms", stallMs);
  await failOverAndBack(east, west, { versions: failover, canaries });
  await reportMedian("aged_publish_stall_after_failover_ms", stallMs);
}

async function publish(server: TrialServer, peer: TrialServer): Promise<void> {
  const crate = join(writeTrialStacks(server.dataDir), "configcrates", "welcome.vgo");
  writeText(crate, `resources: [{directory: /etc}, {file: /says, content: "${randomUUID()}"}]\n`);
  await untilServed(peer, expectAnswer(await server.ask("config-publish", { force: true }), "published").version);
}

async function elapsedMs(work: () => Promise<unknown>): Promise<number> {
  const beganMs = performance.now();
  await work();
  return performance.now() - beganMs;
}

/** The longest that the server takes for a trivial request, which is repeated until the work has ended. */
async function longestWaitMs(server: TrialServer, work: Promise<void>): Promise<number> {
  const client = server.client();
  const waitsMs: number[] = [];
  const ended = new AbortController();
  const askOn = async (): Promise<void> => {
    while (!ended.signal.aborted) waitsMs.push(await elapsedMs(() => client.get("/readyz")));
  };
  await Promise.all([askOn(), work.finally(() => ended.abort())]);
  return Math.max(...waitsMs);
}
