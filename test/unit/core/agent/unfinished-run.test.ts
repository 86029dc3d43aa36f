/** What an agent does after a run that it ended in the midst of. */
import { expect, test } from "vitest";
import { bolt, catalog, intervalMs, servedAgent, type AgentHarness } from "../../../support/agent-harness.ts";

/** An agent with a policy whose every run ends it. */
function doomed(): AgentHarness {
  const harness = servedAgent();
  harness.respond = bolt("1");
  harness.isOnce = false;
  harness.crashesInRuns = true;
  harness.pass(1_000);
  expect(harness.applied.length).toBe(1);
  return harness;
}

test("EV-15 after a run that ended the agent nothing is applied until its bolt, asked soon, has answered", () => {
  const harness = doomed();
  harness.respond = () => null;
  harness.sent = [];
  harness.pass(intervalMs / 10);
  expect(harness.requests().map(({ type }) => type)).toContain("check-in");
  harness.pass(20 * intervalMs);
  harness.restart();
  harness.pass(20 * intervalMs);
  // Put off is not answered: it may be told another policy yet.
  harness.respond = () => ({ type: "wait", retryMs: 1_000, refusal: { code: "BUSY", message: "" } });
  harness.pass(5 * intervalMs);
  expect(harness.applied.length).toBe(1);

  harness.crashesInRuns = false;
  harness.respond = bolt("2");
  harness.pass(2 * intervalMs);
  expect(harness.applied[1]).toMatchObject({ trigger: "policy", catalog: catalog("2"), unfinished: 2 });
  expect(harness.applied.length).toBeGreaterThanOrEqual(3);
  // What came to its end is forgotten: the next start applies what is held, also without a bolt.
  expect(harness.unfinished).toBe(0);
  harness.respond = () => null;
  harness.restart();
  const before = harness.applied.length;
  harness.pass(intervalMs / 5);
  expect(harness.applied.length).toBe(before + 1);
});

test("EV-15 a policy whose every run ends the agent is applied once more at once, then once an interval", () => {
  const harness = doomed();
  harness.pass(intervalMs / 10);
  expect(harness.applied.length).toBe(2);
  harness.pass(20 * intervalMs);
  expect(harness.applied.length).toBeLessThanOrEqual(2 + 20 / 0.9);
  expect(harness.applied.length).toBeGreaterThanOrEqual(12);
  const before = harness.applied.length;
  // Whoever runs it by hand does not wait.
  harness.crashesInRuns = false;
  harness.isOnce = true;
  harness.restart();
  harness.pass(1);
  expect(harness.applied.length).toBe(before + 1);
});

test("EV-15 an envoy that was taken out has its answer, and is kept as the last policy says", () => {
  const harness = doomed();
  harness.crashesInRuns = false;
  harness.respond = () => ({ type: "refused", refusal: { code: "ENVOY_REMOVED", message: "" } });
  harness.pass(intervalMs / 10);
  expect(harness.applied.length).toBe(2);
});
