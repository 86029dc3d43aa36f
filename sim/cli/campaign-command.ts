/**
 * `vigosim campaign`: plays the random scenarios of a large range of seeds. The range can be split into shards, for
 * several machines, and one call plays one shard. Its progress, its coverage and the causes of its failures are saved
 * in the folder `--out`, so that the same command resumes where it last ended.
 */
import { InvalidArgumentError, Option, type Command } from "commander";
import { softwareVersion } from "../../src/core/kernel/software-version.ts";
import { mergeCauses } from "../campaign/causes.ts";
import { addCoverage } from "../campaign/coverage.ts";
import type { SeedResult } from "../campaign/play-seed.ts";
import { isAimed, newShard, seedsOf, topicOf, type Shard } from "../campaign/shard.ts";
import { allTopics, topics, type Topic } from "../fuzz/topics.ts";
import { causeText } from "./campaign-text.ts";
import { canPlayTopics } from "./earlier-release.ts";
import { reportShards, withReportOptions, type ReportOptions } from "./merge-command.ts";
import { interval, type Interval } from "./option-values.ts";
import { canWrite } from "../host/out-file.ts";
import { playSeeds, type Seed } from "./play-seeds.ts";
import { saveUnfinished } from "./junit-file.ts";
import { runShard, withShardOptions, type ShardOptions } from "./shard-runner.ts";
import { withModeOptions } from "./mode-options.ts";

interface CampaignOptions extends ReportOptions, ShardOptions {
  readonly seeds: Interval;
  readonly about: Topic[];
  readonly aimEvery: number;
  readonly bytes: boolean;
}

export function addCampaign(root: Command): void {
  const command = root
    .command("campaign")
    .description("Play a shard of many random scenarios; the same command goes on where it ended.")
    .requiredOption("--seeds <a..b>", "the seeds of the whole campaign", interval)
    .addOption(
      new Option("--about <topics>", "topics that take turns").argParser(topicsOf).default(topics, topics.join(",")),
    )
    .option(
      "--aim-every <n>",
      "play every n-th seed again, with a fault aimed at a gap in the coverage; 0: never",
      everyOf,
      10,
    );
  withModeOptions(command, ["--bytes"]);
  withReportOptions(withShardOptions(command)).action((options: CampaignOptions) => campaign(options));
}

async function campaign(options: CampaignOptions): Promise<void> {
  if (!canWrite(options) || !canPlayTopics(options.about)) return;
  const { seeds, about, aimEvery, bytes } = options;
  const [number, shards] = options.shard;
  const asked = newShard({ seeds: [...seeds], topics: about, shards, aim_every: aimEvery, bytes }, number);
  // The report of an earlier job must not outlive a campaign that is killed.
  if (options.junit !== undefined) saveUnfinished(options.junit);
  await runShard(asked, options.out, {
    play: (shard, stop) => {
      const { first, end } = seedsOf(shard);
      return playSeeds(seedsLeft(shard), { ...options, stop, count: end - first - shard.played, causes: shard.causes });
    },
    record: (shard, result) => {
      record(shard, result);
      // A new cause is printed at once, because the end may be hours away.
      if (result.first !== null && result.first === result.failure)
        process.stderr.write(causeText(result.first, options));
    },
    report: (shard) => reportShards([{ ...shard, folder: options.out }], options),
  });
}

function* seedsLeft(shard: Shard): Generator<Seed> {
  const { plan } = shard;
  const { first, end } = seedsOf(shard);
  for (let seed = first + shard.played; seed < end; seed++) {
    const aimBy = isAimed(plan, seed) ? shard.coverage : null;
    yield { topic: topicOf(plan, seed), seed, aimBy };
  }
}

/** Adds the result of one seed to the shard. */
function record(shard: Shard, { cells, reached, counts, wasAimed, failure }: SeedResult): void {
  shard.played++;
  if (wasAimed) shard.aimed++;
  if (!shard.versions.includes(softwareVersion)) shard.versions.push(softwareVersion);
  addCoverage(
    shard.coverage,
    cells.map((cell) => [cell, 1]),
  );
  addCoverage(
    shard.reached,
    reached.map((thing) => [thing, 1]),
  );
  addCoverage(shard.counts, Object.entries(counts));
  if (failure !== null) shard.causes = mergeCauses([...shard.causes, failure]);
}

function topicsOf(text: string): Topic[] {
  const named = new Set(text.split(",").map((name) => name.trim()));
  const known = allTopics.filter((topic) => named.has(topic));
  if (known.length === named.size) return known;
  throw new InvalidArgumentError(`Topics are ${allTopics.join(", ")}; several with commas between them.`);
}

function everyOf(text: string): number {
  if (/^\d{1,7}$/u.test(text)) return Number(text);
  throw new InvalidArgumentError("It takes a whole number, such as 10, or 0 for no aimed runs.");
}
