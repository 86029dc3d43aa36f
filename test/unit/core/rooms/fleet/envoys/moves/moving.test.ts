/** Envoys between two bolts in lists, counts and drains, while the copies of fleets are older than the move. */
import { expect, test } from "vitest";
import type { Verdict } from "../../../../../../../sim/play/play.ts";
import { runChecks } from "../../../../../../../src/adapters/checks/checks.ts";
import { boltState } from "../../../../../../../src/adapters/status/bolt-state.ts";
import { required } from "../../../../../../../src/core/kernel/assert.ts";
import type { AdminAnswer } from "../../../../../../../src/core/protocol/admin.ts";
import { allEnvoys } from "../../../../../../../src/core/protocol/envoys.ts";
import { playLines } from "../../../../../../support/play-lines.ts";
import { advance, askSim, fanOut, listOf, local, ownersOf } from "../../../../../../support/sim-fleet.ts";

const hostname = "web1.b1.example.com";
const off = `  - {at: 100s, fault: agent-crash, envoys: ${hostname}}`;
const all = ["b1", "b2", "b3"];
const startOfDrain = { type: "start", to: null, perS: 50, dryRun: false } as const;

function site(...steps: string[]): Verdict {
  const lines = [
    "name: site",
    "bolts: {count: 3, also: [new], tier1: 30s}",
    "steps:",
    "  - {at: 0s, do: found, on: b1}",
    "  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}",
    '  - {at: 20s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com", beside: b3}',
  ];
  return playLines([...lines, ...steps, "settle: 90s"], { inBytes: true });
}

function reassign(verdict: Verdict, from: string, to: string): AdminAnswer {
  return askSim(verdict, from, { type: "reassign", envoy: hostname, from, to, dryRun: false });
}

/** Every list of these bolts has the envoy once, and so. */
function expectListed(verdict: Verdict, bolts: readonly string[], where: string): void {
  const ways = [{ readPreference: fanOut }, { readPreference: local }, { readPreference: local, offset: 0 }];
  for (const on of bolts) {
    for (const way of ways) {
      const listed = listOf(verdict, on, way).envoys.filter((one) => one.hostname === hostname);
      const places = listed.map(({ moving, boltName }) => (moving ? `${moving.fromName} to ${boltName}` : boltName));
      expect(places, `${on} ${JSON.stringify(way)}`).toEqual([where]);
    }
    expect(verdict.run.bolt(on).status()?.moving).toBe(where.includes(" to ") ? 1 : undefined);
  }
}

function totals(verdict: Verdict): unknown[] {
  const answers = all.map((on) =>
    askSim(verdict, on, { type: "envoy-counts", bolt: null, filter: allEnvoys, at: null }),
  );
  return answers.map((answer) => ("total" in answer ? answer.total : answer));
}

test("QU-13 a machine that is off is moving in every list, once, for as long as it takes", () => {
  const verdict = site(off);
  reassign(verdict, "b1", "b2");
  for (const seconds of [0, 20, 20, 1_200]) {
    advance(verdict, seconds);
    expectListed(verdict, all, "b1 to b2");
    expect(totals(verdict)).toEqual([2, 2, 2]);
  }
  const shown = askSim(verdict, "b3", { type: "envoy-show", envoy: hostname, readPreference: local });
  expect(shown.type === "envoy" && shown.envoy.moving?.sinceMs).toBeGreaterThan(0);
  expect(listOf(verdict, "b3", { readPreference: local, offset: 1 }).envoys).toMatchObject([{ boltName: "b1" }]);
  verdict.run.envoys.get(hostname)?.start();
  advance(verdict, 15);
  expectListed(verdict, all, "b2");
});

test("a machine that stays moving counts as offline, and fails as in its last run until it is removed", () => {
  const verdict = site(
    `  - {at: 25s, fault: resource-fails, envoys: ${hostname}, resource: file /etc/scenario}`,
    "  - {at: 30s, do: publish, on: b1, says: one}",
    "  - {at: 40s, do: push, on: b1}",
    off,
  );
  const warningsAt = (on: string): string[] =>
    runChecks(required(verdict.run.bolt(on).status(), "no status"), {}).flatMap(({ check, result }) =>
      result === "warning" && ["fleet", "convergence"].includes(check) ? check : [],
    );
  const failing = { type: "run-failing", resource: null, since: null, cursor: null, limit: 10 } as const;
  reassign(verdict, "b1", "b2");
  advance(verdict, 1_200);
  for (const on of all) {
    expect(warningsAt(on)).toEqual(["fleet", "convergence"]);
    expect(askSim(verdict, on, failing)).toMatchObject({ envoys: [{ hostname, boltName: "b2" }], more: false });
  }
  askSim(verdict, "b1", { type: "take-out", envoy: hostname, kind: "remove", dryRun: false });
  advance(verdict, 1);
  expect(all.map(warningsAt)).toEqual([[], [], []]);
  expect(askSim(verdict, "b3", { type: "run-failures" })).toMatchObject({ failing: 0, failures: [] });
});

test("QU-13 an arrival is known everywhere within a second, and never unknown afterwards", () => {
  const verdict = site();
  reassign(verdict, "b1", "b2");
  advance(verdict, 1);
  expect(verdict.run.bolt("b1").bolt()?.ledger.underway()).toBe(0);
  expect(
    verdict.run
      .bolt("b3")
      .status()
      ?.bolts.map(({ counters }) => counters.envoys),
  ).toEqual([1, 1, 0]);
  for (let look = 0; look < 10; look++) {
    expectListed(verdict, all, "b2");
    expect(totals(verdict)).toEqual([2, 2, 2]);
    advance(verdict, 15);
  }
});

test("QU-13 a move outlives its source and a restart of all others", () => {
  const verdict = site(off);
  reassign(verdict, "b1", "b2");
  for (const name of all) verdict.run.bolt(name).crash(false);
  for (const name of ["b2", "b3"]) verdict.run.bolt(name).start();
  advance(verdict, 60);
  expectListed(verdict, ["b2", "b3"], "b1 to b2");
});

test("QU-13 a moving envoy is reassigned at its target, and is in no list once it is taken out", () => {
  const verdict = site(off);
  reassign(verdict, "b1", "b2");
  expect(reassign(verdict, "b1", "b3")).toMatchObject({
    refusal: { code: "PLACEMENT_CHANGED", next: `vigocli spanner bolt reassign ${hostname} --from b2 --to b3` },
  });
  expect(reassign(verdict, "b2", "b3").type).toBe("reassigned");
  expectListed(verdict, all, "b2 to b3");
  for (const on of all)
    expect(askSim(verdict, on, { type: "expected" })).toMatchObject({ envoys: [{ boltName: "b3" }] });
  askSim(verdict, "b1", { type: "take-out", envoy: hostname, kind: "remove", dryRun: false });
  expect(totals(verdict)).toEqual([1, 1, 1]);
});

test("QU-13 a bolt that has missed an arrival ends the move when the envoy is taken out", () => {
  const verdict = site(
    "  - {at: 60s, fault: bridge, groups: [[b2], [b3]], by: b1, until: 200s}",
    `  - {at: 150s, do: reassign, on: b1, envoy: ${hostname}, from: b1, to: b3}`,
    `  - {at: 152s, do: take-out, on: b3, envoy: ${hostname}}`,
  );
  expect(totals(verdict)).toEqual([1, 1, 1]);
});

test("QU-13 a bolt that has missed an arrival ends the move when the envoy has moved on", () => {
  const verdict = site(
    "  - {at: 30s, do: admit, bolts: [new], by: b1}",
    "  - {at: 60s, fault: bridge, groups: [[b2], [b3, new]], by: b1, until: 200s}",
    `  - {at: 150s, do: reassign, on: b1, envoy: ${hostname}, from: b1, to: b3}`,
    `  - {at: 152s, do: reassign, on: b3, envoy: ${hostname}, from: b3, to: new}`,
  );
  expectListed(verdict, all, "new");
});

test("an offer whose answer came too late moves nobody while its source is there", () => {
  const verdict = site(
    "  - {at: 100s, fault: delay, by: 6s..6s, from: b2, to: b1, until: 102s}",
    `  - {at: 100s, do: reassign, on: b1, envoy: ${hostname}, from: b1, to: b2, id: late}`,
    "  - {at: 120s, fault: bridge, groups: [[b1], [b3]], by: b2, until: 20m}",
  );
  expect(verdict.run.answers.get("late")).toBe("TARGET_UNAVAILABLE");
  expect([...(verdict.run.bolt("b2").bolt()?.ledger.expectedEnvoys() ?? [])]).toHaveLength(1);
  expect(ownersOf(verdict)).toEqual(["b1", "b1"]);
  expectListed(verdict, all, "b1");
  expect(reassign(verdict, "b2", "b3")).toMatchObject({ refusal: { code: "PLACEMENT_CHANGED" } });
});

test("a drain hands a moving envoy on, and a third bolt sends its agent to a target it never knew", () => {
  const verdict = site(
    off,
    "  - {at: 110s, do: admit, bolts: [new], by: b1}",
    `  - {at: 120s, do: reassign, on: b1, envoy: ${hostname}, from: b1, to: b2}`,
    "  - {at: 130s, do: drain, on: b2, bolt: b2, to: new}",
  );
  for (const name of ["b1", "b2"]) verdict.run.bolt(name).crash(false);
  verdict.run.envoys.get(hostname)?.start();
  advance(verdict, 120);
  expect(ownersOf(verdict)[0]).toBe("new");
});

test("QU-13 no list lacks or doubles a machine at any moment of a drain", () => {
  const verdict = site(off);
  askSim(verdict, "b1", { type: "drain", bolt: "b1", to: "b2", request: startOfDrain });
  for (let look = 0; look < 40; look++) {
    advance(verdict, 0.1);
    for (const readPreference of [local, fanOut])
      for (const on of all) expect(listOf(verdict, on, { readPreference }).envoys).toHaveLength(2);
    expect(totals(verdict)).toEqual([2, 2, 2]);
  }
  expectListed(verdict, all, "b1 to b2");
});

test("every status calls a bolt drained exactly when its drain does", () => {
  const verdict = site(off);
  const words = (): unknown[] => {
    const answer = askSim(verdict, "b1", { type: "drain", bolt: "b1", to: null, request: { type: "status" } });
    const seen = all.map((on) => boltState(required(verdict.run.bolt(on).status()?.bolts[0], "no bolt")).words.at(-1));
    return [answer.type === "drain" && answer.report.state, ...seen];
  };
  askSim(verdict, "b1", { type: "drain", bolt: "b1", to: "b2", request: startOfDrain });
  advance(verdict, 0.5);
  expect(new Set(words())).toEqual(new Set(["draining"]));
  advance(verdict, 600);
  expect(new Set(words())).toEqual(new Set(["drained"]));
  verdict.run.envoys.get(hostname)?.start();
  advance(verdict, 15);
  expect(new Set(words())).toEqual(new Set(["drained"]));
});

test("the bolts agree on a drained bolt that was switched off before its machines arrived", () => {
  const verdict = site(
    `  - {at: 100s, fault: agent-crash, envoys: ${hostname}, until: 200s}`,
    "  - {at: 110s, do: drain, on: b1, bolt: b1, to: b2}",
    "  - {at: 150s, fault: stop, bolt: b1}",
    "  - {at: 400s, fault: restart, bolt: b3}",
  );
  expect(["b2", "b3"].map((on) => verdict.run.bolt(on).status()?.bolts[0]?.awaited)).toEqual([0, 0]);
});

test("CV-13 a push waits for a machine on its way, also over a restart of its new bolt", () => {
  const verdict = site("  - {at: 30s, do: publish, on: b1, says: one}", off);
  reassign(verdict, "b1", "b2");
  const pushed = askSim(
    verdict,
    "b3",
    { type: "push", bolt: null, choice: { type: "names", names: [hostname] }, dryRun: false },
    20,
  );
  expect(pushed).toMatchObject({ report: { counts: { unreachable: 1 }, unknown: [] } });
  verdict.run.bolt("b2").crash(false);
  verdict.run.bolt("b2").start();
  advance(verdict, 10);
  const envoy = required(verdict.run.envoys.get(hostname), "no machine");
  expect(verdict.run.bolt("b2").bolt()?.served.isPushed(envoy.id)).toBe(true);
  // Its agent will never ask b2.
  reassign(verdict, "b2", "b1");
  expect(verdict.run.bolt("b1").bolt()?.served.isPushed(envoy.id)).toBe(true);
});

test("QU-13 a target that is restored to before the hand-over gets the last state again", () => {
  const verdict = site(
    "  - {at: 30s, do: publish, on: b1, says: one}",
    "  - {at: 40s, do: push, on: b1}",
    off,
    "  - {at: 105s, fault: keep-image, bolt: b2, as: before}",
    `  - {at: 110s, do: reassign, on: b1, envoy: ${hostname}, from: b1, to: b2}`,
    "  - {at: 200s, fault: old-image, bolt: b2, image: before}",
  );
  expectListed(verdict, all, "b1 to b2");
  for (const on of all) expect(listOf(verdict, on).envoys[0]).toMatchObject({ status: "converged", facts: {} });
});
