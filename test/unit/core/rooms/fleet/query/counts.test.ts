/** How many envoys match, as any bolt says from what it holds. */
import { expect, test } from "vitest";
import { allEnvoys, type EnvoyFilter } from "../../../../../../src/core/protocol/envoys.ts";
import type { AdminAnswer, AdminRequest } from "../../../../../../src/core/protocol/admin.ts";
import type { Verdict } from "../../../../../../sim/play/play.ts";
import { advance, askSim, listOf, local } from "../../../../../support/sim-fleet.ts";
import { report, runOf } from "../../../../../support/sim-runs.ts";
import { playLines } from "../../../../../support/play-lines.ts";

type Counts = Extract<AdminAnswer, { type: "envoy-counts" }>;

const three = [
  "name: three",
  "bolts: {count: 3, tier1: 5s, checkin: 5s}",
  "steps:",
  "  - {at: 0s, do: found, on: b1}",
  "  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}",
  '  - {at: 30s, do: enroll, on: b1, envoys: 6, hostname: "web{n}.b1.example.com"}',
  '  - {at: 30s, do: enroll, on: b1, envoys: 6, hostname: "app{n}.b2.example.com"}',
  '  - {at: 30s, do: enroll, on: b3, envoys: 6, hostname: "db{n}.b3.example.com", beside: b1}',
];

const words = {
  status: ["no-data", "converged", "degraded", "failed"],
  drift: ["none", "changed", "diverged"],
  reachability: ["online", "offline"],
  policyState: ["applied", "pending", "no-policy", "unknown"],
} as const;

function countsOf(
  verdict: Verdict,
  on: string,
  filter: Partial<EnvoyFilter> = {},
  rest: Partial<Extract<AdminRequest, { type: "envoy-counts" }>> = {},
): Counts {
  const request = { type: "envoy-counts", bolt: null, filter: { ...allEnvoys, ...filter }, at: null, ...rest } as const;
  const answer = askSim(verdict, on, request);
  if (answer.type !== "envoy-counts") throw new Error(JSON.stringify(answer));
  return answer;
}

/** What lists with each choice of an axis say, one after the other. */
function listed(verdict: Verdict, on: string, filter: Partial<EnvoyFilter>): Omit<Counts, "type"> {
  const whole = { ...allEnvoys, ...filter };
  const of = (choice: Partial<EnvoyFilter>): number =>
    listOf(verdict, on, { filter: { ...whole, ...choice }, readPreference: local }).envoys.length;
  const axis = (name: keyof typeof words): Record<string, number> =>
    Object.fromEntries(words[name].map((word) => [word, of({ [name]: word })]));
  const { complete, vector, bolts } = listOf(verdict, on, { readPreference: local });
  const axes = {
    status: axis("status"),
    drift: axis("drift"),
    reachability: axis("reachability"),
    policyState: axis("policyState"),
  };
  return { total: of({}), ...axes, complete, vector, bolts } as Omit<Counts, "type">;
}

/** Three fleets, in which some envoys failed, drifted or were moved. */
function mixed(...steps: readonly string[]): Verdict {
  const verdict = playLines([
    ...three,
    "  - {at: 60s, do: reassign, on: b1, envoy: web3.b1.example.com, from: b1, to: b2}",
    ...steps,
    "settle: 60s",
  ]);
  const counts = { ok: 5, changed: 0, failed: 1, skipped: 0 };
  report(verdict, "web1.b1.example.com", "b1", runOf(7, { counts }));
  report(verdict, "app1.b2.example.com", "b2", runOf(7, { counts, error: "it stopped" }));
  for (const number of [7, 8]) report(verdict, "app2.b2.example.com", "b2", runOf(number));
  // For two minutes after the move each question would refresh the copies, and so have other ages.
  advance(verdict, 70);
  return verdict;
}

test("counts are those of the lists that each choice in an axis would give, at every bolt", () => {
  const verdict = mixed();
  const filters: Partial<EnvoyFilter>[] = [
    {},
    { status: ["failed", "degraded"] },
    { status: "converged", drift: "changed" },
    { hostname: "app*", reachability: "online" },
    { misplaced: false, policyVersion: 1 },
    { hostname: "nobody.example.com" },
  ];
  for (const on of ["b1", "b3"]) {
    for (const filter of filters) {
      const { type: _type, ...counts } = countsOf(verdict, on, filter);
      expect({ on, filter, counts }).toEqual({ on, filter, counts: listed(verdict, on, filter) });
    }
  }
  expect(countsOf(verdict, "b2")).toMatchObject({
    total: 18,
    status: { degraded: 1, failed: 1 },
    drift: { changed: 1 },
  });
  expect(countsOf(verdict, "b1", {}, { bolt: "b2" }).total).toBe(7);
});

test("envoys of a dead bolt count where they are now, and counts at a vector are those of then", () => {
  const verdict = mixed();
  const before = countsOf(verdict, "b1");
  verdict.run.bolt("b3").crash(false);
  advance(verdict, 30);
  askSim(verdict, "b1", { type: "takeover", bolt: verdict.run.bolt("b3").id, dryRun: false });
  const seen = new Set<string>();
  for (let second = 0; second < 90; second += 3) {
    const { type: _type, ...counts } = countsOf(verdict, "b1");
    expect(counts).toEqual(listed(verdict, "b1", {}));
    seen.add(JSON.stringify(counts.bolts.map(({ version }) => version)));
    advance(verdict, 3);
  }
  expect(seen.size).toBeGreaterThan(2);
  expect(countsOf(verdict, "b1", {}, { at: before.vector })).toMatchObject({ total: 18, status: before.status });
});

test("no bolt is asked for counts: one that hears no other answers at once, and says how old they are", () => {
  const verdict = playLines([...three, "settle: 30s"]);
  for (const name of ["b2", "b3"]) verdict.run.bolt(name).crash(false);
  advance(verdict, 60);
  const began = verdict.run.world.loop.nowUs;
  const { total, complete, bolts } = countsOf(verdict, "b1");
  expect(verdict.run.world.loop.nowUs - began).toBeLessThan(200_000);
  expect({ total, complete }).toEqual({ total: 18, complete: true });
  expect(bolts.map(({ source, why }) => [source, why])).toEqual([
    ["live", null],
    ["cache", null],
    ["cache", null],
  ]);
  expect(bolts[1]?.ageMs).toBeGreaterThan(50_000);
});

test("a pattern, a bolt or a vector that is none is refused with its code", () => {
  const verdict = playLines([...three, "settle: 5s"]);
  const code = (over: Partial<Extract<AdminRequest, { type: "envoy-counts" }>>): unknown => {
    const answer = askSim(verdict, "b1", { type: "envoy-counts", bolt: null, filter: allEnvoys, at: null, ...over });
    return answer.type === "refused" ? answer.refusal.code : answer.type;
  };
  expect(code({ filter: { ...allEnvoys, hostname: "web[" } })).toBe("PATTERN_INVALID");
  expect(code({ bolt: "nobody" })).toBe("BOLT_UNKNOWN");
  expect(code({ at: "b1:x" })).toBe("VECTOR_INVALID");
});
