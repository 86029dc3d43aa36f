/** How many members vouch for a row that all of them hold. */
import { expect, test } from "vitest";
import { playLines } from "../../../../../support/play-lines.ts";

test("RO-15 of a dozen members that hold a hidden admission, hardly more than one vouches for it", () => {
  const holders = Array.from({ length: 12 }, (_, at) => `b${at + 4}`).join(", ");
  const { violations, run } = playLines([
    "name: many holders\nbolts: {count: 15, tier1: 10s}\nsettle: 40s\nsteps:",
    "  - {at: 0s, do: found, on: b1}",
    `  - {at: 1s, do: admit, bolts: [b2, ${holders}], by: b1}`,
    "  - {at: 20s, do: invite, on: b1, as: key, for: b3}",
    `  - {at: 30s, fault: partition, groups: [[b1], [b2, b3, ${holders}]], until: 50s}`,
    "  - {at: 35s, do: join, bolt: b3, with: key, via: b2}",
    "  - {at: 40s, do: remove, on: b1, bolt: b2}",
    "  - {at: 50s, fault: delay, by: 200ms..300ms, until: 80s}",
    "expect: [{finally: {invite: key, on: b1, is: spent}}]",
  ]);
  expect(violations).toEqual([]);
  const rows = run.bolt("b1").bolt()?.roster.index.all() ?? [];
  expect(rows.filter(({ message }) => message.body.kind === "vouch").length).toBeOneOf([1, 2]);
});
