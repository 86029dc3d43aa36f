/** The event loop of the simulation. */
import { expect, test } from "vitest";
import { Loop } from "../../../sim/loop/loop.ts";

test("a run fails, and does not hang, when something is due again and again at one moment", () => {
  const loop: Loop = new Loop(() => loop.schedule(Math.min(loop.nowUs + 1, 100), 1, 0, 0, null), 0);
  loop.schedule(0, 1, 0, 0, null);
  expect(() => loop.run(1_000)).toThrow("stands still");
  expect(loop.nowUs).toBe(100);
});
