/** The HTML report: what it tells, and that nothing in a scenario can become markup. */
import { expect, test } from "vitest";
import { repeatCommand, reportOf } from "../../../sim/report/verdict-text.ts";
import { markup } from "../../../sim/report/markup.ts";
import { reportPage } from "../../../sim/report/page.ts";
import { timelineOf, type RunTimeline } from "../../../sim/report/timeline.ts";
import { TimeAxis } from "../../../sim/report/time-axis.ts";
import { loadScenario } from "../../../sim/scenario/load.ts";
import { play } from "../../../sim/play/play.ts";
import { playLines } from "../../support/play-lines.ts";
import { recordHistory } from "../../../sim/report/record-history.ts";
import { Wording } from "../../../sim/report/wording.ts";

const mode = { bytes: false, realCrypto: false };

const split = [
  "name: join during a split",
  "bolts: {count: 3, tier1: 5s}",
  "steps:",
  "  - {at: 0s, do: found, on: b1}",
  "  - {at: 1s, do: admit, bolts: b2, by: b1}",
  "  - {at: 10s, do: invite, on: b1, as: ticket}",
  "  - {at: 30s, fault: isolate, bolts: [b1], until: 90s}",
  "  - {at: 40s, do: join, bolt: b3, with: ticket, via: b2}",
  "  - {at: 50s, fault: restart, bolt: b2}",
  "expect:",
  "  - {finally: {members: [b1, b2, b3]}}",
  "settle: 20s",
];

function told(lines: readonly string[], file = "split.yaml"): { readonly story: RunTimeline; readonly page: string } {
  const loaded = loadScenario(`${lines.join("\n")}\n`, file);
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.problems));
  const verdict = play(loaded.scenario, { seed: 1, inBytes: false, realCrypto: false, keepRecords: 1_000_000 });
  const timeline = timelineOf(loaded.scenario, verdict);
  return { story: timeline, page: reportPage([{ report: reportOf(file, verdict, 1), timeline }], mode) };
}

/** Every tag closed in order, every attribute quoted, every & an entity; the names of the elements. */
function elementsOf(page: string): ReadonlySet<string> {
  const body = page.replace(/^<!doctype html>\n/u, "");
  const tag = /<(\/?)([a-zA-Z0-9]+)((?:\s+[\w:-]+="[^"<]*")*)\s*(\/?)>/uy;
  const open: string[] = [];
  const names = new Set<string>();
  for (let at = body.indexOf("<"); at >= 0; at = body.indexOf("<", tag.lastIndex)) {
    tag.lastIndex = at;
    const [, isEnd, name = "", , isEmpty] = tag.exec(body) ?? [];
    if (name === "") throw new Error(`no tag: ${body.slice(at, at + 80)}`);
    names.add(name);
    if (isEnd === "/") expect(open.pop()).toBe(name);
    else if (isEmpty === "") open.push(name);
  }
  expect(open).toEqual([]);
  expect(body.match(/&(?!(?:amp|lt|gt|quot|#39);)/gu)).toBeNull();
  return names;
}

test("a failed run: verdict, seed, command, the chain that led there, and the messages", () => {
  const { story: timeline, page } = told(split);
  expect(page).toContain('<h1>1 run, <span class="fail">1 failed</span></h1>');
  expect(page).toContain("<code>vigosim run split.yaml --seed 1</code>");
  expect(page).toContain("does not hold at the end: members b1, b2, b3");
  expect(page).toMatch(/<g class="step"><title>40.000 s: join, bolt b3, .*\n<text [^>]*>◆join</u);
  const [chain] = timeline.chains;
  expect(chain?.about).toContain("The last refusal before it, perhaps unrelated, was at b3: join: TOKEN_UNVERIFIABLE");
  expect(chain?.causes.at(-1)).toMatchObject({ atUs: 40_000_000, text: "the story goes on" });
  expect(chain?.causes.at(-1)?.effects[0]).toBe("join, bolt b3, with ticket, via b2");
  expect(chain?.causes.flatMap(({ effects }) => effects)).toContain("call b1");
  expect(timeline.isWhole).toBe(true);
  expect(timeline.messages.length).toBeGreaterThan(50);
  for (const { from, to, fromUs, untilUs } of timeline.messages) {
    expect(from === to).toBe(false);
    expect(untilUs - fromUs).toBeGreaterThanOrEqual(0);
  }
  // Nobody hears b1 while it is cut off.
  const cut = timeline.messages.filter(({ fromUs }) => fromUs > 30_000_000 && fromUs < 90_000_000);
  expect(cut.filter(({ from, to }) => from === 0 || to === 0)).toEqual([]);
  expect(timeline.faults).toContainEqual({
    fromUs: 30_000_000,
    untilUs: 90_000_000,
    text: "isolate, bolts b1, until 1m30s",
  });
  expect(
    timeline.processEvents.filter(({ bolt, atUs }) => bolt === 1 && atUs === 50_000_000).map(({ type }) => type),
  ).toEqual(["crash", "start"]);
});

test("a violation that showed inside an event is followed from that event", () => {
  const loaded = loadScenario(`${split.join("\n")}\n`, "split.yaml");
  if (!loaded.ok) throw new Error("the scenario is good");
  const verdict = play(loaded.scenario, { seed: 1, inBytes: false, realCrypto: false, keepRecords: 1_000_000 });
  const arrival = verdict.records.find(({ kind, bolt, timeUs }) => kind === 3 && bolt === 1 && timeUs > 1_000_000);
  if (arrival === undefined) throw new Error("b2 hears a message");
  const planted = { oracle: "I5", atUs: arrival.timeUs, event: arrival.sequence, bolt: "b2", text: "planted" };
  const { chains } = timelineOf(loaded.scenario, { ...verdict, violations: [planted] });
  expect(chains[0]?.about).toBe("It showed in the event below.");
  const events = chains[0]?.causes.map(({ event }) => event) ?? [];
  expect(events.slice(0, 2)).toEqual([arrival.sequence, arrival.parent]);
});

test("SM-15 T43 the page is well-formed, needs nothing else, and nothing of a scenario becomes markup", () => {
  const hostile = `</title></style><script>alert(1)</script><img src=x onerror='a("b")'>&\u202e`;
  const lines = split.map((line) =>
    line.startsWith("name:") ? `name: ${JSON.stringify(hostile.slice(0, 100))}` : line,
  );
  lines.splice(8, 0, `  - {at: 41s, do: repoint, on: b1, bolt: b2, to: ${JSON.stringify(hostile)}}`);
  const { page } = told(lines, `it's <b>"&.yaml`);
  const elements = elementsOf(page);
  for (const never of ["script", "img", "link", "iframe", "object", "base", "form", "a"])
    expect(elements).not.toContain(never);
  expect(page).toContain("&lt;script&gt;alert(1)&lt;/script&gt;");
  expect(page).not.toMatch(/\u202e|url\(|@import|\son\w+="/u);
  expect(page.replaceAll("http://www.w3.org/2000/svg", "")).not.toMatch(/https?:\/\/(?!b\d)/u);
  expect(page).toContain(`content="default-src &#39;none&#39;`.replaceAll("&#39;", "'"));
  expect(markup`<p title="${`"><&'`}">`.toString()).toBe('<p title="&quot;&gt;&lt;&amp;&#39;">');
});

test("among several runs, a row leads to its section if it has one", () => {
  const report = reportOf("split.yaml", playLines(split), 1);
  const { story } = told(split);
  const page = reportPage(
    [null, story, story].map((timeline) => ({ report, timeline })),
    { bytes: false, realCrypto: false },
  );
  expect(page.match(/(?<=<a href="#|<section id=")[^"]+/gu)).toEqual(["run=1", "run=2", "run=1", "run=2"]);
});

test("of a long run the stretch around its first violation is told, and quiet stretches are shortened", () => {
  const long = [
    "name: long",
    "bolts: {count: 5, tier1: 1s}",
    "steps:",
    "  - {at: 0s, do: found, on: b1}",
    "  - {at: 1s, do: admit, bolts: [b2, b3, b4, b5], by: b1}",
    "  - {at: 300s, fault: crash, bolt: b3, until: 310s}",
    "expect:",
    "  - {at: 301s, expect: {bolt: b3, is: member}}",
    "settle: 600s",
  ];
  const { story: timeline, page } = told(long);
  expect({ isWhole: timeline.isWhole, messages: timeline.messages.length }).toEqual({
    isWhole: false,
    messages: 1_500,
  });
  expect(timeline.fromUs).toBeLessThan(300_000_000);
  expect(timeline.untilUs).toBeGreaterThan(301_000_000);
  expect(timeline.processEvents.map(({ type }) => type)).toContain("crash");
  elementsOf(page);
  const axis = new TimeAxis([5_000_000, 0, 1_000, 60_000_000]);
  const places = [0, 1_000, 5_000_000, 60_000_000].map((moment) => axis.place(moment));
  expect(places).toEqual([...places].sort((a, b) => a - b));
  expect(axis.width).toBeLessThan(200);
});

test("the command that has a run again says how it was played, fit for a shell", () => {
  const run = { file: "a b's.yaml", seed: 7 };
  const real = { bytes: true, realCrypto: true };
  expect(repeatCommand(run, real)).toBe(`vigosim run 'a b'\\''s.yaml' --seed 7 --bytes --real-crypto`);
});

test("the story has the ends and starts of processes, and a repeated note once", () => {
  const failing = [
    "  - {at: 51s, fault: disk-full, bolt: b2, until: 80s}",
    "  - {at: 52s, do: publish, on: b2, says: a}",
  ];
  const again = [53, 54].map((second) => `  - {at: ${second}s, do: invite, on: b1, as: t${second}}`);
  const { story } = told([...split.slice(0, 6), "  - {at: 50s, fault: restart, bolt: b2}", ...failing, ...again]);
  const ofB2 = story.logEntries.filter(({ bolt, atUs }) => bolt === "b2" && atUs >= 50e6).map(({ text }) => text);
  expect(ofB2.slice(0, 2)).toEqual(["goes down", "starts"]);
  expect(ofB2.filter((text) => text.startsWith("store-failed")).at(-1)).toMatch(/\(\d+ times, until /u);
});

test("a report says that the end of a run was not judged", () => {
  const { page } = told([...split.slice(0, 5), "  - {at: 30s, fault: isolate, bolts: [b1]}", "settle: 5s"]);
  expect(page).toContain("no oracle judged the end: the fault isolate never ends");
});

test("failed runs that do not fit into the table are not counted as passed", () => {
  const passed = reportOf("one.yaml", playLines([...split.slice(0, 4), "settle: 1s"]), 1);
  const runs = Array.from({ length: 2_005 }, (_, at) => ({ report: { ...passed, ok: at < 2 }, timeline: null }));
  expect(reportPage(runs, mode).includes("3 more failed, and 2 more passed.")).toBe(true);
});

test("the story, the events and the history of a machine have names in place of keys", () => {
  const first = playLines([
    ...split.slice(0, 5),
    "  - {at: 5s, do: enroll, on: b1, hostname: web.b1.example.com}",
    "  - {at: 15s, do: take-out, on: b1, envoy: web.b1.example.com}",
    "  - {at: 16s, do: remove, on: b1, bolt: b2}",
    "expect: [{finally: {envoy: web.b1.example.com, served_by: b1}}]",
    "settle: 20s",
  ]);
  const { scenario, world } = first.run;
  const options = { seed: 1, inBytes: false, realCrypto: false, keepRecords: 100_000 };
  const { verdict, history, machines } = recordHistory(scenario, options, first);
  const key = /.{0,60}[0-9a-f]{64}/gu;
  expect(JSON.stringify(verdict.run.eventLog.entries()).match(key)).not.toBeNull();
  const shown = [timelineOf(scenario, verdict), history.texts, machines.map(({ entries }) => entries)];
  expect(JSON.stringify(shown).match(key)).toBeNull();
  const wording = new Wording(world);
  const b1 = first.run.bolt("b1");
  wording.intern([b1.id, world.envoys[0]?.id, b1.genesis(), "f".repeat(64)].join(", "));
  expect(wording.texts[0]).toMatch(/^b1, web\.b1\.example\.com, genesis \(row \w{6} by b1\), f{10}$/u);
});
