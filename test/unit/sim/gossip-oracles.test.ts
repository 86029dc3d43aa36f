/** The oracles of the spreading of rows and of recordings report what is wrong. */
import { expect, test } from "vitest";
import { Inquiries } from "../../../sim/invariants/inquiries.ts";
import { leaverFindings } from "../../../sim/invariants/leavers.ts";
import { replayFindings } from "../../../sim/invariants/replays.ts";
import { Resting } from "../../../sim/invariants/resting.ts";
import { Spreading } from "../../../sim/invariants/spreading.ts";
import { required } from "../../../src/core/kernel/assert.ts";
import { playLines } from "../../support/play-lines.ts";
import { stageOf } from "../../support/stage.ts";

const calmPair = [
  "name: two",
  "bolts: {count: 2, tier1: 5s}",
  "steps:",
  "  - {at: 0s, do: found, on: b1}",
  "  - {at: 1s, do: admit, bolts: b2, by: b1}",
  "  - {at: 5s, do: record, bolt: b2}",
  "  - {at: 5s, fault: restart, bolt: b2}",
  "  - {at: 9s, do: set-intervals, bolt: b2, tier1: 4s}",
  "settle: 90s",
];

test("SM-9 I19 a row that a linked bolt lacks after seconds is reported, unless there was a fault", () => {
  const { run } = playLines(calmPair);
  const { world } = run;
  const b1 = run.bolt("b1");
  const findingsAfter = (hasFault: boolean): unknown => {
    const stage = stageOf(run);
    const spreading = new Spreading(stage);
    if (hasFault) world.calm.disturb({ cause: "loss", scope: "server" });
    world.ask(b1, { type: "invite", ttlMs: 60_000, bound: null, dryRun: false }, () => undefined);
    const roster = required(b1.bolt(), "b1 is down").roster;
    const size = roster.size();
    while (roster.size() === size) world.loop.next(Infinity);
    const real = required(roster.ofAuthor(b1.id).at(-1), "b1 wrote no row");
    const neverSent = { ...real, message: { ...real.message, id: "0".repeat(64) } };
    const stored = { type: "stored", ticket: 0, signed: [{ type: "row", row: neverSent }] };
    spreading.onInput(b1, stored as never, []);
    world.run(world.loop.nowUs + 4_000_000);
    spreading.check();
    return stage.found();
  };
  expect(findingsAfter(false)).toEqual(["I19 b2: lacks a row of the kind mint seconds after b1 wrote it"]);
  expect(findingsAfter(true)).toEqual([]);
});

test.each(["row", "profile"])("SM-9 I19 GS-25 a bolt that multicasts a %s is reported", (type) => {
  const { run } = playLines(calmPair.slice(0, 5).concat("settle: 10s"));
  const stage = stageOf(run);
  new Spreading(stage).onInput(run.bolt("b1"), { type: "due" }, [{ type: "multicast", message: { type } } as never]);
  expect(stage.found()).toEqual([`I19 b1: multicasts a ${type}`]);
});

test("SM-9 I19 a bolt at rest that misses a heartbeat, or fetches rows, is reported", () => {
  const { run } = playLines(calmPair.slice(0, 5).concat("settle: 10s"));
  const { world } = run;
  const stage = stageOf(run);
  const resting = new Resting(stage);
  const fetches = (): void =>
    resting.onInput(run.bolt("b1"), { type: "due" }, [{ type: "call", request: { type: "fetch" } } as never], 0);
  resting.check();
  fetches();
  world.run(world.loop.nowUs + 90_000_000);
  resting.check();
  expect(stage.found()).toEqual([]);
  fetches();
  resting.onInput(run.bolt("b1"), { type: "due" }, [], 7_000_000);
  resting.check();
  expect(stage.found()).toEqual([
    "I19 b1: makes the request fetch, although nothing has changed",
    "I19 b1: has not begun its periodic heartbeat in time, although no fault is in force; it is due every 5 s, and 7.0 s have passed",
  ]);
});

test("SM-9 I19 a bolt that was not seen to ask about a silent peer is reported", () => {
  const { run, violations } = playLines([
    "name: three",
    "bolts: {count: 3, tier1: 5s}",
    "steps:",
    "  - {at: 0s, do: found, on: b1}",
    "  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}",
    "  - {at: 20s, fault: crash, bolt: b3}",
    "settle: 30s",
  ]);
  expect(violations).toEqual([]);
  const stage = stageOf(run);
  new Inquiries(stage).check();
  expect(stage.found()[0]).toBe("I19 b1: lets b3 go stale without asking another bolt");
});

test("SM-9 I20 a recording that lacks steps is reported", () => {
  const { run } = playLines(calmPair);
  const { lines, effects } = required(run.world.recordings.of("b2"), "b2 has not recorded");
  expect(replayFindings({ lines, effects }, run.world.signatures)).toEqual([]);
  expect(replayFindings({ lines: lines.toSpliced(2, 10), effects }, run.world.signatures)).toEqual([
    ["I20", expect.any(String)],
  ]);
});

test("SM-9 I20 another answer is reported with its request and both values", () => {
  const { run } = playLines(
    calmPair.toSpliced(-1, 1, "  - {at: 10s, do: find-bolt, on: b2, named: nobody}", "settle: 9s"),
  );
  const { lines, effects } = required(run.world.recordings.of("b2"), "b2 has not recorded");
  const changed = (line: string): string => line.replace('"nobody"', '"no-one"');
  const other = {
    lines: lines.map(changed),
    effects: new Map([...effects].map(([line, all]) => [changed(line), all])),
  };
  expect(replayFindings(other, run.world.signatures)).toEqual([
    ["I20", 'replays another answer to bolt-show; at answer.refusal.value it recorded "nobody" and replays "no-one"'],
  ]);
});

test("SM-9 I23 a bolt that has left is reported for as long as it dials a member that knows", () => {
  const { run } = playLines(calmPair);
  const { world } = run;
  const b1 = run.bolt("b1");
  const b2 = run.bolt("b2");
  world.ask(b2, { type: "leave", successor: null, dryRun: false }, () => undefined);
  while (b1.bolt()?.roster.view().members.length === 2) world.loop.next(Infinity);
  expect(leaverFindings(b2, [b1])).toEqual([["I23", "has left, and still dials b1, which knows that"]]);
  world.run(world.loop.nowUs + 2_000_000);
  expect(leaverFindings(b2, [b1])).toEqual([]);
});

test("GS-21 a leaver that reaches one of two members dials for five minutes, and no longer", () => {
  const dialledAfter = (settle: string): number | undefined => {
    const { run } = playLines([
      "name: one member is dead",
      "bolts: {count: 3, tier1: 5s}",
      `settle: ${settle}`,
      "steps:",
      "  - {at: 0s, do: found, on: b1}",
      "  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}",
      "  - {at: 30s, fault: crash, bolt: b2}",
      "  - {at: 60s, do: leave, bolt: b3}",
    ]);
    return run.bolt("b3").keyring()?.peers.length;
  };
  expect(dialledAfter("4m")).toBe(2);
  expect(dialledAfter("7m")).toBe(0);
});
