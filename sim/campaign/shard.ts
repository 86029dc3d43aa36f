/** A shard is one part of a campaign's range of seeds. Its file has the plan and all that it has found so far. */
import { z } from "zod";
import { reachedInTodaysWords } from "../scenario/spellings.ts";
import { required } from "../../src/core/kernel/assert.ts";
import { allTopics, type Topic } from "../fuzz/topics.ts";
import { causeSchema } from "./causes.ts";

export const shardsMax = 10_000;
const count = z.int().min(0);

/** What all shards of a campaign have in common. */
const planSchema = z.object({
  seeds: z.tuple([count, count]),
  topics: z.array(z.enum(allTopics)).min(1),
  shards: count.min(1).max(shardsMax),
  aim_every: count,
  bytes: z.boolean(),
});
export type Plan = z.infer<typeof planSchema>;

/** What the shards of campaigns and of sweeps have alike. */
export const shardFields = {
  /** The number of this shard, counted from 1. */
  shard: count.min(1),
  /** How many of its seeds or runs are done, counted from the first. */
  played: count,
  wall_ms: z.number().min(0),
};

export const shardSchema = z.object({
  format: z.literal(1),
  plan: planSchema,
  ...shardFields,
  aimed: count,
  /** The software versions that played them. */
  versions: z.array(z.string()),
  coverage: z.record(z.string(), count),
  /** The number of seeds that reached each thing that reach.ts names. Stored shards may lack this and the next. */
  reached: z.record(z.string(), count).transform(reachedInTodaysWords).default({}),
  /** The sums that counts.ts names. */
  counts: z.record(z.string(), count).default({}),
  causes: z.array(causeSchema),
});
export type Shard = z.infer<typeof shardSchema>;

export function newShard(plan: Plan, shard: number): Shard {
  return {
    format: 1,
    plan,
    shard,
    played: 0,
    aimed: 0,
    wall_ms: 0,
    versions: [],
    coverage: {},
    reached: {},
    counts: {},
    causes: [],
  };
}

/** The seeds of a shard: from `first` up to, but without, `end` (CP-1). */
export function seedsOf({ plan, shard }: Pick<Shard, "plan" | "shard">): { first: number; end: number } {
  const [first, last] = plan.seeds;
  return partOf(first, last - first + 1, shard, plan.shards);
}

/** One of `shards` even parts of the `size` numbers that begin with `from`. */
export function partOf(from: number, size: number, shard: number, shards: number): { first: number; end: number } {
  const after = (parts: number): number => from + Math.floor((parts * size) / shards);
  return { first: after(shard - 1), end: after(shard) };
}

/**
 * Lists every shard of the plans that these have, in order: the copy that has played most, or an empty shard if none
 * was found. Each has the folder in which it can be resumed.
 */
export function everyShard<One extends { plan: { shards: number }; shard: number; played: number }>(
  found: readonly (One & { readonly folder: string })[],
  emptyShard: (plan: One["plan"], shard: number) => One,
): (One & { readonly folder: string })[] {
  const byPlan = new Map<string, (One & { readonly folder: string })[]>();
  for (const one of found.toSorted((a, b) => a.played - b.played)) {
    const { plan, folder } = one;
    const key = JSON.stringify(plan);
    const all =
      byPlan.get(key) ?? Array.from({ length: plan.shards }, (_, at) => ({ ...emptyShard(plan, at + 1), folder }));
    all[one.shard - 1] = one;
    byPlan.set(key, all);
  }
  return [...byPlan.values()].flat();
}

export function topicOf(plan: Pick<Plan, "topics">, seed: number): Topic {
  return required(plan.topics[seed % plan.topics.length], "a campaign has no topic");
}

/** Whether the seed gets an aimed run. The seeds are counted in rounds of topics, so that each topic has its share. */
export function isAimed(plan: Plan, seed: number): boolean {
  return plan.aim_every > 0 && Math.floor(seed / plan.topics.length) % plan.aim_every === 0;
}

/** The options of `vigosim campaign` that make this shard. */
export function optionsOf({ plan, shard }: Pick<Shard, "plan" | "shard">): string {
  const which = `--seeds ${plan.seeds.join("..")} --shard ${shard}/${plan.shards} --about ${plan.topics.join(",")}`;
  return `${which} --aim-every ${plan.aim_every}${plan.bytes ? " --bytes" : ""}`;
}
