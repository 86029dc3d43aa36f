/**
 * The metrics of the Node process, as the library names them. Its statistics of the event loop wake the process every
 * 10 ms, which is the largest cost of an idle server. So those of its delay are replaced by equal ones that begin at the
 * first scrape, and those of its utilization are left out.
 */
import { monitorEventLoopDelay, type Histogram } from "node:perf_hooks";
import { Gauge, collectDefaultMetrics, type Registry } from "@prometheus-io/client";

/** The timers of the library cannot be switched off, only made rare. */
const neverMs = 2 ** 31 - 1;

type Statistic = readonly [words: string, nanosOf: (samples: Histogram) => number];

const statistics: Readonly<Record<string, Statistic>> = {
  min: ["minimum", ({ min }) => min],
  max: ["maximum", ({ max }) => max],
  mean: ["mean", ({ mean }) => mean],
  stddev: ["standard deviation", ({ stddev }) => stddev],
  p50: ["50th percentile", (samples) => samples.percentile(50)],
  p90: ["90th percentile", (samples) => samples.percentile(90)],
  p99: ["99th percentile", (samples) => samples.percentile(99)],
};

/** The statistics cover the time since the last scrape. They keep their values if that time has no sample. */
export function registerProcessMetrics(registry: Registry): void {
  const samples = monitorEventLoopDelay({ resolution: 10 });
  const timers = { eventLoopMonitoringPrecision: neverMs, eventLoopUtilizationTimeout: neverMs };
  collectDefaultMetrics({ register: registry, prefix: "vigo_", ...timers });
  for (const kind of ["summary", "histogram"]) registry.removeSingleMetric(`vigo_nodejs_eventloop_utilization_${kind}`);
  const gauges = Object.entries(statistics).map(([statistic, [words, nanosOf]]) => {
    const name = `vigo_nodejs_eventloop_lag_${statistic}_seconds`;
    const help = `The ${words} of the recorded event loop delays.`;
    registry.removeSingleMetric(name);
    return { gauge: new Gauge({ name, help, registers: [registry], collect }), nanosOf };
  });
  function collect(): void {
    samples.enable();
    if (samples.count === 0) return;
    for (const { gauge, nanosOf } of gauges) gauge.set(nanosOf(samples) / 1e9);
    samples.reset();
  }
}
