/**
 * Seeds of property tests: all values come from one seed, so that every run is the same. PROPERTY_SEED sets another
 * one. `npm run fuzz` does so to find more failures, and sets an end with PROPERTY_END: then a property ends with the
 * values tried so far, and a failure is reported as far as it is shrunk.
 */
import * as fc from "fast-check";
import { beforeEach } from "vitest";

declare module "vitest" {
  interface TaskMeta {
    /** Values that the properties of a test were tried with, counted when there is an end. */
    propertyRuns?: number;
  }
}

/** Ends a test whose property was not through when time was over: what the test says of all values cannot hold. */
class OutOfTime extends Error {
  override readonly name = "OutOfTime";
}

const seed = Number(process.env["PROPERTY_SEED"] ?? 1);
if (!Number.isInteger(seed)) throw new Error("PROPERTY_SEED is a whole number.");
const end = process.env["PROPERTY_END"];
fc.configureGlobal({ seed });
if (end !== undefined) fc.installGlobalPlugin(untilEnd(Number(end)));

function untilEnd(endMs: number): fc.UniversalPlugin {
  let counted: { propertyRuns?: number } = {};
  beforeEach(({ skip, task }) => {
    if (Date.now() >= endMs) skip();
    counted = task.meta;
  });
  return () => ({
    decorateRun:
      (run) =>
      (...given) =>
        Date.now() >= endMs ? new fc.PreconditionFailure(true) : run(...given),
    onAllRunsComplete: (run) => {
      counted.propertyRuns = (counted.propertyRuns ?? 0) + run.numRuns;
      if (run.interrupted && run.counterexamplePath === null) throw new OutOfTime();
    },
  });
}
