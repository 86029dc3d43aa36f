/** Reads and writes shards. Each has one file, which is replaced whole, so a process may die at any moment. */
import { existsSync, readdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from "node:fs";
import { randomUUID } from "node:crypto";
import { join } from "node:path";
import type { Refusal } from "../../src/core/kernel/refusal.ts";
import { quoted } from "../../src/core/kernel/text.ts";
import { seedsOf, shardSchema, type Shard } from "../campaign/shard.ts";
import { whyNot } from "../host/out-file.ts";
import { runsOf, sweepShardSchema, type SweepShard } from "../sweep/shard.ts";

/** The shard of a campaign has the format 1. */
export type AnyShard = Shard | SweepShard;

const bytesMax = 64 * 1_048_576;

export function shardPath(folder: string, { plan, shard }: AnyShard): string {
  return join(folder, `shard-${shard}-of-${plan.shards}.json`);
}

/** The path itself if it is a file, or else all shard files below it. */
export function shardPaths(path: string, isDeep = true): string[] {
  if (!statSync(path).isDirectory()) return [path];
  return readdirSync(path)
    .flatMap((name) => {
      const below = join(path, name);
      // This folder lies at the top of a mounted volume, and only root may read it.
      if (name === "lost+found") return [];
      if (existsSync(below) && statSync(below).isDirectory()) return isDeep ? shardPaths(below) : [];
      return /^shard-\d+-of-\d+\.json$/u.test(name) ? below : [];
    })
    .sort();
}

export function readShard(path: string): AnyShard | Refusal {
  const status = statSync(path);
  const json = status.isFile() && status.size <= bytesMax ? jsonOf(path) : null;
  const data = shardSchema.safeParse(json).data ?? sweepShardSchema.safeParse(json).data;
  if (data !== undefined) {
    const { first, end } = data.format === 1 ? seedsOf(data) : runsOf(data);
    if (data.shard <= data.plan.shards && data.played <= end - first) return data;
  }
  const message = "This is not the file of a shard, or it is damaged, or a newer vigosim wrote it.";
  return {
    code: "SHARD_UNREADABLE",
    message,
    value: path,
    next: `move ${quoted(path)} away and play that shard again`,
  };
}

/** Returns why it failed, or null. */
export function writeShard(folder: string, shard: AnyShard): string | null {
  const aside = join(folder, `.${randomUUID()}`);
  return whyNot(() => {
    try {
      writeFileSync(aside, `${JSON.stringify(shard)}\n`, { flush: true });
      renameSync(aside, shardPath(folder, shard));
    } finally {
      rmSync(aside, { force: true });
    }
  });
}

function jsonOf(path: string): unknown {
  const text = readFileSync(path, "utf8");
  try {
    return JSON.parse(text.trim());
  } catch {
    return null;
  }
}
