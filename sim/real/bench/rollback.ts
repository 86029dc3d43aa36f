/**
 * Measures the time from the order of a rollback until the last agent of a real server has the catalog, all of them
 * connected and all changed by it. The agents run in herds (herd.ts), and each reports its run, as a real one does.
 */
import { appendFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { wallMs } from "../../../src/adapters/os/clock.ts";
import { writeTrialStacks } from "../../../src/programs/trial/trial-policy.ts";
import { expectAnswer } from "../../../src/programs/trial/trial.ts";
import { quantileOf, type Report } from "../../bench/figure.ts";
import type { HerdResult } from "./herd.ts";
import { ask, prepareHerds, streamsMax } from "./herds.ts";
import { foundedServer, restMs, usageOf } from "./setup.ts";

/** Agents connect at the pace of one in so many milliseconds, which a server and its herds can keep on two cores. */
const connectMs = 8;
const timeoutMs = 300_000;

export async function benchRollback(report: Report, { agents }: { agents: number }): Promise<void> {
  if (agents > streamsMax()) throw new Error(`the limit of open files lets ${streamsMax()} agents stay connected`);
  // With this interval, no agent gets the rollback by a check-in of its own accord.
  const server = await foundedServer({ checkin: "1h", nodes: agents });
  const stacks = writeTrialStacks(server.dataDir);
  const good = expectAnswer(await server.ask("config-publish", {}), "published");
  appendFileSync(join(stacks, "configcrates", "welcome.vgo"), "  - directory: /by-mistake\n");
  const bad = expectAnswer(await server.ask("config-publish", {}), "published");
  const { herds, last } = await prepareHerds(server, agents, timeoutMs);
  const started = await Promise.all(
    herds.map((herd) => ask<HerdResult>(herd, { ...last, spreadMs: agents * connectMs })),
  );
  if (started.reduce((sum, { back }) => sum + back, 0) < agents) throw new Error("not all agents have connected");
  await sleep(restMs);

  const herdsCpuMs = (): number => herds.reduce((all, herd) => all + usageOf(herd).cpuMs, 0);
  const before = { server: usageOf(server).cpuMs, herds: herdsCpuMs(), atMs: wallMs() };
  expectAnswer(await server.ask("config-rollback", { version: String(good.version) }), "published");
  const question = { version: bad.version + 1, withinMs: timeoutMs };
  const gotAtMs = await Promise.all(herds.map((herd) => ask<number[]>(herd, question)));
  const tookS = gotAtMs.flat().map((atMs) => (atMs - before.atMs) / 1_000);
  report("rollback_agents_reached", tookS.length, "agents");
  report("rollback_half_s", quantileOf(tookS, 0.5), "s");
  report("rollback_last_s", quantileOf(tookS, 1), "s");
  report("rollback_cpu_ms_per_agent", (usageOf(server).cpuMs - before.server) / agents, "ms");
  report("rollback_load_cpu_ms_per_agent", (herdsCpuMs() - before.herds) / agents, "ms");
}
