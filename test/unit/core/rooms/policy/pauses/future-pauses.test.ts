/** The freezes that a standalone server has begun while its time was ahead. scenarios/freezes has those of a bolt. */
import { expect, test } from "vitest";
import { playLines } from "../../../../../support/play-lines.ts";

test.each([
  ["gets its lifetime anew", "2m", "warning"],
  ["stays over if it has run out by the wrong time", "30s", "ok"],
])("BO-17 a freeze from the future %s", (_, lifetime, is) => {
  const { violations } = playLines([
    "name: a freeze from the future",
    "bolts: {count: 1, checkin: 10s, each: {b1: {standalone: true}}}",
    "steps:",
    "  - {at: 10s, fault: clock-jump, bolt: b1, by: 30d}",
    `  - {at: 30s, do: freeze, on: b1, pattern: "*", for: ${lifetime}}`,
    "  - {at: 80s, fault: clock-jump, bolt: b1, by: -30d}",
    "  - {at: 80s, do: trust-clock, bolt: b1}",
    "expect:",
    `  - {at: 85s, expect: {on: b1, check: freeze, is: ${is}}}`,
    `  - {at: 190s, expect: {on: b1, check: freeze, is: ${is}}}`,
    "  - {at: 210s, expect: {on: b1, check: freeze, is: ok}}",
  ]);
  expect(violations).toEqual([]);
});
