/** At the end of an exercise, a cause excuses only the warnings about its own bolt or machine. */
import { expect, test } from "vitest";
import { play } from "../../../sim/play/play.ts";
import { Spanner } from "../../../sim/promises/repaired/spanner.ts";
import { warningWithoutCause } from "../../../sim/promises/repaired/standing-causes.ts";
import { loadScenario } from "../../../sim/scenario/load.ts";
import { required } from "../../../src/core/kernel/assert.ts";
import type { BoltReport, StatusReport } from "../../../src/core/protocol/status.ts";

const text = `
name: one bolt is restored, and one machine stays off
bolts: {count: 2, tier1: 5s, checkin: 10s}
settle: 1m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 5s, do: publish, on: b1, says: one}
  - {at: 6s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com"}
  - {at: 20s, do: backup, bolt: b2, as: night}
  - {at: 25s, do: restore, bolt: b2, backup: night}
  - {at: 30s, fault: agent-crash, envoys: "web1.*"}
exercise: [doctor]
`;

test("SM-9 a restore and an absent machine excuse no warning about anything else", () => {
  const loaded = loadScenario(text, "causes.yaml");
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.problems));
  const { run, violations } = play(loaded.scenario, { seed: 1, inBytes: false, realCrypto: false, keepRecords: 0 });
  expect(violations).toEqual([]);
  expect(run.checker.assertions.get("P11 the check fleet is ok in the end")).toEqual({ judged: 0, skipped: 1 });
  const spanner = new Spanner(run.model.scene);
  const server = run.bolt("b1");
  const status = required(server.status(), "b1 is down");
  const showing = (planted: Partial<StatusReport>): string | null => {
    server.status = () => ({ ...status, ...planted });
    return warningWithoutCause(spanner);
  };
  const forkOf = (name: string): string | null =>
    showing({ alarms: [{ kind: "fork", origin: run.bolt(name).id, heads: [] }] });
  const showingOf = (name: string, plant: (bolt: BoltReport) => Partial<BoltReport>): string | null =>
    showing({ bolts: status.bolts.map((bolt) => (bolt.name === name ? { ...bolt, ...plant(bolt) } : bolt)) });
  expect(forkOf("b2")).toBeNull();
  expect(forkOf("b1")).toContain("the check roster");
  expect(showingOf("b2", () => ({ marks: ["fenced"] }))).toContain("the check bolt b2");
  expect(showingOf("b1", ({ counters }) => ({ counters: { ...counters, offline: 2 } }))).toContain("the check fleet");
  expect(showingOf("b1", ({ counters }) => ({ counters: { ...counters, failed: 1 } }))).toContain(
    "the check convergence",
  );
  expect(showing({ unconfirmed: ["web2.b1.example.com"] })).toContain("the check unconfirmed");
});
