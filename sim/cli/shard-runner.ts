/**
 * Plays one shard of a campaign or a sweep. It goes on from what the folder `--out` has saved, saves again now and
 * then, and ends in order on Ctrl-C.
 */
import { existsSync } from "node:fs";
import { availableParallelism } from "node:os";
import { InvalidArgumentError, Option, type Command } from "commander";
import { refusalText } from "../../src/adapters/terminal/refusal-text.ts";
import type { Refusal } from "../../src/core/kernel/refusal.ts";
import { quoted } from "../../src/core/kernel/text.ts";
import { optionsOf, shardsMax } from "../campaign/shard.ts";
import { refuse } from "../host/failures.ts";
import { unwrittenText } from "../host/out-file.ts";
import { sweepCommandOf } from "../sweep/shard.ts";
import { minutes, workers } from "./option-values.ts";
import { nextSaveMs } from "./save-times.ts";
import { readShard, shardPath, shardPaths, writeShard, type AnyShard } from "./shard-files.ts";
import { watchSignals } from "./signals.ts";

export interface ShardOptions {
  readonly shard: readonly [number, number];
  readonly minutes?: number;
  readonly jobs: number;
}

interface ShardWork<Shard, Result> {
  /** Plays what is left of the shard. */
  readonly play: (shard: Shard, stop: AbortSignal) => AsyncIterable<Result>;
  readonly record: (shard: Shard, result: Result) => void;
  readonly report: (shard: Shard) => void;
}

/** Adds the options of `ShardOptions`. */
export function withShardOptions(command: Command): Command {
  return command
    .addOption(new Option("--shard <i/n>", "play the i-th of n parts").argParser(shardOf).default([1, 1], "1/1"))
    .option("--minutes <m>", "begin no seed after so long", minutes)
    .addOption(
      new Option("--jobs <n>", "play so many at once").argParser(workers).default(availableParallelism(), "all cores"),
    );
}

export async function runShard<Shard extends AnyShard, Result>(
  asked: Shard,
  out: string,
  work: ShardWork<Shard, Result>,
): Promise<void> {
  const shard = otherSweep(asked, out) ?? savedShard(asked, out);
  if ("code" in shard) return refuse(shard);
  const stop = watchSignals();
  // The shard is saved at once, so that another command that starts in this folder is refused.
  const failure = save(shard, out) ?? (await playShard(shard, out, work, stop));
  if (failure === null) work.report(shard);
  else {
    process.stderr.write(failure);
    process.exitCode = 2;
  }
}

/** Returns the message of a failed save, or null. */
async function playShard<Shard extends AnyShard, Result>(
  shard: Shard,
  out: string,
  { play, record }: ShardWork<Shard, Result>,
  stop: AbortSignal,
): Promise<string | null> {
  let countedMs = performance.now();
  let saveAtMs = nextSaveMs(countedMs);
  for await (const result of play(shard, stop)) {
    const nowMs = performance.now();
    shard.wall_ms += nowMs - countedMs;
    countedMs = nowMs;
    record(shard, result);
    if (nowMs < saveAtMs) continue;
    if (save(shard, out) !== null) break;
    saveAtMs = nextSaveMs(nowMs);
  }
  return save(shard, out);
}

/** The shard as the folder has saved it, or `asked` when it is new there. */
function savedShard<Shard extends AnyShard>(asked: Shard, out: string): Shard | Refusal {
  const path = shardPath(out, asked);
  const saved = existsSync(path) ? readShard(path) : asked;
  return "code" in saved ? saved : (mismatch(saved, asked, path, out) ?? (saved as Shard));
}

/** Unlike those of campaigns, the shards of a sweep can be merged only with their own kind. */
function otherSweep(asked: AnyShard, out: string): Refusal | null {
  if (asked.format === 1) return null;
  for (const path of shardPaths(out, false)) {
    const saved = readShard(path);
    const why = "code" in saved ? null : mismatch(saved, { ...asked, shard: saved.shard }, path, out);
    if (why !== null) return why;
  }
  return null;
}

function mismatch(saved: AnyShard, asked: AnyShard, path: string, out: string): Refusal | null {
  const code = "CAMPAIGN_DIFFERS";
  if (commandOf(saved) !== commandOf(asked)) {
    const message = `The folder holds a ${saved.format === 1 ? "campaign" : "sweep"} with other options.`;
    return {
      code,
      message,
      value: path,
      next: `name another --out, or go on with: ${commandOf(saved)} --out ${quoted(out)}`,
    };
  }
  if (digestOf(saved) === digestOf(asked)) return null;
  const message = "The folder holds this sweep, played with another build of vigosim or another text of the scenario.";
  return { code, message, value: path, next: "name another --out, or leave it out to get a new folder" };
}

function commandOf(shard: AnyShard): string {
  return shard.format === 1 ? `vigosim campaign ${optionsOf(shard)}` : sweepCommandOf(shard);
}

/** A campaign may go on with another build, since it compares nothing. */
function digestOf(shard: AnyShard): string | null {
  return shard.format === 1 ? null : shard.plan.digest;
}

/** Saves the shard, unless another command has taken the folder. Returns the message of a failure, or null. */
function save(shard: AnyShard, out: string): string | null {
  const saved = savedShard(shard, out);
  if ("code" in saved) return refusalText(saved);
  const why = writeShard(out, shard);
  return why === null ? null : unwrittenText(why);
}

function shardOf(text: string): [number, number] {
  const [, shard = 0, shards = 0] = /^(\d+)\/(\d+)$/u.exec(text)?.map(Number) ?? [];
  if (shard >= 1 && shard <= shards && shards <= shardsMax) return [shard, shards];
  throw new InvalidArgumentError(`A shard is I/N, such as 1/4: I counts from 1 to N, and N is at most ${shardsMax}.`);
}
