/** The oracle I13 reports planted violations. */
import { expect, test } from "vitest";
import { Fleets } from "../../../sim/invariants/fleets.ts";
import { compareAnswers } from "../../../sim/play/answers.ts";
import type { Verdict } from "../../../sim/play/play.ts";
import type { SimProcess } from "../../../sim/world/process.ts";
import type { FleetHistory } from "../../../src/core/fleet-model/fleet-history.ts";
import { FleetTree } from "../../../src/core/fleet-model/fleet-tree.ts";
import { required } from "../../../src/core/kernel/assert.ts";
import type { BoltId } from "../../../src/core/kernel/id.ts";
import { playLines } from "../../support/play-lines.ts";
import { stageOf } from "../../support/stage.ts";

const two = [
  "name: two",
  "bolts: {count: 2, tier1: 5s, checkin: 5s}",
  "steps:",
  "  - {at: 0s, do: found, on: b1}",
  "  - {at: 1s, do: admit, bolts: [b2], by: b1}",
  '  - {at: 30s, do: enroll, on: b1, envoys: 5, hostname: "web{n}.b1.example.com"}',
  "settle: 60s",
];

/** The same process, holding what the test says of another's fleet. */
function holding(process: SimProcess, copy: (author: BoltId) => FleetHistory | null): SimProcess {
  const bolt = required(process.bolt(), "the bolt is down");
  const other = Object.create(bolt, {
    replicaOf: { value: copy },
    fleetRows: { value: null },
    roster: { value: bolt.roster },
  }) as typeof bolt;
  return Object.create(process, {
    bolt: { value: () => other },
    id: { value: process.id },
    status: { value: () => process.status() },
  }) as SimProcess;
}

function fleetOf({ run }: Verdict, name: string): FleetHistory {
  return required(run.bolt(name).bolt()?.fleetRows, "the bolt has no fleet");
}

test("SM-9 I13 another fleet under a version that its author told, or none where there is one, is reported", () => {
  const verdict = playLines(two);
  const b1 = verdict.run.bolt("b1");
  const b2 = verdict.run.bolt("b2");
  const own = fleetOf(verdict, "b1");
  const stage = stageOf(verdict.run);
  const fleets = new Fleets(stage);
  const { loop } = stage.world;
  const startUs = loop.nowUs;
  fleets.check({ active: [b1, b2] });
  expect(stage.found()).toEqual([]);
  const wrong = { version: own.version, tree: FleetTree.empty } as FleetHistory;
  const liar = holding(b2, (author) => (author === b1.id ? wrong : null));
  fleets.check({ active: [liar] });
  expect(stage.found()).toEqual([expect.stringMatching(/^I13 b2: .*differs from another with its version/u)]);
  const foundAfter = (holder: SimProcess, laterUs: number): string[] => {
    loop.nowUs = startUs + laterUs;
    fleets.atEnd({ sides: [{ servers: [b1, holder], apart: [], machines: [] }] });
    return stage.found();
  };
  expect(foundAfter(liar, 10_000_000)).toEqual([]);
  expect(foundAfter(b2, 100_000_000)).toEqual([]);
  expect(foundAfter(liar, 100_000_000)).toEqual([
    expect.stringMatching(/^I13 b2: does not hold the fleet of b1 as it is; its copy lacks web/u),
  ]);
  const empty = holding(b2, () => null);
  expect(foundAfter(empty, 100_000_000)).toHaveLength(1);
});

test("SM-9 I13 answers that differ at one vector are reported", () => {
  const verdict = playLines([
    ...two.slice(0, -1),
    "  - {at: 60s, do: compare-answers, on: b1, id: agreed}",
    "settle: 30s",
  ]);
  expect(verdict.violations).toEqual([]);
  expect(verdict.run.answers.get("agreed")).toBe("equal");
  const { run } = verdict;
  const [asked] = run.world.processes;
  const told = run.world.ask.bind(run.world);
  run.world.ask = (process, request, answer) =>
    told(process, request, (given) => {
      const isBent = given.type === "envoys" && process === asked;
      answer(isBent ? { ...given, envoys: given.envoys.slice(1) } : given);
    });
  const words: string[] = [];
  compareAnswers(run, run.bolt("b2"), "local", (word) => words.push(word));
  run.world.run(run.world.loop.nowUs + 5_000_000);
  expect(words).toEqual(["differ"]);
  expect(run.checker.finish([], []).map(({ oracle }) => oracle)).toContain("I13");
});
