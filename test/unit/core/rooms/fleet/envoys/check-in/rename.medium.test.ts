/** Machines that get other hostnames, between simulated bolts. */
import { expect, test } from "vitest";
import type { Verdict } from "../../../../../../../sim/play/play.ts";
import { enrollmentTokenId } from "../../../../../../../src/core/fleet-model/statement.ts";
import { required } from "../../../../../../../src/core/kernel/assert.ts";
import { decodeEnvoy, encodeEnvoy } from "../../../../../../../src/core/wire/envoy-record.ts";
import { playLines } from "../../../../../../support/play-lines.ts";
import { listOf } from "../../../../../../support/sim-fleet.ts";

function played(...steps: readonly string[]): Verdict {
  const first = ["at: 0s, do: found, on: b1", "at: 1s, do: admit, bolts: [b2, b3], by: b1", enroll(10, "web.b1")];
  const lines = [...first, ...steps].map((step) => `  - {${step}}`);
  const verdict = playLines([
    "name: names",
    "bolts: {count: 3, tier1: 5s, checkin: 5s}",
    "steps:",
    ...lines,
    "settle: 100s",
  ]);
  expect(verdict.violations, steps.join("; ")).toEqual([]);
  return verdict;
}

const enroll = (at: number, name: string): string => `at: ${at}s, do: enroll, on: b1, hostname: ${name}.example.com`;
const rename = (at: number, from: string, to: string): string =>
  `at: ${at}s, do: rename, on: b3, envoys: ${from}.example.com, to: ${to}.example.com`;
const fleetOf = (verdict: Verdict): string[] =>
  listOf(verdict, "b3").envoys.map(
    ({ hostname, boltName }) => `${hostname.replace(".example.com", "")} at ${boltName}`,
  );

test("a machine is renamed at its bolt, to another one and back, and its tokens stay spent", () => {
  const verdict = played(rename(30, "web.b1", "db.b1"), rename(40, "db.b1", "db.b2"), rename(50, "db.b2", "web.b1"));
  expect(fleetOf(verdict)).toEqual(["web.b1 at b1"]);
  const { id, enrollment } = required(verdict.run.world.envoys[0], "nobody enrolled");
  const { ledger } = required(verdict.run.bolt("b1").bolt(), "b1 is down");
  expect(ledger.usesOf(enrollmentTokenId(enrollment.token))).toBe(1);
  const entry = required(ledger.get(id), "it has no record");
  expect(decodeEnvoy(encodeEnvoy(entry))).toHaveProperty("record.earlierTokens.length", 2);
});

test("EN-4 a name that is taken, nobody's or not the token's changes nothing", () => {
  const others = [enroll(10, "db.b1"), enroll(10, "db.b2")];
  const pin = "at: 20s, do: pin, on: b1, hostname: db.b2.example.com, to: b3";
  const tries = [
    ...["db.b1", "db.b2", "db.nowhere"].map((name) => [rename(40, "web.b1", name)]),
    ...["app.b1", "app.b2"].map((name) => [`${rename(40, "web.b1", name)}, token_for: "web*.b1.example.com"`]),
    [pin, rename(40, "web.b1", "db.b2")],
  ];
  for (const steps of tries)
    expect(fleetOf(played(...others, ...steps))).toEqual(["db.b1 at b1", "db.b2 at b2", "web.b1 at b1"]);
});

test.each(["b1", "b2"])("HN-3 a rename to %s is finished after a crash of a bolt, or a lost answer", (owner) => {
  const deaths = [...new Set(["b1", owner])].flatMap((bolt) =>
    Array.from({ length: 8 }, (_, number) => `crash-at-effect, bolt: ${bolt}, number: ${number}, until: 40s`),
  );
  for (const fault of [...deaths, 'lost-answer, envoys: "*", says: enrolled, until: 100s']) {
    const verdict = played(`at: 30s, fault: ${fault}`, rename(30, "web.b1", `db.${owner}`));
    expect(fleetOf(verdict), fault).toEqual([`db.${owner} at ${owner}`]);
  }
});

test("HN-3 while the owner of the new name is away the machine keeps the old one", () => {
  const verdict = played("at: 20s, fault: crash, bolt: b2, until: 120s", rename(30, "web.b1", "db.b2"));
  expect(fleetOf(verdict)).toEqual(["web.b1 at b1"]);
});

test("the old name is free at a bolt that had handed the envoy over, and was down at the rename", () => {
  const verdict = played(
    "at: 20s, do: reassign, on: b1, envoy: web.b1.example.com, from: b1, to: b2",
    "at: 35s, fault: crash, bolt: b1, until: 60s",
    rename(40, "web.b1", "db.b3"),
    enroll(90, "web.b1"),
  );
  expect(fleetOf(verdict)).toEqual(["db.b3 at b3", "web.b1 at b1"]);
});
