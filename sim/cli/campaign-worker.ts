/** A thread that plays seeds of a campaign. */
import { playSeed } from "../campaign/play-seed.ts";
import { serveOrders } from "./threads.ts";

serveOrders(playSeed);
