/** What an agent does with the policy that it held when it was started again. */
import { expect, test } from "vitest";
import { firstPlacement } from "../../../../src/core/fleet-model/placement.ts";
import { required } from "../../../../src/core/kernel/assert.ts";
import { ofMs } from "../../../../src/core/kernel/time.ts";
import { spreadOf } from "../../../../src/core/rooms/fleet/envoys/check-in/replies.ts";
import { AgentHarness, bolt, east, intervalMs, savedAt, servedAgent } from "../../../support/agent-harness.ts";

/** An agent that has applied policy 1, is started again, and has asked nobody yet. */
function restarted(isOnce: boolean): AgentHarness {
  const harness = servedAgent();
  harness.respond = bolt("1");
  harness.pass(1_000);
  expect(harness.applied.length).toBe(1);
  harness.isOnce = isOnce;
  harness.applied = [];
  harness.begunAt.length = harness.sentAt.length = 0;
  harness.restart();
  return harness;
}

const digits = (harness: AgentHarness): string =>
  harness.applied.map(({ catalog: { fingerprint } }) => fingerprint.slice(0, 1)).join("");

test("after a start the bolt is asked first, and a policy that it has replaced is not applied any more", () => {
  for (const isOnce of [false, true]) {
    const harness = restarted(isOnce);
    harness.respond = bolt("2");
    harness.pass(intervalMs / 10);
    expect(digits(harness)).toBe("2");
  }
});

test("what is held is applied five seconds after the first question, if nobody has answered it", () => {
  const refusal = { code: "BUSY", message: "" } as const;
  for (const reply of [null, { type: "wait", retryMs: 30_000, refusal } as const]) {
    const harness = restarted(false);
    harness.respond = () => reply;
    harness.pass(intervalMs / 5);
    expect(digits(harness)).toBe("1");
    expect(required(harness.begunAt[0], "a run") - required(harness.sentAt[0], "a question")).toBe(5_000_000);
  }
});

test("an agent whose bolt is silent and does not even refuse goes on after five seconds", () => {
  const harness = restarted(true);
  harness.respond = null;
  harness.pass(4_999);
  expect(digits(harness)).toBe("");
  expect(harness.sentAt.length).toBe(1);
  harness.pass(2);
  expect(digits(harness)).toBe("1");
});

test("one in a hurry applies what it holds as soon as nobody is left to ask", () => {
  const harness = restarted(true);
  harness.respond = () => null;
  harness.pass(1);
  expect(digits(harness)).toBe("1");
  expect(harness.agent.isSettled()).toBe(true);
});

test("EV-13 those that start together ask over the span that their bolt has named", () => {
  const seconds = new Set<number>();
  for (let seed = 0; seed < 300; seed++) {
    const saved = savedAt(firstPlacement(east));
    const asksAt = required(new AgentHarness({ saved, seed, spreadMs: 20_000 }).agent.deadline(), "rests");
    expect(asksAt).toBeLessThanOrEqual(20_001_000);
    seconds.add(Math.floor(asksAt / 1_000_000));
  }
  expect(seconds.size).toBeGreaterThanOrEqual(20);
});

test("EV-13 over a span as long as the interval, no more ask in its first half than in the second", () => {
  const saved = savedAt(firstPlacement(east));
  const moments = Array.from({ length: 400 }, (_, seed) =>
    required(new AgentHarness({ saved, seed, spreadMs: 300_000 }).agent.deadline(), "rests"),
  );
  const half = Math.max(...moments) / 2;
  expect(moments.filter((at) => at < half).length).toBeLessThan(240);
});

test("EV-13 30,000 agents come back evenly within two intervals, 600 within ten seconds", () => {
  expect([600, 10_000, 11_000, 30_000, 200_000].map((envoys) => spreadOf(envoys, 300_000) / 1_000)).toEqual([
    10, 40, 65, 390, 570,
  ]);
  const saved = savedAt(firstPlacement(east));
  const spreadMs = spreadOf(30_000, intervalMs);
  const moments = Array.from({ length: 400 }, (_, seed) => {
    const { agent } = new AgentHarness({ saved, seed, spreadMs, interval: ofMs(intervalMs) });
    return required(agent.deadline(), "rests") / 1_000;
  });
  expect(Math.max(...moments)).toBeLessThan(2 * intervalMs);
  expect(moments.filter((atMs) => atMs < spreadMs / 2).length).toBeLessThan(240);
});
