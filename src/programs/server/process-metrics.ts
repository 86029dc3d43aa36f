/**
 * The metrics of the Node process, as prom-client names them. Its statistics of the event loop are replaced, because
 * they wake the process every 10 ms, which would be the largest cost of an idle server.
 */
import { monitorEventLoopDelay, type Histogram } from "node:perf_hooks";
import { Gauge, collectDefaultMetrics, type Registry } from "prom-client";

const sampleEveryMs = 100;
/** A sample includes the interval of its timer. Alerts are written for prom-client's, so an idle loop reads as this. */
const idleReadingMs = 10;
/** The timer of prom-client cannot be switched off, only made rare. */
const neverMs = 2 ** 31 - 1;

type Statistic = readonly [words: string, secondsOf: (samples: Histogram) => number];

const statistics: Readonly<Record<string, Statistic>> = {
  min: ["minimum", ({ min }) => lagSeconds(min)],
  max: ["maximum", ({ max }) => lagSeconds(max)],
  mean: ["mean", ({ mean }) => lagSeconds(mean)],
  stddev: ["standard deviation", ({ stddev }) => stddev / 1e9],
  p50: ["50th percentile", (samples) => lagSeconds(samples.percentile(50))],
  p90: ["90th percentile", (samples) => lagSeconds(samples.percentile(90))],
  p99: ["99th percentile", (samples) => lagSeconds(samples.percentile(99))],
};

/** The statistics cover the time since the last scrape. They keep their values if that time has no sample. */
export function registerProcessMetrics(registry: Registry, samples: Histogram = sampleEventLoop()): void {
  collectDefaultMetrics({ register: registry, prefix: "vigo_", eventLoopMonitoringPrecision: neverMs });
  const gauges = Object.entries(statistics).map(([statistic, [words, secondsOf]]) => {
    const name = `vigo_nodejs_eventloop_lag_${statistic}_seconds`;
    const help = `The ${words} of the recorded event loop delays.`;
    registry.removeSingleMetric(name);
    return { gauge: new Gauge({ name, help, registers: [registry], collect }), secondsOf };
  });
  function collect(): void {
    if (samples.count === 0) return;
    for (const { gauge, secondsOf } of gauges) gauge.set(secondsOf(samples));
    samples.reset();
  }
}

function sampleEventLoop(): Histogram {
  const samples = monitorEventLoopDelay({ resolution: sampleEveryMs });
  samples.enable();
  return samples;
}

function lagSeconds(sampleNs: number): number {
  return Math.max(0, sampleNs / 1e6 - sampleEveryMs + idleReadingMs) / 1_000;
}
