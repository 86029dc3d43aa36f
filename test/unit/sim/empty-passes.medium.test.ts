/** A run does not pass unnoticed because nothing happened in it. */
import { expect, test } from "vitest";
import { linesOf, reportOf } from "../../../sim/report/verdict-text.ts";
import { loadScenario } from "../../../sim/scenario/load.ts";
import { playLines } from "../../support/play-lines.ts";

const two = [
  "name: two",
  "bolts: {count: 3, tier1: 5s}",
  "settle: 60s",
  "steps:",
  "  - {at: 0s, do: found, on: b1}",
  "  - {at: 1s, do: admit, bolts: b2, by: b1}",
  '  - {at: 20s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.{name}.example.com"}',
];

const refused = [
  ...two,
  "  - {at: 21s, do: invite, on: b1, as: ticket, ttl: 1m}",
  "  - {at: 30s, do: takeover, on: b1, bolt: b2, id: early}",
  "  - {at: 40s, do: enroll, on: b1, hostname: db.b1.example.com, token_for: mail.b1.example.com}",
  "  - {at: 600s, do: join, bolt: b3, with: ticket}",
];

test("a run that passes tells what was refused, and fails by it when strict", () => {
  const story = [...refused, "expect: [{never: {answer: early, is: [BUSY]}}]"];
  const report = reportOf("two.yaml", playLines(story), 1);
  expect(linesOf(report, "").split("\n")).toEqual([
    expect.stringMatching(/^pass/u),
    "      refused at 30 s on b1: takeover: NOT_DEAD",
    "      refused at 10 min on b3: join: TOKEN_EXPIRED",
    expect.stringContaining("refused until 11 min: enrollment of db.b1.example.com: "),
  ]);
  expect(playLines(story, { isStrict: true }).violations).toMatchObject([{ oracle: "strict" }]);
});

test("a wrong placeholder is named at its own line, also when a later line misses the machine", () => {
  const text = two.join("\n").replace("{n}", "{i}");
  const mistake = { path: "steps[2].hostname", suggestion: "{n}" };
  expect(loadScenario(text, "two.yaml")).toMatchObject({ warnings: [mistake] });
  const expecting = `${text}\nexpect: [{never: {envoy: web1.b1.example.com, offline: true}}]`;
  expect(loadScenario(expecting, "two.yaml")).toMatchObject({ problems: [mistake, { path: "expect[0].never.envoy" }] });
});

test.each([
  ["  - {at: 30s, do: enroll, on: b1, hostname: “db.b1.example.com”}", ["steps[3].hostname"]],
  ['  - {at: 30s, do: freeze, on: b1, pattern: "wbe*"}', ["steps[3].pattern"]],
  ['  - {at: 30s, do: freeze, on: b1, pattern: "web*"}', []],
  ["expect: [{never: {harmed: true}}]", ["expect[0].never"]],
  ['expect: [{never: {harmed: true, envoys: "web*"}}]', ["expect[0].never"]],
  ["expect: [{never: {harmed: true, envoys: web1.b1.example.com}}]", []],
  ["expect: [{never: {harmed: true, at_least: 1}}]", []],
])("%s has warnings at %j", (line, paths) => {
  const warnings = paths.map((path) => ({ path }));
  expect(loadScenario([...two, line].join("\n"), "two.yaml")).toMatchObject({ warnings });
});

test("the members of one of two spanners can be expected", () => {
  const passes = (state: string): boolean =>
    playLines([...two, "  - {at: 30s, do: found, on: b3}", `expect: [{finally: ${state}}]`]).violations.length === 0;
  const states = ["{on: b1, members: [b1, b2]}", "{on: b3, members: [b1, b2]}", "{members: [b1, b2]}"];
  expect(states.map(passes)).toEqual([true, false, false]);
});

test("refusals that are expected are not told", () => {
  const code = playLines(refused).run.envoys.get("db.b1.example.com")?.refusal;
  const expected = [
    "expect:",
    "  - {finally: {answer: early, is: [NOT_DEAD]}}",
    "  - {finally: {bolt: b3, refused: [TOKEN_EXPIRED]}}",
    `  - {finally: {envoy: db.b1.example.com, refused: [${code}]}}`,
  ];
  const verdict = playLines([...refused, ...expected], { isStrict: true });
  expect(reportOf("two.yaml", verdict, 1)).toMatchObject({ ok: true, refusals: [] });
});

test.each([
  ["  - {at: 30s, do: reassign, on: b1, envoy: web3.b1.example.com, from: b1, to: b2}", "steps[3].envoy"],
  ['  - {at: 30s, do: push, on: b1, envoys: "wbe*.b1.example.com"}', "steps[3].envoys"],
  ['  - {at: 30s, fault: agent-crash, envoys: "*.b2.example.com"}', "steps[3].envoys"],
  ['  - {at: 30s, do: edit, envoys: "*", resource: file /etc/other}', "steps[3].resource"],
  ["  - {at: 30s, fault: partition, groups: [[b1, b2], [b1, b3]]}", "steps[3].groups"],
  ["expect: [{never: {envoy: web1.b1.exmaple.com, offline: true}}]", "expect[0].never.envoy"],
  ["expect: [{never: {envoy: web1.b1.example.com, served_by: b4}}]", "expect[0].never.served_by"],
  ["expect: [{never: {on: b1, owner_of: a.example.com, is: b4}}]", "expect[0].never.is"],
  ["expect: [{never: {on: b1, holds_of: b4, envoys: 1}}]", "expect[0].never.holds_of"],
  ["expect: [{never: {on: b1, gives: second}}]", "expect[0].never.gives"],
  ["  - {at: 30s, do: found, on: b3, id: it}\nexpect: [{never: {answer: it, is: [fonded]}}]", "expect[0].never.is"],
])("%s is refused", (line, path) => {
  expect(loadScenario([...two, line].join("\n"), "two.yaml")).toMatchObject({ problems: [{ path }] });
});

test("a step may name an unknown envoy when its refusal is expected", () => {
  const step = "  - {at: 30s, do: take-out, on: b1, envoy: ghost.example.com, id: it}";
  expect(playLines([...two, step, "expect: [{finally: {answer: it, is: [ENVOY_UNKNOWN]}}]"]).ok).toBe(true);
});

test("a server whose write failed recovers by itself; one that wrote nothing runs on", () => {
  const idle = playLines([...two, "  - {at: 41001ms, fault: disk-full, bolt: b2, until: 41002ms}"]);
  expect(idle.run.bolt("b2").epoch()).toBe(1);
  const failed = playLines([
    ...two,
    "  - {at: 40s, fault: disk-full, bolt: b2, until: 42s}",
    ...[41, 43, 55].map((at) => `  - {at: ${at}s, do: publish, on: b2, says: v${at}, id: at${at}}`),
  ]);
  expect([41, 43, 55].map((at) => failed.run.answers.get(`at${at}`) === "published")).toEqual([false, false, true]);
});

test("a failed expectation says that its bolt is off, and whom nobody serves", () => {
  const { violations } = playLines([
    ...two,
    "  - {at: 30s, fault: crash, bolt: b1, until: 50s}",
    "expect: [{at: 40s, expect: {on: b1, serves: 2}}, {at: 40s, expect: {that: every envoy served}}]",
  ]);
  expect(violations.map(({ text }) => text.split("; ")[1])).toEqual([
    "b1 is off",
    "nobody serves web1.b1.example.com, web2.b1.example.com",
  ]);
});

test.each([
  [
    ["{at: 30s, fault: isolate, bolts: b2}"],
    "4m",
    "the fault isolate never ends, and the run ends less than 5m after it begins",
  ],
  [
    ["{at: 30s, fault: isolate, bolts: b2}", "{at: 6m, do: publish, on: b1, says: late}"],
    "10s",
    "the fault isolate never ends, so settle has to be at least 1m",
  ],
  [["{at: 30s, fault: isolate, bolts: b2}"], "5m", undefined],
  [["{at: 30s, fault: stream-corrupt, share: 1%}"], "5m", "the fault stream-corrupt never ends"],
  [["{at: 30s, fault: slow, bolt: b2, speed: 1%}"], "5m", "of b2, which stays short of processor time"],
  [["{at: 30s, fault: heal}", "{at: 40s, fault: disk-full, bolt: b2}"], "5m", "of b2, whose disk keeps failing"],
  [
    ["{at: 30s, fault: isolate, bolts: b2}", "{at: 40s, fault: heal}"],
    "1m",
    "after a heal, settle has to be at least 5m",
  ],
  [["{at: 30s, fault: clone, bolt: b2, as: twin}"], "1m", "two servers run with one key"],
  [["{at: 30s, fault: isolate, bolts: b2}", "{at: 40s, fault: heal}"], "5m", undefined],
  [["{at: 30s, fault: isolate, bolts: b2, until: 40s}"], "1m", undefined],
])("a run says when no oracle judged its end: %j, %s", (faults, settle, why) => {
  const lines = [...two.map((line) => line.replace("60s", settle)), ...faults.map((fault) => `  - ${fault}`)];
  const report = reportOf("two.yaml", playLines(lines), 1);
  expect(report.ok).toBe(true);
  expect(/no oracle judged the end: (.*)/u.exec(linesOf(report, ""))?.[1]).toEqual(why);
});

test("a bolt that was restored to when it was standalone leaves the other bolts and their machines judged", () => {
  const lines = [
    "name: apart",
    "bolts: {count: 2, tier1: 5s, checkin: 10s, each: {b1: {standalone: true}}}",
    "settle: 60s",
    "steps:",
    "  - {at: 5s, do: backup, bolt: b1, as: alone}",
    "  - {at: 10s, do: grow, bolt: b1}",
    "  - {at: 11s, do: found, on: b1}",
    "  - {at: 12s, do: admit, bolts: b2, by: b1}",
    '  - {at: 20s, do: enroll, on: [b1, b2], envoys: 1, hostname: "web{n}.{name}.example.com"}',
    "  - {at: 40s, do: restore, bolt: b1, backup: alone, keep_config: false}",
  ];
  const { violations, unjudged } = playLines(lines, {
    onCheck: (_, { world }) => {
      for (const envoy of world.envoys) envoy.servedMs = null;
    },
  });
  expect(unjudged).toBe("of b1, apart from the spanner");
  expect(violations.map(({ text }) => text)).toEqual([expect.stringMatching(/^web1.b2.* has not been served/u)]);
});

test("verify fails while a bolt lacks a row", () => {
  const { run, refusals } = playLines([
    ...two,
    "  - {at: 30s, fault: disk-full, bolt: b2, until: 40s}",
    "  - {at: 31s, do: publish, on: b1, says: one}",
    "  - {at: 35s, do: verify, on: b1, id: early}",
    "  - {at: 200s, do: verify, on: b1, id: late}",
  ]);
  expect(Object.fromEntries(run.answers)).toMatchObject({ early: "ROSTERS_DIFFER", late: "verify" });
  expect(refusals.map(({ text }) => text)).toEqual(["verify: ROSTERS_DIFFER"]);
});

test("an invite and a license that have expired by a jump of the clock are refused at once", () => {
  const { run } = playLines([
    ...two.map((line) => line.replace("count: 3", "count: 3, license_ends: 10d")),
    "  - {at: 31s, do: invite, on: b1, as: ticket, ttl: 1h}",
    "  - {at: 32s, fault: clock-jump, bolt: b1, by: 2h}",
    "  - {at: 32100ms, do: join, bolt: b3, with: ticket, id: late}",
    "  - {at: 33s, fault: clock-jump, bolt: b1, by: 366d}",
    "  - {at: 33100ms, do: enroll, on: b1, hostname: late.b1.example.com}",
  ]);
  expect(run.answers.get("late")).toBe("TOKEN_EXPIRED");
  expect(run.envoys.get("late.b1.example.com")?.saved).toBe(null);
});

test("a never about a bolt that is down at every check gets a warning", () => {
  const warningsFrom = (from: string): unknown =>
    playLines([
      ...two,
      "  - {at: 30s, fault: crash, bolt: b2}",
      `expect: [{never: {on: b2, isolated: true}, from: ${from}}]`,
    ]).warnings;
  expect(warningsFrom("31s")).toEqual([expect.stringContaining("b2 was down at every check")]);
  expect(warningsFrom("20s")).toEqual([]);
});
