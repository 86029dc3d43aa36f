/** A limitation that names checks of `doctor` has a scenario that meets it, and in which one of these checks is not ok. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import type { ScenarioRun } from "../../../sim/play/scenario-run.ts";
import { checksOf } from "../../../sim/world/doctor.ts";
import { playLines } from "../../support/play-lines.ts";
import { limitations, type LimitationId } from "../../../sim/invariants/limitations/all.ts";

/**
 * A limitation and its scenario. The checks are read as soon as an oracle cites it. A row gives another
 * second if the judge looks back at an earlier answer, or if the check needs time.
 */
const cases: [id: LimitationId, scenario: string, second?: number][] = [
  ["removal-unheard", "removals/restored-writer"],
  ["removal-unheard", "found/standby/removed-machine-that-a-cut-off-primary-serves"],
  ["restored-to-standalone", "found/restores/restored-to-before-its-spanner"],
  ["cut-unknown", "limits/a-cut-names-a-pin"],
  ["hold-not-stored", "limits/a-hold-is-forgotten-with-a-full-disk"],
  ["hold-not-stored", "found/freezes/a-bolt-with-a-full-disk-forgets-a-hold"],
  ["skip-ignored", "found/rollouts/the-others-finish-a-rollout-by-a-skip-that-one-bolt-ignores"],
  ["own-heartbeats-mistaken", "found/membership/a-bolt-with-a-frozen-clock-hears-its-earlier-heartbeats"],
  ["damaged-run-left-out", "damage/records-rot"],
  ["served-another-version", "found/rollouts/a-baking-machine-is-adopted-by-a-bolt-with-another-version"],
  ["outage-blamed-on-version", "limits/an-outage-ends-during-a-trial"],
  ["version-of-other-spanner", "found/restores/restored-server-founds-a-spanner"],
  ["machine-ahead", "limits/a-machine-stays-ahead"],
  ["source-file-lost", "limits/the-only-copy-of-a-file-is-lost"],
  ["base-lost", "limits/the-base-of-a-rollout-is-lost"],
  ["hostname-taken", "found/fleet/adopted-at-one-bolt-and-waiting-at-another"],
  ["machine-unconfirmed", "limits/a-machine-of-a-removed-bolt-waits"],
  ["pair-dead", "limits/a-dead-pair-alone-knew-of-a-removal"],
  ["remover-unknown", "limits/a-removed-bolt-knows-no-member"],
  ["no-version-after-cut", "found/policy/a-bolt-restarts-after-a-cut-has-undone-its-signed-version"],
  ["earlier-failure-forgotten", "found/rollouts/a-late-halt-meets-a-machine-that-was-failing-before"],
  ["slow-clock", "limits/a-clock-runs-slow", 560],
  ["clone-passes-wave", "found/rollouts/a-clone-passes-a-wave"],
  ["machines-never-announced", "limits/only-the-standby-knows-a-machine"],
  ["version-out-of-reach", "found/restores/a-restored-bolt-publishes-below-its-lost-version"],
  ["run-aged-by-other-clock", "found/standby/a-standby-with-a-slow-clock-shows-runs-from-its-copy"],
  ["key-used-twice", "gossip/cloned-identity"],
  ["run-expires-early", "limits/a-run-expires-by-a-clock-that-was-behind", 35],
  ["dead-machine-keeps-place", "limits/killed-machines-keep-their-places-after-a-failover"],
  ["leave-forgotten", "found/membership/all-bolts-forget-a-leave"],
];

const claims = Object.entries(limitations).flatMap(([id, { shownBy }]) => (shownBy.length > 0 ? { id, shownBy } : []));

function troublesIn({ world }: ScenarioRun): string[] {
  return world.processes.flatMap(checksOf).flatMap(({ check, result }) => (result === "ok" ? [] : check));
}

test("SM-101 every limitation that names a check has a scenario", () => {
  const lacking = claims.filter(({ id }) => !cases.some(([cited]) => cited === id));
  expect(lacking.map(({ id }) => id)).toEqual([]);
});

for (const [id, scenario, second] of cases) {
  test(`SM-101 a check shows ${id} in ${scenario}`, () => {
    const { shownBy } = claims.find((one) => one.id === id) ?? expect.unreachable();
    const text = readFileSync(new URL(`../../../scenarios/${scenario}.yaml`, import.meta.url), "utf8");
    const sights: string[][] = [];
    const onCheck = (atUs: number, run: ScenarioRun): void => {
      const isDue = second === undefined ? run.checker.excused.has(id) : atUs >= second * 1_000_000;
      if (isDue && sights.length === 0) sights.push(troublesIn(run));
    };
    const { run } = playLines([text], { seed: Number(/^seed: (\d+)/mu.exec(text)?.[1] ?? 1), onCheck });
    expect(run.checker.excused).toContain(id);
    const named = new RegExp(`^(?:${shownBy.join("|").replaceAll("NAME", String.raw`\S+`)})$`, "u");
    expect(sights[0] ?? troublesIn(run)).toContainEqual(expect.stringMatching(named));
  });
}

test("a verdict speaks of a restored machine only if one was restored, and not of one that died while it enrolled", () => {
  const citesRestore = (...steps: readonly string[]): boolean =>
    playLines([
      "name: a machine without its enrollment",
      "bolts: {count: 1, tier1: 5s, checkin: 10s}",
      "steps:",
      "  - {at: 0s, do: found, on: b1}",
      '  - {at: 1s, do: make-token, on: b1, as: web, hostnames: "web-{id}.b1.example.com", uses: 1}',
      '  - {at: 5s, do: enroll-with, enrollment_token: web, hostname: "{id}"}',
      '  - {at: 5s, fault: lost-answer, envoys: "*", says: enrolled, until: 10s}',
      ...steps.map((step) => `  - ${step}`),
    ]).run.checker.excused.has("enrollment-forgotten");
  expect(citesRestore('{at: 9s, fault: agent-crash, envoys: "*"}')).toBe(false);
  expect(
    citesRestore(
      '{at: 9s, fault: agent-keep-image, envoys: "*", as: early}',
      '{at: 60s, fault: agent-old-image, envoys: "*", copy: early}',
      '{at: 60s, fault: agent-crash, envoys: "*"}',
    ),
  ).toBe(true);
});
