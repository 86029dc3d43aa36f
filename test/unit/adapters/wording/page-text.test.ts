/** Moments, durations and CSV as people and spreadsheets read them. */
import { expect, test } from "vitest";
import { relativeText } from "../../../../src/adapters/wording/amount-text.ts";
import { csvRow } from "../../../../src/adapters/wording/csv-text.ts";
import { readableInput } from "../../../../src/adapters/wording/entry-text.ts";

test.each([
  [-9_999, "just now"],
  [59_999, "50 s ago"],
  [119_999, "1 min ago"],
  [250_000, "4 min ago"],
  [-3 * 86_400_000, "in 3 d"],
])("a moment %i ms ago is %s", (ageMs, text) => {
  expect(relativeText(ageMs)).toBe(text);
});

test("T43 a cell of CSV stays one cell, and is no formula", () => {
  expect(csvRow(["=1+1", " @x", 'a","b', "web-1"])).toBe(`"'=1+1","' @x","a"",""b","web-1"\r\n`);
});

test("a duration in an entry reads in its largest whole unit", () => {
  const input = { ttl: "7776000s", grace: "90s", name: "3600s" };
  expect(Object.fromEntries(readableInput(input))).toEqual({ ...input, ttl: "90d" });
});
