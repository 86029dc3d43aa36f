/** What the benchmarks of a server's background work share: each measures without that work and with it, in turn. */
import { medianOf, repeated, type Report } from "../../sim/bench/figure.ts";
import { monotonicUs, wallMs } from "../../src/adapters/os/clock.ts";
import type { StorePort } from "../../src/core/driver/ports.ts";
import type { Write } from "../../src/core/protocol/durable.ts";
import { runOf, runWrite } from "../support/durable-writes.ts";
import type { MemoryAgent } from "../support/memory-agent.ts";

export type Pair<T> = Readonly<Record<"without" | "within", T>>;
export type Took = Readonly<Record<"wall" | "processor", number>>;

const envoys = repeated(500, (at) => runWrite(`web${at}`, runOf(1), wallMs()));
let lastRun = 0;

export function runOfEach(): Write[] {
  const run = runOf(++lastRun);
  return envoys.map((write) => ({ ...write, run, health: { ...write.health, lastNumber: lastRun } }));
}

export async function commitUs(store: Pick<StorePort, "commit">, underWay: number): Promise<Took> {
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

export async function checkInsPerSecond(agents: readonly MemoryAgent[]): Promise<number> {
  const untilMs = performance.now() + 2_000;
  let count = 0;
  const keepAsking = async (agent: MemoryAgent): Promise<void> => {
    while (performance.now() < untilMs) if ((await agent.repeat()).ok) count++;
  };
  await Promise.all(agents.map(keepAsking));
  return count / 2;
}

export function reportPairs(report: Report, name: string, pairs: readonly Pair<number>[], unit: string): void {
  report(`${name}_without`, medianOf(pairs.map(({ without }) => without)), unit);
  report(`${name}_with`, medianOf(pairs.map(({ within }) => within)), unit);
  report(`${name}_ratio`, medianOf(pairs.map(({ without, within }) => within / without)), "x");
}
