/** `npm test`: runs the tests and ends with one plain line, `N passed, N failed`, counted from vitest's own report. */
import { spawnSync } from "node:child_process";
import { readFileSync, rmSync } from "node:fs";
import { vitest } from "./steps.ts";
import { choiceOf, sizes } from "./test-sizes.ts";
import { slowestFiles, verdictOf, type Report } from "./test-verdict.ts";

const report = ".build/test-report.json";
const reporters = ["--reporter=default", "--reporter=json", `--outputFile.json=${report}`];
const usage = `npm test                           runs the small tests
npm test -- --size=medium,large    runs those of these sizes: ${sizes.join(", ")}
npm test -- FILE                   runs that file, whatever its size; so do --project=NAME and -t TITLE
All other options are those of npx vitest --help.
`;

const given = process.argv.slice(2);
const choice = choiceOf(given);
if (choice === null || given.includes("--help")) {
  (choice === null ? process.stderr : process.stdout).write(usage);
  process.exit(choice === null ? 2 : 0);
}

rmSync(report, { force: true });
const { status } = spawnSync(process.execPath, [vitest, "run", ...reporters, ...choice.words], {
  env: { ...process.env, VIGO_TEST_SIZES: choice.sizes.join() },
  stdio: ["ignore", "inherit", "inherit"],
});
const results = readReport();
const { lines, isGood } = verdictOf(results, { status, words: given, env: process.env });
const slowest = results === null || results.testResults.length < 2 ? [] : slowestFiles(results, process.cwd());
process.stdout.write(`${[...slowest, ...lines].join("\n")}\n`);
process.exitCode = isGood ? 0 : 1;

function readReport(): Report | null {
  try {
    return JSON.parse(readFileSync(report, "utf8")) as Report;
  } catch {
    return null;
  }
}
