/**
 * Lets V8 inline more than by default. A check-in in a simulated fleet goes through many small functions, and without
 * the calls between them a fleet runs nearly a tenth faster. Results do not change.
 */
import { setFlagsFromString } from "node:v8";

/** For code that is optimized from now on, in this process and its threads. */
export function inlineMore(): void {
  setFlagsFromString("--max-inlined-bytecode-size=1000");
  setFlagsFromString("--max-inlined-bytecode-size-cumulative=3000");
  // Code that has inlined a short-lived class, such as `Writer`, would be dropped by collections that find none of it.
  setFlagsFromString("--retain-maps-for-n-gc=1000");
}
