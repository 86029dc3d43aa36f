/** The search among many planted bugs, against runs that are made up. */
import { expect, test } from "vitest";
import type { Mutant } from "../../../sim/mutants/catalog.ts";
import { Search } from "../../../sim/mutants/search.ts";

const mutants = Array.from({ length: 60 }, (_, at): Mutant => ({
  name: String(at),
  area: "drawn",
  bug: "",
  about: "campaign",
  sources: new Map(),
}));

/** Plays 500 seeds. Bugs are known by their numbers. */
async function searched(
  fails: (seed: number, on: number[]) => boolean,
  strikes: (bug: number, seed: number, on: number[]) => boolean = () => true,
) {
  const search = new Search(mutants);
  const runs = new Set<string>();
  for (let seed = 1; seed <= 500; seed++)
    await search.trySeed(seed, search.unfound(), (bugs) => {
      const on = bugs.map(({ name }) => Number(name)).sort((a, b) => a - b);
      runs.add(`${seed} ${on.join()}`);
      const struck = mutants.filter((_, bug) => strikes(bug, seed, on));
      const failure = fails(seed, on) ? { oracle: "I1", text: "" } : null;
      return Promise.resolve({ failure, fingerprint: "", reached: struck, struck });
    });
  const scores = mutants.map((mutant) => search.scoreOf(mutant));
  return {
    scores,
    runCount: runs.size,
    kills: scores.flatMap(({ found }, bug) => (found === null ? [] : [[bug, found.seed]])),
  };
}

test("a bug that fails the first seed in which it strikes costs three more runs", async () => {
  const isDue = (bug: number, seed: number) => bug < 20 && seed === 10 + bug;
  const { kills, runCount } = await searched(
    (seed, on) => on.some((bug) => isDue(bug, seed)),
    (bug, seed) => bug >= 20 || isDue(bug, seed),
  );
  expect(kills).toEqual(Array.from({ length: 20 }, (_, bug) => [bug, 10 + bug]));
  expect(runCount).toBeLessThanOrEqual(500 + 3 * 20 + 1);
});

test("bugs that fail only together are not killed and take turns, and a third is still found", async () => {
  const { kills, scores, runCount } = await searched(
    (seed, on) => (on.includes(3) && on.includes(40)) || (seed === 1 && on.includes(1)),
  );
  expect(kills).toEqual([[1, 1]]);
  expect([3, 40, 41].map((bug) => scores[bug]?.played)).toEqual([251, 251, 500]);
  expect(runCount).toBeLessThan(560);
});

test("a bug that another keeps from being reached is found", async () => {
  const { kills } = await searched(
    (_seed, on) => on.includes(7) && !on.includes(8),
    (bug, _seed, on) => bug !== 7 || !on.includes(8),
  );
  expect(kills).toEqual([[7, 20]]);
});

test("a seed that fails without any bug kills nothing", async () => {
  const { kills, scores } = await searched((seed) => seed === 9);
  expect([kills, scores[0]?.failingAnyway]).toEqual([[], [9]]);
});
