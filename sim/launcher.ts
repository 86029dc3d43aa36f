/** The entry of the built vigosim and of its threads. It runs the bundle of main.ts, which lies beside it, from cached code. */
import { startBundle } from "../src/adapters/os/cached-start.ts";
import { tuneEngine } from "./cli/engine-flags.ts";

const { fileURLToPath } = process.getBuiltinModule("node:url");
const { cachedDataVersionTag } = process.getBuiltinModule("node:v8");
const { isMainThread } = process.getBuiltinModule("node:worker_threads");
const load = process.getBuiltinModule("node:module").createRequire(import.meta.url);
const words = process.argv.slice(2);

// V8 accepts cached code only under the flags with which it was saved, so they are set before it is loaded.
if (isMainThread) tuneEngine();
const flags = cachedDataVersionTag();
startBundle({
  program: "vigosim",
  path: fileURLToPath(new URL("program.cjs", import.meta.url)),
  url: import.meta.url,
  group: isMainThread ? groupOf(words) : "run",
  // A large fleet is played under other flags.
  isTypical: (code) => isMainThread && code <= 1 && cachedDataVersionTag() === flags,
  // The commands `real` and `bench` ask for their modules by URL.
  require: (name): unknown => load(name.startsWith("file:") ? fileURLToPath(name) : name),
});

/** `run` plays in this thread unless it is given jobs. All other commands need little more than the start. */
function groupOf([command, ...rest]: readonly string[]): string {
  return command === "run" && !rest.some((word) => /^(?:--jobs|--help|-h)\b/u.test(word)) ? "run" : "start";
}
