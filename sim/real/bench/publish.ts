/**
 * Measures what a large publish costs a real server, and how long its check-ins wait meanwhile. Each publish is made as
 * vigocli makes it, with a dry run first, and is measured until the server has written `.live/`.
 */
import { readlink } from "node:fs/promises";
import { join } from "node:path";
import { required } from "../../../src/core/kernel/assert.ts";
import { eventually, expectAnswer, foundTrial, type TrialServer } from "../../../src/programs/trial/trial.ts";
import { repeated, type Report } from "../../bench/figure.ts";
import { writeLargeStacks } from "./large-stacks.ts";
import { enrollAll, enrollmentToken, prepareServers, restart, usageOf, writeText } from "./setup.ts";
import { checkInSteadily } from "./steady-load.ts";

const agentCount = 100;
const timeoutMs = 600_000;

export async function benchPublish(report: Report, { times, rate }: { times: number; rate: number }): Promise<void> {
  const [east, second] = await prepareServers({ names: ["east", "west"] });
  const west = required(second, "there is no second server");
  await Promise.all([east, west].map(restart));
  await foundTrial([east, west]);
  const numbers = repeated(agentCount, (number) => number);
  const agents = await enrollAll(east, await enrollmentToken(east, agentCount), numbers);
  // The first check-ins of a process are slow by themselves.
  await checkInSteadily(agents, 10 * rate, () => 10 * rate);

  /** The figures are those of east, wherever the policy is published. */
  const measure = async (name: string, publisher: TrialServer): Promise<void> => {
    writeStacks(publisher, times, name);
    let isOver = false;
    const beforeMs = usageOf(east).cpuMs;
    const beganMs = performance.now();
    const load = checkInSteadily(agents, rate, (sent) => (isOver ? sent : Infinity));
    const tree = await publish(publisher);
    await served(east, tree);
    isOver = true;
    report(`${name}_s`, (performance.now() - beganMs) / 1_000, "s");
    report(`${name}_cpu_s`, (usageOf(east).cpuMs - beforeMs) / 1_000, "s");
    const tally = await load;
    report(`${name}_checkin_ms_p99`, tally.quantileMs(0.99), "ms");
    report(`${name}_checkin_ms_max`, tally.quantileMs(1), "ms");
    report(`${name}_checkins_not_served`, tally.counts.wait + tally.counts.lost, "requests");
    await served(west, tree);
  };
  await measure("publish_first", east);
  await measure("publish_edited", east);
  await measure("publish_received", west);
  report("publish_peak_mb", usageOf(east).peakKb / 1_024, "MiB");
}

/** The agents that check in get a small crate of their own. */
function writeStacks({ dataDir }: TrialServer, times: number, key: string): void {
  const stacks = join(dataDir, "stacks");
  writeLargeStacks(stacks, times, key);
  writeText(join(stacks, "envoys.vgo"), '- {match: "web*.east.example.com", crates: [web]}\n');
  writeText(join(stacks, "configcrates", "web.vgo"), `resources:\n  - {file: /etc/motd, content: ${key}}\n`);
}

/** Returns the digest of the policy. */
async function publish(server: TrialServer): Promise<string> {
  const client = server.client(timeoutMs);
  const { tree, preview } = expectAnswer(
    await client.ask("config-publish", { dryRun: true, force: true }),
    "published",
  );
  expectAnswer(await client.ask("config-publish", { tree, after: preview?.after, force: true }), "published");
  return tree;
}

function served({ dataDir, name }: TrialServer, tree: string): Promise<void> {
  const isServed = async (): Promise<boolean> =>
    (await readlink(join(dataDir, ".live")).catch(() => "")).endsWith(tree.slice(0, 16));
  return eventually(isServed, timeoutMs, () => `${name} does not serve the policy`, 20);
}
