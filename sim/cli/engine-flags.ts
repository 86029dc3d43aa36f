/**
 * Tunes V8 for what is played. Results do not change. The flags apply to code that is optimized after the call, in this
 * process and its threads.
 */
import { setFlagsFromString } from "node:v8";

/** For scenarios of ordinary size. They take ever new paths through the code, so the optimizer never comes to rest. */
export function tuneEngine(): void {
  // Code that has inlined a short-lived class, such as `Writer`, would be dropped by collections that find none of it.
  setFlagsFromString("--retain-maps-for-n-gc=1000");
  // Other cores may play too, and are not free to help with garbage collection.
  setFlagsFromString("--no-parallel-scavenge");
  // A new path discards the compiled unit that contains it. Small units about halve the work of the optimizer.
  setFlagsFromString("--max-inlined-bytecode-size=100");
  setFlagsFromString("--max-inlined-bytecode-size-cumulative=150");
  setFlagsFromString("--no-turbo-loop-peeling");
  // The code of a rare fault is needed again some scenarios later.
  setFlagsFromString("--no-flush-bytecode");
}

/** For large fleets, which take the same few paths millions of times. It overrides `tuneEngine`. */
export function tuneEngineForFleets(): void {
  tuneEngine();
  setFlagsFromString("--parallel-scavenge");
  // A check-in goes through many small functions; without the calls between them a fleet runs nearly a tenth faster.
  setFlagsFromString("--max-inlined-bytecode-size=1000");
  setFlagsFromString("--max-inlined-bytecode-size-cumulative=3000");
  setFlagsFromString("--turbo-loop-peeling");
}
