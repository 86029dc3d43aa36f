/**
 * `vigosim campaign`: plays the random scenarios of a large range of seeds. The range can be split into shards, for
 * several machines, and one call plays one shard. Its progress, its coverage and the causes of its failures are saved
 * in the folder `--out`, so that the same command resumes where it last ended.
 */
import { existsSync } from "node:fs";
import { availableParallelism } from "node:os";
import { performance } from "node:perf_hooks";
import { InvalidArgumentError, Option, type Command } from "commander";
import { refusalText } from "../../src/adapters/terminal/refusal-text.ts";
import type { Refusal } from "../../src/core/kernel/refusal.ts";
import { softwareVersion } from "../../src/core/kernel/software-version.ts";
import { quoted } from "../../src/core/kernel/text.ts";
import { mergeCauses } from "../campaign/causes.ts";
import { addCoverage } from "../campaign/coverage.ts";
import type { SeedResult } from "../campaign/play-seed.ts";
import { isAimed, newShard, optionsOf, seedsOf, shardsMax, topicOf, type Shard } from "../campaign/shard.ts";
import { allTopics, topics, type Topic } from "../fuzz/topics.ts";
import { causeText } from "./campaign-text.ts";
import { canPlayTopics } from "./earlier-release.ts";
import { refuse } from "../host/failures.ts";
import { reportShards, withReportOptions, type ReportOptions } from "./merge-command.ts";
import { interval, minutes, workers, type Interval } from "./option-values.ts";
import { canWrite, unwrittenText } from "../host/out-file.ts";
import { playSeeds, type Seed } from "./play-seeds.ts";
import { readShard, shardPath, writeShard } from "./shard-files.ts";
import { dieOfSignal, watchSignals } from "./signals.ts";

interface CampaignOptions extends ReportOptions {
  readonly seeds: Interval;
  readonly shard: readonly [number, number];
  readonly about: Topic[];
  readonly aimEvery: number;
  readonly bytes: boolean;
  readonly minutes?: number;
  readonly jobs: number;
}

const saveEveryMs = 2_000;

export function addCampaign(root: Command): void {
  const command = root
    .command("campaign")
    .description("Play a shard of many random scenarios; the same command goes on where it ended.")
    .requiredOption("--seeds <a..b>", "the seeds of the whole campaign", interval)
    .addOption(new Option("--shard <i/n>", "play the i-th of n parts").argParser(shardOf).default([1, 1], "1/1"))
    .addOption(
      new Option("--about <topics>", "topics that take turns").argParser(topicsOf).default(topics, topics.join(",")),
    )
    .option(
      "--aim-every <n>",
      "play every n-th seed again, with a fault aimed at a gap in the coverage; 0: never",
      everyOf,
      10,
    )
    .option("--bytes", "encode, verify and decode on every hop", false)
    .option("--minutes <m>", "begin no seed after so long", minutes)
    .addOption(
      new Option("--jobs <n>", "play so many at once").argParser(workers).default(availableParallelism(), "all cores"),
    );
  withReportOptions(command).action((options: CampaignOptions) => campaign(options));
}

async function campaign(options: CampaignOptions): Promise<void> {
  if (!canWrite(options) || !canPlayTopics(options.about)) return;
  const { seeds, about, aimEvery, bytes } = options;
  const [number, shards] = options.shard;
  const asked = newShard({ seeds: [...seeds], topics: about, shards, aim_every: aimEvery, bytes }, number);
  const shard = savedShard(asked, options.out);
  if ("code" in shard) return refuse(shard);
  const stop = watchSignals();
  // The shard is saved at once, so that another campaign that starts in this folder is refused.
  const failure = save(shard, options.out) ?? (await playShard(shard, options, stop));
  if (failure === null) reportShards([{ ...shard, folder: options.out }], options);
  else {
    process.stderr.write(failure);
    process.exitCode = 2;
  }
  dieOfSignal(stop);
}

/** The shard as the folder has saved it, or `asked` when it is new there. */
function savedShard(asked: Shard, out: string): Shard | Refusal {
  const path = shardPath(out, asked);
  const saved = existsSync(path) ? readShard(path) : asked;
  if ("code" in saved || optionsOf(saved) === optionsOf(asked)) return saved;
  const next = `name another --out, or go on with: vigosim campaign ${optionsOf(saved)} --out ${quoted(out)}`;
  return { code: "CAMPAIGN_DIFFERS", message: "The folder holds a campaign with other options.", value: path, next };
}

/** Saves the shard, unless another campaign has taken the folder. Returns the message of a failure, or null. */
function save(shard: Shard, out: string): string | null {
  const saved = savedShard(shard, out);
  if ("code" in saved) return refusalText(saved);
  const why = writeShard(out, shard);
  return why === null ? null : unwrittenText(why);
}

/** Plays the remaining seeds, and saves now and then. Returns the message of a failed save, or null. */
async function playShard(shard: Shard, options: CampaignOptions, stop: AbortSignal): Promise<string | null> {
  const { out } = options;
  const { first, end } = seedsOf(shard);
  const search = { ...options, stop, count: end - first - shard.played, causes: shard.causes };
  let countedMs = performance.now();
  let savedMs = performance.now();
  for await (const result of playSeeds(seedsLeft(shard), search)) {
    const nowMs = performance.now();
    shard.wall_ms += nowMs - countedMs;
    countedMs = nowMs;
    record(shard, result);
    // A new cause is printed at once, because the end may be hours away.
    if (result.first !== null && result.first === result.failure)
      process.stderr.write(causeText(result.first, options));
    if (nowMs - savedMs < saveEveryMs) continue;
    savedMs = nowMs;
    if (save(shard, out) !== null) break;
  }
  return save(shard, out);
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

function shardOf(text: string): [number, number] {
  const [, shard = 0, shards = 0] = /^(\d+)\/(\d+)$/u.exec(text)?.map(Number) ?? [];
  if (shard >= 1 && shard <= shards && shards <= shardsMax) return [shard, shards];
  throw new InvalidArgumentError(`A shard is I/N, such as 1/4: I counts from 1 to N, and N is at most ${shardsMax}.`);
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
