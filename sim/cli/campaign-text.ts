/** Formats the findings of a campaign for people, and as a JUnit report. */
import { join } from "node:path";
import { quoted, sanitizeForTerminal } from "../../src/core/kernel/text.ts";
import type { Cause } from "../campaign/causes.ts";
import { cellOf, faultKinds, type Coverage } from "../campaign/coverage.ts";
import { phases } from "../campaign/phases.ts";
import type { Summary } from "../campaign/summary.ts";
import { junitText } from "./junit.ts";
import { spanText } from "../report/verdict-text.ts";

const unfinishedMax = 10;
/** The most names in one line; JSON has all. */
const namedMax = 30;

export function causeText(cause: Cause, folder: string, inBytes: boolean): string {
  const { message, count, runs, needs, file } = cause;
  const named = runs.map(({ topic, seed, aimed }) => `${seed} (${topic}${aimed ? ", aimed" : ""})`);
  const seeds = named.length > 0 ? named : cause.seeds;
  return textOf([
    `FAIL  ${message}`,
    `      seeds: ${seeds.join(", ")}${count > seeds.length ? ` and ${count - seeds.length} more` : ""}`,
    `      needs: ${needs.join(", ") || "no step or fault"}`,
    `      again: vigosim run ${quoted(join(folder, file))}${inBytes ? " --bytes" : ""} --report failure.html`,
  ]);
}

export function summaryText({ seeds, aimed, failed, wall_ms, causes, unfinished, coverage }: Summary): string {
  const met = faultKinds.flatMap((kind) => phases.filter((phase) => cellOf(kind, phase) in coverage)).length;
  const why = causes.length === 0 ? "" : `, ${causes.length} ${causes.length === 1 ? "cause" : "causes"}`;
  return textOf([
    ...unfinished
      .slice(0, unfinishedMax)
      .map(
        ({ options, folder, seeds_left }) =>
          `unfinished, ${seeds_left} seeds left: vigosim campaign ${options} --out ${quoted(folder)}`,
      ),
    ...(unfinished.length > unfinishedMax ? [`and ${unfinished.length - unfinishedMax} more shards`] : []),
    `${met} of ${faultKinds.length * phases.length} pairs of fault and phase were met`,
    `${seeds} seeds and ${aimed} aimed runs in ${spanText(wall_ms)}: ${failed} failed${why}`,
  ]);
}

/** What no run has reached, the excuses that runs have needed, and how far bad versions got. */
export function reachText({ never_reached: never, excused, worst_reach: worst }: Summary): string {
  const listed = (title: string, names: readonly string[]): string[] =>
    names.length === 0
      ? []
      : [`${title} (${names.length}): ${names.slice(0, namedMax).join("; ")}${names.length > namedMax ? "; ..." : ""}`];
  return textOf([
    ...listed("steps never taken", never.steps),
    ...listed("requests always refused", never.successes),
    ...listed("faults never injected", never.faults),
    ...listed("marks never reached", never.marks),
    ...listed(
      "excuses needed, with their seeds",
      Object.entries(excused).map(([name, seeds]) => `${name} ${seeds}`),
    ),
    ...worst.map(
      ({ harms, harmed, of }) => `a version that is bad for ${harms} machines harmed at worst ${harmed} of ${of}`,
    ),
  ]);
}

/** A table of the number of runs by fault kind and phase. A dash means none. */
export function coverageText(coverage: Coverage): string {
  const width = Math.max(...faultKinds.map((kind) => kind.length));
  const row = (head: string, cell: (phase: (typeof phases)[number]) => string): string =>
    [head.padEnd(width), ...phases.map((phase) => cell(phase).padStart(Math.max(phase.length, 6)))].join(" ");
  return textOf([
    row("FAULT", (phase) => phase.toUpperCase()),
    ...faultKinds.map((kind) => row(kind, (phase) => String(coverage[cellOf(kind, phase)] ?? "-"))),
  ]);
}

/** The report has a failed case for each cause, and a case that says whether all seeds were played. */
export function campaignJunit(summary: Summary): string {
  const { causes, unfinished } = summary;
  const failures = unfinished.length === 0 ? [] : [{ message: "unfinished", text: summaryText(summary) }];
  const cases = [
    { name: "all seeds are played", failures },
    ...causes.map(({ file, message, scenario }) => ({ name: file, failures: [{ message, text: scenario }] })),
  ];
  return junitText({ name: "vigosim campaign", cases: cases.map((one) => ({ classname: "campaign", ...one })) });
}

function textOf(lines: readonly string[]): string {
  return lines.map((line) => `${sanitizeForTerminal(line)}\n`).join("");
}
