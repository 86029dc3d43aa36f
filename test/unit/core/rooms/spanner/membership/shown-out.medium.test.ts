/** Bolts that are out and lack the rows by which everybody else knows it. */
import { expect, test } from "vitest";
import { playLines } from "../../../../../support/play-lines.ts";

const three = [
  "name: three",
  "bolts: {count: 3, tier1: 2s}",
  "steps:",
  "  - {at: 0s, do: found, on: b1}",
  "  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}",
  "  - {at: 29s, do: mark, bolt: b1, as: before}",
  "  - {at: 30s, fault: isolate, bolts: b3, until: 50s}",
  "  - {at: 35s, do: invite, on: b1, as: missed}",
  "  - {at: 40s, do: remove, on: b1, bolt: b3}",
];

test("a bolt that nobody talks to believes the row by which it is out, though it lacks what that names", () => {
  const verdict = playLines([...three, "  - {at: 80s, do: invite, on: b3, as: late, id: late}", "settle: 40s"]);
  expect(verdict.violations).toEqual([]);
  expect(verdict.run.answers.get("late")).toBe("NOT_A_MEMBER");
  expect(verdict.run.bolt("b3").status()?.phase).toBe("removed");
});

test("once a stream is open the roster alone decides: a removal that was undone is none", () => {
  const verdict = playLines([
    ...three,
    "  - {at: 50s, fault: partition, groups: [[b1, b3], [b2]], until: 100s}",
    "  - {at: 70s, do: remove, on: b2, bolt: b1, cut: before, recovery: true}",
    "expect:",
    "  - {at: 95s, expect: {bolt: b3, is: removed}}",
    "  - {finally: {bolt: b1, is: removed}}",
    "  - {finally: {members: [b2, b3]}}",
    "settle: 60s",
  ]);
  expect(verdict.violations).toEqual([]);
});

test.each([false, true])("two that were removed together both learn it; by recovery key: %s", (recovery) => {
  const { violations, run } = playLines([
    "name: two at once\nbolts: {count: 4, tier1: 2s}\nsettle: 40s\nsteps:",
    "  - {at: 0s, do: found, on: b1}",
    "  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}",
    "  - {at: 30s, fault: partition, groups: [[b1, b2], [b3, b4]], until: 60s}",
    "  - {at: 35s, do: invite, on: b1, as: missed}",
    "  - {at: 36s, do: remove, on: b1, bolt: b2, recovery: true}",
    ...["b3", "b4"].map((bolt) => `  - {at: 45s, do: remove, on: b1, bolt: ${bolt}, recovery: ${recovery}}`),
  ]);
  expect([violations, ...["b3", "b4"].map((bolt) => run.bolt(bolt).status()?.phase)]).toEqual([
    [],
    "removed",
    "removed",
  ]);
});
