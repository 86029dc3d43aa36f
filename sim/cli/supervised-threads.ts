/**
 * Plays the orders of a long command in threads, until they or the time run out. It shows the progress, and gives up a
 * run that hangs. `vigosim fuzz`, `campaign` and `sweep` all play this way.
 */
import { spanText } from "../report/verdict-text.ts";
import { progressEveryMs, withProgress } from "./progress.ts";
import { hangMs, inThreads, LostOrder, threadOf, type WorkName } from "./threads.ts";

export interface Limits {
  readonly jobs: number;
  /** After so long, or after `stop`, no order begins. */
  readonly minutes?: number;
  readonly stop: AbortSignal;
  /** The number of orders, if they have an end. */
  readonly count?: number;
  /** Whether the caller prints a line for each result, which shows the progress well enough. */
  readonly printsEach?: boolean;
  /** Runs with real signatures take ten times as long, and get ten times the patience. */
  readonly realCrypto?: boolean;
}

interface Work<Order, Result> {
  /** Its threads start with an `Int32Array`, whose first number becomes 1 when the time is over. */
  readonly name: WorkName;
  /** How a line of progress says that so many orders are done. */
  readonly doneText: (done: number) => string;
  /** The result of an order that hung or ran out of memory. */
  readonly lost: (order: Order, why: string) => Result;
  /** Sees each result of a thread as it arrives, before the next order is taken. Returns whether it is a failure. */
  readonly onResult: (result: Result) => boolean;
}

const tickMs = 250;
/** A run takes seconds. One that goes on for so long after the end counts as hung, or no short search would see a hang. */
const overtimeMs = 60_000;

/** Yields the results in the sequence of the orders. */
export async function* supervised<Order, Result>(
  orders: Iterable<Order>,
  { name, doneText, lost, onResult }: Work<Order, Result>,
  { jobs, minutes = Infinity, stop, count, printsEach = false, realCrypto = false }: Limits,
): AsyncGenerator<Result> {
  const slowness = realCrypto ? 10 : 1;
  const beganMs = performance.now();
  const isOver = (): boolean => stop.aborted || performance.now() - beganMs >= minutes * 60_000;
  function* inTime(): Generator<Order> {
    for (const order of orders) {
      if (isOver()) return;
      yield order;
    }
  }

  let played = 0;
  let failed = 0;
  const tally = (result: Result): void => {
    played++;
    if (onResult(result)) failed++;
  };
  const barLength = process.stderr.isTTY && minutes === Infinity ? (count ?? 0) : 0;
  const showProgress = (): void => {
    if (printsEach || barLength > 0 || isOver()) return;
    process.stderr.write(`${spanText(performance.now() - beganMs)}: ${doneText(played)}, ${failed} failed\n`);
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
  const supervision = { afterMs: slowness * hangMs, giveUp: giveUp.signal, resultOf: lost, onResult: tally };
  try {
    yield* withProgress(inThreads(threadOf(name, stopFlag), inTime(), jobs, supervision), barLength, !printsEach);
  } finally {
    for (const timer of timers) clearInterval(timer);
  }
}
