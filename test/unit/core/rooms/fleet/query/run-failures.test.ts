/** Which resources fail now, as any bolt says. */
import { expect, test } from "vitest";
import type { Verdict } from "../../../../../../sim/play/play.ts";
import type { AdminAnswer } from "../../../../../../src/core/protocol/admin.ts";
import { advance, askSim } from "../../../../../support/sim-fleet.ts";
import { failingRun, report, runOf } from "../../../../../support/sim-runs.ts";
import { playLines } from "../../../../../support/play-lines.ts";

type Failures = Extract<AdminAnswer, { type: "run-failures" }>;

function three(envoys: number, each = "{}"): Verdict {
  return playLines([
    "name: three",
    `bolts: {count: 3, tier1: 5s, checkin: 5s, each: ${each}}`,
    "steps:",
    "  - {at: 0s, do: found, on: b1}",
    "  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}",
    `  - {at: 30s, do: enroll, on: b1, envoys: ${envoys}, hostname: "web{n}.b1.example.com"}`,
    `  - {at: 30s, do: enroll, on: b1, envoys: ${envoys}, hostname: "app{n}.b2.example.com"}`,
    "settle: 60s",
  ]);
}

function failuresOf(verdict: Verdict, on: string): Failures {
  const answer = askSim(verdict, on, { type: "run-failures" });
  if (answer.type !== "run-failures") throw new Error(JSON.stringify(answer));
  return answer;
}

test("resources are counted over the newest run of each envoy, wherever it is served", () => {
  const verdict = three(4);
  report(verdict, "web1.b1.example.com", "b1", failingRun(2, ["file:/a", "file:/b"]));
  report(verdict, "web2.b1.example.com", "b1", failingRun(3, ["file:/a"]));
  report(verdict, "app1.b2.example.com", "b2", failingRun(4, ["file:/a"]));
  // All of it failed, and nothing could be applied.
  report(
    verdict,
    "app2.b2.example.com",
    "b2",
    failingRun(5, ["file:/b"], { counts: { ...runOf(5).counts, ok: 0, changed: 0, failed: 1 } }),
  );
  report(verdict, "app3.b2.example.com", "b2", runOf(6, { error: "no catalog", outcomes: [] }));
  // It failed once and is well by now.
  report(verdict, "web3.b1.example.com", "b1", failingRun(7, ["file:/a", "file:/c"]));
  report(verdict, "web3.b1.example.com", "b1", runOf(8));
  // No heartbeat has told of these runs yet.
  const answers = ["b1", "b2", "b3"].map((on) => failuresOf(verdict, on));
  for (const { failures, failing: count, more, complete } of answers) {
    expect({ count, more, complete }).toEqual({ count: 5, more: false, complete: true });
    expect(failures).toEqual([
      {
        resource: "file:/a",
        envoys: 3,
        detail: "file:/a in run 4",
        sinceMs: runOf(2).startedMs,
        sinceVersion: 1,
        isSinceExact: false,
        example: expect.objectContaining({ hostname: "app1.b2.example.com", number: 4 }) as object,
      },
      {
        resource: "file:/b",
        envoys: 2,
        detail: "file:/b in run 5",
        sinceMs: runOf(2).startedMs,
        sinceVersion: 1,
        isSinceExact: false,
        example: expect.objectContaining({ hostname: "app2.b2.example.com", number: 5 }) as object,
      },
      {
        resource: null,
        envoys: 1,
        detail: "no catalog",
        sinceMs: runOf(6).startedMs,
        sinceVersion: 1,
        isSinceExact: false,
        example: expect.objectContaining({ hostname: "app3.b2.example.com", number: 6 }) as object,
      },
    ]);
  }
});

test("a bolt that does not answer is named, and its envoys are failing ones that are not counted", () => {
  const verdict = three(2);
  report(verdict, "web1.b1.example.com", "b1", failingRun(2, ["file:/a"]));
  report(verdict, "app1.b2.example.com", "b2", failingRun(3, ["file:/a"]));
  advance(verdict, 20);
  verdict.run.bolt("b2").crash(false);
  const { failures, failing: count, more, complete, bolts } = failuresOf(verdict, "b3");
  expect({ count, more, complete }).toEqual({ count: 2, more: true, complete: false });
  expect(failures).toMatchObject([{ resource: "file:/a", envoys: 1 }]);
  expect(bolts.map(({ source }) => source)).toEqual(["live", "missing", "live"]);
});

test("an envoy is counted however many runs others have reported since, and however many resources fail on them", () => {
  const verdict = three(3);
  report(verdict, "web1.b1.example.com", "b1", failingRun(2, ["file:/old"]));
  const long = Array.from({ length: 20 }, (_, at) => `file:/${at}/${"x".repeat(400)}`);
  for (let number = 3; number < 40; number++) report(verdict, "web2.b1.example.com", "b1", failingRun(number, long));
  verdict.run.bolt("b1").crash(false);
  verdict.run.bolt("b1").start();
  advance(verdict, 20);
  const { more, failures, failing } = failuresOf(verdict, "b2");
  expect({ more, failures: failures.length, failing }).toEqual({ more: false, failures: 21, failing: 2 });
  expect(failures.filter(({ sinceMs }) => sinceMs === runOf(3).startedMs)).toHaveLength(20);
});

test("the failures of a lost bolt are read from its copy, and its runs stay under its name", () => {
  const verdict = three(1, "{b1: {peers: {standby: b2}}}");
  const envoy = "web1.b1.example.com";
  const run = failingRun(2, ["file:/a"]);
  report(verdict, envoy, "b1", run);
  advance(verdict, 20);
  verdict.run.bolt("b1").crash(false);
  for (const on of ["b2", "b3"])
    expect(failuresOf(verdict, on)).toMatchObject({
      failures: [{ resource: "file:/a" }],
      more: false,
      complete: false,
    });
  askSim(verdict, "b2", { type: "promote", bolt: null, withoutCopy: false, dryRun: false });
  advance(verdict, 30);
  report(verdict, envoy, "b2", run);
  for (const on of ["b2", "b3"]) {
    expect(failuresOf(verdict, on).complete).toBe(true);
    expect(askSim(verdict, on, { type: "run-show", envoy, number: 2 })).toMatchObject({ run: { boltName: "b1" } });
  }
});

test("the start of a failure is not exact while it is unknown on any of its machines", () => {
  const verdict = three(1);
  report(verdict, "web1.b1.example.com", "b1", failingRun(1, ["file:/a", "file:/b"]));
  report(verdict, "app1.b2.example.com", "b2", failingRun(9, ["file:/a"]));
  expect(failuresOf(verdict, "b3").failures).toMatchObject([
    { resource: "file:/a", sinceMs: runOf(1).startedMs, isSinceExact: false },
    { resource: "file:/b", isSinceExact: true },
  ]);
});
