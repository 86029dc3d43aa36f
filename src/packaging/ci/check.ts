/**
 * `npm run check`: all that can be said about the sources without running the product. Types, lint, format and the
 * rules of the house (test/tidy) all run, whichever of them fails. `npm run check -- types` runs only that step.
 */
import { lint } from "./lint.ts";
import { outcomeOf, runSteps, type Step } from "./steps.ts";

// The compiler and the linter are written in Go, which by default collects garbage far more often than they need.
process.env["GOGC"] ??= "400";
process.env["GOMEMLIMIT"] ??= "3GiB";

const steps = [
  step("format", ["node_modules/oxfmt/bin/oxfmt", "--check"]),
  step("types", ["node_modules/typescript-native/bin/tsc", "-b"]),
  { name: "lint", run: lint },
  step("tidy", ["src/packaging/ci/test.ts", "--project=tidy"]),
];
const named = process.argv.slice(2);
if (named.some((word) => !steps.some(({ name }) => name === word))) {
  process.stderr.write(`check: the steps are ${steps.map(({ name }) => name).join(", ")}.\n`);
  process.exit(2);
}
await runSteps("check", named.length === 0 ? steps : steps.filter(({ name }) => named.includes(name)));

function step(name: string, words: readonly string[]): Step {
  return { name, run: () => outcomeOf(process.execPath, words) };
}
