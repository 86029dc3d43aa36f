/** The parts of `vigosim real` that need no process. */
import { expect, test } from "vitest";
import { shippedScenario } from "../../../../sim/host/files.ts";
import type { RealNetwork } from "../../../../sim/report/verdict-text.ts";
import { differences } from "../../../../sim/real/testbed/final-state.ts";
import { checkPlayable } from "../../../../sim/real/testbed/playable.ts";
import { rehearse } from "../../../../sim/real/testbed/rehearsal.ts";
import { Schedule } from "../../../../sim/real/testbed/schedule.ts";
import { changedClock, trueClock, wallTime } from "../../../../sim/real/testbed/wall-clock.ts";
import { loadScenario } from "../../../../sim/scenario/load.ts";

function problemsOf(lines: readonly string[], on?: RealNetwork): string[] {
  const loaded = loadScenario(["name: x", ...lines].join("\n"), "x.yaml", (scenario, complain) =>
    checkPlayable(scenario, on, complain),
  );
  return loaded.ok ? [] : loaded.problems.map(({ line, column, message }) => `${line}:${column} ${message}`);
}

const two = ["bolts: {count: 2}", "steps:", "- {at: 0s, do: found, on: b1}"];

test.each([
  [[...two, "- {at: 1s, fault: disk-fsync, bolt: b1}"], "5:19 Real disks"],
  [[...two, "- {at: 1s, do: mark, bolt: b1, as: m}"], "5:16 No command"],
  [[...two, "expect:", "- {always: {on: b1, busiest_second: 3}}"], "6:3 The load"],
  [[...two, "- {at: 1s, do: enroll, on: [b1, b2], envoys: 51, hostname: 'w{n}.{name}.example.com'}"], "102 agents"],
  [[...two, "- {at: 61m, do: verify, on: b1}"], "more than an hour"],
  [["bolts: {count: 33}", "steps: []"], "2:16 This makes 33 servers"],
  [["bolts: {count: 1, spanner_id: 'no id!'}", "steps: []"], "vigosrv would refuse spanner.spanner_id of b1"],
])("what cannot be played is refused with its place: %#", (lines, problem) => {
  expect(problemsOf(lines)).toEqual([expect.stringContaining(problem)]);
});

test("faults of links are refused on loopback alone", () => {
  const lines = ["network: {latency: 50ms..60ms}", ...two, "- {at: 1s, fault: isolate, bolts: b1}"];
  expect(problemsOf(lines, "loopback")).toEqual([expect.stringMatching(/^2:.*netns/u), expect.stringMatching(/^6:/u)]);
  expect(problemsOf(lines, "netns")).toEqual([]);
  expect(problemsOf(lines)).toEqual([]);
});

test("actions keep their order however long each takes, and lost time is not made up for", async () => {
  const schedule = new Schedule(new AbortController().signal);
  const done: string[] = [];
  let slowEndedMs = 0;
  schedule.at(1_000, async () => {
    await schedule.pause(80);
    done.push("slow");
    slowEndedMs = performance.now();
  });
  schedule.at(1_000, () => schedule.first(() => done.push("at once")));
  schedule.at(1_000, () => done.push(`next at ${schedule.nowUs}`));
  schedule.at(2_000, () => done.push("later"));
  schedule.at(62_001, () => done.push("too late"));
  await schedule.advance(62_000);
  expect(done).toEqual(["slow", "at once", "next at 1000", "later"]);
  // This reading was taken before the schedule counted its last 60 ms, so a busy machine can only add to it.
  expect(performance.now() - slowEndedMs).toBeGreaterThan(50);
});

test("work is waited for without the scenario's time passing, and its failure ends the run", async () => {
  const schedule = new Schedule(new AbortController().signal);
  schedule.begin(schedule.pause(30).then(() => Promise.reject(new Error("broken"))));
  await schedule.finishWork(Infinity);
  expect({ isBusy: schedule.isBusy, nowUs: schedule.nowUs }).toEqual({ isBusy: false, nowUs: 0 });
  await expect(schedule.advance(1)).rejects.toThrow("broken");
});

test("the winner of a race is not compared, and what all seeds agree on is", () => {
  const { finalState } = rehearse(shippedScenario("admission/two-holders-one-minter.yaml"), 1);
  expect(finalState.get("the phase of b1")).toBe("member");
  expect(finalState.has("the members on b1")).toBe(false);
  const real = new Map([...finalState, ["the phase of b1", "down"], ["the members on b1", "whoever"]]);
  expect(differences(finalState, real)).toEqual(["the phase of b1: down; in the simulator: member"]);
});

test("a clock jumps, drifts and stands still, each from where it was", () => {
  const ahead = changedClock(trueClock, { jumpMs: 500 }, 1_000);
  const fast = changedClock(ahead, { ppm: 100_000 }, 2_000);
  const frozen = changedClock(fast, { isFrozen: true }, 3_000);
  const thawed = changedClock(frozen, { isFrozen: false, ppm: 0 }, 9_000);
  const shown = [wallTime(ahead, 2_000), wallTime(fast, 3_000), wallTime(frozen, 8_000), wallTime(thawed, 9_100)];
  expect(shown).toEqual([2_500, 3_600, 3_600, 3_700]);
});
