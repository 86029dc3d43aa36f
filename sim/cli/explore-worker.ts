/** The entry of a build with a planted bug, whose thread explores small histories. */
import "../../src/adapters/crypto/install-sha256.ts";
import { workerData } from "node:worker_threads";
import { exploring } from "../fuzz/explore/explorer.ts";
import type { OrderName } from "../fuzz/explore/orders.ts";
import { serveOrders } from "./threads.ts";

serveOrders(exploring(workerData as OrderName[]));
