/** The code of the last release beside today's in the simulator. scenarios/releases is played with all other scenarios. */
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

test.each([1, 2, 3, 4])("RL-4 the random scenario %i of two releases passes, and ends upgraded", (seed) => {
  const { violations, run } = played(loadGenerated(generateScenario("releases", seed)));
  expect({ violations, isMixed: run.world.installer?.isMixed() }).toEqual({ violations: [], isMixed: false });
});

test("the example of the manual passes, and its order upgrades the agents", () => {
  const [, text = ""] =
    /```yaml\n(.*?)```/su.exec(readFileSync(join(root, "docs", "reference/real-servers.md"), "utf8")) ?? [];
  const loaded = loadScenario(text, "reference/real-servers.md");
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.problems));
  const { scenario } = loaded;
  const earlierIn = ({ run }: Verdict): boolean[] => run.world.envoys.map(({ build }) => build.release !== "current");
  const whole = played(scenario);
  expect(whole.violations).toEqual([]);
  expect(earlierIn(whole)).toEqual([true, true, true, true, false, false]);
  const upgraded = played({ ...scenario, steps: scenario.steps.slice(0, -1) });
  expect(earlierIn(upgraded)).toEqual([false, false, true, true, false, false]);
});

test("a hold that is ordered at this build stops an agent of the last release at a bolt of that release", () => {
  const verdict = playLines([
    "name: a hold beside the last release",
    "bolts: {count: 2, tier1: 5s, checkin: 10s, each: {b2: {release: 0.7.0}}}",
    "agents: {release: 0.7.0}",
    "settle: 30s",
    "steps:",
    "  - {at: 0s, do: found, on: b1}",
    "  - {at: 1s, do: admit, bolts: b2, by: b1}",
    "  - {at: 10s, do: enroll, on: b2, hostname: web1.b2.example.com}",
  ]);
  const hold = { type: "hold", by: "anna", reason: "disks", forMs: 600_000, dryRun: false } as const;
  askSim(verdict, "b1", { ...hold, envoy: "web1.b2.example.com" });
  advance(verdict, 30);
  expect(verdict.run.world.envoys[0]?.heldUntilUs).toBeGreaterThan(verdict.run.world.loop.nowUs);
});

test("only safety is judged while releases are mixed, and everything once all are upgraded", () => {
  const keptAfter = (upgrade: string): string[] => {
    const { checker } = playLines([
      "name: an upgrade",
      "bolts: {count: 1, tier1: 5s, checkin: 10s, release: 0.7.0}",
      "agents: {release: 0.7.0}",
      "settle: 30s",
      "steps:",
      "  - {at: 0s, do: found, on: b1}",
      "  - {at: 5s, do: enroll, on: b1, hostname: early.b1.example.com}",
      "  - {at: 7s, do: enroll, on: b1, hostname: early.b1.example.com}",
      `  - {at: 10s, do: upgrade, ${upgrade}}`,
      "  - {at: 20s, do: enroll, on: b1, hostname: late.b1.example.com}",
    ]).run;
    checker.fail("P4", "b1", "miscounts");
    checker.fail("P6", "b1", "readmits", "safety");
    const skipped = [...checker.assertions].filter(
      ([name, counts]) => name.startsWith("P4 a finding") && counts.skipped > 0,
    );
    return [...skipped.map(() => "skipped"), ...checker.violations().map(({ text }) => text)];
  };
  expect(keptAfter('bolts: b1, envoys: "*"')).toEqual(["skipped", "readmits"]);
  expect(keptAfter("all: true")).toEqual(["miscounts", "readmits"]);
});

test("the origin of a failure is found by trying each release alone", () => {
  const scenario = shippedScenario("releases/an-abort-after-going-back.yaml");
  expect(originOf(scenario, (alone) => !mixesReleases(alone))).toContain("also fails with this build alone");
  expect(originOf(scenario, mixesReleases)).toContain("with 0.7.0 alone");
  expect(originOf(scenario, ({ steps }) => steps.length === scenario.steps.length)).toContain("neither");
});

test("RL-3 RL-4 planted breaks of compatibility are found", async () => {
  const { mutants, problems } = readCatalog(join(root, "sim", "mutants", "releases.yaml"), root);
  const results: string[] = [];
  for (const mutant of mutants) results.push((await tryMutant(root, mutant, [1, 40])).result);
  expect({ problems, results }).toEqual({ problems: [], results: ["killed", "killed", "killed"] });
});
