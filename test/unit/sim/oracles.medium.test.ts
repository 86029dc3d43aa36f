/** Oracles report planted violations. */
import { expect, test } from "vitest";
import { loadFindings } from "../../../sim/invariants/bounds.ts";
import { Counts } from "../../../sim/invariants/counts.ts";
import { stateFindings } from "../../../sim/invariants/final-state.ts";
import { handOvers } from "../../../sim/invariants/hand-overs.ts";
import { IdleBolts } from "../../../sim/invariants/idle-bolts.ts";
import { memoryOf } from "../../../sim/invariants/leaks.ts";
import { ownersOf, probesOf, scanFindings } from "../../../sim/invariants/owners.ts";
import { Placements, servingFindings, unservedFindings } from "../../../sim/invariants/placements.ts";
import { Recoveries } from "../../../sim/invariants/recoveries.ts";
import type { SimEnvoy } from "../../../sim/world/envoy.ts";
import type { SimProcess } from "../../../sim/world/process.ts";
import type { Bolt } from "../../../src/core/bolt/bolt.ts";
import type { Placement } from "../../../src/core/fleet-model/placement.ts";
import { required } from "../../../src/core/kernel/assert.ts";
import type { Roster } from "../../../src/core/roster/roster.ts";
import { playLines } from "../../support/play-lines.ts";
import { stageOf } from "../../support/stage.ts";

const three = [
  "name: three",
  'bolts: {count: 3, patterns: ["*.{name}.example.com", "db-{name}?[ab]"], tier1: 5s, checkin: 5s}',
  "steps:",
  "  - {at: 0s, do: found, on: b1}",
  "  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}",
  '  - {at: 30s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com"}',
  "settle: 60s",
];

function boltOf(name: string): { readonly bolt: Bolt; readonly process: SimProcess; readonly envoy: SimEnvoy } {
  const { run } = playLines(three);
  const process = run.bolt(name);
  const envoy = required(run.envoys.get("web1.b1.example.com"), "the agent did not enroll");
  return { bolt: required(process.bolt(), "the bolt is down"), process, envoy };
}

test("SM-9 I7 every claim is probed, and an owner that a scan does not find is reported", () => {
  const { roster } = boltOf("b2").bolt;
  const probes = probesOf(roster, 600);
  expect(probes.length).toBeGreaterThan(200);
  const claims = probes.map((name) => roster.routing().route(name)?.pattern?.text);
  expect(new Set(claims).size).toBe(7);
  expect(scanFindings(roster, probes)).toEqual([]);
  const { index } = roster;
  const routing = (): unknown => ({ route: () => undefined });
  const wrong = { routing, view: () => roster.view(), profile: () => undefined, get: roster.get.bind(roster), index };
  expect(scanFindings(wrong as unknown as Roster, probes)[0]).toEqual(["I7", expect.stringContaining("a scan says")]);
  expect(ownersOf(wrong as unknown as Roster, probes)).not.toEqual(ownersOf(roster, probes));
});

test("SM-9 I9 what is over its bound is reported, wherever in the state it lies", () => {
  const { bolt } = boltOf("b1");
  expect([...loadFindings(bolt), ...stateFindings(bolt.image())]).toEqual([]);
  const load = { tickets: 65_537, calls: 131_073, open: 4_097 };
  const busy = { load: () => load, roster: { waitingCount: () => 16_385 } } as unknown as Bolt;
  expect(loadFindings(busy)).toHaveLength(4);
  const image = bolt.image();
  const attempts = new Map(Array.from({ length: 65_537 }, (_, at) => [String(at), 0]));
  const rooms = { ...image.rooms, admissions: { ...image.rooms.membership, attempts } };
  expect(stateFindings({ ...image, rooms })).toEqual([["I9", "admissions.attempts has 65537 entries"]]);
});

test("SM-9 I1 who serves by another placement than the agent holds is reported, and whom nobody serves", () => {
  const { process, envoy } = boltOf("b1");
  const other = boltOf("b2").process;
  expect(servingFindings(envoy, process)).toEqual([]);
  expect(servingFindings(envoy, other).map(([oracle]) => oracle)).toEqual(["I1", "I1"]);
  const now = required(envoy.servedMs, "the agent was never served") * 1_000 + 10_000_000;
  expect(unservedFindings([envoy], [process], now, 60_000_000)).toEqual([]);
  expect(unservedFindings([envoy], [other], now, 60_000_000)).toEqual([
    ["I1", "web1.b1.example.com is served by nobody"],
  ]);
  const late = ["I1", "web1.b1.example.com belongs to b1 and has not been served for three intervals"];
  expect(unservedFindings([envoy], [process], now + 10_000_000, 60_000_000)).toEqual([late]);
  expect(unservedFindings([envoy], [process], now + 10_000_000, 15_000_000)).toEqual([]);
});

test("SM-9 I1 a machine that one bolt has admitted is reported once it has had time to ask all", () => {
  const { run } = playLines([
    "name: admitted",
    "bolts: {count: 7, tier1: 5s, checkin: 10s}",
    "steps:",
    "  - {at: 0s, do: found, on: b1}",
    "  - {at: 1s, do: admit, bolts: [b2, b3, b4, b5, b6, b7], by: b1}",
    "  - {at: 30s, fault: isolate, bolts: b7, until: 35s}",
    "  - {at: 31s, do: enroll, on: b7, hostname: web1.b7.example.com}",
    "  - {at: 34s, fault: power-cut, bolt: b7}",
    "  - {at: 35s, do: remove, on: b1, bolt: b7}",
    "  - {at: 65s, do: admit-envoy, on: b1, envoy: web1.b7.example.com}",
    "settle: 1s",
  ]);
  const { envoys, processes, loop } = run.world;
  const healthy = processes.filter((one) => one.isUp());
  const findingsAfter = (quietUs: number): unknown => unservedFindings(envoys, healthy, loop.nowUs, quietUs);
  expect(findingsAfter(70_000_000)).toEqual([]);
  expect(findingsAfter(80_000_000)).toEqual([["I1", expect.stringContaining("still waits to be admitted")]]);
});

test("SM-9 I1 a machine that knows no member is excused, if the members came after its list", () => {
  const { violations, run } = playLines([
    "name: stranded",
    "bolts: {count: 2, tier1: 5s, checkin: 5s}",
    "steps:",
    "  - {at: 0s, do: found, on: b1}",
    "  - {at: 1s, do: enroll, on: b1, hostname: web1.b1.example.com}",
    '  - {at: 10s, fault: agent-crash, envoys: "*", until: 30s}',
    "  - {at: 11s, do: admit, bolts: b2, by: b1}",
    "  - {at: 20s, fault: power-cut, bolt: b1}",
    "  - {at: 21s, do: remove, on: b2, bolt: b1, recovery: true}",
    "settle: 60s",
  ]);
  expect(violations).toEqual([]);
  expect([...run.checker.excused]).toEqual(expect.arrayContaining(["agent-knows-no-member"]));
});

test("SM-9 I1 beside a clone, the machines of the other bolts are judged", () => {
  const oraclesWith = (cloned: string): string[] =>
    playLines([
      ...three.slice(0, -1),
      `  - {at: 40s, fault: clone, bolt: ${cloned}, as: twin}`,
      "  - {at: 40s, fault: move, bolts: [b1, b2, b3, twin]}",
      "settle: 60s",
    ]).violations.map(({ oracle }) => oracle);
  expect(oraclesWith("b2")).toContain("I1");
  expect(oraclesWith("b1")).not.toContain("I1");
});

test("SM-9 I5 a placement that falls on an agent's disk is reported, unless an older disk was put in", () => {
  const stage = stageOf(playLines(three).run);
  const envoy = required(stage.world.envoys[0], "no agent enrolled");
  const placements = new Placements(stage, stage.facts);
  const foundAt = (generation: number): string[] => {
    envoy.saved = placedAt(envoy, { generation });
    placements.onPlaceSaved(envoy);
    return stage.found();
  };
  expect(foundAt(1)).toEqual([]);
  expect(foundAt(0)).toEqual(["I5: web1.b1.example.com has stored an earlier placement than it had"]);
  placements.onAgentRestored(envoy);
  expect(foundAt(-1)).toEqual([]);
});

test("SM-9 I2 a hand-over that was acknowledged and never reached its agent is reported", () => {
  const { run } = playLines(three);
  const stage = stageOf(run);
  const b1 = run.bolt("b1");
  const envoy = required(run.world.envoys[0], "no agent enrolled");
  const foundAfter = (over: Partial<Placement>): string[] => {
    stage.facts.acknowledgeMove(b1, { envoy: envoy.id, placement: placedAt(envoy, over).receipt.message.placement });
    const sides = [{ servers: [b1], apart: [], machines: [envoy] }];
    handOvers(stage, stage.facts).atEnd?.({ sides, pending: [], quietUs: 0, hasClones: false });
    return stage.found();
  };
  expect(foundAfter({})).toEqual([]);
  expect(foundAfter({ generation: 2 })).toEqual([
    "I2 b1: handed web1.b1.example.com over, and its agent never heard of it",
  ]);
});

test("SM-9 I2 a row that only the disk of a switched off machine has is missed by nobody", () => {
  const off = [
    "name: off",
    "bolts: {count: 3, tier1: 5s}",
    "settle: 60s",
    "steps:",
    "  - {at: 0s, do: found, on: b1}",
    "  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}",
    "  - {at: 30s, fault: isolate, bolts: b3, until: 60s}",
    "  - {at: 40s, do: invite, on: b3, as: late, id: late}",
    "  - {at: 50s, fault: power-cut, bolt: b3}",
  ];
  const { run, violations } = playLines(off);
  expect(run.answers.get("late")).toBe("invited");
  expect(violations).toEqual([]);
});

test("SM-9 I8 a bolt that counts who is elsewhere, or does not count who is there, is reported by name", () => {
  const { run } = playLines(three);
  const b1 = run.bolt("b1");
  const b2 = run.bolt("b2");
  const core = run.bolts(["b1", "b2", "b3"]);
  const { envoys } = run.world;
  const first = required(envoys[0], "no agent enrolled");
  const stage = stageOf(run);
  const counts = new Counts(stage, stage.facts);
  const onMove = (): string[] => {
    counts.onServing(first, b2);
    return stage.found();
  };
  const atEnd = (): string[] => {
    counts.atEnd({ sides: [{ servers: core, apart: [], machines: envoys }] });
    return stage.found();
  };
  expect([...atEnd(), ...onMove()]).toEqual([]);

  // The agent's disk says that it went on to b2; b1 has not noticed, and b2 neither.
  first.saved = placedAt(first, { generation: 2, owner: b2.id });
  expect(onMove()).toEqual(["I8 b1: still counts web1.b1.example.com, which b2 serves"]);
  expect(atEnd()).toEqual([
    "I8 b1: counts web1.b1.example.com, which is not there",
    "I8 b2: does not count web1.b1.example.com, which is there",
  ]);
  stage.facts.noteRestore(b1);
  expect(onMove()).toEqual([]);
});

test("SM-9 I8 an envoy that was put back may be with two bolts while the one before has the higher triple", () => {
  const { run } = playLines(three);
  const { processes, envoys } = run.world;
  const envoy = required(envoys[0], "no agent enrolled");
  const atFirst = required(envoy.saved, "the agent has no placement");
  const adopted = (generation: number): SimEnvoy["saved"] => placedAt(envoy, { generation, owner: run.bolt("b2").id });
  const played = (generation: number): boolean[] => {
    const stage = stageOf(run);
    const counts = new Counts(stage, stage.facts);
    envoy.saved = atFirst;
    if (generation !== 1) counts.onAgentRestored(envoy);
    return [adopted(generation), atFirst, atFirst].map((saved) => {
      envoy.saved = saved;
      return counts.hadTwoOwners(envoy, processes);
    });
  };
  expect(played(0)).toEqual([false, true, false]);
  expect(played(2)).toEqual([false, false, false]);
  expect(played(1)).toEqual([false, false, false]);
});

function placedAt(envoy: SimEnvoy, over: Partial<Placement>): NonNullable<SimEnvoy["saved"]> {
  const saved = required(envoy.saved, "the agent has no placement");
  const { receipt } = saved;
  const placement = { ...receipt.message.placement, ...over };
  return { ...saved, receipt: { ...receipt, message: { ...receipt.message, placement } } };
}

test("SM-9 I11 what comes late from its author is not called young because a relay told of it meanwhile", () => {
  const story = [
    "name: lossy",
    "bolts: {count: 4, tier1: 5s}",
    "steps:",
    "  - {at: 0s, do: found, on: b1}",
    "  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}",
    "  - {at: 60s, fault: loss, share: 80%, until: 120s}",
    "  - {at: 90s, fault: restart, bolt: b3}",
  ];
  for (let seed = 1; seed <= 6; seed++) expect(playLines(story, { seed }).violations, `seed ${seed}`).toEqual([]);
});

test("PL-19 no bolt counts an envoy whose disk was put back to before its removal at a bolt that has left", () => {
  const { violations, run } = playLines([
    "name: removed, and put back to before that",
    "bolts: {count: 3, tier1: 5s, checkin: 10s}\nsettle: 2m\nsteps:",
    "- {at: 0s, do: found, on: b1}\n- {at: 2s, do: admit, bolts: b2, by: b1}",
    "- {at: 10s, do: enroll, on: b1, hostname: web.b2.example.com}",
    '- {at: 30s, fault: agent-keep-image, envoys: "*", as: served}',
    "- {at: 35s, do: take-out, on: b2, envoy: web.b2.example.com}",
    '- {at: 50s, fault: agent-keep-image, envoys: "*", as: removed}',
    "- {at: 55s, do: leave, bolt: b2, successor: b3}",
    '- {at: 70s, fault: agent-old-image, envoys: "*", copy: served}',
    '- {at: 120s, fault: agent-old-image, envoys: "*", copy: removed}',
  ]);
  expect({ violations, envoys: run.bolt("b1").bolt()?.counters().envoys }).toEqual({ violations: [], envoys: 0 });
});

test("SM-9 I21 a restored bolt that lacks a machine which its peers know is reported, unless there was a fault", () => {
  const findingsWith = (isDisturbed: boolean): unknown => {
    const { run } = playLines([
      ...three.slice(0, 5),
      "  - {at: 20s, fault: keep-image, bolt: b1, as: old}",
      ...three.slice(5),
    ]);
    const { world } = run;
    const b1 = run.bolt("b1");
    const stage = stageOf(run);
    const recoveries = new Recoveries(stage);
    recoveries.onInput(b1, { type: "start" } as never);
    b1.crash(false);
    b1.disk.rewind(required(run.images.get("old"), "no backup was taken"));
    b1.start();
    recoveries.onInput(b1, { type: "start" } as never);
    world.run(world.loop.nowUs + 1);
    if (isDisturbed) run.bolt("b2").restart();
    recoveries.onServing(required(world.envoys[0], "no agent enrolled"), b1);
    return stage.found();
  };
  expect(findingsWith(false)).toEqual([expect.stringMatching(/^I21 b1: .*back from its peers/u)]);
  expect(findingsWith(true)).toEqual([]);
});

test("SM-9 I24 what a bolt remembers of a machine is reported", () => {
  const { process, envoy } = boltOf("b1");
  expect(memoryOf(process, [{ id: "a stranger" } as SimEnvoy])).toBeNull();
  expect(memoryOf(process, [envoy])).toMatch(/^rooms\.envoys\./u);
});

test("SM-9 I24 a needless request is reported in an idle fleet, unless an operator has asked for something", () => {
  const stage = stageOf(playLines([...three.slice(0, -1), "settle: 3m"]).run);
  const [b1, b2] = stage.world.processes as [SimProcess, SimProcess];
  const idle = new IdleBolts(stage);
  const after = (input: object, bolt: unknown, type: string): string[] => {
    idle.onInput(b1, input as never, [{ type: "call", to: { bolt }, request: { type } } as never]);
    idle.check();
    return stage.found();
  };
  idle.check();
  expect(after({ type: "due" }, b2.id, "reconcile")).toEqual([]);
  expect(after({ type: "due" }, undefined, "reconcile")).toEqual(["I24 b1: sends a message to nobody"]);
  const thrice = [1, 2, 3].map(() => after({ type: "due" }, b2.id, "fleet"));
  expect(thrice).toEqual([[], [], ["I24 b1: asks for fleet again and again while the fleet is idle"]]);
  expect(after({ type: "request", request: { admin: {} } }, b2.id, "fleet")).toEqual([]);
});
