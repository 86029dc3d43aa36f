/**
 * The runner behind `vigosim fuzz`, `vigosim campaign` and `npm run fuzz`. It plays seeds in threads until they or the
 * time run out, shows its progress, and shrinks and saves the first failure of each cause.
 */
import { randomInt } from "node:crypto";
import { join } from "node:path";
import { countText } from "../../src/adapters/wording/amount-text.ts";
import { findCause, type Cause } from "../campaign/causes.ts";
import { lostAround, type AroundOrder } from "../campaign/play-around.ts";
import { lostSeed, type SeedOrder, type SeedResult } from "../campaign/play-seed.ts";
import { unwrittenText, writePieces } from "../host/out-file.ts";
import { supervised, type Limits } from "./supervised-threads.ts";

/** A random scenario of a topic, or random faults around a written one. */
export type Seed =
  | Pick<SeedOrder, "topic" | "seed" | "aimBy">
  | Pick<AroundOrder, "around" | "seed" | "failOnLimitations">;

/** Once the time is over, shrinking ends with what it has. */
export interface Search extends Limits {
  /** The folder for the files of failures. */
  readonly out: string;
  readonly bytes: boolean;
  /** The causes that were found before. */
  readonly causes?: readonly Cause[];
}

export interface PlayedSeed extends SeedResult {
  /** The first failure of the same cause, whose file has been written. It is `failure` itself if the cause is new. */
  readonly first: Cause | null;
}

export function freshSeed(): number {
  return randomInt(1_000_000_000);
}

/** Yields the results in the order of the seeds. A seed that hangs or runs out of memory is a failure. */
export async function* playSeeds(seeds: Iterable<Seed>, search: Search): AsyncGenerator<PlayedSeed> {
  const { out, bytes: inBytes, realCrypto = false } = search;
  // Threads learn of a cause as soon as it is found, whereas the caller gets it when its seed has its turn.
  const known = [...(search.causes ?? [])];
  const reported = [...known];
  function* orders(): Generator<SeedOrder | AroundOrder> {
    for (const seed of seeds) yield { ...seed, inBytes, realCrypto, known };
  }
  const work = {
    name: "fuzz" as const,
    doneText: (done: number) => countText(done, "seed"),
    lost: lostResult,
    onResult: ({ failure }: SeedResult) => {
      if (failure !== null) firstOfCause(known, failure);
      return failure !== null;
    },
  };
  for await (const result of supervised(orders(), work, search)) {
    const { failure } = result;
    const first = failure === null ? null : firstOfCause(reported, failure);
    const why = first !== null && first === failure ? writePieces(join(out, first.file), [first.scenario]) : null;
    if (why !== null) process.stderr.write(unwrittenText(why));
    yield { ...result, first };
  }
}

function lostResult(order: SeedOrder | AroundOrder, why: string): SeedResult {
  return "around" in order ? lostAround(order, why) : lostSeed(order, why);
}

/** The entry of the list that has the same cause. Without one, the failure becomes that entry. */
function firstOfCause(causes: Cause[], failure: Cause): Cause {
  const first = findCause(causes, failure.key, failure.needs);
  if (first === undefined) causes.push(failure);
  return first ?? failure;
}
