/** Shards, causes and coverage of campaigns. */
import { expect, test } from "vitest";
import { mergeCauses } from "../../../sim/campaign/causes.ts";
import { cellOf, cellsMet, faultKinds } from "../../../sim/campaign/coverage.ts";
import { phases } from "../../../sim/campaign/phases.ts";
import { playSeed } from "../../../sim/campaign/play-seed.ts";
import { isAimed, newShard, seedsOf, topicOf, type Plan } from "../../../sim/campaign/shard.ts";
import { allShards, summaryOf, type LocatedShard } from "../../../sim/campaign/summary.ts";
import { eventSchema } from "../../../sim/scenario/grammar.ts";

const plan: Plan = { seeds: [100, 139], topics: ["fleet", "policy"], shards: 4, aim_every: 10, bytes: false };
const between = (first: number, end: number): number[] => Array.from({ length: end - first }, (_, at) => first + at);

test.each([1, 3, 7, 40, 55])("CP-1 %i shards have each seed once", (shards) => {
  const parts = between(1, shards + 1).map((shard) => seedsOf({ plan: { ...plan, shards }, shard }));
  expect(parts.flatMap(({ first, end }) => between(first, end))).toEqual(between(100, 140));
});

test("topics take turns, in aimed runs too", () => {
  const aimed = between(100, 140).filter((seed) => isAimed(plan, seed));
  expect(aimed.map((seed) => topicOf(plan, seed))).toEqual(["fleet", "policy", "fleet", "policy"]);
});

test("the same words are two causes when each needs what the other lacks", () => {
  const found = [
    ["I1", "wipe", "leave", "crash"],
    ["I1", "wipe", "leave"],
    ["I1", "drain"],
    ["I8", "drain"],
  ] as const;
  const causes = found.map(([key, ...needs], seed) => {
    return { key, needs, message: key, file: `${seed}.yaml`, scenario: "", count: 1, seeds: [seed], runs: [] };
  });
  expect(mergeCauses(causes)).toMatchObject([
    { file: "1.yaml", count: 2, seeds: [1, 0] },
    { file: "2.yaml", count: 1 },
    { file: "3.yaml", count: 1 },
  ]);
});

test("CP-4 the furthest copy of a shard counts, a missing one is named, and no seed counts twice", () => {
  const found = [
    [1, 10],
    [1, 4],
    [2, 10],
    [4, 3],
  ] as const;
  const shards = found.map(([shard, played]) => ({ ...newShard(plan, shard), played, folder: "out" }));
  const overlapping = { ...newShard({ ...plan, seeds: [115, 121], shards: 1 }, 1), played: 7, folder: "other" };
  const { seeds, unfinished } = summaryOf(allShards([...shards, overlapping]));
  expect(seeds).toBe(25);
  expect(unfinished).toEqual([
    { options: "--seeds 100..139 --shard 3/4 --about fleet,policy --aim-every 10", folder: "out", seeds_left: 10 },
    { options: "--seeds 100..139 --shard 4/4 --about fleet,policy --aim-every 10", folder: "out", seeds_left: 7 },
  ]);
});

test("CP-4 a seed counts once for each topic, and so does its failure", () => {
  const run = { topic: "fleet", seed: 104, aimed: false };
  const cause = { key: "I1", needs: [], message: "I1", file: "a.yaml", scenario: "", count: 1, seeds: [104] };
  const shardAbout = (topics: Plan["topics"], last: number, topic = "fleet"): LocatedShard => ({
    ...newShard({ ...plan, topics, seeds: [100, last], shards: 1 }, 1),
    played: last - 99,
    folder: "out",
    causes: [{ ...cause, runs: [{ ...run, topic }] }],
  });
  const overlapping = [shardAbout(["fleet"], 299), shardAbout(["fleet", "policy"], 199)];
  expect(summaryOf(overlapping)).toMatchObject({ seeds: 250, failed: 1, causes: [{ seeds: [104] }] });
  expect(summaryOf([...overlapping, shardAbout(["all"], 109, "all")])).toMatchObject({ seeds: 260, failed: 2 });
});

test("a fault of agents meets nothing before there is one", () => {
  const fault = eventSchema.parse({ at: "10s", fault: "agent-crash", envoys: "*", until: "20s" });
  const enrolled = (at: string) => eventSchema.parse({ at, do: "enroll", on: "b1", hostname: "web.example.com" });
  const met = (at: string) => cellsMet({ steps: [enrolled(at), fault] }, [{ phase: "admit", bolt: "b1", atUs: 15e6 }]);
  expect(met("5s")).toEqual(["agent-crash/admit"]);
  expect(met("30s")).toEqual([]);
});

test("a fault meets what its own bolt is doing at the time", () => {
  const steps = [eventSchema.parse({ at: "10s", fault: "disk-full", bolt: "b1", until: "20s" })];
  const cells = cellsMet({ steps }, [
    { phase: "admit", bolt: "b1", atUs: 9_000_000 },
    { phase: "drain", bolt: "b1", atUs: 9_990_000 },
    { phase: "enroll", bolt: "b1", atUs: 15_000_000 },
    { phase: "publish", bolt: "b2", atUs: 15_000_000 },
    { phase: "pull", bolt: "b1", atUs: 21_000_000 },
  ]);
  expect(cells).toEqual(["disk-full/drain", "disk-full/enroll"]);
});

test.each([
  ["crash-loop/hand-over", "fleet"],
  ["mtu/pull", "fleet"],
  ["disk-slow/copy", "standby"],
] as const)("the second run meets %s when no run has", async (cell, topic) => {
  const all = faultKinds.flatMap((kind) => phases.map((phase) => cellOf(kind, phase)));
  const aimBy = Object.fromEntries(all.filter((other) => other !== cell).map((other) => [other, 1]));
  const isMetOnlyByAim = async (seed: number): Promise<boolean> => {
    const order = { topic, seed, inBytes: false, known: [] } as const;
    if ((await playSeed({ ...order, aimBy: null })).cells.includes(cell)) return false;
    return (await playSeed({ ...order, aimBy })).cells.includes(cell);
  };
  // Not every scenario has the phase, and which ones do changes with the generator.
  let seed = 1;
  while (seed <= 8 && !(await isMetOnlyByAim(seed))) seed++;
  expect(seed).toBeLessThanOrEqual(8);
});

test("an exception is reported with its stack", async () => {
  let readings = 0;
  // The second reading of the clock is at the end of the first run, where an exception counts as one of that run.
  const nowMs = (): number => {
    if (++readings === 2) throw new TypeError("planted");
    return 0;
  };
  const order = { topic: "invites", seed: 1, inBytes: false, aimBy: null, known: [] } as const;
  const { failure, report } = await playSeed(order, { nowMs, isStopped: () => true });
  expect(failure?.message).toBe("exception: TypeError: planted");
  expect(report.violations[1]?.text).toMatch(/^at .*playOnce/u);
});
