/** The count of an enrollment token whose hostnames have several owners. */
import { expect, test } from "vitest";
import type { Verdict } from "../../../../../../../sim/play/play.ts";
import { playLines } from "../../../../../../support/play-lines.ts";
import { askSim } from "../../../../../../support/sim-fleet.ts";

function played(uses: number, steps: readonly string[], { latency = "1ms", each = "" } = {}): Verdict {
  const verdict = playLines([
    "name: reservations",
    `bolts: {count: 3, tier1: 5s, checkin: 10s, each: {${each}}}`,
    `network: {latency: ${latency}}`,
    "settle: 60s",
    "steps:",
    "  - {at: 0s, do: found, on: b1}",
    "  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}",
    `  - {at: 20s, do: make-token, on: b1, as: t, hostnames: '*', uses: ${uses}}`,
    ...steps.map((step) => `  - {${step}}`),
  ]);
  expect(verdict.violations).toEqual([]);
  return verdict;
}

const owners = ["b1", "b2", "b3"];
const enroll = (atS: number, owner: string, envoys = 1, via = owner): string =>
  `at: ${atS}s, do: enroll-with, enrollment_token: t, envoys: ${envoys}, hostname: "m${atS}-{n}.${owner}.example.com", via: ${via}`;

/** The owners of the hostnames of the machines that got in. */
function enrolled({ run }: Verdict): string[] {
  return run.world.envoys.flatMap(({ saved, hostname }) => (saved === null ? [] : (hostname.split(".")[1] ?? [])));
}

function listed(verdict: Verdict, on: string): unknown {
  const answer = askSim(verdict, on, { type: "token-list" });
  return answer.type === "token-list" ? answer.tokens[0] : undefined;
}

test.for(["1ms", "300ms"])(
  "EN-2 of machines that race for the last use with a latency of %s, one gets it",
  (latency) => {
    const verdict = played(2, [enroll(50, "b1"), ...owners.map((owner) => enroll(60, owner))], { latency });
    expect(enrolled(verdict)).toHaveLength(2);
    expect(listed(verdict, "b3")).toMatchObject({ isTotal: true, used: 2, usesLeft: 0 });
  },
);

test("EN-2 crowds at distant owners get exactly the count", () => {
  const crowds = owners.map((owner) => enroll(60, owner, 30));
  expect(enrolled(played(20, crowds, { latency: "300ms" }))).toHaveLength(20);
});

test("EN-2 crowds that two owners pass on to each other get exactly the count of a large token", () => {
  const verdict = played(150, [enroll(60, "b1", 80, "b2"), enroll(60, "b2", 80, "b1")], { latency: "50ms" });
  expect(enrolled(verdict)).toHaveLength(150);
});

test("EN-2 of renames that race for one use, one gets it", () => {
  const { run } = played(1, [
    "at: 30s, do: enroll, on: b1, hostname: old.b1.example.com",
    "at: 50s, do: enroll, on: b3, hostname: old.b3.example.com",
    "at: 70s, do: rename-with, enrollment_token: t, envoys: old.b1.example.com, hostname: new.b2.example.com",
    "at: 70s, do: rename-with, enrollment_token: t, envoys: old.b3.example.com, hostname: new.b3.example.com",
    // The rename that is refused keeps its agent busy for a minute.
    "at: 140s, do: list-tokens, on: b1",
  ]);
  const names = run.world.envoys.flatMap(({ saved, hostname }) => (saved === null ? [] : hostname));
  expect(names.filter((name) => !name.startsWith("old"))).toHaveLength(1);
});

test.for([
  "fault: isolate, bolts: b2",
  "fault: pause, bolt: b2",
  "fault: power-cut, bolt: b2",
  "fault: delay, from: b2, by: 4s",
  "do: leave, bolt: b2",
])("EN-2 the logged use of an owner counts, and the others go on, after `%s`", (away) => {
  const verdict = played(2, [
    enroll(50, "b2"),
    "at: 55s, do: reassign, on: b2, envoy: m50-1.b2.example.com, from: b2, to: b1",
    `at: 70s, ${away}`,
    enroll(71, "b1"),
    enroll(71, "b3"),
  ]);
  expect(enrolled(verdict)).toHaveLength(2);
});

test("EN-2 a large token that is spent stays so while one of its owners is away", () => {
  const steps = [enroll(50, "b2", 100), enroll(60, "b1"), "at: 70s, fault: crash, bolt: b2", enroll(80, "b3")];
  expect(enrolled(played(101, steps))).not.toContain("b3");
});

test("EN-2 both sides of a split enroll, and count together again afterwards", () => {
  const split = "at: 40s, fault: isolate, bolts: b2, until: 90s";
  const verdict = played(2, [split, enroll(41, "b1"), enroll(41, "b2"), enroll(120, "b3")]);
  expect(enrolled(verdict)).toEqual(["b1", "b2"]);
});

test("EN-2 a reservation ends with the process that has made it", () => {
  const verdict = played(1, [
    "at: 59s, fault: pause, bolt: b3, until: 63s",
    enroll(60, "b2"),
    "at: 61s, fault: agent-crash, envoys: '*'",
    "at: 61s, fault: restart, bolt: b2",
    enroll(80, "b1"),
  ]);
  expect(enrolled(verdict)).toEqual(["b1"]);
});

const lostAnswer = [
  enroll(60, "b2", 1, "b1"),
  "at: 60s, fault: agent-crash-at-write, envoys: '*', number: 0, moment: before, until: 110s",
];

test("EN-3 a machine whose answer was lost keeps the only use", () => {
  expect(enrolled(played(1, [...lostAnswer, enroll(80, "b3")]))).toEqual(["b2"]);
});

test("EN-3 such a machine keeps it also at the next owner of its hostname, and counts once", () => {
  const verdict = played(1, [
    ...lostAnswer,
    "at: 65s, fault: crash, bolt: b2",
    "at: 90s, do: remove, on: b1, bolt: b2",
    "at: 95s, do: claim, bolt: b3, patterns: ['*.b3.example.com', '*.b2.example.com']",
  ]);
  expect(enrolled(verdict)).toEqual(["b2"]);
  expect(listed(verdict, "b1")).toMatchObject({ used: 1 });
});

test("EN-2 a use that `envoys replace` gives back is free at another owner", () => {
  const replace = "at: 70s, do: take-out, on: b1, envoy: m50-1.b2.example.com, replace: true";
  expect(enrolled(played(1, [enroll(50, "b2"), replace, enroll(80, "b3")]))).toContain("b3");
});

test("SB-35 a standby tells the other owners of the unlogged uses at its dead primary", () => {
  const verdict = played(
    101,
    [enroll(50, "b2", 100), "at: 70s, fault: crash, bolt: b2", "at: 100s, do: promote, on: b3", enroll(120, "b1", 2)],
    { each: "b2: {peers: {standby: b3}}" },
  );
  expect(enrolled(verdict)).toHaveLength(101);
});
