/**
 * `vigosim fuzz`: plays random scenarios of one topic, or random faults around written scenarios, for some seeds or for
 * some minutes. On a signal it reports its findings before it ends: a failure may have taken all night.
 */
import { readFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import { join } from "node:path";
import { Option, type Command } from "commander";
import { faultRefusal, decodeText } from "../../src/adapters/input/text.ts";
import { countText } from "../../src/adapters/wording/amount-text.ts";
import { problemText } from "../../src/adapters/yaml/problem.ts";
import { readYaml } from "../../src/adapters/yaml/read-yaml.ts";
import { quoted, sanitizeForTerminal } from "../../src/core/kernel/text.ts";
import { figuresOf, type Figures } from "../campaign/counts.ts";
import { addCoverage, type Coverage } from "../campaign/coverage.ts";
import { historyReport } from "../campaign/play-seed.ts";
import { limitationsIn } from "../campaign/reach.ts";
import { historyFileSchema, judgeHistory } from "../fuzz/convergence/histories.ts";
import { allTopics, type Topic } from "../fuzz/topics.ts";
import { keptExpectations } from "../fuzz/written/around.ts";
import type { WrittenFile } from "../campaign/play-around.ts";
import { refuse } from "../host/failures.ts";
import { openScenarios } from "../host/files.ts";
import type { RunTimeline } from "../report/timeline.ts";
import { openFiles, writtenFiles } from "./scenario-files.ts";
import { playOrder } from "./play-order.ts";
import { addShrink } from "./shrink-command.ts";
import { canWrite } from "../host/out-file.ts";
import { linesOf, modeFlags, type RunReport } from "../report/verdict-text.ts";
import { assertionsText, failureText, figuresText, tierLines } from "./campaign-text.ts";
import { canPlayTopics } from "./earlier-release.ts";
import { format, interval, minutes, whole, workers, type Interval } from "./option-values.ts";
import { freshSeed, playSeeds, type Seed } from "./play-seeds.ts";
import { canWriteAll, RunOutput, type OutputOptions } from "./run-output.ts";
import { watchSignals } from "./signals.ts";
import { withModeOptions } from "./mode-options.ts";

interface FuzzOptions extends OutputOptions {
  readonly about: Topic;
  readonly seed?: number;
  readonly seeds?: Interval;
  readonly minutes?: number;
  readonly history?: string;
  readonly out: string;
  readonly jobs?: number;
  readonly assertions: boolean;
  readonly failOnLimitations: boolean;
}

interface FuzzSummary extends Figures {
  readonly first_seed: number;
  readonly seeds: number;
  readonly limitations: Coverage;
}

interface AroundSummary extends Pick<FuzzSummary, "first_seed" | "seeds" | "limitations"> {
  readonly files: number;
  readonly runs: number;
  readonly added_faults: number;
  readonly repeated_orders: number;
  /** Those of the files that do not say `despite_faults`. */
  readonly ignored_expectations: number;
}

const topicTexts: Readonly<Record<Topic, string>> = {
  convergence: "the roster, a CRDT: its merge laws, and bolts under splits, stale peers and races for invites",
  membership: "servers join, leave, are removed, change their key, lose their disk or get an old one",
  fleet: "envoys are handed over, drained, adopted and taken out; agents die, lose answers, are put back",
  policy: "policies are published and rolled back, machines are edited, answers of all bolts compared",
  invites: "servers race for invites that are revoked, expire, or outlive the process that made them",
  all: "a mix of many features",
  cloud: "rollouts while a cloud replaces, kills and adds machines, and a bolt may fail over",
  scaling: "rollouts while groups grow and their tokens fill up, and versions that break first boots",
  basic: "the first twelve topics in turn, without newer features",
  authors: "policies are signed, the list of authors changes, and bolts forge offers",
  enrollment: "tokens are used rightly and wrongly; machines are reinstalled and renamed; licenses run out",
  claims: "bolts claim patterns that overlap, also across a split, and hostnames are pinned",
  reads: "lists and other questions are asked with all their options",
  upgrades: "servers get new versions, and upgrade their agents",
  standby: "a pair fails over and comes back; disks and copies fill up, are lost or put back",
  trouble: "one trouble lasts so long that the checks have to show it",
  rollouts: "harmless and harmful versions go out in waves, and are halted, resumed and aborted",
  guard: "machines take back a version that has cut them off or made them unhealthy",
  harm: "versions without a plan harm machines; sites of machines lose their links",
  load: "work takes time, and bolts and agents get slow",
  releases: "servers and agents of the last release are upgraded and go back; needs the git history",
  damage: "stored data rots or loses its tail, bits flip, certificates end, addresses pass to other servers",
  freezes: "fleets are frozen and machines are held, while versions go out",
  conditions: "policies depend on facts of machines, which differ and change",
  expansion: "a crate is expanded into resources and files for each of its lines",
  regions: "lines between regions and to sites have a bandwidth, and large files cross them through outages",
  days: "versions go out by themselves, while machines reboot, go off, arrive, retire and fail now and then",
  "pile-ups": "several disasters at once: restores, lost disks, clones and thefts",
};

export function addFuzz(root: Command): void {
  const command = root
    .command("fuzz")
    .description(
      "Play random scenarios, or add random faults to yours, and shrink those that fail. " +
        "Exit 0: all passed, 1: one failed, or none ran.",
    )
    .argument("[file...]", "scenario files, or folders of them, to which random faults are added")
    .addOption(new Option("--about <topic>", "what happens in them").choices(allTopics).default("all"))
    .option("--minutes <m>", "play for so long, with fresh seeds unless some are given", minutes)
    .option("--seed <n>", "play this seed; with --minutes, begin at it", whole)
    .option("--seeds <a..b>", "play all these seeds (default: 1..20)", interval)
    .addOption(
      new Option("--history <file>", "replay a history of the roster that has failed").conflicts([
        "seed",
        "seeds",
        "minutes",
      ]),
    )
    .option("--out <folder>", "where scenarios that failed are written", ".")
    .option("--junit <file>", "write a JUnit report")
    .option("--report <file>", "write an HTML page: verdicts, and the story of each scenario that was shrunk")
    .option("--assertions", "print how often each conditional assertion was judged and skipped", false);
  withModeOptions(command, ["--bytes", "--real-crypto", "--fail-on-limitations"])
    .option("--jobs <n>", "play so many at once (default: 1; with --minutes, all cores)", workers)
    .option("-o, --output <format>", "text, json or jsonl", format, "text")
    .addHelpText(
      "after",
      `
A seed decides the whole scenario: who joins, leaves, dies and is cut off, and when. A scenario that fails is shrunk to
the steps that it needs to fail, and written to a file. Later seeds that fail for the same cause name that file.

With files, each seed adds up to four ordinary faults to each file, near its steps. An order that they spoil is given
again. The oracles judge the run, and so do the expectations of the file that say despite_faults: true.

A failure is a bug in the bolts or in an oracle. In the broad topics a fresh seed now and then finds one that your
change did not cause, so let a pull request depend only on convergence or on fixed seeds.

Topics:
${allTopics.map((topic) => `  ${topic.padEnd(12)} ${topicTexts[topic]}`).join("\n")}
In each of them bolts also crash, stand still, and are cut off from each other.

Examples:
  vigosim fuzz outage.yaml --seeds 1..200 --out failures
  vigosim fuzz --about convergence --minutes 2
  vigosim fuzz --about membership --seeds 1..1000 --jobs 4 --out failures --junit fuzz.xml
  vigosim fuzz --seed 17                 then: vigosim run fuzz-all-17.yaml --report fuzz.html`,
    )
    .action(async (paths: string[], options: FuzzOptions, command: Command) => {
      const misfit = ["about", "history", "assertions"].find((name) => command.getOptionValueSource(name) === "cli");
      if (paths.length > 0 && misfit !== undefined) {
        const message = `The option --${misfit} is for random scenarios, and does not go with files.`;
        return refuse({ code: "USAGE_INVALID", message, next: "leave out the option or the files" });
      }
      if (paths.length === 0 && options.failOnLimitations) {
        const message = "The option --fail-on-limitations is for files, because random scenarios seek limitations out.";
        return refuse({ code: "USAGE_INVALID", message, next: "leave out the option, or name a scenario file" });
      }
      if (options.history !== undefined) return replayHistory(options.history, options);
      const files = paths.length === 0 ? [] : openFiles(paths);
      if (files === null || !canWrite(options) || !canWriteAll([options.report])) return;
      if (canPlayTopics([options.about])) await fuzz(files.map(writtenFiles(options.out)), options);
    });
  addShrink(root);
}

/** Without files it plays the random scenarios of the topic. */
async function fuzz(files: readonly WrittenFile[], options: FuzzOptions): Promise<void> {
  const { about: topic, out } = options;
  const isTimed = options.minutes !== undefined;
  const { jobs = isTimed ? availableParallelism() : 1 } = options;
  const [from, to] = seedsOf(options);
  function* seeds(): Generator<Seed> {
    for (let seed = from; seed <= to; seed++) {
      if (files.length === 0) yield { topic, seed, aimBy: null };
      for (const around of files) yield { around, seed, failOnLimitations: options.failOnLimitations };
    }
  }
  const stop = watchSignals();
  if (options.minutes !== undefined) {
    const budget = `${countText(options.minutes, "minute")} with ${countText(jobs, "job")}`;
    const subject = files.length === 0 ? topic : `around ${countText(files.length, "file")}`;
    process.stderr.write(`Fuzzing ${subject} for ${budget}, from seed ${from}.\n`);
  }
  const output = new RunOutput(options);
  const counts: Coverage = {};
  const reached: Coverage = {};
  let played = 0;
  const search = { ...options, jobs, stop, count: (to - from + 1) * Math.max(1, files.length), printsEach: !isTimed };
  for await (const result of playSeeds(seeds(), search)) {
    const { report, shrunk, failure, first } = result;
    played++;
    addCoverage(counts, Object.entries(result.counts));
    addCoverage(
      reached,
      result.reached.map((thing) => [thing, 1]),
    );
    if (first === null) {
      // Orders are refused all the time, so only a failed run, or the only run of a file, shows its refusals and faults.
      const isAlone = files.length === 1 && from === to;
      const shown = isAlone ? report : { ...report, refusals: [], refusals_total: 0 };
      output.add({ report, timeline: null }, linesOf(shown, "", isAlone), !isTimed);
    } else {
      const run = { ...(first === failure ? (shrunk ?? report) : report), file: join(out, first.file) };
      const isShown = first === failure && options.report !== undefined && output.hasRoomForTimeline();
      const timeline = isShown ? timelineOf(run, options) : null;
      const isCutShort = files.length > 0 && first.is_partly_shrunk === true;
      const advice = isCutShort
        ? `\n      shrinking was cut short; to finish it: vigosim shrink ${quoted(run.file)}${modeFlags(options)}`
        : "";
      output.add({ report: run, timeline }, failureText(run, first, options) + advice, !isTimed || first === failure);
    }
  }
  const limitations = limitationsIn(reached);
  const summary: FuzzSummary | AroundSummary =
    files.length === 0
      ? { first_seed: from, seeds: played, ...figuresOf(counts), limitations }
      : {
          first_seed: from,
          seeds: Math.ceil(played / files.length),
          files: files.length,
          runs: played,
          added_faults: counts["added faults"] ?? 0,
          repeated_orders: counts["repeated orders"] ?? 0,
          ignored_expectations: files.reduce(
            (sum, { content }) => sum + (content.expect?.length ?? 0) - keptExpectations(content).length,
            0,
          ),
          limitations,
        };
  if (played === 0) {
    process.stderr.write("No seed was played: give it more minutes.\n");
    process.exitCode = 1;
  } else if (options.output === "text") {
    if ("added_faults" in summary) process.stdout.write(aroundText(summary));
    else printSummary(summary, options);
  }
  output.finish({ summary });
}

/** Plays the saved file of a failure again, for a report. A history of the roster and a run without a verdict have no story. */
function timelineOf({ file, seed, violations }: RunReport, options: FuzzOptions): RunTimeline | null {
  const { bytes, realCrypto, failOnLimitations } = options;
  if (violations.some(({ oracle }) => oracle === "exception" || oracle === "lost")) return null;
  const { files } = openScenarios([file]);
  const order = { file: 0, seed, traceTo: null, timeline: "always" } as const;
  return files.length === 0
    ? null
    : playOrder(files, order, { bytes, realCrypto, failOnLimitations, failFast: true }).timeline;
}

function aroundText(summary: AroundSummary): string {
  const { first_seed: from, seeds, files, added_faults, repeated_orders, ignored_expectations: ignored } = summary;
  const added = `${countText(added_faults, "fault")} added, ${countText(repeated_orders, "order")} given again`;
  const note = `left out: ${countText(ignored, "expectation")} without despite_faults: true\n`;
  return `played: --seeds ${from}..${from + seeds - 1} around ${countText(files, "file")}; ${added}\n${ignored === 0 ? "" : note}`;
}

function printSummary(summary: FuzzSummary, { about, assertions, minutes: budget }: FuzzOptions): void {
  const { first_seed: from, seeds } = summary;
  if (assertions) process.stdout.write(assertionsText(summary));
  if (budget !== undefined || about === "convergence")
    process.stdout.write(`played: --about ${about} --seeds ${from}..${from + seeds - 1}\n${figuresText(summary)}`);
  else if (seeds > 1) for (const line of tierLines(summary)) process.stdout.write(`${line}\n`);
}

function seedsOf({ seed, seeds, minutes: budget }: FuzzOptions): Interval {
  if (budget === undefined) return seed === undefined ? (seeds ?? [1, 20]) : [seed, seed];
  return seed === undefined && seeds !== undefined ? seeds : [seed ?? freshSeed(), Number.MAX_SAFE_INTEGER];
}

function replayHistory(file: string, options: FuzzOptions): void {
  if (!canWriteAll([options.junit])) return;
  const written = decodeText(readFileSync(file));
  if (typeof written !== "string") return refuse(faultRefusal(written, file));
  const read = readYaml(written, { file, schema: historyFileSchema, code: "SCENARIO_INVALID" });
  if (!read.ok) {
    for (const problem of read.problems) process.stderr.write(`${problemText(problem)}\n`);
    process.exitCode = 2;
    return;
  }
  const breach = judgeHistory(read.value.history);
  const head = `${sanitizeForTerminal(file)}  (${countText(read.value.history.length, "step")})`;
  const again = `again: vigosim fuzz --history ${sanitizeForTerminal(quoted(file))}`;
  const text =
    breach === null ? `pass  ${head}` : `FAIL  ${head}\n      ${breach.oracle}: ${breach.text}\n      ${again}`;
  const output = new RunOutput(options);
  output.add({ report: { ...historyReport(read.value.seed, breach), file }, timeline: null }, text);
  output.finish();
}
