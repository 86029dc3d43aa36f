/** Prints runs as they end. After the last it prints a summary, writes the report files and sets the exit code. */
import { jsonLine, jsonText } from "../../src/adapters/terminal/output-formats.ts";
import { reportPage, viewerAssets, type ReportedRun } from "../report/page.ts";
import { junitOfRuns } from "./junit.ts";
import type { OutputFormat } from "./option-values.ts";
import { unwrittenText, whyUnwritable, writePieces } from "../host/out-file.ts";
import { figureSummaries } from "../report/figure-summaries.ts";
import { linesOf, repeatCommand, summaryOf, type RunMode } from "../report/verdict-text.ts";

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
  #timelines = 0;
  #hasUnprinted = false;

  constructor(options: OutputOptions) {
    this.#options = options;
  }

  hasRoomForTimeline(): boolean {
    return this.#timelines < timelinesMax;
  }

  /** `text` replaces the usual lines of the text format, and may be empty. */
  add(run: ReportedRun, text?: string): void {
    const { report } = run;
    const timeline = this.hasRoomForTimeline() ? run.timeline : null;
    if (timeline !== null) this.#timelines++;
    this.#runs.push({ ...run, timeline });
    if (text === "") this.#hasUnprinted = true;
    const { output } = this.#options;
    if (output === "text" && text !== "")
      process.stdout.write(
        `${text ?? linesOf(report, repeatCommand(report, this.#options), false, this.#options.report)}\n`,
      );
    if (output === "jsonl") process.stdout.write(jsonLine(report));
  }

  /** `more` has further fields for the format json. */
  finish(more: object = {}): void {
    const { output, junit, report } = this.#options;
    const runs = this.#runs.map((run) => run.report);
    if (output === "json") process.stdout.write(jsonText({ runs, ...more }));
    if (output === "text") {
      // A random scenario has no file, and is another one with each seed.
      for (const line of figureSummaries(runs.filter(({ file }) => file !== ""))) process.stdout.write(`${line}\n`);
      process.stdout.write(summaryOf(runs, this.#hasUnprinted));
    }
    if (junit !== undefined) reportUnwritten(writePieces(junit, [junitOfRuns(runs)]));
    if (report !== undefined)
      reportUnwritten(writePieces(report, [reportPage(this.#runs, this.#options, viewerAssets())]));
    if (runs.some(({ ok }) => !ok)) process.exitCode = 1;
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
