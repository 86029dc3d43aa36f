/** Random scenarios in which the bolts are right, and which the simulator once held against them. */
import { expect, test } from "vitest";
import { generateScenario, loadGenerated } from "../../../sim/fuzz/generated-scenario.ts";
import { play } from "../../../sim/scenario/play.ts";

test.each([
  ["a write to the copy whose sync failed", "standby", 85_014_526],
  ["a reseed that is answered after it is done", "standby", 86_010_668],
  ["a disk that fails while the start waits for the standby", "standby", 86_011_071],
  ["a backup from before another one was restored", "standby", 89_009_007],
  ["an agent that is put back to before it enrolled", "all", 87_003_790],
  ["a restored bolt that alone remembers a removed machine", "all", 90_011_605],
  ["a relayed beacon that waits out a pause", "policy", 93_001_962],
  ["an agent that knows none of the members that are left", "all", 87_008_756],
] as const)("no violation: %s", (_, topic, seed) => {
  const scenario = loadGenerated(generateScenario(topic, seed));
  expect(play(scenario, { seed, inBytes: false, realCrypto: false, keepRecords: 0 }).violations).toEqual([]);
});
