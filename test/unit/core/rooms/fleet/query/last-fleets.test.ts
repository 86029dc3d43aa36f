/** What survivors know of the fleet of a bolt that is gone. */
import { expect, test } from "vitest";
import { listOf } from "../../../../../support/sim-fleet.ts";
import { playLines } from "../../../../../support/play-lines.ts";

const lost = [
  "name: a power cut costs a server",
  "settle: 40s",
  "bolts: {count: 4, tier1: 5s, checkin: 10s, license_mode: aggregate}",
  "steps:",
  "  - {at: 0s, do: found, on: b1}",
  "  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}",
  '  - {at: 10s, do: enroll, on: b3, envoys: 3, hostname: "web{n}.b3.example.com"}',
  "  - {at: 50s, fault: power-cut, bolt: b3}",
  "  - {at: 50s, fault: power-cut, bolt: b1, until: 100s}",
  "  - {at: 50s, fault: power-cut, bolt: b2, until: 100s}",
  "  - {at: 130s, do: admit, bolts: b4, by: b1}",
];

test("FT-9 the envoys of a dead bolt outlive a restart of all others, and reach a new bolt", () => {
  const verdict = playLines(lost, { inBytes: true });
  for (const name of ["b1", "b2", "b4"]) {
    const status = verdict.run.bolt(name).status();
    const dead = status?.bolts.find((bolt) => bolt.name === "b3");
    expect({ name, envoys: dead?.counters.envoys, counted: status?.licence.counted }).toEqual({
      name,
      envoys: 3,
      counted: 3,
    });
    expect(dead?.marks).toEqual(["stale", "link down"]);
    expect(dead?.ageMs).toBeGreaterThan(115_000);
    expect(listOf(verdict, name).envoys).toHaveLength(3);
  }
});
