/** Facts as data: their alphabet, conditions on them, their index, and their pages on disk. */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import {
  encodeHosts,
  withHosts,
  decodeEntries,
  encodeEntries,
  entriesWithin,
} from "../../../../src/core/fleet-model/agent-table-codec.ts";
import {
  begunAnew,
  completed,
  entryOf,
  keepingOnly,
  noAgents,
  withEntries,
  type AgentEntry,
} from "../../../../src/core/fleet-model/agent-table.ts";
import { addressCondition, factTestOf, parseFactFilter } from "../../../../src/core/fleet-model/fact-filter.ts";
import { factIndexOf } from "../../../../src/core/fleet-model/fact-index.ts";
import { withHost, packFacts, parseFacts, untold } from "../../../../src/core/fleet-model/packed-facts.ts";
import { changedPages } from "../../../../src/core/fleet-model/stored-facts.ts";
import { savedOwnTable } from "../../../../src/core/fleet-model/stored-tables.ts";
import { sha256Hex } from "../../../../src/core/kernel/digest.ts";
import type { BoltId, EnvoyId } from "../../../../src/core/kernel/id.ts";
import { asFactWord, isFactText, sampleFacts, type Facts } from "../../../../src/core/policy/facts.ts";
import { rowOf } from "../../../../sim/bench/answers.ts";
import { fleetRow } from "../../../../src/core/fleet-model/fleet-row.ts";
import { FleetTree } from "../../../../src/core/fleet-model/fleet-tree.ts";
import { allEnvoys } from "../../../../src/core/protocol/envoys.ts";
import { rowMatcher } from "../../../../src/core/rooms/fleet/query/envoy-scan.ts";
import { matchingFacts, RowFacts } from "../../../../src/core/rooms/fleet/query/facts.ts";
import { Roster } from "../../../../src/core/roster/roster.ts";
import { readOrThrow } from "../../../../src/core/kernel/bytes.ts";
import { anyCharacter } from "../../../support/any-character.ts";

const usual = packFacts({ ...sampleFacts, addresses: "10.1.2.3 2001:db8::1" });

test("FA-101 any text becomes a word that means nothing to a shell, to JSON or in a path", async () => {
  await fc.assert(
    fc.property(
      fc.string({ unit: anyCharacter, maxLength: 100 }),
      fc.constantFrom("", "-rf ", "../", "=", "$("),
      (text, start) => {
        const word = asFactWord(start + text);
        expect(/^[a-z\d][\w.+-]{0,63}$/iu.test(word)).toBe(true);
        expect(isFactText("system", word)).toBe(true);
      },
    ),
  );
});

test.each<Partial<Facts>>([
  { system: "<b>x</b>" },
  { system: "=1+1" },
  { kernel: "6\u001b[2J" },
  { codename: "x".repeat(65) },
  { release: "" },
  { processors: "-1" },
  { reboot_due: "yes" },
  { addresses: "10.0.0.1;reboot" },
  { addresses: Array.from({ length: 17 }, (_, at) => `10.0.0.${at}`).join(" ") },
])("FA-101 a bolt drops facts with %j", (wrong) => {
  const { common, addresses } = packFacts({ ...sampleFacts, ...wrong });
  expect(parseFacts(common, addresses)).toBeUndefined();
});

test("the facts that a later version adds are passed over", () => {
  const parsed = parseFacts(`${usual.common} later`, usual.addresses) ?? expect.fail();
  expect(withHost(parsed, `${usual.host} later`)).toEqual(usual);
});

test.each(["", "10.0.0.1", "-oProxyCommand=x web", "10.0.0.1 {{6*7}}"])(
  "FA-101 the host facts %j are dropped, and the others stay",
  (text) => {
    expect(withHost(usual, text)).toStrictEqual({ common: usual.common, addresses: usual.addresses });
  },
);

test.each([
  ["10.0.3.7", "addresses=10.0.3.7"],
  [" 10.0.", "addresses=10.0.*"],
  ["10.0.3.*", "addresses=10.0.3.*"],
  ["2001:DB8::7", "addresses=2001:db8::7"],
  ["2001:db8:", "addresses=2001:db8:*"],
  ["40817265", null],
  ["10.web", null],
])("the search text %j stands for the condition %j", (text, condition) => {
  expect(addressCondition(text)).toBe(condition);
});

test.each([
  ["release=12", true],
  ["envoy.release == 12", true],
  ["release=1", false],
  ["address=192.0.2.10 nodename=ip-*", true],
  ["address=192.0.2.1", false],
  ["release=11,12", true],
  ["release=11 release=12", true],
  ["release=12 system=ubuntu", false],
  ["release!=11,13", true],
  ["release>9", true],
  ["system=Debian", true],
  ["family=debian major>=9", true],
  ["family=redhat", false],
  ["codename=book*", true],
  ["kernel<6.1.0-30", false],
  ["kernel<=6.1.0-30", true],
  ["kernel<6.1.0-100", true],
  ["kernel>6.1.0-9", true],
  ["kernel=6.1", true],
  ["kernel>6.1", false],
  ["kernel=6.10", false],
  ["memory_mb>=512 processors<16", true],
  ["reboot_due=true", false],
  ["addresses=10.1.2.3", true],
  ["addresses=0.1.2.3", false],
  ["addresses=10.1.*", true],
  ["addresses=10.1.* addresses=2001:DB8:*", true],
  ["addresses!=10.*", false],
  ["release=unknown", false],
])("%s is %s, and never holds for a machine without facts", (filter, holds) => {
  expect(parseFactFilter(filter).ok).toBe(true);
  expect(factTestOf(filter).fits(usual)).toEqual(holds);
  expect(factTestOf(filter).fits(untold)).toEqual(filter.includes("unknown"));
});

test.each([
  ["kernel", "A condition is a fact"],
  ["release=", "A condition is a fact"],
  ["memory=4", "write memory_mb"],
  ["kernl=6", "write kernel"],
  ["system<debian", "has no order"],
  ["memory_mb>4G", "without a unit"],
  ["kernel<6,7", "one version"],
  ["reboot_due=yes", "true or false"],
  ["addresses=10.0.0.0/8", "10.1.*"],
  [" ", "1 to 16"],
  ["release=12 ".repeat(17), "1 to 16"],
])("the filter %j is refused with advice", (filter, advice) => {
  const parsed = parseFactFilter(filter);
  expect(parsed.ok ? "" : `${parsed.refusal.message} ${parsed.refusal.next}`).toContain(advice);
});

const envoyOf = (number: number): EnvoyId => sha256Hex(Uint8Array.of(number, number >> 8)) as EnvoyId;

/** An entry without facts for the release 0. */
function entry(number: number, serial: number, release: number): AgentEntry {
  const facts =
    release === 0
      ? undefined
      : packFacts({ ...sampleFacts, release: `${release}`, addresses: `10.0.0.${number}`, nodename: `n${number}` });
  return { key: envoyOf(number).slice(0, 16), serial, agent: undefined, seenMs: serial, withinMs: 0, facts };
}

test("after any changes of a table, its index, its bytes and its pages on disk have the same facts as it", async () => {
  const fleet = FleetTree.of(Array.from({ length: 300 }, (_, at) => fleetRow({ ...rowOf(at, 1), envoy: envoyOf(at) })));
  const anyRow = rowMatcher(allEnvoys, "" as BoltId, Roster.create().routing());
  const ofAddresses = ["=10.0.0.7,10.0.0.29*", "=unknown", "!=10.9.9.9", "=10.0.0.1* release=2"];
  const filters = ["release=1", "release=unknown", "nodename=N1*", ...ofAddresses.map((rest) => `addresses${rest}`)];
  const change = fc.record({
    told: fc.array(fc.tuple(fc.nat(299), fc.nat(2)), { maxLength: 80, size: "max" }),
    gone: fc.option(fc.nat(15)),
  });
  await fc.assert(
    fc.property(fc.array(change, { maxLength: 6 }), (changes) => {
      const disk = new Map<string, string>();
      let table = noAgents;
      for (const { told, gone } of changes) {
        const before = table;
        const entries = told.map(([number, release], at) => entry(number, before.serial + at + 1, release));
        if (gone !== null) table = keepingOnly(table, (key) => !key.startsWith(gone.toString(16)));
        table = withEntries(table, entries, before.serial + entries.length);
        expect(withHosts(readOrThrow(decodeEntries(encodeEntries(entries))), encodeHosts(entries))).toEqual(entries);
        expect(encodeEntries(entries).length + encodeHosts(entries).length).toBeLessThanOrEqual(
          entriesWithin(entries, Infinity).bytes,
        );
        for (const { name, value } of changedPages("own", before, table)) disk.set(name, value);
        const envoys = Array.from({ length: 300 }, (_, number) => envoyOf(number));
        const saved = savedOwnTable(disk);
        const wanted = envoys.map((envoy) => entryOf(table, envoy)?.facts ?? untold);
        expect(envoys.map((envoy) => factIndexOf(table).of(envoy))).toEqual(wanted);
        for (const filter of filters) {
          const facts = new RowFacts(factIndexOf(table));
          const { excludes, matches } = matchingFacts(anyRow, filter, facts);
          expect(fleet.chunks.flatMap((chunk) => (excludes(chunk) ? [] : chunk.rows.filter(matches)))).toEqual(
            [...fleet.rows()].filter(({ envoy }) => factTestOf(filter).fits(entryOf(table, envoy)?.facts ?? untold)),
          );
        }
        expect(envoys.map((envoy) => entryOf(saved, envoy)?.facts ?? untold)).toEqual(wanted);
      }
    }),
    { numRuns: 20 },
  );
});

test("a change that leaves the facts as they are writes no page, and keeps the index", () => {
  const table = withEntries(noAgents, [entry(1, 1, 12), entry(2, 2, 12)], 2);
  const seenAgain = withEntries(table, [entry(1, 3, 12)], 3);
  expect(changedPages("own", table, seenAgain)).toEqual([]);
  expect(factIndexOf(seenAgain) === factIndexOf(table)).toBe(true);
  expect(changedPages("own", table, withEntries(table, [entry(1, 3, 13)], 3))).toHaveLength(2);
});

test("a table that is fetched anew keeps its facts until the last page has come", () => {
  const held = withEntries(noAgents, [entry(1, 1, 12), entry(2, 2, 12)], 2);
  const partial = withEntries(begunAnew(held), [entry(1, 1, 13)], 1);
  expect(entryOf(partial, envoyOf(2))?.facts).toEqual(entry(2, 2, 12).facts);
  expect(completed(partial).byKey).toEqual([entry(1, 1, 13)]);
});

test("the host facts beside a page that 0.2.0 has rewritten are not believed", () => {
  const pagesOf = (release: number): [string, string][] =>
    changedPages("own", noAgents, withEntries(noAgents, [entry(1, 1, release)], 1)).map(({ name, value }) => [
      name,
      value,
    ]);
  const { facts } = savedOwnTable(new Map([...pagesOf(12), ...pagesOf(13).slice(0, 1)])).byKey[0] ?? expect.fail();
  expect(facts).toStrictEqual({ common: entry(1, 1, 13).facts?.common, addresses: "10.0.0.1" });
});
