/**
 * Check-ins at a fixed rate while many machines fetch the agent at once, each a curl of its own that begins with the
 * script and comes back when it is told to. The agent is random bytes of the real one's size. Prints figures as JSON.
 *
 *   node .build/run/sim/real/bootstrap-bench.js 200 300 44   # machines, check-ins a second, MB
 */
import { execFile } from "node:child_process";
import { randomBytes } from "node:crypto";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { softwareVersion } from "../../src/core/kernel/software-version.ts";
import { agentFileName, routeOf } from "../../src/programs/admin-api/bootstrap/agent-files.ts";
import type { Figure } from "../bench/figure.ts";
import { usageOf, withAgents, type LoadedServer } from "./loaded-server.ts";
import { checkInSteadily } from "./steady-load.ts";

const [machines = 200, perS = 300, megabytes = 44] = process.argv.slice(2).map(Number);
const size = megabytes * 1e6;

/** How many got all of it. They yield the processor, since real machines have their own. */
async function fetchAll(url: string): Promise<number> {
  const one = `curl -fsk --retry 30 --max-time 900 -w '%{size_download}\\n' -o /dev/null "$0" -o /dev/null "$1"`;
  const all = `for machine in $(seq ${machines}); do ${one} & done; wait`;
  const words = ["-n", "19", "sh", "-c", all, `${url}/bootstrap`, url + routeOf("linux-x64")];
  const { stdout } = await promisify(execFile)("nice", words);
  return stdout.split("\n").filter((line) => Number(line) === size).length;
}

async function measure({ server, agents }: LoadedServer): Promise<Figure[]> {
  mkdirSync(join(server.dataDir, "agents"));
  writeFileSync(join(server.dataDir, "agents", agentFileName(softwareVersion, "linux-x64")), randomBytes(size));
  const alone = await checkInSteadily(agents, perS, () => 5 * perS);
  const before = usageOf(server);
  const beganAt = performance.now();
  let total = Infinity;
  let mostKb = before.rssKb;
  const watch = setInterval(() => (mostKb = Math.max(mostKb, usageOf(server).rssKb)), 500);
  const [fetched, tally] = await Promise.all([
    fetchAll(server.url).finally(() => (total = Math.floor(((performance.now() - beganAt) * perS) / 1_000))),
    checkInSteadily(agents, perS, () => total),
  ]).finally(() => clearInterval(watch));
  return [
    { name: "alone_checkin_ms_p99", value: alone.quantileMs(0.99), unit: `ms at ${perS}/s` },
    { name: "fetching_checkin_ms_p50", value: tally.quantileMs(0.5), unit: `ms at ${perS}/s` },
    { name: "fetching_checkin_ms_p99", value: tally.quantileMs(0.99), unit: `ms at ${perS}/s` },
    { name: "fetching_not_served", value: total - tally.counts.served, unit: `of ${total}` },
    { name: "fetched", value: fetched, unit: `of ${machines}` },
    { name: "fetching_s", value: total / perS, unit: "s" },
    { name: "fetching_server_cpu_s", value: (usageOf(server).cpuMs - before.cpuMs) / 1_000, unit: "s" },
    { name: "fetching_rss_growth_mb", value: (mostKb - before.rssKb) / 1_024, unit: "MiB" },
  ];
}

process.stdout.write(`${JSON.stringify(await withAgents(perS, measure))}\n`);
