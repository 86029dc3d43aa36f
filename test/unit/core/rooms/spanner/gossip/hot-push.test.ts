/** New rows on their way to the other bolts, and the last row of a bolt that leaves. */
import { expect, test } from "vitest";
import type { HarnessBolt } from "../../../../../support/harness-bolt.ts";
import { rostersOn, settled, start, writeRow } from "../../../../../support/harness-gossip.ts";
import { Harness } from "../../../../../support/harness.ts";

const leave = (bolt: HarnessBolt): unknown => bolt.ask({ type: "leave", successor: null, dryRun: false });
const keepsStreams = (bolt: HarnessBolt): boolean => bolt.machine.keyring().peers.length > 0;
const standingOf = (viewer: HarnessBolt, of: HarnessBolt): unknown =>
  viewer.roster.view().byId.get(of.id)?.standing.status;

test("GS-25 GS-120 T26 an own row goes at once on every stream, and never to the group", () => {
  const { harness, first, second, last } = settled(3);
  writeRow(first);
  harness.run(10);
  expect([first.count("row", second), first.count("row", last)]).toEqual([1, 1]);
  expect(rostersOn(harness)).toBe(1);
  harness.run(3_000);
  const multicast = [...harness.bolts.values()].flatMap(({ sent }) => sent.filter(({ to }) => to === null));
  expect(new Set(multicast.map(({ type }) => type))).toEqual(new Set(["beacon"]));
});

test("GS-12 a row that a bolt had to fetch is passed on once, and those of a bolt that catches up are not", () => {
  const { harness, first, second, last } = settled(4);
  const pushes = (): number[] =>
    [...harness.bolts.values()].map(({ sent }) => sent.filter(({ type }) => type === "row").length);
  second.receiveRows([harness.script.mint("b0", "missed")]);
  harness.run(10);
  expect(pushes()).toEqual([0, 2, 0, 0]);
  for (let at = 0; at < 10; at++) harness.script.mint("b0", `token ${at}`);
  last.receiveRows(harness.script.rows);
  harness.run(10);
  expect(last.roster.size()).toBe(first.roster.size() + 11);
  expect(pushes()).toEqual([0, 2, 0, 0]);
});

test("GS-11 a bolt without a stream to the author gets the row from a third one", () => {
  const { harness, first, last } = settled(3);
  harness.setLink(first, last, false);
  writeRow(first);
  harness.run(2_000);
  expect(rostersOn(harness)).toBe(1);
});

test("a row of another spanner is not taken", () => {
  const { harness, first, last } = settled(2);
  const row = new Harness("x").script.mint("x", "one");
  last.receive({ type: "row", row }, first.id);
  harness.run(10);
  expect(last.roster.waitingCount()).toBe(0);
  expect(last.roster.get(row.message.id)).toBeUndefined();
});

test("T13 what a removed bolt goes on pushing makes no log grow", () => {
  const { harness, first, last } = settled(3);
  first.receiveRows([harness.script.remove("b0", "b2")]);
  const say = { type: "row", row: harness.script.mint("b2", "beyond") } as const;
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
