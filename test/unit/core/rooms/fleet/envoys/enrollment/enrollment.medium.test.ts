/** Enrollment between simulated bolts and agents. */
import { expect, test } from "vitest";
import { servingBolts } from "../../../../../../../sim/invariants/placements.ts";
import type { Verdict } from "../../../../../../../sim/play/play.ts";
import { placementOf } from "../../../../../../../src/core/fleet-model/record.ts";
import { playLines } from "../../../../../../support/play-lines.ts";

const three = [
  "name: three",
  "bolts: {count: 3, tier1: 5s, checkin: 5s}",
  "steps:",
  "  - {at: 0s, do: found, on: b1}",
  "  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}",
];
const enroll = (at: string, on: string, hostname: string, more = ""): string =>
  `  - {at: ${at}, do: enroll, on: ${on}, hostname: "${hostname}"${more}}`;

function served(verdict: Verdict): number {
  const { envoys, processes } = verdict.run.world;
  return envoys.filter((envoy) => servingBolts(envoy, processes).length === 1).length;
}

test("PL-3 agents that ask any bolt are served by the owner of their hostname", () => {
  const verdict = playLines([...three, enroll("30s", "b1", "web{n}.b3.example.com", ", envoys: 30"), "settle: 60s"]);
  expect(verdict.violations).toEqual([]);
  expect(verdict.run.bolt("b3").bolt()?.ledger.held()).toBe(30);
});

test("WI-5 in bytes with real signatures it is the same", () => {
  const story = [...three, enroll("30s", "b1", "web{n}.b3.example.com", ", envoys: 5"), "settle: 60s"];
  const verdict = playLines(story, { inBytes: true, realCrypto: true });
  expect(verdict.violations).toEqual([]);
  expect(verdict.run.bolt("b3").bolt()?.ledger.held()).toBe(5);
});

test("EN-3 PL-5 wherever the owner dies, an agent enrolls once", () => {
  for (let number = 0; number < 24; number++) {
    const death = `  - {at: 30s, fault: crash-at-effect, bolt: b3, number: ${number}, until: 45s}`;
    const verdict = playLines([...three, death, enroll("30s", "b1", "web.b3.example.com"), "settle: 120s"]);
    expect(verdict.violations, `death before effect ${number}`).toEqual([]);
    const [entry, ...others] = [...(verdict.run.bolt("b3").bolt()?.ledger.entries() ?? [])];
    expect(others).toEqual([]);
    expect(entry === undefined ? null : placementOf(entry.record).generation).toBe(1);
  }
});

test("EN-3 an agent whose answer was lost gets its placement again, though routing leads elsewhere by now", () => {
  const verdict = playLines([
    ...three,
    "  - {at: 20s, fault: crash, bolt: b3, until: 40s}",
    enroll("30s", "b1", "web.b3.example.com"),
    '  - {at: 35s, fault: lost-answer, envoys: "*", says: enrolled, until: 90s}',
    "  - {at: 80s, do: pin, on: b1, hostname: web.b3.example.com, to: b2}",
    "expect:",
    "  - {at: 89s, expect: {on: b2, owner_of: web.b3.example.com, is: b2}}",
    "  - {finally: {envoy: web.b3.example.com, served_by: b3}}",
    "settle: 120s",
  ]);
  expect(verdict.violations).toEqual([]);
  expect([...(verdict.run.bolt("b2").bolt()?.ledger.entries() ?? [])]).toEqual([]);
});

test("EN-3 the owner dies after it has written and before it answers the bolt that was asked", () => {
  for (const moment of ["before-write", "after-sync"]) {
    const verdict = playLines([
      ...three,
      // The token is made early, so that the enrollment is the next write of b3, which keeps the journal of b1.
      '  - {at: 10s, do: make-token, on: b1, as: early, hostnames: "*"}',
      `  - {at: 29s, fault: crash-at-write, bolt: b3, moment: ${moment}, until: 30500ms}`,
      "  - {at: 30s, do: enroll-with, via: b1, hostname: web.b3.example.com, enrollment_token: early}",
      "  - {at: 30600ms, do: pin, on: b1, hostname: web.b3.example.com, to: b2}",
      "settle: 120s",
    ]);
    expect(verdict.violations, moment).toEqual([]);
    const [agent] = verdict.run.world.envoys;
    const by = agent === undefined ? [] : servingBolts(agent, verdict.run.world.processes).map(({ name }) => name);
    expect([moment, ...by]).toEqual([moment, moment === "after-sync" ? "b3" : "b2"]);
  }
});

test("EN-4 T32 another key under a held hostname gets nothing, and the first is served on", () => {
  const again = enroll("60s", "b2", "web.b3.example.com");
  const verdict = playLines([...three, enroll("30s", "b1", "web.b3.example.com"), again, "settle: 60s"]);
  const [first, second] = verdict.run.world.envoys;
  expect(first?.saved).not.toBeNull();
  expect(second?.saved).toBeNull();
  expect(served(verdict)).toBe(1);
});

test("EN-5 T35 an owner that is down: nothing is half enrolled, and the agent gets in when it is back", () => {
  const verdict = playLines([
    ...three,
    "  - {at: 20s, fault: crash, bolt: b3, until: 90s}",
    enroll("30s", "b1", "web.b3.example.com"),
    "expect:",
    "  - {at: 80s, expect: {envoy: web.b3.example.com, served_by: nobody}}",
    "  - {finally: {envoy: web.b3.example.com, served_by: b3}}",
    "settle: 120s",
  ]);
  expect(verdict.violations).toEqual([]);
});

test("T31 hostile and ownerless hostnames never get in", () => {
  for (const hostname of [
    "web..b1.example.com",
    "-web.b1.example.com",
    "x.nowhere.example.org",
    "web.b1.example.com.",
  ]) {
    const verdict = playLines([...three, enroll("30s", "b1", hostname), "settle: 60s"]);
    expect(verdict.run.world.envoys.filter(({ saved }) => saved !== null)).toEqual([]);
    expect([...(verdict.run.bolt("b1").bolt()?.ledger.entries() ?? [])]).toEqual([]);
  }
});

test("EN-2 a token lets in as many as it says and not one more", () => {
  const verdict = playLines([...three, enroll("30s", "b1", "web{n}.b1.example.com", ", envoys: 3"), "settle: 30s"]);
  const token = verdict.run.world.envoys[0]?.enrollment.token;
  expect(token?.message.count).toBe(3);
  const b1 = verdict.run.bolt("b1");
  const door = { bolt: b1.id, addresses: b1.config.addresses.grpc, tlsPin: b1.config.tlsPin };
  if (token === undefined) throw new Error("no token");
  const { world } = verdict.run;
  const late = world.addEnvoy({ hostname: "web9.b1.example.com", token, endpoints: [door] }, b1);
  world.run(world.loop.nowUs + 60_000_000);
  expect(late.saved).toBeNull();
  expect(b1.bolt()?.ledger.held()).toBe(3);
});

test("a bolt speaks no oftener for agents that arrive one after the other", () => {
  const seldom = three.map((line) => line.replace("tier1: 5s", "tier1: 30s"));
  const arrivals = Array.from({ length: 100 }, (_, at) => enroll(`${120 + at}s`, "b1", `web${at}.b1.example.com`));
  const { run } = playLines([...seldom, ...arrivals, "settle: 80s"]);
  const beacon = run.bolt("b2").bolt()?.beaconOf(run.bolt("b1").id);
  expect(beacon?.message.counters.envoys).toBe(100);
  // A few more than one an interval while the spanner is being formed.
  expect(beacon?.message.number).toBeLessThan(20);
});
