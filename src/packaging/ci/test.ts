/**
 * `npm test`: runs the tests and ends with one plain line, `N passed, N failed`, counted from vitest's own report.
 * Arguments are handed on to vitest; without any it is everything but what takes long, is held against a release, or
 * needs a browser or real apt and systemd; those have commands of their own.
 */
import { spawnSync } from "node:child_process";
import { readFileSync, rmSync } from "node:fs";
import { vitest } from "./steps.ts";
import { verdictOf, type Report } from "./test-verdict.ts";

const report = ".build/test-report.json";
const reporters = ["--reporter=default", "--reporter=json", `--outputFile.json=${report}`];
const given = process.argv.slice(2);
const chosen = given.length > 0 ? given : ["--project=fast", "--project=e2e"];

rmSync(report, { force: true });
// Simulations make much short-lived garbage, which a larger young generation collects less often.
const { status } = spawnSync(process.execPath, ["--max-semi-space-size=64", vitest, "run", ...reporters, ...chosen], {
  stdio: ["ignore", "inherit", "inherit"],
});
const { lines, isGood } = verdictOf(readReport(), { status, words: given, env: process.env });
process.stdout.write(`${lines.join("\n")}\n`);
process.exitCode = isGood ? 0 : 1;

function readReport(): Report | null {
  try {
    return JSON.parse(readFileSync(report, "utf8")) as Report;
  } catch {
    return null;
  }
}
