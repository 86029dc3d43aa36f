/** What operators read of a bolt that is drained, or dead. */
import { expect, test } from "vitest";
import { noOwner } from "../../../../../src/core/rooms/fleet/envoys/refusals.ts";
import { required } from "../../../../../src/core/kernel/assert.ts";
import type { Hostname } from "../../../../../src/core/pattern/hostname.ts";
import { statusListing, statusText } from "../../../../../src/adapters/terminal/status-listing.ts";
import { playLines } from "../../../../support/play-lines.ts";
import { askSim } from "../../../../support/sim-fleet.ts";

test("a drained bolt is named to its new machines, and of a dead one status tells who has moved", () => {
  const verdict = playLines([
    "name: out of service",
    "bolts: {count: 3, tier1: 5s, checkin: 10s}",
    "steps:",
    "  - {at: 0s, do: found, on: b1}",
    "  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}",
    '  - {at: 20s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.b3.example.com"}',
    "  - {at: 30s, do: drain, on: b1, bolt: b2}",
    "settle: 60s",
  ]);
  const { world } = verdict.run;
  world.envoys[0]?.crash();
  verdict.run.bolt("b3").crash(true);
  world.run(world.loop.nowUs + 60_000_000);
  askSim(verdict, "b1", { type: "takeover", bolt: "b3", dryRun: false });
  world.run(world.loop.nowUs + 120_000_000);
  const answer = askSim(verdict, "b1", { type: "status" });
  if (answer.type !== "status") throw new Error(answer.type);
  expect(statusListing(answer.status).heading).toContainEqual([
    "fenced",
    "b3 was declared dead: 2 of its 3 envoys moved to other bolts, 1 not seen since",
  ]);
  expect(answer.status.bolts.map(statusText)).toContain("drained");
  const routing = required(verdict.run.bolt("b1").bolt(), "b1 is down").roster.routing();
  expect(noOwner("new.b2.example.com" as Hostname, routing).next).toBe("vigocli spanner bolt activate b2");
});
