/** The code of earlier releases beside today's in the simulator. scenarios/releases is played with all other scenarios. */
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
import { anySource, listOf, advance, askSim } from "../support/sim-fleet.ts";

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

test("only safety is judged while releases are mixed, and everything once all are upgraded", () => {
  const keptAfter = (upgrade: string): string[] => {
    const { checker } = playLines([
      "name: an upgrade",
      "bolts: {count: 1, tier1: 5s, checkin: 10s, release: 0.2.0}",
      "agents: {release: 0.2.0}",
      "settle: 30s",
      "steps:",
      "  - {at: 0s, do: found, on: b1}",
      "  - {at: 5s, do: enrol, on: b1, hostname: early.b1.example.com}",
      "  - {at: 7s, do: enrol, on: b1, hostname: early.b1.example.com}",
      `  - {at: 10s, do: upgrade, ${upgrade}}`,
      "  - {at: 20s, do: enrol, on: b1, hostname: late.b1.example.com}",
    ]).run;
    checker.fail("P4", "b1", "miscounts");
    checker.fail("P6", "b1", "readmits", "withdrawals");
    const skipped = [...checker.assertions].filter(
      ([name, counts]) => name.startsWith("P4 a finding") && counts.skipped > 0,
    );
    return [...skipped.map(() => "skipped"), ...checker.violations().map(({ text }) => text)];
  };
  expect(keptAfter('bolts: b1, envoys: "*"')).toEqual(["skipped", "readmits"]);
  expect(keptAfter("all: true")).toEqual(["miscounts", "readmits"]);
});

test.each([
  ["old-release-goes-back", "a-bolt-is-downgraded-during-a-halted-rollout"],
  ["old-refusal-uncertain", "an-old-bolt-refuses-a-drain-that-has-begun"],
  ["old-bolt-readmits", "a-revoked-token-is-used-just-after-the-upgrade"],
  ["old-bolt-shares-hostname", "a-pair-of-two-releases-serves-one-hostname-twice"],
  ["old-drain-untrue", "ab8d57b0-passes-on-a-machine-that-has-not-arrived"],
  ["old-bolt-misreads-removal", "two-releases-disagree-about-an-inherited-pin"],
  ["old-records-incomplete", "the-only-bolt-with-the-files-of-a-version-is-downgraded"],
])("the limitation %s is met in %s", (id, file) => {
  expect(played(shippedScenario(`releases/${file}.yaml`)).run.checker.excused).toContain(id);
});

test("the origin of a failure is found by trying each release alone", () => {
  const scenario = shippedScenario("releases/going-back-to-the-last-release-in-a-rollout.yaml");
  expect(originOf(scenario, (alone) => !mixesReleases(alone))).toContain("also fails with this build alone");
  expect(originOf(scenario, mixesReleases)).toContain("with 0.2.0 alone");
  expect(originOf(scenario, ({ steps }) => steps.length === scenario.steps.length)).toContain("neither");
});

test("RL-3 RL-4 planted breaks of compatibility are found", async () => {
  const { mutants, problems } = readCatalog(join(root, "sim", "mutants", "releases.yaml"), root);
  const results: string[] = [];
  for (const mutant of mutants) results.push((await tryMutant(root, mutant, [1, 40])).result);
  expect({ problems, results }).toEqual({ problems: [], results: ["killed", "killed", "killed"] });
});

test("the host facts reach every upgraded bolt past relays of 0.2.0, and its agents keep their other facts", () => {
  const verdict = playLines([
    "name: host facts beside 0.2.0",
    "bolts: {count: 5, tier1: 5s, checkin: 5s, release: 0.2.0, each: {b1: {release: current}, b2: {release: current}}}",
    'agents: {each: {"old.*": {release: 0.2.0}}}',
    "settle: 60s",
    "steps:",
    "  - {at: 0s, do: found, on: b1}",
    "  - {at: 1s, do: admit, bolts: [b2, b3, b4, b5], by: b1}",
    "  - {at: 30s, fault: crash, bolt: b2, until: 80s}",
    ...["new.b1", "new.b3", "old.b1"].map((name) => `  - {at: 35s, do: enrol, on: b1, hostname: ${name}.example.com}`),
    "  - {at: 75s, fault: partition, groups: [[b1], [b2, b3, b4, b5]], until: 110s}",
    '  - {at: 150s, do: publish, on: b1, says: "{{ envoy.release }}"}',
  ]);
  const knownAt = (on: string): string[] =>
    listOf(verdict, on, { readPreference: anySource }).envoys.map(
      ({ facts }) => `${facts?.release} ${facts?.address ?? "-"}`,
    );
  expect(verdict.violations).toEqual([]);
  expect(knownAt("b2")).toEqual(["12 192.0.2.10", "12 -", "12 -"]);
  expect(knownAt("b4")).toEqual(["12 -", "12 -", "12 -"]);
});
