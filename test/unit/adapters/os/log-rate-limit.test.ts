/** How often one kind of note becomes a line. */
import { expect, test } from "vitest";
import { LogRateLimit } from "../../../../src/adapters/os/log-rate-limit.ts";

test("T43 ten lines a minute of one kind, and the next minute says how many more there were", () => {
  const rate = new LogRateLimit();
  const written = Array.from({ length: 25 }, (_, at) => rate.take("foreign-spanner", at * 100).isWritten);
  expect(written.filter(Boolean)).toHaveLength(10);
  expect(rate.take("admitted", 2_000)).toEqual({ isWritten: true, suppressed: 0 });
  expect(rate.take("foreign-spanner", 60_000)).toEqual({ isWritten: true, suppressed: 15 });
  expect(rate.take("foreign-spanner", 60_001)).toEqual({ isWritten: true, suppressed: 0 });
});
