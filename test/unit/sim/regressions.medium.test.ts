/** The scenarios of scenarios/found still notice the bugs for which they were kept. */
import { basename, join } from "node:path";
import { fileURLToPath } from "node:url";
import { Worker } from "node:worker_threads";
import { expect, test } from "vitest";
import { askThread, playingThread } from "../../../sim/cli/threads.ts";
import { openScenarios, shippedFolder, topFolder } from "../../../sim/host/files.ts";
import { buildMutant } from "../../../sim/mutants/build.ts";
import { readCatalog } from "../../../sim/mutants/catalog.ts";
import { withSwitches } from "../../../sim/mutants/switches.ts";
import type { Scenario } from "../../../sim/scenario/grammar.ts";
import { problemText } from "../../../src/adapters/yaml/problem.ts";
import { git } from "../../released/releases.ts";
import { longTest } from "../../support/timeouts.ts";

const root = topFolder();
const { files } = openScenarios([join(shippedFolder(), "found")]);
const named = new Set(files.flatMap(({ scenario }) => scenario.catches ?? []));
const { mutants: mended, problems } = readCatalog(join(root, "test/support/mended-bugs.yaml"), root);
const planted = readCatalog(join(root, "sim/mutants/budgets.yaml"), root).mutants;
const mutants = [...mended, ...planted.filter(({ name }) => named.has(name))];
const otherSeeds = 20;

test("a regression that is newer than 0.2.0 has an expect or catches a planted bug", () => {
  const old = new Set(git("ls-tree", "--name-only", "b6c7d851:scenarios/found").split("\n"));
  const bare = files.filter(({ scenario }) => scenario.expect.length === 0 && scenario.catches === undefined);
  expect(bare.map(({ file }) => basename(file)).filter((name) => !old.has(name))).toEqual([]);
});

test("each regression fails with the bug that it names", longTest, async ({ onTestFinished }) => {
  expect(problems.map((problem) => problemText(problem))).toEqual([]);
  expect([...named].sort()).toEqual(mutants.map(({ name }) => name).sort());
  const switched = withSwitches(root, mutants);
  const outside = mutants.filter((mutant) => !switched.functions.has(mutant)).map(({ name }) => name);
  expect(outside, "bugs that are not inside the body of a function").toEqual([]);
  const entry = fileURLToPath(new URL("../../support/regression-worker.ts", import.meta.url));
  const worker = new Worker(await buildMutant(root, entry, switched), { eval: true, resourceLimits: playingThread });
  onTestFinished(async () => void (await worker.terminate()));
  const blind: string[] = [];
  for (const { file, scenario } of files)
    if (scenario.catches !== undefined && !(await catches(worker, scenario, scenario.catches))) blind.push(file);
  expect(blind).toEqual([]);
});

/** Any change of timing may take a race from one seed to another, so further seeds are tried after its own. */
async function catches(worker: Worker, scenario: Scenario, bug: string): Promise<boolean> {
  const passes = async (seed: number, ...bugs: string[]): Promise<boolean> =>
    (await askThread(worker, { scenario, seed, bugs })) === true;
  // The test of all scenarios sees that its own seed passes without the bug.
  if (!(await passes(scenario.seed, bug))) return true;
  for (let seed = 1; seed <= otherSeeds; seed++) if (!(await passes(seed, bug))) return passes(seed);
  return false;
}
