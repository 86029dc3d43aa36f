/**
 * Measures one real bolt and all its agents after a power cut. The server is killed and started. Then all agents start
 * at the same moment, and check in over the span that the server had named, or all at once. When they are connected, the
 * server alone is restarted. The agents run in herds: see herd.ts.
 */
import { writeTrialStacks } from "../../../src/programs/trial/trial-policy.ts";
import { expectAnswer, type TrialServer } from "../../../src/programs/trial/trial.ts";
import { quantileOf, type Report } from "../../bench/figure.ts";
import type { HerdOptions, HerdResult } from "./herd.ts";
import { ask, prepareHerds, streamsMax, type Herds } from "./herds.ts";
import { foundedServer, restart, usageOf } from "./setup.ts";

/** How agents come back: `spreadMs` replaces the span that the server has named, and `name` begins that of each figure. */
interface Return extends Pick<HerdOptions, "graceMs"> {
  readonly name: string;
  readonly spreadMs?: number;
}

type Fleet = Herds & { readonly server: TrialServer };

export async function benchPowerCut(report: Report, { agents }: { agents: number }): Promise<void> {
  const { server, herds, last } = await measureReturn(report, agents, { name: "power_cut", graceMs: 20_000 });
  // Agents beyond the limit of open files have hung up for good.
  if (agents > streamsMax()) return;
  await server.end("SIGKILL");
  const returns = herds.map((herd) => ask<HerdResult>(herd, { againMs: 3 * last.nextMs }));
  await restart(server);
  await reportReturn(report, "restart", { server, herds, last }, returns);
}

/** The same with the spread switched off, as `benchSimulatedHerd` plays it. */
export async function benchHerd(report: Report, { agents }: { agents: number }): Promise<void> {
  await measureReturn(report, agents, { name: "herd", spreadMs: 1, graceMs: 900_000 });
}

async function measureReturn(report: Report, count: number, { name, spreadMs, graceMs }: Return): Promise<Fleet> {
  const server = await foundedServer({ checkin: "5m", nodes: count });
  writeTrialStacks(server.dataDir);
  expectAnswer(await server.ask("config-publish", {}), "published");
  const { herds, last } = await prepareHerds(server, count, graceMs);
  // This restart is the power cut.
  await restart(server);
  const returns = herds.map((herd) => ask<HerdResult>(herd, { ...last, spreadMs: spreadMs ?? last.spreadMs }));
  await reportReturn(report, name, { server, herds, last }, returns);
  return { server, herds, last };
}

async function reportReturn(
  report: Report,
  name: string,
  { server, herds }: Fleet,
  returns: readonly Promise<HerdResult>[],
): Promise<void> {
  const herdsCpuMs = (): number => herds.reduce((all, herd) => all + usageOf(herd).cpuMs, 0);
  const herdsBefore = herdsCpuMs();
  const before = usageOf(server);
  const beganMs = performance.now();
  const results = await Promise.all(returns);
  const after = usageOf(server);
  const endedMs = performance.now();
  const streams = /^vigo_agent_streams (\d+)/mu.exec(await server.client().get("/metrics"))?.[1];
  const took = results.flatMap(({ tookMs }) => tookMs);
  const sum = (field: "back" | "refused" | "lost"): number => results.reduce((all, one) => all + one[field], 0);
  const count = sum("back");
  report(`${name}_agents_back`, count, "agents");
  report(`${name}_refused`, sum("refused"), "requests");
  report(`${name}_lost`, sum("lost"), "requests");
  report(`${name}_checkin_ms_p50`, quantileOf(took, 0.5), "ms");
  report(`${name}_checkin_ms_p99`, quantileOf(took, 0.99), "ms");
  report(`${name}_checkin_ms_max`, quantileOf(took, 1), "ms");
  report(`${name}_all_back_s`, (endedMs - beganMs) / 1_000, "s");
  report(`${name}_open_streams`, Number(streams), "streams");
  report(`${name}_cpu_ms_per_agent`, (after.cpuMs - before.cpuMs) / count, "ms");
  report(`${name}_load_cpu_ms_per_agent`, (herdsCpuMs() - herdsBefore) / count, "ms");
  report(`${name}_rss_mb`, after.rssKb / 1_024, "MiB");
}
