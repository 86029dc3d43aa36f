/** This bolt's own beacons: when, with which numbers, by which way. */
import { expect, test } from "vitest";
import { required } from "../../../../../../src/core/kernel/assert.ts";
import { ofMs } from "../../../../../../src/core/kernel/time.ts";
import type { SignedBeacon } from "../../../../../../src/core/protocol/fleet.ts";
import type { HarnessBolt, Sent } from "../../../../../support/harness-bolt.ts";
import { reload, start, runningBolts } from "../../../../../support/harness-gossip.ts";
import { Harness } from "../../../../../support/harness.ts";

const names = ["east", "north", "west"] as const;

/** The group is down. */
const onStreams: Harness["carries"] = (_from, _to, _say, way) => way === "stream";

function toGroup(bolt: HarnessBolt): Sent[] {
  return bolt.sent.filter(({ type, to }) => type === "beacon" && to === null);
}

function beaconsOf(bolt: HarnessBolt): SignedBeacon["message"][] {
  return toGroup(bolt).flatMap(({ say }) => (say?.type === "beacon" ? [say.beacon.message] : []));
}

test("a beacon goes out every interval, give or take a tenth", () => {
  const { harness, east } = runningBolts(names);
  harness.run(30_500);
  const times = toGroup(east).map(({ at }) => at / 1_000);
  const gaps = times.slice(2).map((at, index) => at - required(times[index + 1], "the one before"));
  expect(gaps.length).toBeGreaterThan(25);
  for (const gap of gaps) {
    expect(gap).toBeGreaterThanOrEqual(900);
    expect(gap).toBeLessThanOrEqual(1_100);
  }
  expect(new Set(gaps).size).toBeGreaterThan(20);
});

test("numbers of an incarnation grow by one, also over beacons given to who asks", () => {
  const { harness, east, north } = runningBolts(names);
  harness.run(3_000);
  const reply = east.askAsPeer({ type: "bolt", bolt: north.id }, { type: "newest-beacon", author: east.id });
  harness.run(3_000);
  const fresh = reply.type === "beacon" ? reply.beacon?.message.number : undefined;
  const all = [...beaconsOf(east).map(({ number }) => number), required(fresh, "a fresh one")].sort((a, b) => a - b);
  expect(all).toEqual(all.map((_, index) => index));
});

test("a bolt without a seat says nothing", () => {
  const harness = new Harness("east", "north");
  const stranger = start(harness, "stranger");
  const empty = start(harness, "empty", {}, []);
  harness.run(5_000);
  expect(stranger.sent).toEqual([]);
  expect(empty.sent).toEqual([]);
  expect(empty.machine.deadline()?.why).toBe("licence count");
});

test("a change of own state is told within 200 ms, once a second at most", () => {
  const { harness, east } = runningBolts(names);
  harness.run(5_300);
  const before = toGroup(east).length;
  const changedAt = harness.now;
  east.ask({ type: "invite", ttlMs: 60_000, bound: null, dryRun: false });
  harness.run(200);
  const said = toGroup(east).slice(before);
  expect(said).toHaveLength(1);
  expect(required(said[0], "one").at - changedAt).toBeLessThanOrEqual(200_000);
  reload(east, { tlsPin: "1".repeat(64) });
  harness.run(500);
  expect(toGroup(east)).toHaveLength(before + 1);
  harness.run(600);
  expect(toGroup(east).length).toBeGreaterThan(before + 1);
});

test("a reload with another interval is told at once and followed", () => {
  const { harness, east } = runningBolts(names);
  harness.run(5_000);
  const before = toGroup(east).length;
  reload(east, { tier1Ms: 4_000 });
  harness.run(200);
  expect(beaconsOf(east)[before]?.intervalMs).toBe(4_000);
  harness.run(3_300);
  expect(toGroup(east)).toHaveLength(before + 1);
});

test("an incarnation is on disk before its first beacon", () => {
  const { harness, east } = runningBolts(names);
  const { incarnation } = east;
  expect(east.sent).toEqual([]);
  harness.run(0);
  expect(east.disk.image().saved().highWater).toEqual([]);
  harness.run(1);
  expect(east.disk.image().saved().highWater).toContainEqual({ author: east.id, incarnation, number: 0 });
  harness.run(200);
  expect(beaconsOf(east)[0]).toMatchObject({ incarnation, number: 0 });
});

test("T52 with a disk that takes nothing a bolt speaks all the same", () => {
  const { harness, east, north } = runningBolts(names);
  east.breakDisk("full");
  east.restart();
  harness.run(2_000);
  expect(east.status().storeFailed).toBe("full");
  expect(north.sees(east).marks).not.toContain("never heard");
});

test("GS-7 beacons go over the stream to whoever does not hear the group, and to nobody else", () => {
  const { harness, east, north, west } = runningBolts(names);
  harness.carries = (from, to, _, way) => way === "stream" || from !== east || to !== north;
  harness.link();
  harness.run(5_000);
  const toNorth = east.count("beacon", north);
  const toWest = east.count("beacon", west);
  harness.run(10_000);
  expect(east.count("beacon", north) - toNorth).toBeGreaterThanOrEqual(9);
  expect(east.count("beacon", west) - toWest).toBe(0);
  expect(north.sees(east)).toMatchObject({ heardBy: "stream" });
  expect(west.sees(east)).toMatchObject({ heardBy: "multicast" });
  expect(east.sees(north)).toMatchObject({ heardBy: "multicast" });
});

test("GS-7 when the group falls silent, its streams carry on within three intervals, and back", () => {
  const { harness, east, north } = runningBolts(names);
  harness.link(east, north);
  harness.run(5_000);
  expect(north.sees(east).heardBy).toBe("multicast");
  harness.carries = onStreams;
  harness.run(8_000);
  expect(north.sees(east)).toMatchObject({ heardBy: "stream", marks: [] });
  harness.carries = () => true;
  harness.run(3_000);
  const sent = east.count("beacon", north);
  harness.run(5_000);
  expect(east.count("beacon", north)).toBe(sent);
  expect(north.sees(east).heardBy).toBe("multicast");
});

test("GS-7 T29 with multicast switched off everything goes over streams, and status says so", () => {
  const { harness, east, north, west } = runningBolts(names, { multicast: false });
  harness.link();
  harness.run(5_000);
  expect(toGroup(east)).toEqual([]);
  for (const bolt of [north, west]) expect(bolt.sees(east)).toMatchObject({ heardBy: "stream", marks: [] });
  expect(north.status().multicastWorks).toBeNull();
});

test("GS-7 T29 where the group carries nothing, status says that multicast does not work", () => {
  const { harness, east, north } = runningBolts(names);
  harness.carries = onStreams;
  harness.link(east, north);
  harness.run(5_000);
  expect(north.status().multicastWorks).toBe(false);
  harness.carries = () => true;
  harness.run(2_000);
  expect(north.status().multicastWorks).toBe(true);
});

test("GS-7 a replay of the newest beacon by multicast does not keep up the appearance of being heard", () => {
  const { harness, east, north } = runningBolts(names);
  harness.link(east, north);
  harness.run(5_000);
  harness.carries = onStreams;
  const first = toGroup(east)[0]?.say;
  const newest = toGroup(east).at(-1)?.say;
  for (let second = 0; second < 12; second++) {
    harness.run(1_000);
    for (const say of [first, newest]) if (say?.type === "beacon") north.receive(say);
  }
  expect(north.sees(east)).toMatchObject({ heardBy: "stream", marks: [] });
});

test("SV-6 T54 the last beacon says that the bolt stops, and marks are on disk before it ends", () => {
  const { harness, east, north } = runningBolts(names);
  harness.link(east, north);
  harness.run(5_000);
  east.driver.stop(ofMs(1_000));
  harness.run(50);
  expect(north.sees(east).marks).toContain("stopping");
  expect(east.isUp()).toBe(false);
  const kept = east.disk.saved().highWater.find(({ author }) => author === north.id);
  expect(kept?.number).toBeGreaterThan(2);
  const sent = east.sent.length;
  harness.run(5_000);
  expect(east.sent).toHaveLength(sent);
});
