/** New rows on their way to the group and to streams, and the last row of a bolt that leaves. */
import { expect, test } from "vitest";
import { pushedRowBytesMax } from "../../../../../src/core/rooms/gossip/hot-push.ts";
import { pushedRowBytesMax as fitsDatagram } from "../../../../../src/core/wire/datagram.ts";
import type { HarnessBolt } from "../../../../support/harness-bolt.ts";
import { reload, rostersOn, settled, start, writeRow } from "../../../../support/harness-gossip.ts";
import { Harness } from "../../../../support/harness.ts";

const copiesOf = (bolt: HarnessBolt): number[] =>
  bolt.sent.filter(({ type, to }) => type === "row" && to === null).map(({ at }) => at / 1_000);

const leave = (bolt: HarnessBolt): unknown => bolt.ask({ type: "leave", successor: null, dryRun: false });
const keepsStreams = (bolt: HarnessBolt): boolean => bolt.machine.keyring().peers.length > 0;
const standingOf = (viewer: HarnessBolt, of: HarnessBolt): unknown =>
  viewer.roster.view().byId.get(of.id)?.standing.status;

test("an own row goes to the group three times, at 0, 50 and 150 ms", () => {
  const { harness, first } = settled(2);
  writeRow(first);
  harness.run(1);
  const at = harness.now / 1_000;
  harness.run(2_000);
  expect(copiesOf(first).map((time) => time - at)).toEqual([0, 50, 150]);
});

test("T23 what a datagram holds is what wire says, and a longer row goes by exchange", () => {
  expect(pushedRowBytesMax).toBe(fitsDatagram);
  const { harness, first } = settled(2);
  const rows = first.roster.size();
  reload(first, { patterns: Array.from({ length: 20 }, (_, at) => `${"long".repeat(15)}.${at}-*`) });
  harness.run(1_500);
  expect(first.roster.size()).toBe(rows + 1);
  expect(copiesOf(first)).toEqual([]);
  expect(rostersOn(harness)).toBe(1);
});

test("an own row is told over streams to those who do not hear the group, and only to them", () => {
  const { harness, first, second: hears, last: deaf } = settled(3);
  harness.carries = (_from, to, _say, way) => way === "stream" || to !== deaf;
  harness.run(8_000);
  writeRow(first);
  harness.run(10);
  expect(first.count("row", deaf)).toBe(1);
  expect(first.count("row", hears)).toBe(0);
  expect(rostersOn(harness)).toBe(1);
});

test("a row that came by stream is passed on to the group by one bolt, not by all", () => {
  const { harness, last: far } = settled(12);
  const near = [...harness.bolts.values()].filter((bolt) => bolt !== far);
  harness.carries = (from, to, _say, way) => way === "stream" || (from !== far && to !== far);
  for (const bolt of near.slice(2)) harness.setLink(far, bolt, false);
  harness.run(6_000);
  writeRow(far);
  harness.run(290);
  const pushers = near.filter((bolt) => copiesOf(bolt).length > 0);
  expect(pushers.length).toBeGreaterThanOrEqual(1);
  expect(pushers.length).toBeLessThanOrEqual(2);
  expect(rostersOn(harness)).toBe(1);
});

test("a row that the group has heard is not passed on", () => {
  const { harness, first } = settled(8);
  writeRow(first);
  harness.run(3_000);
  for (const bolt of harness.bolts.values()) expect(copiesOf(bolt)).toHaveLength(bolt === first ? 3 : 0);
});

test("a bolt that catches up pushes nothing", () => {
  const { harness, last } = settled(3);
  for (let at = 0; at < 10; at++) harness.script.mint("b0", `token ${at}`);
  last.receiveRows(harness.script.rows);
  harness.run(2_000);
  expect(copiesOf(last)).toEqual([]);
});

test("T26 a kind that this version does not know is not passed on hot", () => {
  const { harness, last } = settled(3);
  last.receiveRows([harness.script.unknown("b0", 90)]);
  harness.run(2_000);
  expect(copiesOf(last)).toEqual([]);
});

test("a row of another spanner is not taken", () => {
  const { harness, first, last } = settled(2);
  const row = new Harness("x").script.mint("x", "one");
  last.receive({ type: "row", row });
  last.receive({ type: "row", row }, first.id);
  harness.run(10);
  expect(last.roster.waitingCount()).toBe(0);
  expect(last.roster.get(row.message.id)).toBeUndefined();
});

test("T13 what a removed bolt goes on pushing makes no log grow", () => {
  const { harness, first, last } = settled(3);
  first.receiveRows([harness.script.remove("b0", "b2")]);
  const say = { type: "row", row: harness.script.mint("b2", "beyond") } as const;
  first.receive(say);
  first.receive(say, last.id);
  harness.run(10);
  expect(first.roster.get(say.row.message.id)).toBeUndefined();
});

test("GS-21 a LEAVE reaches a peer though nobody hears the group, and only then the streams may go", () => {
  const { harness, first, second, last } = settled(3, { multicast: false });
  for (const bolt of [first, second]) harness.setLink(bolt, last, false);
  leave(last);
  harness.run(5_000);
  expect(last.phase).toBe("left");
  expect(keepsStreams(last)).toBe(true);
  harness.link(last, first);
  harness.run(100);
  expect(standingOf(first, last)).toBe("left");
  expect(keepsStreams(last)).toBe(false);
});

test("GS-21 a bolt that had left before its start offers its LEAVE again; to be shown it is enough", () => {
  const { harness, first, last } = settled(2, { multicast: false });
  leave(last);
  harness.run(100);
  expect(keepsStreams(last)).toBe(false);
  last.restart();
  expect(last.phase).toBe("left");
  expect(keepsStreams(last)).toBe(true);
  harness.link(last, first);
  harness.run(100);
  expect(keepsStreams(last)).toBe(false);
  const sent = last.sent.length;
  harness.run(60_000);
  expect(last.sent).toHaveLength(sent);
});

test("GS-21 T55 a peer put back to before the leaver came is shown its admission, and then its LEAVE", () => {
  const harness = new Harness("east", "west");
  harness.wayUs = 1_000;
  const east = start(harness, "east", { multicast: false }, harness.script.rows.slice(0, 1));
  const west = start(harness, "west", { multicast: false });
  leave(west);
  harness.run(10);
  harness.link();
  harness.run(1);
  expect(keepsStreams(west)).toBe(true);
  harness.run(100);
  expect(standingOf(east, west)).toBe("left");
  expect(keepsStreams(west)).toBe(false);
});

test("GS-25 GS-120 T26 a PIN never goes to the group, and everyone gets it at once on a stream", () => {
  const { harness, first } = settled(3);
  const pin = { type: "pin", hostname: "payroll-1.example.com", to: "b1", dryRun: false } as const;
  expect(first.execute(pin)).toMatchObject({ type: "pinned" });
  harness.run(3_000);
  expect(first.sent.filter(({ type, to }) => type === "row" && to !== null)).toHaveLength(2);
  expect([...harness.bolts.values()].flatMap(copiesOf)).toEqual([]);
  expect(rostersOn(harness)).toBe(1);
});
