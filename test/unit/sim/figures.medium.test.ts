/** The figures of a simulated run, and the bounds that a scenario puts on them. */
import { expect, test } from "vitest";
import { compareFigures, comparisonLines } from "../../../sim/figures/comparison.ts";
import { delaysOf, type Figures } from "../../../sim/figures/figures.ts";
import { figureTable } from "../../../sim/figures/table.ts";
import { delayWords, figureLines } from "../../../sim/figures/text.ts";
import { beginPlay, play, playUntil, type PlayOptions, type Verdict } from "../../../sim/play/play.ts";
import { reportPage } from "../../../sim/report/page.ts";
import { linesOf, reportOf } from "../../../sim/report/verdict-text.ts";
import { scenarioSchema, type Scenario } from "../../../sim/scenario/grammar.ts";
import { loadScenario } from "../../../sim/scenario/load.ts";

const options = { seed: 1, inBytes: false, realCrypto: false, keepRecords: 0, skipsAudit: true };
const setUp = [
  { at: "0s", do: "found", on: "b1" },
  { at: "1s", do: "admit", bolts: ["b2", "b3"], by: "b1" },
];
const write = { at: "20s", do: "invite", on: "b1", as: "ticket" };
const cut = { at: "10s", fault: "isolate", bolts: "b3" };
const crash = { at: "10s", fault: "crash", bolt: "b3" };
const machines = { at: "3s", do: "enroll", on: ["b1", "b3"], envoys: 2, hostname: "web{n}.{name}.example.com" };

function scenarioOf(steps: readonly object[], more: object = {}): Scenario {
  const bolts = { count: 3, tier1: "5s", checkin: "10s" };
  return scenarioSchema.parse({ name: "figures", bolts, settle: "30s", steps: [...setUp, ...steps], ...more });
}

function played(steps: readonly object[], more: object = {}, given: Partial<PlayOptions> = {}): Verdict {
  return play(scenarioOf(steps, more), { ...options, ...given });
}

function figuresAfter(steps: readonly object[], given: Partial<PlayOptions> = {}): Figures {
  return played(steps, {}, given).run.figures.finish();
}

function breaches(steps: readonly object[], bound: object): string[] {
  return played(steps, { expect: [bound] }).violations.flatMap(({ oracle, text }) => (oracle === "expect" ? text : []));
}

test("a write takes as long as its slowest link, and the set-up is no write", () => {
  const { write_spread: writes } = figuresAfter([{ at: "10s", fault: "delay", to: "b3", by: "400ms" }, write]);
  expect(writes).toMatchObject({ count: 1, never: 0, slowest: [{ what: "invite on b1" }] });
  expect(writes.worst_ms).toBeGreaterThan(400);
  expect(writes.worst_ms).toBeLessThan(410);
});

test("a publish has arrived when it is served, which is after its row", () => {
  const steps = [
    { at: "10s", fault: "delay", by: "100ms" },
    { at: "20s", do: "publish", on: "b1", says: "new" },
  ];
  const playing = beginPlay(scenarioOf(steps), options);
  const { processes, loop } = playing.run.world;
  while (processes.some((one) => one.servedPolicy() === null) && playing.step(40_000_000));
  const servedMs = loop.nowUs / 1_000;
  const [publish] = playing.finish().figures?.write_spread.slowest ?? [];
  expect((publish?.at_ms ?? 0) + (publish?.after_ms ?? 0)).toBeCloseTo(servedMs, 2);
  expect(publish?.after_ms).toBeGreaterThan(300);
});

test("a drain is a write", () => {
  expect(figuresAfter([{ at: "20s", do: "drain", on: "b2", bolt: "b2" }]).write_spread.slowest).toMatchObject([
    { what: "drain on b2" },
  ]);
});

test.each([
  ["is cut off", cut],
  ["is down", crash],
  ["is paused", { at: "10s", fault: "pause", bolt: "b3" }],
])("a write does not await a member that %s", (_, fault) => {
  const { write_spread: writes, heal } = figuresAfter([{ ...fault, until: "40s" }, write]);
  expect(writes).toMatchObject({ count: 1, never: 0 });
  expect(writes.worst_ms).toBeLessThan(10);
  expect(heal.never).toBe(0);
});

test("a write awaits a member that it reaches only through another", () => {
  const bridge = {
    at: "10s",
    fault: "bridge",
    groups: [
      ["b1", "b2"],
      ["b2", "b3"],
    ],
    by: "b2",
  };
  const slow = { at: "10s", fault: "delay", from: "b2", to: "b3", by: "300ms" };
  expect(figuresAfter([bridge, slow, write]).write_spread.worst_ms).toBeGreaterThan(300);
});

const deaf = { at: "10s", fault: "delay", to: "b3", by: "10m" };

test("a write that a member within reach lacks at the end is named, and breaks any bound", () => {
  const figures = figuresAfter([deaf, write]);
  expect(figures.write_spread).toMatchObject({ count: 1, never: 1, median_ms: null, worst_ms: null });
  expect(figureLines(figures)[0]).toBe(
    "spread of writes: 1 write not everywhere at the end (invite on b1, missing on b3, from 20 s)",
  );
  expect(breaches([deaf, write], { figure: "write_worst", at_most: "1d" })).toEqual([
    "expected write_worst to be at most 1d, but the run ended first; the slowest: invite on b1, missing on b3, from 20 s",
  ]);
});

test("a heal after which the rosters still differ never converged", () => {
  const figures = figuresAfter([{ ...cut, until: "30s" }, deaf, write]);
  expect(figureTable.heal.read(figures)).toBe("never");
  expect(figures.heal.slowest).toEqual([{ what: "equal rosters on b1 and b3", at_ms: 30_000, after_ms: null }]);
});

test.each([
  ["link down", "link_down"],
  ["stale", "stale"],
] as const)("the time until the mark %s is that of the status", (mark, name) => {
  const playing = beginPlay(scenarioOf([cut]), options);
  const { run } = playing;
  const isMarked = (): boolean =>
    run
      .bolt("b1")
      .status()
      ?.bolts.some((one) => one.name === "b3" && one.marks.includes(mark)) === true;
  let atMs = 10_000;
  for (playing.advance(1_000 * atMs); !isMarked();) playing.advance(1_000 * (atMs += 10));
  const delays = playing.finish().figures?.[name];
  expect(delays).toMatchObject({ count: 4, never: 0 });
  const afterMs = delays?.slowest.find(({ what }) => what === "b3 as seen by b1")?.after_ms ?? NaN;
  expect(Math.abs(atMs - 10_000 - afterMs - 5)).toBeLessThanOrEqual(6);
});

test.each([
  ["a short silence", [{ ...cut, until: "11s" }], 0],
  ["a bolt that is still heard by multicast", [{ at: "10s", fault: "stream-cut", from: "b3" }], 4],
  ["a bolt that leaves", [{ at: "10s", do: "leave", bolt: "b3" }], 0],
])("%s gives no time until it is stale", (_, steps, linksDown) => {
  expect(figuresAfter(steps)).toMatchObject({ stale: { count: 0 }, link_down: { count: linksDown, never: 0 } });
});

test("machines are unserved from the death of their bolt until it answers them again", () => {
  const { unserved } = figuresAfter([machines, { ...crash, until: "30s" }]);
  expect(unserved).toMatchObject({ machines: 2, count: 2, never: 0, slowest: [{ at_ms: 10_000 }, { at_ms: 10_000 }] });
  expect(unserved?.median_ms).toBeGreaterThan(20_000);
  expect(unserved?.total_ms).toBeCloseTo(2 * (unserved?.median_ms ?? 0), 1);
  expect(figuresAfter([machines, crash]).unserved).toMatchObject({ machines: 2, never: 2, total_ms: 60_000 });
});

test("a machine that is off is not unserved, and a run without machines has no such figure", () => {
  const off = { at: "15s", fault: "agent-crash", envoys: "*.b3.example.com" };
  expect(figuresAfter([machines, crash, off]).unserved).toMatchObject({ never: 0, worst_ms: 5_000 });
  expect(figureTable.unserved_worst.read(figuresAfter([machines]))).toBe(0);
  expect(figureTable.unserved_worst.read(figuresAfter([]))).toBeNull();
});

const busy = [machines, { at: "5s", do: "publish", on: "b1", says: "new" }, { ...cut, until: "25s" }, write];

test("bytes are those of the encoded messages, also where messages travel by reference", () => {
  const { traffic } = figuresAfter(busy);
  expect(traffic).toEqual(figuresAfter(busy, { inBytes: true }).traffic);
  for (const bolt of traffic?.bolts ?? []) expect(bolt.bytes_sent).toBeGreaterThan(50 * bolt.messages_sent);
});

test("a datagram is sent once and received by each, and lost ones are not received", () => {
  const sum = (steps: object[], of: "messages_sent" | "messages_received"): number =>
    figuresAfter(steps).traffic?.bolts.reduce((total, bolt) => total + bolt[of], 0) ?? 0;
  const idle = [{ at: "5s", fault: "loss", share: "0%", until: "5m" }];
  const lossy = [{ at: "5s", fault: "multicast-cut", until: "5m" }];
  expect(sum(idle, "messages_received")).toBeGreaterThan(1.2 * sum(idle, "messages_sent"));
  expect(sum(lossy, "messages_received")).toBeLessThan(sum(lossy, "messages_sent"));
});

test("bytes can be left uncounted, unless the scenario has bounds", () => {
  const skipping = { skipsByteCounts: true };
  expect(figureTable.bytes_sent.read(figuresAfter([], skipping))).toBeNull();
  expect(played([], { expect: [{ figure: "bytes_sent", at_most: "1MB" }] }, skipping).violations).toEqual([]);
});

test("measuring changes no fingerprint", () => {
  const unwatched = playUntil(scenarioOf(busy), { ...options, isUnwatched: true }, 55_000_000);
  expect(played(busy).fingerprint).toBe(unwatched.world.loop.trace.fingerprint());
});

test("a bound says what was expected and what happened, and fails if nothing was measured", () => {
  const steps = [{ ...cut, until: "30s" }, write];
  expect(breaches(steps, { figure: "heal", at_most: "2s" })).toEqual([]);
  expect(breaches(steps, { figure: "heal", at_most: "1ms" }).join()).toMatch(
    /^expected heal to be at most 1ms, but it was \d+ ms;/u,
  );
  expect(breaches([], { figure: "heal", at_most: "2s" }).join()).toMatch(/so the bound proves nothing$/u);
});

test.each([
  ["{figure: heal, at_most: 2}", "A bound on heal is a duration, such as 2s."],
  ["{figure: writes_never, at_most: 2s}", "A bound on writes_never is a number, such as 0."],
  ["{figure: bytes_sent, at_most: 2s}", "A bound on bytes_sent is a size, such as 2kB."],
])("%s is refused", (bound, message) => {
  const text = `name: x\nbolts: {count: 1}\nsteps: [{at: 0s, do: found, on: b1}]\nexpect: [${bound}]`;
  expect(loadScenario(text, "x.yaml")).toMatchObject({ ok: false, problems: [{ message }] });
});

test.each([
  ["20%", "40s", "write_spread", false],
  ["30%", "40s", "write_spread", true],
  ["30%", "15s", "write_spread", false],
  ["20%", "40s", "heal", true],
  ["20%", "30s", "heal", false],
] as const)("at a loss of %s until %s, %s has a caveat: %s", (share, until, name, hasCaveat) => {
  const figures = figuresAfter([{ ...cut, until: "30s" }, { at: "10s", fault: "loss", share, until }, write]);
  expect(figures[name].count).toBe(1);
  expect(figureLines(figures).includes(`caveat on ${delayWords[name].title}: ${figures[name].caveat}`)).toBe(hasCaveat);
});

test("a heal goes on through the restart by which a bolt recovers from its full disk", () => {
  expect(figuresAfter([{ at: "10s", fault: "disk-full", bolt: "b3", until: "30s" }, write]).heal).toMatchObject({
    count: 1,
    slowest: [{ at_ms: 30_000 }],
  });
});

test("what never ended counts as the longest time", () => {
  const of = (...times: number[]): object => delaysOf(times.map((afterUs) => ({ what: "", atUs: 0, afterUs })));
  expect(of(3_000, Infinity, 1_000)).toMatchObject({ never: 1, median_ms: 3, worst_ms: null });
  expect(of(Infinity, Infinity, 1_000)).toMatchObject({ never: 2, median_ms: null });
  expect(of(4_000, 1_000)).toMatchObject({ never: 0, median_ms: 2.5, worst_ms: 4 });
});

test.each([
  [10, 400, true],
  [1_000, 2_000, true],
  [1_000, 2_100, false],
  [700, 100, false],
  [1_000, Infinity, false],
])("a simulated heal of %d ms and a real one of %d ms agree: %s", (simulated, real, agrees) => {
  const none = delaysOf([]);
  const healing = (ms: number): Figures => {
    return {
      write_spread: none,
      link_down: none,
      stale: none,
      heal: delaysOf([{ what: "", atUs: 0, afterUs: 1_000 * ms }]),
    };
  };
  const compared = compareFigures(healing(simulated), healing(real));
  expect(compared).toMatchObject([{ figure: "heal", simulated, agrees }]);
  expect(comparisonLines(compared)[1]?.endsWith("far apart")).toBe(!agrees);
});

test("the report has the figures beside the verdict", () => {
  const report = reportOf("figures.yaml", played(busy), 1);
  expect(reportPage([{ report, timeline: null }], { bytes: false, realCrypto: false })).toMatch(
    /spread of writes: .*traffic of a bolt/su,
  );
});

test("a drain is timed until its last machine has arrived or is offline, and moves are counted", () => {
  const off = { at: "15s", fault: "agent-crash", envoys: "web1.b3.*", until: "80s" };
  const drain = { at: "20s", do: "drain", on: "b1", bolt: "b3" };
  const figures = figuresAfter([machines, off, drain]);
  expect(figures.machines_moved).toBe(2);
  expect(figureTable.drain_time.read(figures)).toBeGreaterThan(15_000);
  expect(figureTable.drain_time.read(figures)).toBeLessThan(40_000);
  const fullTargets = ["b1", "b2"].map((bolt) => ({ at: "19s", fault: "disk-full", bolt }));
  const endless = figuresAfter([machines, ...fullTargets, { ...drain, on: "b3" }]);
  expect([figureTable.drain_time.read(endless), endless.machines_moved]).toEqual(["never", 0]);
});

test("a rollout is timed until its finish, and a bad version counts the machines that it reached", () => {
  const first = { at: "15s", do: "publish", on: "b1", says: "old" };
  const staged = { at: "40s", do: "publish", on: "b1", says: "new", plan: { waves: [{ canaries: 1 }, "rest"] } };
  const after = (step: object): Figures => played([machines, first, step], { settle: "5m" }).run.figures.finish();
  const good = after(staged);
  expect(figureTable.rollout_time.read(good)).toBeGreaterThan(1_000);
  expect(good.machines_harmed).toBeUndefined();
  const bad = after({ ...staged, harm: { does: "fails" } });
  expect([figureTable.rollout_time.read(bad), bad.machines_harmed]).toEqual(["never", 1]);
});

test("a machine whose enrollment is refused is unserved", () => {
  const figures = figuresAfter([{ ...machines, on: "b1", hostname: "web{n}.nowhere.example.org" }]);
  expect(figureTable.machines_unserved.read(figures)).toBe(2);
});

test("each order that dies with its bolt is named, with what its operator was told", () => {
  const steps = [
    machines,
    { at: "8s", do: "pin", on: "b3", hostname: "kept.example.org", to: "b1" },
    { ...cut, until: "70s" },
    { at: "20s", do: "pin", on: "b3", hostname: "a.example.org", to: "b1" },
    { at: "30s", do: "invite", on: "b3", as: "ticket" },
    { at: "40s", do: "take-out", on: "b3", envoy: "web1.b3.example.com" },
  ];
  expect(figuresAfter(steps).lost_orders).toEqual([]);
  const verdict = played([...steps, { ...crash, at: "65s" }]);
  expect(verdict.figures?.lost_orders?.map(({ at_ms, answer }) => [at_ms, answer])).toEqual([
    [20_000, "unconfirmed"],
    [30_000, "confirmed"],
    [40_000, "unconfirmed"],
  ]);
  expect(linesOf(reportOf("", verdict, 0), "")).toContain(
    "lost order: pin on b3 at 20 s, which had not been confirmed",
  );
});

test("an order is lost if only a bolt that was removed has it", () => {
  const steps = [
    { at: "10s", fault: "isolate", bolts: "b3", until: "60s" },
    { at: "20s", do: "publish", on: "b3", says: "unheard" },
    { at: "40s", do: "remove", on: "b1", bolt: "b3", recovery: true },
  ];
  expect(figuresAfter(steps).lost_orders).toMatchObject([{ bolt: "b3", at_ms: 20_000 }]);
});
