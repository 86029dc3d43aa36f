/** A thread of a build with switches (sim/mutants/switches.ts). It says which oracles object to a scenario with some bugs. */
import { serveOrders } from "../../sim/cli/threads.ts";
import { oracleText } from "../../sim/invariants/violation.ts";
import { play } from "../../sim/play/play.ts";
import type { Scenario } from "../../sim/scenario/grammar.ts";

export interface RegressionOrder {
  readonly scenario: Scenario;
  readonly seed: number;
  readonly bugs: readonly string[];
  readonly failsFast: boolean;
}

serveOrders(({ scenario, seed, bugs, failsFast }: RegressionOrder): string[] => {
  Object.assign(globalThis, { plantedBugs: new Set(bugs) });
  const { violations } = play(scenario, { seed, inBytes: false, realCrypto: false, keepRecords: 0, failsFast });
  return violations.map(({ oracle }) => oracleText(oracle));
});
