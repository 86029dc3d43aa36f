/** Received beacons: which are accepted, which are answered with a newer one, and how ages count. */
import { expect, test } from "vitest";
import type { HarnessBolt } from "../../../../../support/harness-bolt.ts";
import { receiveOnStream, restoreDisk, reload, start, runningBolts } from "../../../../../support/harness-gossip.ts";

/** Two bolts without multicast: until they are linked, west only hears what a test makes east say. */
const pair = () => runningBolts(["east", "west"], { multicast: false });

const highWaterOf = (bolt: HarnessBolt, of: HarnessBolt): unknown => bolt.machine.keyring().authors.get(of.id);

test("GS-4 T16 a beacon that is older than the newest changes nothing", () => {
  const { harness, east, west } = pair();
  const { incarnation } = east;
  west.receiveBeacon(east.beacon({ number: 7 }));
  harness.run(900);
  for (const older of [east.beacon({ number: 6 }), east.beacon({ incarnation: incarnation - 1, number: 50 })]) {
    west.receiveBeacon(older);
    receiveOnStream(west, east, older);
  }
  expect(west.sees(east)).toMatchObject({ ageMs: 900, incarnation });
  expect(highWaterOf(west, east)).toEqual({ incarnation, number: 7 });
});

test("GS-4 T16 the newest once more does not make a bolt younger", () => {
  const { harness, east, west } = pair();
  const newest = east.beacon({ number: 7 });
  west.receiveBeacon(newest);
  harness.run(2_000);
  west.receiveBeacon(newest);
  receiveOnStream(west, east, newest);
  expect(west.sees(east).ageMs).toBe(2_000);
});

test("GS-4 T19 a new incarnation starts afresh, however high the numbers were", () => {
  const { east, west } = pair();
  const incarnation = east.incarnation + 1;
  west.receiveBeacon(east.beacon({ number: Number.MAX_SAFE_INTEGER }));
  west.receiveBeacon(east.beacon({ incarnation, number: 0 }));
  expect(highWaterOf(west, east)).toEqual({ incarnation, number: 0 });
});

test("multicast from a restarted peer is heard, also if its stream is always faster", () => {
  const { east, west } = pair();
  west.receiveBeacon(east.beacon({ number: 500 }));
  const restarted = east.beacon({ incarnation: east.incarnation + 1, number: 0 });
  receiveOnStream(west, east, restarted);
  expect(west.sees(east).heardBy).toBe("stream");
  west.receiveBeacon(restarted);
  expect(west.sees(east).heardBy).toBe("multicast");
});

test("GS-4 the first beacon of an incarnation reaches the disk at once, later ones in batches", () => {
  const { harness, east, west } = pair();
  const kept = (): number | undefined => west.disk.saved().highWater.find(({ author }) => author === east.id)?.number;
  harness.run(10);
  west.receiveBeacon(east.beacon({ number: 3 }));
  harness.run(1);
  expect(kept()).toBe(3);
  west.receiveBeacon(east.beacon({ number: 4 }));
  harness.run(19_000);
  expect(kept()).toBe(3);
  harness.run(1_100);
  expect(kept()).toBe(4);
});

test("GS-4 T16 a datagram replayed after a restart is not believed, a relay of the newest is", () => {
  const { harness, east, west } = pair();
  const newest = east.beacon({ number: 7 });
  west.receiveBeacon(newest);
  harness.run(2);
  west.restart();
  west.receiveBeacon(newest);
  expect(west.sees(east)).toMatchObject({ ageMs: null, marks: ["stale", "link down"] });
  receiveOnStream(west, east, newest, 400);
  expect(west.sees(east).ageMs).toBe(400);
});

test("T16 who was put back while this bolt was restarted is believed on its own stream alone", () => {
  const { harness, east, west } = pair();
  const old = east.disk.image();
  east.restart();
  const before = east.beacon({ number: 7 });
  west.receiveBeacon(before);
  harness.run(2);
  west.restart();
  restoreDisk(east, old);
  expect(east.incarnation).toBeLessThan(before.message.incarnation);
  west.receiveBeacon(east.beacon());
  west.receive({ type: "beacon", beacon: east.beacon() }, west.id);
  expect(west.sees(east).ageMs).toBeNull();
  harness.link();
  harness.run(200);
  expect(west.sees(east)).toMatchObject({ heardBy: "stream", marks: [], incarnation: east.incarnation });
  // Replayed, an old one shows for a moment; then there is something to show, and its author jumps above it.
  west.receiveBeacon(before);
  harness.run(1_200);
  expect(east.incarnation).toBeGreaterThan(before.message.incarnation);
});

test("GS-5 a removed bolt has no mark, and gets it back when its removal is undone", () => {
  const { harness, founder, young } = runningBolts(["founder", "elder", "young"], { multicast: false });
  const elderHead = harness.script.lastOf("elder");
  founder.receiveBeacon(young.beacon({ number: 9 }));
  founder.receiveRows([harness.script.remove("elder", "young")]);
  expect(highWaterOf(founder, young)).toBeUndefined();
  expect(founder.status().bolts.map(({ name }) => name)).toEqual(["founder", "elder"]);
  // The elder's REMOVE falls beyond the cut of the founder's.
  founder.receiveRows([harness.script.remove("founder", "elder", [elderHead])]);
  expect(highWaterOf(founder, young)).toEqual({ incarnation: young.incarnation, number: 9 });
});

test("GS-5 a stranger's beacon changes nothing", () => {
  const { harness, west } = pair();
  const stranger = start(harness, "stranger");
  west.receiveBeacon(stranger.beacon());
  receiveOnStream(west, stranger);
  expect(highWaterOf(west, stranger)).toBeUndefined();
  expect(west.status().bolts).toHaveLength(2);
});

test("GS-6 T22 a datagram is never answered", () => {
  const { east, west } = pair();
  const { incarnation } = east;
  west.receiveBeacon(east.beacon({ incarnation: incarnation + 9, number: 7 }));
  west.linked(east.id, true);
  const sent = west.sent.length;
  west.receiveBeacon(east.beacon({ incarnation, number: 1 }));
  west.receiveBeacon(east.beacon({ incarnation, number: 2 }));
  expect(west.sent).toHaveLength(sent);
});

test("GS-101 T55 a bolt restored from a backup is shown its newest beacon and jumps above it", () => {
  const { harness, east, west } = runningBolts(["east", "west"]);
  const old = east.disk.image();
  east.restart();
  harness.run(5_000);
  const before = east.incarnation;
  restoreDisk(east, old);
  expect(east.incarnation).toBeLessThan(before);
  harness.link();
  harness.run(1_000);
  const { incarnation } = east;
  expect(incarnation).toBeGreaterThan(before);
  expect(west.sees(east)).toMatchObject({ incarnation, marks: [] });
  expect(east.disk.saved().highWater).toContainEqual(expect.objectContaining({ author: east.id, incarnation }));
});

test("GS-101 a lower beacon on a stream gets the newest, at most once a second", () => {
  const { harness, east, west } = pair();
  const { incarnation } = east;
  west.receiveBeacon(east.beacon({ incarnation: incarnation + 9, number: 7 }));
  harness.link();
  expect(west.count("newest")).toBe(1);
  harness.run(1_000);
  const shown = west.count("newest");
  for (let number = 0; number < 5; number++) receiveOnStream(west, east, east.beacon({ incarnation, number }));
  expect(west.count("newest") - shown).toBeLessThanOrEqual(1);
});

test("on a new stream each side shows the other's newest beacon and says whether it hears the group", () => {
  const { east, west } = pair();
  const newest = east.beacon({ number: 7 });
  west.receiveBeacon(newest);
  west.linked(east.id, true);
  expect(west.sent.flatMap(({ say }) => say ?? [])).toEqual([
    { type: "hearing", multicast: true },
    { type: "newest", beacon: newest },
  ]);
});

test("GS-9 the age counts from when a beacon came, plus the time that relays held it", () => {
  const { harness, east, west } = pair();
  const beacon = east.beacon({ number: 1 });
  receiveOnStream(west, east, beacon, 700);
  harness.run(100);
  expect(west.sees(east)).toMatchObject({ ageMs: 800, heardBy: "stream" });
  receiveOnStream(west, east, beacon, 1_500);
  expect(west.sees(east).ageMs).toBe(1_500);
  receiveOnStream(west, east, beacon, 0);
  expect(west.sees(east).ageMs).toBe(1_500);
});

test("GS-9 T13 a relay that says it held a beacon since before there were bolts is not believed", () => {
  const { harness, east, west } = pair();
  // The largest age that a frame can hold; one that grew from there could not be encoded.
  receiveOnStream(west, east, east.beacon({ number: 1 }), 1_000_000_000_000);
  harness.run(100);
  expect(west.sees(east).ageMs).toBe(100);
});

test("GS-9 T18 a bolt that falls silent turns stale by age alone after three of its intervals, and recovers", () => {
  const { harness, east, west } = runningBolts(["east", "west"]);
  harness.run(5_000);
  harness.carries = () => false;
  harness.run(1_900);
  expect(west.sees(east).marks).toEqual(["link down"]);
  harness.run(1_200);
  expect(west.sees(east)).toMatchObject({ marks: ["stale", "link down"], staleAfterMs: 3_000 });
  harness.carries = () => true;
  harness.run(1_200);
  expect(west.sees(east).marks).toEqual(["link down"]);
});

test("GS-9 stale_after follows the interval an author states, unless configured, and none is fresh for ever", () => {
  const { east, west } = pair();
  west.receiveBeacon(east.beacon({ number: 1, intervalMs: 20_000 }));
  expect(west.sees(east).staleAfterMs).toBe(60_000);
  west.receiveBeacon(east.beacon({ number: 2, intervalMs: 1e12 }));
  expect(west.sees(east).staleAfterMs).toBe(3 * 3_600_000);
  reload(west, { staleAfterMs: 5_000 });
  expect(west.sees(east).staleAfterMs).toBe(5_000);
});

test("a closed stream shows at once", () => {
  const { harness, east, west } = pair();
  harness.link();
  harness.run(1_000);
  expect(west.sees(east)).toMatchObject({ linkUp: true, marks: [] });
  harness.setLink(east, west, false);
  expect(west.sees(east)).toMatchObject({ linkUp: false, marks: ["link down"] });
});

test("GS-9 T28 the skew of a peer's clock is shown and orders nothing", () => {
  const { harness, east, west } = pair();
  east.aheadMs = 365 * 86_400_000;
  east.driver.onWall();
  harness.link();
  harness.run(2_000);
  expect(Math.abs((west.sees(east).skewMs ?? 0) - east.aheadMs)).toBeLessThanOrEqual(2);
  expect(west.sees(east).marks).toEqual([]);
});
