/** The warning that a group has no token that will last, and tokens that are noted at their use. */
import { expect, test } from "vitest";
import type { Verdict } from "../../../../../../../sim/play/play.ts";
import { checksOf } from "../../../../../../../sim/world/doctor.ts";
import { enrollmentTokenLimits } from "../../../../../../../src/core/protocol/enrollment-tokens.ts";
import { playLines } from "../../../../../../support/play-lines.ts";
import { askSim } from "../../../../../../support/sim-fleet.ts";

const group = "{id}.b1.example.com";
const make = (at: string, on: string, ttl: string, as = "t"): string =>
  `at: ${at}, do: make-token, on: ${on}, as: ${as}, hostnames: "${group}", uses: 2, ttl: ${ttl}`;
const launch = (at: string): string =>
  `at: ${at}, do: enroll-with, enrollment_token: t, envoys: 2, hostname: "{id}", via: [b1]`;
/** The machines live at b1, and fill a token of b2. */
const running = (ttl = "30d"): string[] => [make("10s", "b2", ttl), launch("11s")];
const weeksPass = ["b1", "b2", "b3"].map((bolt) => `at: 15s, fault: clock-jump, bolt: ${bolt}, by: 25d`);
const revoke = "at: 20s, do: revoke-token, on: b3, enrollment_token: t";
const crash = "at: 20s, fault: crash, bolt: b2";
const remove = "at: 40s, do: remove, on: b1, bolt: b2";

function played(steps: readonly string[], bolts = "count: 3", admitted = "[b2, b3]"): Verdict {
  const verdict = playLines([
    "name: the tokens of a group",
    `bolts: {${bolts}, tier1: 5s, checkin: 10s}`,
    "settle: 30s",
    "steps:",
    ...["at: 0s, do: found, on: b1", `at: 1s, do: admit, bolts: ${admitted}, by: b1`, ...steps].map(
      (step) => `  - {${step}}`,
    ),
  ]);
  expect(verdict.violations).toEqual([]);
  return verdict;
}

function warnings({ run }: Verdict): string {
  const all = run.world.processes.flatMap((server) =>
    checksOf(server).flatMap(({ check, says }) => (check === "enrollment tokens" ? `${server.name}: ${says}` : [])),
  );
  return all.join("\n");
}

test.each<[string, string[], RegExp]>([
  ["is short", running("1h"), /^b1: .* expires at .*its group has 2 machines here\)$/u],
  [
    "has expired before a restart",
    [...running("7d"), ...weeksPass, "at: 20s, fault: restart, bolt: b1"],
    /^b1: .* expired at /u,
  ],
  ["is revoked", [...running(), revoke], /^b1: the group \{id\}.b1.example.com has 2 machines here .* was revoked\)$/u],
  ["is of a bolt that has left", [...running(), "at: 20s, do: leave, bolt: b2"], /^b1: .* was cancelled .*$/u],
  ["is of a removed bolt", [...running(), crash, remove], /^b1: .* was cancelled .*$/u],
  [
    "ends soon, though after a fresh one",
    [...running(), ...weeksPass, make("20s", "b3", "1d", "new")],
    /^b1: .* expires at/u,
  ],
])("EP-120 the bolt with the machines warns if their token %s", (_, steps, says) => {
  expect(warnings(played(steps))).toMatch(says);
});

test.each<[string, string[]]>([
  ["the token is renewed at a third bolt", [...running(), ...weeksPass, make("20s", "b3", "30d", "new")]],
  ["the group has shrunk to nothing", [...running(), revoke, 'at: 25s, fault: agent-leave, envoys: "*"']],
  ["the token's maker is down during a restart", [...running(), crash, "at: 25s, fault: restart, bolt: b1"]],
])("EP-120 no bolt warns if %s", (_, steps) => {
  expect(warnings(played(steps))).toBe("");
});

test("EP-120 a token that a standby has inherited lasts", () => {
  const steps = [...running(), crash, "at: 30s, do: promote, on: b3", remove];
  expect(warnings(played(steps, "count: 3, each: {b2: {peers: {standby: b3}}}"))).toBe("");
});

test("EP-120 a bolt that is no keeper hears of a renewal, even if it never meets the maker", () => {
  const steps = [
    ...running("1h"),
    "at: 15s, fault: crash, bolt: b1, until: 25s",
    make("17s", "b2", "30d", "new"),
    crash,
  ];
  expect(warnings(played(steps, "count: 5", "[b2, b3, b4, b5]"))).toBe("");
});

test.each(["b1", "b2"])("EN-103 a token of %s that all bolts have forgotten is listed once it is used", (maker) => {
  const bolts = ["b1", "b2"];
  const steps = [
    ...bolts.map((bolt) => `at: 9s, fault: keep-image, bolt: ${bolt}, as: old-${bolt}`),
    make("10s", maker, "30d"),
    ...bolts.map((bolt) => `at: 15s, fault: old-image, bolt: ${bolt}, image: old-${bolt}`),
    launch("30s"),
  ];
  const verdict = played(steps, "count: 2", "b2");
  expect(askSim(verdict, "b1", { type: "token-list" })).toMatchObject({ tokens: [{ issuerName: maker, used: 2 }] });
  expect(warnings(verdict)).toBe("");
});

test("EN-102 a token that a primary signs after the takeover does not reach its heir by way of another bolt", () => {
  const steps = [
    "at: 5s, fault: one-way, from: b2, to: b3, until: 70s",
    "at: 15s, fault: partition, groups: [[b1, b3], [b2]], until: 45s",
    "at: 40s, do: promote, on: b3",
    make("55s", "b2", "30d"),
    launch("56s"),
    "at: 60s, fault: crash, bolt: b2",
    "at: 65s, do: remove, on: b1, bolt: b2",
  ];
  expect(warnings(played(steps, "count: 3, each: {b2: {peers: {standby: b3}}}"))).toContain("was cancelled");
});

test("many newer tokens do not push that of a group out of the list", () => {
  const verdict = played([make("10s", "b1", "30d")], "count: 2", "b2");
  for (let made = 0; made < enrollmentTokenLimits.listed; made++)
    askSim(verdict, "b1", { type: "token-create", pattern: "db1", count: 1, ttlMs: 86_400_000, dryRun: false });
  expect(JSON.stringify(askSim(verdict, "b1", { type: "token-list" }))).toContain(group);
});
