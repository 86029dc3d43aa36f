/** New rows on their way to the group and to streams, and the last row of a bolt that leaves. */
import { expect, test } from "vitest";
import { pushedRowBytesMax } from "../../../../../src/core/rooms/gossip/hot-push.ts";
import { pushedRowBytesMax as fitsDatagram } from "../../../../../src/core/wire/datagram.ts";
import type { BenchBolt } from "../../../../support/bench-bolt.ts";
import { reload, rostersOn, settled, start, writeRow } from "../../../../support/bench-gossip.ts";
import { Bench } from "../../../../support/bench.ts";

const copiesOf = (bolt: BenchBolt): number[] =>
  bolt.sent.filter(({ type, to }) => type === "row" && to === null).map(({ at }) => at / 1_000);

const leave = (bolt: BenchBolt): unknown => bolt.ask({ type: "leave", successor: null, dryRun: false });
const keepsStreams = (bolt: BenchBolt): boolean => bolt.machine.keyring().peers.length > 0;
const standingOf = (viewer: BenchBolt, of: BenchBolt): unknown => viewer.roster.view().byId.get(of.id)?.standing.status;

test("an own row goes to the group three times, at 0, 50 and 150 ms", () => {
  const { bench, first } = settled(2);
  writeRow(first);
  bench.run(1);
  const at = bench.now / 1_000;
  bench.run(2_000);
  expect(copiesOf(first).map((time) => time - at)).toEqual([0, 50, 150]);
});

test("T23 what a datagram holds is what wire says, and a longer row goes by exchange", () => {
  expect(pushedRowBytesMax).toBe(fitsDatagram);
  const { bench, first } = settled(2);
  const rows = first.roster.size();
  reload(first, { patterns: Array.from({ length: 20 }, (_, at) => `${"long".repeat(15)}.${at}-*`) });
  bench.run(1_500);
  expect(first.roster.size()).toBe(rows + 1);
  expect(copiesOf(first)).toEqual([]);
  expect(rostersOn(bench)).toBe(1);
});

test("an own row is told over streams to those who do not hear the group, and only to them", () => {
  const { bench, first, second: hears, last: deaf } = settled(3);
  bench.carries = (_from, to, _say, way) => way === "stream" || to !== deaf;
  bench.run(8_000);
  writeRow(first);
  bench.run(10);
  expect(first.count("row", deaf)).toBe(1);
  expect(first.count("row", hears)).toBe(0);
  expect(rostersOn(bench)).toBe(1);
});

test("a row that came by stream is passed on to the group by one bolt, not by all", () => {
  const { bench, last: far } = settled(12);
  const near = [...bench.bolts.values()].filter((bolt) => bolt !== far);
  bench.carries = (from, to, _say, way) => way === "stream" || (from !== far && to !== far);
  for (const bolt of near.slice(2)) bench.setLink(far, bolt, false);
  bench.run(6_000);
  writeRow(far);
  bench.run(290);
  const pushers = near.filter((bolt) => copiesOf(bolt).length > 0);
  expect(pushers.length).toBeGreaterThanOrEqual(1);
  expect(pushers.length).toBeLessThanOrEqual(2);
  expect(rostersOn(bench)).toBe(1);
});

test("a row that the group has heard is not passed on", () => {
  const { bench, first } = settled(8);
  writeRow(first);
  bench.run(3_000);
  for (const bolt of bench.bolts.values()) expect(copiesOf(bolt)).toHaveLength(bolt === first ? 3 : 0);
});

test("a bolt that catches up pushes nothing", () => {
  const { bench, last } = settled(3);
  for (let at = 0; at < 10; at++) bench.script.mint("b0", `token ${at}`);
  last.receiveRows(bench.script.rows);
  bench.run(2_000);
  expect(copiesOf(last)).toEqual([]);
});

test("T26 a kind that this version does not know is not passed on hot", () => {
  const { bench, last } = settled(3);
  last.receiveRows([bench.script.unknown("b0", 90)]);
  bench.run(2_000);
  expect(copiesOf(last)).toEqual([]);
});

test("a row of another spanner is not taken", () => {
  const { bench, first, last } = settled(2);
  const row = new Bench("x").script.mint("x", "one");
  last.receive({ type: "row", row });
  last.receive({ type: "row", row }, first.id);
  bench.run(10);
  expect(last.roster.waitingCount()).toBe(0);
  expect(last.roster.get(row.message.id)).toBeUndefined();
});

test("T13 what a removed bolt goes on pushing makes no log grow", () => {
  const { bench, first, last } = settled(3);
  first.receiveRows([bench.script.remove("b0", "b2")]);
  const say = { type: "row", row: bench.script.mint("b2", "beyond") } as const;
  first.receive(say);
  first.receive(say, last.id);
  bench.run(10);
  expect(first.roster.get(say.row.message.id)).toBeUndefined();
});

test("GS-21 a LEAVE reaches a peer though nobody hears the group, and only then the streams may go", () => {
  const { bench, first, second, last } = settled(3, { multicast: false });
  for (const bolt of [first, second]) bench.setLink(bolt, last, false);
  leave(last);
  bench.run(5_000);
  expect(last.phase).toBe("left");
  expect(keepsStreams(last)).toBe(true);
  bench.link(last, first);
  bench.run(100);
  expect(standingOf(first, last)).toBe("left");
  expect(keepsStreams(last)).toBe(false);
});

test("GS-21 a bolt that had left before its start offers its LEAVE again; to be shown it is enough", () => {
  const { bench, first, last } = settled(2, { multicast: false });
  leave(last);
  bench.run(100);
  expect(keepsStreams(last)).toBe(false);
  last.restart();
  expect(last.phase).toBe("left");
  expect(keepsStreams(last)).toBe(true);
  bench.link(last, first);
  bench.run(100);
  expect(keepsStreams(last)).toBe(false);
  const sent = last.sent.length;
  bench.run(60_000);
  expect(last.sent).toHaveLength(sent);
});

test("GS-21 T55 a peer put back to before the leaver came is shown its admission, and then its LEAVE", () => {
  const bench = new Bench("east", "west");
  bench.wayUs = 1_000;
  const east = start(bench, "east", { multicast: false }, bench.script.rows.slice(0, 1));
  const west = start(bench, "west", { multicast: false });
  leave(west);
  bench.run(10);
  bench.link();
  bench.run(1);
  expect(keepsStreams(west)).toBe(true);
  bench.run(100);
  expect(standingOf(east, west)).toBe("left");
  expect(keepsStreams(west)).toBe(false);
});

test("GS-25 T26 a PIN never goes to the group, and everyone has it by exchange", () => {
  const { bench, first } = settled(3);
  const pin = { type: "pin", hostname: "payroll-1.example.com", to: "b1", dryRun: false } as const;
  expect(first.execute(pin)).toMatchObject({ type: "pinned" });
  bench.run(3_000);
  expect([...bench.bolts.values()].flatMap(copiesOf)).toEqual([]);
  expect(rostersOn(bench)).toBe(1);
});
