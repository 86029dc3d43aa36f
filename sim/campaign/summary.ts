/**
 * Adds up the results of one campaign of random scenarios, or of several (CP-4). A campaign's range of seeds is split
 * into shards, each of which is played and saved by itself.
 */
import type { Reach } from "../invariants/oracle.ts";
import { mergeCauses, type Cause } from "./causes.ts";
import { figuresOf, type Figures } from "./counts.ts";
import { addCoverage, type Coverage } from "./coverage.ts";
import { featurePairs } from "./features.ts";
import { excusesIn, limitationsIn, neverReached, worstReaches, type NeverReached } from "./reach.ts";
import { everyShard, newShard, optionsOf, seedsOf, topicOf, type Shard } from "./shard.ts";

/** A shard with the folder in which it can be resumed. */
export type LocatedShard = Shard & { readonly folder: string };

export interface Summary extends Figures {
  /** A seed that several campaigns played about one topic counts once. */
  readonly seeds: number;
  readonly aimed: number;
  readonly failed: number;
  readonly wall_ms: number;
  readonly versions: readonly string[];
  readonly unfinished: readonly { readonly options: string; readonly folder: string; readonly seeds_left: number }[];
  readonly causes: readonly Cause[];
  readonly coverage: Coverage;
  /** The number of seeds in which each two features have met, the rarest pair first. */
  readonly feature_pairs: Coverage;
  readonly never_reached: NeverReached;
  /** The number of seeds that met each known limitation, by its id. */
  readonly limitations: Coverage;
  /** The same by title. */
  readonly excused: Coverage;
  /** The bad versions with waves that harmed most machines. */
  readonly worst_reach: readonly Reach[];
}

/** Lists every shard of these shards' campaigns: the copy that has played most, or an empty shard if none was found. */
export function allShards(found: readonly LocatedShard[]): LocatedShard[] {
  return everyShard<Shard>(found, newShard);
}

export function summaryOf(shards: readonly LocatedShard[]): Summary {
  const sumOf = (field: "coverage" | "reached" | "counts"): Coverage => {
    const sum: Coverage = {};
    for (const shard of shards) addCoverage(sum, Object.entries(shard[field]));
    return sum;
  };
  const reached = sumOf("reached");
  const causes = mergeCauses(shards.flatMap((shard) => shard.causes));
  const unfinished = shards.map((shard) => {
    const { first, end } = seedsOf(shard);
    return { options: optionsOf(shard), folder: shard.folder, seeds_left: end - first - shard.played };
  });
  return {
    seeds: distinctSeeds(shards),
    aimed: shards.reduce((sum, { aimed }) => sum + aimed, 0),
    failed: causes.reduce((sum, { count }) => sum + count, 0),
    wall_ms: Math.round(shards.reduce((sum, { wall_ms }) => sum + wall_ms, 0)),
    versions: [...new Set(shards.flatMap(({ versions }) => versions))],
    unfinished: unfinished.filter(({ seeds_left }) => seeds_left > 0),
    causes,
    coverage: sumOf("coverage"),
    ...figuresOf(sumOf("counts")),
    feature_pairs: featurePairs(reached),
    never_reached: neverReached(reached),
    limitations: limitationsIn(reached),
    excused: excusesIn(reached),
    worst_reach: worstReaches(reached),
  };
}

/**
 * Counts the distinct pairs of seed and topic that were played, without visiting each seed: campaigns may overlap.
 * The topics of every campaign repeat after a `round` of seeds, so seeds with the same remainder, their place, have one
 * topic within a campaign. For each place a shard has played a range of rounds, and the ranges of one topic and place
 * are merged.
 */
function distinctSeeds(shards: readonly Shard[]): number {
  const round = shards.reduce((multiple, { plan }) => leastCommonMultiple(multiple, plan.topics.length), 1);
  // For each topic and place in a round, this has the first round that is not counted yet.
  const reached = new Map<string, number>();
  let seeds = 0;
  for (const shard of shards.toSorted((a, b) => seedsOf(a).first - seedsOf(b).first)) {
    const { first } = seedsOf(shard);
    for (let place = 0; place < round; place++) {
      const key = `${topicOf(shard.plan, place)} ${place}`;
      const from = Math.max(Math.ceil((first - place) / round), reached.get(key) ?? 0);
      const end = Math.max(Math.ceil((first + shard.played - place) / round), from);
      reached.set(key, end);
      seeds += end - from;
    }
  }
  return seeds;
}

function leastCommonMultiple(a: number, b: number): number {
  let multiple = a;
  while (multiple % b !== 0) multiple += a;
  return multiple;
}
