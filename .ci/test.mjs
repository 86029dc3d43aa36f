/**
 * Runs the tests and ends with one plain line, `N passed, N failed`, counted from vitest's own report.
 * Arguments are handed on to vitest; without any it is everything but what takes long, is held against a release, or
 * needs a browser or real apt and systemd; those have commands of their own.
 */
import { spawnSync } from "node:child_process";
import { mkdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { ready, root } from "./ready.mjs";
import { verdictOf } from "./test-verdict.mjs";

const report = join(root, ".build", "test-report.json");
mkdirSync(join(root, ".build"), { recursive: true });
rmSync(report, { force: true });
const vitest = join(root, "node_modules", "vitest", "vitest.mjs");
const reporters = ["--reporter=default", "--reporter=json", `--outputFile.json=${report}`];
const given = process.argv.slice(2);
const chosen = given.length > 0 ? given : ["--project=fast", "--project=e2e"];
// The rules of the house read sources only, and are checked while the compiler runs.
const isCompiled = chosen.join(" ") !== "--project=tidy";
if (isCompiled) await ready();
// Simulations make much short-lived garbage, which a larger young generation collects less often.
const done = spawnSync(process.execPath, ["--max-semi-space-size=64", vitest, "run", ...reporters, ...chosen], {
  cwd: root,
  env: { ...process.env, VIGO_CORE_IS_COMPILED: isCompiled ? "1" : "0" },
  stdio: ["ignore", "inherit", "inherit"],
});

const { lines, isGood } = verdictOf(readReport(), { status: done.status, words: given, env: process.env });
process.stdout.write(`${lines.join("\n")}\n`);
process.exitCode = isGood ? 0 : 1;

function readReport() {
  try {
    return JSON.parse(readFileSync(report, "utf8"));
  } catch {
    return null;
  }
}
