/** The places of dead ephemeral machines whose records a halted rollout needs. */
import { expect, test } from "vitest";
import { playLines } from "../../../../../support/play-lines.ts";

test.each([
  { bound: "token", uses: 2, nodes: 100 },
  { bound: "license", uses: 100, nodes: 2 },
])("EP-106 dead machines leave their places in the $bound to as many new ones, and the halt stays", (row) => {
  const { violations, run } = playLines([
    "name: replacements",
    `bolts: {count: 1, checkin: 10s, nodes: ${row.nodes}}`,
    "settle: 2m",
    "allow_refusals: true",
    "steps:",
    "  - {at: 0s, do: found, on: b1}",
    "  - {at: 5s, do: publish, on: b1, says: old}",
    `  - {at: 8s, do: make-token, on: b1, as: web, uses: ${row.uses}, hostnames: "{id}.web.b1.example.com"}`,
    '  - {at: 10s, do: enroll-with, enrollment_token: web, envoys: 2, hostname: "{id}"}',
    "  - {at: 1m, do: publish, on: b1, says: new, plan: {waves: [{canaries: 1}, rest], bake: 10m},",
    "     harm: {does: powers-off, after: 30s}}",
    '  - {at: 4m, do: enroll-with, enrollment_token: web, envoys: 3, hostname: "{id}"}',
    "expect:",
    "  - {at: 59s, expect: {on: b1, serves: 2}}",
    "  - {at: 6m, expect: {on: b1, serves: 3}}",
  ]);
  expect(violations).toEqual([]);
  expect(run.bolt("b1").rolloutStatus()?.state).toBe("halted");
  expect(run.world.envoys.filter((one) => one.isUp() && one.saved !== null)).toHaveLength(2);
});
