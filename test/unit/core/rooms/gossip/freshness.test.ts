/** Pulls before anyone is stale, and isolation. */
import { expect, test } from "vitest";
import { runningBolts } from "../../../../support/bench-gossip.ts";

const names = ["east", "north", "south", "west"] as const;

test("beacons that come in time cost no pull", () => {
  const { bench } = runningBolts(names);
  bench.link();
  bench.run(30_000);
  for (const bolt of bench.bolts.values()) expect(bolt.count("newest-beacon")).toBe(0);
});

test("at half of stale_after the author is asked once over its stream", () => {
  const { bench, east, north, south, west } = runningBolts(names, { multicast: false });
  west.receiveBeacon(east.beacon({ number: 1 }));
  west.linked(east.id, true);
  bench.run(500);
  for (const other of [north, south]) west.receiveBeacon(other.beacon());
  bench.run(990);
  expect(west.count("newest-beacon")).toBe(0);
  bench.run(20);
  expect(west.count("newest-beacon", east)).toBe(1);
  bench.run(100);
  expect(west.count("newest-beacon")).toBe(1);
  expect(west.sees(east)).toMatchObject({ heardBy: "stream" });
  expect(west.sees(east).ageMs).toBeLessThan(200);
});

test("a bolt without a stream to the author stays informed through two others", () => {
  const { bench, east, north, south, west } = runningBolts(names);
  bench.carries = (from, to) => !(from === east && to === west) && !(from === west && to === east);
  bench.link(north, south, east);
  bench.link(north, west);
  bench.link(south, west);
  bench.run(10_000);
  for (let second = 0; second < 20; second++) {
    bench.run(1_000);
    expect(west.sees(east).marks).toEqual(["link down"]);
    expect(west.sees(east).ageMs).toBeLessThan(3_000);
  }
  expect(west.sees(east).heardBy).toBe("relay");
  expect(west.count("newest-beacon", east)).toBe(0);
});

test("a relay counts with the time it was held", () => {
  const { bench, east, north, west } = runningBolts(names, { multicast: false });
  north.receiveBeacon(east.beacon({ number: 4 }));
  bench.run(1_000);
  const reply = north.askAsPeer({ type: "bolt", bolt: west.id }, { type: "newest-beacon", author: east.id });
  expect(reply).toMatchObject({ type: "beacon", fresh: null, heldMs: 1_000 });
  bench.link(west, north);
  bench.run(600);
  // The way from north to west took a millisecond, which nobody counts.
  expect(west.sees(east).ageMs).toBe(1_599);
});

test("rounds that bring nothing come ever more seldom, and never end", () => {
  const { bench, east, north, west } = runningBolts(names);
  bench.link();
  bench.run(5_000);
  east.crash();
  bench.run(60_000);
  const early = west.count("newest-beacon", north);
  expect(early).toBeGreaterThan(1);
  bench.run(600_000);
  const late = west.count("newest-beacon") - early;
  expect(late).toBeGreaterThanOrEqual(10);
  expect(late).toBeLessThanOrEqual(40);
  expect(west.sees(east).marks).toEqual(["stale", "link down"]);
});

test("a bolt never heard is looked for as well", () => {
  const { bench, east, north, west } = runningBolts(names, { multicast: false });
  bench.link(east, north);
  bench.run(5_000);
  bench.link(north, west);
  bench.run(3_000);
  expect(west.sees(east)).toMatchObject({ heardBy: "relay", marks: ["link down"] });
});

test("an answer with a beacon of someone else is no answer", () => {
  const { bench, east, north, south, west } = runningBolts(names, { multicast: false });
  bench.responders.set(north.id, ({ request, end }) => {
    const stray = request.type === "newest-beacon" && request.author === east.id ? north : east;
    end({ ok: true, reply: { type: "beacon", beacon: stray.beacon({ number: 9 }), fresh: null, heldMs: 0 } });
  });
  west.linked(north.id, true);
  bench.run(3_000);
  expect(west.count("newest-beacon", north)).toBeGreaterThan(0);
  for (const bolt of [east, south, north]) expect(west.sees(bolt).ageMs).toBeNull();
});

test("a bolt with peers of which none is fresh is isolated, and alone it is not", () => {
  const { bench, east, north, south, west } = runningBolts(names);
  bench.link();
  bench.run(3_000);
  expect(west.status().isolated).toBe(false);
  bench.carries = (_, to) => to !== west;
  for (const bolt of [east, north, south]) bench.setLink(bolt, west, false);
  bench.run(4_000);
  expect(west.status().isolated).toBe(true);
  expect(west.sees(west).marks).toEqual(["this bolt", "isolated"]);
  expect(runningBolts(["east"]).east.status().isolated).toBe(false);
});
