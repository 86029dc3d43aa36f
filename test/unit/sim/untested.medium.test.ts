/** A written scenario that has not tested what it says does not pass. */
import { expect, test } from "vitest";
import { play } from "../../../sim/play/play.ts";
import { loadScenarioContent } from "../../../sim/scenario/load.ts";

const setUp = [
  { at: "0s", do: "found", on: "b1" },
  { at: "1s", do: "admit", bolts: ["b2"], by: "b1" },
];

function loaded(steps: object[], more = {}) {
  const bolts = { count: 2, tier1: "5s", checkin: "10s" };
  return loadScenarioContent({ name: "test", bolts, settle: "30s", steps: [...setUp, ...steps], ...more }, "");
}

function violations(steps: object[], more = {}) {
  const read = loaded(steps, more);
  if (!read.ok) throw new Error(JSON.stringify(read.problems));
  const verdict = play(read.scenario, { seed: 1, inBytes: false, realCrypto: false, keepRecords: 0, skipsAudit: true });
  return verdict.violations.map(({ oracle, text }) => `${oracle}: ${text}`);
}

const takeover = { at: "10s", id: "early", do: "takeover", on: "b1", bolt: "b2" };
const machines = { at: "5s", do: "enroll", on: "b1", envoys: 2, hostname: "web{n}.b1.example.com" };
const drain = [
  { at: "30s", do: "drain", on: "b1", bolt: "b1" },
  { at: "31s", do: "switch-off-drained", on: "b1", bolt: "b1", until: "5m" },
] as const;

test.each([
  ["is refused", [takeover], 'step: the step at 10s (takeover, on b1, bolt b2) ended with "NOT_DEAD"'],
  [
    "finds its bolt down",
    [
      { at: "9s", fault: "crash", bolt: "b1", until: "12s" },
      { at: "10s", do: "publish", on: "b1", says: "new" },
    ],
    'ended with "no process"',
  ],
  [
    "goes to a bolt that stays paused",
    [
      { at: "9s", fault: "pause", bolt: "b2" },
      { at: "10s", do: "publish", on: "b2", says: "new" },
    ],
    'ended with "unanswered"',
  ],
  [
    "enrolls machines that are refused",
    [{ ...machines, hostname: "web{n}.nowhere.example.org" }],
    'the enrollment of web1.nowhere.example.org and 1 more ended with "NO_OWNER"',
  ],
  [
    "waits for a drain that never ends",
    [machines, { at: "29s", fault: "disk-full", bolt: "b2" }, ...drain],
    'ended with "not drained"',
  ],
])("SM-104 a step that %s fails the run, unless the file allows refusals", (_, steps, text) => {
  expect(violations(steps)).toEqual([expect.stringContaining(text)]);
  expect(violations(steps, { allow_refusals: true })).toEqual([]);
});

test("SM-104 a refusal passes if it is expected, or overcome by the step's own retry", () => {
  expect(violations([takeover], { expect: [{ at: "20s", expect: { answer: "early", is: ["NOT_DEAD"] } }] })).toEqual(
    [],
  );
  const unheard = [
    { at: "9s", fault: "pause", bolt: "b2" },
    { ...takeover, on: "b2", bolt: "b1" },
  ];
  expect(violations(unheard, { expect: [{ at: "20s", expect: { answer: "early", is: [""] } }] })).toEqual([]);
  expect(violations([{ at: "500ms", fault: "crash", bolt: "b1", until: "2s" }])).toEqual([]);
});

test("another violation is reported alone, as before the refusal counted", () => {
  const found = violations([takeover], { expect: [{ finally: { members: ["b1"] } }] });
  expect(found).toEqual([expect.stringMatching(/^expect: /u)]);
});

test.each(["29s", "30s", "31s"])(
  "a bolt is switched off once it is drained, if asked from %s on, and on again",
  (at) => {
    const expected = [
      { at: "1m", expect: { bolt: "b1", up: false } },
      { at: "310s", expect: { bolt: "b1", up: true } },
    ];
    expect(violations([machines, drain[0], { ...drain[1], at }], { expect: expected })).toEqual([]);
  },
);

test("SM-104 a run that nothing has judged is no pass", () => {
  const split = [{ at: "10s", fault: "isolate", bolts: "b2" }];
  expect(violations(split)).toEqual([expect.stringMatching(/^unjudged: /u)]);
  expect(violations(split, { settle: "6m" })).toEqual([]);
  expect(violations(split, { expect: [{ sometimes: { on: "b1", sees: "b2", marked: ["stale"] } }] })).toEqual([]);
});

test.each([
  [{ at: "10m", expect: { members: ["b1"] } }, "expect[0].at"],
  [{ never: { members: ["b1"] }, from: "10m" }, "expect[0].from"],
  [{ never: { on: "b1", check: "isolaton", is: "failed" } }, "expect[0].never.check"],
  [{ never: { bolt: "b2", refused: ["TOKEN_SPEND"] } }, "expect[0].never.refused"],
])("an expectation that can never be tried makes the file invalid: %j", (expectation, path) => {
  expect(loaded([], { expect: [expectation] })).toMatchObject({ problems: [{ path }] });
});

test.each([
  [{ lacks: "file /etc/senario" }, "steps[3].when.lacks"],
  [{ version: "nwe" }, "steps[3].when.version"],
  [{ envoy: "web1.b1.example.com", applied: "nwe" }, "steps[3].when.applied"],
  [{ load_of: "b1", busy: "at most 50%" }, "steps[3]"],
])("a state that a step waits for is checked like an expected one: %j", (when, path) => {
  const waiting = { at: "10s", when, do: "publish", on: "b1", says: "new" };
  expect(loaded([machines, waiting])).toMatchObject({ problems: [{ path }] });
});

test("the share of machines that are off is that of the whole step", () => {
  const step = { ...machines, on: ["b1", "b2"], hostname: "web{n}.{name}.example.com", envoys: 3, off: "15%" };
  const offline = (on: string, count: number) => ({ at: "2m", expect: { on, counts: { offline: count } } });
  expect(violations([step], { settle: "2m", expect: [offline("b1", 0), offline("b2", 1)] })).toEqual([]);
});
