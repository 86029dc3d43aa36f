/** The options of `vigosim mutants` that draw a sample of bugs by rule, and save it. */
import { writeFileSync, mkdirSync } from "node:fs";
import { dirname } from "node:path";
import { InvalidArgumentError, Option, type Command } from "commander";
import { commaSeparated } from "../../src/adapters/input/command-line.ts";
import { countText } from "../../src/adapters/wording/amount-text.ts";
import { codedLine } from "../../src/core/kernel/refusal.ts";
import { quoted, sanitizeForTerminal } from "../../src/core/kernel/text.ts";
import { notWrittenText } from "../host/out-file.ts";
import type { Mutant } from "../mutants/catalog.ts";
import { drawSample, sourcesAt, type Sample } from "../mutants/draw.ts";
import { whole } from "./option-values.ts";

export interface DrawOptions {
  readonly draw?: number;
  readonly drawSeed?: number;
  readonly from?: readonly string[];
  readonly except?: readonly string[];
  readonly save?: string;
  readonly about?: Mutant["about"];
}

const drawnMax = 1_000;
const usualFolders = ["roster", "rooms"];

export function addDrawOptions(command: Command): void {
  command
    .addOption(
      new Option("--draw <n>", "draw so many bugs from the syntax tree, and play them --together")
        .argParser(sampleSize)
        .conflicts("catalog")
        .implies({ together: true }),
    )
    .option("--draw-seed <n>", "which sample is drawn; 1 unless given", whole)
    .option(
      "--from <folders>",
      `draw from these folders, files or rooms; ${usualFolders.join(",")} unless given`,
      commaSeparated,
    )
    .option("--except <folders>", "draw nothing from these", commaSeparated)
    .addOption(new Option("--save <file>", "write the sample as a catalog, and play nothing").implies({ list: true }));
}

/** Null without `--draw`. A string is the text of a refusal. */
export function drawnSample(root: string, names: readonly string[], options: DrawOptions): Sample | string | null {
  const { draw: count, drawSeed: seed = 1, from = usualFolders, except = [], about } = options;
  if (count === undefined)
    return (options.drawSeed ?? options.from ?? options.except ?? options.save) === undefined
      ? null
      : codedLine("BAD_USAGE", "--draw-seed, --from, --except and --save describe a drawn sample. Next: add --draw 60");
  if (names.some((name) => sourcesAt(root, name).length > 0))
    return codedLine(
      "BAD_USAGE",
      "A folder was given as the name of a mutant. Next: list folders with commas, as in --from roster,gossip",
    );
  if (names.length > 0 && options.save !== undefined)
    return codedLine("BAD_USAGE", "--save writes the whole sample. Next: leave out the names of mutants");
  const unknown = [...from, ...except].find((name) => sourcesAt(root, name).length === 0);
  if (unknown !== undefined) {
    const next = "name a room such as gossip, or a path such as src/core/roster";
    return codedLine(
      "BAD_USAGE",
      `There are no sources below src at ${sanitizeForTerminal(quoted(unknown), 100)}. Next: ${next}`,
    );
  }
  const spared = new Set(except.flatMap((name) => sourcesAt(root, name)));
  const files = from.flatMap((name) => sourcesAt(root, name)).filter((file) => !spared.has(file));
  const sample = drawSample(root, { count, seed, files, about });
  if (sample.count === 0)
    return codedLine(
      "BAD_USAGE",
      "These sources have no place for a bug. Next: give more to --from, or less to --except",
    );
  process.stderr.write(`Drew ${sample.count} of ${countText(sample.siteCount, "site")} with the seed ${seed}.\n`);
  return sample;
}

/** Refuses and returns false if the file exists, since the sources may no longer give the sample that it holds. */
export function saveSample(file: string, { catalog }: Sample): boolean {
  try {
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, catalog, { flag: "wx" });
  } catch (error) {
    process.stderr.write(notWrittenText(file, error, "name a new file in a folder that you may write to"));
    process.exitCode = 2;
    return false;
  }
  process.stderr.write(
    `Saved. Play it with: vigosim mutants --together --catalog ${sanitizeForTerminal(quoted(file))}\n`,
  );
  return true;
}

function sampleSize(text: string): number {
  if (/^\d+$/u.test(text) && Number(text) >= 1 && Number(text) <= drawnMax) return Number(text);
  throw new InvalidArgumentError(`A sample has 1 to ${drawnMax} bugs.`);
}
