/** A pool of threads that work off orders; the results come in the order of the requests. */
import { parentPort, Worker } from "node:worker_threads";
import { required } from "../../src/core/kernel/assert.ts";
import { playingThread } from "./thread-limits.ts";

/** The largest number of results that wait in memory for an earlier one. */
const aheadMax = 1_000;

/** Starts up to `jobs` threads of a program that calls `serveOrders`, each with `start` as its data. */
export async function* inThreads<Result>(
  program: URL,
  start: unknown,
  orders: Iterator<object>,
  jobs: number,
): AsyncGenerator<Result> {
  const workers: Worker[] = [];
  const waiting = new Map<number, { resolve: (played: Result) => void; reject: (why: unknown) => void }>();
  const results: Promise<Result>[] = [];
  const idle: Worker[] = [];
  let requested = 0;
  const dispatch = (): void => {
    while (results.length < aheadMax) {
      if (idle.length === 0 && workers.length === jobs) return;
      const next = orders.next();
      if (next.done === true) return;
      const worker = idle.pop() ?? startWorker();
      const number = requested++;
      const result = new Promise<Result>((resolve, reject) => waiting.set(number, { resolve, reject }));
      // It is awaited later; until then a rejection must not count as unhandled.
      result.catch(() => undefined);
      results.push(result);
      worker.postMessage({ number, order: next.value });
    }
  };
  const startWorker = (): Worker => {
    const worker = new Worker(program, { workerData: start, resourceLimits: playingThread });
    workers.push(worker);
    worker.on("message", ({ number, played }: { number: number; played: Result }) => {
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

/** The other end, in the thread. What `work` throws ends the thread, and `inThreads` throws it. */
export function serveOrders(work: (order: never) => unknown): void {
  const port = required(parentPort, "a worker runs outside a worker thread");
  port.on("message", ({ number, order }: { readonly number: number; readonly order: never }) => {
    void Promise.resolve(work(order)).then((played) => port.postMessage({ number, played }));
  });
}
