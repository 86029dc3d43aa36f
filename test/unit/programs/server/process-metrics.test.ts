/** The statistics of the event loop. */
import { createHistogram } from "node:perf_hooks";
import { Registry } from "prom-client";
import { expect, test } from "vitest";
import { registerProcessMetrics } from "../../../../src/programs/server/process-metrics.ts";

test("an idle loop reads as 10 ms, and a stall shows until a scrape has newer samples", async () => {
  const registry = new Registry();
  const samples = createHistogram();
  registerProcessMetrics(registry, samples);
  const longestAfter = async (...samplesMs: number[]): Promise<number> => {
    for (const ms of samplesMs) samples.record(ms * 1e6);
    return Number(/^vigo_nodejs_eventloop_lag_max_seconds (.+)$/mu.exec(await registry.metrics())?.[1]);
  };
  expect(await longestAfter(100, 600, 100)).toBeCloseTo(0.51);
  expect(await longestAfter()).toBeCloseTo(0.51);
  expect(await longestAfter(100)).toBeCloseTo(0.01);
});
