/** The simulator's comparison of data, against Node's. */
import { isDeepStrictEqual } from "node:util";
import { expect, test } from "vitest";
import { areEqual, fieldNotKept } from "../../../sim/world/equality.ts";

const samples = (): unknown[] =>
  [undefined, null, 0, 1, NaN, "1"].flatMap((one): unknown[] => [
    one,
    [one],
    [one, one],
    { 0: one },
    { a: one },
    { a: one, b: [one] },
    new Map([["a", one]]),
    new Set([one]),
    Uint8Array.of(Number(one)),
  ]);

test("data is equal exactly when Node finds it so", () => {
  const pairs = samples().flatMap((a) => samples().map((b) => [a, b]));
  expect(pairs.filter(([a, b]) => areEqual(a, b) !== isDeepStrictEqual(a, b))).toEqual([]);
});

test("a newer value may gain fields, but neither lose one nor gain an item", () => {
  const newer = [[{ a: 1, b: 2 }], [{ b: 2 }], [{ a: 1 }, { a: 1 }]];
  expect(newer.map((rows) => fieldNotKept({ rows: [{ a: 1 }] }, { rows }))).toEqual([null, ".rows.0.a", ".rows"]);
});
