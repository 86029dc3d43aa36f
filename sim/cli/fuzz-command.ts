/**
 * `vigosim fuzz`: plays random scenarios, and writes a small scenario file for each new failure. On a signal it reports
 * its findings before it ends (SM-26): a failure may have taken all night.
 */
import { join } from "node:path";
import { performance } from "node:perf_hooks";
import { setImmediate as nextTurn } from "node:timers/promises";
import { Option, type Command } from "commander";
import { jsonLine, jsonText } from "../../src/adapters/terminal/output-formats.ts";
import {
  generateScenario,
  scenarioText,
  loadGenerated,
  loadShrunk,
  topics,
  type Topic,
} from "../fuzz/generated-scenario.ts";
import { shrink, failureKeyOf } from "../fuzz/shrink.ts";
import { play } from "../scenario/play.ts";
import { junitOf } from "./junit.ts";
import { format, interval, whole, workers, type Interval, type OutputFormat } from "./option-values.ts";
import { canWrite, unwrittenText, writePieces } from "./out-file.ts";
import { playInThreads } from "./play-all.ts";
import type { PlayOrder } from "./play-order.ts";
import { withProgress } from "./progress.ts";
import { repeatCommand, linesOf, reportOf, summaryOf, type RunReport } from "./report.ts";
import { watchSignals, type StopRequest } from "./signals.ts";

interface FuzzOptions {
  readonly about: Topic;
  readonly seed?: number;
  readonly seeds: Interval;
  readonly out: string;
  readonly junit?: string;
  readonly bytes: boolean;
  readonly realCrypto: boolean;
  readonly jobs: number;
  readonly output: OutputFormat;
}

export function addFuzz(root: Command): void {
  root
    .command("fuzz")
    .description("Play random scenarios, and shrink those that fail. Exit 0: all passed, 1: something was violated.")
    .addOption(new Option("--about <topic>", "what happens in them").choices(topics).default("all"))
    .option("--seed <n>", "play the scenario of this seed", whole)
    .addOption(
      new Option("--seeds <a..b>", "play those of all these seeds").argParser(interval).default([1, 20], "1..20"),
    )
    .option("--out <folder>", "where scenarios that failed are written", ".")
    .option("--junit <file>", "write a JUnit report")
    .option("--bytes", "encode, verify and decode on every hop", false)
    .option("--real-crypto", "Ed25519 instead of stand-in signatures", false)
    .option("--jobs <n>", "play so many at once; the output stays in order", workers, 1)
    .option("-o, --output <format>", "text, json or jsonl", format, "text")
    .addHelpText(
      "after",
      `
A seed decides the whole scenario: who joins, leaves, dies and is cut off, and when. In the end nothing hinders anybody
any more, so what the oracles find then is a fault of the bolts. Of a scenario that failed only what it takes to fail is
kept, and written to a file for vigosim run. One that fails as an earlier one did is told by the file of that one.

Topics:
  membership  servers join, leave, are removed, change their key, lose their disk or get an old one
  fleet       envoys are handed over, drained, adopted and taken out; agents die, lose answers, are put back
  policy      policies are published and rolled back, machines are edited, answers of all bolts compared
  invites     servers race for invites that are revoked, expire, or outlive the process that made them
  all         membership, fleet and policy at once
  standby     a pair fails over and comes back; disks and copies fill up, are lost or put back
In each of them bolts also crash, stand still, and are cut off from each other.

Examples:
  vigosim fuzz --seeds 1..200 --jobs 4
  vigosim fuzz --about membership --seeds 1..1000 --out failures --junit fuzz.xml
  vigosim fuzz --seed 17                 then: vigosim run fuzz-all-17.yaml --report fuzz.html`,
    )
    .action((options: FuzzOptions) => fuzz(options));
}

async function fuzz(options: FuzzOptions): Promise<void> {
  if (!canWrite(options)) return;
  const stop = watchSignals();
  const [first, last] = options.seed === undefined ? options.seeds : [options.seed, options.seed];
  const runs: RunReport[] = [];
  /** The first run of each kind of failure. */
  const known = new Map<string, RunReport>();
  const results = playInThreads({ files: [], mode: options }, orders(options.about, [first, last], stop), options.jobs);
  for await (const { report: played } of withProgress(results, last - first + 1)) {
    const failure = failureKeyOf(played.violations);
    const small =
      failure === null ? played : (known.get(failure) ?? (await shrinkFailure(played.seed, failure, options, stop)));
    if (failure !== null) known.set(failure, small);
    const run = small.seed === played.seed ? small : { ...played, file: small.file };
    runs.push(run);
    // Random operators are refused all the time.
    const shown = run.ok ? { ...run, refusals: [], refusals_total: 0 } : run;
    if (options.output === "text") process.stdout.write(`${linesOf(shown, repeatCommand(small, options))}\n`);
    if (options.output === "jsonl") process.stdout.write(jsonLine(run));
  }
  if (options.output === "json") process.stdout.write(jsonText({ runs }));
  if (options.output === "text") process.stdout.write(summaryOf(runs));
  const why = options.junit === undefined ? null : writePieces(options.junit, [junitOf(runs)]);
  if (why !== null) process.stderr.write(unwrittenText(why));
  if (why !== null || runs.some(({ ok }) => !ok)) process.exitCode = 1;
  if (stop.signal !== null) process.kill(process.pid, stop.signal);
}

/** The whole scenario of each seed; after a stop request no further run starts. */
function* orders(about: Topic, [first, last]: Interval, stop: StopRequest): Generator<PlayOrder> {
  for (let seed = first; seed <= last && stop.signal === null; seed++)
    yield { file: about, seed, traceTo: null, timeline: "never" };
}

/** Shrinks a failed scenario until a stop request at the latest, writes it to a file and plays it. */
async function shrinkFailure(
  seed: number,
  failure: string,
  options: FuzzOptions,
  stop: StopRequest,
): Promise<RunReport> {
  const mode = { seed, inBytes: options.bytes, realCrypto: options.realCrypto, keepRecords: 0 };
  const generated = await shrink(generateScenario(options.about, seed), async (smaller) => {
    await nextTurn();
    const scenario = stop.signal === null ? loadShrunk(smaller) : null;
    if (scenario === null) return false;
    return play(scenario, mode).violations.some((violation) => failureKeyOf([violation]) === failure);
  });
  const file = join(options.out, `fuzz-${options.about}-${seed}.yaml`);
  const why = writePieces(file, [scenarioText(generated)]);
  if (why !== null) process.stderr.write(unwrittenText(why));
  const startedMs = performance.now();
  return reportOf(file, play(loadGenerated(generated), mode), performance.now() - startedMs);
}
