/** Lines with a bandwidth: how they share their rate, and how scenarios name them. */
import { expect, test } from "vitest";
import { Loop } from "../../../sim/loop/loop.ts";
import { loadScenario } from "../../../sim/scenario/load.ts";
import { parseBandwidth } from "../../../sim/scenario/network-forms.ts";
import { segmentRules } from "../../../sim/scenario/segments.ts";
import { filesIn } from "../../../sim/scenario/sized-files.ts";
import { ClientConnection } from "../../../sim/world/line-calls.ts";
import { headerBytes, Lines, type Flow } from "../../../sim/world/lines.ts";
import { boltsMax, LinkConditions, type Line } from "../../../sim/world/link-conditions.ts";

const lineOf = (bytesPerS: number): Line => ({ name: "line", bytesPerS, queueUs: 300_000 });

/** All that the end 0 sends crosses the first line, and what goes to the end 2 also the second. */
function network(first = lineOf(100_000), second = lineOf(20_000)) {
  const loop = new Loop((_kind, _bolt, _peer, action) => (action as () => void)(), 0);
  const conditions = new LinkConditions(0, 0);
  conditions.addPermanent({ from: new Set([0]), to: null, effect: { type: "line", line: first } });
  conditions.addPermanent({ from: null, to: new Set([0]), effect: { type: "line", line: { ...first } } });
  conditions.addPermanent({ from: null, to: new Set([2]), effect: { type: "line", line: second } });
  const lines = new Lines(loop, conditions);
  const arrivedMs: Record<string, number> = {};
  const send = (flow: Flow, name: string, bytes: number): void => {
    const onSent = (queuedUs: number): void => void (arrivedMs[name] = Math.round((loop.nowUs + queuedUs) / 1_000));
    lines.send(flow, { bytes: bytes - headerBytes, onSent });
  };
  return { loop, conditions, lines, arrivedMs, send };
}

test("a small message waits for the large one on its connection, and on another only for the queue", () => {
  const { loop, lines, arrivedMs, send } = network();
  const flow = lines.open(0, 1);
  send(flow, "large", 500_000);
  send(flow, "behind", 200);
  send(lines.open(0, 1), "beside", 200);
  send(lines.open(1, 0), "back", 200);
  loop.run(60_000_000);
  expect(arrivedMs).toEqual({ large: 5_002, behind: 5_004, beside: 304, back: 2 });
  expect(loop.next(Infinity), "an idle line has events").toBe(false);
});

test("connections share a line equally, and take what a narrower line keeps another from using", () => {
  const { loop, lines, arrivedMs, send } = network();
  send(lines.open(0, 1), "one", 400_000);
  send(lines.open(0, 1), "two", 400_000);
  send(lines.open(0, 2), "far", 400_000);
  loop.run(60_000_000);
  expect(arrivedMs).toEqual({ one: 10_000, two: 10_000, far: 20_000 });
});

test("a message waits while its link is cut", () => {
  const { loop, conditions, lines, arrivedMs, send } = network();
  send(lines.open(0, 1), "large", 200_000);
  loop.run(1_000_000);
  conditions.add({ from: null, to: null, effect: { type: "cut", carries: "all" } });
  lines.onConditions();
  loop.run(5_000_000);
  conditions.clear();
  lines.onConditions();
  loop.run(60_000_000);
  expect(arrivedMs).toEqual({ large: 6_000 });
});

test.each([
  ["arrives while its bytes come", 2_000, "answered at 50 s"],
  ["fails below the least rate", 512, "failed at 20 s"],
])("TR-111 a slow reply %s", (_, bytesPerS, outcome) => {
  const world = network(lineOf(bytesPerS));
  const outcomes: string[] = [];
  const note = (what: string) => (): void => void outcomes.push(`${what} at ${Math.round(world.loop.nowUs / 1e6)} s`);
  const call = new ClientConnection(world, 0, 1, 0).call(10_000_000, note("failed"));
  call.answer(100_000, 0, () => {
    call.end();
    note("answered")();
  });
  world.loop.run(600_000_000);
  expect(outcomes).toEqual([outcome]);
});

test("a bandwidth is read as people write it", () => {
  for (const text of ["2Mbit/s", "2 Mbit/s", "2mbit", "2Mbps", "2Mb/s", "2000kbit/s", "0.002Gbit/s", "250kB/s"])
    expect(parseBandwidth(text), text).toBe(250_000);
  expect(parseBandwidth("1MiB/s")).toBe(1_048_576);
  for (const text of ["2", "2M", "2MB", "fast", "-1Mbit/s"]) expect(parseBandwidth(text), text).toBeUndefined();
});

function load(lines: string, step = "{at: 9s, do: push, on: b1}"): ReturnType<typeof loadScenario> {
  const text = [
    "name: lines",
    "bolts: {count: 3, each: {b2: {segment: asia}, b3: {segment: america}}}",
    `network: ${lines}`,
    `steps: [{at: 0s, do: found, on: b1}, {at: 1s, do: enroll, on: b2, envoys: 1, hostname: pc, site: shop}, ${step}]`,
  ];
  return loadScenario(text.join("\n"), "lines.yaml");
}

test("a line replaces the settings of all lines, and a site's adds to those of its segment", () => {
  const own = "{between: [asia, lan], delay: 90ms}, {site: shop, delay: 5ms, bandwidth: 1Mbit/s, queue: 1s}";
  const loaded = load(`{between: 40ms, bandwidth: 8Mbit/s, lines: [${own}]}`);
  const conditions = new LinkConditions(0, 0);
  for (const rule of loaded.ok ? segmentRules(loaded.scenario) : []) conditions.addPermanent(rule);
  const wide = { bytesPerS: 1_000_000, queueUs: 100_000 };
  const shop = { name: "to shop", bytesPerS: 125_000, queueUs: 1_000_000 };
  expect(conditions.link(0, 2)).toMatchObject({ minUs: 40_000, lines: [{ name: "from lan to america", ...wide }] });
  expect(conditions.link(1, boltsMax - 1)).toMatchObject({ minUs: 5_000, lines: [shop] });
  expect(conditions.link(0, boltsMax - 1)).toMatchObject({ minUs: 95_000, lines: [wide, shop] });
});

test.each([
  ["{bandwidth: 2}", /such as 2Mbit\/s/u],
  ["{bandwidth: 1bit/s}", /too low/u],
  ["{rate: 2Mbit/s}", /"suggestion":"bandwidth"/u],
  ["{queue: 1s}", /Only a line with a bandwidth/u],
  ["{lines: [{site: shop, latency: 1ms}]}", /"suggestion":"delay"/u],
  ["{lines: [{site: shpo}]}", /"suggestion":"shop"/u],
  ["{lines: [{between: [asia, b1]}]}", /No bolt is in this segment/u],
  ["{lines: [{between: [asia, asia]}]}", /two different segments/u],
  ["{lines: [{delay: 1ms}]}", /either between/u],
  ["{lines: [{between: [asia, lan]}, {between: [lan, asia]}]}", /given twice/u],
])("the network %s is refused", (lines, problem) => {
  const loaded = load(lines);
  expect(JSON.stringify(loaded.ok || loaded.problems)).toMatch(problem);
});

test.each([
  ["{size: 17MiB}", /too large/u],
  ["{size: 16MiB, count: 17}", /at most 256MiB/u],
  ["[{size: 1KiB}, {size: 2KiB}]", /Two files are named data/u],
])("a publish with the files %s is refused", (files, problem) => {
  const loaded = load("{}", `{at: 9s, do: publish, on: b1, says: x, files: ${files}}`);
  expect(JSON.stringify(loaded.ok || loaded.problems)).toMatch(problem);
});

test("the files of a publish differ, and keep their bytes until their edition changes", () => {
  const digests = (edition: number): string[] =>
    filesIn([{ name: "data", size: 16, count: 50, edition }]).map(({ digest }) => digest);
  expect(digests(1)).toEqual(digests(1));
  expect(new Set([...digests(1), ...digests(2)]).size).toBe(100);
});
