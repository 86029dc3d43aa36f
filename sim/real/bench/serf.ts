/**
 * Measures five real bolts beside five agents of Serf, which share five hosts and so meet the same faults. Both have
 * their default intervals, and encrypt. After an idle time, the hosts are split three to two several times. A split
 * drops all packets silently, and both sides write during it.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { eventually } from "../../../src/programs/trial/trial.ts";
import { medianOf, repeated, type Report } from "../../bench/figure.ts";
import { LinkConditions } from "../../world/link-conditions.ts";
import { Network } from "../network/network.ts";
import { missingOn, thisSystem, type System } from "../network/preflight.ts";
import { hosts, serfPort, startBolts, startSerf, type Cluster } from "./clusters.ts";
import { runOn } from "./hosted-bolt.ts";
import { restMs, scratchFolder, usageOf } from "./setup.ts";

interface SerfSizes {
  readonly rounds: number;
  /** The mean length of a split, and the length of the idle time, in seconds. */
  readonly split: number;
  readonly idle: number;
}

const left = new Set([0, 1, 2]);
const right = new Set([3, 4]);
const writers = [0, 4];
const timeoutMs = 180_000;
const askEveryMs = 100;

export async function benchSerf(report: Report, sizes: SerfSizes): Promise<void> {
  const lack = lackOf(thisSystem());
  if (lack !== null) throw new Error(lack);
  const folder = scratchFolder();
  // The network kills all programs in its hosts when it is closed, and also when this process dies.
  const network = await Network.open({ hosts: hosts.length, seed: 1 });
  try {
    const clusters = [await startBolts(network, folder), await startSerf(network)];
    for (const cluster of clusters) await secondsUntil(cluster, "meet", () => cluster.isWhole());
    await measureIdle(report, network, clusters, sizes.idle);
    await measureSplits(report, network, clusters, sizes);
  } finally {
    await network.close();
  }
}

/** Says what a machine lacks for this part, and how to get it; null if it lacks nothing. */
export function lackOf(system: System): string | null {
  const missing = missingOn(system, { serf: "serf", nft: "nftables" });
  return missing.length === 0 ? null : `it needs ${missing.map((one) => `${one.what} (${one.remedy})`).join(", ")}`;
}

/** Each figure is the median of the five hosts. */
async function measureIdle(report: Report, network: Network, clusters: Cluster[], seconds: number): Promise<void> {
  // Node goes on compiling and collecting garbage for a while after a start.
  await sleep(seconds * 750);
  for (const host of hosts) await runOn(network, host, "nft", [counters]);
  const measure = async ({ name, processes }: Cluster): Promise<void> => {
    const before = processes.map(usageOf);
    await sleep(seconds * 1_000);
    const after = processes.map(usageOf);
    const bytes = await Promise.all(hosts.map((host) => sentBytes(network, host, name)));
    const cpuMs = after.map((usage, host) => usage.cpuMs - (before[host]?.cpuMs ?? NaN));
    report(`${name}_idle_sent`, medianOf(bytes) / seconds, "B/s");
    report(`${name}_idle_cpu`, (medianOf(cpuMs) * 60) / seconds, "ms/min");
    report(`${name}_idle_rss`, medianOf(after.map(({ rssKb }) => rssKb)) / 1_024, "MiB");
  };
  await Promise.all(clusters.map(measure));
}

/** These rules count the packets that leave a host, with their IP headers. Whatever is not Serf's is the bolt's. */
const counters = `table ip bench {
  counter serf {}
  counter vigo {}
  chain sent {
    type filter hook output priority 0
    oif lo accept
    th sport ${serfPort} counter name serf accept
    th dport ${serfPort} counter name serf accept
    counter name vigo
  }
}`;

async function sentBytes(network: Network, host: number, name: Cluster["name"]): Promise<number> {
  const listed = await runOn(network, host, "nft", ["list", "counter", "ip", "bench", name]);
  return Number(/bytes (\d+)/u.exec(listed)?.[1]);
}

async function measureSplits(report: Report, network: Network, clusters: Cluster[], sizes: SerfSizes): Promise<void> {
  const taken = new Map<string, number[]>();
  const timeAll = async (task: string, isDone: (cluster: Cluster) => Promise<boolean>): Promise<void> => {
    const time = async (cluster: Cluster): Promise<void> => {
      const seconds = await secondsUntil(cluster, task, () => isDone(cluster));
      const name = `${cluster.name}_${task}`;
      taken.set(name, [...(taken.get(name) ?? []), seconds]);
    };
    await Promise.all(clusters.map(time));
  };
  const conditions = new LinkConditions(0, 0);
  const effect = { type: "cut", carries: "all" } as const;
  // The lengths vary by a quarter either way, so that the splits do not all end at one phase of a periodic timer.
  for (const share of repeated(sizes.rounds, (round) => 0.75 + (round + 0.5) / sizes.rounds / 2)) {
    conditions.add({ from: left, to: right, effect });
    conditions.add({ from: right, to: left, effect });
    await network.apply(conditions);
    const splitEnds = sleep(share * sizes.split * 1_000);
    await timeAll("notice", async (cluster) => (await cluster.missedBy(0)) >= right.size);
    for (const cluster of clusters) for (const host of writers) await cluster.write(host);
    await splitEnds;
    conditions.clear();
    await network.apply(conditions);
    await timeAll("heal", (cluster) => cluster.isWhole());
    await sleep(restMs);
  }
  for (const [name, seconds] of taken) {
    report(`${name}_s_p50`, medianOf(seconds), "s");
    report(`${name}_s_min`, Math.min(...seconds), "s");
    report(`${name}_s_max`, Math.max(...seconds), "s");
  }
}

async function secondsUntil({ name }: Cluster, task: string, isDone: () => Promise<boolean>): Promise<number> {
  const beganMs = performance.now();
  await eventually(isDone, timeoutMs, () => `${name} did not ${task} within ${timeoutMs / 1_000} s`, askEveryMs);
  return (performance.now() - beganMs) / 1_000;
}
