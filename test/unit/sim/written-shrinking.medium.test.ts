/** Shrinking written scenarios, and fuzzing around them, as users of the library do it. */
import { expect, test } from "vitest";
import type { Scenario } from "../../../sim/library/gen/schemas.ts";
import { fuzz, play, shrink } from "../../../sim/library/main.ts";
import type { Simulation } from "../../../sim/library/surface.ts";

type Steps = Scenario["steps"];
const web = "web1.b1.example.com";

function scenarioWith(steps: Steps, more: Partial<Scenario> = {}): Scenario {
  const noise = [12, 14, 70].map((seconds) => {
    return { at: `${seconds}s`, do: "pin", on: "b3", hostname: `noise${seconds}.example.org`, to: "b3" } as const;
  });
  return {
    name: "test",
    bolts: { count: 4, tier1: "2s", checkin: "5s" },
    settle: "30s",
    steps: [
      { at: "0s", do: "found", on: "b1" },
      { at: "1s", do: "admit", bolts: ["b2", "b3", "b4"], by: "b1" },
      { at: "5s", do: "enroll", on: "b1", envoys: 3, hostname: "web{n}.b1.example.com" },
      { at: "8s", fault: "restart", bolt: ["b3", "b4"] as never },
      ...noise,
      ...steps,
    ],
    ...more,
  };
}

function kindsIn({ steps }: Scenario): string[] {
  return steps.map((step) => ("do" in step ? step.do : step.fault));
}

test("an unmet expectation keeps the steps that should meet it, and the fault that keeps them from it", () => {
  const whole = scenarioWith(
    [
      { at: "19s", fault: "isolate", bolts: ["b2", "b4"], until: "60s" },
      { at: "20s", do: "publish", on: "b2", says: "new" },
    ],
    {
      expect: [{ finally: { that: "all rosters equal" } }, { at: "40s", expect: { envoy: web, applied: "new" } }],
      exercise: ["list"],
    },
  );
  const { scenario, result } = shrink(whole);
  expect(kindsIn(scenario)).toEqual(["found", "admit", "enroll", "isolate", "publish"]);
  expect(scenario).toMatchObject({ bolts: { count: 2 }, expect: [{ at: "40s" }] });
  expect([scenario.exercise, scenario.steps[2]]).toMatchObject([undefined, { envoys: 1 }]);
  expect(play(scenario).fingerprint).toBe(result.fingerprint);
  expect(result.violations).toMatchObject([{ oracle: "expect", atMs: 40_000 }]);
  expect(play({ ...scenario, steps: scenario.steps.filter((step) => "do" in step) }).ok).toBe(true);
});

test("the step that ends another fault is not taken out in the place of the fault that is the cause", () => {
  const whole = scenarioWith(
    [
      { at: "15s", fault: "crash", bolt: "b2" },
      { at: "16s", do: "start", bolts: "b2" },
      { at: "20s", fault: "power-cut", bolt: "b2", until: "50s" },
    ],
    { expect: [{ at: "40s", expect: { bolt: "b2", up: true } }] },
  );
  expect(kindsIn(shrink(whole).scenario)).toEqual(["power-cut"]);
});

test("an expectation that no fault is to blame for keeps the orders about its subject", () => {
  const whole = scenarioWith([{ at: "20s", do: "pin", on: "b1", hostname: "db.example.org", to: "b1" }], {
    expect: [{ at: "40s", expect: { on: "b2", owner_of: "db.example.org", is: "b2" } }],
  });
  const { scenario, result } = shrink(whole);
  expect(kindsIn(scenario)).toEqual(["found", "admit", "pin"]);
  expect(result.violations[0]?.text).toBe(play(whole).violations[0]?.text);
});

test("a server in the middle goes, and the others keep their names", () => {
  const setup = (sim: Simulation): void =>
    sim.oracle("b4 is never stale", (world) =>
      world.holds({ on: "b1", sees: "b4", marked: ["stale"] }) ? "stale" : null,
    );
  const groups = [
    ["b1", "b2"],
    ["b3", "b4"],
  ];
  const { scenario } = shrink(scenarioWith([{ at: "20s", fault: "partition", groups, until: "40s" }]), {
    setup,
    seed: 7,
  });
  expect(scenario).toMatchObject({ seed: 7, bolts: { count: 1, also: ["b4"] } });
  expect(scenario.steps.at(-1)).toMatchObject({ groups: [["b1"], ["b4"]] });
});

test("a scenario that passes keeps its steps", () => {
  const { scenario, result } = shrink(scenarioWith([]));
  expect([result.ok, kindsIn(scenario).join(" ")]).toEqual([true, "found admit enroll restart restart pin pin pin"]);
});

test("fuzzing names the limitations that seeds have relied on", () => {
  const around = {
    name: "all move",
    bolts: { count: 2, checkin: "30s" },
    steps: [
      { at: "0s", do: "found", on: "b1" },
      { at: "1s", do: "admit", bolts: "b2", by: "b1" },
      { at: "30s", do: "enroll", on: "b1", hostname: "web.b1.example.com" },
      { at: "5m", fault: "move", bolts: ["b1", "b2"] },
    ],
  };
  const { ok, summary, limitations } = fuzz({ around, seeds: [1, 2] } as never);
  expect([ok, limitations]).toEqual([true, expect.arrayContaining([expect.objectContaining({ seeds: [1, 2] })])]);
  expect(summary).toContain("2 seeds relied on the known limitation all-addresses-changed");
});

test("fuzzing around a scenario finds the fault that breaks a marked expectation, and keeps only that", () => {
  const around = scenarioWith([], { expect: [{ never: { bolt: "b1", up: false }, from: "1s", despite_faults: true }] });
  const { ok, failure } = fuzz({ around, seeds: [1, 40] });
  expect(ok).toBe(false);
  expect(failure?.scenario.steps).toMatchObject([{ bolt: "b1" }]);
  expect(failure && play(failure.scenario).fingerprint).toBe(failure?.result.fingerprint);
  expect(() => fuzz({ around, about: "fleet" })).toThrow(/^CALL_INVALID: The option about/u);
});

test("a shrunk random scenario has no idle server, no repair and no exercise that it does not need", () => {
  const setup = (sim: Simulation): void =>
    sim.oracle("no split", (world) => {
      const isSplit = world.bolts().some(({ status }) => status?.bolts.some(({ marks }) => marks.includes("stale")));
      return isSplit ? "a bolt is stale" : null;
    });
  const { failure } = fuzz({ about: "convergence", seeds: [1, 5], setup });
  const { bolts, steps, exercise } = failure?.scenario ?? scenarioWith([]);
  const servers = [...Array.from({ length: bolts.count }, (_, at) => `b${at + 1}`), ...(bolts.also ?? [])];
  const acts = JSON.stringify(steps, (field, value: unknown) => (field === "groups" ? null : value));
  expect([failure === null, servers.filter((name) => !acts.includes(`"${name}"`)), exercise]).toEqual([
    false,
    [],
    undefined,
  ]);
  expect(steps.filter((step) => "do" in step && step.do === "repair")).toEqual([]);
});
