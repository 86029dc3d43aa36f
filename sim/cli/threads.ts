/**
 * A pool of worker threads for playing many runs at once. An order is a message that asks a thread for one piece of
 * work. The results come in the sequence in which the orders were given, whichever thread finishes first.
 */
import { once, setMaxListeners } from "node:events";
import { extname } from "node:path";
import { parentPort, Worker, type ResourceLimits } from "node:worker_threads";
import { required } from "../../src/core/kernel/assert.ts";
import { errorCode } from "../host/failures.ts";

/**
 * A thread that plays gets a young generation four times as large as V8's own choice: a check-in leaves little behind,
 * but events that wait for minutes are copied each time it is full. The young generation is three semi-spaces.
 */
export const semiSpaceMb = 64;
export const playingThread: ResourceLimits = { maxYoungGenerationSizeMb: 3 * semiSpaceMb };
/** The largest number of results that wait in memory for an earlier one. */
const aheadMax = 1_000;
/** The time after which an order counts as hung. A run takes less than a second, and its shrinking a minute. */
export const hangMs = 600_000;
/** The number of timer ticks into which `askThread` divides its time limit. */
const ticks = 10;

/** An order that hung, or ran out of memory. Its thread cannot be used again. */
export class LostOrder extends Error {}

/** Keeps the pool going when an order is lost: the order gets a result, and a new thread takes the next. */
interface Supervision<Order, Result> {
  /** An order that takes longer counts as lost. */
  readonly afterMs: number;
  /** Ends the orders that are under way. Its reason is their `LostOrder`. */
  readonly giveUp?: AbortSignal;
  readonly resultOf: (order: Order, why: string) => Result;
  /** Sees each result of a thread as it arrives, before the next order is taken. */
  readonly onResult?: ((result: Result) => void) | undefined;
}

/** A program that calls `serveOrders`, and the data that it starts with. */
interface Thread {
  readonly program: URL;
  readonly workerData?: unknown;
}

export type WorkName = "run" | "fuzz" | "sweep" | "rehearse" | "explore";

/** A thread of vigosim itself (thread-work.ts). */
export function threadOf(work: WorkName, start: unknown): Thread {
  return { program: new URL(`../main${extname(import.meta.url)}`, import.meta.url), workerData: { work, start } };
}

/** Starts up to `jobs` such threads. */
export async function* inThreads<Order, Result>(
  { program, workerData }: Thread,
  orders: Iterator<Order>,
  jobs: number,
  supervision?: Supervision<Order, Result>,
): AsyncGenerator<Result> {
  const workers = new Set<Worker>();
  const results: Promise<Result>[] = [];
  const idle: Worker[] = [];
  let isOver = false;
  if (supervision?.giveUp !== undefined) setMaxListeners(jobs, supervision.giveUp);
  const dispatch = (): void => {
    if (isOver) return;
    while (results.length < aheadMax && (idle.length > 0 || workers.size < jobs)) {
      const next = orders.next();
      if (next.done === true) return;
      const worker = idle.pop() ?? new Worker(program, { workerData, resourceLimits: playingThread });
      workers.add(worker);
      const result = work(worker, next.value);
      // It is awaited later; until then a rejection must not count as unhandled.
      result.catch(() => undefined);
      results.push(result);
    }
  };
  const work = async (worker: Worker, order: Order): Promise<Result> => {
    try {
      const result = (await askThread(worker, order, supervision?.afterMs, supervision?.giveUp)) as Result;
      supervision?.onResult?.(result);
      idle.push(worker);
      return result;
    } catch (caught) {
      if (supervision === undefined || !(caught instanceof LostOrder)) throw caught;
      await worker.terminate();
      workers.delete(worker);
      return supervision.resultOf(order, caught.message);
    } finally {
      dispatch();
    }
  };
  try {
    dispatch();
    for (let result = results.shift(); result !== undefined; result = results.shift()) {
      dispatch();
      yield await result;
    }
  } finally {
    isOver = true;
    await Promise.all([...workers].map((worker) => worker.terminate()));
  }
}

/** Sends one order and awaits its result. The limit is counted in ticks, so that time in suspension does not count. */
export async function askThread(
  worker: Worker,
  order: unknown,
  limitMs?: number,
  giveUp?: AbortSignal,
): Promise<unknown> {
  const end = new AbortController();
  let left = ticks;
  const tick = (): void => {
    if (--left === 0) end.abort(new LostOrder(`The run did not end within ${Number(limitMs) / 1_000} s.`));
  };
  const timer = limitMs === undefined ? undefined : setInterval(tick, limitMs / ticks).unref();
  const onExit = (code: number): void => end.abort(new Error(`The thread ended with ${code}.`));
  const onGiveUp = (): void => end.abort(giveUp?.reason);
  giveUp?.addEventListener("abort", onGiveUp);
  worker.once("exit", onExit).postMessage(order);
  try {
    return ((await once(worker, "message", { signal: end.signal })) as unknown[])[0];
  } catch (caught) {
    const code = errorCode(caught);
    if (code === "ABORT_ERR") throw end.signal.reason;
    throw code === "ERR_WORKER_OUT_OF_MEMORY" ? new LostOrder("The run ran out of memory.") : caught;
  } finally {
    clearInterval(timer);
    giveUp?.removeEventListener("abort", onGiveUp);
    worker.off("exit", onExit);
  }
}

/** Answers orders inside a thread. An exception of `work` ends the thread, and `askThread` throws it again. */
export function serveOrders(work: (order: never) => unknown): void {
  const port = required(parentPort, "a worker runs outside a worker thread");
  port.on("message", (order: unknown) => {
    void Promise.resolve(work(order as never)).then((result) => port.postMessage(result));
  });
}
