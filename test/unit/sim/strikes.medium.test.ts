/** Faults count what they strike, and a run warns of what has tested nothing. */
import { expect, test } from "vitest";
import { junitOfRuns } from "../../../sim/cli/junit.ts";
import { play } from "../../../sim/library/main.ts";
import { reportPage } from "../../../sim/report/page.ts";
import { linesOf, reportOf } from "../../../sim/report/verdict-text.ts";
import { playLines } from "../../support/play-lines.ts";

const story = (steps: readonly string[], expectations = ""): string[] => [
  "name: a pair with a machine",
  "bolts: {count: 3, tier1: 2s, checkin: 4s, each: {b1: {peers: {standby: b2}}, b3: {down: true}}}",
  "settle: 12s",
  `expect: [${expectations}]`,
  "steps:",
  "  - {at: 0s, do: found, on: b1}",
  "  - {at: 1s, do: admit, bolts: b2, by: b1}",
  "  - {at: 5s, do: enroll, on: b1, hostname: web.b1.example.com}",
  "  - {at: 12s, do: publish, on: b1, says: one}",
  ...steps.map((step) => `  - {${step}}`),
];

test.each([
  "partition, groups: [[b1], [b2]]",
  "multicast-cut",
  "stream-cut",
  "loss, share: 50%",
  "delay, by: 1ms..2ms",
  "duplicate, share: 100%",
  "reorder, share: 100%, by: 1s",
  "corrupt, share: 100%",
  "stream-corrupt, share: 100%",
  "misdirect, bolt: b1",
  "mtu, bytes: 10",
  "crash-at-write, bolt: b1, moment: before-sync",
  "slow, bolt: b1, speed: 50%",
  "disk-read-only, bolt: b1",
  "disk-fsync, bolt: b1",
  "disk-slow, bolt: b1, by: 10ms",
  "copy-full, bolt: b2",
  "agent-slow, envoys: web*, by: 1s",
  "agent-crash-at-write, envoys: web*, number: 0, moment: after",
  "resource-fails, envoys: web*, resource: file /etc/scenario",
  "lost-answer, envoys: web*, says: policy",
])("%s strikes while something happens, and not in an idle microsecond", (fault) => {
  const steps = [`at: 9s, fault: ${fault}, until: 9s1us`, `at: 10s, fault: ${fault}, until: 20s`];
  const { faults = [], warnings } = playLines(story(steps), { skipsAudit: true });
  expect(faults.map(({ struck }) => struck > 0)).toEqual([false, true]);
  expect(warnings).toEqual([expect.stringMatching(/^a fault never struck: \S+ at 9s: .* 0 /u)]);
});

test("a fault counts only its own links and its own kind of message", () => {
  const steps = [
    "at: 10s, fault: isolate, bolts: b1, until: 20s",
    "at: 10s, fault: stream-cut, to: b3, until: 20s",
    "at: 10s, fault: multicast-cut, from: b3, until: 20s",
  ];
  expect(playLines(story(steps)).faults?.map(({ struck }) => struck > 0)).toEqual([true, false, false]);
});

test.each([
  [10, []],
  [15, ["a state awaited after the heal was never false since the first fault: that all rosters equal"]],
])("rosters that are awaited after a split from %i s give the warnings %j", (from, warnings) => {
  const steps = ["at: 0s, fault: capture, bolt: b1", `at: ${from}s, fault: isolate, bolts: b2, until: 17s`];
  const lines = story(steps, "{within: 10s after heal, expect: {that: all rosters equal}}");
  expect(playLines(lines, { isStrict: true })).toMatchObject({ violations: [], warnings });
});

test("every output has the warning, and a strict run still passes", () => {
  const steps = ["at: 15s, fault: crash, bolt: b3", "at: 15s, fault: crash, bolt: b2, until: 16s"];
  const report = reportOf("pair.yaml", playLines(story(steps), { isStrict: true }), 1);
  const warning = "a fault never struck: crash at 15s: killed 0 processes";
  expect(report).toMatchObject({ ok: true, warnings: [warning], faults: [{ struck: 0 }, { struck: 1 }] });
  const page = reportPage([{ report, timeline: null }], { bytes: false, realCrypto: false });
  for (const output of [linesOf(report, ""), junitOfRuns([report]), page]) expect(output).toContain(warning);
  expect(linesOf(report, "", true)).toContain("crash at 15s: killed 1 process\n");
  const crash = { at: "15s", fault: "crash", bolt: "b1" } as const;
  expect(play({ name: "twice", bolts: { count: 1 }, steps: [crash, crash] }).warnings).toEqual([warning]);
});

test("faults that strike several bolts at once name each", () => {
  const report = reportOf("pair.yaml", playLines(story(["at: 15s, fault: restart, bolt: [b1, b2]"])), 1);
  expect(linesOf(report, "", true)).toMatch(/restart of b1 at 15s: .*\n.*restart of b2 at 15s: /u);
});
