/** Runs that all bolts keep, asked for at any of them. */
import { expect, test } from "vitest";
import type { Verdict } from "../../../../../../sim/play/play.ts";
import { required } from "../../../../../../src/core/kernel/assert.ts";
import type { AdminAnswer, AdminRequest } from "../../../../../../src/core/protocol/admin.ts";
import { askSim, listOf } from "../../../../../support/sim-fleet.ts";
import { report, runOf } from "../../../../../support/sim-runs.ts";
import { playLines } from "../../../../../support/play-lines.ts";

const three = [
  "name: three",
  "bolts: {count: 3, tier1: 5s, checkin: 5s}",
  "steps:",
  "  - {at: 0s, do: found, on: b1}",
  "  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}",
  '  - {at: 30s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.b1.example.com"}',
  '  - {at: 30s, do: enroll, on: b1, envoys: 3, hostname: "app{n}.b2.example.com"}',
  "settle: 60s",
];

type RunsAnswer = Extract<AdminAnswer, { type: "runs" }>;
type RunsOrder = Extract<AdminRequest, { type: "runs" }>;

function runs(
  verdict: Verdict,
  on: string,
  over: Partial<RunsOrder["query"]> = {},
  rest: Partial<RunsOrder> = {},
): RunsAnswer {
  const none = { envoy: null, number: null, status: null, sinceMs: null, beforeMs: null, limit: 100 };
  const answer = askSim(verdict, on, { type: "runs", bolt: null, query: { ...none, ...over }, cursor: null, ...rest });
  if (answer.type !== "runs") throw new Error(JSON.stringify(answer));
  return answer;
}

/** Three runs of each of two agents that two bolts serve; one of them failed in part. */
function told(): Verdict {
  const verdict = playLines(three);
  for (const number of [1, 2, 3]) {
    report(verdict, "web1.b1.example.com", "b1", runOf(number * 2));
    const failed = { ok: 5, changed: 0, failed: number === 2 ? 1 : 0, skipped: 0 };
    report(verdict, "app1.b2.example.com", "b2", runOf(number * 2 + 1, { counts: failed }));
  }
  return verdict;
}

test("runs of all bolts come newest first from every bolt, and without their outcomes", () => {
  const verdict = told();
  const lists = ["b1", "b2", "b3"].map((on) => runs(verdict, on));
  for (const list of lists) {
    expect(list.complete).toBe(true);
    expect(list.runs.map(({ number }) => number)).toEqual([7, 6, 5, 4, 3, 2]);
    expect(list.runs.map(({ boltName }) => boltName)).toEqual(["b2", "b1", "b2", "b1", "b2", "b1"]);
    expect(list.runs[0]).toMatchObject({ hostname: "app1.b2.example.com", status: "converged", outcomes: [] });
    expect(list.runs).toEqual(lists[0]?.runs);
  }
});

test("filters by envoy, bolt, status and time", () => {
  const verdict = told();
  const numbers = (...given: [Partial<RunsOrder["query"]>, Partial<RunsOrder>?]): number[] =>
    runs(verdict, "b3", ...given).runs.map(({ number }) => number);
  expect(numbers({ envoy: "web1.b1.example.com" })).toEqual([6, 4, 2]);
  expect(numbers({ envoy: "nobody.example.com" })).toEqual([]);
  expect(numbers({}, { bolt: "b2" })).toEqual([7, 5, 3]);
  expect(numbers({ status: "degraded" })).toEqual([5]);
  expect(numbers({ sinceMs: runOf(4).startedMs, beforeMs: runOf(7).startedMs })).toEqual([6, 5, 4]);
});

test("QU-5 pages of runs follow each other at any bolt", () => {
  const verdict = told();
  const paged: number[] = [];
  let cursor: string | null = null;
  for (let page = 0; page < 6; page++) {
    const answer = runs(verdict, `b${1 + (page % 3)}`, { limit: 2 }, { cursor });
    paged.push(...answer.runs.map(({ number }) => number));
    cursor = answer.next;
    if (cursor === null) break;
  }
  expect(paged).toEqual([7, 6, 5, 4, 3, 2]);
  const order = { type: "runs", bolt: null, cursor: "0102" } as const;
  const query = { envoy: null, number: null, status: null, sinceMs: null, beforeMs: null, limit: 5 };
  expect(askSim(verdict, "b1", { ...order, query })).toMatchObject({ refusal: { code: "CURSOR_INVALID" } });
});

test("one run is told with what became of each resource, the newest unless a number is given", () => {
  const verdict = told();
  const show = (envoy: string, number: number | null): AdminAnswer =>
    askSim(verdict, "b3", { type: "run-show", envoy, number });
  const [envoy] = listOf(verdict, "b1").envoys.filter(({ hostname }) => hostname === "web1.b1.example.com");
  expect(show("web1.b1.example.com", null)).toMatchObject({ type: "run", run: { number: 6 }, complete: true });
  expect(show(required(envoy, "an envoy").envoy.slice(0, 16), 4)).toMatchObject({
    run: { number: 4, outcomes: [{ id: "file:/etc/motd", result: "changed", detail: "content" }] },
  });
  expect(show("web1.b1.example.com", 99)).toMatchObject({ refusal: { code: "RUN_UNKNOWN" } });
});

test("runs are found after a hand-over, and told once, under the bolt that took them", () => {
  const verdict = told();
  const move = { type: "reassign", envoy: "web1.b1.example.com", from: "b1", to: "b3", dryRun: false } as const;
  expect(askSim(verdict, "b1", move).type).toBe("reassigned");
  verdict.run.world.run(verdict.run.world.loop.nowUs + 30_000_000);
  // The new bolt is told the last run again, for it does not know it.
  report(verdict, "web1.b1.example.com", "b3", runOf(6));
  report(verdict, "web1.b1.example.com", "b3", runOf(8));
  const list = runs(verdict, "b2", { envoy: "web1.b1.example.com" });
  expect(list.runs.map(({ number }) => number)).toEqual([8, 6, 4, 2]);
});

test("QU-1 who does not answer is named, nothing stands in for it, and the next page does not wait for it", () => {
  const verdict = told();
  verdict.run.bolt("b2").crash(false);
  const first = runs(verdict, "b1", { limit: 2 });
  expect(first.complete).toBe(false);
  expect(first.bolts[1]).toMatchObject({ name: "b2", source: "missing", why: "unreachable" });
  expect(first.runs.map(({ number }) => number)).toEqual([6, 4]);
  const before = verdict.run.world.loop.nowUs;
  const second = runs(verdict, "b1", { limit: 2 }, { cursor: first.next });
  expect(second.runs.map(({ number }) => number)).toEqual([2]);
  expect(second.complete).toBe(false);
  expect(verdict.run.world.loop.nowUs - before).toBeLessThanOrEqual(200_000);
});

test("runs of a machine that was replaced at a dead bolt are found by its hostname", () => {
  const hostname = "db1.b3.example.com";
  const dead = [
    `  - {at: 30s, do: enroll, on: b1, hostname: ${hostname}}`,
    `  - {at: 60s, fault: agent-crash, envoys: ${hostname}}`,
    "  - {at: 60s, fault: power-cut, bolt: b3}",
    "  - {at: 90s, do: takeover, on: b1, bolt: b3}",
    `  - {at: 110s, do: take-out, on: b2, envoy: ${hostname}, replace: true}`,
    `  - {at: 120s, do: pin, on: b1, hostname: ${hostname}, to: b1}`,
    `  - {at: 130s, do: enroll, on: b1, hostname: ${hostname}}`,
  ];
  const verdict = playLines([...three.slice(0, -1), ...dead, "settle: 20s"]);
  report(verdict, hostname, "b1", runOf(1));
  for (const on of ["b1", "b2"]) expect(runs(verdict, on, { envoy: hostname }).runs).toHaveLength(1);
});

test("a standby's copy is read by the beginning of a known key, and counts as missing for any other", () => {
  const hostname = "web1.b1.example.com";
  const verdict = playLines([
    "name: pair",
    "bolts: {count: 3, tier1: 5s, checkin: 5s, each: {b1: {peers: {standby: b2, sync: one}}}}",
    ...three.slice(2),
  ]);
  report(verdict, hostname, "b1", runOf(1));
  verdict.run.bolt("b1").crash(false);
  const known = required(verdict.run.envoys.get(hostname), "an agent").id.slice(0, 12);
  for (const on of ["b2", "b3"]) {
    const found = runs(verdict, on, { envoy: known });
    expect(found.bolts[0]?.source).toBe("cache");
    expect(found.runs.map(({ number }) => number)).toEqual([1]);
    expect(runs(verdict, on, { envoy: "0123456789ab" }).bolts[0]).toMatchObject({ name: "b1", source: "missing" });
  }
});
