/** The code of ab8d57b0 beside today's in the simulator. scenarios/releases is played with all other scenarios. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { shippedScenario } from "../../sim/host/files.ts";
import { tryMutant } from "../../sim/cli/mutant-trial.ts";
import { generateScenario, loadGenerated } from "../../sim/fuzz/generated-scenario.ts";
import { readCatalog } from "../../sim/mutants/catalog.ts";
import { originOf } from "../../sim/releases/origin.ts";
import type { Scenario } from "../../sim/scenario/grammar.ts";
import { loadScenario } from "../../sim/scenario/load.ts";
import { play, type Verdict } from "../../sim/play/play.ts";
import { mixesReleases } from "../../sim/scenario/releases.ts";
import { playLines } from "../support/play-lines.ts";
import { advance, askSim } from "../support/sim-fleet.ts";

const root = join(import.meta.dirname, "..", "..");

const played = (scenario: Scenario): Verdict =>
  play(scenario, { seed: scenario.seed, inBytes: false, realCrypto: false, keepRecords: 0 });

test("RL-4 random scenarios of two releases pass", () => {
  const failed = [1, 2, 3, 4].flatMap((seed) => played(loadGenerated(generateScenario("releases", seed))).violations);
  expect(failed).toEqual([]);
});

test("the example of the manual passes, and its order upgrades the agents", () => {
  const [, text = ""] =
    /```yaml\n(.*?)```/su.exec(readFileSync(join(root, "docs", "testbed/mixed-releases.md"), "utf8")) ?? [];
  const loaded = loadScenario(text, "testbed/mixed-releases.md");
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.problems));
  const { scenario } = loaded;
  const earlierIn = ({ run }: Verdict): boolean[] => run.world.envoys.map(({ build }) => build.isEarlier);
  const whole = played(scenario);
  expect([whole.violations, earlierIn(whole)]).toEqual([[], [true, true, true, true, false, false]]);
  const upgraded = played({ ...scenario, steps: scenario.steps.slice(0, -1) });
  expect(earlierIn(upgraded)).toEqual([false, false, true, true, false, false]);
});

test("a freeze names an earlier bolt and works on an earlier agent, and a hold says that it cannot stop that", () => {
  const verdict = playLines([
    "name: pauses beside an earlier release",
    "bolts: {count: 3, tier1: 5s, checkin: 10s, each: {b2: {release: ab8d57b0}}}",
    "agents: {release: ab8d57b0}",
    "settle: 30s",
    "steps:",
    "  - {at: 0s, do: found, on: b1}",
    "  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}",
    '  - {at: 10s, do: enrol, on: [b1, b2], envoys: 1, hostname: "web{n}.{name}.example.com"}',
    "  - {at: 15s, do: publish, on: b1, says: old}",
    "  - {at: 50s, do: freeze, on: b3}",
    "  - {at: 60s, do: publish, on: b1, says: new}",
    "expect:",
    "  - {finally: {envoy: web1.b1.example.com, applied: old}}",
    "  - {finally: {envoy: web1.b2.example.com, applied: new}}",
  ]);
  expect(verdict.violations).toEqual([]);
  const hold = { type: "hold", by: "anna", reason: "disks", forMs: 600_000, dryRun: false } as const;
  const known = askSim(verdict, "b3", { ...hold, envoy: "web1.b1.example.com" });
  expect(known).toMatchObject({ refusal: { code: "AGENT_TOO_OLD" } });
  expect(askSim(verdict, "b3", { ...hold, envoy: "web1.b2.example.com" })).toMatchObject({
    pauses: [{ state: "unconfirmed" }],
    missing: [{ name: "b2", why: "too-old" }],
  });
  askSim(verdict, "b2", { type: "reassign", envoy: "web1.b2.example.com", from: "b2", to: "b3", dryRun: false });
  advance(verdict, 30);
  expect(askSim(verdict, "b1", { type: "pauses" })).toMatchObject({ pauses: [{}, { state: "agent-too-old" }] });
});

test("a mended fault is back where the earlier release runs, and is named", () => {
  const scenario = shippedScenario("found/enrollment/tokens-on-a-full-disk.yaml");
  const earlier = played({ ...scenario, expect: [], bolts: { ...scenario.bolts, release: "ab8d57b0" } });
  expect(earlier.violations).toEqual([]);
  expect(earlier.run.checker.excused).toContain("a fault of ab8d57b0: refused orders show among the tokens");
});

test("a row that an earlier bolt lacks is excused only while that bolt puts off its exchange with the author", () => {
  const scenario = shippedScenario("releases/ab8d57b0-fetches-a-pin-late.yaml");
  const { violations, run } = played(scenario);
  expect(violations).toEqual([]);
  expect(run.checker.excused).toContain("a fault of ab8d57b0: a new row is fetched late");
  const text = "lacks a row of the kind pin seconds after b1 wrote it";
  const afterwards = { oracle: "I19", atUs: run.world.loop.nowUs, event: 0, bolt: "b3", text };
  expect([run.bolt("b3").build.isEarlier, run.checker.excuseFor?.(afterwards)]).toEqual([true, null]);
});

test.each([
  ["a machine moves to the losing version", "a-machine-moves-to-an-earlier-bolt-with-the-losing-version", "neither"],
  ["a new key undoes accepted versions", "an-earlier-bolt-drops-the-versions-of-a-replaced-key", "ab8d57b0 alone"],
])("the origin of what is excused as %s is found", (excuse, file, origin) => {
  const needsIt = (alone: Scenario): boolean =>
    [...played(alone).run.checker.excused].some((name) => name.endsWith(excuse));
  const scenario = shippedScenario(`releases/${file}.yaml`);
  expect([needsIt(scenario), originOf(scenario, needsIt)]).toEqual([true, expect.stringContaining(`with ${origin}`)]);
  expect(originOf(scenario, (alone) => !mixesReleases(alone))).toContain("with this build alone");
});

test("RL-3 RL-4 planted breaks of compatibility are found", async () => {
  const { mutants, problems } = readCatalog(join(root, "sim", "mutants", "releases.yaml"), root);
  const results: string[] = [];
  for (const mutant of mutants) results.push((await tryMutant(root, mutant, [1, 40])).result);
  expect([problems, results]).toEqual([[], ["killed", "killed", "killed"]]);
});
