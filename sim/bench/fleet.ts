/**
 * Simulations of whole fleets: real bolts, agents with their own core, oracles on. The speed is measured after founding
 * and enrollment, as the median of several spans, to exclude other load of the machine.
 */
import type { Scenario } from "../scenario/grammar.ts";
import { loadScenario } from "../scenario/load.ts";
import { play } from "../scenario/play.ts";
import { required } from "../../src/core/kernel/assert.ts";
import { secondUs } from "../../src/core/kernel/time.ts";
import { medianOf, type Figure, type NowMs } from "./figure.ts";

/** The start of the first span, the length of each, and their number. */
const settledMin = 60;
const spanMin = 20;
const spans = 9;

const seven = `
name: bench
bolts: {count: 7}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, by: b1, bolts: [b2, b3, b4, b5, b6, b7]}
  # One after the other, so that no bolt is asked for more at once than it takes.
  - {at: 60s, do: enrol, on: [b1, b2, b3, b4, b5, b6, b7], envoys: 5000, hostname: "web{n}.{name}.example.com"}
expect:
  - finally: {that: every envoy served}
settle: ${settledMin + spans * spanMin}m
`;

function playThrough(scenario: Scenario, onCheck: (atUs: number) => void = () => undefined): void {
  const verdict = play(scenario, { seed: 1, inBytes: false, realCrypto: false, keepRecords: 0, onCheck });
  if (!verdict.ok) throw new Error(`the bench's run failed: ${verdict.violations[0]?.text ?? ""}`);
}

/** Seven bolts with 35,000 envoys, for three hours. */
export function benchFleet(nowMs: NowMs): Figure[] {
  const marks: { readonly atUs: number; readonly ms: number }[] = [];
  const loaded = loadScenario(seven, "bench");
  if (!loaded.ok) throw new Error("the bench's own scenario is wrong");
  playThrough(loaded.scenario, (atUs) => {
    if (atUs >= (settledMin + marks.length * spanMin) * 60 * secondUs) marks.push({ atUs, ms: nowMs() });
  });
  const speeds = marks.slice(1).map(({ atUs, ms }, at) => {
    const before = required(marks[at], "a span has no beginning");
    return (atUs - before.atUs) / 1_000 / (ms - before.ms);
  });
  return [{ name: "seven_bolts_35k_speedup", value: medianOf(speeds), unit: "x" }];
}

/** A hundred bolts with half a million envoys, to see whether such a world fits into a machine. */
export function benchHundred(scenario: Scenario, nowMs: NowMs, rssBytes: () => number): Figure[] {
  const startedMs = nowMs();
  playThrough(scenario);
  return [
    { name: "hundred_bolts_500k_s", value: (nowMs() - startedMs) / 1_000, unit: "s to enroll and serve 15 min" },
    { name: "hundred_bolts_rss_mb", value: rssBytes() / 1_048_576, unit: "MiB" },
  ];
}
