/** Pairs in scenarios: what is refused, what the oracles report, and what random scenarios cover. */
import { expect, test } from "vitest";
import { shippedScenario } from "../../../sim/host/files.ts";
import { generateScenario, loadGenerated } from "../../../sim/fuzz/generated-scenario.ts";
import { loadScenario } from "../../../sim/scenario/load.ts";
import { play, playUntil } from "../../../sim/play/play.ts";
import { required } from "../../../src/core/kernel/assert.ts";
import { playLines } from "../../support/play-lines.ts";

const options = { seed: 1, inBytes: false, realCrypto: false, keepRecords: 0 };

test.for([
  ["{standby: b3}", "steps: []", "no bolt of this name"],
  ["{standby_of: [b1]}", "steps: []", "for itself"],
  ["{sync: one}", "steps: []", "names no standby"],
  ["{standby: b2}", "steps: [{at: 1s, do: set-sync, bolt: b2, sync: one}]", "names no standby"],
  ["{standby: b2}", "steps: [{at: 1s, fault: copy-full, bolt: b1}]", "keeps no copy"],
  ["{standby: b2}", "steps: []\nexpect: [{never: {on: b1, copy_of: b2, is: behind}}]", "does not name b1"],
] as const)("peers %s with %j are refused", ([peers, rest, said]) => {
  const loaded = loadScenario(`name: pair\nbolts: {count: 2, each: {b1: {peers: ${peers}}}}\n${rest}\n`, "pair.yaml");
  expect(loaded).toMatchObject({ problems: [{ message: expect.stringContaining(said) as string }] });
});

test("SM-3 a primary gets its lost database back, also in bytes", () => {
  expect(play(shippedScenario("standby/disk-lost.yaml"), { ...options, inBytes: true }).violations).toEqual([]);
});

test("a standby counts each machine once within seconds after its primary has come back", () => {
  const run = playUntil(shippedScenario("standby/counted-once-after-a-comeback.yaml"), options, 608_000_000);
  expect(run.bolt("b2").status()?.bolts).toMatchObject([{ counters: { envoys: 0 } }, { counters: { envoys: 3 } }]);
});

test("SM-9 I14 a copy with a record that its primary never had is reported", () => {
  const run = playUntil(shippedScenario("standby/disk-lost.yaml"), options, 30_000_000);
  const pair = required(run.pairs[0], "the scenario has no pair");
  pair.atEnd({ sides: [], quietUs: 0 });
  expect({ state: pair.state(), violations: run.checker.violations() }).toEqual({ state: "current", violations: [] });
  pair.standby.copies.stored.whole.get(pair.primary.id)?.apply([{ type: "setting", name: "planted", value: "1" }]);
  pair.atEnd({ sides: [], quietUs: 0 });
  expect(run.checker.violations()).toMatchObject([{ oracle: "I14", bolt: "b2" }]);
});

test("SM-9 I14 a reseed that was refused excuses no later loss", () => {
  const { run } = playLines([
    "name: refused reseed\nbolts: {count: 2, tier1: 5s, each: {b1: {peers: {standby: b2}}}}\nsettle: 75s\nsteps:",
    "- {at: 0s, do: found, on: b1}\n- {at: 1s, do: admit, bolts: b2, by: b1}",
    "- {at: 12s, fault: lose-disk, bolt: b1, until: 20s}\n- {at: 19s, fault: disk-full, bolt: b1, until: 40s}",
    "- {at: 30s, do: reseed, on: b1, id: early}",
    "- {at: 120s, fault: keep-image, bolt: b1, as: old}\n- {at: 125s, do: publish, on: b1, says: new}",
    "- {at: 129s, fault: isolate, bolts: b2, until: 200s}\n- {at: 130s, fault: old-image, bolt: b1, image: old}",
    "- {at: 190s, do: publish, on: b1, says: other}",
  ]);
  expect(run.answers.get("early")).toBe("STANDBY_AWAITED");
  expect(run.pairs[0]?.state()).toBe("diverged");
  expect(run.checker.violations()).toEqual([]);
  // Past the scenario, so that no order is on record.
  run.world.ask(run.bolt("b1"), { type: "peer-reseed", dryRun: false }, () => undefined);
  run.world.run(run.world.loop.nowUs + 30_000_000);
  expect(run.checker.violations().map(({ text }) => text)).toEqual([expect.stringContaining("without an operator")]);
});

test("random pairs come in every kind, and meet every fault", () => {
  const scenarios = Array.from({ length: 60 }, (_, seed) => loadGenerated(generateScenario("standby", seed)));
  const seen = scenarios.flatMap(({ steps, bolts }) => [
    ...steps.map((step) => ("do" in step ? step.do : step.fault)),
    ...Object.values(bolts.each).flatMap(({ peers, standalone }) => [peers?.sync, peers?.standby, standalone]),
  ]);
  const kinds = ["promote", "takeover", "reseed", "lose-disk", "copy-full", "copy-old-image", "old-image"];
  expect(seen).toEqual(expect.arrayContaining([...kinds, "none", "one", "b1", true]));
});

test("a primary whose stop waits for its standby runs again after the fault", () => {
  const { run } = playLines([
    "name: a slow stop",
    "bolts: {count: 2, tier1: 5s, each: {b1: {peers: {standby: b2, sync: one}}}}",
    "steps:",
    "  - {at: 0s, do: found, on: b1}",
    "  - {at: 1s, do: admit, bolts: b2, by: b1}",
    "  - {at: 10s, fault: pause, bolt: b2, until: 20s}",
    "  - {at: 11s, do: publish, on: b1, says: waiting}",
    "  - {at: 15s, fault: stop, bolt: b1, until: 15s100ms}",
    "settle: 60s",
  ]);
  expect(run.bolt("b1").isUp()).toBe(true);
});

test("SB-36 a primary that has to take its database back does not replace the copy by its empty one", () => {
  const { violations } = playLines([
    "name: reseeded too early",
    "bolts: {count: 2, tier1: 5s, checkin: 10s, each: {b1: {peers: {standby: b2}}}}",
    "settle: 75s",
    "steps:",
    "  - {at: 0s, do: found, on: b1}",
    "  - {at: 1s, do: admit, bolts: b2, by: b1}",
    "  - {at: 4s, do: enroll, on: b1, hostname: web.b1.example.com}",
    "  - {at: 12s, fault: lose-disk, bolt: b1, until: 20s}",
    "  - {at: 19s, fault: disk-full, bolt: b1, until: 40s}",
    "  - {at: 30s, do: reseed, on: b1, id: early}",
    "expect:",
    "  - {finally: {answer: early, is: [STANDBY_AWAITED]}}",
    "  - {finally: {on: b1, serves: 1}}",
  ]);
  expect(violations).toEqual([]);
});

test("SM-9 I15 does not hold a primary to a sync: one that it could not read while it was paused", () => {
  const { violations } = playLines([
    "name: reloaded in a pause",
    "bolts: {count: 2, tier1: 5s, each: {b1: {peers: {standby: b2, sync: one}}}}",
    "steps:",
    "  - {at: 0s, do: found, on: b1}",
    "  - {at: 1s, do: admit, bolts: b2, by: b1}",
    "  - {at: 8s, fault: isolate, bolts: b1, until: 22s}",
    "  - {at: 9s, do: publish, on: b1, says: waits}",
    "  - {at: 10s, fault: restart, bolt: b1}",
    "  - {at: 15s, do: set-sync, bolt: b1, sync: none}",
    "  - {at: 19s, fault: pause, bolt: b1, until: 52s}",
    "  - {at: 50s, do: set-sync, bolt: b1, sync: one}",
    "expect: [{finally: {on: b2, copy_of: b1, is: current}}]",
  ]);
  expect(violations).toEqual([]);
});

test("promote tells how to take over from a primary whose disk hangs, also in bytes", () => {
  const lines = [
    "name: hung\nbolts: {count: 2, tier1: 5s, each: {b1: {peers: {standby: b2}}}}\nsteps:",
    "- {at: 0s, do: found, on: b1}\n- {at: 1s, do: admit, bolts: b2, by: b1}",
    "- {at: 11s, fault: disk-slow, bolt: b1, by: 60s, until: 13s}\n- {at: 12s, do: invite, on: b1, as: late}",
  ];
  const loaded = loadScenario(lines.join("\n"), "hung.yaml");
  if (!loaded.ok) throw new Error("the scenario is not valid");
  const run = playUntil(loaded.scenario, { ...options, inBytes: true }, 35_000_000);
  const answers: unknown[] = [];
  run.world.ask(run.bolt("b2"), { type: "promote", bolt: null, withoutCopy: false, dryRun: true }, (one) =>
    answers.push(one),
  );
  run.world.run(45_000_000);
  expect(JSON.stringify(answers)).toMatch(/NOT_DEAD.*the disk of b1 hangs.*end vigosrv on b1 with SIGKILL/u);
});
