/** Measures the event rate of the simulator's loop: 64 nodes, 1,024 messages in flight, each hashed into the trace. */
import { mix32 } from "../../src/core/kernel/random.ts";
import { Loop } from "../loop/loop.ts";
import { medianOf, repeated, timed, type Report } from "./figure.ts";

const nodes = 64;
const inFlight = 1_024;
const eventsPerRun = 2_000_000;

export function benchLoop(report: Report, { runs }: { runs: number }): void {
  report("loop_events_per_s", medianOf(repeated(runs, eventsPerSecond)), "1/s");
}

function eventsPerSecond(): number {
  let handled = 0;
  const loop = new Loop((kind, bolt) => {
    handled++;
    const draw = mix32(handled, bolt, kind);
    loop.schedule(loop.nowUs + 50 + (draw & 1_023), 2, draw & (nodes - 1), bolt, undefined);
  }, 0);
  for (let at = 0; at < inFlight; at++) loop.schedule(at, 2, at & (nodes - 1), 0, undefined);
  const tookMs = timed(() => {
    for (let at = 0; at < eventsPerRun; at++) loop.next(Infinity);
  });
  return (handled / tookMs) * 1_000;
}
