/** What the answer of a fallback bolt does to an agent's next question to its owner. */
import { expect, test } from "vitest";
import type { AgentOutcome } from "../../../../src/core/agent/machine.ts";
import { OwnerEndpoints } from "../../../../src/core/agent/owner-endpoints.ts";
import { firstPlacement } from "../../../../src/core/fleet-model/placement.ts";
import { AgentHarness, door, east, lost, same, savedAt, west } from "../../../support/agent-harness.ts";

/** The moments of the first requests of an agent whose owner is gone. */
function momentsAfter(fromFallback: AgentOutcome): readonly number[] {
  const harness = new AgentHarness({ saved: savedAt(firstPlacement(east)) });
  for (let request = 0; request < 9; request++) harness.end(harness.next().door.bolt === east ? lost : fromFallback);
  return harness.sentAt;
}

test.each(["STATEMENT_INVALID", "NOT_A_MEMBER", "ENVOY_UNCONFIRMED"] as const)(
  "EV-4 a fallback bolt that answers %s keeps an agent from its owner no longer than a silent one",
  (code) => {
    const refused = { ok: true, reply: { type: "refused", refusal: { code, message: "" } } } as const;
    const silent = momentsAfter(lost);
    expect(momentsAfter(refused).filter((moment, at) => moment > (silent[at] ?? 0))).toEqual([]);
  },
);

test("an agent that was never served asks at least once a minute", () => {
  const harness = new AgentHarness({ saved: savedAt(firstPlacement(east)), interval: null, spreadMs: null });
  for (let request = 0; request < 40; request++) {
    harness.next();
    harness.end(lost);
  }
  const gaps = harness.sentAt.slice(1).map((moment, at) => moment - (harness.sentAt[at] ?? 0));
  expect(Math.max(...gaps)).toBeLessThanOrEqual(60_001_000);
});

test("a reported endpoint of the owner is tried next if only a former owner's list has it", () => {
  // The fallback list is that of east.
  const moved = savedAt(firstPlacement(west));
  const endpoints = new OwnerEndpoints();
  expect(endpoints.owner(moved).addresses).toEqual(moved.assignment.message.addresses);
  expect(endpoints.learn(moved, door(west))).toBe(true);
  expect(endpoints.owner(moved)).toEqual(door(west));
  expect(endpoints.learn(moved, door(west))).toBe(false);
  expect(new OwnerEndpoints().learn(savedAt(firstPlacement(east)), door(east))).toBe(false);
});

/** An agent with the default interval has just been served when its owner goes. Other bolts tell it to wait a minute. */
function afterLoss(seed: number, saved = savedAt(firstPlacement(east))): AgentHarness {
  const harness = new AgentHarness({ saved, seed, isOnce: true });
  harness.next();
  harness.answer({ ...same, nextMs: 300_000 });
  harness.agent.onDisconnected();
  const wait = { type: "wait", retryMs: 60_000, refusal: { code: "OWNER_ELSEWHERE", message: "" } } as const;
  harness.respond = () => (harness.sent.at(-1)?.door.bolt === east ? null : wait);
  harness.pass(260_000);
  return harness;
}

function gapsS(momentsUs: readonly number[]): number[] {
  return momentsUs.map((moment, at) => (moment - (momentsUs[at - 1] ?? 0)) / 1e6);
}

test.each([1, 2, 3, 4, 5])("EV-4 additional requests count, and other bolts are asked once a minute (%i)", (seed) => {
  const { sent, sentAt } = afterLoss(seed);
  expect(sent.slice(1, 5).map(({ adoption }) => adoption !== null)).toEqual([false, false, false, true]);
  const [first, ...gaps] = gapsS(sentAt.filter((_, at) => sent[at]?.adoption !== null));
  expect(first).toBeLessThanOrEqual(70);
  expect(gaps.length).toBeGreaterThanOrEqual(2);
  expect(gaps.filter((gap) => gap < 54 || gap > 66.1)).toEqual([]);
});

test("EV-13 asking other bolts leaves the usual time where it was", () => {
  const dueAfter = (saved: ReturnType<typeof savedAt>): number => {
    const harness = afterLoss(1, saved);
    harness.respond = () => ({ ...same, nextMs: 300_000 });
    harness.pass(70_000);
    return harness.sentAt.at(-1) ?? 0;
  };
  const saved = savedAt(firstPlacement(east));
  expect(dueAfter(saved)).toBe(dueAfter({ ...saved, fallback: null }));
});
