/** An excuse that names checks of `doctor` has a scenario that needs it, and in which one of these checks is not ok. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { declaredExcuses } from "../../../sim/invariants/excuse.ts";
import type { ScenarioRun } from "../../../sim/play/scenario-run.ts";
import { checksOf } from "../../../sim/world/doctor.ts";
import { playLines } from "../../support/play-lines.ts";

/**
 * Words of an excuse's name, and its scenario. The checks are read as soon as the excuse is taken. A row gives another
 * second if the judge looks back at an earlier answer, or if the check needs time.
 */
const cases: [words: string, scenario: string, second?: number][] = [
  ["not yet heard of a removal", "removals/restored-writer"],
  ["not yet heard of a removal", "found/standby/removed-machine-that-a-cut-off-primary-serves"],
  ["when it was standalone", "found/restores/restored-to-before-its-spanner"],
  ["lacks the row of the cut", "found/restores/admitted-by-a-removed-bolt-that-was-restored"],
  ["forgets a machine's own hold", "limits/a-hold-is-forgotten-with-a-full-disk"],
  ["forgets a machine's own hold", "found/freezes/a-bolt-with-a-full-disk-forgets-a-hold"],
  ["has ignored a skip", "found/rollouts/the-others-finish-a-rollout-by-a-skip-that-one-bolt-ignores"],
  ["earlier heartbeats for a clone's", "found/membership/a-bolt-with-a-frozen-clock-hears-its-earlier-heartbeats"],
  ["a damaged run", "damage/records-rot"],
  ["takes no writes", "found/enrollment/tokens-on-a-full-disk"],
  ["a hand-over that broke off", "limits/a-move-breaks-off", 70],
  ["counts as silent", "found/rollouts/a-baking-machine-is-adopted-by-a-bolt-with-another-version"],
  ["blames a version for an outage", "limits/an-outage-ends-during-a-trial"],
  ["restored server is in another spanner", "found/restores/restored-server-founds-a-spanner"],
  ["keeps a later version", "limits/a-machine-stays-ahead"],
  ["lacks a source file", "limits/the-only-copy-of-a-file-is-lost"],
  ["without a base", "limits/the-base-of-a-rollout-is-lost"],
  ["finds its hostname taken", "found/fleet/adopted-at-one-bolt-and-waiting-at-another"],
  ["waits to be admitted", "limits/a-machine-of-a-removed-bolt-waits"],
  ["are both dead", "limits/a-dead-pair-alone-knew-of-a-removal"],
  ["does not believe its remover", "found/membership/removed-by-a-successor-that-it-never-met"],
  ["serves nothing in place", "found/policy/a-bolt-restarts-after-a-cut-has-undone-its-signed-version"],
  ["was failing before", "found/rollouts/a-late-halt-meets-a-machine-that-was-failing-before"],
  ["clock runs slow", "limits/a-clock-runs-slow", 560],
  ["word of a bolt's clone", "found/rollouts/a-clone-passes-a-wave"],
  ["never announced", "found/standby/a-restored-standby-finds-machines-in-its-old-copy"],
  ["content of the newest version", "found/restores/a-restored-bolt-publishes-below-its-lost-version"],
  ["rests on two clocks", "found/standby/a-standby-with-a-slow-clock-shows-runs-from-its-copy"],
  ["two servers run with one key", "gossip/cloned-identity"],
  ["make a run look old", "limits/a-run-expires-by-a-clock-that-was-behind", 35],
  ["knew of a leave", "found/membership/all-bolts-forget-a-leave"],
];

const claims = declaredExcuses().flatMap(({ name, shownBy }) => ("none" in shownBy ? [] : { name, shownBy }));

function troublesIn({ world }: ScenarioRun): string[] {
  return world.processes.flatMap(checksOf).flatMap(({ check, result }) => (result === "ok" ? [] : check));
}

test("SM-101 every excuse that names a check has a scenario", () => {
  const lacking = claims.filter(({ name }) => !cases.some(([words]) => name.includes(words)));
  expect(lacking.map(({ name }) => name)).toEqual([]);
});

for (const [words, scenario, second] of cases) {
  test(`SM-101 a check shows "${words}" in ${scenario}`, () => {
    const [{ name, shownBy } = expect.unreachable(), ...others] = claims.filter((one) => one.name.includes(words));
    const text = readFileSync(new URL(`../../../scenarios/${scenario}.yaml`, import.meta.url), "utf8");
    const sights: string[][] = [];
    const onCheck = (atUs: number, run: ScenarioRun): void => {
      const isDue = second === undefined ? run.checker.excused.has(name) : atUs >= second * 1_000_000;
      if (isDue && sights.length === 0) sights.push(troublesIn(run));
    };
    const { run } = playLines([text], { seed: Number(/^seed: (\d+)/mu.exec(text)?.[1] ?? 1), onCheck });
    expect([others, [...run.checker.excused]]).toEqual([[], expect.arrayContaining([name])]);
    const named = new RegExp(`^(?:${shownBy.join("|").replaceAll("NAME", String.raw`\S+`)})$`, "u");
    expect(sights[0] ?? troublesIn(run)).toContainEqual(expect.stringMatching(named));
  });
}
