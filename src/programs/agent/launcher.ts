/**
 * Where the built vigo begins: sets V8 up for a program that is short or idle, then runs main.ts, which .ci/bundle.mjs
 * has joined into one script.
 */
import { createRequire } from "node:module";
import { CachedScript } from "../../adapters/os/cached-script.ts";

/** Optimizing takes more time than a run gets back. Both it and a growing young generation keep their memory. */
const flags = "--no-opt --no-maglev --semi-space-growth-factor=1 --expose-gc";
const builtIn = ["child_process", "dns/promises", "http2", "os", "perf_hooks", "timers/promises", "worker_threads"];

const load = createRequire(import.meta.url);
// Before the flags: what Node brings compiled fits only the flags that it was built with.
for (const name of builtIn) load(name);
process.getBuiltinModule("node:v8").setFlagsFromString(flags);
// The flag gives the collector to new contexts only.
let collect: (() => void) | undefined;
const gc = (): void => (collect ??= process.getBuiltinModule("node:vm").runInNewContext("gc") as () => void)();
Object.assign(globalThis, { gc });

const script = new CachedScript(load.resolve("./program.cjs"));
// By the end of a run all that runs need is compiled. Other commands leave the disk alone.
if (process.argv[2] === "run" && !process.argv.some((word) => ["--dry-run", "--help", "-h"].includes(word))) {
  process.once("exit", (code) => code === 0 && script.save());
}
(script.run() as (require: NodeJS.Require) => void)(load);
