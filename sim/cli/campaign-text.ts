/** Formats the findings of random scenarios for people, and as a JUnit report. */
import { join } from "node:path";
import { quoted, sanitizeForTerminal } from "../../src/core/kernel/text.ts";
import type { Cause } from "../campaign/causes.ts";
import type { Figures } from "../campaign/counts.ts";
import { cellOf, faultKinds } from "../campaign/coverage.ts";
import { phases } from "../campaign/phases.ts";
import type { Summary } from "../campaign/summary.ts";
import type { Tier } from "../fuzz/tiers.ts";
import { junitText } from "./junit.ts";
import { linesOf, modeFlags, spanText, type RunReport } from "../report/verdict-text.ts";
import { explainHint } from "../report/caveats.ts";
import { limitations as declared } from "../invariants/limitations/all.ts";

const unfinishedMax = 10;
const pairsMax = 10;
const limitationsMax = 15;
const titles = new Map(Object.entries(declared).map(([id, { title }]) => [id, title]));
/** The most names in one line; JSON has all. */
const namedMax = 30;

const tierTexts: readonly (readonly [Tier, string])[] = [
  ["ordinary", "ordinary"],
  ["disaster", "with one disaster"],
  ["pile-up", "with a pile-up"],
  ["mixed", "with mixed releases"],
];

/** Where the files of failures are, how they were played, and what stands before `vigosim` in a command. */
interface Replay {
  /** The file of `--report`. */
  readonly report?: string;
  readonly out: string;
  readonly bytes: boolean;
  readonly realCrypto?: boolean;
  readonly failOnLimitations?: boolean;
  readonly launcher?: string;
}

/** A failed run, with the command that replays the first failure of its cause. It has no final newline. */
export function failureText(run: RunReport, first: Cause, replay: Replay): string {
  const again = againCommand(first, replay);
  const lines =
    first.is_history === true
      ? [`FAIL  ${run.scenario}`, `      ${first.message}`, `      again: ${again}`]
      : linesOf(run, again, false, replay.report).split("\n");
  return textOf([...lines, ...shrinkLines(first, replay)]).trimEnd();
}

function againCommand(cause: Cause, replay: Replay): string {
  const { out, launcher = "" } = replay;
  const file = join(out, cause.file);
  if (cause.is_history === true) return `${launcher}vigosim fuzz --history ${quoted(file)}`;
  return `${launcher}vigosim run ${quoted(file)} --fail-fast${modeFlags(replay)}`;
}

function shrinkLines({ is_partly_shrunk, runs: [run] }: Cause, replay: Replay): string[] {
  if (is_partly_shrunk !== true || run === undefined || run.aimed) return [];
  const command = `${replay.launcher ?? ""}vigosim fuzz --about ${run.topic} --seed ${run.seed}${modeFlags(replay)}`;
  return [`      shrinking was cut short; to finish it: ${command}`];
}

export function causeText(cause: Cause, replay: Replay): string {
  const { message, count, runs, needs, is_history: isHistory = false } = cause;
  const named = runs.map(({ topic, seed, aimed }) => `${seed} (${topic}${aimed ? ", aimed" : ""})`);
  const seeds = named.length > 0 ? named : cause.seeds;
  return textOf([
    `FAIL  ${message}`,
    `      seeds: ${seeds.join(", ")}${count > seeds.length ? ` and ${count - seeds.length} more` : ""}`,
    ...(isHistory ? [] : [`      needs: ${needs.join(", ") || "no step or fault"}`]),
    `      again: ${againCommand(cause, replay)}${isHistory ? "" : " --report failure.html"}`,
    ...shrinkLines(cause, replay),
  ]);
}

export function summaryText({ seeds, aimed, failed, wall_ms, causes, unfinished, worst_reach }: Summary): string {
  const why = causes.length === 0 ? "" : `, ${causes.length} ${causes.length === 1 ? "cause" : "causes"}`;
  return textOf([
    ...worst_reach.map(
      ({ harms, harmed, of }) => `a version that is bad for ${harms} machines harmed at worst ${harmed} of ${of}`,
    ),
    ...unfinished
      .slice(0, unfinishedMax)
      .map(
        ({ options, folder, seeds_left }) =>
          `unfinished, ${seeds_left} seeds left: vigosim campaign ${options} --out ${quoted(folder)}`,
      ),
    ...(unfinished.length > unfinishedMax ? [`and ${unfinished.length - unfinishedMax} more shards`] : []),
    `${seeds} seeds and ${aimed} aimed runs in ${spanText(wall_ms)}: ${failed} failed${why}`,
  ]);
}

/** What was tried, how the rosters converged, and which known limitations were met. */
export function figuresText(figures: Figures & Pick<Summary, "limitations">): string {
  const { tried, convergence, ended, limitations } = figures;
  const { diverged, outlasted_faults: outlasted, median_ms: median, worst_ms: worst } = convergence;
  const histories = tried.histories === 0 ? "" : `${amount(tried.histories)} histories of the roster alone, and `;
  const scenarios = `${amount(tried.scenarios)} ${tried.scenarios === 1 ? "scenario" : "scenarios"}`;
  const lines: string[] = [];
  if (tried.histories + tried.scenarios > 0)
    lines.push(`tried: ${histories}${scenarios} with ${amount(tried.steps)} steps and ${amount(tried.faults)} faults`);
  lines.push(...tierLines(figures));
  if (diverged > 0)
    lines.push(`rosters diverged: ${amount(diverged)} times, ${amount(outlasted)} of them until the faults had ended`);
  if (median !== null && worst !== null)
    lines.push(
      `converged after that: in ${spanText(median)} (median), at worst in ${spanText(worst)} of simulated time`,
    );
  if (ended.runs > 0)
    lines.push(
      `ended apart: ${amount(ended.apart)} of ${amount(ended.runs)} runs with running members that can talk and still differ, ` +
        `and ${amount(ended.severed)} with bolts that have removed each other`,
    );
  const met = Object.entries(limitations)
    .map(([id, seeds]) => [id, id === "sides-removed-each-other" ? seeds - ended.severed : seeds] as const)
    .filter(([, seeds]) => seeds > 0)
    .sort(([, a], [, b]) => b - a)
    .map(([id, seeds]) => `${amount(seeds).padStart(7)}  ${titles.get(id) ?? id}${titles.has(id) ? ` (${id})` : ""}`);
  if (met.length > 0)
    lines.push("known limitations, with the number of seeds that relied on each:", ...met.slice(0, limitationsMax));
  if (met.length > limitationsMax) lines.push(`         and ${met.length - limitationsMax} more, which JSON lists`);
  if (met.length > 0) lines.push(`         ${explainHint("ID")}`);
  return textOf(lines);
}

/** One line, or none if no scenario was counted. */
export function tierLines({ tiers, assertions }: Figures): string[] {
  const counts = tierTexts.flatMap(([tier, text]) => (tier in tiers ? `${amount(tiers[tier] ?? 0)} ${text}` : []));
  const skipped = assertions["P11 the exercise"]?.skipped ?? 0;
  const remark = skipped === 0 ? "" : `; the exercise was skipped in ${amount(skipped)}`;
  return counts.length === 0 ? [] : [`scenarios by their faults: ${counts.join(", ")}${remark}`];
}

export function assertionsText({ assertions }: Figures): string {
  const rows = Object.entries(assertions).map(
    ([name, { judged, skipped }]) => `${amount(judged).padStart(11)} ${amount(skipped).padStart(11)}  ${name}`,
  );
  return textOf(
    rows.length === 0 ? ["no conditional assertion was counted"] : ["     JUDGED     SKIPPED  ASSERTION", ...rows],
  );
}

/** A table of the number of runs by fault kind and phase, in which a dash means none, and what no run has reached. */
export function coverageText(summary: Summary): string {
  const { coverage, never_reached: never } = summary;
  const met = faultKinds.flatMap((kind) => phases.filter((phase) => cellOf(kind, phase) in coverage)).length;
  const width = Math.max(...faultKinds.map((kind) => kind.length));
  const row = (head: string, cell: (phase: (typeof phases)[number]) => string): string =>
    [head.padEnd(width), ...phases.map((phase) => cell(phase).padStart(Math.max(phase.length, 6)))].join(" ");
  return textOf([
    row("FAULT", (phase) => phase.toUpperCase()),
    ...faultKinds.map((kind) => row(kind, (phase) => String(coverage[cellOf(kind, phase)] ?? "-"))),
    `${met} of ${faultKinds.length * phases.length} pairs of fault and phase were met`,
    ...pairLines(summary),
    ...listed("steps never taken", never.steps),
    ...listed("requests always refused", never.successes),
    ...listed("faults never injected", never.faults),
    ...listed("coverage points never reached", never.marks),
  ]);
}

function pairLines({ feature_pairs, seeds }: Summary): string[] {
  const pairs = Object.entries(feature_pairs);
  if (pairs.length === 0) return [];
  const rare = pairs.filter(([, count]) => count < seeds / 100).length;
  const rarest = pairs.slice(0, pairsMax).map(([pair, count]) => `${pair} ${amount(count)}`);
  return [
    `${rare} of ${pairs.length} pairs of features met in under 1% of the seeds`,
    `pairs that met least, with their seeds: ${rarest.join("; ")}`,
  ];
}

/** The report has a failed case for each cause, and a case that says whether all seeds were played. */
export function campaignJunit(summary: Summary, replay: Replay): string {
  const { causes, unfinished } = summary;
  const missing = unfinished.length === 0 ? null : { message: "unfinished", text: summaryText(summary) };
  const cases = [
    { name: "all seeds are played", failure: missing },
    ...causes.map((cause) => ({
      name: cause.file,
      failure: { message: cause.message, text: `${causeText(cause, replay)}\n${cause.scenario}` },
    })),
  ].map((one) => ({ classname: "campaign", ...one }));
  return junitText({ name: "vigosim", suites: [{ name: "vigosim campaign", cases }] });
}

function listed(title: string, names: readonly string[]): string[] {
  if (names.length === 0) return [];
  return [
    `${title} (${names.length}): ${names.slice(0, namedMax).join("; ")}${names.length > namedMax ? "; ..." : ""}`,
  ];
}

export function amount(count: number): string {
  return count.toLocaleString("en-US");
}

function textOf(lines: readonly string[]): string {
  return lines.map((line) => `${sanitizeForTerminal(line)}\n`).join("");
}
