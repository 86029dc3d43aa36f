/**
 * `vigosim compare`: checks that the simulator is deterministic. It plays one scenario and seed in two different
 * processes, or against a saved log, with one line for each event, and names the first event that differs.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createReadStream, statSync } from "node:fs";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { serialize } from "node:v8";
import { Option, type Command } from "commander";
import { refusalText } from "../../src/adapters/terminal/refusal-text.ts";
import { problemText } from "../../src/adapters/yaml/problem.ts";
import { sanitizeForTerminal } from "../../src/core/kernel/text.ts";
import { differenceLines, lineProbe, parseEventLine } from "../report/event-lines.ts";
import { play } from "../play/play.ts";
import { openScenarios } from "../host/files.ts";
import { fittingFiles } from "../host/heap.ts";
import { whole } from "./option-values.ts";
import { unwrittenText, writeThrough } from "../host/out-file.ts";
import type { RunMode } from "../report/verdict-text.ts";
import { withModeOptions } from "./mode-options.ts";

interface CompareOptions extends RunMode {
  readonly seed?: number;
  readonly save?: string;
  readonly with?: string;
}

type Run = Parameters<typeof play>;
type Lines = AsyncGenerator<string, void>;

/** The two processes differ in the seeds of V8, the time zone and the locale. None of these may influence a run. */
const plainEngine = { seed: 1, env: { TZ: "UTC", LC_ALL: "C" } };
const otherEngine = { seed: 4_711, env: { TZ: "Asia/Kathmandu", LC_ALL: "tr_TR.UTF-8" } };

export function addCompare(root: Command): void {
  const command = root
    .command("compare")
    .description(
      "Play each file twice, to check determinism. Exit 0: the runs are equal, 1: they differ, 2: a bad file.",
    )
    .argument("<file...>", "scenario files, or folders of them")
    .option("--seed <n>", "instead of the file's seed", whole);
  withModeOptions(command, ["--bytes", "--real-crypto"])
    .option("--save <file>", "play once and write a log, for --with on another machine or build")
    .addOption(new Option("--with <file>", "take the second run from such a log").conflicts("save"))
    .addHelpText("after", "\nExamples:\n  vigosim compare scenarios/gossip/bridge.yaml --seed 7")
    .action((paths: string[], options: CompareOptions) => compareAll(paths, options));
}

async function compareAll(paths: readonly string[], options: CompareOptions): Promise<void> {
  const opened = openScenarios(paths);
  if (opened.problems.length > 0) return refuse(opened.problems.map((one) => `${problemText(one)}\n`).join(""));
  const files = fittingFiles(opened.files, paths);
  if (files === null) return refuse("");
  if ((options.save ?? options.with) !== undefined && files.length > 1)
    return refuse(refusalText({ code: "USAGE_INVALID", message: "A log holds one run.", next: "name one scenario" }));
  if (options.with !== undefined && !statSync(options.with).isFile()) return refuseLog(1);
  if (paths.length > 1)
    process.stderr.write(
      "Each file is compared with a second run of itself. To compare files, use vigosim sweep A B.\n",
    );
  for (const { scenario } of files) {
    const { seed = scenario.seed, bytes: inBytes, realCrypto } = options;
    const run: Run = [scenario, { seed, inBytes, realCrypto, keepRecords: 0 }];
    if (options.save !== undefined) return save(run, options.save);
    const first = playedLines(run, plainEngine);
    const second = options.with === undefined ? playedLines(run, otherEngine) : savedLines(options.with);
    const title = `${sanitizeForTerminal(scenario.name)}  (seed ${seed}`;
    try {
      await compare(title, first, second);
    } finally {
      await Promise.all([first.return(), second.return()]);
    }
  }
}

async function compare(title: string, first: Lines, second: Lines): Promise<void> {
  for (let equal = 0; ; equal++) {
    const [a, b] = await Promise.all([first.next(), second.next()]);
    if (a.done === true && b.done === true) return void process.stdout.write(`same  ${title}, ${equal} events)\n`);
    if (a.value === b.value) continue;
    const mine = parseEventLine(a.value ?? "");
    const other = parseEventLine(b.value ?? "");
    // The second source is no log if its line cannot be parsed or it is empty. One that ends early has diverged.
    if (other === null && (b.done !== true || equal === 0)) return refuseLog(equal + 1);
    const lines = [`DIVERGED  ${title}, after ${equal} equal events)`, ...differenceLines(mine, other)];
    process.stdout.write(`${lines.join("\n  ")}\n`);
    process.exitCode = 1;
    return;
  }
}

async function* playedLines(run: Run, { seed, env }: typeof plainEngine): Lines {
  const program = fileURLToPath(new URL("./compare-process.js", import.meta.url));
  const child = spawn(process.execPath, [`--random-seed=${seed}`, `--hash-seed=${seed}`, program], {
    env: { ...process.env, ...env },
    stdio: ["pipe", "pipe", "inherit"],
  });
  const exited = once(child, "exit");
  try {
    child.stdin.end(serialize(run));
    yield* createInterface({ input: child.stdout });
    await exited;
    if (child.exitCode !== 0) throw new Error(`The simulator failed while it played ${run[0].name}.`);
  } finally {
    child.kill("SIGKILL");
  }
}

async function* savedLines(path: string): Lines {
  yield* createInterface({ input: createReadStream(path), crlfDelay: Infinity });
}

function save([scenario, options]: Run, path: string): void {
  const why = writeThrough(path, (write) => {
    play(scenario, { ...options, probeOf: (run) => lineProbe(run, (line) => write(`${line}\n`)) });
  });
  if (why === null) process.stdout.write(`saved  ${sanitizeForTerminal(path)}\n`);
  else refuse(unwrittenText(why));
}

function refuseLog(line: number): void {
  const message = `Line ${line} of the file given to --with is not an event.`;
  refuse(refusalText({ code: "USAGE_INVALID", message, next: "write the log with vigosim compare FILE --save LOG" }));
}

function refuse(text: string): void {
  process.stderr.write(text);
  process.exitCode = 2;
}
