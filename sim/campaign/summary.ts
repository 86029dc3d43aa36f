/** The sum of shards, of one campaign or of several (CP-4). */
import { mergeCauses } from "./causes.ts";
import type { Cause } from "./causes.ts";
import { addCoverage } from "./coverage.ts";
import type { Coverage } from "./coverage.ts";
import { newShard, optionsOf, seedsOf } from "./shard.ts";
import type { Shard } from "./shard.ts";

export interface Summary {
  /** Seeds that several campaigns played count once. */
  readonly seeds: number;
  readonly aimed: number;
  readonly failed: number;
  readonly wall_ms: number;
  readonly versions: readonly string[];
  readonly unfinished: readonly { readonly options: string; readonly seeds_left: number }[];
  readonly causes: readonly Cause[];
  readonly coverage: Coverage;
}

/** Every shard of the campaigns that these belong to: the furthest of its copies, or an empty one. */
export function allShards(found: readonly Shard[]): Shard[] {
  const all = new Map<string, Shard>();
  for (const one of found.toSorted((a, b) => a.played - b.played)) {
    if (!all.has(optionsOf(one))) {
      for (let shard = 1; shard <= one.plan.shards; shard++)
        all.set(optionsOf({ ...one, shard }), newShard(one.plan, shard));
    }
    all.set(optionsOf(one), one);
  }
  return [...all.values()];
}

export function summaryOf(shards: readonly Shard[]): Summary {
  const coverage: Coverage = {};
  for (const shard of shards) addCoverage(coverage, Object.entries(shard.coverage));
  const causes = mergeCauses(shards.flatMap((shard) => shard.causes));
  const unfinished = shards.map((shard) => {
    const { first, end } = seedsOf(shard);
    return { options: optionsOf(shard), seeds_left: end - first - shard.played };
  });
  return {
    seeds: distinctSeeds(shards),
    aimed: shards.reduce((sum, { aimed }) => sum + aimed, 0),
    failed: causes.reduce((sum, { count }) => sum + count, 0),
    wall_ms: Math.round(shards.reduce((sum, { wall_ms }) => sum + wall_ms, 0)),
    versions: [...new Set(shards.flatMap(({ versions }) => versions))],
    unfinished: unfinished.filter(({ seeds_left }) => seeds_left > 0),
    causes,
    coverage,
  };
}

function distinctSeeds(shards: readonly Shard[]): number {
  let [seeds, reached] = [0, 0];
  for (const shard of shards.toSorted((a, b) => seedsOf(a).first - seedsOf(b).first)) {
    const { first } = seedsOf(shard);
    const from = Math.max(first, reached);
    reached = Math.max(from, first + shard.played);
    seeds += reached - from;
  }
  return seeds;
}
