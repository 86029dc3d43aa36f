/** `vigosim merge`: prints one report for many shards. `vigosim campaign` ends with the same report for its own. */
import { dirname, join } from "node:path";
import type { Command } from "commander";
import { jsonLine, jsonText } from "../../src/adapters/terminal/output-formats.ts";
import { allShards, summaryOf, type LocatedShard } from "../campaign/summary.ts";
import { assertionsText, campaignJunit, causeText, coverageText, figuresText, summaryText } from "./campaign-text.ts";
import { refuse } from "../host/failures.ts";
import { format, type OutputFormat } from "./option-values.ts";
import { canWrite, unwrittenText, writePieces } from "../host/out-file.ts";
import { readShard, shardPaths } from "./shard-files.ts";

export interface ReportOptions {
  readonly out: string;
  readonly junit?: string;
  readonly coverage: boolean;
  readonly assertions: boolean;
  readonly output: OutputFormat;
}

export function addMerge(root: Command): void {
  const command = root
    .command("merge")
    .description("Add up shards of campaigns: each cause of failure once, and what is not played yet.")
    .argument("<paths...>", "files of shards, or folders with such files below them");
  withReportOptions(command).action((paths: string[], options: ReportOptions) => merge(paths, options));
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

function merge(paths: readonly string[], options: ReportOptions): void {
  const shards: LocatedShard[] = [];
  for (const path of paths) {
    const found = shardPaths(path);
    if (found.length === 0) {
      const next = "name the folder that vigosim campaign had as --out";
      return refuse({ code: "SHARD_MISSING", message: "There is no shard below this folder.", value: path, next });
    }
    for (const file of found) {
      const shard = readShard(file);
      if ("code" in shard) return refuse(shard);
      shards.push({ ...shard, folder: dirname(file) });
    }
  }
  // Without a failure nothing is written to --out, so shards can be merged where nobody may write.
  if (shards.every(({ causes }) => causes.length === 0) || canWrite(options)) reportShards(allShards(shards), options);
}

/** Prints the sum, writes a scenario for each cause, and sets the exit code. */
export function reportShards(shards: readonly LocatedShard[], options: ReportOptions): void {
  const { out, junit, output } = options;
  const summary = summaryOf(shards);
  const { causes, unfinished } = summary;
  if (output === "text") {
    const bytes = shards.some(({ plan }) => plan.bytes);
    if (options.coverage) process.stdout.write(coverageText(summary));
    if (options.assertions) process.stdout.write(assertionsText(summary));
    for (const cause of causes) process.stdout.write(causeText(cause, { out, bytes }));
    process.stdout.write(figuresText(summary) + summaryText(summary));
  } else process.stdout.write(output === "json" ? jsonText(summary) : jsonLine(summary));
  const why = [
    ...causes.map(({ file, scenario }) => writePieces(join(out, file), [scenario])),
    junit === undefined ? null : writePieces(junit, [campaignJunit(summary)]),
  ].find((one) => one !== null);
  if (unfinished.length > 0) process.exitCode = 3;
  if (causes.length > 0) process.exitCode = 1;
  if (why === undefined) return;
  process.stderr.write(unwrittenText(why));
  process.exitCode = 2;
}
