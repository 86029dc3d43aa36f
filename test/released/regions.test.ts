/** The scenarios of slow lines with the code of 0.4.0, which has the faults that they are about. */
import { expect, test } from "vitest";
import { shippedScenario } from "../../sim/host/files.ts";
import { beginPlay } from "../../sim/play/play.ts";
import type { Scenario } from "../../sim/scenario/grammar.ts";

/** The findings of the oracles alone. A mixed run skips those about progress, so that is switched off. */
function findingsWith040(name: string): string {
  const written = shippedScenario(`regions/${name}.yaml`);
  const release = "0.4.0";
  const scenario: Scenario = {
    ...written,
    bolts: { ...written.bolts, release },
    agents: { ...written.agents, release, each: {} },
    expect: [],
  };
  const playing = beginPlay(scenario, { seed: 1, inBytes: false, realCrypto: false, keepRecords: 0 });
  playing.run.checker.precondition = null;
  const { violations } = playing.finish();
  return violations.map(({ oracle, text }) => `${oracle} ${text}`).join("\n");
}

test.each([
  ["distant-standby", /^P2 refuses a publish for its standby, which is reachable and has all files/mu],
  ["break-in-a-transfer", /^P3 a file crosses a line more than once; files\/data to b2/mu],
  ["machines-wait-for-their-bolt", /^P3 a machine fetches a file across a line in place of its bolt/mu],
  ["narrow-line", /^P10 closes its link to b1 as silent/mu],
  ["narrow-line", /^P3 still lacks a file that the line can carry/mu],
  ["crowded-site", /^P3 a run fails for a file that the line can carry/mu],
])("SM-9 an oracle objects to 0.4.0 in the scenario %s: %s", (name, finding) => {
  expect(findingsWith040(name)).toMatch(finding);
});
