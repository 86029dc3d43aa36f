/** Sets V8 up for a program that is short or idle. */

/** Optimizing takes more time than a run gets back. Both it and a growing young generation keep their memory. */
const flags = "--no-opt --no-maglev --semi-space-growth-factor=1 --expose-gc";
const builtIn = ["child_process", "dns/promises", "http2", "os", "perf_hooks", "timers/promises", "worker_threads"];

export function tuneEngine(): void {
  // Before the flags: what Node brings compiled fits only the flags that it was built with.
  for (const name of builtIn) process.getBuiltinModule(name);
  process.getBuiltinModule("node:v8").setFlagsFromString(flags);
  // The flag gives the collector to new contexts only.
  let collect: (() => void) | undefined;
  const gc = (): void => (collect ??= process.getBuiltinModule("node:vm").runInNewContext("gc") as () => void)();
  Object.assign(globalThis, { gc });
}
