/**
 * A bolt under steady load and under overload. Steady: a fixed rate of check-ins on open streams, each sent when it is
 * due whether or not others are answered, so that a stall shows in every check-in it delays. Overload: repeated bursts
 * of five times the bolt's queue. Prints figures as JSON.
 *
 *   node .build/run/sim/real/soak-bench.js 30 1000   # minutes of steady load, check-ins a second
 */
import { required } from "../../src/core/kernel/assert.ts";
import type { Figure } from "../bench/figure.ts";
import { workQueueLimits } from "../../transports/grpc/work-queue.ts";
import type { LoadAgent } from "./load-agent.ts";
import { settled, usageOf, withAgents, type LoadedServer } from "./loaded-server.ts";
import { checkInSteadily, Tally } from "./steady-load.ts";

const agentCount = 1_000;
const tooMuch = 5;
const bursts = 5;
const recoveredMs = 50;

async function steady({ server, agents }: LoadedServer, minutes: number, perS: number): Promise<Figure[]> {
  const beganAt = performance.now();
  const total = minutes * 60 * perS;
  const cpuBefore = usageOf(server).cpuMs;
  const warmKb = { at: total / 10, rss: 0 };
  const tally = await checkInSteadily(agents, perS, (sent) => {
    if (warmKb.rss === 0 && sent >= warmKb.at) warmKb.rss = usageOf(server).rssKb;
    return total;
  });
  const tookMs = performance.now() - beganAt;
  return [
    { name: "steady_checkin_ms_p50", value: tally.quantileMs(0.5), unit: `ms at ${perS}/s` },
    { name: "steady_checkin_ms_p99", value: tally.quantileMs(0.99), unit: `ms at ${perS}/s` },
    { name: "steady_server_cpu", value: (usageOf(server).cpuMs - cpuBefore) / tookMs, unit: "of one core" },
    { name: "steady_not_served", value: total - tally.counts.served, unit: `of ${total}` },
    { name: "steady_rss_growth_mb", value: (usageOf(server).rssKb - warmKb.rss) / 1_024, unit: "MiB" },
  ];
}

async function overload({ server, agents }: LoadedServer): Promise<Figure[]> {
  await settled();
  const before = usageOf(server).rssKb;
  const tally = new Tally();
  const ask = async (agent: LoadAgent): Promise<void> => {
    const beganAt = performance.now();
    tally.add(await agent.checkIn("unary"), performance.now() - beganAt);
  };
  const asked = tooMuch * workQueueLimits.waitingMax;
  for (let burst = 0; burst < bursts; burst++) {
    const all = Array.from({ length: asked }, (_, at) =>
      ask(required(agents[at % agents.length], "no agent is connected")),
    );
    await Promise.all(all);
  }
  const grownKb = usageOf(server).rssKb - before;
  return [
    { name: "overload_served", value: tally.counts.served, unit: `of ${asked * bursts}` },
    { name: "overload_told_to_wait", value: tally.counts.wait, unit: `of ${asked * bursts}` },
    { name: "overload_lost", value: tally.counts.lost, unit: `of ${asked * bursts}` },
    { name: "overload_rss_growth_mb", value: grownKb / 1_024, unit: "MiB" },
    { name: "overload_recovery_s", value: await recovery(agents), unit: "s" },
  ];
}

/** The time after the last burst until a check-in is as fast as before. */
async function recovery(agents: readonly LoadAgent[]): Promise<number> {
  const endedAt = performance.now();
  for (const agent of agents) {
    const beganAt = performance.now();
    const outcome = await agent.checkIn("stream");
    if (outcome === "served" && performance.now() - beganAt < recoveredMs) break;
  }
  return (performance.now() - endedAt) / 1_000;
}

const [minutes = 1, perS = 1_000] = process.argv.slice(2).map(Number);
const figures = await withAgents(agentCount, async (loaded) => [
  ...(await steady(loaded, minutes, perS)),
  ...(await overload(loaded)),
]);
process.stdout.write(`${JSON.stringify(figures)}\n`);
