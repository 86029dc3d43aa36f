/** The statistics of the event loop. */
import { setTimeout as sleep } from "node:timers/promises";
import { Registry } from "prom-client";
import { expect, test } from "vitest";
import { registerProcessMetrics } from "../../../../src/programs/server/process-metrics.ts";

test("the event loop is sampled from the first scrape on", async () => {
  const registry = new Registry();
  registerProcessMetrics(registry);
  const longest = async (): Promise<number> =>
    Number(/^vigo_nodejs_eventloop_lag_max_seconds (.+)$/mu.exec(await registry.metrics())?.[1]);
  await sleep(50);
  expect(await longest()).toBe(0);
  await expect.poll(longest).toBeGreaterThan(0);
});
