/** A thread of a build with switches (sim/mutants/switches.ts). It plays each seed with the bugs that it is told. */
import type { Violation } from "../invariants/violation.ts";
import type { Topic } from "../fuzz/topics.ts";
import { playOrder } from "./play-order.ts";
import { serveOrders } from "./threads.ts";

export interface SwitchedOrder {
  readonly topic: Topic;
  readonly seed: number;
  readonly bugs: readonly string[];
}

export type SwitchedResult = Pick<Violation, "oracle" | "text"> | "passed" | "threw";

serveOrders(({ topic, seed, bugs }: SwitchedOrder): SwitchedResult => {
  Object.assign(globalThis, { plantedBugs: new Set(bugs) });
  const order = { file: topic, seed, traceTo: null, timeline: "never" } as const;
  try {
    return playOrder([], order, { bytes: false, realCrypto: false, failFast: true }).report.violations[0] ?? "passed";
  } catch {
    return "threw";
  }
});
