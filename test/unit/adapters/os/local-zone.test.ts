/** The offset of the local time zone. */
import { expect, test } from "vitest";
import { localOffsetMs } from "../../../../src/adapters/os/local-zone.ts";

test.each([
  ["UTC0", 0, 0],
  ["IST-5:30", 5.5, 5.5],
  ["PST8PDT,M3.2.0,M11.1.0", -8, -7],
])("the zone %s is %d hours ahead in January, and %d in July", (TZ, ...hours) => {
  const found = [0, 6].map((month) => localOffsetMs(Date.UTC(2026, month, 15), { ...process.env, TZ }) / 3_600_000);
  expect(found).toEqual(hours);
});
