/** Envoys that a dead bolt had and that others serve by now, between simulated bolts. */
import { expect, test } from "vitest";
import { allEnvoys, envoySorts } from "../../../../../../src/core/protocol/envoys.ts";
import { askSim, fanOut, listOf, local, advance } from "../../../../../support/sim-fleet.ts";
import { playLines } from "../../../../../support/play-lines.ts";

test("QU-13 the envoys of a dead bolt are told by who took them alone, in any order and with any filter", () => {
  const verdict = playLines([
    "name: adopted",
    "bolts: {count: 3, tier1: 5s, checkin: 5s}",
    "steps:",
    "  - {at: 0s, do: found, on: b1}",
    "  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}",
    '  - {at: 30s, do: enroll, on: b3, envoys: 5, hostname: "web{n}.b3.example.com", beside: b1}',
    "  - {at: 40s, do: publish, on: b1, says: one}",
    "  - {at: 100s, fault: power-cut, bolt: b3}",
    "  - {at: 130s, do: takeover, on: b1, bolt: b3}",
    // What its copy says of their policy is old from now on.
    "  - {at: 200s, do: publish, on: b1, says: two}",
    "settle: 60s",
  ]);
  expect(verdict.violations).toEqual([]);
  for (const demand of [local, fanOut]) {
    const tellers = (over: Parameters<typeof listOf>[2]): string[] =>
      listOf(verdict, "b1", { readPreference: demand, ...over }).envoys.map(({ boltName }) => boltName);
    for (const sort of envoySorts) {
      expect([sort, tellers({ sort }).length, tellers({ sort }).includes("b3")]).toEqual([sort, 5, false]);
    }
    const withPolicy = (policyVersion: number): number => tellers({ filter: { ...allEnvoys, policyVersion } }).length;
    expect(withPolicy(1)).toBe(0);
    expect(withPolicy(2)).toBe(5);
  }
});

test("QU-13 envoys that have just gone to others are told once, by bolts that died in a drain and by live ones", () => {
  const five = [
    "name: on their way",
    "bolts: {count: 3, tier1: 30s, checkin: 5s}",
    "steps:",
    "  - {at: 0s, do: found, on: b1}",
    "  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}",
    '  - {at: 60s, do: enroll, on: b3, envoys: 5, hostname: "web{n}.b3.example.com", beside: b1}',
    "  - {at: 70s, do: publish, on: b1, says: one}",
  ];
  const count = (verdict: ReturnType<typeof playLines>, demand: typeof local): number =>
    listOf(verdict, "b1", { sort: "policy", readPreference: demand }).envoys.length;
  const drained = playLines([
    ...five,
    "  - {at: 200s, do: drain, on: b1, bolt: b3}",
    "  - {at: 206s, fault: power-cut, bolt: b3}",
    "  - {at: 240s, do: publish, on: b1, says: two}",
    "settle: 10m",
  ]);
  expect(count(drained, local)).toBe(5);
  // However small the pages, nobody is lost between those of whom the dead bolt told last.
  for (const limit of [1, 2, 3, 4]) {
    const seen = new Set<string>();
    let cursor: string | null = null;
    do {
      const page = listOf(drained, "b1", { sort: "policy", readPreference: local, limit, cursor });
      for (const { envoy } of page.envoys) seen.add(envoy);
      cursor = page.next;
    } while (cursor !== null);
    expect({ limit, seen: seen.size }).toEqual({ limit, seen: 5 });
  }
  const adopted = playLines([
    ...five,
    "  - {at: 200s, fault: power-cut, bolt: b3}",
    "  - {at: 210s, do: publish, on: b1, says: two}",
    "  - {at: 300s, do: takeover, on: b1, bolt: b3}",
    "settle: 1s",
  ]);
  const counts = Array.from({ length: 20 }, () => count(adopted, fanOut));
  expect(counts).toEqual(counts.map(() => 5));
});

test("QU-2 at versions told while the envoys of a dead bolt go to others, every bolt tells all of them", () => {
  const verdict = playLines([
    "name: going over",
    "bolts: {count: 4, tier1: 5s, checkin: 60s}",
    "steps:",
    "  - {at: 0s, do: found, on: b1}",
    "  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}",
    '  - {at: 30s, do: enroll, on: b3, envoys: 60, hostname: "web{n}.b3.example.com", beside: b1}',
    "  - {at: 200s, fault: power-cut, bolt: b3}",
    "settle: 30s",
  ]);
  askSim(verdict, "b1", { type: "takeover", bolt: verdict.run.bolt("b3").id, dryRun: false });
  const left = ["b1", "b2", "b4"];
  const vectors = new Set<string>();
  for (let second = 0; second < 40; second++) {
    for (const on of left) vectors.add(listOf(verdict, on).vector);
    advance(verdict, 1);
  }
  expect(vectors.size).toBeGreaterThan(5);
  for (const at of vectors) {
    for (const sort of envoySorts) {
      const lists = left.map((on) => listOf(verdict, on, { sort, at }));
      expect(lists.map(({ envoys }) => envoys.length)).toEqual([60, 60, 60]);
      expect(new Set(lists.map(({ envoys }) => JSON.stringify(envoys))).size).toBe(1);
    }
  }
});
