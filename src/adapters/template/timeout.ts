/** Interrupts the work on a template when it takes too long. */
import { createContext, Script } from "node:vm";

const call = new Script("work()");
const caller = createContext();

/** Runs work under Node's timeout, which can interrupt a filter; Liquid checks its own clock only between parts. */
export function runFor<T>(ms: number, work: () => T): T {
  caller["work"] = work;
  try {
    return call.runInContext(caller, { timeout: Math.ceil(ms) }) as T;
  } finally {
    caller["work"] = undefined;
  }
}

/** Whether this code already runs inside `runFor`, and so under a timeout. */
export function isWatched(): boolean {
  return caller["work"] !== undefined;
}
