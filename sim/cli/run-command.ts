/** `vigosim run`: plays scenarios and prints their verdicts. */
import type { Command } from "commander";
import type { ScenarioFile } from "../host/files.ts";
import { tuneEngineForFleets } from "./engine-flags.ts";
import { isLarge } from "../host/heap.ts";
import {
  format,
  interval,
  moment,
  overrides,
  whole,
  workers,
  type Interval,
  type OutputFormat,
} from "./option-values.ts";
import { commaSeparated } from "../../src/adapters/input/command-line.ts";
import { questionForms } from "../report/questions.ts";
import { showAnswers } from "./show-answers.ts";
import { playAll } from "./play-all.ts";
import type { PlayOrder } from "./play-order.ts";
import { withProgress } from "./progress.ts";
import { RunOutput, canWriteAll, reportUnwritten } from "./run-output.ts";
import { linesOf, repeatCommand } from "../report/verdict-text.ts";
import { withModeOptions } from "./mode-options.ts";
import { watchSignals } from "./signals.ts";
import { openFiles } from "./scenario-files.ts";

interface RunOptions {
  readonly seed?: number;
  readonly seeds?: Interval;
  readonly set?: readonly string[];
  readonly bytes: boolean;
  readonly realCrypto: boolean;
  readonly strict: boolean;
  readonly failOnLimitations: boolean;
  readonly trace?: string;
  readonly junit?: string;
  readonly report?: string;
  readonly output: OutputFormat;
  readonly until?: readonly number[];
  readonly show?: readonly string[];
  readonly ask?: readonly string[];
  readonly failFast: boolean;
  readonly jobs: number;
}

export function addRun(root: Command): void {
  const command = root
    .command("run")
    .description("Play scenarios. Exit 0: all passed, 1: something was violated, 2: a file is wrong.")
    .argument("<file...>", "scenario files, or folders of them")
    .option("--seed <n>", "play with this seed instead of the file's", whole)
    .option("--seeds <a..b>", "play with each of these seeds", interval)
    .option("--set <name=value>", "change a setting, such as tier1=5s; names as in vigosim sweep --help", overrides);
  withModeOptions(command)
    .option("--trace <file>", "write every event of the last run as JSON lines")
    .option("--junit <file>", "write a JUnit report")
    .option("--report <file>", "write an HTML page: verdicts, faults, messages, states of bolts, causes")
    .option("--until <times>", "with --show: play one file up to these moments, without a verdict", moments)
    .option("--show <bolts>", "with --until: ask these bolts then", commaSeparated)
    .option("--ask <questions>", `with --show: ${questionForms}; the first unless given`, commaSeparated)
    .option("--fail-fast", "end each run at its first violation, as fuzzing does", false)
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
  vigosim run scenarios/gossip/bridge.yaml --until 90s --show b3
  vigosim run scenarios/gallery/06-halted-rollout.yaml --until 40s,54s --show b1,b3 --ask "rollout status"`,
    )
    .action((paths: string[], options: RunOptions) => run(paths, options));
}

function moments(text: string, before: readonly number[] = []): number[] {
  return [...before, ...commaSeparated(text).map(moment)];
}

async function run(paths: readonly string[], options: RunOptions): Promise<void> {
  const files = openFiles(paths, options.set);
  if (files === null) return;
  if (files.some(({ scenario }) => isLarge(scenario))) tuneEngineForFleets();
  if ((options.until ?? options.show ?? options.ask) !== undefined) return showAnswers(files, options);
  if (!canWriteAll([options.junit, options.trace, options.report])) return;
  const output = new RunOutput(options);
  const count = files.length * seedsOf(0, options).count;
  // A handler would make Ctrl-C wait for the end of a single run, and have nothing to report.
  const stop = count > 1 ? watchSignals() : null;
  const toPlay = orders(files, options, () => output.hasRoomForTimeline());
  for await (const played of withProgress(playAll(files, toPlay, options, options.jobs), count)) {
    output.add(played, linesOf(played.report, repeatCommand(played.report, options), count === 1, options.report));
    reportUnwritten(played.traceFailure);
    if (stop?.aborted === true) break;
  }
  output.finish();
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
