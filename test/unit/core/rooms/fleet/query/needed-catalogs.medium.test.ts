/** Which catalogs a bolt works out for the policy states of its rows, and how many in one step. */
import { afterEach, expect, test, vi } from "vitest";
import { readStacks } from "../../../../../../src/adapters/compiler/stacks.ts";
import { Bolt } from "../../../../../../src/core/bolt/bolt.ts";
import { LivePolicy } from "../../../../../../src/core/policy/live.ts";
import type { AdminAnswer } from "../../../../../../src/core/protocol/admin.ts";
import { allEnvoys } from "../../../../../../src/core/protocol/envoys.ts";
import { loadScenario } from "../../../../../../sim/scenario/load.ts";
import { playUntil, type Verdict } from "../../../../../../sim/play/play.ts";
import { advance, askSim, fanOut, listOrder } from "../../../../../support/sim-fleet.ts";

afterEach(() => void vi.restoreAllMocks());

/** Two bolts after ten seconds. Twelve machines enroll at b2 during a split, which ends at three minutes. */
function spanner(): Pick<Verdict, "run"> {
  const lines = [
    "name: late",
    "bolts: {count: 2, tier1: 5s, checkin: 1m}",
    "steps:",
    "  - {at: 0s, do: found, on: b1}",
    "  - {at: 1s, do: admit, bolts: b2, by: b1}",
    "  - {at: 30s, fault: partition, groups: [[b1], [b2]], until: 3m}",
    '  - {at: 40s, do: enroll, on: b2, envoys: 12, hostname: "web{n}.b2.example.com"}',
    "  - {at: 299s, fault: partition, groups: [[b1], [b2]], until: 6m}",
  ];
  const loaded = loadScenario(`${lines.join("\n")}\n`, "test.yaml");
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.problems));
  return { run: playUntil(loaded.scenario, { seed: 1, inBytes: true, realCrypto: false, keepRecords: 0 }, 10_000_000) };
}

/** Publishes forty different catalogs, four of which fill a step. */
function publish(played: Pick<Verdict, "run">): void {
  const entries = Array.from({ length: 40 }, (_, id) => ({
    match: `web${id}.b2.example.com`,
    crates: ["web"],
    variables: { id },
  }));
  const resources = Array.from({ length: 999 }, (_, at) => ({ file: `/f${at}`, content: "{{ id }}" }));
  const files = [
    { path: "envoys.vgo", text: JSON.stringify(entries) },
    { path: "configcrates/web.vgo", text: JSON.stringify({ resources }) },
  ];
  const read = readStacks(files, "stacks");
  if (!read.ok) throw new Error(JSON.stringify(read.problems));
  const request = { type: "config-publish", policy: read.bytes, comment: "", dryRun: false } as const;
  expect(askSim(played, "b1", request).type).toBe("published");
}

test("QU-111 only catalogs with a machine are worked out, a few in each step, also for a fleet that arrives later", () => {
  const played = spanner();
  const asked = vi.spyOn(LivePolicy.prototype, "fingerprintOf").mock;
  const steps = vi.spyOn(Bolt.prototype, "step").mock;
  publish(played);
  advance(played, 15);
  expect(asked.calls).toHaveLength(0);
  advance(played, 150);
  const ofB2 = new Set(asked.calls.map(([line]) => line));
  advance(played, 100);
  expect(askSim(played, "b1", { type: "status" })).toMatchObject({ status: { machines: { applied: 12 } } });
  const lines = asked.calls.map(([line]) => line);
  const stepOfEach = [...new Set(lines)]
    .filter((line) => !ofB2.has(line))
    .map((line) => asked.invocationCallOrder[lines.indexOf(line)] ?? 0)
    .map((order) => steps.invocationCallOrder.findLastIndex((began) => began < order));
  expect([...new Set(stepOfEach)].map((step) => stepOfEach.filter((one) => one === step).length)).toEqual([4, 4, 4]);
});

test("QU-111 a query by policy state that is under way when the states become unknown is refused", () => {
  const played = spanner();
  advance(played, 289.1);
  const filter = { ...allEnvoys, policyState: "pending" } as const;
  const request = listOrder({ filter, readPreference: fanOut });
  const answers: (AdminAnswer | null)[] = [];
  played.run.world.ask(played.run.bolt("b1"), request, (answer) => void answers.push(answer));
  publish(played);
  advance(played, 30);
  expect(answers).toMatchObject([{ type: "refused", refusal: { code: "BUSY" } }]);
});
