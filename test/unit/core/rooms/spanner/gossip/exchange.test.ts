/** Exchanges on mismatch: that they end equal, how many there are, how they rest. */
import { expect, test } from "vitest";
import { Bolt } from "../../../../../../src/core/bolt/bolt.ts";
import { rowRate } from "../../../../../../src/core/bolt/world.ts";
import { required } from "../../../../../../src/core/kernel/assert.ts";
import { ofMs } from "../../../../../../src/core/kernel/time.ts";
import { receiveOnStream, reload, rostersOn, settled, writeRow } from "../../../../../support/harness-gossip.ts";
import type { Harness } from "../../../../../support/harness.ts";

const rarely = { tier2Us: ofMs(3_600_000) };

const exchangesOn = (harness: Harness): number =>
  [...harness.bolts.values()].reduce((sum, bolt) => sum + bolt.count("reconcile"), 0);

/** So many rows of b0, which it does not write itself. */
function tokens(harness: Harness, count: number): void {
  const { script } = harness;
  for (let at = 0; at < count; at++) script.mint("b0", `token ${at}`, null, { seen: script.lastOf("b0") });
}

test("GS-11 rows and profiles that each side lacks move both ways in one exchange", () => {
  const { harness, first, second } = settled(2, { multicast: false });
  const rows = first.roster.size();
  harness.setLink(first, second, false);
  writeRow(first);
  writeRow(second);
  reload(first, { tlsPin: "1".repeat(64) });
  reload(second, { tlsPin: "2".repeat(64) });
  harness.run(2_000);
  expect(rostersOn(harness)).toBe(2);
  const before = first.count("reconcile");
  harness.cut(second, first);
  harness.link();
  harness.run(3_000);
  expect(rostersOn(harness)).toBe(1);
  expect(first.count("reconcile") - before).toBe(1);
  for (const { disk } of [first, second]) {
    const saved = disk.saved();
    expect(saved.rows).toHaveLength(rows + 2);
    expect(saved.profiles.map(({ message }) => message.tlsPin[0]).sort()).toEqual(["1", "2"]);
  }
});

test("GS-11 a mismatch is looked at again after the wait, so what settles meanwhile costs nothing", () => {
  const { harness, first, second } = settled(2, rarely);
  const before = exchangesOn(harness);
  const row = harness.script.mint("b0", "one");
  first.receiveRows([row]);
  second.receiveBeacon(first.beacon({ number: 1_000 }));
  second.receiveRows([row]);
  harness.run(5_000);
  expect(exchangesOn(harness)).toBe(before);
});

test("GS-11 more than fits a message moves in pages", () => {
  const { harness, first, second } = settled(2, { multicast: false });
  harness.setLink(first, second, false);
  tokens(harness, 800);
  first.receiveRows(harness.script.rows);
  const before = exchangesOn(harness);
  harness.link();
  harness.run(5_000);
  expect(rostersOn(harness)).toBe(1);
  expect(exchangesOn(harness) - before).toBeGreaterThan(2);
});

test("GS-11 rows that came are on disk before the exchange goes on", () => {
  const { harness, first, second } = settled(2, { multicast: false });
  harness.setLink(first, second, false);
  writeRow(first);
  writeRow(second);
  harness.run(10);
  const rows = second.roster.size();
  const asked = second.count("reconcile");
  const offered = second.count("offer");
  second.breakDisk("full");
  harness.link();
  harness.run(2_000);
  expect(second.count("reconcile")).toBeGreaterThan(asked);
  expect(second.roster.size()).toBe(rows);
  expect(second.count("offer")).toBe(offered);
});

test("GS-12 one new row at 40 bolts that is lost by all but one sets off no storm", () => {
  const { harness, first } = settled(40, rarely);
  const before = exchangesOn(harness);
  harness.carries = () => false;
  writeRow(first);
  harness.run(300);
  harness.carries = () => true;
  harness.run(10_000);
  expect(rostersOn(harness)).toBe(1);
  expect(exchangesOn(harness) - before).toBeLessThanOrEqual(3 * 40);
});

test("GS-12 a new row that is pushed reaches everyone without any exchange", () => {
  const { harness, first } = settled(20, rarely);
  const before = exchangesOn(harness);
  writeRow(first);
  harness.run(200);
  expect(rostersOn(harness)).toBe(1);
  harness.run(10_000);
  expect(exchangesOn(harness)).toBe(before);
});

test("GS-12 a new profile, which is not pushed, costs about one exchange a bolt", () => {
  const { harness, first } = settled(20, rarely);
  const before = exchangesOn(harness);
  reload(first, { tlsPin: "1".repeat(64), tier2Ms: 3_600_000 });
  harness.run(10_000);
  expect(rostersOn(harness)).toBe(1);
  expect(exchangesOn(harness) - before).toBeGreaterThan(0);
  expect(exchangesOn(harness) - before).toBeLessThanOrEqual(3 * 20);
});

test("GS-12 many changes on many bolts at once converge", () => {
  const { harness } = settled(20);
  for (const bolt of harness.bolts.values()) reload(bolt, { tlsPin: "1".repeat(64) });
  harness.run(15_000);
  expect(rostersOn(harness)).toBe(1);
});

test("GS-12 without multicast a row reaches everyone by its author's streams", () => {
  const { harness, first } = settled(20, { multicast: false });
  const bolts = [...harness.bolts.values()];
  const told = (): number => bolts.reduce((sum, bolt) => sum + bolt.count("row"), 0);
  const before = told();
  writeRow(first);
  harness.run(200);
  expect(rostersOn(harness)).toBe(1);
  expect(told() - before).toBe(19);
});

test("GS-13 every tier-2 interval one linked bolt is asked though digests look equal", () => {
  const { harness, first } = settled(3, { tier2Us: ofMs(10_000) });
  const before = first.count("reconcile");
  harness.run(60_000);
  const audits = first.count("reconcile") - before;
  expect(audits).toBeGreaterThanOrEqual(5);
  expect(audits).toBeLessThanOrEqual(7);
});

test("an exchange that breaks off is tried again, each time later", () => {
  const { harness, first, second } = settled(2, { multicast: false, ...rarely });
  harness.cut(first, second);
  harness.cut(second, first);
  first.receiveRows([harness.script.mint("b0", "one")]);
  const before = second.count("reconcile");
  harness.run(120_000);
  const tries = second.count("reconcile") - before;
  expect(tries).toBeGreaterThanOrEqual(4);
  expect(tries).toBeLessThanOrEqual(12);
  harness.cuts.clear();
  harness.run(70_000);
  expect(rostersOn(harness)).toBe(1);
});

test("an exchange that moves nothing though digests differ comes ever more seldom", () => {
  const { harness, first, second } = settled(2, { multicast: false, ...rarely });
  const before = second.count("reconcile");
  // It tells a digest that its roster does not have, as one of another version might.
  for (let number = 500; number < 620; number++) {
    harness.run(1_000);
    receiveOnStream(second, first, first.beacon({ number, digest: "f".repeat(32) }));
  }
  const tries = second.count("reconcile") - before;
  expect(tries).toBeGreaterThanOrEqual(4);
  expect(tries).toBeLessThanOrEqual(12);
});

test("T25 an exchange of which no row is taken asks no further, and rests", () => {
  const { harness, first, second } = settled(2, { multicast: false });
  harness.setLink(first, second, false);
  tokens(harness, rowRate.burst);
  for (const bolt of [first, second]) bolt.receiveRows(harness.script.rows);
  tokens(harness, 800);
  first.receiveRows(harness.script.rows);
  const before = second.count("reconcile");
  harness.link();
  harness.run(60_000);
  expect(second.count("reconcile") - before).toBeLessThan(12);
  // Its counts of rows by author begin again.
  second.restart();
  harness.link();
  harness.run(10_000);
  expect(rostersOn(harness)).toBe(1);
});

test("a row whose ancestors are missing makes the bolt ask for them", () => {
  const { harness, first, last } = settled(3, rarely);
  harness.carries = (_, to) => to !== last;
  for (let at = 0; at < 2; at++) {
    writeRow(first);
    harness.run(10);
  }
  const row = required(first.rows().at(-1), "a row was written");
  last.receive({ type: "row", row }, first.id);
  expect(last.roster.waitingCount()).toBe(1);
  harness.run(600);
  expect(last.roster.waitingCount()).toBe(0);
  expect(last.roster.get(row.message.id)).toBeDefined();
});

test("GS-11 a bolt that was away exchanges as soon as its streams open", () => {
  const { harness, first, second, last } = settled(3, rarely);
  last.crash();
  tokens(harness, 30);
  for (const bolt of [first, second]) bolt.receiveRows(harness.script.rows);
  last.restart();
  harness.link(last, first);
  harness.run(900);
  expect(rostersOn(harness)).toBe(1);
});

test("BO-6 the image of a room in the middle of things is plain and has the same future", () => {
  const { harness, first, second } = settled(4, { multicast: false });
  writeRow(first);
  reload(second, { tlsPin: "1".repeat(64) });
  harness.wayUs = 100_000;
  harness.run(333);
  let effects = 0;
  for (const { machine } of harness.bolts.values()) {
    const twin = Bolt.restore(structuredClone(machine.image()));
    const step = machine.step.bind(machine);
    machine.step = (input, now) => {
      const done = step(input, now);
      effects += done.length;
      expect(twin.step(input, now)).toEqual(done);
      return done;
    };
  }
  harness.run(20_000);
  expect(effects).toBeGreaterThan(80);
});
