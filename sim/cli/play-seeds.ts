/** Plays random scenarios in threads and shrinks those that fail, for `campaign`, `fuzz` and `npm run fuzz`. */
import { join } from "node:path";
import type { Cause } from "../campaign/causes.ts";
import { lostSeed, type SeedOrder, type SeedResult } from "../campaign/play-seed.ts";
import type { Topic } from "../fuzz/generated-scenario.ts";
import { unwrittenText, writePieces } from "../host/out-file.ts";
import { repeatCommand, type RunReport, type RunMode } from "../report/verdict-text.ts";
import { hangMs, inThreads } from "./threads.ts";

interface SeedsOptions {
  readonly jobs: number;
  /** A seed that takes longer, with its shrinking, counts as hanging. */
  readonly limitMs?: number;
  /** Ends the shrinking that is under way: its failure is reported as small as it has become. */
  readonly stopShrinking?: AbortSignal;
  readonly onResult?: (result: SeedResult) => void;
}

/** Yields the results in the order of the seeds. A seed that hangs or runs out of memory is a failure. */
export function playSeeds(orders: Iterator<SeedOrder>, options: SeedsOptions): AsyncGenerator<SeedResult> {
  const { jobs, limitMs = hangMs, stopShrinking, onResult } = options;
  const stopFlag = new Int32Array(new SharedArrayBuffer(4));
  stopShrinking?.addEventListener("abort", () => Atomics.store(stopFlag, 0, 1));
  const program = new URL("./campaign-worker.js", import.meta.url);
  return inThreads(program, stopFlag, orders, jobs, { afterMs: limitMs, resultOf: lostSeed, onResult });
}

export interface FuzzOrder extends RunMode {
  readonly about: Topic;
  /** The folder for the scenarios that failed. */
  readonly out: string;
  readonly jobs: number;
}

export interface FuzzRun {
  readonly run: RunReport;
  /** Whether it is the first run that fails in this way. */
  readonly isNewFailure: boolean;
  /** For a failed run, the command that plays the file of its failure. */
  readonly repeat: string;
}

/**
 * Plays the seeds of one topic without aimed faults. The first run that fails in some way is shrunk and written to a
 * file; later runs that fail alike name that file. After `stop` no further seed begins.
 */
export async function* fuzzRuns(order: FuzzOrder, seeds: Iterable<number>, stop: AbortSignal): AsyncGenerator<FuzzRun> {
  const { about: topic, bytes: inBytes, realCrypto, jobs } = order;
  const known = new Map<string, Cause>();
  function* orders(): Generator<SeedOrder> {
    for (const seed of seeds) {
      if (stop.aborted) return;
      yield { topic, seed, inBytes, realCrypto, aimBy: null, known: [...known.values()] };
    }
  }
  const results = playSeeds(orders(), {
    jobs,
    limitMs: realCrypto ? 10 * hangMs : hangMs,
    stopShrinking: stop,
    // A cause normally matches only scenarios with the kinds of events in its `needs`. With an empty list it matches
    // every failure in the same words, so that none of them is shrunk again.
    onResult: ({ failure }) => failure !== null && known.set(failure.key, { ...failure, needs: [] }),
  });
  const firstRuns = new Map<string, RunReport>();
  for await (const { report, shrunk, failure } of results) {
    const first = failure === null ? undefined : firstRuns.get(failure.key);
    if (failure === null) yield { run: report, isNewFailure: false, repeat: "" };
    else if (first !== undefined)
      yield { run: { ...report, file: first.file }, isNewFailure: false, repeat: repeatCommand(first, order) };
    else {
      const run = { ...(shrunk ?? report), file: join(order.out, failure.file) };
      const why = writePieces(run.file, [failure.scenario]);
      if (why !== null) process.stderr.write(unwrittenText(why));
      firstRuns.set(failure.key, run);
      yield { run, isNewFailure: true, repeat: repeatCommand(run, order) };
    }
  }
}
