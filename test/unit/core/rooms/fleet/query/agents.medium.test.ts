/** What agents run, and when they were last seen, in answers about all envoys. */
import { expect, test } from "vitest";
import { ownSoftware } from "../../../../../../src/core/fleet-model/agent.ts";
import { recordedText } from "../../../../../../src/core/wire/recorded.ts";
import { anySource, askSim, fanOut, listOf, local, threeBolts } from "../../../../../support/sim-fleet.ts";
import { playLines } from "../../../../../support/play-lines.ts";

const names = ["b1", "b2", "b3"];
const gone = "db1.b3.example.com";
const crash = `  - {at: 50s, fault: agent-crash, envoys: ${gone}}`;

test("FT-111 every copy has each agent, since when it is offline, and roughly when it was seen", () => {
  const verdict = playLines([...threeBolts, crash, "settle: 60s"], { inBytes: true });
  expect(verdict.violations).toEqual([]);
  for (const on of names) {
    const held = listOf(verdict, on, { readPreference: local });
    const asked = listOf(verdict, on, { readPreference: fanOut });
    expect(held.envoys).toHaveLength(120);
    expect(held.envoys).toEqual(asked.envoys);
    expect(held.agents).toEqual(new Map(held.envoys.map(({ envoy }) => [envoy, ownSoftware])));
    expect(asked.agents).toEqual(held.agents);
    expect(asked.roughlySeen).toBeUndefined();
    for (const { envoy, hostname, boltName, offlineSinceMs } of held.envoys) {
      const earlierMs = (asked.lastSeen?.[envoy] ?? NaN) - (held.lastSeen?.[envoy] ?? NaN);
      expect(held.roughlySeen?.includes(envoy)).toBe(boltName !== on && hostname !== gone);
      expect(offlineSinceMs).toBe(hostname === gone ? asked.lastSeen?.[envoy] : undefined);
      // Three check-in intervals, and the age of the copy. Two readings of one check-in may be rounded differently.
      expect(earlierMs >= -1 && earlierMs < 30_000).toBe(true);
    }
  }
  const { vector: at } = listOf(verdict, "b1", { readPreference: fanOut });
  const answers = names.flatMap((on) =>
    [local, fanOut].map((readPreference) => listOf(verdict, on, { readPreference, at })),
  );
  // Only the present agent is kept, so at a vector no bolt tells it (QU-2).
  expect(answers.flatMap(({ agents }) => agents ?? [])).toEqual([]);
  expect(new Set(answers.map(({ bolts: _bolts, ...told }) => recordedText(told))).size).toBe(1);
});

const few = [
  ...threeBolts.slice(0, 5),
  '  - {at: 30s, do: enroll, on: b3, envoys: 2, hostname: "db{n}.b3.example.com"}',
  crash,
];

test.each([
  ["its own bolt restarts", "b1", ["  - {at: 100s, fault: power-cut, bolt: b3, until: 105s}"]],
  [
    "its bolt dies and all others restart",
    "b1",
    [
      "  - {at: 100s, fault: power-cut, bolt: b3}",
      ...["b1", "b2"].map((bolt) => `  - {at: 100s, fault: power-cut, bolt: ${bolt}, until: 105s}`),
    ],
  ],
  [
    "the asked bolt was away until its bolt had died",
    "b2",
    ["  - {at: 20s, fault: power-cut, bolt: b2, until: 105s}", "  - {at: 100s, fault: power-cut, bolt: b3}"],
  ],
])("the agent of a machine that stays offline is still known after %s", (_, on, faults) => {
  const verdict = playLines([...few, ...faults, "settle: 60s"]);
  const shown = askSim(verdict, on, { type: "envoy-show", envoy: gone, readPreference: local });
  expect(shown).toMatchObject({ agent: ownSoftware, envoy: { offlineSinceMs: expect.any(Number) as number } });
});

test("one envoy is asked of its bolt, unless a copy is wanted", () => {
  const verdict = playLines([...few, "settle: 30s"]);
  const show = (readPreference: typeof local): unknown =>
    askSim(verdict, "b1", { type: "envoy-show", envoy: "db2.b3.example.com", readPreference });
  const sources = (source: string): object => ({ bolts: [{ source: "live" }, { source: "cache" }, { source }] });
  expect(show(anySource)).toMatchObject({ token: expect.any(String) as string, ...sources("live") });
  expect(show(local)).toMatchObject({ token: null, isRoughlySeen: true, ...sources("cache") });
});
