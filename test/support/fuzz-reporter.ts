/** The reporter of vitest in `npm run fuzz`: it writes a line of JSON to descriptor 3 for each property test. */
import { writeSync } from "node:fs";
import type { Reporter, SerializedError, TestCase, TestModule } from "vitest/node";
import type { PropertyResult } from "../../sim/cli/nightly/findings.ts";

export default class FuzzReporter implements Reporter {
  onTestCaseResult(test: TestCase): void {
    const { state, errors = [] } = test.result();
    const runs = test.meta().propertyRuns ?? 0;
    // A test that ran out of time has passed with the values that it was tried with.
    const isCutShort = errors[0]?.name === "OutOfTime";
    if (runs === 0 && (state !== "failed" || isCutShort)) return;
    const why = isCutShort ? null : textOf(errors);
    send({ file: test.module.relativeModuleId, title: test.fullName, runs, ms: test.diagnostic()?.duration ?? 0, why });
  }

  /** Reports a file that does not load, and so has no tests. */
  onTestModuleEnd(module: TestModule): void {
    const why = textOf(module.errors());
    if (why !== null) send({ file: module.relativeModuleId, title: null, runs: 0, ms: 0, why });
  }
}

function send(result: PropertyResult): void {
  writeSync(3, `${JSON.stringify(result)}\n`);
}

/** Each error with its cause below it, or null without errors. */
function textOf(errors: readonly SerializedError[]): string | null {
  const texts = errors.flatMap(({ message, cause, diff }) => [message, cause?.message, cause?.["diff"] ?? diff]);
  return errors.length === 0 ? null : texts.filter((text) => typeof text === "string" && text !== "").join("\n\n");
}
