/** Copies of fleets between simulated bolts: every bolt holds all of them, whoever relayed what. */
import { expect, test } from "vitest";
import type { Verdict } from "../../../../../../sim/play/play.ts";
import { required } from "../../../../../../src/core/kernel/assert.ts";
import { askSim, listOf, local, threeBolts } from "../../../../../support/sim-fleet.ts";
import { playLines } from "../../../../../support/play-lines.ts";

const names = ["b1", "b2", "b3"];

/** Every bolt's copy of every other's fleet is what that one has. */
function expectEqualCopies(verdict: Verdict, among: readonly string[] = names): void {
  for (const author of among) {
    const own = required(verdict.run.bolt(author).bolt()?.fleetRows, "a bolt has told its fleet");
    for (const holder of among.filter((name) => name !== author)) {
      const copy = verdict.run.bolt(holder).bolt()?.replicaOf(verdict.run.bolt(author).id);
      expect({ holder, author, root: copy?.tree.root() }).toEqual({ holder, author, root: own.tree.root() });
    }
  }
}

for (const inBytes of [false, true]) {
  test(`FT-5 FT-6 all bolts hold all fleets ${inBytes ? "as bytes, signatures checked" : "by reference"}`, () => {
    const verdict = playLines([...threeBolts, "settle: 60s"], { inBytes });
    expect(verdict.violations).toEqual([]);
    expectEqualCopies(verdict);
  });
}

test("FT-5 changes follow, removals too; who was away for longer than the window gets the chunks it lacks", () => {
  const verdict = playLines([...threeBolts, "settle: 60s"]);
  const { world } = verdict.run;
  const b3 = verdict.run.bolt("b3");
  const move = (number: number, from: string, to: string): void => {
    const envoy = `web${number}.b1.example.com`;
    expect(askSim(verdict, "b1", { type: "reassign", envoy, from, to, dryRun: false }).type).toBe("reassigned");
  };
  for (let number = 1; number <= 10; number++) move(number, "b1", "b2");
  world.run(world.loop.nowUs + 40_000_000);
  expectEqualCopies(verdict);
  const before = b3.bolt()?.replicaOf(verdict.run.bolt("b1").id)?.version;
  b3.pause();
  for (let number = 11; number <= 20; number++) move(number, "b1", "b2");
  world.run(world.loop.nowUs + 700_000_000);
  move(21, "b1", "b2");
  world.run(world.loop.nowUs + 15_000_000);
  const b1 = required(verdict.run.bolt("b1").bolt()?.fleetRows, "it has told its fleet");
  expect(b1.deltaBetween(required(before, "a copy was held"), b1.version)).toBeNull();
  b3.resume();
  world.run(world.loop.nowUs + 60_000_000);
  expectEqualCopies(verdict);
});

test("QU-1 the envoys of a bolt that is gone are told from the copy, which says how old it is, and is named", () => {
  const verdict = playLines([...threeBolts, "settle: 60s"]);
  const { world } = verdict.run;
  verdict.run.bolt("b3").crash(false);
  world.run(world.loop.nowUs + 20_000_000);
  const asked = listOf(verdict, "b1", { limit: 500 });
  expect(asked.complete).toBe(false);
  expect(asked.envoys).toHaveLength(120);
  expect(asked.bolts[2]).toMatchObject({ name: "b3", source: "cache", why: "unreachable" });
  expect(asked.bolts[2]?.ageMs).toBeGreaterThan(14_000);
  expect(asked.bolts[2]?.ageMs).toBeLessThan(40_000);
  const held = listOf(verdict, "b1", { readPreference: local });
  expect(held.complete).toBe(true);
  expect(held.envoys).toEqual(asked.envoys);
  const young = listOf(verdict, "b1", { readPreference: { ...local, maxAgeMs: 10_000 } });
  expect(young.complete).toBe(false);
  const fresh = listOf(verdict, "b1", { readPreference: { ...local, fresh: true } });
  expect(fresh.complete).toBe(false);
  expect(
    askSim(verdict, "b2", { type: "envoy-show", envoy: "db3.b3.example.com", readPreference: local }),
  ).toMatchObject({
    type: "envoy",
    complete: true,
    envoy: { boltName: "b3" },
  });
});

test("QU-1 a bolt of which nothing is held yet is asked itself, also by who wants what is held", () => {
  const slow = threeBolts.map((line) => line.replace("tier1: 5s", "tier1: 60s"));
  const verdict = playLines([...slow, "settle: 200s"]);
  const b1 = verdict.run.bolt("b1");
  b1.crash(false);
  b1.start();
  const { world } = verdict.run;
  // Its streams are up again, and the first copies have not come.
  world.run(world.loop.nowUs + 3_000_000);
  const held = listOf(verdict, "b1", { readPreference: local });
  expect(held.bolts.map(({ source }) => source)).toEqual(["live", "live", "live"]);
  expect({ complete: held.complete, envoys: held.envoys.length }).toEqual({ complete: true, envoys: 120 });
});

test("FT-6 a bolt that only hears another through a third holds its fleet all the same", () => {
  const apart = "  - {at: 60s, fault: bridge, groups: [[b1], [b3]], by: b2}";
  const moved = "  - {at: 90s, do: reassign, on: b2, envoy: web3.b1.example.com, from: b1, to: b2}";
  const verdict = playLines([...threeBolts, apart, moved, "settle: 90s"]);
  expect(
    verdict.run
      .bolt("b3")
      .status()
      ?.bolts.find(({ name }) => name === "b1")?.linkUp,
  ).toBe(false);
  expectEqualCopies(verdict);
  expect(verdict.run.bolt("b3").bolt()?.replicaOf(verdict.run.bolt("b1").id)?.tree.size).toBe(39);
});
