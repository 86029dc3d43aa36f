/**
 * `vigosim sweep`: plays one scenario with each combination of the values of some settings, and each of some seeds. Like
 * a campaign it can be split into shards, and the same command resumes where it last ended.
 */
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { join, parse } from "node:path";
import { Option, type Command } from "commander";
import { countText } from "../../src/adapters/wording/amount-text.ts";
import { problemText } from "../../src/adapters/yaml/problem.ts";
import { required } from "../../src/core/kernel/assert.ts";
import { softwareVersion } from "../../src/core/kernel/software-version.ts";
import { figureNames } from "../figures/table.ts";
import { refuse } from "../host/failures.ts";
import { openScenarios, warningsOf, withOverrides, type ScenarioFile } from "../host/files.ts";
import { fittingFiles } from "../host/heap.ts";
import { canWrite } from "../host/out-file.ts";
import { scenarioContent } from "../scenario/load.ts";
import { gridOf, overridesAt, pointCount, pointsMax, runsMax, type Axis } from "../sweep/grid.ts";
import {
  addRun,
  newSweepShard,
  runAt,
  runsOf,
  unmeasured,
  type Measured,
  type SweepPlan,
  type SweepShard,
} from "../sweep/shard.ts";
import { format, interval, overrides, type Interval } from "./option-values.ts";
import { runShard, withShardOptions, type ShardOptions } from "./shard-runner.ts";
import { supervised } from "./supervised-threads.ts";
import { figuresOption, reportSweep, type SweepReportOptions } from "./sweep-report.ts";
import type { SweepOrder } from "./sweep-order.ts";
import { withModeOptions } from "./mode-options.ts";

interface SweepOptions extends ShardOptions, Omit<SweepReportOptions, "out"> {
  readonly set?: readonly string[];
  readonly seeds: Interval;
  readonly bytes: boolean;
  readonly strict: boolean;
  readonly failOnLimitations: boolean;
  readonly out?: string;
}

export function addSweep(root: Command): void {
  const command = root
    .command("sweep")
    .description("Play scenarios over values of its settings and over seeds, and plot its figures.")
    .argument("<file...>", "a scenario file, or several to compare with the first on the same seeds")
    .option("--set <name=values>", "a setting and its values, with commas between; may be repeated", overrides)
    .addOption(new Option("--seeds <a..b>", "the seeds of each point").argParser(interval).default([1, 10], "1..10"))
    .addOption(figuresOption());
  withModeOptions(command, ["--bytes", "--strict", "--fail-on-limitations"]);
  withShardOptions(command)
    .option("--out <folder>", "where results are written; unless given, a folder of its own below sweeps")
    .option("-o, --output <format>", "text, json, or jsonl with a line for each point", format, "text")
    .addHelpText(
      "after",
      `
How does a write's spread depend on loss and on the number of bolts?
  vigosim sweep scenarios/sweeps/spread.yaml --set loss=0%,5%,20%,40% --set bolts=3,5,12
What does tier1 cost and gain?
  vigosim sweep scenarios/sweeps/tier1.yaml --set tier1=2s,5s,10s,30s,60s

Names for --set:
  tier1, latency, bolts    a setting of bolts or network; bolts alone is their number
  loss, delay              the share or main field of each fault of this kind
  loss.burst, cut.until    a field of each step or fault of this kind, or of the step with this id
  bolts.each.b2.tier1      any path in the file, also 'steps[2].share'

A sweep has at most ${pointsMax} points and ${runsMax} runs. The same command goes on where it ended.
Exit codes: 0 all runs passed, 1 some failed, 2 bad usage or files, 3 none failed, but runs are left.`,
    )
    .action((files: string[], options: SweepOptions) => sweep(files, options));
}

async function sweep(paths: readonly string[], options: SweepOptions): Promise<void> {
  const files = [...new Set(paths.map((path) => path.replace(/^\.\/(?!-)/u, "")))];
  const { seeds, bytes, strict, failOnLimitations } = options;
  const axes = gridOf(options.set ?? [], seeds[1] - seeds[0] + 1, files);
  if ("code" in axes) return refuse(axes);
  const opened = files.flatMap((file) => openOne(file) ?? []);
  const openedAt = (point: number): ScenarioFile =>
    required(opened[Math.floor((point * opened.length) / pointCount(axes))], "each point has a file");
  const digest = opened.length < files.length ? null : checkPoints(openedAt, axes);
  if (digest === null) {
    process.exitCode = 2;
    return;
  }
  const [number, shards] = options.shard;
  const plan: SweepPlan = {
    file: files[0] ?? "",
    scenario: opened.map(({ scenario }) => scenario.name).join(" beside "),
    axes,
    seeds: [...seeds],
    shards,
    mode: { bytes, strict, failOnLimitations },
    version: softwareVersion,
    digest,
    figures: figureNames,
  };
  const out = options.out ?? ownFolder(plan);
  if (!canWrite({ out })) return;
  await runShard(newSweepShard(plan, number), out, {
    play: (shard, stop) => playRuns(shard, openedAt, { ...options, stop }),
    record: addRun,
    report: (shard) => reportSweep(plan, [{ ...shard, folder: out }], { ...options, out }),
  });
}

/** Null after a problem, which was printed. */
function openOne(path: string): ScenarioFile | null {
  const { files, problems } = openScenarios([path]);
  for (const problem of problems) process.stderr.write(`${problemText(problem)}\n`);
  if (problems.length > 0) return null;
  if (files.length === 1 && parse(files[0]?.file ?? "").base === parse(path).base) return files[0] ?? null;
  const next = `name one file, such as ${files[0]?.file ?? ""}`;
  refuse({ code: "USAGE_INVALID", message: "A sweep plays files, and this is a folder.", value: path, next });
  return null;
}

/** Validates the scenario of every point, and returns the digest of the plan. Null after a problem, which was printed. */
function checkPoints(openedAt: (point: number) => ScenarioFile, axes: readonly Axis[]): string | null {
  const hash = createHash("sha256").update(readFileSync(new URL("../program.cjs", import.meta.url)));
  const warnings = new Set<string>();
  for (let point = 0; point < pointCount(axes); point++) {
    const changed = withOverrides(openedAt(point), overridesAt(axes, point));
    if ("code" in changed) refuse(changed);
    if ("code" in changed || fittingFiles([changed], [changed.file]) === null) return null;
    for (const warning of warningsOf(changed)) warnings.add(warning);
    // A policy has the hash of each of its files.
    const policies = [...(changed.scenario.folders?.values() ?? [])].map(({ policy }) => policy);
    hash.update(
      JSON.stringify([changed.text, policies], (_, value: unknown) => (value instanceof Map ? [...value] : value)),
    );
  }
  for (const warning of warnings) process.stderr.write(`${warning}\n`);
  return hash.digest("hex");
}

/** Each sweep gets a folder of its own, so that a changed scenario or build never resumes from stale figures. */
function ownFolder(plan: SweepPlan): string {
  const mark = createHash("sha256").update(JSON.stringify(plan)).digest("hex").slice(0, 8);
  return join("sweeps", `${parse(plan.file).name.slice(0, 100)}-${mark}`);
}

function playRuns(
  shard: SweepShard,
  openedAt: (point: number) => ScenarioFile,
  limits: ShardOptions & { readonly stop: AbortSignal },
): AsyncIterable<Measured> {
  const { plan, played } = shard;
  const { first, end } = runsOf(shard);
  const mode = { ...plan.mode, realCrypto: false };
  const contents = new Map<string, object>();
  function* orders(): Generator<SweepOrder> {
    for (let run = first + played; run < end; run++) {
      const { point, seed } = runAt(plan, run);
      const { file, text = "" } = openedAt(point);
      const content = contents.get(file) ?? scenarioContent(text);
      contents.set(file, content);
      yield { file, content, mode, set: overridesAt(plan.axes, point), seed };
    }
  }
  const work = {
    name: "sweep" as const,
    doneText: (done: number) => `${played + done} of ${countText(end - first, "run")}`,
    lost: (_: SweepOrder, why: string) => unmeasured(`lost: ${why}`),
    onResult: ({ run }: Measured) => run.failed === true,
  };
  return supervised(orders(), work, { ...limits, count: end - first - played });
}
