/** The waits before a peer is dialled again. */
import { expect, test } from "vitest";
import { EndedStreams, redialTimes, waitAfterFailure } from "../../../../src/core/driver/redial.ts";

function waitsAfter(endsS: readonly number[]): number[] {
  const ended = new EndedStreams();
  return endsS.map((atS) => ended.onEnded(redialTimes, 1_000 * atS));
}

test("RW-101 the wait grows from the fourth end in a series, and is short again after a stream that lasted", () => {
  expect(waitsAfter([0, 1, 2, 3, 4, 6, 10, 20, 30, 45])).toEqual([
    200, 200, 200, 400, 800, 1_600, 3_200, 3_200, 3_200, 200,
  ]);
});

test("RW-101 a peer that restarts now and then is dialled at once every time", () => {
  expect(new Set(waitsAfter([0, 20, 40, 60, 80, 100]))).toEqual(new Set([200]));
});

test("the wait after failures doubles up to the longest, however many they are", () => {
  expect([0, 1, 6, 7, 5_000].map((count) => waitAfterFailure(redialTimes, count))).toEqual([
    200, 400, 12_800, 15_000, 15_000,
  ]);
});
