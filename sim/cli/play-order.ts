/** Plays one run. Its order and its result are plain data, so that they can pass between threads. */
import { performance } from "node:perf_hooks";
import { gzipSync } from "node:zlib";
import { required } from "../../src/core/kernel/assert.ts";
import { generateScenario, loadGenerated, type Topic } from "../fuzz/generated-scenario.ts";
import { recordHistory } from "../report/record-history.ts";
import { timelineOf, type RunTimeline } from "../report/timeline.ts";
import { play } from "../scenario/play.ts";
import type { ScenarioFile } from "./files.ts";
import { reportOf, type RunReport, type RunMode } from "./report.ts";
import { writeTrace } from "./trace-text.ts";

/** One run to be played. */
export interface PlayOrder {
  /** The index of a scenario file, or the topic of a random scenario. */
  readonly file: number | Topic;
  readonly seed: number;
  /** The file for its trace; null for none. */
  readonly traceTo: string | null;
  /** When a timeline is made, for a report. */
  readonly timeline: "never" | "if it failed" | "always";
}

/** The result of a run, as plain data. */
export interface PlayResult {
  readonly report: RunReport;
  /** Why the trace could not be written; null when it was, or was not wanted. */
  readonly traceFailure: string | null;
  readonly timeline: RunTimeline | null;
}

/** The largest number of trace records kept. */
const recordsMax = 4_000_000;

/** Plays the run in this thread. If the simulator itself fails, the exception names the run. */
export function playOrder(files: readonly ScenarioFile[], order: PlayOrder, mode: RunMode): PlayResult {
  const one =
    typeof order.file === "number"
      ? required(files[order.file], "a run names an unknown scenario file")
      : { file: "", scenario: loadGenerated(generateScenario(order.file, order.seed)) };
  try {
    return played(one, order, mode);
  } catch (cause) {
    throw new Error(`The simulator failed while it played ${one.file || one.scenario.name} with seed ${order.seed}.`, {
      cause,
    });
  }
}

function played({ file, scenario }: ScenarioFile, { seed, traceTo, timeline }: PlayOrder, mode: RunMode): PlayResult {
  const options = { seed, inBytes: mode.bytes, realCrypto: mode.realCrypto, isStrict: mode.strict === true };
  const keepRecords = traceTo === null ? 0 : recordsMax;
  const startedMs = performance.now();
  const verdict = play(scenario, { ...options, keepRecords, failsFast: mode.failsFast === true });
  const report = reportOf(file, verdict, performance.now() - startedMs);
  const traceFailure = traceTo === null ? null : writeTrace(traceTo, verdict);
  if (timeline === "never" || (timeline === "if it failed" && verdict.ok))
    return { report, traceFailure, timeline: null };
  // Few runs fail, so only those are traced: a second run of the same seed is identical.
  const traced = recordHistory(scenario, { ...options, keepRecords: recordsMax }, verdict);
  const history = gzipSync(JSON.stringify(traced.history)).toString("base64");
  return { report, traceFailure, timeline: { ...timelineOf(scenario, traced.verdict), history } };
}
