/** When the end of a certificate is warned of. */
import { expect, test } from "vitest";
import { dateProblem } from "../../../../src/adapters/checks/certificate-dates.ts";

const dayMs = 86_400_000;

test.each([
  [825, 31, undefined],
  [825, 29, "warning"],
  [64, 21, undefined],
  [64, 15, "warning"],
  [6, 2, undefined],
  [6, 1, "warning"],
  [6, 0, "failed"],
])("a certificate for %i days with %i left gives %s", (days, left, result) => {
  const validity = { beginsMs: 0, endsMs: days * dayMs };
  expect(dateProblem("It", validity, (days - left) * dayMs)?.result).toBe(result);
});
