/** What an agent does after a run that it ended in the midst of. */
import { expect, test } from "vitest";
import { bolt, catalog, intervalMs, servedAgent, type AgentBench } from "../../../support/agent-bench.ts";

/** An agent with a policy whose every run ends it. */
function doomed(): AgentBench {
  const bench = servedAgent();
  bench.respond = bolt("1");
  bench.isOnce = false;
  bench.crashesInRuns = true;
  bench.pass(1_000);
  expect(bench.applied.length).toBe(1);
  return bench;
}

test("EV-15 after a run that ended the agent nothing is applied until its bolt, asked soon, has answered", () => {
  const bench = doomed();
  bench.respond = () => null;
  bench.sent = [];
  bench.pass(intervalMs / 10);
  expect(bench.requests().map(({ type }) => type)).toContain("check-in");
  bench.pass(20 * intervalMs);
  bench.restart();
  bench.pass(20 * intervalMs);
  // Put off is not answered: it may be told another policy yet.
  bench.respond = () => ({ type: "wait", retryMs: 1_000, refusal: { code: "BUSY", message: "" } });
  bench.pass(5 * intervalMs);
  expect(bench.applied.length).toBe(1);

  bench.crashesInRuns = false;
  bench.respond = bolt("2");
  bench.pass(2 * intervalMs);
  expect(bench.applied[1]).toMatchObject({ trigger: "policy", catalog: catalog("2"), unfinished: 2 });
  expect(bench.applied.length).toBeGreaterThanOrEqual(3);
  // What came to its end is forgotten: the next start applies what is held, also without a bolt.
  expect(bench.unfinished).toBe(0);
  bench.respond = () => null;
  bench.restart();
  const before = bench.applied.length;
  bench.pass(intervalMs / 5);
  expect(bench.applied.length).toBe(before + 1);
});

test("EV-15 a policy whose every run ends the agent is applied once more at once, then once an interval", () => {
  const bench = doomed();
  bench.pass(intervalMs / 10);
  expect(bench.applied.length).toBe(2);
  bench.pass(20 * intervalMs);
  expect(bench.applied.length).toBeLessThanOrEqual(2 + 20 / 0.9);
  expect(bench.applied.length).toBeGreaterThanOrEqual(12);
  const before = bench.applied.length;
  // Whoever runs it by hand does not wait.
  bench.crashesInRuns = false;
  bench.isOnce = true;
  bench.restart();
  bench.pass(1);
  expect(bench.applied.length).toBe(before + 1);
});

test("EV-15 an envoy that was taken out has its answer, and is kept as the last policy says", () => {
  const bench = doomed();
  bench.crashesInRuns = false;
  bench.respond = () => ({ type: "refused", refusal: { code: "ENVOY_REMOVED", message: "" } });
  bench.pass(intervalMs / 10);
  expect(bench.applied.length).toBe(2);
});
