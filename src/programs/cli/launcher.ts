/** The entry of the built vigocli. It runs the bundle of main.ts, which lies beside it. */
import { startCached } from "./cached-start.ts";

const bundle = process.getBuiltinModule("node:url").fileURLToPath(new URL("program.cjs", import.meta.url));
startCached(bundle, import.meta.url);
