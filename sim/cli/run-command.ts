/** `vigosim run`: plays scenarios and prints their verdicts. */
import { readFileSync } from "node:fs";
import type { Command } from "commander";
import { InvalidArgumentError } from "commander";
import { jsonLine, jsonText } from "../../src/adapters/terminal/output-formats.ts";
import { parseDuration } from "../../src/adapters/yaml/units.ts";
import { problemText } from "../../src/adapters/yaml/problem.ts";
import { reportPage } from "../report/page.ts";
import type { ReportedRun } from "../report/page.ts";
import { openScenarios, warningsOf } from "./files.ts";
import type { ScenarioFile } from "./files.ts";
import { fittingFiles } from "./heap.ts";
import { junitOf } from "./junit.ts";
import { format, interval, whole, workers } from "./option-values.ts";
import type { Interval, OutputFormat } from "./option-values.ts";
import { unwrittenText, whyUnwritable, writePieces } from "./out-file.ts";
import { showStatus } from "./show-status.ts";
import { playAll } from "./play-all.ts";
import type { PlayOrder } from "./play-order.ts";
import { withProgress } from "./progress.ts";
import { repeatCommand, linesOf, summaryOf } from "./report.ts";
import type { RunReport } from "./report.ts";

interface RunOptions {
  readonly seed?: number;
  readonly seeds?: Interval;
  readonly bytes: boolean;
  readonly realCrypto: boolean;
  readonly strict: boolean;
  readonly trace?: string;
  readonly junit?: string;
  readonly report?: string;
  readonly output: OutputFormat;
  readonly until?: number;
  readonly show?: string;
  readonly jobs: number;
}

/** The largest number of timelines in a report; further failed runs have a line in its table. */
const timelinesMax = 20;

export function addRun(root: Command): void {
  root
    .command("run")
    .description("Play scenarios. Exit 0: all passed, 1: something was violated, 2: a file is wrong.")
    .argument("<file...>", "scenario files, or folders of them")
    .option("--seed <n>", "play with this seed instead of the file's", whole)
    .option("--seeds <a..b>", "play with each of these seeds", interval)
    .option("--bytes", "encode, verify and decode on every hop", false)
    .option("--real-crypto", "Ed25519 instead of stand-in signatures", false)
    .option("--strict", "fail when something is refused and no expectation asks for that", false)
    .option("--trace <file>", "write every event of the last run as JSON lines")
    .option("--junit <file>", "write a JUnit report")
    .option("--report <file>", "write an HTML page: verdicts, faults, messages, states of bolts, causes")
    .option("--until <time>", "with --show: play one file up to there, judge nothing", moment)
    .option("--show <bolt>", "with --until: show this bolt's spanner status then")
    .option("--jobs <n>", "play so many runs at once; the output stays in order", workers, 1)
    .option("-o, --output <format>", "text, json or jsonl", format, "text")
    .addHelpText(
      "after",
      `
Examples:
  vigosim run scenarios/admission/token-race-across-a-split.yaml
  vigosim run scenarios --seeds 1..100 --jobs 8 -o json > runs.json
  vigosim run scenarios/gossip/bridge.yaml --bytes --real-crypto --trace bridge.jsonl
  vigosim run scenarios/gossip/bridge.yaml --seeds 1..50 --report bridge.html
  vigosim run scenarios/gossip/bridge.yaml --until 90s --show b3`,
    )
    .action((paths: string[], options: RunOptions) => run(paths, options));
}

async function run(paths: readonly string[], options: RunOptions): Promise<void> {
  const { files: found, problems } = openScenarios(paths);
  for (const warning of found.flatMap(warningsOf)) process.stderr.write(`${warning}\n`);
  for (const problem of problems) process.stderr.write(`${problemText(problem)}\n`);
  const files = fittingFiles(found, paths);
  if (problems.length > 0 || files === null) {
    process.exitCode = 2;
    return;
  }
  if (options.until !== undefined || options.show !== undefined) return showStatus(files, options);
  if (!canWriteAll(options)) return;
  const runs: RunReport[] = [];
  const reported: ReportedRun[] = [];
  const count = files.length * seedsOf(0, options).count;
  let timelines = 0;
  const hasRoom = (): boolean => timelines < timelinesMax;
  const toPlay = orders(files, options, hasRoom);
  for await (const played of withProgress(playAll(files, toPlay, options, options.jobs), count)) {
    runs.push(played.report);
    const hasTimeline = played.timeline !== null && hasRoom();
    if (hasTimeline) timelines++;
    if (options.report !== undefined)
      reported.push({ report: played.report, timeline: hasTimeline ? played.timeline : null });
    if (options.output === "text")
      process.stdout.write(`${linesOf(played.report, repeatCommand(played.report, options))}\n`);
    if (options.output === "jsonl") process.stdout.write(jsonLine(played.report));
    reportUnwritten(played.traceFailure);
  }
  if (options.output === "json") process.stdout.write(jsonText({ runs }));
  if (options.output === "text") process.stdout.write(summaryOf(runs));
  if (options.junit !== undefined) reportUnwritten(writePieces(options.junit, [junitOf(runs)]));
  if (options.report !== undefined) {
    const viewer = readFileSync(new URL("../report/viewer.js", import.meta.url), "utf8");
    reportUnwritten(writePieces(options.report, [reportPage(reported, options, viewer)]));
  }
  if (runs.some(({ ok }) => !ok)) process.exitCode = 1;
}

/** Tests all output files before hours of work. */
function canWriteAll({ junit, trace, report }: RunOptions): boolean {
  for (const path of [junit, trace, report]) {
    const why = path === undefined ? null : whyUnwritable(path);
    if (why === null) continue;
    process.stderr.write(unwrittenText(why));
    process.exitCode = 2;
    return false;
  }
  return true;
}

/** An unwritten report makes the exit code 1; the verdicts stand. */
function reportUnwritten(why: string | null): void {
  if (why === null) return;
  process.stderr.write(unwrittenText(why));
  process.exitCode = 1;
}

/** Every file with every seed, made lazily: there may be millions. */
function* orders(files: readonly ScenarioFile[], options: RunOptions, hasRoom: () => boolean): Generator<PlayOrder> {
  const isOne = files.length === 1 && seedsOf(0, options).count === 1;
  const timeline = options.report === undefined ? "never" : isOne ? "always" : "if it failed";
  for (const [file, { scenario }] of files.entries()) {
    const { first, count } = seedsOf(scenario.seed, options);
    for (let seed = first; seed < first + count; seed++) {
      const isLast = file === files.length - 1 && seed === first + count - 1;
      yield { file, seed, traceTo: isLast ? (options.trace ?? null) : null, timeline: hasRoom() ? timeline : "never" };
    }
  }
}

function seedsOf(own: number, { seed, seeds }: RunOptions): { readonly first: number; readonly count: number } {
  if (seeds === undefined) return { first: seed ?? own, count: 1 };
  return { first: seeds[0], count: seeds[1] - seeds[0] + 1 };
}

function moment(text: string): number {
  const span = parseDuration(text);
  if (span === undefined) throw new InvalidArgumentError("A time is a number with a unit, such as 90s or 5m.");
  return span;
}
