/** Envoys of bolts that die in the middle of an order, and what such a bolt learns when it is back. */
import { expect, test } from "vitest";
import { noAgents } from "../../../../../../src/core/fleet-model/agent-table.ts";
import { Ledger, type LedgerEntry } from "../../../../../../src/core/rooms/fleet/envoys/records/ledger.ts";
import { OwnRows } from "../../../../../../src/core/rooms/fleet/envoys/records/lookup.ts";
import { OwnFleet } from "../../../../../../src/core/rooms/fleet/envoys/records/own-fleet.ts";
import { required } from "../../../../../../src/core/kernel/assert.ts";
import { sha256Hex } from "../../../../../../src/core/kernel/digest.ts";
import { encodeUtf8 } from "../../../../../../src/core/kernel/utf8.ts";
import { askSim, local, ownersOf, advance, startWith } from "../../../../../support/sim-fleet.ts";
import { playLines } from "../../../../../support/play-lines.ts";

const four = [
  "bolts: {count: 4, tier1: 5s, tier2: 30s, checkin: 5s, license_mode: aggregate}",
  "steps:",
  "  - {at: 0s, do: found, on: b1}",
  "  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}",
];

/** b3 is drained; b2 dies `ms` after the order, while it takes envoys over, and others adopt them. */
function drainToDying(ms: number, ...more: readonly string[]): unknown {
  const verdict = playLines([
    "name: a target dies in a drain",
    ...four,
    '  - {at: 30s, do: enroll, on: b1, envoys: 20, hostname: "web{n}.b3.example.com", beside: b1}',
    "  - {at: 60s, do: drain, on: b3, bolt: b3}",
    `  - {at: ${60_000 + ms}ms, fault: power-cut, bolt: b2${more.length === 0 ? "" : ", until: 5m"}}`,
    "  - {at: 105s, do: takeover, on: b1, bolt: b2}",
    ...more,
    "settle: 30m",
  ]);
  expect(ownersOf(verdict).every((by) => by === "b1" || by === "b4")).toBe(true);
  const bolt = verdict.run.bolt("b3").id;
  return [
    askSim(verdict, "b1", { type: "drain", bolt, to: null, request: { type: "status" } }),
    askSim(verdict, "b1", { type: "expected" }),
  ];
}

const drained = [{ report: { state: "drained", underway: 0, stragglers: [] } }, { envoys: [] }];

test("a drain ends although a target died for good: others serve whom it had", () => {
  expect(drainToDying(2_050)).toMatchObject(drained);
});

test("a drain ends when a target that died before anybody came is back", () => {
  expect(drainToDying(1_010, "  - {at: 330s, do: return, on: b1, bolt: b2}")).toMatchObject(drained);
});

test("PL-18 a bolt that is back hears who has left it, also from one it is linked to only later", () => {
  const verdict = playLines([
    "name: linked later",
    ...four,
    "  - {at: 30s, do: enroll, on: b1, hostname: web1.b2.example.com, beside: b1}",
    "  - {at: 60s, fault: power-cut, bolt: b2, until: 200s}",
    "  - {at: 105s, do: takeover, on: b1, bolt: b2}",
    "  - {at: 195s, fault: bridge, groups: [[b2], [b1]], by: b4, until: 400s}",
    "  - {at: 215s, do: return, on: b4, bolt: b2}",
    "settle: 5m",
  ]);
  expect(ownersOf(verdict)).toEqual(["b1"]);
  expect(verdict.violations).toEqual([]);
  expect(askSim(verdict, "b1", { type: "licence" })).toMatchObject({ licence: { counted: 1 } });
});

test("PL-19 who was taken out of a dead bolt stays out when who remembers it is away at its return", () => {
  const verdict = playLines([
    "name: away at the return",
    ...four,
    "  - {at: 30s, do: enroll, on: b1, hostname: web1.b2.example.com}",
    "  - {at: 55s, fault: agent-crash, envoys: web1.b2.example.com}",
    "  - {at: 60s, fault: power-cut, bolt: b2, until: 180s}",
    "  - {at: 105s, do: takeover, on: b1, bolt: b2}",
    "  - {at: 120s, do: take-out, on: b3, envoy: web1.b2.example.com}",
    "  - {at: 175s, fault: power-cut, bolt: b3, until: 6m}",
    "  - {at: 190s, do: return, on: b1, bolt: b2}",
    "settle: 10m",
  ]);
  required(verdict.run.world.envoys[0], "it").start();
  advance(verdict, 100);
  expect(ownersOf(verdict)).toEqual([""]);
});

test("a machine that was installed anew again and again is found at a bolt that is fenced and alive", () => {
  const envoy = "web1.b2.example.com";
  const lives = Array.from({ length: 10 }, (_, life) => [
    ...(life === 0 ? [] : [`  - {at: ${22 + 20 * life}s, do: take-out, on: b2, envoy: ${envoy}}`]),
    `  - {at: ${30 + 20 * life}s, do: enroll, on: b2, hostname: ${envoy}, beside: b2}`,
  ]).flat();
  const verdict = playLines([
    "name: replaced often",
    ...four,
    ...lives,
    "  - {at: 240s, fault: partition, groups: [[b2], [b1, b3, b4]], until: 320s}",
    "  - {at: 280s, do: takeover, on: b1, bolt: b2}",
    "settle: 60s",
  ]);
  expect(ownersOf(verdict).at(-1)).toBe("b2");
  expect(askSim(verdict, "b1", { type: "envoy-show", envoy, readPreference: local })).toMatchObject({ type: "envoy" });
});

test("a fenced bolt that lives does not tell of all whom it ever took out", () => {
  const idOf = (text: string): never => sha256Hex(encodeUtf8(text), 64) as never;
  const self = idOf("self");
  const entries = Array.from({ length: 1_000 }, (_, at): LedgerEntry => {
    const state = { type: "removed", kind: "remove", last: { fence: 0, generation: 1, owner: self } } as const;
    const hostname = `vm-${at}.example.com` as never;
    return { record: { envoy: idOf(`${at}`), hostname, placedBy: "route", token: null, state }, assignment: null };
  });
  const dirty = new Set(entries.map(({ record }) => record.envoy));
  const rows = new OwnRows({
    ledger: new Ledger(entries),
    ownFleet: new OwnFleet({ history: null, dirty, agents: noAgents }),
    served: { agentOf: () => undefined, absent: () => new Map() },
    handed: { leaving: new Map() },
  } as never);
  const view = { fenced: new Map([[self, []]]), admitted: [], members: [] };
  const world = {
    self,
    incarnation: 1,
    now: 0,
    config: {},
    roster: { view: () => view },
    locationsFrom: () => [],
  } as never;
  expect(rows.upToDate(world).tree.size).toBe(0);
});

test("PL-7 who was let in again finds its place by an older disk that names its bolt of then", () => {
  const hostname = "web1.b2.example.com";
  for (const isDead of [true, false]) {
    const verdict = playLines([
      "name: out, in and put back",
      ...four,
      `  - {at: 30s, do: enroll, on: b1, hostname: ${hostname}}`,
      `  - {at: 55s, fault: agent-crash, envoys: ${hostname}}`,
      ...(isDead
        ? ["  - {at: 60s, fault: power-cut, bolt: b2}", "  - {at: 105s, do: takeover, on: b1, bolt: b2}"]
        : []),
      "settle: 5s",
    ]);
    const envoy = required(verdict.run.world.envoys[0], "it");
    const image = envoy.saved;
    askSim(verdict, "b1", { type: "take-out", envoy: hostname, kind: "replace", dryRun: false });
    askSim(verdict, "b1", { type: "pin", hostname, to: "b4", dryRun: false });
    advance(verdict, 60);
    startWith(envoy);
    advance(verdict, 60);
    expect([isDead, ownersOf(verdict)]).toEqual([isDead, ["b4"]]);
    startWith(envoy, image);
    advance(verdict, 300);
    expect([isDead, ownersOf(verdict)]).toEqual([isDead, ["b4"]]);
  }
});

test("a machine that was installed anew again and again, and moved each time, is found", () => {
  const envoy = "web1.b1.example.com";
  const lives = Array.from({ length: 20 }, (_, life) => [
    ...(life === 0 ? [] : [`  - {at: ${20 + 40 * life}s, do: take-out, on: b1, envoy: ${envoy}}`]),
    `  - {at: ${25 + 40 * life}s, do: enroll, on: b1, hostname: ${envoy}, beside: b1}`,
    `  - {at: ${40 + 40 * life}s, do: reassign, on: b1, envoy: ${envoy}, from: b1, to: b2}`,
  ]).flat();
  const verdict = playLines([
    "name: replaced often",
    "bolts: {count: 3, tier1: 5s, tier2: 30s, checkin: 5s}",
    "steps:",
    "  - {at: 0s, do: found, on: b1}",
    "  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}",
    ...lives,
    "  - {at: 830s, fault: power-cut, bolt: b2}",
    "  - {at: 880s, do: takeover, on: b1, bolt: b2}",
    `  - {at: 960s, do: reassign, on: b1, envoy: ${envoy}, from: b3, to: b1}`,
    "settle: 120s",
  ]);
  expect(ownersOf(verdict).at(-1)).toBe("b1");
  for (const on of ["b1", "b3"]) {
    const answer = askSim(verdict, on, { type: "envoy-show", envoy, readPreference: local });
    expect(answer).toMatchObject({ type: "envoy", envoy: { boltName: "b1", fence: 1 } });
  }
});
