/** b2 accepts the policy of b1, and not that of b3. */
import { expect, test } from "vitest";
import { firstPlacement } from "../../../../../../../src/core/fleet-model/placement.ts";
import { checkIn, hostOf } from "../../../../../../support/harness-agents.ts";
import { Harness } from "../../../../../../support/harness.ts";
import { playLines } from "../../../../../../support/play-lines.ts";
import { ownersOf } from "../../../../../../support/sim-fleet.ts";

const web = "web1.b2.example.com";

/** The owners at the end. A step with `id: no` has to be refused. */
function ownersAfter(...steps: string[]): string[] {
  const isRefused = steps.some((step) => step.includes("id: no"));
  const lines = [
    "name: choosy",
    "settle: 75s",
    "bolts: {count: 3, tier1: 5s, checkin: 5s, each: {b2: {accept: [b1]}}}",
    "steps:",
    "  - {at: 0s, do: found, on: b1}",
    "  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}",
    "  - {at: 15s, do: enroll, on: b3, envoys: 4, hostname: 'web{n}.b2.example.com'}",
    ...steps.map((step, at) => `  - {at: ${40 + 20 * at}s, ${step}}`),
    ...(isRefused ? ["expect: [{finally: {answer: no, is: [BOLT_NOT_ACCEPTED]}}]"] : []),
  ];
  const verdict = playLines(lines, { inBytes: true });
  expect(verdict.violations).toEqual([]);
  const lists = verdict.run.world.envoys.flatMap(({ saved }) => saved?.fallback?.message ?? []);
  const owners = [...new Set(ownersOf(verdict))];
  if (owners.join() === "b2") expect(lists.map(({ endpoints }) => endpoints.length)).toEqual([2, 2, 2, 2]);
  return owners;
}

test.each([
  [`id: no, do: reassign, on: b3, envoy: ${web}, from: b2, to: b1`],
  [`id: no, do: reassign, on: b2, envoy: ${web}, from: b2, to: b3`],
  ["id: no, do: drain, on: b3, bolt: b2"],
  ["id: no, do: drain, on: b1, bolt: b2, to: b3"],
  [`do: pin, on: b3, hostname: ${web}, to: b3`, "do: rebalance, on: b2"],
  [`do: rename, on: b2, envoys: ${web}, to: web.b3.example.com`],
])("KE-8 nobody leaves by %s", (...steps) => {
  expect(ownersAfter(...steps)).toEqual(["b2"]);
});

test.each(["do: drain, on: b1, bolt: b2", "do: remove, on: b3, bolt: b2"])("KE-8 all go to b1 by %s", (step) => {
  expect(ownersAfter(step)).toEqual(["b1"]);
});

test("KE-8 a member that takes an envoy out and lists it as its own does not get it", () => {
  const harness = new Harness("north", "west");
  const north = harness.bolt("north", { policyAccept: [] });
  const west = harness.bolt("west");
  harness.link();
  checkIn(north, "web");
  west.execute({ type: "take-out", envoy: hostOf("web"), kind: "remove", dryRun: false });
  checkIn(west, "web", { held: { ...firstPlacement(west.id), fence: 2 ** 32 } });
  harness.run(120_000);
  expect(checkIn(north, "web")).toMatchObject({ refusal: { code: "BOLT_NOT_ACCEPTED" } });
});
