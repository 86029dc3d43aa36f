/** Pulls before anyone is stale, and isolation. */
import { expect, test } from "vitest";
import { runningBolts } from "../../../../../support/harness-gossip.ts";

const names = ["east", "north", "south", "west"] as const;

test("beacons that come in time cost no pull", () => {
  const { harness } = runningBolts(names);
  harness.link();
  harness.run(30_000);
  for (const bolt of harness.bolts.values()) expect(bolt.count("newest-beacon")).toBe(0);
});

test("at half of stale_after the author is asked once over its stream", () => {
  const { harness, east, north, south, west } = runningBolts(names, { multicast: false });
  west.receiveBeacon(east.beacon({ number: 1 }));
  west.linked(east.id, true);
  harness.run(500);
  for (const other of [north, south]) west.receiveBeacon(other.beacon());
  harness.run(990);
  expect(west.count("newest-beacon")).toBe(0);
  harness.run(20);
  expect(west.count("newest-beacon", east)).toBe(1);
  harness.run(100);
  expect(west.count("newest-beacon")).toBe(1);
  expect(west.sees(east)).toMatchObject({ heardBy: "stream" });
  expect(west.sees(east).ageMs).toBeLessThan(200);
});

test("a stale peer is asked for a beacon as soon as a stream to it opens", () => {
  const { harness, east, west } = runningBolts(names, { multicast: false });
  west.receiveBeacon(east.beacon({ number: 1 }));
  harness.run(600_000);
  expect(west.sees(east).marks).toContain("stale");
  west.linked(east.id, true);
  harness.run(5);
  expect(west.sees(east).marks).toEqual([]);
});

test("a bolt without a stream to the author stays informed through two others", () => {
  const { harness, east, north, south, west } = runningBolts(names);
  harness.carries = (from, to) => !(from === east && to === west) && !(from === west && to === east);
  harness.link(north, south, east);
  harness.link(north, west);
  harness.link(south, west);
  harness.run(10_000);
  for (let second = 0; second < 20; second++) {
    harness.run(1_000);
    expect(west.sees(east).marks).toEqual(["link down"]);
    expect(west.sees(east).ageMs).toBeLessThan(3_000);
  }
  expect(west.sees(east).heardBy).toBe("relay");
  expect(west.count("newest-beacon", east)).toBe(0);
});

test("a relay counts with the time it was held", () => {
  const { harness, east, north, west } = runningBolts(names, { multicast: false });
  north.receiveBeacon(east.beacon({ number: 4 }));
  harness.run(1_000);
  const reply = north.askAsPeer({ type: "bolt", bolt: west.id }, { type: "newest-beacon", author: east.id });
  expect(reply).toMatchObject({ type: "beacon", fresh: null, heldMs: 1_000 });
  harness.link(west, north);
  harness.run(600);
  // The way from north to west took a millisecond, which nobody counts.
  expect(west.sees(east).ageMs).toBe(1_599);
});

test("rounds that bring nothing come ever more seldom, and never end", () => {
  const { harness, east, north, west } = runningBolts(names);
  harness.link();
  harness.run(5_000);
  east.crash();
  harness.run(60_000);
  const early = west.count("newest-beacon", north);
  expect(early).toBeGreaterThan(1);
  harness.run(600_000);
  const late = west.count("newest-beacon") - early;
  expect(late).toBeGreaterThanOrEqual(10);
  expect(late).toBeLessThanOrEqual(40);
  expect(west.sees(east).marks).toEqual(["stale", "link down"]);
});

test("a bolt never heard is looked for as well", () => {
  const { harness, east, north, west } = runningBolts(names, { multicast: false });
  harness.link(east, north);
  harness.run(5_000);
  harness.link(north, west);
  harness.run(3_000);
  expect(west.sees(east)).toMatchObject({ heardBy: "relay", marks: ["link down"] });
});

test("an answer with a beacon of someone else is no answer", () => {
  const { harness, east, north, south, west } = runningBolts(names, { multicast: false });
  harness.responders.set(north.id, ({ request, end }) => {
    const stray = request.type === "newest-beacon" && request.author === east.id ? north : east;
    end({ ok: true, reply: { type: "beacon", beacon: stray.beacon({ number: 9 }), fresh: null, heldMs: 0 } });
  });
  west.linked(north.id, true);
  harness.run(3_000);
  expect(west.count("newest-beacon", north)).toBeGreaterThan(0);
  for (const bolt of [east, south, north]) expect(west.sees(bolt).ageMs).toBeNull();
});

test("a bolt with peers of which none is fresh is isolated, and alone it is not", () => {
  const { harness, east, north, south, west } = runningBolts(names);
  harness.link();
  harness.run(3_000);
  expect(west.status().isolated).toBe(false);
  harness.carries = (_, to) => to !== west;
  for (const bolt of [east, north, south]) harness.setLink(bolt, west, false);
  harness.run(4_000);
  expect(west.status().isolated).toBe(true);
  expect(west.sees(west).marks).toEqual(["this bolt", "isolated"]);
  expect(runningBolts(["east"]).east.status().isolated).toBe(false);
});

test("GS-121 a bolt goes on asking the only one of its peers that hears the author", () => {
  const { harness, east, north, west, ...others } = runningBolts([...names, "up", "down"] as const);
  const far = [west, others.south, others.up, others.down];
  harness.carries = (from, to) => !(from === east && far.includes(to)) && !(to === east && far.includes(from));
  harness.link(north, east);
  harness.link(north, ...far);
  harness.run(120_000);
  for (let second = 0; second < 300; second++) {
    harness.run(1_000);
    for (const bolt of far) expect(bolt.sees(east).marks).toEqual(["link down"]);
  }
});
