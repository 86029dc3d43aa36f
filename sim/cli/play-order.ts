/** Plays one run. Its order and its result are plain data, so that they can pass between threads. */
import { performance } from "node:perf_hooks";
import { required } from "../../src/core/kernel/assert.ts";
import { historyReport } from "../campaign/play-seed.ts";
import { tryHistories } from "../fuzz/convergence/histories.ts";
import { generateScenario, loadGenerated, scenarioText } from "../fuzz/generated-scenario.ts";
import type { Topic } from "../fuzz/topics.ts";
import { replayedTimeline, tracedMax } from "../report/record-history.ts";
import type { RunTimeline } from "../report/timeline.ts";
import { play } from "../play/play.ts";
import type { ScenarioFile } from "../host/files.ts";
import { playOptionsOf, reportOf, type RunReport, type RunMode } from "../report/verdict-text.ts";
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

/** Plays the run in this thread. If the simulator itself fails, the exception names the run. */
export function playOrder(files: readonly ScenarioFile[], order: PlayOrder, mode: RunMode): PlayResult {
  const breach = order.file === "convergence" ? tryHistories(order.seed, { shrinks: false }).failure : null;
  if (breach?.oracle === "exception") throw new Error(`A history of seed ${order.seed} threw. ${breach.text}`);
  if (breach !== null) return { report: historyReport(order.seed, breach), traceFailure: null, timeline: null };
  const one =
    typeof order.file === "number"
      ? required(files[order.file], "a run names an unknown scenario file")
      : generatedFile(order.file, order);
  try {
    return played(one, order, mode);
  } catch (cause) {
    throw new Error(`The simulator failed while it played ${one.file || one.scenario.name} with seed ${order.seed}.`, {
      cause,
    });
  }
}

function generatedFile(topic: Topic, { seed, timeline }: PlayOrder): ScenarioFile {
  const generated = generateScenario(topic, seed);
  return {
    file: "",
    scenario: loadGenerated(generated),
    ...(timeline !== "never" && { text: scenarioText(generated) }),
  };
}

function played(
  { file, scenario, text = "" }: ScenarioFile,
  { seed, traceTo, timeline }: PlayOrder,
  mode: RunMode,
): PlayResult {
  const options = playOptionsOf(mode, seed);
  const keepRecords = traceTo === null ? 0 : tracedMax;
  const startedMs = performance.now();
  const verdict = play(scenario, { ...options, keepRecords });
  const report = reportOf(file, verdict, performance.now() - startedMs);
  const traceFailure = traceTo === null ? null : writeTrace(traceTo, verdict);
  const isExplained = timeline === "always" || (timeline === "if it failed" && !verdict.ok);
  return { report, traceFailure, timeline: isExplained ? replayedTimeline(scenario, options, verdict, text) : null };
}
