/**
 * Measures check-ins at a fixed rate while many machines download the agent at once. Each machine is a curl that gets
 * the bootstrap script and then the agent, and retries when told to. The agent is a file of random bytes.
 */
import { execFile } from "node:child_process";
import { randomBytes } from "node:crypto";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { softwareVersion } from "../../../src/core/kernel/software-version.ts";
import { agentFileName, routeOf } from "../../../src/programs/admin-api/bootstrap/agent-files.ts";
import type { Report } from "../../bench/figure.ts";
import { loadedServer, usageOf } from "./setup.ts";
import { checkInSteadily } from "./steady-load.ts";

/** Returns how many machines got all bytes. They run at the lowest priority, since real ones have their own cores. */
async function fetchAll(url: string, machines: number, size: number): Promise<number> {
  const one = `curl -fsk --retry 30 --max-time 900 -w '%{size_download}\\n' -o /dev/null "$0" -o /dev/null "$1"`;
  const all = `for machine in $(seq ${machines}); do ${one} & done; wait`;
  const words = ["-n", "19", "sh", "-c", all, `${url}/bootstrap`, url + routeOf("linux-x64")];
  const { stdout } = await promisify(execFile)("nice", words);
  return stdout.split("\n").filter((line) => Number(line) === size).length;
}

export async function benchBootstrap(
  report: Report,
  { machines, rate, megabytes }: { machines: number; rate: number; megabytes: number },
): Promise<void> {
  const { server, agents } = await loadedServer(rate);
  const size = megabytes * 1e6;
  mkdirSync(join(server.dataDir, "agents"));
  writeFileSync(join(server.dataDir, "agents", agentFileName(softwareVersion, "linux-x64")), randomBytes(size));
  const alone = await checkInSteadily(agents, rate, () => 5 * rate);
  const before = usageOf(server);
  const beganAt = performance.now();
  // The number of check-ins to send. It stays open until the downloads have ended.
  let total = Infinity;
  let mostKb = before.rssKb;
  const watch = setInterval(() => (mostKb = Math.max(mostKb, usageOf(server).rssKb)), 500);
  const [fetched, tally] = await Promise.all([
    fetchAll(server.url, machines, size).finally(
      () => (total = Math.floor(((performance.now() - beganAt) * rate) / 1_000)),
    ),
    checkInSteadily(agents, rate, () => total),
  ]).finally(() => clearInterval(watch));
  report("alone_checkin_ms_p99", alone.quantileMs(0.99), `ms at ${rate}/s`);
  report("fetching_checkin_ms_p50", tally.quantileMs(0.5), `ms at ${rate}/s`);
  report("fetching_checkin_ms_p99", tally.quantileMs(0.99), `ms at ${rate}/s`);
  report("fetching_not_served", total - tally.counts.served, `of ${total}`);
  report("fetched", fetched, `of ${machines}`);
  report("fetching_s", total / rate, "s");
  report("fetching_server_cpu_s", (usageOf(server).cpuMs - before.cpuMs) / 1_000, "s");
  report("fetching_rss_growth_mb", (mostKb - before.rssKb) / 1_024, "MiB");
}
