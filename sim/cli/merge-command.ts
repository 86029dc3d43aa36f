/** `vigosim merge`: prints one report for many shards. `vigosim campaign` and `sweep` end with the same for their own. */
import { dirname, join } from "node:path";
import type { Command } from "commander";
import { jsonLine, jsonText } from "../../src/adapters/terminal/output-formats.ts";
import { everyShard } from "../campaign/shard.ts";
import { allShards, summaryOf, type LocatedShard } from "../campaign/summary.ts";
import { assertionsText, campaignJunit, causeText, coverageText, figuresText, summaryText } from "./campaign-text.ts";
import { refuse } from "../host/failures.ts";
import { format, type OutputFormat } from "./option-values.ts";
import { canWrite, unwrittenText, writePieces } from "../host/out-file.ts";
import { newSweepShard, type SweepShard } from "../sweep/shard.ts";
import { readShard, shardPaths } from "./shard-files.ts";
import { figuresOption, reportSweep, type SweepReportOptions } from "./sweep-report.ts";

export interface ReportOptions {
  readonly out: string;
  readonly junit?: string;
  readonly coverage: boolean;
  readonly assertions: boolean;
  readonly output: OutputFormat;
}

type MergeOptions = ReportOptions & SweepReportOptions;
type LocatedSweep = SweepShard & { readonly folder: string };

export function addMerge(root: Command): void {
  const command = root
    .command("merge")
    .description("Add up shards of campaigns or of a sweep: what they found, and what is not played yet.")
    .argument("<paths...>", "files of shards, or folders with such files below them");
  withReportOptions(command)
    .addOption(figuresOption())
    .addHelpText(
      "after",
      "  vigosim merge sweeps/spread-5d1c07aa                    the files of a sweep go beside its shards",
    )
    .action((paths: string[], options: MergeOptions) =>
      merge(paths, options, command.getOptionValueSource("out") !== "default"),
    );
}

export function withReportOptions(command: Command): Command {
  return command
    .option("--out <folder>", "where results are written", "campaign")
    .option("--junit <file>", "write a JUnit report")
    .option(
      "--coverage",
      "print which faults met which phases, which features met least, and what no run has reached",
      false,
    )
    .option("--assertions", "print how often each conditional assertion was judged and skipped", false)
    .option("-o, --output <format>", "text, json or jsonl", format, "text")
    .addHelpText(
      "after",
      `
Exit codes: 0 all seeds passed, 1 some failed, 2 bad usage or files, 3 none failed, but seeds are left.

Examples:
  vigosim campaign --seeds 1..20000 --minutes 30          and again, until it is done
  vigosim campaign --seeds 1..200000 --shard 3/8          on the third of eight machines
  vigosim merge campaign --coverage --junit campaign.xml`,
    );
}

function merge(paths: readonly string[], options: MergeOptions, namesOut: boolean): void {
  const shards: LocatedShard[] = [];
  const sweeps: LocatedSweep[] = [];
  for (const path of paths) {
    const found = shardPaths(path);
    if (found.length === 0) {
      const next = "name the folder that vigosim campaign or sweep had as --out";
      return refuse({ code: "SHARD_MISSING", message: "There is no shard below this folder.", value: path, next });
    }
    for (const file of found) {
      const shard = readShard(file);
      if ("code" in shard) return refuse(shard);
      if (shard.format === 1) shards.push({ ...shard, folder: dirname(file) });
      else sweeps.push({ ...shard, folder: dirname(file) });
    }
  }
  const [sweep] = sweeps;
  if (sweep !== undefined) {
    const other = shards[0] ?? sweeps.find(({ plan }) => JSON.stringify(plan) !== JSON.stringify(sweep.plan));
    if (other === undefined) return mergeSweep(sweep, sweeps, namesOut ? options : { ...options, out: sweep.folder });
    const what = other.format === 1 ? "a campaign" : "one with other options, another scenario or another build";
    const message = `The sweep in ${sweep.folder} cannot be added to what is in ${other.folder}, which is ${what}.`;
    return refuse({ code: "CAMPAIGN_DIFFERS", message, next: "name only the folders or files of one sweep" });
  }
  if (options.figures !== undefined) return refuseOption("--figures", "sweeps");
  // Without a failure nothing is written to --out, so shards can be merged where nobody may write.
  if (shards.every(({ causes }) => causes.length === 0) || canWrite(options)) reportShards(allShards(shards), options);
}

function mergeSweep({ plan }: SweepShard, found: readonly LocatedSweep[], options: MergeOptions): void {
  const unfit = (["junit", "coverage", "assertions"] as const).find((name) => Boolean(options[name]));
  if (unfit !== undefined) return refuseOption(`--${unfit}`, "campaigns");
  reportSweep(plan, everyShard<SweepShard>(found, newSweepShard), options);
}

function refuseOption(option: string, kind: string): void {
  refuse({
    code: "USAGE_INVALID",
    message: `The option ${option} is only for the shards of ${kind}.`,
    next: "leave it out",
  });
}

/** Prints the sum, writes a scenario for each cause, and sets the exit code. */
export function reportShards(shards: readonly LocatedShard[], options: ReportOptions): void {
  const { out, junit, output } = options;
  const summary = summaryOf(shards);
  const { causes, unfinished } = summary;
  const bytes = shards.some(({ plan }) => plan.bytes);
  if (output === "text") {
    if (options.coverage) process.stdout.write(coverageText(summary));
    if (options.assertions) process.stdout.write(assertionsText(summary));
    for (const cause of causes) process.stdout.write(causeText(cause, { out, bytes }));
    process.stdout.write(figuresText(summary) + summaryText(summary));
  } else process.stdout.write(output === "json" ? jsonText(summary) : jsonLine(summary));
  const why = [
    ...causes.map(({ file, scenario }) => writePieces(join(out, file), [scenario])),
    junit === undefined ? null : writePieces(junit, [campaignJunit(summary, { out, bytes })]),
  ].find((one) => one !== null);
  if (unfinished.length > 0) process.exitCode = 3;
  if (causes.length > 0) process.exitCode = 1;
  if (why === undefined) return;
  process.stderr.write(unwrittenText(why));
  process.exitCode = 2;
}
