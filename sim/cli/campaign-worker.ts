/** A thread that plays the seeds of `playSeeds`. */
import { workerData } from "node:worker_threads";
import { playAround, type AroundOrder } from "../campaign/play-around.ts";
import { playSeed, type SeedOrder } from "../campaign/play-seed.ts";
import { serveOrders } from "./threads.ts";

/** Shared with the main thread, which sets it to 1 to cut shrinking short. */
const stopFlag = workerData as Int32Array;
const host = { nowMs: () => performance.now(), isStopped: () => Atomics.load(stopFlag, 0) === 1 };

serveOrders((order: SeedOrder | AroundOrder) => ("around" in order ? playAround(order, host) : playSeed(order, host)));
