/** Since when resources fail, how that has changed, and that runs and series move with their machine. */
import { expect, test } from "vitest";
import type { Verdict } from "../../../../../../sim/play/play.ts";
import type { AdminAnswer, AdminRequest } from "../../../../../../src/core/protocol/admin.ts";
import { playLines } from "../../../../../support/play-lines.ts";
import { advance, askSim } from "../../../../../support/sim-fleet.ts";
import { failingRun, report, runOf } from "../../../../../support/sim-runs.ts";

const web1 = "web1.b1.example.com";

function three(envoys = 1, each = "{}", intervals = "tier1: 2s, checkin: 1s"): Verdict {
  return playLines([
    "name: three",
    `bolts: {count: 3, ${intervals}, each: ${each}}`,
    "steps:",
    "  - {at: 0s, do: found, on: b1}",
    "  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}",
    `  - {at: 10s, do: enroll, on: b1, envoys: ${envoys}, hostname: "web{n}.b1.example.com"}`,
    "settle: 20s",
  ]);
}

function answerTo<Request extends AdminRequest>(
  verdict: Verdict,
  on: string,
  request: Request,
): Extract<AdminAnswer, { type: Request["type"] }> {
  const answer = askSim(verdict, on, request);
  if (answer.type !== request.type) throw new Error(JSON.stringify(answer));
  return answer as Extract<AdminAnswer, { type: Request["type"] }>;
}

const anyFailing = { type: "run-failing", resource: null, since: null, cursor: null, limit: 50 } as const;

function sinceOf(verdict: Verdict, on: string): unknown[] {
  const { failures } = answerTo(verdict, on, { type: "run-failures" });
  return failures.map(({ resource, sinceMs, sinceVersion, isSinceExact }) => [
    resource,
    sinceMs,
    sinceVersion,
    isSinceExact,
  ]);
}

function runsOf(verdict: Verdict, on: string, envoy: string | null = web1): Extract<AdminAnswer, { type: "runs" }> {
  const query = { envoy, number: null, status: null, sinceMs: null, beforeMs: null, limit: 200 };
  return answerTo(verdict, on, { type: "runs", bolt: null, query, cursor: null });
}

function restart(verdict: Verdict, name: string): void {
  verdict.run.bolt(name).crash(false);
  verdict.run.bolt(name).start();
  advance(verdict, 10);
}

/** The first run is good. From the second on one resource fails, and from the last but one another. */
function failFor(verdict: Verdict, runs: number): void {
  report(verdict, web1, "b1", runOf(1));
  for (let number = 2; number <= runs; number++) {
    const names = number < runs - 1 ? ["file:/a"] : ["file:/a", "file:/b"];
    report(verdict, web1, "b1", failingRun(number, names, { policyVersion: number }));
    advance(verdict, 0.3);
  }
}

function drain(verdict: Verdict, bolt: string): void {
  askSim(verdict, bolt, {
    type: "drain",
    bolt,
    to: "b2",
    request: { type: "start", to: null, perS: 50, dryRun: false },
  });
  advance(verdict, 10);
}

test("a series outlasts the runs that are kept, a restart, and the bolt at which it began", () => {
  const verdict = three();
  failFor(verdict, 110);
  const since = [
    ["file:/a", runOf(2).startedMs, 2, true],
    ["file:/b", runOf(109).startedMs, 109, true],
  ];
  expect(sinceOf(verdict, "b3")).toEqual(since);
  restart(verdict, "b1");
  expect(sinceOf(verdict, "b3")).toEqual(since);
  const before = runsOf(verdict, "b3").runs.map(({ number, heldMs }) => [number, heldMs]);
  expect(before).toHaveLength(100);
  drain(verdict, "b1");
  askSim(verdict, "b1", { type: "leave", successor: null, dryRun: false });
  advance(verdict, 10);
  restart(verdict, "b2");
  const after = runsOf(verdict, "b3");
  expect({ complete: after.complete, bolts: after.bolts.length }).toEqual({ complete: true, bolts: 2 });
  expect(after.runs.map(({ number, heldMs }) => [number, heldMs])).toEqual(before);
  report(verdict, web1, "b2", failingRun(111, ["file:/a", "file:/b"]));
  expect(sinceOf(verdict, "b3")).toEqual(since);
  report(verdict, web1, "b2", failingRun(112, ["file:/b"]));
  report(verdict, web1, "b2", failingRun(113, ["file:/a", "file:/b"]));
  expect(sinceOf(verdict, "b3")).toEqual([["file:/a", runOf(113).startedMs, 1, true], since[1]]);
});

test("the series of a database that has none are traced through its runs", () => {
  const verdict = three();
  failFor(verdict, 5);
  const since = sinceOf(verdict, "b1");
  const bolt = verdict.run.bolt("b1");
  const name = `failing/${verdict.run.envoys.get(web1)?.id}`;
  bolt.crash(false);
  bolt.disk.overwrite([{ type: "setting", name, value: "" }]);
  bolt.start();
  advance(verdict, 5);
  expect(sinceOf(verdict, "b1")).toEqual(since);
});

test("the runs of a machine that is off move too", () => {
  const verdict = three();
  failFor(verdict, 4);
  verdict.run.envoys.get(web1)?.crash();
  drain(verdict, "b1");
  verdict.run.bolt("b1").crash(false);
  expect(
    runsOf(verdict, "b3")
      .runs.map(({ number, boltName }) => `${number} ${boltName}`)
      .join(),
  ).toBe("4 b2,3 b2,2 b2,1 b2");
});

test("a standby takes the runs from its copy, and knows the failure that no heartbeat has told", () => {
  const verdict = three(2, "{b1: {peers: {standby: b2}}}");
  verdict.run.envoys.get("web2.b1.example.com")?.crash();
  failFor(verdict, 4);
  for (const number of [1, 2]) report(verdict, "web2.b1.example.com", "b1", failingRun(number, ["file:/off"]));
  verdict.run.bolt("b1").crash(false);
  advance(verdict, 5);
  askSim(verdict, "b2", { type: "promote", bolt: null, withoutCopy: false, dryRun: false });
  advance(verdict, 30);
  report(verdict, web1, "b2", failingRun(5, ["file:/a"]));
  advance(verdict, 5);
  for (const on of ["b2", "b3"]) {
    expect(sinceOf(verdict, on)).toEqual([
      ["file:/a", runOf(2).startedMs, 2, true],
      ["file:/off", runOf(1).startedMs, 1, true],
    ]);
  }
});

test("runs that stayed at a removed bolt are named as missing, also after a restart", () => {
  const verdict = three();
  failFor(verdict, 4);
  advance(verdict, 5);
  askSim(verdict, "b1", { type: "reassign", envoy: web1, from: "b1", to: "b3", dryRun: false });
  advance(verdict, 10);
  report(verdict, web1, "b3", failingRun(5, ["file:/a"]));
  report(verdict, web1, "b3", failingRun(6, ["file:/a"]));
  advance(verdict, 5);
  verdict.run.bolt("b3").crash(false);
  askSim(verdict, "b1", { type: "remove", bolt: "b3", cut: null, recovery: null, dryRun: false });
  const missing = { complete: false, bolts: [{}, {}, { name: "b3", source: "missing" }] };
  expect(runsOf(verdict, "b2")).toMatchObject(missing);
  expect(answerTo(verdict, "b2", { type: "run-failures" })).toMatchObject({ ...missing, failing: 1, more: true });
  advance(verdict, 60);
  for (const name of ["b1", "b2"]) restart(verdict, name);
  for (const envoy of [web1, null]) expect(runsOf(verdict, "b2", envoy)).toMatchObject(missing);
  expect(answerTo(verdict, "b2", { type: "run-trend", span: "day" })).toMatchObject(missing);
});

test("numbers that are missing between the runs of a machine are named, and a series does not reach across them", () => {
  const verdict = three();
  for (const number of [1, 2, 6, 7]) report(verdict, web1, "b1", failingRun(number, ["file:/a"]));
  expect(runsOf(verdict, "b2")).toMatchObject({ complete: false, gaps: [{ from: 3, to: 5 }] });
  expect(sinceOf(verdict, "b2")).toEqual([["file:/a", runOf(6).startedMs, 1, false]]);
});

test("runs that the new bolt has dropped are not missing, although the former one keeps older ones", () => {
  const verdict = three();
  failFor(verdict, 3);
  drain(verdict, "b1");
  for (let number = 4; number <= 110; number++) {
    report(verdict, web1, "b2", runOf(number));
    advance(verdict, 0.3);
  }
  advance(verdict, 10);
  const query = { envoy: web1, number: null, status: null, sinceMs: null, beforeMs: null, limit: 100 };
  const { next } = answerTo(verdict, "b3", { type: "runs", bolt: null, query, cursor: null });
  const rest = answerTo(verdict, "b3", { type: "runs", bolt: null, query, cursor: next });
  expect(rest).toMatchObject({ complete: true, runs: [{ number: 3 }, { number: 2 }, { number: 1 }] });
  expect(runsOf(verdict, "b3").complete).toBe(true);
});

test("numbers after an expired run are not missing", () => {
  const verdict = three();
  for (const number of [1, 5]) report(verdict, web1, "b1", runOf(number));
  expect(runsOf(verdict, "b2").gaps).toEqual([{ from: 2, to: 4 }]);
  verdict.run.bolt("b2").clock.jump(31 * 86_400_000);
  advance(verdict, 40);
  expect(runsOf(verdict, "b2")).toMatchObject({ complete: true, runs: [{ number: 5 }, { number: 1 }] });
});

test("the runs of a removed primary come from the copy at its standby", () => {
  const verdict = three(4, "{b3: {peers: {standby: b2}}}");
  const hostnames = [1, 2, 3, 4].map((n) => `web${n}.b1.example.com`);
  for (const envoy of hostnames)
    askSim(verdict, "b1", { type: "reassign", envoy, from: "b1", to: "b3", dryRun: false });
  advance(verdict, 10);
  for (const hostname of hostnames) for (const number of [1, 2, 3]) report(verdict, hostname, "b3", runOf(number));
  advance(verdict, 5);
  verdict.run.bolt("b3").crash(false);
  const removal = askSim(verdict, "b1", { type: "remove", bolt: "b3", cut: null, recovery: null, dryRun: false });
  expect(removal.type).not.toBe("refused");
  advance(verdict, 120);
  const keptBy = (bolt: string): number => {
    const query = { envoy: null, number: null, status: null, sinceMs: null, beforeMs: null, limit: 200 };
    return answerTo(verdict, "b1", { type: "runs", bolt, query, cursor: null }).runs.length;
  };
  expect(keptBy("b1") + keptBy("b2")).toBe(12);
  for (const on of ["b1", "b2"])
    expect(runsOf(verdict, on, null)).toMatchObject({ complete: true, runs: { length: 12 } });
});

test("failing envoys are listed by resource and by the start of their failure, page by page", () => {
  const verdict = three(5);
  for (const n of [1, 2, 3, 4]) report(verdict, `web${n}.b1.example.com`, "b1", failingRun(1, ["file:/a"]));
  report(verdict, "web2.b1.example.com", "b1", failingRun(2, ["file:/a", "file:/new"]));
  const first = answerTo(verdict, "b2", { ...anyFailing, resource: "file:/a", limit: 3 });
  const second = answerTo(verdict, "b3", { ...anyFailing, resource: "file:/a", limit: 3, cursor: first.next });
  expect([...first.envoys, ...second.envoys].map(({ hostname }) => hostname.slice(0, 4)).join()).toBe(
    "web1,web2,web3,web4",
  );
  expect({ total: first.total, next: second.next }).toEqual({ total: 4, next: null });
  expect(answerTo(verdict, "b2", { ...anyFailing, since: runOf(2).startedMs })).toMatchObject({
    total: 1,
    envoys: [{ resource: "file:/new", resources: 2, detail: "file:/new in run 2", boltName: "b1" }],
  });
  expect(askSim(verdict, "b2", { ...anyFailing, cursor: "00" })).toMatchObject({ refusal: { code: "CURSOR_INVALID" } });
});

test("the trend has each hour as it ended, also after a crash", () => {
  const verdict = three(2, "{}", "tier1: 5m, checkin: 10m");
  const lastSteps = (): number[][] =>
    answerTo(verdict, "b2", { type: "run-trend", span: "day" })
      .steps.slice(-3)
      .map(({ envoys, failing, newFailures, runs, failedRuns }) => [envoys, failing, newFailures, runs, failedRuns]);
  report(verdict, web1, "b1", failingRun(1, ["file:/a"]));
  report(verdict, web1, "b1", failingRun(2, ["file:/b"]));
  advance(verdict, 7_200);
  report(verdict, web1, "b1", runOf(3));
  report(verdict, "web2.b1.example.com", "b1", failingRun(1, ["file:/a"]));
  report(verdict, "web2.b1.example.com", "b1", runOf(2));
  const steps = [
    [2, 1, 1, 2, 2],
    [2, 1, 0, 0, 0],
    [2, 0, 1, 3, 1],
  ];
  expect(lastSteps()).toEqual(steps);
  restart(verdict, "b1");
  expect(lastSteps()).toEqual(steps);
  const week = answerTo(verdict, "b3", { type: "run-trend", span: "week" });
  expect(week.complete).toBe(true);
  expect(week.steps.reduce((sum, { runs }) => sum + runs, 0)).toBe(5);
});
