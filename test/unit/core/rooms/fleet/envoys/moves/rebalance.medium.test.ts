/** Rebalances between simulated bolts, and where an envoy is. */
import { expect, test } from "vitest";
import { servingBolts } from "../../../../../../../sim/invariants/placements.ts";
import type { Verdict } from "../../../../../../../sim/play/play.ts";
import { savedMoves } from "../../../../../../../src/core/rooms/fleet/envoys/moves/rebalance.ts";
import { after, ofMs } from "../../../../../../../src/core/kernel/time.ts";
import type { AdminAnswer, AdminRequest } from "../../../../../../../src/core/protocol/admin.ts";
import { checkIn } from "../../../../../../support/harness-agents.ts";
import { Harness } from "../../../../../../support/harness.ts";
import { playLines } from "../../../../../../support/play-lines.ts";

const three = [
  "name: three",
  "bolts: {count: 3, tier1: 5s, checkin: 5s}",
  "steps:",
  "  - {at: 0s, do: found, on: b1}",
  "  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}",
  '  - {at: 30s, do: enroll, on: b2, envoys: 20, hostname: "web{n}.b1.example.com"}',
];
/** All envoys of b1 are drained, and b1 is active again. */
const away = [
  ...three,
  "  - {at: 50s, do: drain, on: b2, bolt: b1}",
  "  - {at: 80s, do: drain-order, on: b2, bolt: b1, order: activate}",
];
const home = "  - {at: 100s, do: rebalance, on: b3, id: home}";

function servedBy(verdict: Verdict, bolt: string): number {
  const { envoys, processes } = verdict.run.world;
  return envoys.filter((envoy) => servingBolts(envoy, processes).some(({ name }) => name === bolt)).length;
}

function ask(verdict: Verdict, on: string, request: AdminRequest): AdminAnswer {
  const { world } = verdict.run;
  const answers: AdminAnswer[] = [];
  world.ask(verdict.run.bolt(on), request, (answer) => answers.push(answer));
  world.run(world.loop.nowUs + 6_000_000);
  const [answer] = answers;
  if (answer === undefined) throw new Error("no answer");
  return answer;
}

const status = { type: "rebalance", request: { type: "rebalance-status" } } as const;
const dry = { type: "rebalance", request: { type: "rebalance", perS: 5, dryRun: true } } as const;

test("after a drain is ended everyone stays, is listed as misplaced, and a rebalance brings all home", () => {
  const before = playLines([...away, "settle: 30s"]);
  expect(servedBy(before, "b1")).toBe(0);
  const planned = ask(before, "b3", dry);
  if (planned.type !== "rebalance") throw new Error(JSON.stringify(planned));
  const b1 = before.run.bolt("b1").id;
  const plans = planned.bolts.flatMap(({ report }) => report?.plan ?? []);
  expect(plans.every(({ to, reason }) => to === b1 && reason === "pattern")).toBe(true);
  expect(plans.reduce((sum, { envoys }) => sum + envoys, 0)).toBe(20);
  expect(servedBy(before, "b1")).toBe(0);
  const after = playLines([...away, home, "settle: 60s"]);
  expect(after.violations).toEqual([]);
  expect(servedBy(after, "b1")).toBe(20);
  const end = ask(after, "b2", status);
  expect(end).toMatchObject({ type: "rebalance", complete: true });
  if (end.type === "rebalance") {
    expect(end.bolts.map(({ report }) => [report?.state, report?.left, report?.underway])).toEqual(
      Array.from({ length: 3 }, () => ["active", 0, 0]),
    );
  }
});

test("DR-1 wherever a bolt dies in the middle, the rebalance is ended all the same", () => {
  for (let number = 0; number < 30; number += 3) {
    const death = `  - {at: 100s, fault: crash-at-effect, bolt: b2, number: ${number}, until: 115s}`;
    const verdict = playLines([...away, death, home, "settle: 120s"]);
    expect(verdict.violations, `death before effect ${number}`).toEqual([]);
    // b2 takes part, and then to the end, exactly if the order was on its disk.
    expect([servedBy(verdict, "b2") === 0, servedBy(verdict, "b2") > 5]).toContain(true);
  }
});

test("whom an operator reassigned stays, until a pin says otherwise", () => {
  const request = "  - {at: 50s, do: reassign, on: b2, envoy: web1.b1.example.com, from: b1, to: b3}";
  const go = "  - {at: 70s, do: rebalance, on: b2}";
  const kept = playLines([...three, request, go, "settle: 60s"]);
  expect(servedBy(kept, "b3")).toBe(1);
  const pin = "  - {at: 60s, do: pin, on: b1, hostname: web1.b1.example.com, to: b2}";
  const moved = playLines([...three, request, pin, go, "settle: 60s"]);
  expect(moved.violations).toEqual([]);
  expect(servedBy(moved, "b3")).toBe(0);
  expect(servedBy(moved, "b2")).toBe(1);
  expect(servedBy(moved, "b1")).toBe(19);
});

test("DR-3 a bolt that is down is named, and who belongs there is served on and named until it is back", () => {
  const down = "  - {at: 90s, fault: crash, bolt: b1, until: 150s}";
  const verdict = playLines([...away, "settle: 20s"]);
  const { world } = verdict.run;
  verdict.run.bolt("b1").crash(false);
  world.run(world.loop.nowUs + 8_000_000);
  const request = { type: "rebalance", perS: 50, dryRun: false } as const;
  expect(ask(verdict, "b3", { type: "rebalance", request })).toMatchObject({
    type: "rebalance",
    complete: false,
  });
  const partial = ask(verdict, "b3", status);
  if (partial.type !== "rebalance") throw new Error(JSON.stringify(partial));
  expect(partial.complete).toBe(false);
  expect(partial.bolts.filter(({ missing }) => missing !== null).map(({ name }) => name)).toEqual(["b1"]);
  const named = partial.bolts.flatMap(({ report }) => report?.stragglers ?? []);
  expect(named.length).toBeGreaterThan(0);
  expect(new Set(named.map(({ why }) => why))).toEqual(new Set(["TARGET_UNAVAILABLE"]));
  const healed = playLines([...away, down, home, "settle: 120s"]);
  expect(healed.violations).toEqual([]);
  expect(servedBy(healed, "b1")).toBe(20);
});

test("a bolt that is drained has no part in a rebalance", () => {
  const verdict = playLines([...three, "  - {at: 50s, do: drain, on: b2, bolt: b1, rate: 1}", "settle: 5s"]);
  const told = ask(verdict, "b2", dry);
  if (told.type !== "rebalance") throw new Error(JSON.stringify(told));
  const [drained] = told.bolts.filter(({ missing }) => missing !== null);
  expect({ name: drained?.name, missing: drained?.missing }).toEqual({ name: "b1", missing: "DRAINING" });
});

test("any bolt says where an envoy is, whoever has moved it, and names who did not answer", () => {
  const request = "  - {at: 50s, do: reassign, on: b2, envoy: web1.b1.example.com, from: b1, to: b3}";
  const verdict = playLines([...three, request, "settle: 30s"], { inBytes: true });
  const b3 = verdict.run.bolt("b3").id;
  const whereIs = (on: string, envoy: string): AdminAnswer => ask(verdict, on, { type: "where", envoy });
  for (const on of ["b1", "b2", "b3"]) {
    expect(whereIs(on, "web1.b1.example.com")).toMatchObject({
      where: { found: { bolt: b3, state: "served", placedBy: "operator", misplaced: null }, missing: [] },
    });
  }
  expect(whereIs("b2", "nobody.example.com")).toMatchObject({ where: { found: null } });
  verdict.run.bolt("b3").crash(false);
  verdict.run.world.run(verdict.run.world.loop.nowUs + 10_000_000);
  expect(whereIs("b2", "web1.b1.example.com")).toMatchObject({
    where: { found: { bolt: b3, state: "served" }, missing: ["b3"] },
  });
});

test("ordered again and again, faster than it begins hand-overs, a rebalance goes on all the same", () => {
  const again = Array.from({ length: 40 }, (_, at) => `  - {at: ${100_000 + at * 500}ms, do: rebalance, on: b3}`);
  const verdict = playLines([...away, ...again, "expect:", "  - {at: 119s, expect: {on: b1, serves: 20}}"]);
  expect(verdict.violations).toEqual([]);
});

test("DR-1 an order that comes while the one before ends is on disk once it was answered", () => {
  const harness = new Harness("north");
  const bolt = harness.bolt("north");
  const onDisk = (): unknown => savedMoves(bolt.disk.saved().settings).rebalance;
  const again = { type: "rebalance", request: { type: "rebalance", perS: 5, dryRun: false } } as const;
  checkIn(bolt, "one");
  bolt.execute(again);
  // The first rebalance would end a second later; just before, another one is stored.
  harness.run(999);
  harness.now = after(harness.now, ofMs(1));
  const told = bolt.ask(again);
  bolt.wake();
  harness.settle();
  expect({ type: told.answer?.type, onDisk: onDisk() }).toEqual({ type: "rebalance", onDisk: { perS: 5 } });
  harness.run(2_000);
  expect(onDisk()).toBeNull();
});
