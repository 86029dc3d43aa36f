/** The rules for slow lines that real and simulated carriers share. */
import { expect, test } from "vitest";
import { BulkRoute } from "../../../../src/core/driver/bulk-route.ts";
import { patienceMs, silenceTimes } from "../../../../src/core/driver/silence.ts";

test("TR-112 a peer nearby gets three seconds, a distant one more, and none more than ten", () => {
  const seconds = [0, 2, 80, 200, 600, 60_000].map((ms) => Math.round(patienceMs(silenceTimes, ms) / 100) / 10);
  expect(seconds).toEqual([3, 3, 3, 3.8, 6.6, 10]);
});

test("TR-113 the stream takes short frames of transfers always, and 16 KiB of others in a second", () => {
  const route = new BulkRoute();
  expect(route.isBulk(61_440, 0)).toBe(true);
  expect([6_000, 6_000, 6_000, 900].map((bytes) => route.isBulk(bytes, 0))).toEqual([false, false, true, false]);
  expect([6_000, 6_000].map((bytes) => route.isBulk(bytes, 250))).toEqual([false, true]);
});
