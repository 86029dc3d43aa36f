/** Random scenarios keep to their tiers, and calm returns after every disturbance that ends. */
import { expect, test } from "vitest";
import { generateScenario, tierOf } from "../../../sim/fuzz/generated-scenario.ts";
import { topics, type Topic } from "../../../sim/fuzz/topics.ts";
import { playLines } from "../../support/play-lines.ts";

const disaster = /"fault":"(?:[a-z-]*(?:old-image|clone|-rot|lose-tail)|wipe|lose-disk|thief)"|"do":"restore"/gu;
const seeds = Array.from({ length: 100 }, (_, at) => at + 1);
const drawn = (about: readonly Topic[]) =>
  seeds.map((seed) => generateScenario(about[seed % about.length] ?? "all", seed));
const disasterCounts = (about: readonly Topic[]): number[] =>
  drawn(about).map(({ eventGroups }) => JSON.stringify(eventGroups).match(disaster)?.length ?? 0);

test("the default topics hold one disaster at most, mixed releases none, and most pile-ups several", () => {
  expect(Math.max(...disasterCounts([...topics, "convergence"]))).toBe(1);
  expect(drawn(topics).filter((one) => tierOf(one) === "ordinary").length).toBeGreaterThan(50);
  expect(Math.max(...disasterCounts(["releases"]))).toBe(0);
  expect(disasterCounts(["pile-ups"]).filter((count) => count > 1).length).toBeGreaterThan(70);
});

test.each([
  ["fault: partition, groups: [[b1], [b2]], until: 3m10s", true],
  ["fault: partition, groups: [[b1], [b2]]}\n  - {at: 3m10s, fault: heal", true],
  ["fault: partition, groups: [[b1], [b2]]", false],
  ["fault: crash, bolt: b2}\n  - {at: 3m10s, do: start, bolts: b2", true],
  ["fault: crash, bolt: b2", false],
  ["do: reassign, on: b1, envoy: a.b1.example.com, from: b1, to: b2", true],
])("calm ends with %j, and returns: %s", (event, returns) => {
  const { calm } = playLines([
    "name: calm",
    "bolts: {count: 2, tier1: 5s, checkin: 10s}",
    "settle: 3m",
    "steps:",
    "  - {at: 0s, do: found, on: b1}",
    "  - {at: 1s, do: admit, bolts: b2, by: b1}",
    "  - {at: 5s, do: enroll, on: b1, hostname: a.b1.example.com}",
    `  - {at: 3m, ${event}}`,
  ]).run.world;
  const at = (second: number): boolean => calm.holds({ fromUs: second * 1e6, toUs: second * 1e6 }, "fleet");
  expect({ before: at(170), settling: at(300), after: at(355) }).toEqual({
    before: true,
    settling: false,
    after: returns,
  });
});
