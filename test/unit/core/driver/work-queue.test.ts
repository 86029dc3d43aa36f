/** How much of a thread the requests of agents get. */
import { expect, test } from "vitest";
import { fileQueueLimits, WorkQueue, workQueueLimits } from "../../../../src/core/driver/work-queue.ts";

/** How many pieces of work the first slice does, after other work has kept it waiting. */
function piecesDone(waitedMs: number, pieceMs: number, limits = workQueueLimits): number {
  let nowMs = 0;
  const turns: (() => void)[] = [];
  const queue = new WorkQueue({ nowMs: () => nowMs, soon: (turn) => void turns.push(turn) }, limits);
  for (let piece = 0; piece < 100; piece++) queue.take(() => void (nowMs += pieceMs));
  nowMs += waitedMs;
  turns[0]?.();
  return 100 - queue.waiting;
}

test("slow requests get as much time as the work before them took", () => {
  expect([0, 100, 200].map((waitedMs) => piecesDone(waitedMs, 20))).toEqual([1, 5, 10]);
});

test("a long stall is not followed by a long slice", () => {
  expect(piecesDone(60_000, 20)).toBe(16);
  expect(piecesDone(60_000, 0.125)).toBe(piecesDone(0, 0.125));
  expect(piecesDone(60_000, 20, fileQueueLimits)).toBe(1);
});
