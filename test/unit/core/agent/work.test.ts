/** The agent's work beside its contacts: when it applies, what it tells, what survives. */
import { expect, test } from "vitest";
import { firstPlacement, handedTo } from "../../../../src/core/fleet-model/placement.ts";
import type { AppliedRun } from "../../../../src/core/fleet-model/run.ts";
import { Work } from "../../../../src/core/agent/work.ts";
import { required } from "../../../../src/core/kernel/assert.ts";
import { micros, ofMs } from "../../../../src/core/kernel/time.ts";
import { runOf } from "../../../support/durable-writes.ts";
import {
  assignment,
  bolt,
  catalog,
  counts,
  east,
  intervalMs,
  same,
  servedAgent,
  west,
} from "../../../support/agent-harness.ts";

test("another policy is on disk and applied at once, then again with each check-in", () => {
  const harness = servedAgent();
  harness.respond = bolt("1");
  harness.pass(1_000);
  expect(harness.work?.policy?.catalog?.fingerprint).toBe("1".repeat(32));
  expect(harness.applied.map(({ trigger }) => trigger)).toEqual(["policy"]);
  harness.pass(10 * intervalMs);
  const checkIns = harness.requests().filter(({ type }) => type === "check-in").length;
  expect(checkIns).toBeGreaterThanOrEqual(9);
  expect(harness.applied.slice(1).every(({ trigger }) => trigger === "interval")).toBe(true);
  expect(Math.abs(harness.applied.length - checkIns)).toBeLessThanOrEqual(1);
  harness.respond = bolt("2");
  harness.pass(2 * intervalMs);
  expect(
    harness.applied.some(({ trigger, catalog: { fingerprint } }) => trigger === "policy" && fingerprint[0] === "2"),
  ).toBe(true);
});

test("SK-5 a catalog that cannot be read replaces none that can, and each run says so until that is over", () => {
  const harness = servedAgent();
  const told = bolt("1");
  harness.respond = told;
  harness.pass(intervalMs);
  const unreadable = { fingerprint: "2".repeat(32), bytes: Uint8Array.of(1, 99) };
  harness.respond = (request) =>
    request.type === "report" ? told(request) : { ...same, type: "policy", version: 2, catalog: unreadable };
  const before = harness.applied.length;
  harness.pass(10 * intervalMs);
  const after = harness.applied.slice(before);
  expect(after.length).toBeGreaterThanOrEqual(9);
  expect(after.map(({ catalog: { fingerprint } }) => fingerprint[0]).every((digit) => digit === "1")).toBe(true);
  expect(after.filter(({ trigger }) => trigger === "policy")).toHaveLength(1);
  expect(harness.work?.policy).toMatchObject({ version: 1, catalog: catalog("1") });
  expect(harness.refused).toMatchObject({ version: 2 });
  const why = /^POLICY_TOO_NEW: .*version 2 .*unknown kind.* goes on with version 1; upgrade it\.$/u;
  const last = harness.work?.last;
  expect(last?.outcomes).toMatchObject([{ id: "policy", result: "failed" }]);
  expect(last?.outcomes[0]?.detail).toMatch(why);
  expect(last).toMatchObject({ error: null, policyVersion: 1, refusedPolicy: 2, counts: { failed: 1 } });
  harness.respond = told;
  harness.pass(3 * intervalMs);
  expect({ refused: harness.refused, failed: harness.work?.last?.counts.failed }).toEqual({ refused: null, failed: 0 });
});

test("SK-5 without a catalog to keep an agent takes the one it cannot read, so that its runs say why", () => {
  const harness = servedAgent();
  const unreadable = { fingerprint: "2".repeat(32), bytes: Uint8Array.of(1, 99) };
  harness.respond = () => ({ ...same, type: "policy", version: 2, catalog: unreadable });
  harness.pass(1_000);
  expect(harness.applied.map(({ catalog: { fingerprint } }) => fingerprint[0])).toEqual(["2"]);
});

test("runs that take longer than an interval leave the machine in peace between them", () => {
  const harness = servedAgent();
  harness.respond = bolt("1");
  harness.runMs = 2 * intervalMs;
  harness.outcome = counts(1);
  // The bolt is told, and then there is nothing left to wait for.
  harness.pass(1_000);
  expect({ applied: harness.applied.length, reports: harness.reports(), isSettled: harness.agent.isSettled() }).toEqual(
    { applied: 1, reports: [1], isSettled: true },
  );
  harness.pass(30 * intervalMs);
  expect(harness.applied.length).toBeLessThanOrEqual(1 + 30 / 2.5);
  const rests = harness.begunAt.slice(1).map((at, before) => at - required(harness.begunAt[before], "one before"));
  expect(Math.min(...rests) / ofMs(intervalMs)).toBeGreaterThanOrEqual(2.5);
  expect(harness.applied.length).toBeGreaterThanOrEqual(30 / 4);
});

test("EV-6 T38 without any bolt the machine is kept as the last policy says, also after a restart", () => {
  const harness = servedAgent();
  harness.respond = bolt("1");
  harness.pass(intervalMs);
  harness.respond = () => null;
  harness.restart();
  const before = harness.applied.length;
  harness.pass(intervalMs * 10);
  expect(harness.applied.length - before).toBeGreaterThanOrEqual(2);
  expect(harness.applied.at(-1)?.catalog.fingerprint).toBe("1".repeat(32));
});

test("what a bolt knows already is not told", () => {
  const harness = servedAgent();
  harness.respond = bolt("1");
  harness.pass(5 * intervalMs);
  expect(harness.reports()).toEqual([1]);
  harness.outcome = counts(1);
  harness.pass(3 * intervalMs);
  const busy = harness.reports().length;
  expect(busy).toBeGreaterThanOrEqual(3);
  harness.outcome = {};
  harness.pass(5 * intervalMs);
  expect(harness.reports().length).toBe(busy + 1);
  harness.outcome = counts(0, 1);
  harness.pass(5 * intervalMs);
  expect(harness.reports().length).toBe(busy + 2);
});

test("EV-8 runs that nobody takes wait on the disk, the newest 20, and are told in order once someone does", () => {
  const harness = servedAgent();
  harness.respond = bolt("1");
  harness.pass(1_000);
  harness.outcome = counts(1);
  harness.respond = (request) => (request.type === "report" ? null : bolt("1")(request));
  harness.pass(60 * intervalMs);
  const waiting = required(harness.work, "work was kept").queue.map(({ number }) => number);
  expect(waiting).toHaveLength(20);
  expect([...waiting].sort((a, b) => a - b)).toEqual(waiting);
  harness.restart();
  harness.sent = [];
  harness.outcome = {};
  harness.respond = bolt("1");
  harness.pass(3 * intervalMs);
  expect(harness.reports().slice(0, 20)).toEqual(waiting);
  expect(harness.work?.queue).toEqual([]);
});

test("an agent that is told to wait with its runs still checks in, however often it applies its policy", () => {
  const harness = servedAgent();
  const refusal = { code: "BUSY", message: "" } as const;
  harness.respond = (request) => {
    return request.type === "report" ? { type: "wait", retryMs: 3 * intervalMs, refusal } : bolt("1")(request);
  };
  harness.pass(30 * intervalMs);
  const asked = harness.requests().map(({ type }) => type);
  expect(asked.filter((ask) => ask === "check-in").length).toBeGreaterThanOrEqual(9);
  expect(asked.join(" ")).not.toContain("report report");
});

test("EV-8 T30 a report without an answer is told again with its number, and dropped once it is taken", () => {
  const harness = servedAgent();
  let lost = 2;
  harness.respond = (request) => (request.type === "report" && lost-- > 0 ? null : bolt("1")(request));
  harness.pass(3 * intervalMs);
  expect(harness.reports()).toEqual([1, 1, 1]);
  expect(harness.work).toMatchObject({ queue: [], last: { number: 1 } });
});

test("EV-8 an agent with an older disk numbers its runs above those its bolt holds", () => {
  const harness = servedAgent({ policy: { version: 1, catalog: catalog("1") }, queue: [], last: runOf(2) });
  harness.outcome = counts(1);
  let highest = 9;
  harness.respond = (request) => {
    if (request.type !== "report") return same;
    highest = Math.max(highest, request.run.number);
    return { type: "noted", last: highest };
  };
  harness.pass(1_000);
  expect(harness.reports()).toEqual([3, 10]);
  expect(harness.work).toMatchObject({ queue: [], last: { number: 10 } });
  // One that always claims to hold more does not make it talk for ever.
  harness.sent = [];
  harness.respond = (request) => (request.type === "report" ? { type: "noted", last: 1_000_000 + highest++ } : same);
  harness.pass(2 * intervalMs);
  expect(harness.reports().length).toBeLessThanOrEqual(6);
});

test("EV-8 a bolt that does not know the run told last is told it again, once", () => {
  const harness = servedAgent({ policy: { version: 1, catalog: catalog("1") }, queue: [], last: runOf(7) });
  harness.outcome = { fingerprint: runOf(7).fingerprint };
  let knows = false;
  harness.respond = (request) => {
    if (request.type === "report") knows = true;
    return request.type === "report" ? { type: "noted", last: request.run.number } : { ...same, wantsRun: !knows };
  };
  harness.pass(5 * intervalMs);
  expect(harness.reports()).toEqual([7]);
});

test("CV-13 asked over its stream it checks in, and runs once when the answer tells of a push", () => {
  const harness = servedAgent();
  harness.respond = bolt("1");
  harness.pass(1_000);
  harness.sent = [];
  harness.applied = [];
  harness.agent.onPush();
  expect(harness.requests().map(({ type }) => type)).toEqual(["check-in"]);
  expect(harness.applied).toEqual([]);
  let isWaiting = true;
  harness.respond = (request) => {
    if (request.type === "check-in" && request.push === 7) isWaiting = false;
    return { ...same, push: isWaiting ? 7 : 0 };
  };
  harness.agent.onPush();
  expect(harness.applied.map(({ trigger }) => trigger)).toEqual(["push"]);
  harness.pass(1.2 * intervalMs);
  expect(harness.applied.map(({ trigger }) => trigger)).toEqual(["push", "interval"]);
  expect(isWaiting).toBe(false);
});

test("CV-13 sent to another bolt with a push, it runs as if it had been pushed there", () => {
  const harness = servedAgent();
  harness.respond = bolt("1");
  harness.pass(1_000);
  harness.applied = [];
  const next = handedTo(firstPlacement(east), west);
  const said = assignment(east, next);
  harness.respond = (request) =>
    request.type === "check-in" && request.held.owner === east
      ? { type: "placed", assignment: said, isPushed: true }
      : same;
  harness.agent.onPush();
  expect(harness.sent.at(-1)?.request).toMatchObject({ held: next });
  expect(harness.applied.map(({ trigger }) => trigger)).toEqual(["push"]);
});

test("EV-8 an agent that is put off has settled, with the runs that nobody took still waiting", () => {
  const refusal = { code: "NOT_A_MEMBER", message: "Not now." } as const;
  for (const says of ["wait", "refused"] as const) {
    const harness = servedAgent();
    harness.respond = bolt("1");
    harness.pass(1);
    expect(harness.agent.isSettled()).toBe(true);
    harness.restart();
    harness.outcome = counts(1);
    harness.respond = () => (says === "wait" ? { type: says, retryMs: 5_000, refusal } : { type: says, refusal });
    harness.pass(0);
    expect({ isSettled: harness.agent.isSettled(), queue: harness.work?.queue.length }).toEqual({
      isSettled: true,
      queue: 1,
    });
  }
  const late = servedAgent();
  late.respond = (request) =>
    request.type === "report" ? { type: "wait", retryMs: 5_000, refusal } : bolt("1")(request);
  late.pass(1);
  expect({ isSettled: late.agent.isSettled(), queue: late.work?.queue.length }).toEqual({ isSettled: true, queue: 1 });
});

test("EV-8 a run that ends while the oldest of 20 is being told costs no other one its turn", () => {
  const work = new Work({ work: null, unfinished: 0, isOnce: false }, 0);
  const end = (at: number): unknown =>
    work.onApplied(runOf(at, { counts: { ok: 1, changed: 1, failed: 0, skipped: 0 } }), micros(at));
  for (let at = 1; at <= 20; at++) end(at);
  const told = [required(work.nextReport(), "one waits").number];
  end(21);
  work.onNoted(1);
  for (let run = work.nextReport(); run !== undefined; run = work.nextReport()) {
    told.push(run.number);
    work.onNoted(run.number);
  }
  expect(told).toEqual(Array.from({ length: 21 }, (_, at) => at + 1));
});

test("a push tells why it fails now, though the same resource failed before", () => {
  const applied = (why: string, trigger: AppliedRun["trigger"]): AppliedRun => ({
    trigger,
    fingerprint: "f".repeat(32),
    policyVersion: 1,
    startedMs: 1,
    tookMs: 1,
    error: null,
    counts: { ok: 1, changed: 0, failed: 1, skipped: 0 },
    outcomes: [{ id: "package nginx", result: "failed", detail: why }],
  });
  const work = new Work({ work: null, unfinished: 0, isOnce: false }, 0);
  work.onApplied(applied("PACKAGE_UNKNOWN", "policy"), micros(1));
  work.onNoted(1);
  work.onApplied(applied("STORAGE_FULL", "interval"), micros(2));
  expect(work.nextReport()).toBeUndefined();
  work.onApplied(applied("STORAGE_FULL", "push"), micros(3));
  expect(work.nextReport()?.outcomes[0]?.detail).toBe("STORAGE_FULL");
});
