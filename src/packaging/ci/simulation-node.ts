/**
 * `npm run node24`: prints the folder of the pinned Node that the packages carry, after fetching it if need be. It plays
 * simulations a quarter faster than Node 20, so .ci/run puts it first in PATH for them.
 */
import { resolve } from "node:path";
import { pinnedNodeFolder } from "../pinned.ts";

process.stdout.write(`${pinnedNodeFolder(resolve(".build", "downloads"))}\n`);
