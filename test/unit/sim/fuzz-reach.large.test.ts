/** Random scenarios reach rare endings. Finding one takes many whole runs. */
import { expect, test } from "vitest";
import { generateScenario, loadGenerated } from "../../../sim/fuzz/generated-scenario.ts";
import { play } from "../../../sim/play/play.ts";

test.each(["policy", "rollouts"] as const)("some seeds of %s end with a version that no bolt has", (topic) => {
  const endsSo = (seed: number): boolean => {
    const generated = generateScenario(topic, seed);
    const last = generated.eventGroups.at(-1) ?? [];
    const losesDisk = last.some(({ atMs, event }) => {
      return atMs > generated.faultsMs[1] && "fault" in event && event.fault === "lose-disk";
    });
    if (!losesDisk) return false;
    const { violations, run } = play(loadGenerated(generated), {
      seed,
      inBytes: false,
      realCrypto: false,
      keepRecords: 0,
    });
    expect(violations).toEqual([]);
    return run.checker.excused.has("version-out-of-reach");
  };
  expect(Array.from({ length: 300 }, (_, seed) => seed).some(endsSo)).toBe(true);
});
