/** Written scenarios in which an oracle has to find a planted bug, without the help of their `expect`. */
import { readFileSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { expect, test } from "vitest";
import { buildMutant } from "../../sim/mutants/build.ts";
import { readCatalog, shippedCatalog } from "../../sim/mutants/catalog.ts";
import { withSwitches } from "../../sim/mutants/switches.ts";
import type { playLines } from "../support/play-lines.ts";
import { tempFolder } from "../support/temp-folder.ts";

const root = join(import.meta.dirname, "..", "..");
const witnesses = [
  ["start-waits-for-dead-bolts", "standby/restart-after-promotion", "P2"],
  ["rebalance-gives-up-on-refusal", "fleet/rebalance-target-away", "P2"],
  ["refused-move-never-tried-again", "fleet/rebalance-target-away", "P2"],
  ["guard-blames-old-sickness", "rollouts/guard-sick-before", "R4"],
  ["bake-of-wave-ignored", "rollouts/own-bake", "R1"],
  ["audit-misses-freezes-by-pattern", "freezes/short-beside-long", "P9"],
  ["pause-outlasts-its-end", "freezes/short-beside-long", "P2"],
  ["restored-folder-one-version-behind", "policy/restored-folder", "P2"],
  ["bound-invite-dies-with-minter", "admission/invite-outlives-minter", "P6"],
  ["offered-removal-not-stored", "removals/missed-while-off", "P2"],
  ["missed-removals-not-fetched", "removals/missed-while-off", "P2"],
  ["start-waits-too-long", "removals/missed-while-off", "P2"],
  ["rename-use-not-logged", "removals/rename-spends-a-token", "P2"],
  ["start-does-not-wait", "removals/restored-writer", "P2"],
  ["removal-names-all-as-missing", "removals/restored-writer", "P2"],
] as const;

test("SM-9 an oracle finds each of these bugs in its scenario", async () => {
  const { mutants } = readCatalog(join(root, shippedCatalog), root);
  const chosen = mutants.filter(({ name }) => witnesses.some(([bug]) => bug === name));
  const file = join(tempFolder(), "switched.cjs");
  writeFileSync(file, await buildMutant(root, "test/support/play-lines.ts", withSwitches(root, chosen)));
  const switched = createRequire(file)(file) as { playLines: typeof playLines };
  const found = witnesses.map(([bug, scenario]) => {
    Object.assign(globalThis, { plantedBugs: new Set([bug]) });
    const { violations } = switched.playLines([readFileSync(join(root, "scenarios", `${scenario}.yaml`), "utf8")]);
    return [bug, scenario, violations.find(({ oracle }) => oracle !== "expect")?.oracle];
  });
  expect(found).toEqual(witnesses);
});
