/** Written scenarios in which an oracle has to find a planted bug, without the help of their `expect`. */
import { readFileSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { expect, test } from "vitest";
import { buildMutant } from "../../sim/mutants/build.ts";
import { readCatalog, shippedCatalog } from "../../sim/mutants/catalog.ts";
import { withSwitches } from "../../sim/mutants/switches.ts";
import { catchingScenarios } from "../support/catching-scenarios.ts";
import type { playLines } from "../support/play-lines.ts";
import { tempFolder } from "../support/temp-folder.ts";

const root = join(import.meta.dirname, "..", "..");

test("SM-9 an oracle finds each of these bugs in its scenario", async () => {
  const catalogs = [shippedCatalog, "sim/mutants/self-checks.yaml"];
  const mutants = catalogs.flatMap((catalog) => readCatalog(join(root, catalog), root).mutants);
  const chosen = mutants.filter(({ name }) => catchingScenarios.some(([bug]) => bug === name));
  const file = join(tempFolder(), "switched.cjs");
  writeFileSync(file, await buildMutant(root, "test/support/play-lines.ts", withSwitches(root, chosen)));
  const switched = createRequire(file)(file) as { playLines: typeof playLines };
  const found = catchingScenarios.map(([bug, scenario]) => {
    Object.assign(globalThis, { plantedBugs: new Set([bug]) });
    const { violations } = switched.playLines([readFileSync(join(root, "scenarios", `${scenario}.yaml`), "utf8")]);
    return [bug, scenario, violations.find(({ oracle }) => oracle !== "expect")?.oracle];
  });
  expect(found).toEqual(catchingScenarios);
});
