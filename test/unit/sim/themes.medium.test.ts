/** Which features meet in random scenarios, and how a scenario names an ephemeral machine. */
import { expect, test } from "vitest";
import { addCoverage } from "../../../sim/campaign/coverage.ts";
import { featurePairs, pairsIn } from "../../../sim/campaign/features.ts";
import { newShard } from "../../../sim/campaign/shard.ts";
import { summaryOf } from "../../../sim/campaign/summary.ts";
import { coverageText } from "../../../sim/cli/campaign-text.ts";
import { generateScenario, loadGenerated } from "../../../sim/fuzz/generated-scenario.ts";
import { topics } from "../../../sim/fuzz/topics.ts";
import { playLines } from "../../support/play-lines.ts";

test("every two features meet within a few hundred default seeds", () => {
  const reached = {};
  const isAnyLeft = (): boolean => (Object.values(featurePairs(reached))[0] ?? 0) === 0;
  for (let seed = 0; seed < 35 * topics.length && isAnyLeft(); seed++) {
    const pairs = pairsIn(loadGenerated(generateScenario(topics[seed % topics.length] ?? "all", seed)));
    addCoverage(
      reached,
      pairs.map((pair) => [pair, 1]),
    );
  }
  const pairs = Object.entries(featurePairs(reached));
  expect(pairs.length).toBeGreaterThan(200);
  expect(pairs.filter(([, seeds]) => seeds === 0)).toEqual([]);
});

test("--coverage names the pairs that met least, and none for shards that have not counted them", () => {
  const shard = newShard({ seeds: [1, 200], topics, shards: 1, aim_every: 0, bytes: false }, 1);
  const textOf = (reached: Record<string, number>) =>
    coverageText(summaryOf([{ ...shard, played: 200, reached, folder: "" }]));
  const often = Object.keys(featurePairs({ "pair drains+noise": 1 })).map((pair) => [`pair ${pair}`, 2] as const);
  expect(textOf({ ...Object.fromEntries(often), "pair guard+load": 1 })).toMatch(
    /^1 of \d+ pairs of features met in under 1% of the seeds\n.*: guard\+load 1; /mu,
  );
  expect(textOf({})).not.toContain("pairs of features");
});

test("the hostnames of a token name its first machine in a step or a fault", () => {
  const { violations, run } = playLines([
    "name: one of a group",
    "bolts: {count: 2, tier1: 5s, checkin: 10s}",
    "settle: 1m",
    "steps:",
    "  - {at: 0s, do: found, on: b1}",
    "  - {at: 1s, do: admit, bolts: b2, by: b1}",
    '  - {at: 5s, do: make-token, on: b1, as: web, hostnames: "{id}.b1.example.com", uses: 3}',
    '  - {at: 6s, do: enroll-with, enrollment_token: web, envoys: 2, hostname: "{id}"}',
    '  - {at: 20s, do: reassign, on: b1, envoy: "{id}.b1.example.com", from: b1, to: b2}',
    '  - {at: 50s, fault: agent-leave, envoys: "{id}.b1.example.com"}',
  ]);
  expect(violations).toEqual([]);
  const signedOffAt = run.world.envoys.map(({ departures }) =>
    ["b1", "b2"].filter((name) => departures.signedOffUs(run.bolt(name).id) > 0),
  );
  expect(signedOffAt).toEqual([["b2"], []]);
});

test("a fault excuses only whom it has struck, while it lasts, and each excuse is counted", () => {
  const { run } = playLines([
    "name: a drifting clock",
    "bolts: {count: 2}",
    "settle: 30s",
    "steps:",
    "  - {at: 0s, do: found, on: b1}",
    "  - {at: 10s, fault: clock-drift, bolt: b2, ppm: 1000, until: 20s}",
  ]);
  run.checker.assertions.clear();
  const excuses = (name: string, fromUs: number) =>
    run.model.scene.struck.excuses("clock", [run.bolt(name)], { fromUs, toUs: Infinity });
  expect([excuses("b2", 15e6), excuses("b1", 15e6), excuses("b2", 21e6)]).toEqual([true, false, false]);
  expect([...run.checker.assertions.values()]).toEqual([{ judged: 2, skipped: 1 }]);
});
