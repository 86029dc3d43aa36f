/** Two processes with one key, and all that only looks like it. */
import { expect, test } from "vitest";
import type { HarnessBolt } from "../../../../../support/harness-bolt.ts";
import { restoreDisk, runningBolts } from "../../../../../support/harness-gossip.ts";
import { evidenceIn } from "../../../../../support/durable-writes.ts";

/** East is the bolt whose key is used twice; a test speaks for the clone. */
function pair(): ReturnType<typeof runningBolts<"east" | "west">> {
  const bolts = runningBolts(["east", "west"]);
  bolts.harness.run(3_000);
  return bolts;
}

const isMarked = (bolt: HarnessBolt, of: HarnessBolt): boolean => bolt.sees(of).marks.includes("duplicate");
const livesOf = (bolt: HarnessBolt): number => bolt.machine.image().world.ownIncarnations.length;
const evidence = (bolt: HarnessBolt, of: HarnessBolt): number =>
  evidenceIn(bolt.disk.load({ type: "evidence", about: of.id, limit: 10 })).length;

test("GS-14 T12 two incarnations of one key that beacon at once are marked, with one piece of evidence", () => {
  const { harness, east, west } = pair();
  for (let number = 0; number < 12; number++) {
    west.receiveBeacon(east.beacon({ incarnation: east.incarnation - 100, number }));
    harness.run(1_000);
  }
  expect(isMarked(west, east)).toBe(true);
  expect(evidence(west, east)).toBe(1);
  expect(west.roster.view().byId.get(east.id)?.standing.status).toBe("member");
});

test("GS-14 T12 the bolt itself sees its clone, jumps above it, and stops jumping once it is sure", () => {
  const { harness, east } = pair();
  let incarnation = east.incarnation + 4_000;
  for (let number = 0; number < 30; number++) {
    incarnation = Math.max(incarnation, east.incarnation + 7);
    east.receiveBeacon(east.beacon({ incarnation, number }));
    harness.run(1_000);
  }
  expect(isMarked(east, east)).toBe(true);
  expect(evidence(east, east)).toBe(1);
  expect(livesOf(east)).toBeGreaterThan(1);
  expect(livesOf(east)).toBeLessThanOrEqual(6);
});

test("GS-14 T12 two clones and a witness: all three show it, and it goes when the clone does", () => {
  const { harness, east, west } = pair();
  const incarnation = east.incarnation - 300;
  for (let number = 100; number < 110; number++) {
    const beacon = east.beacon({ incarnation, number });
    west.receiveBeacon(beacon);
    east.receiveBeacon(beacon);
    harness.run(1_000);
  }
  expect(isMarked(west, east)).toBe(true);
  expect(isMarked(east, east)).toBe(true);
  harness.run(70_000);
  expect(isMarked(west, east)).toBe(false);
  expect(isMarked(east, east)).toBe(false);
});

test("GS-14 two different beacons under one number are proof at once", () => {
  const { east, west } = pair();
  const place = { incarnation: east.incarnation + 1_000, number: 4 };
  west.receiveBeacon(east.beacon(place));
  west.receiveBeacon(east.beacon(place));
  expect(isMarked(west, east)).toBe(false);
  west.receiveBeacon(east.beacon({ ...place, digest: "0".repeat(32) }));
  expect(isMarked(west, east)).toBe(true);
});

test("GS-14 a beacon of this very incarnation that was never sent is proof at once", () => {
  const { east } = pair();
  east.receiveBeacon(east.beacon({ number: 3_000 }));
  expect(isMarked(east, east)).toBe(true);
});

test("own beacons that come back from the group are nothing", () => {
  const { harness, east, west } = pair();
  harness.run(3_000);
  for (const say of east.sent.flatMap((sent) => (sent.say?.type === "beacon" ? [sent.say] : []))) {
    east.receive(say);
    east.receive(say, west.id);
  }
  expect(isMarked(east, east)).toBe(false);
  expect(livesOf(east)).toBe(1);
});

test("T16 old beacons that someone replays for a minute mark nobody", () => {
  const { harness, east, west } = pair();
  const place = { incarnation: east.incarnation - 100, wallMs: harness.wallMs - 3_600_000 };
  for (let number = 0; number < 60; number++) {
    const old = east.beacon({ ...place, number });
    west.receiveBeacon(old);
    east.receiveBeacon(old);
    harness.run(1_000);
  }
  expect(isMarked(west, east)).toBe(false);
  expect(isMarked(east, east)).toBe(false);
  expect(livesOf(east)).toBe(1);
});

test("a bolt that restarts again and again is no duplicate", () => {
  const { harness, east, west } = pair();
  for (let life = 0; life < 10; life++) {
    east.restart();
    harness.link();
    harness.run(1_700);
  }
  expect(isMarked(west, east)).toBe(false);
  expect(isMarked(east, east)).toBe(false);
});

test("a bolt restored from a backup that nobody can tell is lower for long, and no duplicate", () => {
  const { harness, east, west } = pair();
  const old = east.disk.image();
  for (let life = 0; life < 2; life++) {
    east.restart();
    harness.run(2_000);
  }
  restoreDisk(east, old);
  expect(east.incarnation).toBeLessThan(west.sees(east).incarnation ?? 0);
  harness.run(30_000);
  expect(isMarked(west, east)).toBe(false);
  expect(west.sees(east).marks).toEqual(["stale", "link down"]);
});

test("beacons that were late around a jump mark nobody", () => {
  const { harness, east, west } = pair();
  const late = Array.from({ length: 5 }, (_, number) => east.beacon({ number: 500 + number }));
  harness.run(200);
  const before = east.incarnation;
  east.receiveBeacon(east.beacon({ incarnation: before + 1_000, wallMs: 0 }));
  expect(east.incarnation).toBeGreaterThan(before + 1_000);
  harness.run(300);
  for (const beacon of late) west.receiveBeacon(beacon);
  harness.run(5_000);
  expect(west.sees(east).incarnation).toBe(east.incarnation);
  expect(isMarked(west, east)).toBe(false);
});

test("an incarnation near the end of numbers makes nobody jump off it", () => {
  const { east } = pair();
  east.receiveBeacon(east.beacon({ incarnation: Number.MAX_SAFE_INTEGER - 1, number: 1 }));
  expect(livesOf(east)).toBe(1);
});

test("GS-14 T12 rows with one triple mark their author too", () => {
  const { harness, east, west } = pair();
  const place = { prev: harness.script.lastOf("east") };
  west.receiveRows([harness.script.mint("east", "one", null, place), harness.script.mint("east", "two", null, place)]);
  expect(isMarked(west, east)).toBe(true);
});

test("PL-21 PL-18 the fleet of an own beacon of a later hour is the past at the start, and always asked about", () => {
  const { harness, east } = pair();
  const fleet = { version: 3, root: "1".repeat(64) };
  /** The moment from which agents are told to come back, and whether the members are to be asked. */
  const after = (number: number): object => {
    const incarnation = east.incarnation - 1;
    east.receiveBeacon(east.beacon({ incarnation, number, fleet, wallMs: harness.wallMs + 86_400_000 }));
    const { removals, reconciliation } = east.machine.image().rooms.envoys;
    return { askedAt: removals.catchUp.fleetAskedAt, isAgain: reconciliation.restarts };
  };
  expect(after(1)).toEqual({ askedAt: null, isAgain: true });
  east.restart();
  const remembering = after(1);
  expect(remembering).toEqual({ askedAt: harness.now, isAgain: true });
  harness.run(500);
  expect(after(1)).toEqual(remembering);
  harness.run(600);
  expect(after(2)).toEqual(remembering);
});
