/** Plays random scenarios on a mutant, which is a build with one planted bug, until an oracle finds the bug. */
import { Worker } from "node:worker_threads";
import { topicOf } from "../campaign/shard.ts";
import { topics, type Topic } from "../fuzz/topics.ts";
import { buildMutant } from "../mutants/build.ts";
import type { Mutant } from "../mutants/catalog.ts";
import type { Interval } from "./option-values.ts";
import type { WorkerStart } from "./play-all.ts";
import { playOrder, type PlayOrder, type PlayResult } from "./play-order.ts";
import { askThread, hangMs, playingThread } from "./threads.ts";

/** One mutant as `vigosim mutants -o json` prints it. */
export interface MutantReport {
  readonly name: string;
  readonly area: string;
  readonly bug: string;
  readonly about: Mutant["about"];
  /** A mutant is `broken` if it does not compile, throws or hangs. That says nothing about the oracles. */
  readonly result: "killed" | "survived" | "broken";
  readonly seeds_played: number;
  readonly seeds_to_kill: number | null;
  readonly seed: number | null;
  readonly oracle: string | null;
  /** The violation, or why it is broken. */
  readonly text: string | null;
  /** Seeds that fail without the mutant too, and so kill nothing. */
  readonly failing_anyway: readonly number[];
}

const start: WorkerStart = { files: [], mode: { bytes: false, realCrypto: false, failFast: true } };

export async function tryMutant(root: string, mutant: Mutant, [first, last]: Interval): Promise<MutantReport> {
  const failing: number[] = [];
  let count = 0;
  const report = (result: MutantReport["result"], found: Partial<MutantReport> = {}): MutantReport =>
    mutantReport(mutant, result, { seeds_played: count, failing_anyway: failing, ...found });
  let worker: Worker | undefined;
  try {
    const script = await buildMutant(root, "sim/cli/play-worker.ts", mutant);
    worker = new Worker(script, { eval: true, workerData: start, resourceLimits: playingThread });
    for (let seed = first; seed <= last; seed++) {
      const order: PlayOrder = { file: topicFor(mutant.about, seed), seed, traceTo: null, timeline: "never" };
      count++;
      const played = (await askThread(worker, order, hangMs)) as PlayResult;
      const [violation] = played.report.violations;
      if (violation === undefined) continue;
      // This thread has the code without the bug. The seed kills the mutant only if it passes here.
      if (playOrder([], order, start.mode).report.ok)
        return report("killed", { seeds_to_kill: count, seed, oracle: violation.oracle, text: violation.text });
      failing.push(seed);
    }
    return report("survived");
  } catch (error) {
    return report("broken", { text: causesOf(error) });
  } finally {
    await worker?.terminate();
  }
}

export function mutantReport(
  mutant: Mutant,
  result: MutantReport["result"],
  found: Partial<MutantReport>,
): MutantReport {
  const { name, area, bug, about } = mutant;
  const unfound = { seeds_played: 0, seeds_to_kill: null, seed: null, oracle: null, text: null, failing_anyway: [] };
  return { name, area, bug, about, result, ...unfound, ...found };
}

export function topicFor(about: Mutant["about"], seed: number): Topic {
  return about === "campaign" ? topicOf({ topics }, seed) : about;
}

function causesOf(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  const text = error.message.replaceAll("\n", " ");
  return error.cause === undefined ? text : `${text} ${causesOf(error.cause)}`;
}
