/** A thread of a build with switches (sim/mutants/switches.ts). It plays each seed with the bugs that it is told. */
import type { Topic } from "../fuzz/topics.ts";
import type { ScenarioFile } from "../host/files.ts";
import { Loop } from "../loop/loop.ts";
import { failureOf, type Failure } from "../mutants/failure.ts";
import { watch } from "../mutants/watch.ts";
import type { Work } from "../mutants/work.ts";
import { playOrder } from "./play-order.ts";
import { serveOrders } from "./threads.ts";

export interface SwitchedOrder {
  /** The topic of a random scenario, or a written one. */
  readonly subject: Topic | ScenarioFile;
  readonly seed: number;
  readonly bugs: readonly string[];
  readonly limits: Work;
}

export interface SwitchedResult {
  readonly failure: Failure | null;
  readonly fingerprint: string;
  readonly work: Work;
}

countEvents();
// The answer to null says that the program has loaded.
serveOrders((order: SwitchedOrder | null): SwitchedResult | null => {
  if (order === null) return null;
  watch.begin(order.bugs, order.limits);
  const { failure, fingerprint } = outcomeOf(order);
  const hang = watch.hang === null ? null : { oracle: "hang", text: watch.hang };
  return { failure: hang ?? failure, fingerprint, work: watch.most };
});

function outcomeOf({ subject, seed }: SwitchedOrder): Omit<SwitchedResult, "work"> {
  const [files, file] = typeof subject === "string" ? [[], subject] : [[subject], 0];
  const mode = { bytes: false, realCrypto: false, failFast: true };
  try {
    const { report } = playOrder(files, { file, seed, traceTo: null, timeline: "never" }, mode);
    return { failure: report.violations[0] ?? null, fingerprint: report.fingerprint };
  } catch (error) {
    return { failure: failureOf(error), fingerprint: "" };
  }
}

/** Wraps the loop in this thread only, so that ordinary runs pay nothing for the counting. */
function countEvents(): void {
  const loops: { next: (this: Loop, untilUs: number) => boolean } = Loop.prototype;
  const { next } = loops;
  let lastMs = 0;
  let burst = 0;
  loops.next = function (untilUs) {
    const nowMs = Math.floor(this.nowUs / 1_000);
    burst = nowMs === lastMs && watch.most.events > 0 ? burst + 1 : 1;
    lastMs = nowMs;
    if (burst > watch.most.burst) watch.count("burst", burst);
    watch.count("events", watch.most.events + 1);
    watch.count("allTurns", watch.most.allTurns);
    return next.call(this, untilUs);
  };
}
