/** The uses of an enrollment token, when the bolt that allowed them is away, restored or replaced. */
import { expect, test } from "vitest";
import type { Verdict } from "../../../../../../../sim/play/play.ts";
import { playLines } from "../../../../../../support/play-lines.ts";
import { askSim } from "../../../../../../support/sim-fleet.ts";

function played(bolts: string, uses: number, steps: readonly string[]): Verdict {
  const verdict = playLines([
    "name: token uses",
    `bolts: {tier1: 5s, checkin: 10s, ${bolts}}`,
    "settle: 90s",
    "steps:",
    "  - {at: 0s, do: found, on: b1}",
    "  - {at: 1s, do: admit, bolts: b2, by: b1}",
    `  - {at: 10s, do: make-token, on: b1, as: t, hostnames: '*', uses: ${uses}}`,
    ...steps.map((step) => `  - {${step}}`),
  ]);
  expect(verdict.violations).toEqual([]);
  return verdict;
}

const enrolled = ({ run }: Verdict): number => run.world.envoys.filter(({ saved }) => saved !== null).length;
const enroll = (atS: number, envoys: number, owner: string, via = owner): string =>
  `at: ${atS}s, do: enroll-with, enrollment_token: t, envoys: ${envoys}, hostname: "m${atS}-{n}.${owner}.example.com", via: ${via}`;

function usedAt(verdict: Verdict, on: string): number | null | undefined {
  const answer = askSim(verdict, on, { type: "token-list" });
  return answer.type === "token-list" ? answer.tokens[0]?.used : undefined;
}

const pair = "count: 2, each: {b1: {standalone: true, peers: {standby: b2}}, b2: {standalone: true}}";
const usedAtStandby = [
  "at: 30s, fault: power-cut, bolt: b1, until: 100s",
  "at: 60s, do: promote, on: b2",
  enroll(70, 1, "b1", "b2"),
  "at: 130s, do: return, on: b2, bolt: b1",
  "at: 140s, do: rebalance, on: b2",
];
const standbyLost = "at: 180s, fault: crash, bolt: b2";

test("a use at the standby is listed once, whether or not the standby answers", () => {
  expect(usedAt(played(pair, 1, usedAtStandby), "b1")).toBe(1);
  expect(usedAt(played(pair, 1, [...usedAtStandby, standbyLost]), "b1")).toBe(1);
});

test("EN-2 a use at the standby stays spent when the standby is removed", () => {
  const removal = "at: 200s, do: remove, on: b1, bolt: b2";
  const verdict = played(pair, 1, [...usedAtStandby, standbyLost, removal, enroll(220, 1, "b1")]);
  expect(enrolled(verdict)).toBe(1);
  expect(usedAt(verdict, "b1")).toBe(1);
});

test("EN-2 a standby that is promoted without a copy counts the uses that its primary has logged", () => {
  const verdict = played(pair, 1, [
    "at: 0s, fault: copy-full, bolt: b2",
    enroll(20, 1, "b1"),
    "at: 40s, fault: crash, bolt: b1",
    "at: 70s, do: promote, on: b2, without_copy: true",
    enroll(90, 1, "b1", "b2"),
  ]);
  expect(enrolled(verdict)).toBe(1);
  expect(usedAt(verdict, "b2")).toBe(1);
});

test("EN-102 the new primary of a pair allows exactly the uses that are left", () => {
  const primary = "{standalone: true, peers: {standby: b2}}";
  const verdict = played(`count: 3, each: {b1: ${primary}, b2: {standalone: true}, b3: ${primary}}`, 5, [
    enroll(20, 1, "b1"),
    "at: 40s, fault: crash, bolt: b1",
    "at: 70s, do: promote, on: b2",
    enroll(80, 2, "b1", "b2"),
    "at: 110s, do: remove, on: b2, bolt: b1, recovery: true",
    "at: 120s, do: admit, bolts: b3, by: b2",
    "at: 160s, do: rebalance, on: b2",
    enroll(200, 3, "b3"),
  ]);
  expect(enrolled(verdict)).toBe(5);
  expect(usedAt(verdict, "b3")).toBe(5);
});

test("a token for many machines that was used up is listed so after a restore", () => {
  const verdict = played("count: 2", 101, [
    "at: 15s, fault: keep-image, bolt: b2, as: old",
    enroll(20, 101, "b2"),
    "at: 60s, fault: old-image, bolt: b2, image: old",
  ]);
  expect(usedAt(verdict, "b1")).toBe(101);
});

test("a standby watches for the end of the tokens that it has inherited", () => {
  const { run } = played(pair, 1, [
    "at: 20s, do: make-token, on: b1, as: image, hostnames: 'web*', uses: 50, ttl: 30d",
    "at: 40s, fault: crash, bolt: b1",
    "at: 70s, do: promote, on: b2",
    "at: 110s, do: remove, on: b2, bolt: b1, recovery: true",
  ]);
  expect(run.bolt("b2").bolt()?.lastingTokens()).toMatchObject([{ pattern: "web*" }]);
});
