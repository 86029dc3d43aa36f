/** A bolt that was away, or has an old disk, learns which envoys were taken out or taken over meanwhile. */
import { expect, test } from "vitest";
import { servingBolts } from "../../../../../../sim/invariants/placements.ts";
import type { Verdict } from "../../../../../../sim/play/play.ts";
import type { SimEnvoy } from "../../../../../../sim/world/envoy.ts";
import { required } from "../../../../../../src/core/kernel/assert.ts";
import { askSim, advance, enrollAnew, startWith } from "../../../../../support/sim-fleet.ts";
import { playLines } from "../../../../../support/play-lines.ts";

const three = [
  "bolts: {count: 3, tier1: 5s, tier2: 30s, checkin: 5s}",
  "steps:",
  "  - {at: 0s, do: found, on: b1}",
  "  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}",
];

function serversOf({ run }: Verdict, envoy: SimEnvoy): string[] {
  return servingBolts(envoy, run.world.processes).map(({ name }) => name);
}

/** b1 took out an envoy that had been handed to b2, and its machine has enrolled again at b3 with its old key. */
function letInAgain(): { readonly verdict: Verdict; readonly envoy: SimEnvoy } {
  const hostname = "web1.b1.example.com";
  const verdict = playLines([
    "name: let in again",
    ...three,
    `  - {at: 30s, do: enroll, on: b1, hostname: ${hostname}, beside: b3}`,
    `  - {at: 50s, do: reassign, on: b1, envoy: ${hostname}, from: b1, to: b2}`,
    `  - {at: 80s, do: take-out, on: b1, envoy: ${hostname}}`,
    `  - {at: 85s, do: pin, on: b1, hostname: ${hostname}, to: b3}`,
    "settle: 20s",
  ]);
  const envoy = required(verdict.run.world.envoys[0], "it");
  enrollAnew(verdict, envoy, "b3");
  advance(verdict, 30);
  expect(serversOf(verdict, envoy)).toEqual(["b3"]);
  return { verdict, envoy };
}

/** b3 and the machine are off for a while, and b3 is fenced: when it is back it asks which envoys have left. */
function fenceAndReturn(verdict: Verdict, envoy: SimEnvoy): void {
  const b3 = verdict.run.bolt("b3");
  envoy.crash();
  b3.crash(false);
  advance(verdict, 20);
  expect(askSim(verdict, "b1", { type: "takeover", bolt: b3.id, dryRun: false }).type).toBe("fenced");
  b3.start();
  envoy.start();
  advance(verdict, 140);
}

test("PL-19 who was let in again after an order to take it out stays, also when its bolt was away", () => {
  const { verdict, envoy } = letInAgain();
  fenceAndReturn(verdict, envoy);
  expect(serversOf(verdict, envoy)).toEqual(["b3"]);
});

test("PL-10 PL-19 who was let in again after an order to take it out is adopted when its bolt dies", () => {
  const { verdict, envoy } = letInAgain();
  const b3 = verdict.run.bolt("b3");
  b3.crash(false);
  advance(verdict, 20);
  askSim(verdict, "b1", { type: "takeover", bolt: b3.id, dryRun: false });
  advance(verdict, 120);
  expect(serversOf(verdict, envoy)).toHaveLength(1);
});

test("PL-18 PL-21 whom others took before a disk was put back takes no seat there, nor does its name", () => {
  const verdict = playLines([
    "name: put back",
    ...three,
    "  - {at: 25s, fault: keep-image, bolt: b2, as: before}",
    '  - {at: 31s, do: enroll, on: b2, envoys: 2, hostname: "web{n}.b2.example.com", beside: b1}',
    "  - {at: 60s, fault: power-cut, bolt: b2}",
    "  - {at: 105s, do: takeover, on: b3, bolt: b2}",
    "  - {at: 4m, do: take-out, on: b3, envoy: web1.b2.example.com}",
    "  - {at: 5m, fault: old-image, bolt: b2, image: before}",
    "  - {at: 7m, do: return, on: b2, bolt: b2}",
    "settle: 3m",
  ]);
  expect(verdict.violations).toEqual([]);
  const { ledger } = required(verdict.run.bolt("b2").bolt(), "it is up");
  expect(ledger.enrolling()).toBe(0);
  expect(ledger.holderOf("web1.b2.example.com" as never)).toBe(undefined);
});

test("a machine that was replaced while its bolt was away comes in there with the token it had", () => {
  const verdict = playLines([
    "name: replaced",
    ...three,
    "  - {at: 31s, do: enroll, on: b2, hostname: web1.b2.example.com, beside: b1}",
    "  - {at: 60s, fault: power-cut, bolt: b2, until: 6m}",
    "  - {at: 105s, do: takeover, on: b3, bolt: b2}",
    "  - {at: 5m, do: take-out, on: b3, envoy: web1.b2.example.com, replace: true}",
    "  - {at: 7m, do: return, on: b2, bolt: b2}",
    "settle: 3m",
  ]);
  const { world } = verdict.run;
  const { enrollment } = required(world.envoys[0], "it");
  const installedAnew = world.addEnvoy(enrollment, verdict.run.bolt("b1"));
  advance(verdict, 60);
  expect(installedAnew.refusal).toBe(null);
  expect(serversOf(verdict, installedAnew)).toEqual(["b2"]);
});

test("EN-3 PL-10 who asks for its place anew while its bolt is away waits for it, wherever routing leads", () => {
  const verdict = playLines([
    "name: asks anew",
    ...three,
    "  - {at: 30s, do: enroll, on: b1, hostname: web1.b2.example.com}",
    "  - {at: 60s, fault: power-cut, bolt: b2}",
    "  - {at: 100s, do: pin, on: b1, hostname: web1.b2.example.com, to: b1}",
    "settle: 20s",
  ]);
  const envoy = required(verdict.run.world.envoys[0], "it");
  startWith(envoy);
  advance(verdict, 60);
  expect({ saved: envoy.saved, refusal: envoy.refusal }).toEqual({ saved: null, refusal: "OWNER_UNAVAILABLE" });
  verdict.run.bolt("b2").start();
  advance(verdict, 120);
  expect(serversOf(verdict, envoy)).toEqual(["b2"]);
});

test("PL-19 who was let in again while all who remember its removal were away stays when they are back", () => {
  const hostname = "web1.b1.example.com";
  const verdict = playLines([
    "name: nobody remembers",
    ...three,
    `  - {at: 30s, do: enroll, on: b3, hostname: ${hostname}}`,
    `  - {at: 50s, do: reassign, on: b1, envoy: ${hostname}, from: b1, to: b2}`,
    `  - {at: 80s, do: take-out, on: b1, envoy: ${hostname}}`,
    `  - {at: 85s, do: pin, on: b1, hostname: ${hostname}, to: b3}`,
    "  - {at: 3m, fault: power-cut, bolt: b1}",
    "  - {at: 3m, fault: power-cut, bolt: b2}",
    "settle: 5s",
  ]);
  const envoy = required(verdict.run.world.envoys[0], "it");
  enrollAnew(verdict, envoy, "b3");
  advance(verdict, 60);
  expect(serversOf(verdict, envoy)).toEqual(["b3"]);
  for (const name of ["b1", "b2"]) verdict.run.bolt(name).start();
  advance(verdict, 60);
  fenceAndReturn(verdict, envoy);
  expect(envoy.saved?.isRemoved).toBe(false);
  expect(serversOf(verdict, envoy)).toEqual(["b3"]);
});

test("PL-19 who is let in again and again while some are away always begins above what they remember", () => {
  const hostname = "web1.b1.example.com";
  const verdict = playLines([
    "name: again and again",
    ...three.map((line) => line.replace("count: 3", "count: 4").replace("[b2, b3]", "[b2, b3, b4]")),
    `  - {at: 30s, do: enroll, on: b4, hostname: ${hostname}}`,
    "settle: 5s",
  ]);
  const envoy = required(verdict.run.world.envoys[0], "it");
  const heights: number[] = [];
  for (const [owner, other] of [
    ["b1", "b2"],
    ["b3", "b1"],
  ] as const) {
    for (const [from, to] of [
      [owner, other],
      [other, owner],
    ] as const) {
      expect(askSim(verdict, "b4", { type: "reassign", envoy: hostname, from, to, dryRun: false }).type).toBe(
        "reassigned",
      );
      advance(verdict, 30);
    }
    askSim(verdict, "b4", { type: "take-out", envoy: hostname, kind: "replace", dryRun: false });
    askSim(verdict, "b4", { type: "pin", hostname, to: "b3", dryRun: false });
    advance(verdict, 60);
    const away = ["b1", "b2"].map((name) => verdict.run.bolt(name));
    for (const bolt of away) bolt.crash(false);
    startWith(envoy);
    advance(verdict, 60);
    heights.push(required(envoy.placement(), "it is in again").fence);
    for (const bolt of away) bolt.start();
    advance(verdict, 60);
  }
  expect(heights[1]).toBeGreaterThan(heights[0] ?? 0);
});

test("EN-3 who asks for its place anew has it at a bolt that was taken for dead and answers", () => {
  const hostname = "web1.b2.example.com";
  const verdict = playLines([
    "name: fenced alive",
    ...three,
    `  - {at: 30s, do: enroll, on: b1, hostname: ${hostname}}`,
    `  - {at: 60s, fault: agent-crash, envoys: ${hostname}}`,
    "  - {at: 60s, fault: power-cut, bolt: b2, until: 2m}",
    "  - {at: 90s, do: takeover, on: b1, bolt: b2}",
    `  - {at: 100s, do: pin, on: b1, hostname: ${hostname}, to: b1}`,
    "settle: 30s",
  ]);
  const envoy = required(verdict.run.world.envoys[0], "it");
  const placed = required(envoy.saved, "it").receipt.message.placement;
  startWith(envoy);
  advance(verdict, 5);
  expect(envoy.saved?.receipt.message.placement).toEqual(placed);
});

test("PL-18 a bolt that has forgotten an envoy, whose machine was put back too, hears who has it by now", () => {
  const verdict = playLines([
    "name: both forgot",
    ...three,
    "  - {at: 25s, fault: keep-image, bolt: b3, as: before}",
    "  - {at: 30s, do: enroll, on: b1, hostname: web1.b3.example.com}",
    '  - {at: 50s, fault: agent-keep-image, envoys: "*", as: before}',
    "  - {at: 60s, do: reassign, on: b1, envoy: web1.b3.example.com, from: b3, to: b2}",
    // Its bolt told that it is offline before it was back, and has told nothing new since.
    '  - {at: 90s, fault: agent-crash, envoys: "*", until: 5m}',
    "  - {at: 100s, fault: old-image, bolt: b3, image: before}",
    '  - {at: 4m, fault: agent-old-image, envoys: "*", copy: before}',
    "settle: 3m",
  ]);
  expect(verdict.violations).toEqual([]);
  expect(serversOf(verdict, required(verdict.run.world.envoys[0], "it"))).toEqual(["b2"]);
});

test("PL-18 a bolt that was cut off while others took its envoys asks those too that are linked later", () => {
  const story = [
    "name: linked later",
    "bolts: {count: 4, tier1: 5s, tier2: 1m, checkin: 10s}",
    "steps:",
    "  - {at: 0s, do: found, on: b1}",
    "  - {at: 2s, do: admit, bolts: [b2, b4], by: b1}",
    "  - {at: 5s, do: invite, on: b1, as: for-b3}",
    "  - {at: 6s, do: join, bolt: b3, with: for-b3}",
    '  - {at: 33s, do: enroll, on: b4, envoys: 2, hostname: "web{n}.b4.example.com"}',
    '  - {at: 67s, fault: agent-keep-image, envoys: "*", as: before}',
    "  - {at: 247271ms, do: reassign, on: b2, envoy: web2.b4.example.com, from: b4, to: b1}",
    // b1 finds b3 at once when it is back, and b2 later.
    "  - {at: 247477ms, fault: wipe, bolt: b3}",
    "  - {at: 247629ms, do: drain, on: b2, bolt: b4}",
    "  - {at: 247940ms, fault: isolate, bolts: b1, until: 306s}",
    "  - {at: 278841ms, do: leave, bolt: b4}",
    "  - {at: 294254ms, do: join, bolt: b3, with: for-b3, via: b2, retry: 5s}",
    '  - {at: 295767ms, fault: agent-old-image, envoys: "*", copy: before}',
    "settle: 5m",
  ];
  const verdict = playLines(story, { seed: 40_440 });
  expect(verdict.violations).toEqual([]);
});
