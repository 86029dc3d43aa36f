/** Machines that no bolt serves are in every list and count, and refused enrollments show at every bolt. */
import { expect, test } from "vitest";
import type { Verdict } from "../../../../../sim/play/play.ts";
import { listedByBolt } from "../../../../../src/adapters/status/unserved-json.ts";
import { required } from "../../../../../src/core/kernel/assert.ts";
import { allEnvoys } from "../../../../../src/core/protocol/envoys.ts";
import type { StatusReport } from "../../../../../src/core/protocol/status.ts";
import { playLines } from "../../../../support/play-lines.ts";
import { askSim, advance, fanOut, listOf, local } from "../../../../support/sim-fleet.ts";
import { attemptOf } from "../../../../../src/core/rooms/fleet/newcomers/refused.ts";
import { Roster } from "../../../../../src/core/roster/roster.ts";

const bolts = ["b1", "b2", "b3"];

const play = (settle: string, ...steps: string[]): Verdict => playWith("{}", settle, ...steps);

function playWith(each: string, settle: string, ...steps: string[]): Verdict {
  const lines = [
    "name: machines that no bolt serves",
    `settle: ${settle}`,
    `bolts: {count: 3, tier1: 5s, checkin: 10s, license_mode: aggregate, nodes: 100, each: ${each}}`,
    "steps:",
    "  - {at: 0s, do: found, on: b1}",
    "  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}",
    "  - {at: 2s, do: publish, on: b1, says: one}",
    '  - {at: 10s, do: enroll, on: b3, envoys: 3, hostname: "web{n}.b3.example.com"}',
    '  - {at: 30s, fault: agent-crash, envoys: "web[12].*"}',
    ...steps.map((step) => `  - ${step}`),
  ];
  const verdict = playLines(lines, { inBytes: true });
  expect(verdict.violations).toEqual([]);
  return verdict;
}

const statusOf = ({ run }: Verdict, on: string): StatusReport => required(run.bolt(on).status(), "the bolt is down");
const seatsOf = ({ licence }: StatusReport): number => licence.counted + (licence.expected ?? 0);

test("QU-120 machines that died before a maintenance, or never checked in, keep their time over a restart of all", () => {
  const verdict = play(
    "20s",
    "{at: 19s, do: make-token, on: b1, as: new, hostnames: new.b1.example.com}",
    "{at: 20s, do: enroll-with, enrollment_token: new, hostname: new.b1.example.com}",
    '{at: 20s, fault: agent-crash-at-write, envoys: "new*", number: 0, moment: after}',
    "{at: 60s, do: drain, on: b3, bolt: b3, to: b2}",
    "{at: 70s, do: drain-order, on: b3, bolt: b3, order: activate}",
    "{at: 75s, do: rebalance, on: b1}",
    "{at: 80s, do: publish, on: b1, says: two}",
    ...bolts.map((bolt) => `{at: 90s, fault: power-cut, bolt: ${bolt}, until: 91s}`),
  );
  const startMs = verdict.run.bolt("b1").clock.wallMs(0);
  for (const on of bolts) {
    for (const readPreference of [local, fanOut]) {
      const { envoys, lastSeen } = listOf(verdict, on, {
        readPreference,
        filter: { ...allEnvoys, reachability: "offline" },
      });
      expect(envoys.map(({ moving }) => moving?.isOverdue)).toEqual([undefined, true, true]);
      for (const { envoy } of envoys) expect(Math.abs((lastSeen?.[envoy] ?? 0) - startMs - 24_000)).toBeLessThan(7_000);
    }
    const status = statusOf(verdict, on);
    const byBolt = [...listedByBolt(status).values()].map(({ name, counters }) => `${name} ${counters.envoys}`);
    expect(byBolt.sort()).toEqual(["b1 1", "b2 0", "b3 3"]);
    expect(status.machines?.pending).toBe(3);
    expect(seatsOf(status)).toBe(4);
  }
});

test.each(["takeover", "remove"])("QU-120 unserved machines keep their seats after a %s", (order) => {
  const verdict = play("90s", "{at: 40s, fault: power-cut, bolt: b3}", `{at: 60s, do: ${order}, on: b1, bolt: b3}`);
  expect(["b1", "b2"].map((on) => seatsOf(statusOf(verdict, on)))).toEqual([3, 3]);
});

test("EN-120 a refusal shows at every bolt at once, a wait when it lasts, and neither when the machine has given up", () => {
  const verdict = playWith(
    "{b2: {accept: [b1]}}",
    "30s",
    "{at: 40s, do: drain, on: b2, bolt: b2}",
    "{at: 45s, do: drain, on: b1, bolt: b1}",
    "{at: 50s, do: enroll, on: b1, hostname: web1.b3.example.com}",
    "{at: 50s, do: enroll, on: b1, hostname: db.b2.example.com}",
  );
  const codes = (): unknown =>
    bolts.map((on) =>
      statusOf(verdict, on)
        .refusedEnrollments?.map(({ code }) => code)
        .sort(),
    );
  expect(codes()).toEqual(bolts.map(() => ["IDENTITY_CONFLICT"]));
  advance(verdict, 240);
  expect(codes()).toEqual(bolts.map(() => ["IDENTITY_CONFLICT", "NO_OWNER"]));
  for (const envoy of verdict.run.world.envoys) if (envoy.isUp()) envoy.crash();
  advance(verdict, 920);
  expect(codes()).toEqual(bolts.map(() => undefined));
});

test("EN-120 a crowd with one token hides no other refusal, and its retries are not logged", () => {
  const verdict = play(
    "20s",
    "{at: 40s, do: enroll, on: b1, hostname: web1.b3.example.com}",
    '{at: 41s, do: enroll, on: b1, envoys: 50, hostname: "x{n}.nowhere.example.com"}',
    "{at: 45s, do: enroll, on: b1, hostname: web2.b3.example.com}",
  );
  const { refusedEnrollments: shown = [] } = statusOf(verdict, "b2");
  expect(shown.length).toBe(32);
  expect(shown.filter(({ code }) => code === "IDENTITY_CONFLICT").length).toBe(2);
  const notes: string[] = [];
  verdict.run.world.onNote = ({ note }) => notes.push(note.what);
  advance(verdict, 120);
  expect(notes).not.toContain("enrollment-refused");
});

test("EN-120 a stranger's token leaves no entry, and a hostile hostname becomes short plain text", () => {
  const verdict = play("1s");
  const made = askSim(verdict, "b1", { type: "token-create", pattern: "*", count: 1, ttlMs: 60_000, dryRun: false });
  const token = required(made.type === "token-created" ? made.token : null, "no token was made");
  const from = { envoy: required(verdict.run.world.envoys[0], "no agent").id, address: null };
  const request = { type: "enroll", hostname: `\u001b[2J\n\u202e${"x".repeat(999)}`, token, again: false } as const;
  const { roster } = required(verdict.run.bolt("b2").bolt(), "b2 is down");
  expect(attemptOf(from, request, { roster })?.hostname).toBe("?[2j??".padEnd(253, "x"));
  expect(attemptOf(from, request, { roster: Roster.create() })).toBeNull();
});
