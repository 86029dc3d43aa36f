/** Exchanges on mismatch: that they end equal, how many there are, how they rest. */
import { expect, test } from "vitest";
import { Bolt } from "../../../../../src/core/bolt/bolt.ts";
import { rowRate } from "../../../../../src/core/bolt/world.ts";
import { required } from "../../../../../src/core/kernel/assert.ts";
import { ofMs } from "../../../../../src/core/kernel/time.ts";
import { receiveOnStream, reload, rostersOn, settled, writeRow } from "../../../../support/bench-gossip.ts";
import type { Bench } from "../../../../support/bench.ts";

const rarely = { tier2Us: ofMs(3_600_000) };

const exchangesOn = (bench: Bench): number =>
  [...bench.bolts.values()].reduce((sum, bolt) => sum + bolt.count("reconcile"), 0);

/** So many rows of b0, which it does not write itself. */
function tokens(bench: Bench, count: number): void {
  const { script } = bench;
  for (let at = 0; at < count; at++) script.mint("b0", `token ${at}`, null, { seen: script.lastOf("b0") });
}

test("GS-11 rows and profiles that each side lacks move both ways in one exchange", () => {
  const { bench, first, second } = settled(2, { multicast: false });
  const rows = first.roster.size();
  bench.setLink(first, second, false);
  writeRow(first);
  writeRow(second);
  reload(first, { tlsPin: "1".repeat(64) });
  reload(second, { tlsPin: "2".repeat(64) });
  bench.run(2_000);
  expect(rostersOn(bench)).toBe(2);
  const before = first.count("reconcile");
  bench.cut(second, first);
  bench.link();
  bench.run(3_000);
  expect(rostersOn(bench)).toBe(1);
  expect(first.count("reconcile") - before).toBe(1);
  for (const { disk } of [first, second]) {
    const saved = disk.saved();
    expect(saved.rows).toHaveLength(rows + 2);
    expect(saved.profiles.map(({ message }) => message.tlsPin[0]).sort()).toEqual(["1", "2"]);
  }
});

test("GS-11 a mismatch is looked at again after the wait, so what settles meanwhile costs nothing", () => {
  const { bench, first, second } = settled(2, rarely);
  const before = exchangesOn(bench);
  const row = bench.script.mint("b0", "one");
  first.receiveRows([row]);
  second.receiveBeacon(first.beacon({ number: 1_000 }));
  second.receiveRows([row]);
  bench.run(5_000);
  expect(exchangesOn(bench)).toBe(before);
});

test("GS-11 more than fits a message moves in pages", () => {
  const { bench, first, second } = settled(2, { multicast: false });
  bench.setLink(first, second, false);
  tokens(bench, 800);
  first.receiveRows(bench.script.rows);
  const before = exchangesOn(bench);
  bench.link();
  bench.run(5_000);
  expect(rostersOn(bench)).toBe(1);
  expect(exchangesOn(bench) - before).toBeGreaterThan(2);
});

test("GS-11 rows that came are on disk before the exchange goes on", () => {
  const { bench, first, second } = settled(2, { multicast: false });
  bench.setLink(first, second, false);
  writeRow(first);
  writeRow(second);
  bench.run(10);
  const rows = second.roster.size();
  const asked = second.count("reconcile");
  const offered = second.count("offer");
  second.breakDisk("full");
  bench.link();
  bench.run(2_000);
  expect(second.count("reconcile")).toBeGreaterThan(asked);
  expect(second.roster.size()).toBe(rows);
  expect(second.count("offer")).toBe(offered);
});

test("GS-12 one new row at 40 bolts that is lost by all but one sets off no storm", () => {
  const { bench, first } = settled(40, rarely);
  const before = exchangesOn(bench);
  bench.carries = () => false;
  writeRow(first);
  bench.run(300);
  bench.carries = () => true;
  bench.run(10_000);
  expect(rostersOn(bench)).toBe(1);
  expect(exchangesOn(bench) - before).toBeLessThanOrEqual(3 * 40);
});

test("GS-12 a new row that is pushed reaches everyone without any exchange", () => {
  const { bench, first } = settled(20, rarely);
  const before = exchangesOn(bench);
  writeRow(first);
  bench.run(200);
  expect(rostersOn(bench)).toBe(1);
  bench.run(10_000);
  expect(exchangesOn(bench)).toBe(before);
});

test("GS-12 a new profile, which is not pushed, costs about one exchange a bolt", () => {
  const { bench, first } = settled(20, rarely);
  const before = exchangesOn(bench);
  reload(first, { tlsPin: "1".repeat(64), tier2Ms: 3_600_000 });
  bench.run(10_000);
  expect(rostersOn(bench)).toBe(1);
  expect(exchangesOn(bench) - before).toBeGreaterThan(0);
  expect(exchangesOn(bench) - before).toBeLessThanOrEqual(3 * 20);
});

test("GS-12 many changes on many bolts at once converge", () => {
  const { bench } = settled(20);
  for (const bolt of bench.bolts.values()) reload(bolt, { tlsPin: "1".repeat(64) });
  bench.run(15_000);
  expect(rostersOn(bench)).toBe(1);
});

test("GS-12 without multicast a row reaches everyone by its author's streams", () => {
  const { bench, first } = settled(20, { multicast: false });
  const bolts = [...bench.bolts.values()];
  const told = (): number => bolts.reduce((sum, bolt) => sum + bolt.count("row"), 0);
  const before = told();
  writeRow(first);
  bench.run(200);
  expect(rostersOn(bench)).toBe(1);
  expect(told() - before).toBe(19);
});

test("GS-13 every tier-2 interval one linked bolt is asked though digests look equal", () => {
  const { bench, first } = settled(3, { tier2Us: ofMs(10_000) });
  const before = first.count("reconcile");
  bench.run(60_000);
  const audits = first.count("reconcile") - before;
  expect(audits).toBeGreaterThanOrEqual(5);
  expect(audits).toBeLessThanOrEqual(7);
});

test("an exchange that breaks off is tried again, each time later", () => {
  const { bench, first, second } = settled(2, { multicast: false, ...rarely });
  bench.cut(first, second);
  bench.cut(second, first);
  first.receiveRows([bench.script.mint("b0", "one")]);
  const before = second.count("reconcile");
  bench.run(120_000);
  const tries = second.count("reconcile") - before;
  expect(tries).toBeGreaterThanOrEqual(4);
  expect(tries).toBeLessThanOrEqual(12);
  bench.cuts.clear();
  bench.run(70_000);
  expect(rostersOn(bench)).toBe(1);
});

test("an exchange that moves nothing though digests differ comes ever more seldom", () => {
  const { bench, first, second } = settled(2, { multicast: false, ...rarely });
  const before = second.count("reconcile");
  // It tells a digest that its roster does not have, as one of another version might.
  for (let number = 500; number < 620; number++) {
    bench.run(1_000);
    receiveOnStream(second, first, first.beacon({ number, digest: "f".repeat(32) }));
  }
  const tries = second.count("reconcile") - before;
  expect(tries).toBeGreaterThanOrEqual(4);
  expect(tries).toBeLessThanOrEqual(12);
});

test("T25 an exchange of which no row is taken asks no further, and rests", () => {
  const { bench, first, second } = settled(2, { multicast: false });
  bench.setLink(first, second, false);
  tokens(bench, rowRate.burst);
  for (const bolt of [first, second]) bolt.receiveRows(bench.script.rows);
  tokens(bench, 800);
  first.receiveRows(bench.script.rows);
  const before = second.count("reconcile");
  bench.link();
  bench.run(60_000);
  expect(second.count("reconcile") - before).toBeLessThan(12);
  // Its counts of rows by author begin again.
  second.restart();
  bench.link();
  bench.run(10_000);
  expect(rostersOn(bench)).toBe(1);
});

test("a row whose ancestors are missing makes the bolt ask for them", () => {
  const { bench, first, last } = settled(3, rarely);
  bench.carries = (_, to) => to !== last;
  for (let at = 0; at < 2; at++) {
    writeRow(first);
    bench.run(10);
  }
  const row = required(first.rows().at(-1), "a row was written");
  last.receive({ type: "row", row });
  expect(last.roster.waitingCount()).toBe(1);
  bench.run(600);
  expect(last.roster.waitingCount()).toBe(0);
  expect(last.roster.get(row.message.id)).toBeDefined();
});

test("GS-11 a bolt that was away exchanges as soon as its streams open", () => {
  const { bench, first, second, last } = settled(3, rarely);
  last.crash();
  tokens(bench, 30);
  for (const bolt of [first, second]) bolt.receiveRows(bench.script.rows);
  last.restart();
  bench.link(last, first);
  bench.run(900);
  expect(rostersOn(bench)).toBe(1);
});

test("BO-6 the image of a room in the middle of things is plain and has the same future", () => {
  const { bench, first, second } = settled(4, { multicast: false });
  writeRow(first);
  reload(second, { tlsPin: "1".repeat(64) });
  bench.wayUs = 100_000;
  bench.run(333);
  let effects = 0;
  for (const { machine } of bench.bolts.values()) {
    const twin = Bolt.restore(structuredClone(machine.image()));
    const step = machine.step.bind(machine);
    machine.step = (input, now) => {
      const done = step(input, now);
      effects += done.length;
      expect(twin.step(input, now)).toEqual(done);
      return done;
    };
  }
  bench.run(20_000);
  expect(effects).toBeGreaterThan(80);
});
