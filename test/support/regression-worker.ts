/** A thread of a build with switches (sim/mutants/switches.ts). It says whether a scenario passes with some bugs. */
import { serveOrders } from "../../sim/cli/threads.ts";
import { play } from "../../sim/play/play.ts";
import type { Scenario } from "../../sim/scenario/grammar.ts";

serveOrders(({ scenario, seed, bugs }: { scenario: Scenario; seed: number; bugs: readonly string[] }): boolean => {
  Object.assign(globalThis, { plantedBugs: new Set(bugs) });
  return play(scenario, { seed, inBytes: false, realCrypto: false, keepRecords: 0, failsFast: true }).ok;
});
