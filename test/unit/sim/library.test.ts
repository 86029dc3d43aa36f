/** The simulator as a library. test/released/library.ts tries the installed package and its page of the manual. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { Scenario } from "../../../sim/library/gen/schemas.ts";
import { fuzz, loadScenario, plantBug, play, scenarios, scenarioText, start } from "../../../sim/library/main.ts";
import { edited } from "../../../sim/library/planted-bug.ts";
import type { Simulation, World } from "../../../sim/library/surface.ts";
import { playLines } from "../../support/play-lines.ts";
import { tempFolder } from "../../support/temp-folder.ts";

const web = "web1.b1.example.com";
const saying = "file /etc/scenario";
const fleet: Scenario = {
  name: "fleet",
  bolts: { count: 2, tier1: "5s", checkin: "10s" },
  steps: [
    { at: "0s", do: "found", on: "b1" },
    { at: "1s", do: "admit", bolts: "b2", by: "b1" },
    { at: "5s", do: "enroll", on: ["b1", "b2"], hostname: "web{n}.{name}.example.com" },
    { at: "10s", do: "publish", on: "b1", says: 'say "one"' },
  ],
  settle: "40s",
};

function sightOf(world: World): unknown {
  return [world.nowMs, world.bolts(), world.doctor("b1"), world.machines(), world.orders()];
}

test("a run that is stepped through and looked at is the run of vigosim", () => {
  const sim = start(fleet);
  expect(sim.machine(web)).toMatchObject({ key: null, isUp: false, resources: [] });
  sim.oracle("looks", (world) => void sightOf(world), "7s");
  for (let count = 0; count < 50; count++) sim.step();
  expect(sim.runUntil((world) => world.resource(web, saying) !== null)).toBe(true);
  expect(sim.runUntil(() => false, "5s")).toBe(false);
  expect(sim.resource(web, saying)).toEqual({ isEdited: false, content: 'say "one"' });
  expect(sim.machines("*.b1.example.com")).toMatchObject([
    {
      placement: { bolt: "b1", fence: 0, generation: 1 },
      servedBy: ["b1"],
      listedBy: [{ bolt: "b1", status: "converged" }],
      lastRun: { version: 1, status: "converged", failed: [] },
    },
  ]);
  expect(sim.orders().map(({ answer }) => answer)).toEqual(["founded", null, "voucher", "published"]);
  const states = [{ members: ["b1", "b2"] }, { members: "b1" }, { on: "b1", busiest_second: 0 }];
  expect(states.map((state) => sim.holds(state))).toEqual([true, false, false]);
  expect(sim.finish()).toMatchObject({ ok: true, fingerprint: playLines([scenarioText(fleet)]).fingerprint });
});

test("what is injected, new or repeated, plays as it does in the scenario of the result", () => {
  const sim = start(fleet, { seed: 3 });
  sim.runUntil("20s");
  sim.inject({ fault: "crash", bolt: "b2" }, "3s");
  expect(sim.order({ do: "publish", on: "b2", says: "none" })).toBe("no process");
  for (const says of ["two", "three"]) {
    expect(sim.order({ do: "publish", on: "b1", says })).toBe("published");
    sim.runFor("4s");
    expect(sim.order({ do: "edit", envoys: web })).toBeNull();
    expect(sim.resource(web, saying)).toEqual({ isEdited: true, content: null });
  }
  sim.runUntil("100s");
  const seen = sightOf(sim);
  const result = sim.finish();
  expect(result).toMatchObject({ ok: true, simulatedMs: 100_000, scenario: { seed: 3 } });
  const again = start(result.scenario);
  again.runUntil("100s");
  expect(sightOf(again)).toEqual(seen);
  expect(playLines([scenarioText(result.scenario)], { seed: 3 }).fingerprint).toBe(result.fingerprint);
});

test("a fault follows the event that makes its condition true, and only an oracle of every event sees a short state", () => {
  const setup = (sim: Simulation): void => {
    const isUnserved = (world: World): string | null =>
      world.machine(web).placement !== null && world.machine(web).servedBy.length === 0 ? `${web} waits` : null;
    sim.oracle("by event", isUnserved, "event");
    sim.oracle("by clock", isUnserved);
    sim.oracle("at the end", (world) => expect(world.machines()).toHaveLength(3), "end");
    sim.when(
      (world) => world.bolt("b2").status?.policy?.version === 1,
      () => sim.inject({ fault: "pause", bolt: "b2" }, "20s"),
    );
  };
  const { ok, violations, scenario, summary, simulatedMs } = play(fleet, { setup });
  expect([ok, ...violations.map(({ oracle }) => oracle)]).toEqual([false, "by event", "at the end"]);
  expect(summary).toContain(`by event at 5.0 s: ${web} waits`);
  expect(scenario.steps.slice(4)).toMatchObject([
    { fault: "pause", at: expect.stringMatching(/^10s\d+ms/u) as string },
  ]);
  expect(Math.floor(simulatedMs / 1_000)).toBe(70);
  expect(violations[1]?.atMs).toEqual(simulatedMs);
});

test("a file keeps its folder of stacks, which must not change during a run", () => {
  const folder = tempFolder();
  mkdirSync(join(folder, "v1/configcrates"), { recursive: true });
  const write = (text: string): void =>
    writeFileSync(join(folder, "v1/configcrates/motd.vgo"), `resources: [{file: /etc/motd, content: "${text}"}]`);
  write("on {{ envoy.hostname }}");
  writeFileSync(join(folder, "v1/envoys.vgo"), '- {match: "*", crates: [motd]}');
  writeFileSync(join(folder, "own.yaml"), `${scenarioText(fleet).replace(/says: .*/u, "stacks: v1}")}expect:\n`);
  const sim = start(loadScenario(join(folder, "own.yaml")));
  sim.runFor("30s");
  expect(sim.resource(web, "file /etc/motd")?.content).toBe(`on ${web}`);
  expect(sim.holds({ envoy: web, version: "v1" })).toBe(true);
  write("other");
  expect(() => sim.inject({ fault: "restart", bolt: "b1" })).toThrow(/^CALL_INVALID: The folder .* has changed/u);
});

test("the arbitrary shrinks to a valid scenario with little more than the property needs", async () => {
  const faultsOf = ({ steps }: Scenario): string[] => steps.flatMap((one) => ("fault" in one ? one.fault : []));
  const property = fc.property(scenarios(fc, { about: "fleet" }), (one) => !faultsOf(one).includes("isolate"));
  let counterexample = null as [Scenario] | null;
  const keeps: fc.Plugin<[Scenario]> = () => ({ onAllRunsComplete: (run) => void ({ counterexample } = run) });
  await expect(fc.assert(property, { seed: 1, plugins: [keeps] })).rejects.toThrow("Property failed");
  expect(counterexample?.map(faultsOf)).toEqual([["isolate"]]);
  expect(counterexample?.map(scenarioText).join()).toContain("do: repair");
});

test("a planted bug keeps the numbers that the bundler gave to names", () => {
  const edit = { replace: "f(held, held.held)", with: "{ held: held.held, ...held, f } + $&" };
  expect(edited("a(); f2(held7,\n  held7.held);", edit, "")).toBe("a(); { held: held7.held, ...held7, f2 } + $&;");
  expect(() => edited("f(held, held.held)\nf1(held, held.held)", edit, "")).toThrow(
    /^MUTANT_INVALID: .* occurs 2 .* lines 1, 2 of/u,
  );
});

/** What plain JavaScript may pass. */
const wrong = (value: unknown): never => value as never;
const asking = (oracle: (sim: Simulation) => unknown) => () =>
  play(fleet, { setup: (sim) => sim.oracle("mine", () => wrong(oracle(sim))) });

test.each<[() => unknown, RegExp]>([
  [() => play(wrong("fleet.yaml")), /^CALL_INVALID: The scenario is no object.*loadScenario/u],
  [() => play(fleet, wrong({ sede: 1 })), /^CALL_INVALID: options.sede: .* Did you mean seed\?/u],
  [() => play({ ...fleet, steps: [wrong({ at: 5, do: "found" })] }), /^SCENARIO_INVALID: steps\[0\].at: /u],
  [() => play({ ...fleet, heap: "900GiB" }), /^SCENARIO_LARGE: .*max-old-space-size/u],
  [
    () => play(fleet, { setup: wrong(() => Promise.resolve()) }),
    /^CALL_INVALID: The function setup returned a promise/u,
  ],
  [() => loadScenario("none.yaml"), /^SCENARIO_MISSING: none.yaml/u],
  [() => loadScenario(wrong(new URL(import.meta.url))), /^CALL_INVALID: .* fileURLToPath/u],
  [() => loadScenario("scenarios"), /^CALL_INVALID: scenarios is a folder/u],
  [() => start(fleet).runFor(wrong(5)), /^CALL_INVALID: duration: /u],
  [() => start(fleet).bolt("b3"), /^BOLT_UNKNOWN: /u],
  [() => start(fleet).machine("web1.b1.exmaple.com"), /^ENVOY_UNKNOWN: .*"web1.b1.example.com"/u],
  [() => start(fleet).inject({ fault: "crash", bolt: "b7" }), /^SCENARIO_INVALID: bolt: There is no bolt/u],
  [() => start(fleet).inject(wrong({ at: "1s", fault: "heal" })), /^CALL_INVALID: event.at: .* happens now/u],
  [() => start(fleet).holds({ bolt: "b7", is: "member" }), /^SCENARIO_INVALID: bolt: There is no bolt/u],
  [() => start(fleet).holds({ agents_waiting: 0 }), /^CALL_INVALID: This run does not measure load/u],
  [() => start(fleet).oracle("I1", () => null), /^CALL_INVALID: Another oracle has this name/u],
  [() => start(fleet).oracle("R1", () => null), /^CALL_INVALID: Another oracle has this name/u],
  [() => play(fleet, { setup: (sim) => void (sim.finish(), sim.step()) }), /^CALL_INVALID: step was called after/u],
  [asking(() => false), /^CALL_INVALID: The oracle "mine" returned a value of the type boolean/u],
  [asking((sim) => sim.runFor("1s")), /^CALL_INVALID: runFor was called by an oracle/u],
  [asking(() => JSON.parse("{")), /JSON/u],
  [() => fuzz({ seeds: [5, 1] }), /^CALL_INVALID: options.seeds: The first seed/u],
  [() => fuzz({ seeds: [4, 9], setup: (sim) => void sim.bolt("x") }), /^BOLT_UNKNOWN: .*In seed 4 of the topic all/su],
  [() => scenarios(wrong({ about: "all" })), /^CALL_INVALID: The first argument is not fast-check/u],
])("a wrong call is refused: %#", (call, message) => {
  expect(call).toThrow(message);
});

test.each<[string, (sim: Simulation) => unknown]>([
  ["Did you mean database?", (sim) => sim.holds({ on: "b1", check: "databse", is: "ok" })],
  ["begins with its kind", (sim) => sim.resource(web, "/etc/scenario")],
  ["true even when empty", (sim) => sim.runUntil((world) => wrong(world.machines("db*")))],
  ["world.holds(state)", (sim) => sim.runUntil({ that: "every envoy served" } as never)],
  ['"event", "end"', (sim) => sim.oracle("mine", () => null, "events")],
])("a mistake is answered with: %s", (text, call) => {
  expect(() => call(start(fleet))).toThrow(text);
});

test("a condition that never comes about is a warning, unless it waits for a repetition", () => {
  const setup = (sim: Simulation): void => {
    const atFive = (): void => sim.when((world) => world.nowMs === 5_000, atFive);
    atFive();
    sim.when(
      (world) => !world.bolt("b2").isUp,
      () => sim.inject({ fault: "crash", bolt: "b1" }),
    );
  };
  const { ok, warnings, summary } = play(fleet, { setup });
  expect({ ok, warnings }).toEqual({
    ok: true,
    warnings: [expect.stringMatching(/never came about: .*bolt\("b2"\)/u)],
  });
  expect(summary).toContain(`Warning: ${warnings[0]}`);
});

test("an edit that changes nothing plants no bug", async () => {
  await expect(plantBug({ replace: "a < b", with: "a < b" })).rejects.toThrow(/CALL_INVALID: .*changes nothing/u);
});

test("stacks_in is seen from the file, also if only injected steps publish folders", () => {
  const folder = tempFolder();
  writeFileSync(join(folder, "fleet.yaml"), scenarioText({ ...fleet, stacks_in: "policies" }));
  expect(loadScenario(join(folder, "fleet.yaml")).stacks_in).toBe(join(folder, "policies"));
});

test("ask gives whole answers, and changes nothing in the run", () => {
  const sim = start({ ...fleet, steps: [...fleet.steps, { at: "25s", fault: "crash", bolt: "b2", until: "30s" }] });
  sim.runUntil("20s");
  expect(sim.ask("b1", "spanner status")).toMatchObject({ name: "b1", bolts: [{}, {}] });
  expect(sim.ask("b1", "doctor")).toMatchObject({ healthy: true });
  expect(sim.ask("b2", "envoys list")).toMatchObject({ complete: true, envoys: [{ hostname: web }, {}] });
  expect(sim.ask("b2", "drain-status b1")).toMatchObject({ state: "active" });
  expect(sim.ask("b1", "rollout status")).toMatchObject({ rollout: null });
  expect(() => sim.ask("b1", "reboot")).toThrow("no such question");
  expect(() => sim.ask("b1", "drain-status b9")).toThrow("no such bolt");
  expect(sim.nowMs).toBe(20_000);
  sim.runUntil("26s");
  expect([sim.ask("b2", "doctor"), sim.ask("b2", "envoys list")]).toEqual([null, null]);
  const { fingerprint, scenario } = sim.finish();
  expect(fingerprint).toBe(play(scenario).fingerprint);
});

const afterReturn: Scenario = {
  ...fleet,
  steps: [
    ...fleet.steps,
    { at: "20s", fault: "crash", bolt: "b2", until: "30s" },
    { at: "21s", when: { on: "b2", serves: 1 }, do: "publish", on: "b2", says: "two" },
    { at: "21s", when: { envoy: web, applied: "two" }, do: "publish", on: "b1", says: "three" },
  ],
};

test("a step that has waited for a state makes the run longer, also for an oracle of one's own", () => {
  const sim = start(afterReturn);
  let lastMs = 0;
  sim.oracle("looks", ({ nowMs }) => void (lastMs = nowMs), "end");
  while (sim.step());
  expect(sim.holds({ envoy: web, applied: "three" })).toBe(true);
  const { simulatedMs } = sim.finish();
  expect(lastMs).toBeGreaterThan(71_000);
  expect(lastMs).toBe(simulatedMs);
});

test("an injected step waits for its state, also if it repeats another", () => {
  const waiting = { when: { bolt: "b2", up: false }, do: "publish", on: "b1", says: "late" } as const;
  const sim = start(fleet);
  sim.runUntil("20s");
  sim.inject(waiting);
  sim.inject(waiting);
  sim.runFor("5s");
  expect(sim.holds({ on: "b1", gives: "late" })).toBe(false);
});
