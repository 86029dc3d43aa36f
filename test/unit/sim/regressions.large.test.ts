/** The scenarios of scenarios/found still notice the bugs for which they were kept, and each outcome notices its own. */
import { basename, join } from "node:path";
import { fileURLToPath } from "node:url";
import { Worker } from "node:worker_threads";
import { beforeAll, expect, test } from "vitest";
import { askThread, playingThread } from "../../../sim/cli/threads.ts";
import { openScenarios, shippedFolder, topFolder } from "../../../sim/host/files.ts";
import { oracleText } from "../../../sim/invariants/violation.ts";
import { buildMutant } from "../../../sim/mutants/build.ts";
import { readCatalog } from "../../../sim/mutants/catalog.ts";
import { withSwitches } from "../../../sim/mutants/switches.ts";
import type { Scenario } from "../../../sim/scenario/grammar.ts";
import { problemText } from "../../../src/adapters/yaml/problem.ts";
import { required } from "../../../src/core/kernel/assert.ts";
import type { RegressionOrder } from "../../support/regression-worker.ts";
import { longTest } from "../../support/timeouts.ts";

const root = topFolder();
const { files } = openScenarios([join(shippedFolder(), "found")]);
const { files: outcomes } = openScenarios([join(shippedFolder(), "outcomes")]);
const named = new Set([...files, ...outcomes].flatMap(({ scenario }) => scenario.catches ?? []));
const { mutants: mended, problems } = readCatalog(join(root, "test/support/mended-bugs.yaml"), root);
const planted = ["catalog", "budgets", "roles", "outcomes", "self-checks"].flatMap(
  (name) => readCatalog(join(root, `sim/mutants/${name}.yaml`), root).mutants,
);
const mutants = [...mended, ...planted.filter(({ name }) => named.has(name))];
const otherSeeds = 20;

let worker: Worker;
beforeAll(async () => {
  expect(problems.map((problem) => problemText(problem))).toEqual([]);
  expect([...named].sort()).toEqual(mutants.map(({ name }) => name).sort());
  const switched = withSwitches(root, mutants);
  const outside = mutants.filter((mutant) => !switched.functions.has(mutant)).map(({ name }) => name);
  expect(outside, "bugs that are not inside the body of a function").toEqual([]);
  const entry = fileURLToPath(new URL("../../support/regression-worker.ts", import.meta.url));
  worker = new Worker(await buildMutant(root, entry, switched), { eval: true, resourceLimits: playingThread });
  return () => worker.terminate();
}, longTest.timeout);

const objections = (order: RegressionOrder) => askThread(worker, order) as Promise<string[]>;

test("each regression fails with the bug that it names", longTest, async () => {
  const blind: string[] = [];
  for (const { file, scenario } of files)
    if (scenario.catches !== undefined && !(await catches(scenario, scenario.catches))) blind.push(file);
  expect(blind).toEqual([]);
});

test.for(Array.from({ length: 10 }, (_, at) => oracleText(`O${at + 1}`)))("%s objects to its bug", async (outcome) => {
  const { scenario } = required(
    outcomes.find(({ file }) => outcome.endsWith(` ${basename(file, ".yaml")}`)),
    "an outcome has no scenario",
  );
  const bugs = [required(scenario.catches, "its scenario names no bug")];
  expect(await objections({ scenario, seed: scenario.seed, bugs, failsFast: false })).toContain(outcome);
});

/** Any change of timing may take a race from one seed to another, so further seeds are tried after its own. */
async function catches(scenario: Scenario, bug: string): Promise<boolean> {
  const passes = async (seed: number, ...bugs: string[]): Promise<boolean> =>
    (await objections({ scenario, seed, bugs, failsFast: true })).length === 0;
  // The test of all scenarios sees that its own seed passes without the bug.
  if (!(await passes(scenario.seed, bug))) return true;
  for (let seed = 1; seed <= otherSeeds; seed++) if (!(await passes(seed, bug))) return passes(seed);
  return false;
}
