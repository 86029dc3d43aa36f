/** Tunes V8 for the agent, which runs briefly or is mostly idle. */

/**
 * Optimizing costs more time than it saves in a run. The optimizer and a growing young generation also never free their
 * memory. A young generation this small is collected faster by one thread than by several.
 */
const flags = "--no-opt --no-maglev --semi-space-growth-factor=1 --no-parallel-scavenge --expose-gc";
const builtIn = ["child_process", "dns/promises", "http2", "os", "perf_hooks", "timers/promises", "worker_threads"];

/** A full collection costs about as much as a run that changes nothing, so it waits for this much garbage. */
const garbageBytes = 2_097_152;

function usedBytes(): number {
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return heapUsed + arrayBuffers;
}

export function tuneEngine(): void {
  // These are loaded first, because Node's precompiled code is valid only for the flags that it was built with.
  for (const name of builtIn) process.getBuiltinModule(name);
  process.getBuiltinModule("node:v8").setFlagsFromString(flags);
  // --expose-gc affects only contexts that are created afterwards.
  let collect: (() => void) | undefined;
  let keptBytes = 0;
  const gc = (): void => {
    if (usedBytes() < keptBytes + garbageBytes) return;
    (collect ??= process.getBuiltinModule("node:vm").runInNewContext("gc") as () => void)();
    keptBytes = usedBytes();
  };
  Object.assign(globalThis, { gc });
}
