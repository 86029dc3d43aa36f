/** The machines of a bolt that is gone stay in sight, and keep their hostnames, until they are served or removed. */
import { expect, test } from "vitest";
import type { Verdict } from "../../../../../../sim/play/play.ts";
import { checksOf } from "../../../../../../sim/world/doctor.ts";
import { fleetParts } from "../../../../../../src/adapters/status/unserved-json.ts";
import { required } from "../../../../../../src/core/kernel/assert.ts";
import { allEnvoys } from "../../../../../../src/core/protocol/envoys.ts";
import { playLines } from "../../../../../support/play-lines.ts";
import { advance, askSim, fanOut, listOf, local, ownersOf } from "../../../../../support/sim-fleet.ts";

function play(lines: readonly string[]): Verdict {
  const verdict = playLines(lines, { inBytes: true });
  expect(verdict.violations).toEqual([]);
  return verdict;
}

/** Each envoy by its first label, with its bolt or what became of that. */
function listed(verdict: Verdict, on: string, over: Parameters<typeof listOf>[2] = {}): string[] {
  const { envoys } = listOf(verdict, on, over);
  return envoys.map(({ hostname, boltName, unserved }) => `${hostname.split(".")[0]} ${unserved ?? boltName}`);
}

function expected(verdict: Verdict, on: string): string[] {
  const answer = askSim(verdict, on, { type: "expected" });
  const envoys = answer.type === "expected" ? answer.envoys : [];
  return envoys.map(({ hostname, why, unserved }) => `${hostname.split(".")[0]} ${why} ${unserved}`);
}

function warning({ run }: Verdict, on: string, check = "unserved"): string | undefined {
  return checksOf(run.bolt(on)).find((one) => one.check === check)?.says;
}

/** Of the three machines of b3, web1 and web2 are off when it is lost. */
const spanner = (settle: string, ...steps: string[]): string[] => [
  "name: a bolt is lost",
  `settle: ${settle}`,
  "bolts: {count: 4, tier1: 5s, checkin: 10s, each: {b4: {patterns: '*.b3.example.com'}}}",
  "steps:",
  "  - {at: 0s, do: found, on: b1}",
  "  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}",
  "  - {at: 2s, do: publish, on: b1, says: one}",
  '  - {at: 10s, do: enroll, on: b3, envoys: 3, hostname: "web{n}.b3.example.com"}',
  '  - {at: 50s, fault: agent-crash, envoys: "web[12].*"}',
  "  - {at: 50s, fault: power-cut, bolt: b3}",
  ...steps,
];

test("FT-10 the machines of a silent bolt, and of a dead one, are listed with the word for that", () => {
  const silent = playLines(spanner("30s"));
  expect(listed(silent, "b1")).toEqual(["web1 silent", "web2 silent", "web3 silent"]);
  const removal = { type: "remove", bolt: "b3", cut: null, recovery: null } as const;
  for (const dryRun of [true, false])
    expect(askSim(silent, "b2", { ...removal, dryRun })).toMatchObject({ waiting: 3 });
  const dead = play(spanner("60s", "  - {at: 70s, do: takeover, on: b1, bolt: b3}"));
  expect(listed(dead, "b2", { bolt: "b3" })).toEqual(["web1 dead", "web2 dead"]);
  expect(warning(dead, "b2")).toContain("2 machines of server b3, which was declared dead");
  const parts = fleetParts(required(dead.run.bolt("b2").status(), "b2 is down"));
  expect(parts.reduce((sum, { counters }) => sum + counters.envoys, 0)).toBe(3);
});

test("FT-10 those of a removed bolt are at every bolt, keep their hostnames, and can be removed", () => {
  const verdict = play(
    spanner(
      "45s",
      "  - {at: 60s, do: remove, on: b1, bolt: b3}",
      "  - {at: 90s, fault: restart, bolt: b2}",
      "  - {at: 100s, do: admit, bolts: b4, by: b1}",
      "  - {at: 101s, do: enroll, on: b4, hostname: web1.b3.example.com}",
    ),
  );
  expect(verdict.run.world.envoys.at(-1)?.refusal).toBe("IDENTITY_CONFLICT");
  for (const on of ["b1", "b2", "b4"]) {
    for (const readPreference of [local, fanOut, { ...local, fresh: true }]) {
      const { envoys, complete } = listOf(verdict, on, { readPreference });
      expect([complete, ...envoys.map(({ status, unserved }) => `${status} ${unserved}`)]).toEqual([
        true,
        "converged removed",
        "converged removed",
        "converged undefined",
      ]);
    }
    expect(askSim(verdict, on, { type: "envoy-counts", bolt: null, filter: allEnvoys, at: null })).toMatchObject({
      total: 3,
    });
    expect(expected(verdict, on)).toEqual(["web1 moved removed", "web2 moved removed"]);
    expect(warning(verdict, on)).toContain("2 machines of the former server b3, which was removed");
  }
  expect(listed(verdict, "b1", { unserved: true })).toEqual(["web1 removed", "web2 removed"]);
  expect(listed(verdict, "b1", { unserved: false })).toHaveLength(1);
  const choice = { type: "names", names: ["web2.b3.example.com"] } as const;
  const pushed = askSim(verdict, "b1", { type: "push", bolt: null, choice, dryRun: true });
  expect(pushed).toMatchObject({ report: { counts: { unreachable: 1 }, unknown: [] } });
  const { vector } = listOf(verdict, "b1");
  expect(listOf(verdict, "b4", { at: vector }).envoys).toHaveLength(3);
  const show = (envoy: string): unknown => askSim(verdict, "b2", { type: "envoy-show", envoy, readPreference: fanOut });
  expect(show("web2.b3.example.com")).toMatchObject({ complete: true, envoy: { unserved: "removed" } });
  expect(show("web9.b3.example.com")).toMatchObject({ refusal: { code: "ENVOY_UNKNOWN" } });
  expect(askSim(verdict, "b2", { type: "run-show", envoy: "web2.b3.example.com", number: null })).toMatchObject({
    refusal: { code: "RUN_UNKNOWN", message: expect.stringContaining("were left on b3") as string },
  });
  for (const envoy of ["web1.b3.example.com", "web2.b3.example.com"])
    expect(askSim(verdict, "b2", { type: "take-out", envoy, kind: "remove", dryRun: false }).type).toBe("taken-out");
  expect(warning(verdict, "b2")).toBeUndefined();
  advance(verdict, 60);
  for (const on of ["b1", "b2", "b4"]) {
    expect(warning(verdict, on)).toBe(undefined);
    expect(listOf(verdict, on).bolts.length).toBe(3);
    expect(listed(verdict, on)[0]).toBe("web1 b4");
  }
});

test("FT-10 a machine that is adopted, renamed and removed does not come back under its old name", () => {
  const verdict = play([
    "name: renamed and removed",
    "settle: 1m",
    "bolts: {count: 2, tier1: 5s, checkin: 10s}",
    "steps:",
    "  - {at: 0s, do: found, on: b1}",
    "  - {at: 1s, do: admit, bolts: b2, by: b1}",
    "  - {at: 10s, do: enroll, on: b2, hostname: web.b2.example.com}",
    "  - {at: 40s, do: remove, on: b1, bolt: b2}",
    "  - {at: 80s, do: rename, on: b1, envoys: web.b2.example.com, to: app.b1.example.com}",
    "  - {at: 100s, do: take-out, on: b1, envoy: app.b1.example.com}",
  ]);
  expect(listed(verdict, "b1")).toEqual([]);
  expect(warning(verdict, "b1")).toBe(undefined);
});

test("FT-10 a machine that was handed to a bolt after its last heartbeat is not lost with it", () => {
  const verdict = play([
    "name: handed over",
    "settle: 9m",
    "bolts: {count: 3, tier1: 60s, checkin: 10s}",
    "steps:",
    "  - {at: 0s, do: found, on: b1}",
    "  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}",
    "  - {at: 10s, do: enroll, on: b2, hostname: web1.b2.example.com}",
    "  - {at: 150s, do: reassign, on: b2, envoy: web1.b2.example.com, from: b2, to: b3}",
    '  - {at: 163s, fault: agent-crash, envoys: "*"}',
    "  - {at: 163s, fault: power-cut, bolt: b3}",
    "  - {at: 164s, do: remove, on: b1, bolt: b3}",
  ]);
  expect(listed(verdict, "b1")).toEqual(["web1 removed"]);
  expect(listed(verdict, "b2")).toEqual(["web1 removed"]);
});

/** The machines come after the last heartbeat of b1, so only the copy at b2 has them. */
const pair = (settle: string, ...steps: string[]): string[] => [
  "name: a primary is lost",
  `settle: ${settle}`,
  "bolts:",
  "  count: 4",
  "  tier1: 60s",
  "  checkin: 20s",
  "  each:",
  "    b2: {patterns: []}",
  "    b3: {peers: {standby: b2, sync: one}}",
  "    b4: {patterns: '*.b3.example.com', peers: {standby: b2}}",
  "steps:",
  "  - {at: 0s, do: found, on: b1}",
  "  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}",
  "  - {at: 20s, do: publish, on: b1, says: one}",
  '  - {at: 100s, do: enroll, on: b3, envoys: 3, hostname: "web{n}.b3.example.com"}',
  '  - {at: 103s, fault: agent-crash, envoys: "web1.*", until: 200s}',
  '  - {at: 103s, fault: agent-crash, envoys: "web[23].*"}',
  "  - {at: 103s, fault: power-cut, bolt: b3}",
  "  - {at: 110s, do: promote, on: b2}",
  ...steps,
];

test("FT-10 SB-40 a promoted standby lists its copy, a third bolt too, and a replacement inherits the machines", () => {
  const seen: string[][] = [];
  const lines = pair(
    "4m",
    "  - {at: 115s, do: remove, on: b1, bolt: b3}",
    "  - {at: 120s, do: admit, bolts: b4, by: b1}",
    "  - {at: 122s, do: enroll, on: b4, hostname: web2.b3.example.com}",
    "  - {at: 300s, fault: power-cut, bolt: b2, until: 400s}",
    "  - {at: 301s, fault: restart, bolt: b1}",
    "  - {at: 301s, fault: restart, bolt: b4}",
    "  - {at: 350s, do: publish, on: b1, says: two}",
  );
  const verdict = playLines(lines, {
    inBytes: true,
    onEvent: ({ at }, run) => {
      if (at !== 115_000_000 && at !== 350_000_000) return;
      expect(run.bolt("b1").bolt()?.replicaOf(run.bolt("b3").id)?.tree.size ?? 0).toBe(0);
      const reports = (at === 115_000_000 ? ["b1", "b2"] : ["b4"]).flatMap(
        (on) => run.bolt(on).status()?.unserved ?? [],
      );
      seen.push(reports.map(({ why, counters }) => `${why}: ${counters.converged} of ${counters.envoys} converged`));
    },
  });
  expect(verdict.violations).toEqual([]);
  expect(seen).toEqual([["dead: 3 of 3 converged", "dead: 3 of 3 converged"], ["removed: 2 of 2 converged"]]);
  expect(verdict.run.world.envoys.at(-1)?.refusal).toBe("IDENTITY_CONFLICT");
  for (const on of ["b1", "b2", "b4"]) expect(listed(verdict, on)).toEqual(["web1 b4", "web2 removed", "web3 removed"]);
});

test("FT-10 a machine that only the copy knows as renamed is listed and counted once", () => {
  const verdict = play([
    "name: renamed after the last heartbeat",
    "settle: 4m",
    "bolts: {count: 2, tier1: 60s, checkin: 20s, each: {b1: {peers: {standby: b2, sync: one}}, b2: {patterns: []}}}",
    "steps:",
    "  - {at: 0s, do: found, on: b1}",
    "  - {at: 1s, do: admit, bolts: b2, by: b1}",
    "  - {at: 30s, do: enroll, on: b1, hostname: web.b1.example.com}",
    "  - {at: 300s, do: rename, on: b1, envoys: web.b1.example.com, to: app.b1.example.com}",
    '  - {at: 302s, fault: agent-crash, envoys: "*"}',
    "  - {at: 302s, fault: power-cut, bolt: b1}",
    "  - {at: 310s, do: promote, on: b2}",
  ]);
  const counts = askSim(verdict, "b2", { type: "envoy-counts", bolt: null, filter: allEnvoys, at: null });
  expect(listed(verdict, "b2")).toMatchObject(["app dead"]);
  expect(counts).toMatchObject({ total: 1 });
});

test("a standby warns of the machines that it still serves for a primary that takes machines", () => {
  const verdict = playLines(
    pair("30s", "  - {at: 115s, do: remove, on: b1, bolt: b3}", "  - {at: 260s, do: admit, bolts: b4, by: b1}"),
  );
  expect(warning(verdict, "b2", "machines of b4")).toContain("serves 1 machine of server b4");
  askSim(verdict, "b2", { type: "rebalance", request: { type: "rebalance", perS: 10, dryRun: false } });
  advance(verdict, 30);
  expect(warning(verdict, "b2", "machines of b4")).toBeUndefined();
});

test("PL-26 a bolt that hears of its removal sends its agents away at once", () => {
  const verdict = playLines([
    "name: removed while it runs",
    "settle: 5s",
    "bolts: {count: 2, tier1: 5s, checkin: 5m}",
    "steps:",
    "  - {at: 0s, do: found, on: b1}",
    "  - {at: 1s, do: admit, bolts: b2, by: b1}",
    '  - {at: 10s, do: enroll, on: b2, envoys: 5, hostname: "web{n}.b2.example.com"}',
    "  - {at: 60s, do: remove, on: b1, bolt: b2}",
  ]);
  expect(ownersOf(verdict)).toEqual(["b1", "b1", "b1", "b1", "b1"]);
});
