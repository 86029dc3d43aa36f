/** `vigosim real`: plays each file in the simulator and on real processes, and prints both verdicts. */
import { mkdtempSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Refused } from "../../../src/adapters/os/refused.ts";
import { refusalText } from "../../../src/adapters/terminal/refusal-text.ts";
import { problemText } from "../../../src/adapters/yaml/problem.ts";
import type { Refusal } from "../../../src/core/kernel/refusal.ts";
import { sanitizeForTerminal } from "../../../src/core/kernel/text.ts";
import { openScenarios, warningsOf, type ScenarioFile } from "../../host/files.ts";
import { playOrder } from "../../cli/play-order.ts";
import type { RealOptions } from "../../cli/real-command.ts";
import { reportOf, spanText, type RealNetwork } from "../../report/verdict-text.ts";
import { RunOutput, canWriteAll } from "../../cli/run-output.ts";
import { watchSignals } from "../../cli/signals.ts";
import type { ReportedRun } from "../../report/page.ts";
import { networkRefusal } from "../network/preflight.ts";
import { playReal } from "./play.ts";
import { checkPlayable, networkNeeds } from "./playable.ts";
import { needsSmallDisk } from "./real-run.ts";
import { rehearse } from "./rehearsal.ts";
import { serverNames } from "./site.ts";
import { smallDiskRefusal } from "./small-disk.ts";
import { compareFigures } from "../../figures/comparison.ts";
import { endOf } from "../../scenario/bounds.ts";

interface PlayableFile extends ScenarioFile {
  readonly on: RealNetwork;
}

/** A file that has been simulated. */
interface Play {
  readonly inSimulator: ReportedRun;
  readonly onProcesses: (signal: AbortSignal) => Promise<ReportedRun>;
}

const simulated = { bytes: false, realCrypto: false } as const;

export async function playFiles(paths: readonly string[], options: RealOptions): Promise<void> {
  const files = playableFiles(paths, options);
  if (files === null) return void (process.exitCode = 2);
  if (options.check) {
    for (const { file, on } of files) process.stdout.write(`${sanitizeForTerminal(file)} can be played on ${on}\n`);
    return;
  }
  if (!canWriteAll([options.junit, options.report])) return;
  const output = new RunOutput({ ...options, ...simulated });
  // All simulations come first: they would hold up the schedules of real runs, and the handlers of signals.
  const plays = files.map((file) => prepare(file, options));
  const signal = watchSignals();
  const stop = new AbortController();
  signal.addEventListener("abort", () => stop.abort());
  try {
    await playAll(plays, options.jobs, output, stop);
    output.finish();
  } catch (caught) {
    if (signal.aborted) return output.finish();
    if (!(caught instanceof Refused)) throw caught;
    process.stderr.write(refusalText(caught.refusal));
    process.exitCode = 2;
  }
}

/**
 * The files to play; null after printing a problem. A file that cannot be played is a problem if it was named itself,
 * and is left out if only its folder was.
 */
function playableFiles(paths: readonly string[], options: RealOptions): PlayableFile[] | null {
  const say = (line: string): void => void process.stderr.write(`${line}\n`);
  const opened = openScenarios(paths);
  opened.files.flatMap(warningsOf).forEach(say);
  opened.problems.map(problemText).forEach(say);
  let isRefused = opened.problems.length > 0;
  const files = opened.files.flatMap((one): PlayableFile[] => {
    const { problems } = openScenarios([one.file], (scenario, complain) =>
      checkPlayable(scenario, options.on, complain),
    );
    const on = options.on ?? (networkNeeds(one.scenario).length > 0 ? "netns" : "loopback");
    const lines = problems.map((problem) => problemText({ ...problem, code: "SCENARIO_UNPLAYABLE" }));
    const missing = lines.length > 0 ? null : missingFor({ ...one, on });
    if (missing !== null) lines.push(refusalText({ ...missing, value: one.file }).trimEnd());
    if (lines.length === 0) return [{ ...one, on }];
    const isNamed = paths.includes(one.file);
    isRefused ||= isNamed;
    (isNamed ? lines : [`Left out: ${lines[0]}`]).forEach(say);
    return [];
  });
  return isRefused || files.length === 0 ? null : files;
}

/** The refusal that says what this machine lacks to play the file; null when it lacks nothing. */
function missingFor({ scenario, on }: PlayableFile): Refusal | null {
  const names = serverNames(scenario);
  const forNetwork = on === "netns" ? networkRefusal(2 * names.length) : null;
  return forNetwork ?? (names.some((name) => needsSmallDisk(scenario, name)) ? smallDiskRefusal() : null);
}

async function playAll(plays: readonly Play[], jobs: number, output: RunOutput, stop: AbortController): Promise<void> {
  const waiting = plays.map((play, at) => ({ at, play }));
  // Each simulated run is followed by its real one. Those end in any order, and a run is printed once all before it are.
  const runs = plays.flatMap(({ inSimulator }) => [inSimulator, undefined]);
  let printed = 0;
  const print = (): void => {
    for (let run = runs[printed]; run !== undefined; run = runs[++printed]) output.add(run);
  };
  print();
  const work = async (): Promise<void> => {
    for (let next = waiting.shift(); next !== undefined && !stop.signal.aborted; next = waiting.shift()) {
      runs[2 * next.at + 1] = await next.play.onProcesses(stop.signal);
      print();
    }
  };
  const workers = Array.from({ length: Math.min(jobs, plays.length) }, work);
  try {
    await Promise.all(workers);
  } finally {
    stop.abort();
    await Promise.allSettled(workers);
  }
}

/** Simulates a file now, and prepares its run on real processes. */
function prepare(playable: PlayableFile, options: RealOptions): Play {
  const { file, scenario, on } = playable;
  const seed = options.seed ?? scenario.seed;
  const order = {
    file: 0,
    seed,
    traceTo: null,
    timeline: options.report === undefined ? "never" : "if it failed",
  } as const;
  const inSimulator = playOrder([playable], order, { ...simulated, strict: options.strict });
  const play = {
    scenario,
    on,
    seed,
    rehearsal: rehearse(scenario, seed),
    isStrict: options.strict,
    graceMs: options.grace / 1_000,
  };
  const onProgress = (atUs: number): void => {
    if (options.output !== "text") return;
    const played = `${spanText(atUs / 1_000)} of at most ${spanText(endOf(scenario) / 1_000)}`;
    process.stderr.write(`${sanitizeForTerminal(scenario.name)}: ${played} played on ${on}\n`);
  };
  const onProcesses = async (signal: AbortSignal): Promise<ReportedRun> => {
    const folder = realpathSync(mkdtempSync(join(tmpdir(), "vigosim-real-")));
    let isKept = options.keep;
    try {
      const startedMs = performance.now();
      const verdict = await playReal({ ...play, folder, signal, onProgress });
      isKept ||= !verdict.ok;
      const { figures } = inSimulator.report;
      const comparison = figures === undefined ? [] : compareFigures(figures, verdict.figures);
      const report = {
        ...reportOf(file, verdict, performance.now() - startedMs),
        on,
        comparison,
        ...(isKept ? { folder } : {}),
      };
      const story = { logEntries: verdict.logEntries, bolts: serverNames(scenario) };
      return { report, timeline: null, story };
    } finally {
      if (!isKept) rmSync(folder, { recursive: true, force: true });
    }
  };
  return { inSimulator, onProcesses };
}
