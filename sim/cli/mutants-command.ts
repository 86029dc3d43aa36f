/** `vigosim mutants`: scores the oracles by how many random scenarios they need to find each planted bug. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { Option, type Command } from "commander";
import { codedLine } from "../../src/core/kernel/refusal.ts";
import { jsonLine, jsonText } from "../../src/adapters/terminal/output-formats.ts";
import { problemText } from "../../src/adapters/yaml/problem.ts";
import { closestWord, quoted, sanitizeForTerminal } from "../../src/core/kernel/text.ts";
import { isCheckout } from "../releases/bundle.ts";
import { aboutWords, readCatalog, shippedCatalog, type Mutant } from "../mutants/catalog.ts";
import { openScenarios, shippedFolder, topFolder, type ScenarioFile } from "../host/files.ts";
import type { Scenario } from "../scenario/grammar.ts";
import { mixesReleases } from "../scenario/releases.ts";
import { addDrawOptions, drawnSample, saveSample, type DrawOptions } from "./mutants-draw.ts";
import { labelsOf, reportLines, summaryText, type MutantReport } from "./mutant-report.ts";
import { exploreMutant, tryMutant, tryTogether, tryWritten } from "./mutant-trial.ts";
import { isQuick } from "./nightly/shipped.ts";
import { depth, format, interval, workers, type Interval, type OutputFormat } from "./option-values.ts";
import { openFiles } from "./scenario-files.ts";

interface MutantsOptions extends DrawOptions {
  readonly list: boolean;
  readonly catalog?: string;
  readonly seeds: Interval;
  readonly jobs: number;
  readonly together: boolean;
  readonly explore?: number;
  readonly scenarios: string | false | undefined;
  readonly output: OutputFormat;
}

export function addMutants(root: Command): void {
  const command = root
    .command("mutants")
    .description("Plant bugs, and count the seeds until an oracle finds each. Exit 0: all were found, 1: not all.")
    .argument("[name...]", "mutants or whole areas; all unless given")
    .option("--list", "name them and play nothing", false)
    .addOption(new Option("--seeds <a..b>", "give up after these").argParser(interval).default([1, 10_000], "1..10000"))
    .addOption(
      new Option(
        "--about <topic>",
        "play this topic instead of each mutant's own; campaign: all in turn; basic: the first twelve",
      ).choices(aboutWords),
    )
    .option("--catalog <file>", "bugs of your own; their code is run")
    .option("--jobs <n>", "try so many mutants at once; the output stays in order", workers, 1)
    .option("--together", "plant all in one build, and play each seed once for all; far quicker for many", false)
    .option("--scenarios <folder>", "the written scenarios for those that survive the seeds; the shipped unless given")
    .option("--no-scenarios", "play only the seeds")
    .addOption(
      new Option("--explore <depth>", "search with vigosim explore --orders all, and play no seeds")
        .argParser(depth)
        .conflicts(["seeds", "about", "together", "scenarios"]),
    )
    .option("-o, --output <format>", "text, json or jsonl", format, "text")
    .addHelpText(
      "after",
      `
Each bug is built into a simulator of its own, in memory, from the sources of this checkout. It plays the scenarios of
vigosim fuzz, and then the written ones. A run kills the mutant when it fails with the bug and passes without it.

Examples:
  vigosim mutants --jobs 4
  vigosim mutants standby --seeds 1..2000
  vigosim mutants merge view --explore 2
  vigosim mutants --together --about campaign --seeds 1..1000
  vigosim mutants --draw 60 --draw-seed 7 --from roster,gossip,membership --about convergence --seeds 1..150
  vigosim mutants --draw 60 --from rooms --except gossip,membership --save sample.yaml`,
    )
    .action((names: string[], options: MutantsOptions) => mutants(names, options));
  addDrawOptions(command);
}

async function mutants(names: readonly string[], options: MutantsOptions): Promise<void> {
  const root = topFolder();
  if (!isCheckout(root))
    return refuseWith(codedLine("SOURCES_MISSING", "Bugs are planted in the sources. Next: run this in a checkout"));
  if (!existsSync(join(root, "node_modules/typescript")))
    return refuseWith(
      codedLine("SOURCES_MISSING", "Planting bugs needs the package typescript. Next: npm ci --include=dev"),
    );
  const sample = drawnSample(root, names, options);
  if (typeof sample === "string") return refuseWith(sample);
  const chosen = choose(root, names, options, sample?.catalog);
  if (typeof chosen === "string") return refuseWith(chosen);
  if (sample !== null && options.save !== undefined && !saveSample(options.save, sample)) return;
  const rows: object[] = [];
  const print = (row: object, lines: readonly string[]): void => {
    rows.push(row);
    if (options.output === "jsonl") process.stdout.write(jsonLine(row));
    if (options.output === "text") for (const line of lines) process.stdout.write(`${sanitizeForTerminal(line)}\n`);
  };
  if (options.list) for (const { sources: _, ...row } of chosen) print(row, [`${labelsOf(row)} ${row.bug}`]);
  else {
    const files = writtenScenarios(options);
    if (files === null) return;
    const reports: MutantReport[] = [];
    for await (const report of reportsOf(root, chosen, files, options)) {
      print(report, reportLines(report));
      reports.push(report);
    }
    if (options.output === "text") process.stdout.write(`${summaryText(reports)}\n`);
    if (reports.some(({ result }) => result !== "killed")) process.exitCode = 1;
  }
  if (options.output === "json") process.stdout.write(jsonText({ mutants: rows }));
}

/** Null if a file is wrong, which has been said then. An earlier release has no bugs planted in it, and is left out. */
function writtenScenarios({ scenarios, explore }: MutantsOptions): readonly ScenarioFile[] | null {
  if (scenarios === false || explore !== undefined) return [];
  const files = scenarios === undefined ? openScenarios([shippedFolder()]).files : openFiles([scenarios]);
  const isWanted = (scenario: Scenario): boolean => scenarios !== undefined || isQuick(scenario);
  return files?.filter(({ scenario }) => !mixesReleases(scenario) && isWanted(scenario)) ?? null;
}

/** In the order of `mutants`. The first survivor waits for all seeds, because survivors share the written scenarios. */
async function* reportsOf(
  root: string,
  mutants: readonly Mutant[],
  files: readonly ScenarioFile[],
  { together, seeds, explore, jobs }: MutantsOptions,
): AsyncGenerator<MutantReport> {
  const known = together ? await tryTogether(root, mutants, seeds) : null;
  const trials = limited(mutants, jobs, async (mutant): Promise<[Mutant, MutantReport]> => {
    if (explore !== undefined) return [mutant, await exploreMutant(root, mutant, explore)];
    return [mutant, known?.get(mutant) ?? (await tryMutant(root, mutant, seeds))];
  });
  let written: ReadonlyMap<Mutant, MutantReport> | undefined;
  for (const trial of trials) {
    const [mutant, report] = await trial;
    if (report.result === "survived" && files.length > 0 && written === undefined) {
      const survivors = (await Promise.all(trials)).filter(([, { result }]) => result === "survived");
      written = await tryWritten(root, new Map(survivors), files);
    }
    yield written?.get(mutant) ?? report;
  }
}

function refuseWith(text: string): void {
  process.stderr.write(`${text}\n`);
  process.exitCode = 2;
}

/** The mutants that were asked for, or the text of a refusal. */
function choose(
  root: string,
  names: readonly string[],
  { catalog, about }: MutantsOptions,
  drawn?: string,
): Mutant[] | string {
  const file = drawn === undefined ? (catalog ?? join(root, shippedCatalog)) : "the drawn sample";
  const { mutants: all, problems } = readCatalog(file, root, drawn);
  if (problems.length > 0) return problems.map((problem) => problemText(problem)).join("\n");
  if (all.length === 0)
    return codedLine("MUTANT_INVALID", `The catalog has no mutants. Next: see ${shippedCatalog} for examples`);
  const known = all.flatMap(({ name, area }) => [name, area]);
  const unknown = names.find((name) => !known.includes(name));
  if (unknown !== undefined) {
    const next = `vigosim mutants ${closestWord(unknown, known) ?? "--list"}`;
    return codedLine(
      "BAD_USAGE",
      `No mutant or area is called ${sanitizeForTerminal(quoted(unknown), 100)}. Next: ${next}`,
    );
  }
  return all
    .filter(({ name, area }) => names.length === 0 || names.includes(name) || names.includes(area))
    .map((mutant) => ({ ...mutant, about: about ?? mutant.about }));
}

/** The results for all items, of which at most `jobs` are worked on at once. */
function limited<Item, Result>(
  items: readonly Item[],
  jobs: number,
  work: (item: Item) => Promise<Result>,
): Promise<Result>[] {
  const waiting: (() => void)[] = [];
  return items.map(async (item, at) => {
    if (at >= jobs) await new Promise<void>((begin) => waiting.push(begin));
    return work(item).finally(() => waiting.shift()?.());
  });
}
