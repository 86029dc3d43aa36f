/** A thread that plays the requested runs one after the other, and sends back their results. */
import { workerData } from "node:worker_threads";
import type { WorkerStart } from "./play-all.ts";
import { playOrder, type PlayOrder } from "./play-order.ts";
import { serveOrders } from "./threads.ts";

const { files, mode } = workerData as WorkerStart;

serveOrders((order: PlayOrder) => playOrder(files, order, mode));
