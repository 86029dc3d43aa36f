/** Prints the results of a sweep, writes its files and sets the exit code, for `vigosim sweep` and `vigosim merge`. */
import { join } from "node:path";
import { InvalidArgumentError, Option } from "commander";
import { commaSeparated } from "../../src/adapters/input/command-line.ts";
import { withoutColor } from "../../src/adapters/terminal/colors.ts";
import { jsonLine, jsonText, listingText } from "../../src/adapters/terminal/output-formats.ts";
import { countText } from "../../src/adapters/wording/amount-text.ts";
import { quoted, sanitizeForTerminal } from "../../src/core/kernel/text.ts";
import { figureNames, type FigureName } from "../figures/table.ts";
import { unwrittenText, writePieces } from "../host/out-file.ts";
import { spanText } from "../report/verdict-text.ts";
import { pointsCsv, runsCsv } from "../sweep/csv.ts";
import { sweepPage } from "../sweep/page-file.ts";
import { resultsOf, type SweepResults } from "../sweep/results.ts";
import type { SweepPlan, SweepShard } from "../sweep/shard.ts";
import {
  columnsOf,
  generalNotes,
  legendLines,
  pointText,
  totalsText,
  troubleNotes,
  usualFigures,
} from "../sweep/wording.ts";
import type { OutputFormat } from "./option-values.ts";

export interface SweepReportOptions {
  readonly out: string;
  readonly figures?: readonly FigureName[];
  readonly output: OutputFormat;
}

/** The terminal names so many points with trouble, and so many unfinished shards. */
const listedMax = 10;

export function figuresOption(): Option {
  return new Option("--figures <names>", "those that a sweep's table and plots show, or all").argParser(
    (text, before: readonly FigureName[] = []) => [
      ...new Set([...before, ...commaSeparated(text).flatMap(figuresNamed)]),
    ],
  );
}

/** `write` stands for all figures whose names begin with that word. */
function figuresNamed(word: string): FigureName[] {
  const named = figureNames.filter((name) => word === "all" || `${name}_`.startsWith(`${word}_`));
  if (named.length > 0) return named;
  throw new InvalidArgumentError(`Figures are ${figureNames.join(", ")}.`);
}

/** Files are written only for all shards together, because the single ones may share their folder. */
export function reportSweep(
  plan: SweepPlan,
  shards: readonly (SweepShard & { readonly folder: string })[],
  options: SweepReportOptions,
): void {
  const { out, output } = options;
  const results = resultsOf(plan, shards);
  const shown = options.figures ?? usualFigures(results);
  const files = {
    "sweep.html": () => [sweepPage(results, shown)],
    "sweep.json": () => [jsonText(results)],
    "points.csv": () => pointsCsv(results),
    "runs.csv": () => runsCsv(results, shards),
  };
  const isWhole = shards.length === plan.shards;
  const failures = isWhole
    ? Object.entries(files).flatMap(([name, pieces]) => writePieces(join(out, name), pieces()) ?? [])
    : [];
  const [page = "", ...others] = Object.keys(files);
  const last = isWhole
    ? `Plots: ${quoted(join(out, page))}, and beside it ${others.join(", ")}`
    : `This was one of ${plan.shards} shards. Add them up and plot them with: vigosim merge ${quoted(out)}`;
  if (output === "text") process.stdout.write(sweepText(results, shown, failures.length > 0 ? [] : [last]));
  else process.stdout.write(output === "json" ? jsonText(results) : results.points.map(jsonLine).join(""));
  if (results.unfinished.length > 0) process.exitCode = 3;
  if (results.failed > 0) process.exitCode = 1;
  if (failures[0] === undefined) return;
  process.stderr.write(unwrittenText(failures[0]));
  process.exitCode = 2;
}

function sweepText(results: SweepResults, shown: readonly FigureName[], last: readonly string[]): string {
  const listing = { rows: results.points, columns: columnsOf(results, shown), nameOf: pointText, json: () => results };
  const table = listingText(listing, { format: "table", headers: true, paint: withoutColor });
  const troubles = troubleNotes(results);
  const notes = [
    ...troubles.slice(0, listedMax),
    ...(troubles.length > listedMax ? [{ text: `and ${troubles.length - listedMax} more, which the page lists` }] : []),
    ...generalNotes(results, shown),
  ];
  const { unfinished } = results;
  const lines = [
    ...legendLines(shown),
    ...notes.flatMap(({ text, replay }) => (replay === undefined ? text : [text, `      again: ${replay}`])),
    ...unfinished
      .slice(0, listedMax)
      .map(
        ({ command, folder, runs_left }) =>
          `unfinished, ${countText(runs_left, "run")} left: ${command} --out ${quoted(folder)}`,
      ),
    ...(unfinished.length > listedMax ? [`and ${unfinished.length - listedMax} more shards`] : []),
    `${totalsText(results)} (${spanText(results.wall_ms)})`,
    ...last,
  ];
  // A command has to stay whole, however many values it has.
  return `${table}\n${lines.map((line) => `${sanitizeForTerminal(line, Infinity)}\n`).join("")}`;
}
