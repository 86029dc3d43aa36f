/**
 * Plays many runs, in this thread or in several, and yields their results in the order of the requests. A run depends
 * on its scenario and seed alone, so any thread may play it (SM-14). Threads end with their process.
 */
import { setImmediate as nextTurn } from "node:timers/promises";
import { Worker } from "node:worker_threads";
import { required } from "../../src/core/kernel/assert.ts";
import type { ScenarioFile } from "./files.ts";
import type { RunMode } from "./run-mode.ts";
import type { PlayOrder, PlayResult } from "./play-order.ts";
import { playOrder } from "./play-order.ts";
import { playingThread } from "./thread-limits.ts";

/** The data that a worker starts with. */
export interface WorkerStart {
  readonly files: readonly ScenarioFile[];
  readonly mode: RunMode;
}

/** The largest number of results that wait in memory for an earlier one. */
const aheadMax = 1_000;

/** Yields each result once all earlier ones are there. Throws when the simulator itself fails. */
export async function* playAll(
  files: readonly ScenarioFile[],
  orders: Iterator<PlayOrder>,
  mode: RunMode,
  jobs: number,
): AsyncGenerator<PlayResult> {
  if (jobs > 1) {
    yield* playInThreads({ files, mode }, orders, jobs);
    return;
  }
  for (let next = orders.next(); next.done !== true; next = orders.next()) {
    yield playOrder(files, next.value, mode);
    // Lets the process notice a closed output pipe between two runs.
    await nextTurn();
  }
}

/** The same in threads that have room for garbage, also when there is only one. */
export async function* playInThreads(
  start: WorkerStart,
  orders: Iterator<PlayOrder>,
  jobs: number,
): AsyncGenerator<PlayResult> {
  const workers: Worker[] = [];
  const waiting = new Map<number, { resolve: (played: PlayResult) => void; reject: (why: unknown) => void }>();
  const results: Promise<PlayResult>[] = [];
  const idle: Worker[] = [];
  let requested = 0;
  const dispatch = (): void => {
    while (results.length < aheadMax) {
      if (idle.length === 0 && workers.length === jobs) return;
      const next = orders.next();
      if (next.done === true) return;
      const worker = idle.pop() ?? startWorker();
      const number = requested++;
      const result = new Promise<PlayResult>((resolve, reject) => waiting.set(number, { resolve, reject }));
      // It is awaited later; until then a rejection must not count as unhandled.
      result.catch(() => undefined);
      results.push(result);
      worker.postMessage({ number, order: next.value });
    }
  };
  const startWorker = (): Worker => {
    const worker = new Worker(new URL("./play-worker.js", import.meta.url), {
      workerData: start,
      resourceLimits: playingThread,
    });
    workers.push(worker);
    worker.on("message", ({ number, played }: { number: number; played: PlayResult }) => {
      required(waiting.get(number), "a result belongs to no run").resolve(played);
      waiting.delete(number);
      idle.push(worker);
      dispatch();
    });
    worker.on("error", (why) => {
      for (const { reject } of waiting.values()) reject(why);
    });
    return worker;
  };
  try {
    dispatch();
    for (let result = results.shift(); result !== undefined; result = results.shift()) {
      dispatch();
      yield await result;
    }
  } finally {
    await Promise.all(workers.map((worker) => worker.terminate()));
  }
}
