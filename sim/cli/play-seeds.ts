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
import { spanText } from "../report/verdict-text.ts";
import { progressEveryMs, withProgress } from "./progress.ts";
import { hangMs, inThreads, LostOrder } from "./threads.ts";

/** A random scenario of a topic, or random faults around a written one. */
export type Seed = Pick<SeedOrder, "topic" | "seed" | "aimBy"> | Pick<AroundOrder, "around" | "seed">;

export interface Search {
  readonly jobs: number;
  /** The folder for the files of failures. */
  readonly out: string;
  readonly bytes: boolean;
  readonly realCrypto?: boolean;
  /** After so long, or after `stop`, no seed begins, and shrinking ends with what it has. */
  readonly minutes?: number;
  readonly stop: AbortSignal;
  /** The number of seeds, if they have an end. */
  readonly count?: number;
  /** Whether the caller prints a line for each seed, which shows the progress well enough. */
  readonly printsEach?: boolean;
  /** The causes that were found before. */
  readonly causes?: readonly Cause[];
}

export interface PlayedSeed extends SeedResult {
  /** The first failure of the same cause, whose file has been written. It is `failure` itself if the cause is new. */
  readonly first: Cause | null;
}

const tickMs = 250;
/** A run takes seconds. One that goes on for so long after the end counts as hung, or no short search would see a hang. */
const overtimeMs = 60_000;

export function freshSeed(): number {
  return randomInt(1_000_000_000);
}

/** Yields the results in the order of the seeds. A seed that hangs or runs out of memory is a failure. */
export async function* playSeeds(seeds: Iterable<Seed>, search: Search): AsyncGenerator<PlayedSeed> {
  const { jobs, out, bytes: inBytes, realCrypto = false, minutes = Infinity, printsEach = false } = search;
  const slowness = realCrypto ? 10 : 1;
  const beganMs = performance.now();
  const isOver = (): boolean => search.stop.aborted || performance.now() - beganMs >= minutes * 60_000;
  // Threads learn of a cause as soon as it is found, whereas the caller gets it when its seed has its turn.
  const known = [...(search.causes ?? [])];
  const reported = [...known];
  let played = 0;
  let failed = 0;
  const onResult = ({ failure }: SeedResult): void => {
    played++;
    if (failure === null) return;
    failed++;
    firstOfCause(known, failure);
  };
  function* orders(): Generator<SeedOrder | AroundOrder> {
    for (const seed of seeds) {
      if (isOver()) return;
      yield { ...seed, inBytes, realCrypto, known };
    }
  }

  const barLength = process.stderr.isTTY && minutes === Infinity ? (search.count ?? 0) : 0;
  const showProgress = (): void => {
    if (printsEach || barLength > 0 || isOver()) return;
    process.stderr.write(`${spanText(performance.now() - beganMs)}: ${countText(played, "seed")}, ${failed} failed\n`);
  };
  const stopFlag = new Int32Array(new SharedArrayBuffer(4));
  const giveUp = new AbortController();
  let lateMs = 0;
  const watchTheEnd = (): void => {
    if (!isOver()) return;
    Atomics.store(stopFlag, 0, 1);
    lateMs += tickMs;
    if (lateMs === slowness * overtimeMs)
      giveUp.abort(new LostOrder(`The run was still going ${spanText(lateMs)} after the search had ended.`));
  };
  const timers = [setInterval(showProgress, progressEveryMs), setInterval(watchTheEnd, tickMs)];

  const supervision = { afterMs: slowness * hangMs, giveUp: giveUp.signal, resultOf: lostResult, onResult };
  const results = inThreads(new URL("./campaign-worker.js", import.meta.url), stopFlag, orders(), jobs, supervision);
  try {
    for await (const result of withProgress(results, barLength, !printsEach)) {
      const { failure } = result;
      const first = failure === null ? null : firstOfCause(reported, failure);
      const why = first !== null && first === failure ? writePieces(join(out, first.file), [first.scenario]) : null;
      if (why !== null) process.stderr.write(unwrittenText(why));
      yield { ...result, first };
    }
  } finally {
    for (const timer of timers) clearInterval(timer);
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
