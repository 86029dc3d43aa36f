/** The end of a run in which a fault stays: who is compared with whom, and which machines wait. */
import { expect, test } from "vitest";
import { generateScenario, loadGenerated } from "../../../sim/fuzz/generated-scenario.ts";
import { play, type Verdict } from "../../../sim/play/play.ts";
import type { ScenarioRun } from "../../../sim/play/scenario-run.ts";
import { caveatLines } from "../../../sim/report/caveats.ts";
import { loadScenario } from "../../../sim/scenario/load.ts";
import { playLines } from "../../support/play-lines.ts";

const head = [
  "name: lasting",
  "bolts: {count: 4, tier1: 10s, checkin: 30s, multicast: false}",
  "steps:",
  "  - {at: 0s, do: found, on: b1}",
  "  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}",
  '  - {at: 10s, do: enroll, on: [b1, b4], hostname: "web.{name}.example.com"}',
];
const pin = "{at: 70s, do: pin, on: b1, hostname: db.example.org, to: b2}";
const split = "{at: 60s, fault: partition, groups: [[b1, b2], [b3, b4]]}";

/** `tamper` is called once, at 65 s. */
function played(steps: readonly string[], tamper?: (run: ScenarioRun) => void, ...more: string[]): Verdict {
  return playLines([...head, ...steps.map((step) => `  - ${step}`), ...more], {
    onCheck: (atUs, run) => (atUs === 65e6 ? tamper?.(run) : undefined),
  });
}

const found = ({ violations }: Verdict): string => violations.map(({ oracle, text }) => `${oracle} ${text}`).join("\n");

/** Nothing reaches this bolt on a stream any more, and no fault is on record. */
const deafen =
  (name: string) =>
  (run: ScenarioRun): void => {
    const { streams } = run.world;
    const { id } = run.bolt(name);
    const { send, call } = { send: streams.send.bind(streams), call: streams.call.bind(streams) };
    streams.send = (from, to, packet) => (to === id ? undefined : send(from, to, packet));
    streams.call = (from, to, ...rest) => call(from, from.id === id || to === id ? from.id : to, ...rest);
  };

test.each([
  ["{at: 60s, fault: crash, bolt: b4}", "down"],
  ["{at: 60s, fault: power-cut, bolt: b4}", "down"],
  ["{at: 60s, fault: stop, bolt: b4}", "down"],
  ["{at: 60s, fault: crash-at-effect, bolt: b4, number: 3}", "down"],
  ["{at: 60s, fault: crash, bolts: [b3, b4]}", "down"],
  ["{at: 60s, fault: pause, bolt: b4}", "paused"],
  ["{at: 60s, fault: misdirect, bolt: b4}", "cut off"],
])("after %s the machine of b4 waits, and the run passes", (fault, because) => {
  const verdict = played([fault, pin]);
  expect([found(verdict), verdict.unjudged]).toEqual(["", undefined]);
  expect(caveatLines(verdict)).toContain(`1 machine waits for b4, which is ${because}: web.b4.example.com`);
});

test("SM-9 I1 the machine of a bolt that is down without a step is unserved", () => {
  const verdict = played([pin], (run) => run.bolt("b4").crash(false));
  expect([found(verdict), verdict.waiting]).toEqual(["I1 web.b4.example.com is served by nobody", undefined]);
});

test.each([[[]], [["{at: 60s, fault: isolate, bolts: b3}"]]])(
  "SM-9 I1 after a takeover the machine has to be served, also beside %j",
  (cut) => {
    const steps = [...cut, "{at: 60s, fault: crash, bolt: b4}", "{at: 120s, do: takeover, on: b1, bolt: b4}"];
    expect([found(played(steps)), played(steps).waiting]).toEqual(["", undefined]);
    const stuck = played(steps, ({ envoys }) => {
      const machine = envoys.get("web.b4.example.com");
      if (machine !== undefined) machine.lostAnswerType = "placed";
    });
    expect(found(stuck)).toContain("I1 web.b4.example.com is served by nobody");
  },
);

test.each(["takeover", "remove"])("a machine waits until it has had the time to learn of a %s", (order) => {
  const steps = ["{at: 60s, fault: power-cut, bolt: b4}", `{at: 61s, do: ${order}, on: b1, bolt: b4}`];
  const verdict = playLines([
    ...head.map((line) => line.replace("checkin: 30s", "checkin: 10m")),
    ...steps.map((step) => `  - ${step}`),
    "settle: 30s",
  ]);
  expect([found(verdict), verdict.waiting]).toEqual(["", [expect.objectContaining({ bolt: "b4" })]]);
});

test.each(["crash", "pause"])("after a %s of all bolts, the verdict says that nothing was judged", (fault) => {
  const { ok, unjudged, sides } = played([`{at: 60s, fault: ${fault}, bolts: [b1, b2, b3, b4, b4]}`]);
  expect([ok, unjudged, sides]).toEqual([true, "all servers are down or paused", undefined]);
});

test("bounds are written as figures are printed, and one that holds despite faults may have nothing to measure", () => {
  const bounds = [
    "{figure: heal, at_most: 1s, despite_faults: true}",
    "{figure: stale_worst, at_most: 700 ms}",
    "{figure: messages_sent, at_most: 100/s}",
    "{figure: bytes_sent, at_most: 1 B/s}",
  ];
  expect(found(played([pin], undefined, `expect: [${bounds.join(", ")}]`)).split("\n")).toEqual([
    expect.stringContaining("bytes_sent to be at most 1 B/s, but it was"),
    expect.stringContaining("stale_worst to be at most 700ms, but the run gave nothing to measure"),
  ]);
});

test("an unmet expectation fails beside a bolt that is left down", () => {
  const verdict = played(
    ["{at: 60s, fault: crash, bolt: b4}"],
    undefined,
    "expect: [{finally: {that: every envoy served}}]",
  );
  expect(found(verdict)).toContain("expect does not hold at the end");
});

test("each side of a lasting split is judged by itself", () => {
  const verdict = played([split, pin]);
  expect([found(verdict), verdict.unjudged, verdict.sides]).toEqual([
    "",
    undefined,
    [
      ["b1", "b2"],
      ["b3", "b4"],
    ],
  ]);
  expect(found(played([split, pin], deafen("b2")))).toMatch(/I2 lacks the pin on b1[^]*I12 its roster still differs/u);
  const unserved = played([split], ({ envoys }) => {
    for (const machine of envoys.values()) machine.isCutOff = () => machine.hostname.includes("b4");
    for (const machine of envoys.values()) machine.isHealthy = () => true;
  });
  expect(found(unserved)).toContain("I1 web.b4.example.com belongs to b4 and has not been served");
});

test.each(["fault: ring, bolts: [b1, b2, b3, b4]", "fault: ring, bolts: all", "fault: one-way, from: b1, to: b3"])(
  "with {%s} a row has to reach every bolt through the others",
  (fault) => {
    const steps = [`{at: 60s, ${fault}}`, pin];
    const verdict = played(steps, undefined, "expect: [{finally: {on: b3, sees: b1, marked: [link down]}}]");
    expect([found(verdict), verdict.sides]).toEqual(["", [["b1", "b2", "b3", "b4"]]]);
    expect(found(played(steps, deafen("b3")))).toContain("I2 lacks the pin on b1");
  },
);

test("a primary that waits for its standby across a cut is named, and the others are judged", () => {
  const lines = [...head, `  - ${split}`, `  - ${pin}`].map((line) =>
    line.replace("multicast: false", "each: {b1: {peers: {standby: b3, sync: one}}}"),
  );
  const verdict = playLines(lines);
  expect([found(verdict), verdict.unjudged]).toEqual(["", "of b1, which waits for its standby b3"]);
  expect(verdict.sides).toEqual([["b2"], ["b3", "b4"]]);
});

test("some seeds of convergence end beside a cut, which the exercise then repairs", () => {
  const generated = Array.from({ length: 40 }, (_, seed) => generateScenario("convergence", seed));
  const faults = generated
    .map(({ lastingFault = [] }) => lastingFault[0]?.event)
    .map((one) => one && "fault" in one && one.fault);
  expect(faults).toEqual(expect.arrayContaining([undefined, "partition"]));
  const seed = faults.indexOf("partition");
  const scenario = loadGenerated(generateScenario("convergence", seed));
  const verdict = play(scenario, { seed, inBytes: false, realCrypto: false, keepRecords: 0 });
  expect([found(verdict), verdict.unjudged]).toEqual(["", undefined]);
  expect(verdict.sides?.length).toBeGreaterThan(1);
  expect(verdict.run.checker.assertions.get("P11 the exercise")).toEqual({ judged: 1, skipped: 0 });
});

test.each([
  ["{at: 60s, fault: crash, bolt: [b2, b9]}", "steps[3].bolt[1]"],
  ["{at: 60s, fault: crash, bolts: [b2, b3], until: 5s}", "steps[3].until"],
  ["{at: 60s, fault: crash, bolts: [b2, b3]}\n  - {at: 70s, do: start, bolts: b9}", "steps[4].bolts"],
  ["{at: 60s, fault: crash, bolt: []}", "steps[3].bolt"],
  ["{at: 60s, fault: ring, bolts: [b1, b2, b3]}", "steps[3].bolts"],
  ["{at: 60s, fault: ring, bolts: [b1, b2, b3, b4, b1]}", "steps[3].bolts"],
])("a mistake in %s is shown where it was written", (step, path) => {
  const loaded = loadScenario([...head, `  - ${step}`].join("\n"), "lasting.yaml");
  expect(loaded.ok ? [] : loaded.problems.map((problem) => problem.path)).toEqual([expect.stringContaining(path)]);
});
