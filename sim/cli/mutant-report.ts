/** What `vigosim mutants` says about each mutant, as JSON and as text. */
import { countText } from "../../src/adapters/wording/amount-text.ts";
import { oracleText } from "../invariants/violation.ts";
import { topicFor, type Mutant } from "../mutants/catalog.ts";
import type { Score } from "../mutants/search.ts";
import type { Switched } from "../mutants/switches.ts";

/** One mutant as `vigosim mutants -o json` prints it. */
export interface MutantReport {
  readonly name: string;
  readonly area: string;
  readonly bug: string;
  readonly about: Mutant["about"];
  /** A mutant is `broken` if it does not compile, throws or hangs. That says nothing about the oracles. */
  readonly result: "killed" | "survived" | "broken";
  readonly seeds_played: number;
  readonly seeds_to_kill: number | null;
  readonly seed: number | null;
  readonly oracle: string | null;
  /** The violation, or why it is broken. */
  readonly text: string | null;
  /** Seeds that fail without the mutant too, and so kill nothing. */
  readonly failing_anyway: readonly number[];
  /** How many seeds got to its code. Null for a bug outside of any function. */
  readonly seeds_reached: number | null;
  /** In how many seeds it changed a decision. Null unless it is a condition that was forced by rule. */
  readonly seeds_changed: number | null;
  /** Mutants with which it failed seeds that neither fails alone. It did not play the seeds that they got. */
  readonly took_turns_with: readonly string[];
  /** Whether it was found, or a run with it alone had another fingerprint. Null for a survivor without a switch. */
  readonly changes_run: boolean | null;
  /** Only if it survived the seeds: the written scenarios, those in which it made a difference, and the one it failed. */
  readonly scenarios?: number;
  readonly scenarios_changed?: number;
  readonly scenario?: string;
  /** Only with `--explore`: the number of orders at which the search ended. */
  readonly depth?: number;
}

export function mutantReport(
  mutant: Mutant,
  score: Score,
  { functions, sites }: Pick<Switched, "functions" | "sites">,
): MutantReport {
  const { name, area, bug, about } = mutant;
  const { found } = score;
  const result = resultOf(score);
  const site = sites.get(mutant);
  return {
    name,
    area,
    bug,
    about,
    result,
    seeds_played: score.played,
    seeds_to_kill: result === "killed" ? score.played : null,
    seed: found === null || found.oracle === null ? null : found.seed,
    oracle: found?.oracle ?? null,
    text: found?.text ?? null,
    failing_anyway: score.failingAnyway,
    seeds_reached: functions.has(mutant) ? score.reached : null,
    seeds_changed: site === undefined || site.rule === "left out" ? null : score.struck.length,
    took_turns_with: [...score.rivals].map((rival) => rival.name),
    changes_run: score.changesRun || (functions.has(mutant) ? false : null),
  };
}

/** Adds the search among written scenarios to the report of a survivor. */
export function withWritten(report: MutantReport, score: Score, files: readonly { file: string }[]): MutantReport {
  const { found, struck, changesRun } = score;
  const scenario = found === null ? undefined : files[found.seed]?.file;
  return {
    ...report,
    result: resultOf(score),
    oracle: found?.oracle ?? null,
    text: found?.text ?? null,
    changes_run: changesRun || report.changes_run,
    scenarios: files.length,
    scenarios_changed: struck.length,
    ...(scenario !== undefined && { scenario }),
  };
}

function resultOf({ found }: Score): MutantReport["result"] {
  if (found === null) return "survived";
  return found.oracle === null || found.oracle === "hang" || found.oracle === "exception" ? "broken" : "killed";
}

/**
 * A bug that changes no run cannot be found, and one that throws or hangs says nothing about the oracles. A survivor of
 * which that is not known counts as missed.
 */
export function summaryText(reports: readonly MutantReport[]): string {
  const killed = reports.filter(({ result }) => result === "killed").length;
  const findable =
    killed + reports.filter(({ result, changes_run }) => result === "survived" && changes_run !== false).length;
  const rest = findable === reports.length ? "" : `, or of ${findable} without those that are broken or change no run`;
  return `${killed} of ${reports.length} killed${rest}`;
}

export function labelsOf({ area, name, about }: Pick<Mutant, "area" | "name" | "about">): string {
  return `${area.padEnd(10)} ${name.padEnd(30)} ${about.padEnd(11)}`;
}

export function reportLines(report: MutantReport): string[] {
  const failing = report.failing_anyway
    .slice(0, 3)
    .map((seed) => `fails without it too: vigosim fuzz --about ${topicFor(report.about, seed)} --seed ${seed}`);
  const details = [...(report.result === "survived" ? survivorLines(report) : []), ...failing];
  return [`${labelsOf(report)} ${resultText(report)}`, ...details.map((line) => `      ${line}`)];
}

function resultText({ result, seeds_played: played, depth, oracle, text, scenario }: MutantReport): string {
  const seeds = depth === undefined ? countText(played, "seed") : countText(depth, "order");
  if (result === "survived") return `SURVIVED ${seeds}`;
  return result === "broken"
    ? `BROKEN: ${oracle === "hang" ? "It hangs. " : ""}${text}`
    : `killed ${scenario === undefined ? `after ${seeds}` : `in ${scenario}`} by ${oracleText(oracle ?? "")}: ${text}`;
}

function survivorLines(report: MutantReport): string[] {
  const rivals = report.took_turns_with.map((name) => `took turns with ${name}, because they fail only together`);
  if (report.depth !== undefined) return [report.bug];
  const { scenarios, scenarios_changed: changed, changes_run: changesRun } = report;
  const written =
    scenarios === undefined ? [] : [`made a difference in ${changed} of ${countText(scenarios, "written scenario")}`];
  const effect = changesRun === null ? [] : [changesRun ? "changes a run" : "changed no run"];
  return [report.bug, reachText(report), ...written, ...effect, ...rivals];
}

function reachText({ seeds_reached: reached, seeds_changed: changed }: MutantReport): string {
  if (reached === null) return "outside of any function, so it is not known whether it was reached";
  if (reached === 0) return "never reached";
  const seeds = `reached in ${countText(reached, "seed")}`;
  if (changed === null) return `${seeds}, without an objection`;
  if (changed === 0) return `${seeds}, but never changed a decision`;
  return `${seeds}, and changed a decision in ${changed} without an objection`;
}
