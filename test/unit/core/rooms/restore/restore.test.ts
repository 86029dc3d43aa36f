/** What a restored bolt does unasked, and what it shows. scenarios/restores has the orders of its operator. */
import { expect, test } from "vitest";
import { checksOf } from "../../../../../sim/world/doctor.ts";
import type { SimProcess } from "../../../../../sim/world/process.ts";
import { playLines } from "../../../../support/play-lines.ts";

/** Plays these steps after a backup of b2, which must never fork its log. Returns b2. */
function restoredAfter(...steps: string[]): SimProcess {
  const { run, violations } = playLines([
    "name: a restore",
    "bolts: {count: 2, tier1: 5s, checkin: 10s}",
    "settle: 40s",
    "expect: [{never: {on: b1, sees: b2, marked: [forked]}}]",
    "steps:",
    ...[
      "at: 0s, do: found, on: b1",
      "at: 1s, do: admit, bolts: [b2], by: b1",
      "at: 5s, do: enroll, on: b2, hostname: web.b2.example.com",
      "at: 6s, do: publish, on: b1, says: old",
      "at: 20s, do: backup, bolt: b2, as: night",
      ...steps,
    ].map((step) => `  - {${step}}`),
  ]);
  expect(violations).toEqual([]);
  return run.world.processes[1] ?? expect.unreachable();
}

test("BK-102 the claim of a start waits until the bolt has its later rows back", () => {
  const b2 = restoredAfter(
    "at: 20s, fault: keep-image, bolt: b2, as: disk",
    'at: 21s, do: claim, bolt: b2, patterns: ["*.b2.example.com", "*.example.org"]',
    "at: 40s, fault: old-image, bolt: b2, image: disk, notice: true",
  );
  expect(b2.config.patterns).toContain("*.example.org");
  expect(b2.status()?.restored).toBeUndefined();
});

test("BK-103 a bolt that is cut off beyond the deadline halts only once it has caught up, and says why", () => {
  const b2 = restoredAfter(
    "at: 21s, do: publish, on: b1, says: new, plan: {waves: [rest], bake: 30s}",
    "at: 25s, do: backup, bolt: b2, as: later",
    "at: 26s, do: pin, on: b2, hostname: db.example.com, to: b2",
    "at: 30s, fault: isolate, bolts: b2, until: 60s",
    "at: 30s, do: restore, bolt: b2, backup: later",
  );
  expect(checksOf(b2).find(({ check }) => check === "rollout")?.says).toContain("the restored server b2 halted it");
});

test("BK-104 a remembered machine takes one seat, and is offline until it checks in or is removed", () => {
  const b2 = restoredAfter(
    'at: 21s, do: enroll, on: b2, envoys: 3, hostname: "db{n}.b2.example.com"',
    "at: 39s, fault: agent-crash, envoys: db1.*",
    "at: 39s, fault: agent-crash, envoys: db2.*",
    "at: 40s, do: restore, bolt: b2, backup: night",
    "at: 50s, do: take-out, on: b1, envoy: db1.b2.example.com",
  );
  expect(b2.bolt()?.counters()).toMatchObject({ envoys: 3, offline: 1 });
  expect(b2.status()?.licence.counted).toBe(3);
});

test("BK-103 an operator's halt is written beside that of the restore, once", () => {
  const b2 = restoredAfter(
    "at: 21s, do: publish, on: b1, says: new, plan: {waves: [rest], bake: 30s}",
    "at: 30s, do: restore, bolt: b2, backup: night",
    "at: 45s, do: rollout-halt, on: b1",
    "at: 50s, do: rollout-halt, on: b2",
  );
  expect(checksOf(b2).find(({ check }) => check === "rollout")?.says).toMatch(
    /: the restored server b2 halted it; an operator halted it on server b1$/u,
  );
});

test("BK-101 a version from before the restore that comes back from a copy does not end the warning", () => {
  const { run } = playLines([
    "name: a restored standby",
    "bolts: {count: 2, tier1: 5s, each: {b1: {peers: {standby: b2, sync: none}}}}",
    "settle: 20s",
    "steps:",
    "  - {at: 0s, do: found, on: b1}",
    "  - {at: 1s, do: admit, bolts: [b2], by: b1}",
    "  - {at: 20s, do: backup, bolt: b2, as: night}",
    "  - {at: 21s, do: publish, on: b2, says: later}",
    "  - {at: 25s, fault: partition, groups: [[b1], [b2]], until: 40s}",
    "  - {at: 33s, do: promote, on: b2}",
    "  - {at: 50s, fault: crash, bolt: b1}",
    "  - {at: 51s, do: restore, bolt: b2, backup: night, keep_config: true}",
  ]);
  expect(run.bolt("b2").status()).toMatchObject({ policy: { version: 1 }, restored: { state: "alone" } });
});
