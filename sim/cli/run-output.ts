/** Prints runs as they end. After the last it prints a summary, writes the report files and sets the exit code. */
import { jsonLine, jsonText } from "../../src/adapters/terminal/output-formats.ts";
import { reportPage, viewerAssets, type ReportedRun } from "../report/page.ts";
import { suitesOfRuns } from "./junit.ts";
import { JunitFile } from "./junit-file.ts";
import type { OutputFormat } from "./option-values.ts";
import { unwrittenText, whyUnwritable, writePieces } from "../host/out-file.ts";
import { figureSummaries } from "../report/figure-summaries.ts";
import { linesOf, repeatCommand, summaryOf, type RunMode, type RunReport } from "../report/verdict-text.ts";

export interface OutputOptions extends RunMode {
  readonly junit?: string;
  readonly report?: string;
  readonly output: OutputFormat;
}

/** The largest number of timelines in a report; further failed runs have a line in its table. */
const timelinesMax = 20;

export class RunOutput {
  readonly #options: OutputOptions;
  readonly #runs: ReportedRun[] = [];
  readonly #failureTexts = new Map<RunReport, string>();
  readonly #junit: JunitFile | null;
  #timelines = 0;
  #hasUnprinted = false;

  constructor(options: OutputOptions) {
    this.#options = options;
    const soFar = () => suitesOfRuns(this.#reports(), (run) => this.#failureTexts.get(run) ?? "");
    this.#junit = options.junit === undefined ? null : new JunitFile(options.junit, soFar);
  }

  hasRoomForTimeline(): boolean {
    return this.#timelines < timelinesMax;
  }

  /** `text` replaces the usual lines of the text format. */
  add(run: ReportedRun, text?: string, isPrinted = true): void {
    const { report } = run;
    const timeline = this.hasRoomForTimeline() ? run.timeline : null;
    if (timeline !== null) this.#timelines++;
    this.#runs.push({ ...run, timeline });
    const lines = (): string =>
      text ?? linesOf(report, repeatCommand(report, this.#options), false, this.#options.report);
    if (!report.ok) this.#failureTexts.set(report, lines());
    this.#junit?.saveIfDue();
    if (!isPrinted) this.#hasUnprinted = true;
    const { output } = this.#options;
    if (output === "text" && isPrinted) process.stdout.write(`${lines()}\n`);
    if (output === "jsonl") process.stdout.write(jsonLine(report));
  }

  /** `more` has further fields for the format json. */
  finish(more: object = {}): void {
    const { output, report } = this.#options;
    const runs = this.#reports();
    if (output === "json") process.stdout.write(jsonText({ runs, ...more }));
    if (output === "text") {
      // A random scenario has no file, and is another one with each seed.
      for (const line of figureSummaries(runs.filter(({ file }) => file !== ""))) process.stdout.write(`${line}\n`);
      process.stdout.write(summaryOf(runs, this.#hasUnprinted));
    }
    reportUnwritten(this.#junit?.finish() ?? null);
    if (report !== undefined)
      reportUnwritten(writePieces(report, [reportPage(this.#runs, this.#options, viewerAssets())]));
    if (runs.some(({ ok }) => !ok)) process.exitCode = 1;
  }

  #reports(): RunReport[] {
    return this.#runs.map((run) => run.report);
  }
}

/** Checks that all output files can be written, before hours of work depend on it. */
export function canWriteAll(paths: readonly (string | undefined)[]): boolean {
  for (const path of paths) {
    const why = path === undefined ? null : whyUnwritable(path);
    if (why === null) continue;
    process.stderr.write(unwrittenText(why));
    process.exitCode = 2;
    return false;
  }
  return true;
}

/** Says why a report was not written, if there is a reason, and makes the exit code 1. */
export function reportUnwritten(why: string | null): void {
  if (why === null) return;
  process.stderr.write(unwrittenText(why));
  process.exitCode = 1;
}
