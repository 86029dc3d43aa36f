/** The simulator's promises about itself, small enough to run in one process. */
import { expect, test } from "vitest";
import { toHex } from "../../../src/core/kernel/hex.ts";
import type { RowId } from "../../../src/core/kernel/id.ts";
import { Ages } from "../../../sim/invariants/ages.ts";
import { Checker } from "../../../sim/invariants/checker.ts";
import { memberFindings, setName, tokenFindings } from "../../../sim/invariants/roster-checks.ts";
import { loadScenario } from "../../../sim/scenario/load.ts";
import { SimClock } from "../../../sim/world/clock.ts";
import type { SimProcess } from "../../../sim/world/process.ts";
import { Roster } from "../../../src/core/roster/roster.ts";
import type { RosterView } from "../../../src/core/roster/view.ts";
import { noEnvoys, noFleet, type Beacon } from "../../../src/core/protocol/fleet.ts";
import { playLines } from "../../support/play-lines.ts";
import { RosterScript } from "../../support/roster-builder.ts";
import { keyOf } from "../../support/toy-signatures.ts";
import { unsigned } from "../../support/verified.ts";
import { endingOf } from "../../../sim/play/ending.ts";
import { stageOf } from "../../support/stage.ts";

const three = [
  "name: three",
  'bolts: {count: 3, patterns: "*.{name}.example.com", tier1: 5s}',
  "steps:",
  "  - {at: 0s, do: found, on: b1}",
  "  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}",
];

test("SM-2 one seed, one fingerprint; another seed, another one", () => {
  const first = playLines([...three, "settle: 60s"]);
  expect(playLines([...three, "settle: 60s"]).fingerprint).toBe(first.fingerprint);
  expect(playLines([...three, "settle: 60s"], { seed: 2 }).fingerprint).not.toBe(first.fingerprint);
});

test("SM-3 in bytes with real signatures the same members see the same roster", () => {
  const story = [...three, "expect:", "  - {finally: {members: [b1, b2, b3]}}", "settle: 30s"];
  const fast = playLines(story);
  const real = playLines(story, { inBytes: true, realCrypto: true });
  expect(fast.ok).toBe(true);
  expect(real.ok).toBe(true);
  expect(real.run.world.traffic.bytes("sent")).toBeGreaterThan(1_000);
});

// Forty worlds: on a busy machine they take more than the minute that a test has.
test("SM-7 wherever a minter dies, what was acknowledged is there afterwards", () => {
  const outcomes = new Set<string>();
  for (let number = 0; number < 40; number++) {
    const { violations, faults, run } = playLines([
      ...three.map((line) => line.replace("[b2, b3]", "b2")),
      "  - {at: 20s, do: invite, on: b1, as: late, ttl: 1h}",
      `  - {at: 26s, fault: crash-at-effect, bolt: b1, number: ${number}, until: 40s}`,
      "  - {at: 26s, do: join, bolt: b3, with: late, id: first}",
      "  - {at: 27s, do: claim, bolt: b1, patterns: ['*.one.example.com']}",
      "  - {at: 27s, do: invite, on: b1, as: later, ttl: 1h}",
      "settle: 90s",
    ]);
    expect({ violations, faults }, `death before effect ${number}`).toMatchObject({
      violations: [],
      faults: [{ struck: 1 }],
    });
    const isAdmitted = run.bolt("b1").bolt()?.roster.view().byId.has(run.bolt("b3").id) === true;
    outcomes.add(
      `${isAdmitted ? "stored" : "not stored"}, ${run.answers.get("first") === "joined" ? "told" : "not told"}`,
    );
  }
  expect([...outcomes].sort()).toEqual(["not stored, not told", "stored, not told", "stored, told"]);
});

test("SM-9 I3 I4 views that break a promise are reported", () => {
  const script = new RosterScript();
  script.found("east");
  script.join("east", "west");
  const roster = Roster.create();
  roster.merge(script.rows);
  const view = roster.view();
  const [token] = [...view.invites.values()];
  if (token === undefined) throw new Error("an invite was minted");
  const admit = { key: keyOf("thief"), row: token.mint, counts: true };
  const tokens = new Map([[token.mint, { ...token, admits: [...token.admits, admit] }]]);
  expect(tokenFindings({ ...view, invites: tokens } as RosterView).map(([oracle]) => oracle)).toEqual(["I3"]);
  expect(tokenFindings(view)).toEqual([]);
  expect(memberFindings(roster)).toEqual([]);
  script.leave("west");
  roster.merge(script.rows);
  const blind = { ...roster.view(), members: view.members, byId: view.byId, counts: () => true } as RosterView;
  const lying = Object.assign(Object.create(roster) as Roster, {
    view: () => blind,
    ofAuthor: roster.ofAuthor.bind(roster),
  });
  Object.defineProperty(lying, "index", { value: roster.index });
  expect(memberFindings(lying).map(([oracle]) => oracle)).toEqual(["I4"]);
});

test("SM-9 I6 sets have one name whatever their order, and another one when they differ", () => {
  const script = new RosterScript();
  script.found("east");
  for (const name of ["west", "north", "south"]) script.join("east", name);
  const forward = Roster.create();
  const backward = Roster.create();
  const less = Roster.create();
  for (const row of script.rows) forward.merge([row]);
  for (const row of [...script.rows].reverse()) backward.merge([row]);
  less.merge(script.rows.slice(0, -1));
  expect(setName(backward)).toBe(setName(forward));
  expect(setName(less)).not.toBe(setName(forward));
});

test("SM-9 I2 I10 a promise that is not kept and a secret that shows are reported", () => {
  const verdict = playLines([...three, "settle: 20s"]);
  const { run } = verdict;
  const [b1] = run.world.processes;
  if (b1 === undefined) throw new Error("the run has no bolts");
  const genesis = b1.bolt()?.roster.view().genesis ?? null;
  const checker = new Checker(run.scenario, run.world);
  checker.facts.acknowledge({
    what: "a row nobody has",
    by: b1,
    genesis,
    row: "f".repeat(64) as never,
    admits: null,
    holders: null,
  });
  checker.facts.addSecret("name of b1", toHex(new Uint8Array([7])));
  checker.onText(b1, "the secret is 07");
  const oracles = checker.finish(endingOf(run).sides, ["an invite on b1"]).map(({ oracle }) => oracle);
  expect(oracles).toContain("I2");
  expect(oracles).toContain("I10");
  expect(oracles).toContain("I24");
});

test("SM-9 I11 an age shown too young is reported, also where a relay made light of what it held", () => {
  const beacon: Beacon = {
    genesis: "0".repeat(64) as RowId,
    author: keyOf("author"),
    incarnation: 1,
    number: 5,
    intervalMs: 5_000,
    wallMs: 0,
    digest: "0".repeat(32),
    head: null,
    rank: 0,
    counters: noEnvoys,
    fleet: noFleet,
    stopping: false,
  };
  const signed = unsigned(beacon, beacon.author, new Uint8Array(0));
  const process = (name: string, index: number, ageMs: number): SimProcess => {
    const status = { bolts: [{ id: beacon.author, name: "author", ageMs }] };
    const keyring = { authors: new Map([[beacon.author, beacon]]) };
    const shown = { status: () => status, keyring: () => keyring, beaconAgeMs: () => ageMs };
    return {
      id: keyOf(name),
      name,
      index,
      bolt: () => ({}),
      epoch: () => 1,
      clock: new SimClock(),
      ...shown,
    } as unknown as SimProcess;
  };
  const found = (ageMs: number): string[] => {
    const author = process("author", 0, 0);
    const relay = process("relay", 1, 0);
    const asker = process("asker", 2, ageMs);
    const loop = { nowUs: 0 };
    const stage = stageOf({ world: { loop, processes: [asker] } } as never);
    const ages = new Ages(stage);
    const stepAt = (atUs: number, ...step: Parameters<Ages["onInput"]>): void => {
      loop.nowUs = atUs;
      ages.onInput(...step);
    };
    const answer = { type: "beacon", beacon: signed, fresh: null, heldMs: 0 } as const;
    stepAt(0, author, { type: "due" }, [{ type: "beacon", beacon, multicast: true, to: [] }]);
    const say = { type: "beacon", beacon: signed } as const;
    stepAt(10_000, relay, { type: "message", via: "multicast", from: null, heldMs: 0, message: say }, []);
    stepAt(30_000_000, relay, { type: "due" }, [{ type: "respond", call: 1, answer }]);
    stepAt(30_020_000, asker, { type: "reply", call: 1, outcome: { ok: true, reply: answer } }, []);
    ages.check({ isThorough: false, inTurn: undefined, active: [] });
    const periodic = stage.found();
    ages.atEnd();
    expect(stage.found()).toEqual(periodic);
    return periodic;
  };
  expect(found(0)).toEqual([expect.stringMatching(/^I11 asker/u)]);
  expect(found(29_990)).toEqual([]);
});

test("names that mean nothing are found, with the nearest one that does", () => {
  const text = [...three, "  - {at: 5s, do: join, bolt: b3, via: b22, with: nothing}", ""].join("\n");
  const loaded = loadScenario(text, "test.yaml");
  const problems = loaded.ok ? [] : loaded.problems;
  expect(problems.map(({ line, suggestion }) => [line, suggestion])).toEqual([
    [6, undefined],
    [6, "b2"],
  ]);
});

test("a value out of range and a misspelt key are told where they stand, with what was meant", () => {
  const text = [
    ...three,
    "  - {at: 5s, fault: loss, share: 2, until: 9s}",
    "  - {at: 5s, fault: delay, by: 5}",
    "  - {at: 5s, dos: found, on: b1}",
    "expect:",
    "  - {finaly: {members: [b1]}}",
    "  - {finally: {bolt: b1, joind: true}}",
    "setle: 5m",
    "",
  ].join("\n");
  const loaded = loadScenario(text, "test.yaml");
  const problems = loaded.ok ? [] : loaded.problems;
  expect(problems.map(({ line, column, path, suggestion }) => [line, column, path, suggestion])).toEqual([
    [6, 34, "steps[2].share", undefined],
    [7, 32, "steps[3].by", undefined],
    [8, 14, "steps[4].dos", "do"],
    [10, 6, "expect[0].finaly", "finally"],
    [11, 26, "expect[1].finally.joind", "joined"],
    [12, 1, "setle", "settle"],
  ]);
  expect(problems[0]?.message).toBe("A share is a number followed by %, such as 20%.");
});

test("what comes about later is not named before, in steps and in what is expected", () => {
  const fork = [
    ...three,
    "  - {at: 30s, fault: partition, groups: [[b1], [copy]], until: 40s}",
    "  - {at: 50s, do: join, bolt: b3, with: late}",
    "  - {at: 60s, do: invite, on: b1, as: late}",
    "  - {at: 60s, fault: clone, bolt: b3, as: copy}",
    "expect:",
    "  - {at: 59s, expect: {bolt: copy, is: member}}",
    "  - {at: 60s, expect: {bolt: copy, is: member}}",
    "  - {always: {token: late, admits: at most one}}",
  ];
  const loaded = loadScenario(`${fork.join("\n")}\n`, "test.yaml");
  const problems = loaded.ok ? [] : loaded.problems;
  expect(problems.map(({ line, value }) => [line, value])).toEqual([
    [6, '"copy"'],
    [7, '"late"'],
    [11, '"copy"'],
  ]);
});

test("a failed expectation tells each bolt's policy, and that its bolt is off", () => {
  const { violations } = playLines([
    "name: found\nbolts: {count: 2, tier1: 2s, each: {b2: {accept: [b2]}}}\nsettle: 20s\nsteps:",
    "- {at: 0s, do: found, on: b1}\n- {at: 1s, do: admit, bolts: b2, by: b1}",
    "- {at: 4s, do: publish, on: b1, says: old}\n- {at: 6s, do: publish, on: b1, says: new}",
    "- {at: 8s, do: rollback, on: b1, version: 1}\n- {at: 10s, fault: crash, bolt: b2, until: 11500ms}",
    "expect: [{finally: {that: one policy everywhere}}, {always: {on: b2, busiest_second: 9, since: 20s}}]",
  ]);
  expect([...new Set(violations.map(({ text }) => text))]).toEqual([
    "no longer holds: on b2, busiest second 9, since 20s; b2 is off",
    "does not hold at the end: that one policy everywhere; old at b1; none at b2",
  ]);
});
