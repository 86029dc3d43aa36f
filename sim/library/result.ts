/** The result of a run for users of the library, and its report. */
import { z } from "zod";
import { sanitizeForTerminal } from "../../src/core/kernel/text.ts";
import type { Violation } from "../invariants/violation.ts";
import { writePieces } from "../host/out-file.ts";
import { findingLines, reportOf, spanText, verdictLine, type RunReport } from "../report/verdict-text.ts";
import { reportPage, viewerAssets } from "../report/page.ts";
import { replayedTimeline } from "../report/record-history.ts";
import { contentText } from "../scenario/content-text.ts";
import { play, type PlayOptions, type Verdict } from "../play/play.ts";
import { argument, problemLines, simError } from "./misuse.ts";
import { unsavedFile, type Script } from "./script.ts";
import type { Result } from "./surface.ts";
import { figureNames, figureTable } from "../figures/table.ts";

/** What the user's own oracles and conditions add to a verdict. */
interface Own {
  readonly violations: readonly Violation[];
  readonly warnings: readonly string[];
}

/** The result does not keep the world alive. */
export function resultOf(script: Script, options: PlayOptions, verdict: Verdict, own: Own): Result {
  const violations = [...own.violations, ...verdict.violations].sort((a, b) => a.atUs - b.atUs);
  const warnings = [...problemLines(script.warnings), ...own.warnings, ...(verdict.warnings ?? [])];
  const report = reportOf(unsavedFile, { ...verdict, violations, warnings, ok: violations.length === 0 }, 0);
  const { ok, fingerprint, convergence, figures, simulated_ms: simulatedMs } = report;
  const lines = [
    verdictLine(report, `${spanText(simulatedMs)} simulated`),
    ...findingLines(report),
    ...warnings.map((line) => `Warning: ${line}`),
  ];
  return {
    ok,
    violations: violations.map(({ oracle, atUs, bolt, text }) => {
      return { oracle, atMs: atUs / 1_000, bolt: bolt === "" ? null : bolt, text };
    }),
    unjudged: report.unjudged ?? null,
    ...(report.unfollowed !== undefined && { unfollowed: report.unfollowed }),
    limitations: report.limitations ?? [],
    waiting: report.waiting ?? [],
    sides: report.sides ?? null,
    figures: Object.fromEntries(
      figureNames.map((name) => [name, figures === undefined ? null : figureTable[name].read(figures)]),
    ),
    warnings,
    convergence:
      convergence === undefined
        ? null
        : {
            healedAtMs: convergence.healed_at_ms,
            afterMs: convergence.after_ms,
            stepsMeanwhile: convergence.steps_meanwhile,
            heals: convergence.heals,
          },
    scenario: script.content,
    simulatedMs,
    fingerprint,
    summary: lines.map((line) => sanitizeForTerminal(line)).join("\n"),
    writeReport: (file) => writeReport(argument("file", z.string().min(1), file), script, options, report, violations),
  };
}

function writeReport(
  file: string,
  { scenario, content }: Script,
  options: PlayOptions,
  report: RunReport,
  violations: readonly Violation[],
): void {
  const timeline = replayedTimeline(
    scenario,
    options,
    { ...play(scenario, options), violations },
    contentText(content),
  );
  const mode = {
    bytes: false,
    realCrypto: options.realCrypto,
    strict: options.isStrict === true,
    failOnLimitations: options.failsOnLimitations === true,
  };
  const page = reportPage([{ report, timeline, isUnsaved: true }], mode, viewerAssets());
  const why = writePieces(file, [page]);
  if (why === null) return;
  const message = `The report was not written: ${sanitizeForTerminal(why, 300)}.`;
  throw simError({
    code: "REPORT_UNWRITTEN",
    message,
    next: "name a file in a folder that is there and may be written",
  });
}
