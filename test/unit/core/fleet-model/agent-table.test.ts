/** Agent tables: their changes by serial, and their bytes. */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import {
  decodeEntries,
  encodeEntries,
  entriesWithin,
  storedTables,
  storedTablesText,
} from "../../../../src/core/fleet-model/agent-table-codec.ts";
import { entriesAbove, noAgents, withEntries, type AgentEntry } from "../../../../src/core/fleet-model/agent-table.ts";
import { readOrThrow } from "../../../../src/core/kernel/bytes.ts";

function entry(envoy: number, serial: number): AgentEntry {
  const agent = serial % 5 === 0 ? undefined : { version: `0.${serial % 3}.0`, level: 2 };
  return { key: envoy.toString(16).padStart(16, "0"), serial, agent, seenMs: serial, withinMs: envoy % 100 };
}

test("a copy that takes pages of changes at any moments ends with the table of its author", async () => {
  const batches = fc.array(fc.record({ size: fc.nat(400), first: fc.nat(500), pages: fc.nat(2) }), { maxLength: 6 });
  await fc.assert(
    fc.property(batches, (all) => {
      let own = noAgents;
      let copy = noAgents;
      const takePage = (): void => {
        const { entries } = entriesWithin(entriesAbove(own, copy.serial).entries, 4_000);
        copy = withEntries(
          copy,
          readOrThrow(decodeEntries(encodeEntries(entries))),
          entries.at(-1)?.serial ?? own.serial,
        );
      };
      for (const { size, first, pages } of all) {
        const { serial } = own;
        own = withEntries(
          own,
          Array.from({ length: size }, (_, at) => entry((first + 7 * at) % 300, serial + at + 1)),
          serial + size,
        );
        for (let page = 0; page < pages; page++) takePage();
      }
      while (copy.serial < own.serial) takePage();
      expect(copy.byKey).toEqual(own.byKey);
      expect(new Set(own.byKey.map(({ key }) => key)).size).toBe(own.byKey.length);
    }),
    { numRuns: 25 },
  );
});

test("any bytes give entries or a refusal", async () => {
  await fc.assert(
    fc.property(fc.uint8Array({ maxLength: 60 }), (bytes) => {
      expect(() => decodeEntries(bytes)).not.toThrow();
    }),
  );
});

test("of a large table the disk gets the agents that are offline, and a damaged line is left out", () => {
  const table = withEntries(
    noAgents,
    Array.from({ length: 5_000 }, (_, at) => entry(at, at + 1)),
    5_000,
  );
  const text = storedTablesText([{ author: "own", incarnation: 0, table }]);
  expect(text.length).toBeLessThan(50_000);
  const stored = storedTables(new Map([["agent-tables", `${text}\nother 1 ff`]]));
  expect(stored.map((one) => one.table.byKey.filter(({ withinMs }) => withinMs === 0).length)).toEqual([50]);
});

test("a table is searched once for all its pages, in whatever order peers ask for them", () => {
  const all = Array.from({ length: 2_000 }, (_, at) => entry((7 * at) % 2_000, at + 1));
  const whole = withEntries(noAgents, all, all.length);
  let reads = 0;
  const byKey = new Proxy(whole.byKey, { get: (list, name) => (reads++, Reflect.get(list, name) as unknown) });
  const expectAbove = (serial: number): void =>
    expect(entriesAbove({ ...whole, byKey }, serial).entries).toEqual(all.slice(serial));
  [900, 1_200, 0].forEach(expectAbove);
  reads = 0;
  [300, 1, 1_500, 0, 1_999].forEach(expectAbove);
  expect(reads).toBeLessThan(all.length);
});
