/** The grid of a sweep, and how the figures of its runs add up. */
import { expect, test } from "vitest";
import type { FigureValue } from "../../../sim/figures/table.ts";
import { pointsCsv, runsCsv } from "../../../sim/sweep/csv.ts";
import { gridOf, overridesAt } from "../../../sim/sweep/grid.ts";
import { resultsOf } from "../../../sim/sweep/results.ts";
import {
  addRun,
  newSweepShard,
  runsOf,
  unmeasured,
  type Measured,
  type SweepPlan,
  type SweepShard,
} from "../../../sim/sweep/shard.ts";
import { generalNotes, troubleNotes } from "../../../sim/sweep/wording.ts";

test.each([
  ["0,5, 20%", ["0%", "5%", "20%"]],
  ["5,30s,1m", ["5", "30s", "1m"]],
  ["3..5,9,4,", ["3", "4", "5", "9"]],
  ["1ms..2ms,5ms", ["1ms..2ms", "5ms"]],
  [`[b1, b2],{a: 1, b: 2},"x,y",it's,that's`, ["[b1, b2]", "{a: 1, b: 2}", '"x,y"', "it's", "that's"]],
])("the values %s are read as people mean them", (list, values) => {
  expect(gridOf([`x=${list}`], 1)).toEqual([{ name: "x", values }]);
});

test.each<[string[], number, string | undefined]>([
  [["a=1..10", "b=1..100"], 100, undefined],
  [["a=1..10", "b=1..100"], 101, "SWEEP_LARGE"],
  [["a=1..11", "b=1..91"], 1, "SWEEP_LARGE"],
  [["a=1..99999999999999"], 1, "SWEEP_LARGE"],
  [["a=5..3"], 1, "SETTING_INVALID"],
  [["a=,"], 1, "SETTING_INVALID"],
  [["seed=1,2"], 1, "SETTING_INVALID"],
])("the grid %j with %i seeds gets the refusal %s", (given, seeds, code) => {
  expect((gridOf(given, seeds) as { code?: string }).code).toBe(code);
});

const plan: SweepPlan = {
  file: "my file.yaml",
  scenario: "x",
  axes: [{ name: "says", values: ["a", "=1+1"] }],
  seeds: [5, 7],
  shards: 1,
  mode: { bytes: false, strict: false, failOnLimitations: false },
  version: "1",
  digest: "",
  figures: ["heal"],
};

test("the last setting changes fastest", () => {
  const axes = [...plan.axes, { name: "bolts", values: ["3", "5", "7"] }];
  expect([1, 3].map((point) => overridesAt(axes, point).join())).toEqual(["says=a,bolts=5", "says==1+1,bolts=3"]);
});

const healed = (value: FigureValue): Measured => ({
  run: { figures: [value] },
  violation: null,
  caveats: [],
  headlines: {},
});
/** Both points with seed 5, then with 6 and 7. */
const played: Measured[] = [
  healed(10),
  unmeasured("lost: It hung."),
  { ...healed("never"), caveats: [["heal", "It is slower for real."]] },
  { ...healed(4), run: { figures: [4], limitations: ["one"] }, headlines: { one: "A headline." } },
  healed(30),
  { ...healed(4), run: { figures: [4], failed: true }, violation: "later" },
];

function shardsOf(count: number): (SweepShard & { folder: string })[] {
  return Array.from({ length: count }, (_, at) => {
    const shard = newSweepShard({ ...plan, shards: count }, at + 1);
    const { first, end } = runsOf(shard);
    for (const one of played.slice(first, end)) addRun(shard, one);
    return { ...shard, folder: "." };
  });
}

test("a seed that never converged is the worst, and moves the median", () => {
  const { points, unconverged } = resultsOf(plan, shardsOf(1));
  const replay = "vigosim run 'my file.yaml' --set says=a --seed 6";
  const caveat = "It is slower for real.";
  expect(points[0]?.figures.heal).toEqual({
    seeds: 3,
    never: 1,
    median: 30,
    worst: "never",
    worst_seed: 6,
    replay,
    caveat,
  });
  expect(unconverged).toBe(1);
});

test("failed seeds count with their figures, and notes name them and the limitations", () => {
  const results = resultsOf(plan, shardsOf(1));
  expect(results.points[1]).toMatchObject({
    seeds: 3,
    failed: { seeds: 2 },
    figures: { heal: { seeds: 2, worst_seed: 7 } },
  });
  expect([...troubleNotes(results), ...generalNotes(results, ["heal"])].map(({ text }) => text)).toEqual([
    "says==1+1: 2 of 3 seeds failed, the first with lost: It hung.",
    "says=a: 1 of 3 seeds never converged",
    "1 run at 1 point relied on the known limitation one: A headline. More: vigosim explain one",
    "* It is slower for real.",
  ]);
});

test.each([2, 4, 7])("%i shards add up to what one plays", (count) => {
  expect(resultsOf({ ...plan, shards: count }, shardsOf(count))).toEqual(resultsOf(plan, shardsOf(1)));
});

test("a value that looks like a formula stays text in both CSV files", () => {
  const results = resultsOf(plan, shardsOf(1));
  expect([...pointsCsv(results)][2]).toMatch(/^"'=1\+1","3","2","0","0","one","heal","ms","2","0","4","4","7",/u);
  expect([...runsCsv(results, shardsOf(1))].slice(0, 4)).toEqual([
    '"says","seed","verdict","converged","judged","limitations","heal (ms)"\r\n',
    '"a","5","pass","true","true","","10"\r\n',
    `"'=1+1","5","FAIL","","","",""\r\n`,
    '"a","6","pass","false","true","","never"\r\n',
  ]);
});
