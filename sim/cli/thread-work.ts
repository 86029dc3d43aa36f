/** What the threads of vigosim do. They run the script of vigosim itself, so that it is bundled and compiled only once. */
import { workerData } from "node:worker_threads";
import { playAround, type AroundOrder } from "../campaign/play-around.ts";
import { playSeed, type SeedOrder } from "../campaign/play-seed.ts";
import { exploring } from "../fuzz/explore/explorer.ts";
import type { Case, Stage } from "../rehearsal/cases.ts";
import { playCase } from "../rehearsal/outcome.ts";
import type { WorkerStart } from "./play-all.ts";
import { playOrder, type PlayOrder } from "./play-order.ts";
import { playSweepOrder } from "./sweep-order.ts";
import { serveOrders, type WorkName } from "./threads.ts";

/** Each takes the data that its thread starts with, and returns the function that answers an order. */
const works = {
  run({ files, mode }: WorkerStart) {
    return (order: PlayOrder) => playOrder(files, order, mode);
  },
  /** The main thread sets `stopFlag` to 1 to cut shrinking short. */
  fuzz(stopFlag: Int32Array) {
    const host = { nowMs: () => performance.now(), isStopped: () => Atomics.load(stopFlag, 0) === 1 };
    return (order: SeedOrder | AroundOrder) => ("around" in order ? playAround(order, host) : playSeed(order, host));
  },
  sweep: () => playSweepOrder,
  rehearse: (stage: Stage) => (one: Case) => playCase(stage, one),
  explore: exploring,
};

export function serveWork(): void {
  const { work, start } = workerData as { work: WorkName; start: never };
  serveOrders(works[work](start));
}
