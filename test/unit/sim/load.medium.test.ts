/** Work takes time: the processor and the port of a simulated bolt, the oracle I22, and what scenarios say of load. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { linesOf, reportOf } from "../../../sim/report/verdict-text.ts";
import { Loop } from "../../../sim/loop/loop.ts";
import { loadScenario } from "../../../sim/scenario/load.ts";
import { AgentPort } from "../../../sim/world/agent-port.ts";
import { forEachCost } from "../../../sim/world/costs.ts";
import { Processor } from "../../../sim/world/processor.ts";
import { SimRandom } from "../../../sim/world/sim-random.ts";
import { Driver } from "../../../src/core/driver/driver.ts";
import type { AgentRequest } from "../../../src/core/fleet-model/agent.ts";
import type { EnvoyId } from "../../../src/core/kernel/id.ts";
import { playLines } from "../../support/play-lines.ts";

/** A processor on which each kind of work costs 100 ms, with a port before a bolt that only counts its requests. */
function harness() {
  const loop = new Loop((_kind, _bolt, _peer, action) => (action as () => void)(), 0);
  const processor = new Processor(
    loop,
    0,
    forEachCost(() => 100_000),
    1,
  );
  const overload = { refusals: 0, timeouts: 0 };
  const seen = { requests: 0, waitsMs: new Set<number>() };
  const driver = Object.assign(Object.create(Driver.prototype) as Driver, { onAgent: () => void seen.requests++ });
  const port = new AgentPort({
    loop,
    random: new SimRandom(1),
    bolt: 0,
    processor,
    overload,
    act: (one) => one(driver),
  });
  const ask = (times: number, type: AgentRequest["type"]): void => {
    // The port reads only the type of these requests.
    const request = { type } as AgentRequest;
    for (let at = 0; at < times; at++) {
      port.take("" as EnvoyId, { message: request }, { request, lateUs: 10_050_000 }, ({ message }) => {
        if (message.type === "wait") seen.waitsMs.add(message.retryMs);
      });
    }
  };
  return { loop, processor, port, overload, seen, ask };
}

test("own work goes before that for agents, and a change of speed or a pause holds for work that has begun", () => {
  const { loop, processor } = harness();
  const done: string[] = [];
  processor.doForAgent(100_000, () => done.push(`agent ${loop.nowUs}`));
  loop.run(50_000);
  processor.doOwn(() => done.push(`own ${loop.nowUs}`));
  processor.slowDown(0.001);
  loop.run(1_050_000);
  processor.speedUp(0.001);
  loop.run(1_150_000);
  processor.setPaused(true);
  loop.run(2_150_000);
  processor.setPaused(false);
  loop.run(9_000_000);
  expect([...done, processor.busyUs()]).toEqual(["own 1149000", "agent 2199000", 1_199_000]);
});

test("TR-21 a full queue refuses with times that differ, and what waits on a stream is paid although it is late", () => {
  const { loop, processor, overload, seen, ask } = harness();
  ask(2_052, "report");
  expect(overload.refusals).toBe(4);
  expect(seen.waitsMs.size).toBe(4);
  expect(Math.min(...seen.waitsMs) >= 5_000).toBe(true);
  loop.run(300_000_000);
  expect({ requests: seen.requests, timeouts: overload.timeouts, busyUs: processor.busyUs() }).toEqual({
    requests: 2_048,
    timeouts: 2_048 - 99,
    busyUs: 2_049 * 100_000,
  });
});

test("a call that its agent has cancelled never reaches the bolt", () => {
  const { loop, overload, seen, ask } = harness();
  ask(200, "enroll");
  loop.run(300_000_000);
  expect({ requests: seen.requests, timeouts: overload.timeouts }).toEqual({ requests: 101, timeouts: 100 });
});

test("agents give up on a handshake after five seconds, and the bolt pays a part of those that were in its backlog", () => {
  const { loop, processor, port, overload } = harness();
  let open = 0;
  for (let at = 0; at < 1_000; at++) port.connect(5_000, (isOpen) => (open += Number(isOpen)));
  loop.run(300_000_000);
  // 50 handshakes are begun in time. The backlog has room for 511, and for those that knock again after 1 s and 3 s.
  expect({ open, timeouts: overload.timeouts }).toEqual({ open: 49, timeouts: 951 });
  expect(processor.busyUs() / 100_000).toBeCloseTo(50 + 0.27 * (511 + 30 - 50), 0);
});

const storm = readFileSync(new URL("../../../scenarios/load/retry-storm.yaml", import.meta.url), "utf8");

test("SM-9 I22 without back-off a retry storm never ends, and the summary shows it", () => {
  const verdict = playLines([storm.replace("{spread: false}", "{spread: false, backoff: false}")], {
    skipsAudit: true,
  });
  const text = linesOf(reportOf("storm.yaml", verdict, 1), "");
  expect(text).toMatch(/I22 overload-ends at \d+ min on b1: is still overloaded/u);
  expect(text).toMatch(/\d+ of 150 agents still wait for a bolt\n +b1: busy \d+%, in its busiest minute 100%/u);
});

const pair = [
  "name: two",
  "bolts: {count: 2, tier1: 5s, checkin: 10s}",
  "settle: 5m",
  "steps:",
  "  - {at: 0s, do: found, on: b1}",
  "  - {at: 1s, do: admit, bolts: b2, by: b1}",
  '  - {at: 10s, do: enroll, on: b2, hostname: "web.b2.example.com"}',
];

test("a slow bolt looks stale and fails its agents until a heal, also where work took no time before", () => {
  const { violations, load } = playLines([
    ...pair,
    "  - {at: 30s, fault: slow, bolt: b2, speed: 0.001%}",
    "  - {at: 120s, fault: heal}",
    "expect:",
    "  - {at: 29s, expect: {agents_waiting: 0}}",
    "  - sometimes: {on: b1, sees: b2, marked: [stale]}",
    "  - {at: 119s, expect: {load_of: b2, since: 50s, busy: at least 99%, refusals: 0, timeouts: at least 1}}",
    "  - {at: 119s, expect: {load_of: b2, since: 50s, busy: at most 50%}}",
    "  - {within: 30s after heal, expect: {agents_waiting: 0}}",
    "  - always: {load_of: b2, since: 150s, busy: at most 1%, timeouts: 0}",
  ]);
  expect(violations.map(({ text }) => text)).toEqual([expect.stringMatching(/at most 50%; it was busy 100\.0%/u)]);
  expect(load).toMatchObject({ agents: 1, agents_waiting: 0, bolts: [{ bolt: "b2" }] });
  expect(load?.all_served_after_ms).toBeLessThan(30_000);
});

test("an agent that is slower than its own time-out is not served", () => {
  const { violations } = playLines([
    ...pair,
    '  - {at: 30s, fault: agent-slow, envoys: "*", by: 11s, until: 90s}',
    "expect:",
    "  - {at: 29s, expect: {agents_waiting: 0}}",
    "  - {at: 55s, expect: {agents_waiting: 1}}",
    "  - {within: 40s after heal, expect: {agents_waiting: 0}}",
  ]);
  expect(violations).toEqual([]);
});

test.each([
  ["{count: 1, speed: 0%}", "", /from 0\.001% to 10000%/u],
  ["{count: 1, costs: {handshake: 1ms}}", "", /key/u],
  ["{count: 1}", "always: {load_of: b1, timeouts: 0}", /set bolts\.speed/u],
  ["{count: 1, speed: 50%}", "always: {load_of: b1}", /expects nothing/u],
  ["{count: 1, speed: 50%}", "always: {load_of: b9, timeouts: 0}", /no bolt of this name/u],
  ["{count: 1, speed: 50%}", "always: {load_of: b1, busy: 80%}", /such as at most 80%/u],
  ["{count: 1, speed: 50%}", "always: {agents_waiting: few}", /such as at most 10/u],
])("%s with `%s` is refused", (bolts, expectation, said) => {
  const loaded = loadScenario(`name: bad\nbolts: ${bolts}\nsteps: []\nexpect: [${expectation}]\n`, "bad.yaml");
  expect(loaded.ok ? [] : loaded.problems.map(({ message }) => message)).toEqual([expect.stringMatching(said)]);
});
