/** The rule for large data, on a line that is only numbers. */
import { expect, test } from "vitest";
import {
  newWindow,
  noteBytes,
  notePart,
  partsMax,
  prolonged,
  windowSize,
} from "../../../../src/core/kernel/transfer.ts";

/** The second in which a transfer is given up, if it gets so many bytes in each; null if it lasts for an hour. */
function givenUpAt(bytesIn: (second: number) => number): number | null {
  let untilMs = 30_000;
  for (let second = 1; second <= 3_600; second++) {
    if (1_000 * second >= untilMs) return second;
    untilMs = prolonged(untilMs, bytesIn(second), 1_000 * second);
  }
  return null;
}

test("TR-111 a transfer lasts while its bytes come, and ends half a minute after the last", () => {
  expect(givenUpAt(() => 1_024)).toBeNull();
  expect(givenUpAt((second) => (second % 25 === 0 ? 61_440 : 0))).toBeNull();
  expect(givenUpAt(() => 0)).toBe(30);
  expect(givenUpAt((second) => (second <= 100 ? 1_000_000 : 0))).toBe(130);
});

test("TR-111 a trickle ends a transfer", () => {
  expect(givenUpAt(() => 1)).toBe(31);
  expect(givenUpAt(() => 512)).toBe(59);
});

test("TR-111 short answers widen a window only once they add up to whole parts", () => {
  const window = newWindow();
  const sizes = [600, 600, 600, 600, 2_600].map((bytes) => {
    noteBytes(window, bytes, 1_000, 0, 100);
    return windowSize(window, 100, partsMax);
  });
  expect(sizes).toEqual([2, 2, 2, 4, 10]);
});

/** Fetches parts over a line. Returns the share of the time in which it was full, and the longest wait for a late part. */
function fetchOver(roundTripMs: number, partMs: number): { share: number; waitMs: number } {
  const parts = 2_000;
  const window = newWindow();
  const underWay: { askedMs: number; comesMs: number }[] = [];
  let nowMs = 0;
  let freeMs = 0;
  let waitMs = 0;
  for (let done = 0; done < parts; done++) {
    while (underWay.length < windowSize(window, nowMs, partsMax)) {
      freeMs = Math.max(freeMs, nowMs + roundTripMs) + partMs;
      underWay.push({ askedMs: nowMs, comesMs: freeMs });
    }
    const { askedMs, comesMs } = underWay.shift() ?? { askedMs: 0, comesMs: 0 };
    nowMs = comesMs;
    waitMs = Math.max(waitMs, comesMs - askedMs);
    notePart(window, askedMs, nowMs);
  }
  return { share: (parts * partMs) / nowMs, waitMs };
}

test.each([
  [1, 1],
  [200, 25],
  [200, 5],
  [600, 100],
  [2_000, 100],
  [80, 3_500],
])(
  "a window fills a line with a round trip of %i ms and %i ms for a part, and queues little",
  (roundTripMs, partMs) => {
    const { share, waitMs } = fetchOver(roundTripMs, partMs);
    expect(share).toBeGreaterThan(0.9);
    expect(waitMs).toBeLessThanOrEqual(Math.min(3_000, 4 * (roundTripMs + partMs)) + 2 * partMs + roundTripMs);
  },
);
