/** Random faults around a written scenario: which are added, and when an order is given again. */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { shippedInTurn } from "../../../sim/cli/nightly/shipped.ts";
import { shippedFolder } from "../../../sim/host/files.ts";
import { playerOf } from "../../../sim/campaign/player.ts";
import { disastersAmong } from "../../../sim/fuzz/tiers.ts";
import { drawFaults } from "../../../sim/fuzz/written/added-faults.ts";
import { Surroundings } from "../../../sim/fuzz/written/around.ts";
import { loadScript, type Content, type Script, type WrittenStep } from "../../../sim/fuzz/written/trial.ts";
import { endOfFault } from "../../../sim/scenario/bounds.ts";
import { faultSchema, type Fault } from "../../../sim/scenario/fault-forms.ts";
import { required } from "../../../src/core/kernel/assert.ts";

const player = playerOf({ bytes: false, realCrypto: false, failFast: true }, () => 0);
const seeds = Array.from({ length: 200 }, (_, at) => at + 1);

function scriptOf(steps: readonly WrittenStep[], more: Partial<Content> = {}): Script {
  const founding: WrittenStep[] = [
    { at: "0s", do: "found", on: "b1" },
    { at: "1s", do: "admit", bolts: ["b2"], by: "b1" },
  ];
  const bolts = { count: 2, tier1: "2s", checkin: "5s" };
  return required(
    loadScript({ name: "test", bolts, settle: "30s", steps: [...founding, ...steps], ...more }),
    "invalid",
  );
}

function faultsOf({ scenario }: Script, seed: number): Fault[] {
  return drawFaults(scenario, seed).map((step) => faultSchema.parse(step));
}

/** Plays the scenario with these faults in the place of random ones, and returns its orders as `SECONDS VERB BOLT`. */
function around(script: Script, ...faults: WrittenStep[]) {
  const played = new Surroundings(script, () => faults).play(1, player);
  const orders = played.script.scenario.steps.flatMap((step) =>
    "do" in step && step.at > 1e6 ? `${step.at / 1e6} ${step.do} ${"on" in step ? String(step.on) : ""}` : [],
  );
  return { ...played, orders };
}

test("added faults are ordinary, begin near a step, and end", () => {
  const script = scriptOf([{ at: "10m", do: "enroll", on: "b1", hostname: "web{n}.b1.example.com" }]);
  const all = seeds.map((seed) => faultsOf(script, seed));
  expect(all.every(({ length }) => length > 0)).toBe(true);
  expect(disastersAmong(all.flat())).toBe(0);
  expect(new Set(all.flat().map(({ fault }) => fault)).size).toBeGreaterThan(25);
  const others = all.flat().filter(({ fault }) => fault !== "capture" && fault !== "clock-jump");
  expect(others.filter(({ at }) => at > 16e6 && Math.abs(at - 600e6) > 15e6)).toEqual([]);
  expect(new Set(others.flatMap((one) => (endOfFault(one) > one.at ? [] : one.fault)))).toEqual(
    new Set(["restart", "noise", "replay"]),
  );
  for (const faults of all)
    expect(faults.reduce((sum, one) => sum + (one.fault === "clock-jump" ? one.by : 0), 0)).toBe(0);
});

test("no added fault starts a server that the scenario keeps down, or disturbs a repair", () => {
  const script = scriptOf([
    { at: "30s", fault: "power-cut", bolt: "b2" },
    { at: "60s", do: "repair" },
    { at: "90s", do: "pin", on: "b1", hostname: "a.example.org", to: "b1" },
  ]);
  const faults = seeds.flatMap((seed) => faultsOf(script, seed));
  const ofServer = faults.filter((one) => "bolt" in one && one.bolt === "b2" && one.fault !== "replay");
  expect(ofServer.length).toBeGreaterThan(0);
  expect(ofServer.filter((one) => endOfFault(one) >= 30e6)).toEqual([]);
  expect(faults.filter((one) => one.at <= 60e6 && endOfFault(one) >= 60e6)).toEqual([]);
});

test("a scenario with one disaster is judged in full, and one with two as a pile-up", () => {
  const wipes: WrittenStep[] = ["30s", "10m"].map((at) => ({ at, fault: "wipe", bolt: "b2" }));
  const tiers = [1, 2].map((count) => new Surroundings(scriptOf(wipes.slice(0, count))).withFaults(1).scenario.pile_up);
  expect(tiers).toEqual([undefined, true]);
});

const versions: WrittenStep[] = [
  { at: "5s", do: "enroll", on: "b2", hostname: "web{n}.b2.example.com" },
  { at: "20s", do: "publish", on: "b1", says: "old" },
  { at: "30s", do: "publish", on: "b2", says: "new" },
];

test("an order that has worked is not given again", () => {
  const { orders, repeatedOrders } = around(scriptOf(versions), {
    at: "19s",
    fault: "isolate",
    bolts: "b1",
    until: "25s",
  });
  expect([orders, repeatedOrders]).toEqual([["5 enroll b2", "20 publish b1", "30 publish b2"], 0]);
});

test.each<[string, WrittenStep]>([
  ["refused", { at: "19s", fault: "disk-full", bolt: "b1", until: "50s" }],
  [
    "unanswered",
    { at: "19999ms", fault: "crash-at-write", bolt: "b1", row: "policy", moment: "before-write", until: "50s" },
  ],
])("an order that was %s is given again after the fault, and all later steps and expectations wait", (_, fault) => {
  const applied = { envoy: "web1.b2.example.com", applied: "new" };
  const script = scriptOf(versions, { expect: [{ at: "45s", expect: applied, despite_faults: true }] });
  const { orders, violations, script: played } = around(script, fault);
  expect(orders).toEqual(["5 enroll b2", "20 publish b1", "55 publish b1", "65 publish b2"]);
  expect([violations, played.content.expect]).toMatchObject([[], [{ at: "1m20s" }]]);
});

test("of a step with several orders, only those that failed are given again", () => {
  const script = scriptOf([{ at: "20s", do: "enroll", on: ["b1", "b2"], hostname: "web{n}.{name}.example.com" }]);
  const { orders } = around(script, { at: "19s", fault: "crash", bolt: "b2", until: "30s" });
  expect(orders).toEqual(["20 enroll b1,b2", "35 enroll b2"]);
});

test("a server that could not store its admission joins again with the same invite", () => {
  const script = scriptOf([], { expect: [{ finally: { bolt: "b2", is: "member" }, despite_faults: true }] });
  const { violations, repeatedOrders } = around(script, {
    at: "500ms",
    fault: "disk-read-only",
    bolt: "b2",
    until: "9s",
  });
  expect([violations, repeatedOrders]).toEqual([[], 1]);
});

test("a join whose write was uncertain is tried until the server writes again", () => {
  const script = scriptOf([], { expect: [{ finally: { bolt: "b2", is: "member" }, despite_faults: true }] });
  for (const until of ["9s", "13s", "17s", "21s"])
    expect(around(script, { at: "500ms", fault: "disk-fsync", bolt: "b2", until }).violations).toEqual([]);
});

test("an order that is lost with its bolt is given again at another", () => {
  const script = scriptOf([
    { at: "20s", do: "pin", on: "b2", hostname: "a.example.org", to: "b1" },
    { at: "25s", fault: "power-cut", bolt: "b2" },
  ]);
  expect(around(script, { at: "19s", fault: "isolate", bolts: "b2", until: "26s" }).orders).toEqual([
    "20 pin b2",
    "31 pin b1",
  ]);
});

test("a confirmed order is not given again, also if it is lost", () => {
  const script = scriptOf([
    { at: "20s", do: "invite", on: "b2", as: "ticket" },
    { at: "25s", fault: "power-cut", bolt: "b2" },
  ]);
  expect(around(script, { at: "19s", fault: "isolate", bolts: "b2", until: "26s" }).orders).toEqual(["20 invite b2"]);
});

test("even seeds move a lasting fault to just after an order, but not before the set-up", () => {
  const script = scriptOf([
    { at: "20s", do: "pin", on: "b2", hostname: "a.example.org", to: "b1" },
    { at: "40s", do: "publish", on: "b2", says: "new" },
    { at: "60s", fault: "power-cut", bolt: "b2" },
  ]);
  const surroundings = new Surroundings(script, () => []);
  const moments = seeds.map(
    (seed) => surroundings.withFaults(seed).scenario.steps.find((one) => "fault" in one)?.at ?? 0,
  );
  expect(new Set(moments.map((us) => 10 * Math.floor(us / 10e6)))).toEqual(new Set([20, 40, 60]));
  expect(moments.filter((us) => us > 20e6 && us < 20.002e6).length).toBeGreaterThan(0);
});

test("a question is not repeated, nor an order that the scenario itself has refused or expects to be", () => {
  const script = scriptOf(
    [
      { at: "20s", do: "list-pins", on: "b1" },
      { at: "21s", do: "rollback", on: "b1", version: 7 },
      { at: "22s", id: "pin", do: "pin", on: "b1", hostname: "a.example.org", to: "b1" },
    ],
    { expect: [{ finally: { answer: "pin", is: ["pinned", "no process"] } }] },
  );
  expect(around(script, { at: "19s", fault: "crash", bolt: "b1", until: "30s" }).repeatedOrders).toBe(0);
});

test("only the expectations that hold despite faults judge the run", () => {
  const never = { bolt: "b2", up: false };
  const oraclesWith = (isMarked: boolean): string[] =>
    around(scriptOf([], { expect: [{ never, despite_faults: isMarked }] }), {
      at: "9s",
      fault: "crash",
      bolt: "b2",
      until: "12s",
    }).violations.map(({ oracle }) => oracle);
  expect([oraclesWith(false), oraclesWith(true)]).toEqual([[], ["expect"]]);
});

test("the nightly job begins with the shipped scenario that its seed names, and passes over large worlds", () => {
  const names = readdirSync(shippedFolder(), { recursive: true, encoding: "utf8" });
  const paths = names.filter((name) => name.endsWith(".yaml")).sort();
  const large = paths.indexOf("gossip/hundred-bolts.yaml");
  const turns = shippedInTurn(large - 1, "failures");
  expect([turns.next().value, turns.next().value]).toMatchObject(
    [large - 1, large + 1].map((at) => ({ seed: large - 1, around: { file: join(shippedFolder(), paths[at] ?? "") } })),
  );
});
