/** Changes between answers: applied to the old one they give the new one, and they are no more than what changed. */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { aged, applyChange, changeBetween, type Json } from "../../../../../src/programs/admin-api/web/changes.ts";

const plain = fc.oneof(fc.constant(null), fc.boolean(), fc.integer({ min: 0, max: 3 }), fc.constantFrom("a", "b"));
const row = fc.record(
  { id: fc.constantFrom("a", "b", "c", "d", "e", "f"), status: plain, marks: fc.array(plain, { maxLength: 2 }) },
  { requiredKeys: ["id"] },
);
const rows = fc.oneof(
  fc.uniqueArray(row, { selector: ({ id }) => id, maxLength: 6 }),
  fc.array(row, { maxLength: 3 }),
  fc.array(plain, { maxLength: 3 }),
);
const answer = fc.record(
  { answer: fc.constantFrom("envoys", "runs"), envoys: rows, runs: rows, next: plain },
  { requiredKeys: ["answer"] },
) as fc.Arbitrary<Json>;

test("the old answer with its changes is the new one, over any way that JSON takes", async () => {
  await fc.assert(
    fc.property(answer, answer, (from, to) => {
      const change = changeBetween(from, to, 0);
      const told = change === null ? from : applyChange(from, JSON.parse(JSON.stringify(change)) as typeof change);
      expect(told).toEqual(to);
    }),
  );
});

test("fields that users name come and go, also under names that every object has", () => {
  const names = ["constructor", "toString", "__proto__"];
  const none = { variables: {} };
  for (const name of names) {
    const some = { variables: JSON.parse(`{"${name}": {"a": 1}}`) as Json };
    for (const [from, to] of [
      [none, some],
      [some, none],
    ] as const) {
      const change = changeBetween(from, to, 0);
      expect(JSON.stringify(change === null ? null : applyChange(from, change))).toBe(JSON.stringify(to));
    }
  }
});

test("a change of one row leaves all others the same objects, also when rows come and go", () => {
  const envoys = Array.from({ length: 100 }, (_, at) => ({ envoy: `e${at}`, status: "converged", patterns: ["a"] }));
  const from = { answer: "envoys", envoys };
  const moved = [{ envoy: "new", status: "failed" }, ...envoys.slice(50), ...envoys.slice(0, 49)];
  const to = {
    answer: "envoys",
    envoys: moved.map((one) => (one.envoy === "e7" ? { ...one, status: "failed" } : one)),
  };
  const change = changeBetween(from, to, 0);
  expect(JSON.stringify(change).length).toBeLessThan(200);
  const told = change === null ? from : (applyChange(from, change) as typeof from);
  expect(told).toEqual(to);
  expect(told.envoys.filter((one) => envoys.includes(one as (typeof envoys)[0]))).toHaveLength(98);
});

test("ages that only went on are no change, and go on without one", () => {
  const from = {
    bolts: [
      { id: "a", ageMs: 0 },
      { id: "b", ageMs: 900, rowsAgeMs: null },
    ],
    source: { id: "c" },
  };
  const later = {
    bolts: [
      { id: "a", ageMs: 0 },
      { id: "b", ageMs: 60_950, rowsAgeMs: null },
    ],
    source: { id: "c" },
  };
  expect(changeBetween(from, later, 60_000)).toBeNull();
  expect(changeBetween(from, later, 2_000)).toEqual({
    fields: { bolts: { changed: { 1: { fields: { ageMs: { to: 60_950 } } } } } },
  });
  const shown = aged(from, 60_000);
  expect(shown.bolts[1]?.ageMs).toBe(60_900);
  expect(shown.bolts[0] === from.bolts[0]).toBe(true);
  expect(shown.source === from.source).toBe(true);
});
