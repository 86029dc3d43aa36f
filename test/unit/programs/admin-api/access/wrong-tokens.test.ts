/** How long who guesses tokens has to wait. */
import { expect, test } from "vitest";
import { countWrongToken, wrongTokenLimits } from "../../../../../src/programs/admin-api/access/wrong-tokens.ts";

test("AM-12 T49 each wrong token beyond the first few doubles the wait, up to a bound, for its source alone", () => {
  const failures = new Map<string, number>();
  const delays = Array.from({ length: 13 }, () => countWrongToken(failures, "thief", 1_000));
  expect(delays).toEqual([0, 0, 0, 0, 0, 250, 500, 1_000, 2_000, 4_000, 8_000, 8_000, 8_000]);
  expect(countWrongToken(failures, "other", 1_000)).toBe(0);
  for (let at = 0; at < 5_000; at++) countWrongToken(failures, `source ${at}`, 1_000);
  expect(failures.size).toBe(wrongTokenLimits.namesMax);
});
