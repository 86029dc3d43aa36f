/** The bounds of the gallery hold on many seeds, and notice bugs that only make the product slower. */
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { Worker } from "node:worker_threads";
import { expect, onTestFinished, test } from "vitest";
import { askThread, playingThread } from "../../../sim/cli/threads.ts";
import { openScenarios, topFolder } from "../../../sim/host/files.ts";
import { galleryFolder } from "../../../sim/host/gallery.ts";
import { buildMutant } from "../../../sim/mutants/build.ts";
import { readCatalog } from "../../../sim/mutants/catalog.ts";
import { withSwitches } from "../../../sim/mutants/switches.ts";
import { play } from "../../../sim/play/play.ts";
import { boundsIn } from "../../../sim/scenario/expectations.ts";
import { required } from "../../../src/core/kernel/assert.ts";
import type { RegressionOrder } from "../../support/regression-worker.ts";
import { longTest } from "../../support/timeouts.ts";

const scenarios = openScenarios([galleryFolder()]).files.map(({ scenario }) => scenario);
const bounded = scenarios.filter((scenario) => boundsIn(scenario.expect).length > 0);

test("the gallery bounds a heal and a write, and its bounds hold on twenty seeds", longTest, () => {
  const figures = bounded.flatMap((scenario) => boundsIn(scenario.expect).map(({ figure }) => figure));
  expect(figures).toEqual(expect.arrayContaining(["heal", "write_worst"]));
  for (const scenario of bounded)
    for (let seed = 1; seed <= 20; seed++) {
      const options = { seed, inBytes: false, realCrypto: false, keepRecords: 0, skipsAudit: true };
      expect(play(scenario, options).violations, `${scenario.name}, seed ${seed}`).toEqual([]);
    }
});

test("slow probes fail a scenario of the gallery by its bound, and by nothing else", longTest, async () => {
  const root = topFolder();
  const { mutants, problems } = readCatalog(join(root, "test/support/slowing-bugs.yaml"), root);
  expect({ problems, bugs: mutants.length }).toEqual({ problems: [], bugs: 2 });
  const entry = fileURLToPath(new URL("../../support/regression-worker.ts", import.meta.url));
  const code = await buildMutant(root, entry, withSwitches(root, mutants));
  const worker = new Worker(code, { eval: true, resourceLimits: playingThread });
  onTestFinished(async () => void (await worker.terminate()));
  const scenario = required(
    bounded.find(({ name }) => name === "time to heal"),
    "the gallery bounds no heal",
  );
  const unbounded = { ...scenario, expect: scenario.expect.filter((one) => !("figure" in one)) };
  for (const { name } of mutants) {
    const order: RegressionOrder = { scenario, seed: scenario.seed, bugs: [name], failsFast: false };
    for (const seed of [1, 2, 3]) expect(await askThread(worker, { ...order, seed }), name).toEqual(["expect"]);
    expect(await askThread(worker, { ...order, scenario: unbounded }), name).toEqual([]);
  }
});
