/**
 * Everything that can be said about the sources without running the product: types, lint, format, and the house rules
 * of test/tidy. All of them run, and each says whether it holds.
 */
import { join } from "node:path";
import { locked, root } from "./ready.mjs";
import { outcomeOf, runSteps } from "./steps.mjs";

const bin = (path) => join(root, "node_modules", path);
const node = (args) => outcomeOf(process.execPath, args);
const types = ["-b", "tsconfig.json"];

const lint = ["--type-aware", "--report-unused-disable-directives-severity=error"];
/** Files that did not change are not looked at again. */
const cache = ["--cache", "--cache-strategy", "content", "--cache-location", join(root, ".build", "format-cache")];

/** The compiler writes .build, so it takes its turn with programs that are being started. */
await runSteps("check", [
  { name: "types", run: () => locked(() => node([bin("typescript-native/bin/tsc"), ...types])) },
  { name: "lint", run: () => node([bin("oxlint/bin/oxlint"), ...lint]) },
  {
    name: "format",
    run: () => node([bin("prettier/bin/prettier.cjs"), "--check", "--log-level=warn", ".", ...cache]),
  },
  { name: "tidy", run: () => node([join(root, ".ci", "test.mjs"), "--project=tidy"]) },
]);
