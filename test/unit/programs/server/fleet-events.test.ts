/** Machines that fail their policy: the warning, and what the journal hears of it. */
import { expect, test } from "vitest";
import { createLoggers } from "../../../../src/adapters/os/log.ts";
import { runChecks } from "../../../../src/adapters/checks/checks.ts";
import type { Finding } from "../../../../src/adapters/status/finding.ts";
import { noEnvoys, type Counters } from "../../../../src/core/protocol/fleet.ts";
import type { BoltReport, StatusReport } from "../../../../src/core/protocol/status.ts";
import { FindingLog } from "../../../../src/programs/server/finding-log.ts";
import { noticesOf } from "../../../../src/programs/web/attention.ts";
import { boltReport, east, statusReport } from "../../../support/cli-world.ts";

const minuteMs = 60_000;

function here(counters: Partial<Counters>): BoltReport {
  const all = { ...noEnvoys, envoys: 5_000, ...counters };
  return boltReport({ id: east, name: "east-1", marks: ["this bolt"], counters: all });
}

function there(counters: Partial<Counters>, marks: BoltReport["marks"] = []): BoltReport {
  return boltReport({ marks, linkUp: !marks.includes("stale"), counters: { ...noEnvoys, envoys: 10, ...counters } });
}

function convergenceOf(...bolts: BoltReport[]): Finding | undefined {
  const status = statusReport({ bolts, mode: bolts.length === 1 ? "standalone" : "spanner" });
  return runChecks(status, {}).find(({ check }) => check === "convergence");
}

function journal(unended: readonly string[] = []) {
  const events: string[] = [];
  const logs = createLoggers({ level: "error", format: "pretty", destination: { write: () => undefined } });
  const log = new FindingLog(logs.of("bolt"), (verb, detail) => events.push(`${verb} ${detail}`), unended);
  const see = (nowMs: number, counters: Partial<Counters>, isAllHeard = true): void =>
    log.follow(runChecks(statusReport({ bolts: [here(counters)] }), {}), nowMs, isAllHeard);
  return { log, events, see, unended: () => log.fleet.unended() };
}

test("failed and degraded envoys are a warning, at a server alone and at whichever bolt they are", () => {
  expect(convergenceOf(here({ converged: 4_000, offline: 3 }))).toMatchObject({ result: "ok" });
  expect(convergenceOf(here({ degraded: 1 }))).toMatchObject({ result: "warning", count: 1 });
  expect(convergenceOf(here({ envoys: 0 }), there({ failed: 2 }, ["stale"]))).toMatchObject({ count: 2 });
  expect(convergenceOf(here({}), there({ failed: 2 }, ["stale", "fenced"]))).toMatchObject({ result: "ok" });
  expect(convergenceOf(here({ failed: 1 }), there({ failed: 2, degraded: 4 }))?.says).toBe(
    "7 of 5010 envoys could not apply the policy: 3 failed (1 at east-1, 2 at west-1), 4 degraded (4 at west-1)",
  );
});

test("offline envoys warn above their share of the fleet, or when a site is dark, and are counted either way", () => {
  const fleetOf = (bolts: BoltReport[], facts = {}): Finding | undefined =>
    runChecks(statusReport({ bolts }), facts).find(({ check }) => check === "fleet");
  const resultOf = (...bolts: BoltReport[]): string | undefined => fleetOf(bolts)?.result;
  expect(fleetOf([here({ offline: 100 })])).toMatchObject({ result: "ok", count: 100 });
  expect([250, 251].map((offline) => resultOf(here({ offline })))).toEqual(["ok", "warning"]);
  expect(resultOf(here({ envoys: 2, offline: 1 }))).toBe("warning");
  expect([5, 6].map((offline) => resultOf(here({}), there({ offline })))).toEqual(["ok", "warning"]);
  expect(resultOf(here({}), there({ envoys: 4, offline: 4 }))).toBe("ok");
  expect(fleetOf([here({ offline: 1 })], { offlineShare: 0 })?.result).toBe("warning");
  expect(fleetOf([here({ offline: 5_000 })], { offlineShare: 1 })?.result).toBe("ok");
});

test("envoys warn that no line matches, and so do a server's own while no policy is live", () => {
  const coverageOf = (changes: Partial<StatusReport>): string | undefined =>
    runChecks(statusReport(changes), { versions: [] }).find(({ check }) => check === "policy coverage")?.says;
  const counts = { total: 24, applied: 19, pending: 0, here: { pending: 0, noPolicy: 0 }, uncounted: [] };
  const machines = { ...counts, noPolicy: 5, noPolicyHostnames: ["a", "b", "c"] };
  expect(coverageOf({ machines })).toBe("no line of the live policy matches a, b, c and 2 more");
  expect(coverageOf({ machines: { ...machines, noPolicy: 0 } })).toBeUndefined();
  expect(coverageOf({ policy: null })).toBe("no published policy is available for 12 envoys of this server");
  expect(coverageOf({ policy: null, bolts: [here({ envoys: 0 })] })).toBeUndefined();
});

test.each(["failed", "degraded"])("the pages lead from the warning to the envoys that are %s", (state) => {
  const status = statusReport({ bolts: [here({}), there({ [state]: 1 })] });
  const notices = noticesOf({ ...status, findings: runChecks(status, {}) });
  expect(notices).toMatchObject([{ title: "Envoys are failing", link: { to: "/envoys?status=failed,degraded" } }]);
});

test("the journal hears of a failure while the check warns of drift", () => {
  const { events, see } = journal();
  for (const [step, failed] of [0, 0, 1, 1].entries()) see(step * minuteMs, { failed, diverged: 5 });
  expect(events.map((event) => event.split(":")[0])).toEqual([
    "check-warning Envoys are changed back in every run",
    "check-warning Envoys are failing",
  ]);
});

test("the journal hears that envoys begin to fail, that twice as many do, and that it has ended", () => {
  const { events, see } = journal();
  for (const [step, failed] of [0, 2, 3, 4, 1, 2, 0, 0].entries()) see(step * minuteMs, { failed });
  expect(events.map((event) => event.replace(/ of 5000.*/u, ""))).toEqual([
    ...[2, 4, 2].map((count) => `check-warning Envoys are failing: ${count}`),
    "check-ok convergence is ok again",
  ]);
});

test.each([
  ["failed", "convergence"],
  ["offline", "fleet"],
])("envoys that are %s on and off for hours make few events, and the last one is true", (state, check) => {
  const { events, see } = journal();
  for (let step = 0; step < 1_080; step++) see(step * 10_000, { [state]: [0, 300, 700, 3_000][step % 4] });
  // Three hours: three at once and six more, each of beginnings, doublings and ends.
  expect(events.length).toBeLessThanOrEqual(28);
  expect(events.at(-1)).toMatch(/^check-warning/u);
  for (let minute = 180; minute <= 210; minute++) see(minute * minuteMs, {});
  expect(events.at(-1)).toMatch(`check-ok ${check} is ok again, and has been for`);
  see(211 * minuteMs, { [state]: 300 });
  expect(events.at(-1)).toMatch(/^check-warning/u);
});

test("a restart neither repeats the event nor ends it before all bolts are heard, and its end still comes", () => {
  const before = journal();
  before.see(0, { failed: 9 });
  const { events, see, unended } = journal(before.unended());
  see(0, {}, false);
  see(1, { failed: 2 }, false);
  see(2, { failed: 9 });
  expect(events).toEqual([]);
  const later = journal(unended());
  later.see(0, {});
  expect({ events: later.events, unended: later.unended() }).toEqual({
    events: ["check-ok convergence is ok again"],
    unended: [],
  });
});

test.each([
  [[east], "peer east-1 is ok again"],
  [[], "peer east-1 is no longer checked, because that bolt is out of the spanner"],
])("the end of a problem with a bolt says whether that bolt has recovered", (bolts, says) => {
  const { log, events } = journal();
  log.follow([{ check: "peer east-1", result: "warning", says: "it is silent", next: "start it", bolt: east }], 0);
  log.follow([], minuteMs, true, statusReport({ bolts: bolts.map((id) => boltReport({ id })) }));
  expect(events.at(-1)).toBe(`check-ok ${says}`);
});
