/** Hand-over between simulated bolts, with deaths at every effect. */
import { expect, test } from "vitest";
import { servingBolts } from "../../../../../../../sim/invariants/placements.ts";
import type { Verdict } from "../../../../../../../sim/play/play.ts";
import { makeCheckIn } from "../../../../../../../src/core/agent/check-in.ts";
import { Work } from "../../../../../../../src/core/agent/work.ts";
import { required } from "../../../../../../../src/core/kernel/assert.ts";
import type { AdminAnswer } from "../../../../../../../src/core/protocol/admin.ts";
import { signAdoptionRequest } from "../../../../../../../src/core/wire/statements.ts";
import { askSim } from "../../../../../../support/sim-fleet.ts";
import { playLines } from "../../../../../../support/play-lines.ts";

const three = [
  "name: three",
  "bolts: {count: 3, tier1: 5s, checkin: 5s}",
  "steps:",
  "  - {at: 0s, do: found, on: b1}",
  "  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}",
  '  - {at: 30s, do: enroll, on: b2, envoys: 2, hostname: "web{n}.b1.example.com"}',
];
const request = "  - {at: 60s, do: reassign, on: b2, envoy: web1.b1.example.com, from: b1, to: b3, id: moved}";

function ownerOf(verdict: Verdict, hostname: string): string[] {
  const envoy = verdict.run.envoys.get(hostname);
  return envoy === undefined ? [] : servingBolts(envoy, verdict.run.world.processes).map(({ name }) => name);
}

test("PL-11 an envoy is handed over, its agent follows, and the source learns that it arrived", () => {
  const verdict = playLines([...three, request, "settle: 60s"]);
  expect(verdict.violations).toEqual([]);
  expect(verdict.run.answers.get("moved")).toBe("reassigned");
  expect(ownerOf(verdict, "web1.b1.example.com")).toEqual(["b3"]);
  expect(ownerOf(verdict, "web2.b1.example.com")).toEqual(["b1"]);
  const envoy = verdict.run.envoys.get("web1.b1.example.com");
  const left = envoy === undefined ? undefined : verdict.run.bolt("b1").bolt()?.ledger.get(envoy.id);
  expect(left?.record.state).toMatchObject({ type: "moved", agent: "arrived" });
});

test("an agent with an open stream is at its next bolt within seconds, however seldom it checks in", () => {
  const seldom = three.map((line) => line.replace("checkin: 5s", "checkin: 1h"));
  const verdict = playLines([...seldom, request, "settle: 5s"]);
  expect(verdict.violations).toEqual([]);
  expect(ownerOf(verdict, "web1.b1.example.com")).toEqual(["b3"]);
});

test("CV-13 a push that waits when its envoy is handed over goes with the word where to go", () => {
  const hostname = "web1.b1.example.com";
  const down = [
    `  - {at: 55s, fault: agent-crash, envoys: ${hostname}}`,
    `  - {at: 57s, do: push, on: b1, envoys: ${hostname}}`,
  ];
  const waiting = (steps: readonly string[]): unknown => {
    const { run } = playLines([...three, ...steps, request, "settle: 20s"]);
    const envoy = run.envoys.get(hostname);
    return envoy && run.bolt("b1").bolt()?.ledger.get(envoy.id)?.record.state;
  };
  expect(waiting(down)).toMatchObject({ type: "moved", agent: "pushed" });
  expect(waiting(down.slice(0, 1))).toMatchObject({ type: "moved", agent: "underway" });
});

test("who was handed over and is down is among the expected; who came is not", () => {
  const expectedAfter = (...faults: string[]): AdminAnswer =>
    askSim(playLines([...three, ...faults, request, "settle: 20s"]), "b2", { type: "expected" });
  const hostname = "web1.b1.example.com";
  expect(expectedAfter(`  - {at: 59s, fault: agent-crash, envoys: ${hostname}}`)).toMatchObject({
    envoys: [{ hostname, boltName: "b3", why: "moved" }],
  });
  expect(expectedAfter()).toMatchObject({ envoys: [] });
});

test("PL-10 who was promised a place by two bolts and took one is expected by nobody", () => {
  const hostname = "web1.b3.example.com";
  const verdict = playLines([
    ...three,
    `  - {at: 30s, do: enroll, on: b2, hostname: ${hostname}}`,
    `  - {at: 60s, fault: agent-crash, envoys: ${hostname}}`,
    "  - {at: 60s, fault: power-cut, bolt: b3}",
    "  - {at: 90s, do: takeover, on: b1, bolt: b3}",
    "settle: 10s",
  ]);
  const { run } = verdict;
  const envoy = required(run.envoys.get(hostname), "it enrolled");
  const saved = required(envoy.saved, "it has a place");
  const work = new Work({ work: null, unfinished: 0, isOnce: false }, 0);
  // It asked both, and neither reply arrived.
  for (const bolt of [run.bolt("b1"), run.bolt("b2")]) {
    const adoptionRequest = signAdoptionRequest({ ...saved.receipt.message, adopter: bolt.id }, envoy.signer);
    const message = { ...makeCheckIn(saved, work, 0, true), adoptionRequest };
    bolt.run((driver) => driver.onAgent(envoy.id, { message }, () => undefined));
  }
  run.world.run(run.world.loop.nowUs + 1_000_000);
  const promises = ["b1", "b2"].map((name) => run.bolt(name).bolt()?.ledger.get(envoy.id)?.record.state.type);
  expect(promises).toEqual(["granted", "granted"]);
  envoy.start();
  run.world.run(run.world.loop.nowUs + 120_000_000);
  expect(ownerOf(verdict, hostname)).toHaveLength(1);
  expect(askSim(verdict, "b2", { type: "expected" })).toMatchObject({ envoys: [] });
});

/** Idle bolts, so that all effects belong to the hand-over, which begins at 60 s and is over by 85 s. */
const quiet = [
  "name: quiet",
  "bolts: {count: 2, tier1: 20s, tier2: 1h, checkin: 4s}",
  "steps:",
  "  - {at: 0s, do: found, on: b1}",
  "  - {at: 1s, do: admit, bolts: [b2], by: b1}",
  "  - {at: 30s, do: enroll, on: b1, hostname: web1.b1.example.com}",
];
const given = "  - {at: 60s, do: reassign, on: b1, envoy: web1.b1.example.com, from: b1, to: b2}";

test.each(["b1", "b2"])("PL-11 PL-5 between any two effects of a hand-over %s may die, and one bolt serves", (bolt) => {
  const livesOf = (verdict: Verdict): number => verdict.run.bolt(bolt).epoch();
  const whole = livesOf(playLines([...quiet, given, "settle: 40s"]));
  const owners = new Set<string>();
  let number = 0;
  for (let isOver = false; !isOver; number++) {
    const death = `  - {at: 60s, fault: crash-at-effect, bolt: ${bolt}, number: ${number}, until: 90s}`;
    const verdict = playLines([...quiet, death, given, "settle: 60s"]);
    expect(verdict.violations, `death before effect ${number}`).toEqual([]);
    owners.add(ownerOf(verdict, "web1.b1.example.com").join());
    // The bolt survived, so there are no more effects.
    isOver = livesOf(verdict) === whole;
  }
  expect(number).toBeGreaterThan(8);
  expect([...owners].sort()).toEqual(["b1", "b2"]);
});

test.each(["b1", "b3"])("PL-11 PL-6 power lost at any write of %s: exactly one bolt serves the envoy", (bolt) => {
  for (const moment of ["before-write", "before-sync", "after-sync"]) {
    const death = `  - {at: 60s, fault: crash-at-write, bolt: ${bolt}, moment: ${moment}, row: any, until: 75s}`;
    const verdict = playLines([...three, death, request, "settle: 120s"]);
    expect(verdict.violations, moment).toEqual([]);
    expect(ownerOf(verdict, "web1.b1.example.com")).toHaveLength(1);
  }
});

test("PL-6 a target that was put back to before the offer takes its envoy by the agent's receipt", () => {
  const verdict = playLines([
    ...three,
    "  - {at: 55s, fault: keep-image, bolt: b3, as: before}",
    request,
    "  - {at: 120s, fault: old-image, bolt: b3, image: before}",
    "settle: 120s",
  ]);
  expect(verdict.violations).toEqual([]);
  expect(ownerOf(verdict, "web1.b1.example.com")).toEqual(["b3"]);
});

test("PL-13 T36 two operators at once: one of the orders is carried out, the other changes nothing", () => {
  const other = "  - {at: 60s, do: reassign, on: b3, envoy: web1.b1.example.com, from: b1, to: b2, id: other}";
  const verdict = playLines([...three, request, other, "settle: 60s"]);
  expect(verdict.violations).toEqual([]);
  const answers = [verdict.run.answers.get("moved"), verdict.run.answers.get("other")].sort();
  expect(answers).toEqual(["PLACEMENT_CHANGED", "reassigned"]);
  expect(ownerOf(verdict, "web1.b1.example.com")).toHaveLength(1);
});

test("PL-13 T36 who does not serve the envoy hands nothing over", () => {
  const wrong = "  - {at: 60s, do: reassign, on: b2, envoy: web1.b1.example.com, from: b2, to: b3, id: wrong}";
  const itself = "  - {at: 61s, do: reassign, on: b2, envoy: web1.b1.example.com, from: b1, to: b1, id: itself}";
  const verdict = playLines([...three, wrong, itself, "settle: 60s"]);
  expect(verdict.violations).toEqual([]);
  expect(verdict.run.answers.get("wrong")).toBe("PLACEMENT_CHANGED");
  expect(verdict.run.answers.get("itself")).toBe("TARGET_IS_SOURCE");
  expect(ownerOf(verdict, "web1.b1.example.com")).toEqual(["b1"]);
});

test("PL-11 a target that is cut off: nothing is handed over, and its late promise serves nobody", () => {
  const cut = "  - {at: 58s, fault: partition, groups: [[b1, b2], [b3]], until: 90s}";
  const verdict = playLines([...three, cut, request, "settle: 60s"]);
  expect(verdict.violations).toEqual([]);
  expect(verdict.run.answers.get("moved")).toBe("TARGET_UNAVAILABLE");
  expect(ownerOf(verdict, "web1.b1.example.com")).toEqual(["b1"]);
});

test("PL-15 an owner whose patterns change keeps its agents", () => {
  const verdict = playLines([
    ...three,
    "  - {at: 60s, do: claim, bolt: b1, patterns: ['*.other.example.com']}",
    "settle: 60s",
  ]);
  expect(verdict.violations).toEqual([]);
  expect(ownerOf(verdict, "web1.b1.example.com")).toEqual(["b1"]);
});
