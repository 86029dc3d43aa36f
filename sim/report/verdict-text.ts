/** Formats the result of a run as text and as JSON. */
import { sanitizeForTerminal, quoted } from "../../src/core/kernel/text.ts";
import type { LoadFigures } from "../scenario/load-watch.ts";
import type { PlayOptions, Verdict } from "../play/play.ts";
import { expectedBy, oracleNames, violationText } from "../invariants/violation.ts";
import type { Convergence } from "../play/convergence.ts";
import type { Figures } from "../figures/figures.ts";
import { countText } from "../../src/adapters/wording/amount-text.ts";
import { comparisonLines, type ComparedFigure } from "../figures/comparison.ts";
import { figureLines } from "../figures/text.ts";
import { caveatGist, caveatLines, limitationSummary, type Caveats } from "./caveats.ts";

/** Options that all runs of a command share. */
export interface RunMode {
  /** Encode, verify and decode on every hop. */
  readonly bytes: boolean;
  /** Ed25519 instead of stand-in signatures. */
  readonly realCrypto: boolean;
  /** Refusals that no expectation asks for fail a run. */
  readonly strict?: boolean;
  /** A run that relies on a known limitation fails. */
  readonly failOnLimitations?: boolean;
  /** A run ends at the first check after a violation. */
  readonly failFast?: boolean;
  /** The overrides of `--set`, each as NAME=VALUE. */
  readonly set?: readonly string[];
}

/** The options with which a run of this mode is played. */
export function playOptionsOf(mode: RunMode, seed: number): PlayOptions {
  return {
    seed,
    inBytes: mode.bytes,
    realCrypto: mode.realCrypto,
    isStrict: mode.strict === true,
    failsOnLimitations: mode.failOnLimitations === true,
    failsFast: mode.failFast === true,
    keepRecords: 0,
  };
}

/** The options of a command that decide a verdict, each with a space before it. */
export function modeFlags({ bytes, realCrypto, strict, failOnLimitations }: Partial<RunMode>): string {
  const flags = { bytes, "real-crypto": realCrypto, strict, "fail-on-limitations": failOnLimitations };
  return Object.entries(flags)
    .map(([name, isGiven]) => (isGiven === true ? ` --${name}` : ""))
    .join("");
}

/** Each override as an option, with a space before it. */
export function setFlags(set: readonly string[]): string {
  return set.map((one) => ` --set ${quoted(one)}`).join("");
}

export const realNetworks = ["loopback", "netns"] as const;
export type RealNetwork = (typeof realNetworks)[number];

/** One run as `vigosim run -o json` prints it; times in ms. */
export interface RunReport extends Caveats {
  readonly file: string;
  readonly scenario: string;
  readonly seed: number;
  /** The network on which real processes played it. A simulated run lacks this field. */
  readonly on?: RealNetwork;
  /** The data and logs of a real run, if they were kept. */
  readonly folder?: string;
  readonly ok: boolean;
  readonly violations: readonly {
    readonly oracle: string;
    /** The oracle in words, such as `counted-once`; left out if its id is a word. */
    readonly oracle_name?: string;
    /** What the oracle expects, while `text` says what happened; left out like its name. */
    readonly expected?: string;
    readonly at_ms: number;
    readonly bolt: string;
    readonly text: string;
  }[];
  /** The first refusals that no expectation asks for. A failed run also lists the expected ones. */
  readonly refusals: readonly { readonly at_ms: number; readonly bolt: string; readonly text: string }[];
  readonly refusals_total: number;
  /** What each fault has struck; left out for a real run. */
  readonly faults?: readonly {
    readonly fault: string;
    readonly at_ms: number;
    readonly struck: number;
    readonly text: string;
  }[];
  /** Signs that the run has tested less than was meant. */
  readonly warnings?: readonly string[];
  /** Left out unless a fault kept the rosters of a simulated run apart, and they agree at the end. */
  readonly convergence?: Convergence;
  /** Left out if nothing was played. */
  readonly figures?: Figures;
  /** The figures that a real run has measured, beside those of its simulation. A simulated run lacks this field. */
  readonly comparison?: readonly ComparedFigure[];
  /** Left out if work takes no time. */
  readonly load?: LoadFigures;
  readonly events: number;
  readonly simulated_ms: number;
  readonly wall_ms: number;
  readonly fingerprint: string;
}

const refusalsMax = 20;
const loadedBoltsMax = 10;

export function reportOf(
  file: string,
  verdict: Omit<Verdict, "checkpoints" | "records" | "run">,
  wallMs: number,
): RunReport {
  const hasFailed = verdict.violations.some(({ oracle }) => oracle !== "strict");
  const refusals = verdict.refusals.filter(({ isExpected }) => hasFailed || !isExpected);
  const faults = verdict.faults?.map(({ fault, atUs, struck, text }) => ({ fault, at_ms: atUs / 1_000, struck, text }));
  return {
    file,
    scenario: verdict.scenario,
    seed: verdict.seed,
    ok: verdict.ok,
    violations: verdict.violations.map(({ oracle, atUs, bolt, text }) => {
      const name = oracleNames.get(oracle);
      const expected = expectedBy(oracle);
      const words = name !== undefined && expected !== undefined && { oracle_name: name, expected };
      return { oracle, ...words, at_ms: atUs / 1_000, bolt, text };
    }),
    refusals: refusals.slice(0, refusalsMax).map(({ atUs, bolt, text }) => ({ at_ms: atUs / 1_000, bolt, text })),
    refusals_total: refusals.length,
    ...(faults !== undefined && { faults }),
    // A random scenario has no file, and no author who meant each of its faults to strike.
    ...(verdict.warnings !== undefined && file !== "" && { warnings: verdict.warnings }),
    ...(verdict.unjudged !== undefined && { unjudged: verdict.unjudged }),
    ...(verdict.unfollowed !== undefined && { unfollowed: verdict.unfollowed }),
    ...(verdict.limitations !== undefined && { limitations: verdict.limitations }),
    ...(verdict.waiting !== undefined && { waiting: verdict.waiting }),
    ...(verdict.sides !== undefined && { sides: verdict.sides }),
    ...(verdict.convergence !== undefined && { convergence: verdict.convergence }),
    ...(verdict.figures !== undefined && { figures: verdict.figures }),
    ...(verdict.load !== undefined && { load: verdict.load }),
    events: verdict.events,
    simulated_ms: verdict.simulatedMs,
    wall_ms: Math.round(wallMs * 10) / 10,
    fingerprint: verdict.fingerprint,
  };
}

/** The command that repeats the run, quoted for a shell. */
export function repeatCommand({ file, seed, on }: Pick<RunReport, "file" | "seed" | "on">, mode: RunMode): string {
  const flags = `${modeFlags(mode)}${mode.failFast === true ? " --fail-fast" : ""}`;
  return `vigosim ${on === undefined ? "run" : `real --on ${on}`} ${quoted(file)}${setFlags(mode.set ?? [])} --seed ${seed}${flags}`;
}

/**
 * The verdict line; below it a line for each violation, refusal and warning, and the command that repeats the run. A run that
 * is alone in the output also tells what its faults have struck, and its figures. `report` is the file of `--report`.
 */
export function linesOf(run: RunReport, repeat: string, isAlone = false, report = "--report FILE.html"): string {
  const head = verdictLine(run, figuresOf(run));
  const next = run.ok ? [] : [`      again: ${repeat}`, `      ${report} tells the whole story`];
  if (run.folder !== undefined) next.push(`      data and logs: ${run.folder}`);
  const struck = isAlone ? (run.faults ?? []).filter((fault) => fault.struck > 0) : [];
  const notes = [...struck.map(({ text }) => text), ...measuredLines(run, isAlone), ...warningLines(run)].map(
    (line) => `      ${line}`,
  );
  // Names come from a file that may be hostile.
  return [head, ...findingLines(run), ...notes, ...next].map((line) => sanitizeForTerminal(line)).join("\n");
}

function measuredLines(run: RunReport, isAlone: boolean): string[] {
  if (run.comparison !== undefined) return comparisonLines(run.comparison);
  // The verdict line has the time after a heal.
  return isAlone && run.figures !== undefined
    ? figureLines(run.figures, convergenceText(run) === null ? [] : ["heal"])
    : [];
}

/** The first line of a result, not yet sanitized. */
export function verdictLine(run: RunReport, figures: string): string {
  const parts = [
    run.ok ? "pass" : "FAIL",
    run.scenario,
    `(seed ${run.seed}, ${figures})`,
    caveatGist(run),
    convergenceText(run),
  ];
  return parts.filter((part) => part !== null).join("  ");
}

/** `converged 0.9 s after the heal`; null for a run that failed, or in which no fault kept the rosters apart. */
export function convergenceText({ ok, convergence }: RunReport): string | null {
  if (!ok || convergence === undefined) return null;
  const { after_ms: afterMs, steps_meanwhile: steps, heals } = convergence;
  if (afterMs === null) return "converged before the heal";
  const heal = heals === 1 ? "the heal" : `the slowest of ${heals} heals`;
  return `converged ${delayText(afterMs)} after ${heal}${steps === 0 ? "" : `, with ${countText(steps, "step")} meanwhile`}`;
}

/** Bolts that restart catch up within milliseconds, which tenths of a second would show as nothing. */
export function delayText(ms: number): string {
  return ms < 100 ? `${Math.ceil(ms)} ms` : spanText(ms);
}

/** A line for each violation and refusal, not yet sanitized. */
export function findingLines(run: RunReport): string[] {
  const violations = run.violations.flatMap((one, at, all) => {
    const isFirst = all.findIndex(({ oracle }) => oracle === one.oracle) === at;
    const expected = isFirst && one.expected !== undefined ? [`        expected: ${one.expected}`] : [];
    return [`      ${violationText(one, spanText(one.at_ms))}`, ...expected];
  });
  const refusals = run.refusals.map(({ at_ms, bolt, text }) => {
    const when = bolt === "" ? `until ${spanText(at_ms)}` : `at ${spanText(at_ms)} on ${bolt}`;
    return `      refused ${when}: ${text}`;
  });
  if (run.refusals_total > refusals.length) refusals.push(`      and ${run.refusals_total - refusals.length} more`);
  const caveats = caveatLines(run).map((line) => `      ${line}`);
  const load = run.load === undefined ? [] : loadLines(run.load).map((line) => `      ${line}`);
  return [...violations, ...refusals, ...load, ...caveats];
}

export function warningLines({ warnings = [] }: RunReport): string[] {
  return warnings.map((text) => `warning: ${text}`);
}

/** A line for the agents, and one for each of the busiest bolts. */
function loadLines({ agents, agents_waiting, all_served_at_ms, all_served_after_ms, bolts }: LoadFigures): string[] {
  const percent = (share: number): string => `${(100 * share).toFixed(share < 0.1 ? 1 : 0)}%`;
  const served =
    all_served_at_ms === null || all_served_after_ms === null
      ? `${agents_waiting} of ${agents} agents still wait for a bolt`
      : `all agents are served from ${spanText(all_served_at_ms)} on, ${spanText(all_served_after_ms)} after the step or fault before`;
  const busiest = new Set(bolts.toSorted((a, b) => b.busiest_minute - a.busiest_minute).slice(0, loadedBoltsMax));
  const lines = bolts
    .filter((bolt) => busiest.has(bolt))
    .map(({ bolt, busy, busiest_minute, refusals, timeouts }) => {
      return `${bolt}: busy ${percent(busy)}, in its busiest minute ${percent(busiest_minute)}; refusals ${refusals}, timeouts ${timeouts}`;
    });
  if (bolts.length > lines.length) lines.push(`and ${bolts.length - lines.length} less busy`);
  return agents === 0 ? lines : [served, ...lines];
}

function figuresOf({ on, simulated_ms, wall_ms, events, fingerprint }: RunReport): string {
  if (on !== undefined) return `real on ${on}, ${spanText(simulated_ms)} played in ${spanText(wall_ms)}`;
  const speed =
    wall_ms > 0 ? `${String(Math.round(simulated_ms / wall_ms)).replaceAll(/\B(?=(?:\d{3})+$)/gu, ",")} x` : "at once";
  return `${spanText(simulated_ms)} simulated, ${events} events, ${speed}, ${fingerprint}`;
}

/** The summary, unless the line of a single run says it all. */
export function summaryOf(runs: readonly RunReport[], hasUnprinted = false): string {
  const failed = runs.filter(({ ok }) => !ok).length;
  // The summary of random scenarios, which have no file, counts their limitations itself.
  const lines = [
    ...limitationSummary(runs.filter(({ file }) => file !== "")),
    `${runs.length - failed} passed, ${failed} failed`,
  ];
  return runs.length < 2 && !hasUnprinted ? "" : `${lines.join("\n")}\n`;
}

/** A duration, for people. */
export function spanText(ms: number): string {
  if (ms < 10_000) return `${(ms / 1_000).toFixed(1)} s`;
  if (ms < 600_000) return `${Math.round(ms / 1_000)} s`;
  if (ms < 172_800_000) return `${Math.round(ms / 60_000)} min`;
  return `${Math.round(ms / 86_400_000)} d`;
}
