/**
 * `npm run check`: all that can be said about the sources without running the product. Types, lint, format and the
 * rules of the house (test/tidy) all run, whichever of them fails.
 */
import { lint } from "./lint.ts";
import { outcomeOf, runSteps, type Step } from "./steps.ts";

// The compiler and the linter are written in Go, which by default collects garbage far more often than they need.
process.env["GOGC"] ??= "400";
process.env["GOMEMLIMIT"] ??= "3GiB";

await runSteps("check", [
  step("format", ["node_modules/oxfmt/bin/oxfmt", "--check"]),
  step("types", [".ci/ready.mjs", "--types"]),
  { name: "lint", run: lint },
  step("tidy", [".build/src/packaging/ci/test.js", "--project=tidy"]),
]);

function step(name: string, words: readonly string[]): Step {
  return { name, run: () => outcomeOf(process.execPath, words) };
}
