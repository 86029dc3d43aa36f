/**
 * What all programs begin with: a checkout is made ready first, an installed package is. Then this process becomes the
 * program.
 */
import "./require-node.mjs";
import module from "node:module";
import { fileURLToPath } from "node:url";

// An import would load all that node:fs otherwise loads on demand.
const { existsSync } = process.getBuiltinModule("node:fs");
const top = new URL("../../../", import.meta.url);
const parentPollMs = 200;

/** `main` is a file below .build/run, and `targets` are what .ci/ready.mjs builds for it. */
export async function run(main, targets) {
  const ready = new URL(".ci/ready.mjs", top);
  if (existsSync(ready)) (await import(ready.href)).ready(targets);
  if (process.env.npm_lifecycle_event === "npx") endWithParent();
  module.enableCompileCache(fileURLToPath(new URL(".build/compiled", top)));
  await import(new URL(`.build/run/${main}`, top).href);
}

/**
 * npx puts a shell between itself and the program. Ending npx ends that shell, which passes no signal on and would
 * leave the program running for ever; so the program takes the loss of its parent for the signal it was denied.
 * A signal to the whole process group reaches both, and must not count twice.
 */
function endWithParent() {
  const parent = process.ppid;
  let hasSignal = false;
  // A listener of our own would keep the signal from ending a program that has none.
  const emit = process.emit.bind(process);
  process.emit = (name, ...rest) => {
    if (name === "SIGTERM" || name === "SIGINT") hasSignal = true;
    return emit(name, ...rest);
  };
  const watch = setInterval(() => {
    if (process.ppid === parent) return;
    clearInterval(watch);
    // Signals are handled after timers, and before immediates.
    setImmediate(() => hasSignal || process.kill(process.pid, "SIGTERM"));
  }, parentPollMs);
  watch.unref();
}
