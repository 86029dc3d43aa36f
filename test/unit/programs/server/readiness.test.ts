/** When a server says that it may be asked. */
import { expect, test } from "vitest";
import { readinessOf } from "../../../../src/programs/server/readiness.ts";

test("a server is ready while its disk takes writes, one by itself once it has founded", () => {
  expect(readinessOf(null, { mode: "spanner", rows: 0 }).ready).toBe(true);
  expect(readinessOf(null, { mode: "standalone", rows: 0 }).ready).toBe(false);
  expect(readinessOf(null, { mode: "standalone", rows: 1 }).ready).toBe(true);
  expect(readinessOf("full", { mode: "spanner", rows: 9 }).why).toContain("the disk failed: full");
  const ready = (commitWaitMs: number): boolean =>
    readinessOf(null, { mode: "spanner", rows: 9 }, { commitWaitMs }).ready;
  expect(ready(9_000)).toBe(true);
  expect(ready(11_000)).toBe(false);
});
