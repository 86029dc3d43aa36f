/** For which machines a move waits, and how the other bolts see a bolt at the end of its drain. */
import { expect, test } from "vitest";
import type { Verdict } from "../../../../../../../sim/play/play.ts";
import type { MoveReport } from "../../../../../../../src/core/protocol/moves.ts";
import { playLines } from "../../../../../../support/play-lines.ts";
import { advance, askSim } from "../../../../../../support/sim-fleet.ts";

const hostname = "web1.b1.example.com";
const off = `  - {at: 60s, fault: agent-crash, envoys: ${hostname}}`;

function site(steps: readonly string[], bolts = ""): Verdict {
  const lines = [
    "name: site",
    `bolts: {count: 3, tier1: 30s, checkin: 10s${bolts}}`,
    "steps:",
    "  - {at: 0s, do: found, on: b1}",
    "  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}",
    "  - {at: 10s, do: publish, on: b1, says: one}",
    '  - {at: 20s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com", beside: b1}',
  ];
  return playLines([...lines, ...steps, "settle: 40s"], { inBytes: true, skipsAudit: true });
}

function drain(verdict: Verdict, type: "start" | "status"): MoveReport {
  const request = type === "start" ? { type, to: null, perS: 50, dryRun: false } : { type };
  const answer = askSim(verdict, "b1", { type: "drain", bolt: "b1", to: "b2", request });
  if (answer.type !== "drain") throw new Error(JSON.stringify(answer));
  return answer.report;
}

function rebalance(verdict: Verdict, dryRun: boolean) {
  const answer = askSim(verdict, "b3", { type: "rebalance", request: { type: "rebalance", perS: 50, dryRun } });
  if (answer.type !== "rebalance") throw new Error(JSON.stringify(answer));
  return { complete: answer.complete, ofB1: answer.bolts.find(({ name }) => name === "b1")?.report };
}

test("a drain ends without a machine that is off, and the bolt is vacant for all even if it loses power at once", () => {
  const verdict = site([off]);
  drain(verdict, "start");
  for (let tenths = 0; tenths < 100 && drain(verdict, "status").state !== "drained"; tenths++) advance(verdict, 0.1);
  expect(drain(verdict, "status")).toMatchObject({ state: "drained", underway: 1, unawaited: 1, stragglers: [] });
  verdict.run.bolt("b1").crash(true);
  for (const seconds of [0, 120]) {
    advance(verdict, seconds);
    for (const on of ["b2", "b3"]) expect(verdict.run.bolt(on).status()?.bolts[0]?.isVacant, on).toBe(true);
  }
  expect(verdict.run.bolt("b3").status()?.bolts[0]?.awaited).toBe(0);
});

test("a view names a draining bolt for as long as machines are listed there", () => {
  const verdict = site([
    "  - {at: 60s, do: drain, on: b1, bolt: b1}",
    "  - {at: 60100ms, do: drain-order, on: b1, bolt: b1, order: pause}",
  ]);
  const occupied = (): unknown[] => {
    const answer = askSim(verdict, "b1", { type: "all-views" });
    return answer.type === "all-views" ? answer.views.flatMap(({ view }) => view?.occupied ?? []) : [answer];
  };
  const { id } = verdict.run.bolt("b1");
  expect(occupied()).toEqual([id, id]);
  drain(verdict, "start");
  advance(verdict, 10);
  expect(occupied()).toEqual([]);
});

test("a drain waits for a machine that has asked since its hand-over, and has not arrived", () => {
  const verdict = site([off]);
  drain(verdict, "start");
  advance(verdict, 10);
  verdict.run.bolt("b2").crash(true);
  verdict.run.envoys.get(hostname)?.start();
  advance(verdict, 90);
  expect(drain(verdict, "status")).toMatchObject({ state: "draining", stragglers: [{ hostname, why: "NOT_ARRIVED" }] });
});

test("a rebalance does not wait for a machine that is off", () => {
  const verdict = site([off, `  - {at: 61s, do: pin, on: b1, hostname: ${hostname}, to: b2}`]);
  rebalance(verdict, false);
  advance(verdict, 5);
  expect(rebalance(verdict, true).ofB1).toMatchObject({ left: 0, underway: 1, unawaited: 1, stragglers: [] });
});

test("a drained bolt leaves a rebalance complete, and begins none", () => {
  const verdict = site(["  - {at: 60s, do: drain, on: b1, bolt: b1}"]);
  expect(rebalance(verdict, false)).toMatchObject({ complete: true, ofB1: { state: "active", left: 0 } });
});

test("a plan names the bolt to which policy.accept lets no machine go", () => {
  const verdict = site(
    [`  - {at: 61s, do: pin, on: b1, hostname: ${hostname}, to: b2}`],
    ", each: {b1: {accept: [b3]}}",
  );
  expect(rebalance(verdict, true).ofB1).toMatchObject({ left: 0, barred: [verdict.run.bolt("b2").id] });
});
