/** The time from a heal until the rosters agree, and how a pass tells it. */
import { expect, test } from "vitest";
import { play as playInLibrary } from "../../../sim/library/main.ts";
import { beginPlay, play } from "../../../sim/play/play.ts";
import { convergenceText, linesOf, reportOf, type RunReport } from "../../../sim/report/verdict-text.ts";
import { required } from "../../../src/core/kernel/assert.ts";
import { delaysOf } from "../../../sim/figures/figures.ts";
import { figureSummaries } from "../../../sim/report/figure-summaries.ts";
import { scenarioSchema, type Scenario } from "../../../sim/scenario/grammar.ts";

const options = { seed: 1, inBytes: false, realCrypto: false, keepRecords: 0, skipsAudit: true };
const world = { name: "split", bolts: { count: 2, tier1: "5s" }, settle: "20s", allow_refusals: true } as const;
const setUp = [
  { at: "0s", do: "found", on: "b1" },
  { at: "1s", do: "admit", bolts: "b2", by: "b1" },
] as const;
const endlessSplit = { at: "5s", fault: "isolate", bolts: "b2" } as const;
const split = { ...endlessSplit, until: "20s" } as const;
const crash = { at: "5s", fault: "crash", bolt: "b2" };
const write = { at: "8s", do: "invite", on: "b1", as: "first" } as const;
const writeAt = (at: string): object => ({ ...write, at, as: "second" });

function scenarioOf(steps: readonly object[]): Scenario {
  return scenarioSchema.parse({ ...world, steps: [...setUp, ...steps] });
}

function reportAfter(steps: readonly object[]): RunReport {
  return reportOf("split.yaml", play(scenarioOf(steps), options), 1);
}

test("the time ends with the event that makes the rosters equal, whatever is written later", () => {
  const playing = beginPlay(scenarioOf([split, write, writeAt("35s")]), options);
  const { processes, loop } = playing.run.world;
  playing.advance(20_000_000);
  while (new Set(processes.map((one) => one.bolt()?.roster.digest())).size > 1 && playing.step(35_000_000));
  const afterMs = (loop.nowUs - 20_000_000) / 1_000;
  const report = reportOf("split.yaml", playing.finish(), 1);
  expect(report.convergence).toEqual({ healed_at_ms: 20_000, after_ms: afterMs, steps_meanwhile: 0, heals: 1 });
  expect(linesOf(report, "")).toMatch(/^pass .*\) {2}converged [\d.]+ m?s after the heal$/u);
  expect(convergenceText({ ...report, ok: false })).toBeNull();
});

test.each([
  ["a crash", [{ ...crash, until: "20s" }, write], /s after the heal$/u],
  ["a crash and a start", [crash, write, { at: "20s", do: "start", bolts: "b2" }], /s after the heal$/u],
  [
    "a start before the crash's until",
    [{ ...crash, until: "40s" }, write, { at: "20s", do: "start", bolts: "b2" }],
    /s after the heal$/u,
  ],
  [
    "a heal before the split's until",
    [{ ...split, until: "40s" }, write, { at: "20s", fault: "heal" }],
    /s after the heal$/u,
  ],
  ["the fault heal", [endlessSplit, write, { at: "20s", fault: "heal" }], /s after the heal$/u],
  ["a write just after the heal", [split, write, writeAt("20001ms")], /, with 1 step meanwhile$/u],
  ["two splits", [split, write, { ...split, at: "35s", until: "45s" }, writeAt("36s")], /slowest of 2 heals$/u],
  [
    "a longer, harmless fault",
    [split, write, { at: "5s", fault: "delay", by: "1ms", until: "40s" }],
    /s after the heal$/u,
  ],
  [
    "a loss that outlasts the split",
    [split, write, { at: "5s", fault: "loss", share: "5%", until: "40s" }],
    /s after the heal$/u,
  ],
  [
    "a split that stays, after one that healed",
    [split, write, { ...endlessSplit, at: "35s" }, writeAt("36s")],
    /s after the heal$/u,
  ],
  ["a delay that holds a row up", [{ at: "5s", fault: "delay", by: "4s", until: "40s" }, write], /before the heal$/u],
])("%s is told", (_, steps, text) => {
  expect(convergenceText(reportAfter(steps))).toMatch(text);
});

test.each([
  ["no fault", [write]],
  [
    "a fault that begins while a row spreads, and never ends",
    [{ at: "5s", fault: "delay", by: "200ms" }, write, { at: "8100ms", fault: "duplicate", share: "50%" }],
  ],
  ["a split without a write", [split, writeAt("35s")]],
  ["a fault that holds up no row", [{ at: "5s", fault: "duplicate", share: "50%", until: "20s" }, write]],
  ["the death of the bolt that differed", [split, write, { ...crash, at: "15s" }, writeAt("30s")]],
])("%s gives no time", (_, steps) => {
  expect(reportAfter(steps)).not.toHaveProperty("convergence");
});

test("a primary that asks its standby before it starts is measured from the heal", () => {
  const bolts = { ...world.bolts, each: { b2: { peers: { standby: "b1" } } } };
  const scenario = scenarioSchema.parse({ ...world, bolts, steps: [...setUp, { ...crash, until: "20s" }, write] });
  expect(play(scenario, options).convergence).toMatchObject({ healed_at_ms: 20_000, heals: 1 });
});

test("the library has the same time", () => {
  const { convergence, summary } = playInLibrary({ ...world, steps: [...setUp, split, write] });
  const afterMs = reportAfter([split, write]).convergence?.after_ms;
  expect(convergence).toEqual({ healedAtMs: 20_000, afterMs, stepsMeanwhile: 0, heals: 1 });
  expect(summary).toContain("after the heal");
});

test("median and worst are those of one scenario's seeds that have a heal, and one that never converged is the worst", () => {
  const plain = reportAfter([]);
  const run = (seed: number, ms: number | null): RunReport => {
    const heal = delaysOf(ms === null ? [] : [{ what: "equal rosters", atUs: 0, afterUs: 1_000 * ms }]);
    return { ...plain, seed, figures: { ...required(plain.figures, "no figures"), heal } };
  };
  const others = [run(4, null), { ...run(1, 8_000), file: "other.yaml" }];
  expect(figureSummaries([run(1, 40), { ...run(2, 3_200), ok: false }, run(3, 7), ...others])).toEqual([
    "split: converged 40 ms after the heal (median of 3 out of 4 seeds), at worst 3.2 s (seed 2)",
  ]);
  expect(figureSummaries([run(1, 10), run(2, 90)]).join()).toContain("converged 50 ms");
  expect(figureSummaries([run(1, 10), run(2, Infinity), run(3, 90)])).toEqual([
    "split: converged 90 ms after the heal (median of 3 seeds), at worst never (1 seed, such as seed 2)",
  ]);
});
