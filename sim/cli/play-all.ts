/**
 * Plays many runs, in this thread or in several, and yields their results in the order of the requests. A run depends
 * on its scenario and seed alone, so any thread may play it. Threads end with their process.
 */
import { setImmediate as nextTurn } from "node:timers/promises";
import type { ScenarioFile } from "../host/files.ts";
import { isLarge } from "../host/heap.ts";
import type { RunMode } from "../report/verdict-text.ts";
import { playOrder, type PlayOrder, type PlayResult } from "./play-order.ts";
import { inThreads, threadOf } from "./threads.ts";

/** The data that a worker starts with. */
export interface WorkerStart {
  readonly files: readonly ScenarioFile[];
  readonly mode: RunMode;
}

/** Yields each result once all earlier ones are there. Throws when the simulator itself fails. */
export async function* playAll(
  files: readonly ScenarioFile[],
  orders: Iterator<PlayOrder>,
  mode: RunMode,
  jobs: number,
): AsyncGenerator<PlayResult> {
  if (jobs > 1 || files.some(({ scenario }) => isLarge(scenario))) {
    const start: WorkerStart = { files, mode };
    yield* inThreads<PlayOrder, PlayResult>(threadOf("run", start), orders, jobs);
    return;
  }
  for (let next = orders.next(); next.done !== true; next = orders.next()) {
    yield playOrder(files, next.value, mode);
    // Lets the process notice a closed output pipe between two runs.
    await nextTurn();
  }
}
