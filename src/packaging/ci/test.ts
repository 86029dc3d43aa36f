/**
 * `npm test`: runs the tests and ends with one plain line, `N passed, N failed`, counted from vitest's own report.
 *
 *   npm test                              the small tests
 *   npm test -- --size=medium,large       those of these sizes (test-sizes.ts)
 *   npm test -- FILE, --project=NAME      those, of any size
 *
 * All other arguments are handed on to vitest.
 */
import { spawnSync } from "node:child_process";
import { readFileSync, rmSync } from "node:fs";
import { vitest } from "./steps.ts";
import { sizes } from "./test-sizes.ts";
import { verdictOf, type Report } from "./test-verdict.ts";

const report = ".build/test-report.json";
const reporters = ["--reporter=default", "--reporter=json", `--outputFile.json=${report}`];
const sizeOption = "--size=";
const given = process.argv.slice(2).filter((word) => !word.startsWith(sizeOption));
const asked = process.argv.findLast((word) => word.startsWith(sizeOption))?.slice(sizeOption.length);
const isChoice = given.some((word) => /^(?:[^-]|--project|--testNamePattern)/u.test(word));
const chosen = asked ?? (isChoice ? sizes.join() : "small");
if (given.includes("--size") || !chosen.split(",").every((word) => sizes.some((size) => size === word))) {
  process.stderr.write(`test: the sizes are ${sizes.join(", ")}, as in --size=small,medium.\n`);
  process.exit(2);
}
// The rules of the house belong to `npm run check`.
const projects = isChoice ? [] : ["--project=!tidy"];

rmSync(report, { force: true });
const { status } = spawnSync(process.execPath, [vitest, "run", ...reporters, ...projects, ...given], {
  env: { ...process.env, VIGO_TEST_SIZES: chosen },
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
