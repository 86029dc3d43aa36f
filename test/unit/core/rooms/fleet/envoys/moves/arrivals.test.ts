/** Checks for arrivals after a hand-over when many envoys never come. */
import { expect, test } from "vitest";
import { boltAfterHandOvers } from "../../../../../../support/harness-agents.ts";
import { envoyOf } from "../../../../../../support/toy-signatures.ts";

test("machines that never come keep no other from being seen at their target", () => {
  const there = new Set(Array.from({ length: 450 }, (_, at) => envoyOf(`web${450 + at}`)));
  const { harness, bolt } = boltAfterHandOvers(900, ["west"], (envoy) => there.has(envoy));
  harness.run(40 * 30_000);
  expect(bolt.machine.ledger.underway()).toBe(450);
});

test("thousands that have arrived are seen at once, and few questions an interval are asked then", () => {
  const { harness, bolt } = boltAfterHandOvers(4_000, ["west"]);
  harness.run(30_000);
  expect(bolt.machine.ledger.underway()).toBe(0);
  expect(bolt.count("arrived")).toBeLessThan(20);
});
