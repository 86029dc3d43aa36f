/** What agents run, in answers about all envoys. */
import { expect, test } from "vitest";
import { ownSoftware } from "../../../../../src/core/fleet-model/agent.ts";
import { recordedText } from "../../../../../src/core/wire/recorded.ts";
import { askSim, fanOut, listOf, local, threeBolts, type EnvoysAnswer } from "../../../../support/sim-fleet.ts";
import { playLines } from "../../../../support/play-lines.ts";

const names = ["b1", "b2", "b3"];
/** Names of the bolts whose envoys are told with what their agents run. */
const knownOf = ({ envoys, agents }: EnvoysAnswer): string[] => [
  ...new Set(envoys.flatMap(({ envoy, boltName }) => (agents?.has(envoy) === true ? [boltName] : []))),
];

test.each([false, true])("any bolt tells what all agents run by asking theirs, in bytes: %s", (inBytes) => {
  const verdict = playLines([...threeBolts, "settle: 60s"], { inBytes });
  expect(verdict.violations).toEqual([]);
  for (const on of names) {
    const { envoys, agents } = listOf(verdict, on, { readPreference: fanOut });
    expect(envoys).toHaveLength(120);
    expect(agents).toEqual(new Map(envoys.map(({ envoy }) => [envoy, ownSoftware])));
    const shown = askSim(verdict, on, { type: "envoy-show", envoy: "web1.b1.example.com", readPreference: fanOut });
    expect(shown).toMatchObject({ type: "envoy", agent: ownSoftware });
  }
});

test("QU-2 no copy has it, and at a vector nobody tells it, so that all tell the same", () => {
  const verdict = playLines([...threeBolts, "settle: 60s"]);
  for (const on of names) expect(knownOf(listOf(verdict, on, { readPreference: local }))).toEqual([on]);
  const { vector: at } = listOf(verdict, "b1", { readPreference: fanOut });
  const answers = names.flatMap((on) =>
    [local, fanOut].map((demand) => listOf(verdict, on, { readPreference: demand, at })),
  );
  expect(answers.flatMap(knownOf)).toEqual([]);
  expect(new Set(answers.map(({ bolts: _bolts, ...told }) => recordedText(told))).size).toBe(1);
});
