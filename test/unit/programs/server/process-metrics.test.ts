/** The statistics of the event loop. */
import { createHook } from "node:async_hooks";
import { setTimeout as sleep } from "node:timers/promises";
import { Registry } from "@prometheus-io/client";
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

test("the metrics start no timer that wakes an idle server, and show nothing that such a timer would fill", async () => {
  const registry = new Registry();
  const delays: number[] = [];
  const hook = createHook({
    init: (_id, type, _cause, timer: { _idleTimeout: number }) => type === "Timeout" && delays.push(timer._idleTimeout),
  }).enable();
  registerProcessMetrics(registry);
  hook.disable();
  expect(Math.min(...delays)).toBe(2 ** 31 - 1);
  expect(await registry.metrics()).not.toContain("utilization");
});
