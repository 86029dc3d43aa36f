/** When the server's timer is kept, and when it is set anew. */
import { expect, onTestFinished, test, vi } from "vitest";
import { monotonicUs } from "../../../../src/adapters/os/clock.ts";
import { micros, secondUs } from "../../../../src/core/kernel/time.ts";
import { WakeTimer } from "../../../../src/programs/server/wake-timer.ts";

test.for([
  { deadline: "that lies ahead keeps its timer", inUs: 3_600 * secondUs, timers: 1 },
  { deadline: "that has passed yields to each further step", inUs: 0, timers: 3 },
])("a deadline $deadline", ({ inUs, timers }) => {
  const timer = new WakeTimer(() => undefined);
  const started = vi.spyOn(globalThis, "setTimeout");
  onTestFinished(() => started.mockRestore());
  const at = micros(monotonicUs() + inUs);
  for (let step = 0; step < 3; step++) timer.set(at);
  timer.set(undefined);
  expect(started).toHaveBeenCalledTimes(timers);
});
