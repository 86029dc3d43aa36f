/** What a removed bolt is shown, and which of it it believes. Bolt c is off while the others write. */
import { expect, test } from "vitest";
import type { RowId } from "../../../../src/core/kernel/id.ts";
import { effectOf } from "../../../../src/core/roster/shown-removal.ts";
import { rowBytes } from "../../../../src/core/roster/exchange.ts";
import { groundsOf, groundsWithCut } from "../../../../src/core/roster/removal-grounds.ts";
import { Roster } from "../../../../src/core/roster/roster.ts";
import { groundsLimits, type SignedRow } from "../../../../src/core/roster/row.ts";
import { RosterScript } from "../../../support/roster-builder.ts";
import { keyOf } from "../../../support/toy-signatures.ts";

class Spanner extends RosterScript {
  /** The roster of c, which holds the rows that were written before it went off. */
  own: Roster;

  constructor(recovery?: string) {
    super(recovery);
    this.found("a");
    for (const name of ["b", "c", "d"]) this.join("a", name);
    this.own = this.roster();
  }

  roster(): Roster {
    return Roster.restore({ rows: this.rows, waiting: [], profiles: [] });
  }

  replaceKey(by: string, key: string): SignedRow {
    return this.write(by, { kind: "recovery", former: this.recoveryKey, key: keyOf(key), cut: [], consent: null });
  }

  /** A removal of c by a key that no row needs to have admitted. */
  removalBy(signer: string): SignedRow {
    return this.remove(signer, "c", undefined, { prev: this.genesis });
  }

  /** What c makes of a removal that b shows to it, while it has streams to these bolts. */
  effect(row: SignedRow, grounds: readonly SignedRow[], ...linked: string[]): ReturnType<typeof effectOf> {
    const shown = { by: keyOf("b"), row: row.message, grounds: grounds.map(({ message }) => message) };
    return effectOf(shown, { self: keyOf("c"), roster: this.own, links: new Set(linked.map(keyOf)) });
  }
}

function kindsOf(rows: readonly SignedRow[]): string[] {
  return rows.map(({ message }) => message.body.kind);
}

test("GS-102 T63 the grounds are membership rows alone, and are believed without being merged", () => {
  const spanner = new Spanner();
  spanner.write("a", { kind: "policy", version: 1, tree: keyOf("tree"), comment: "secret" });
  spanner.claim("a", ["secret-*"]);
  spanner.leave("a", "e");
  spanner.join("e", "f");
  spanner.leave("e", "g");
  const row = spanner.remove("g", "c");
  const grounds = groundsOf(keyOf("g"), spanner.roster());
  const before = spanner.own.image();
  expect(kindsOf(grounds)).toEqual(["genesis", "leave", "leave"]);
  expect([spanner.effect(row, grounds), spanner.effect(row, grounds.slice(0, -1))]).toEqual(["removed", null]);
  expect(spanner.own.image()).toEqual(before);
});

test("GS-102 the grounds of a new recovery key show that its author had become the oldest", () => {
  const spanner = new Spanner();
  const leave = spanner.leave("a");
  const { id } = spanner.replaceKey("b", "second").message;
  const row = spanner.remove("second", "c", undefined, { prev: id });
  const grounds = groundsOf(keyOf("second"), spanner.roster());
  const withoutLeave = grounds.filter((one) => one !== leave);
  expect([spanner.effect(row, grounds), spanner.effect(row, withoutLeave)]).toEqual(["removed", null]);
});

test("GS-102 a long line of successors is cut to the limits, and its newest rows are kept", () => {
  const spanner = new Spanner();
  let last = spanner.leave("a", "heir-0");
  for (let at = 0; at < 100; at++) last = spanner.leave(`heir-${at}`, `heir-${at + 1}`);
  const grounds = groundsOf(keyOf("heir-100"), spanner.roster());
  expect([grounds.length, grounds.at(-1)]).toEqual([groundsLimits.rows, last]);
});

test("GS-102 large admissions are cut to the limit in bytes", () => {
  const spanner = new Spanner();
  const patterns = (at: number): string[] =>
    Array.from({ length: 16 }, (_, one) => `${"x".repeat(60)}.h${at}-${one}-*`);
  for (let at = 0; at < 40; at++) spanner.join(at === 0 ? "a" : `m${at - 1}`, `m${at}`, patterns(at));
  const grounds = groundsOf(keyOf("m39"), spanner.roster());
  const bytes = grounds.reduce((sum, row) => sum + rowBytes(row), 0);
  expect(bytes).toBeLessThanOrEqual(groundsLimits.bytes);
  expect(bytes).toBeGreaterThan(groundsLimits.bytes / 2);
});

test("GS-102 the head of a cut is shown only if it is a membership row", () => {
  const spanner = new Spanner();
  const heads = [spanner.join("d", "e"), spanner.claim("d", ["secret-*"])];
  const removals = heads.map(({ message }) => spanner.remove("a", "d", [message.id]));
  expect(removals.map(({ message }) => kindsOf(groundsWithCut(message, spanner.roster())))).toEqual([
    ["genesis", "admit"],
    ["genesis"],
  ]);
});

test.each<[string, (spanner: Spanner) => SignedRow[]]>([
  ["the successor of a younger bolt", (spanner) => [spanner.leave("d", "x")]],
  ["a bolt that the founder has admitted since", (spanner) => [spanner.join("a", "x")]],
  [
    "a bolt that a younger one has admitted with a backdated row",
    (spanner) => [spanner.admit("d", "token of d", "x", [], { rank: 1 })],
  ],
  ["the successor of a stranger", (spanner) => [spanner.leave("stranger", "x", { prev: spanner.genesis })]],
  ["the successor of the recovery key", (spanner) => [spanner.leave("recovery", "x")]],
  ["a recovery key that a bolt has named which is not the oldest", (spanner) => [spanner.replaceKey("d", "x")]],
  [
    "a recovery key of a bolt that has removed its elders",
    (spanner) => [...["a", "b", "c"].map((elder) => spanner.remove("d", elder)), spanner.replaceKey("d", "x")],
  ],
  ["the second successor of one bolt", (spanner) => [spanner.leave("a", "e"), spanner.leave("a", "x")]],
  ["the founder's successor in another spanner", () => [new Spanner("another").leave("a", "x")]],
])("GS-103 T63 a removal by %s is not believed", (_, forge) => {
  const spanner = new Spanner();
  const grounds = forge(spanner);
  expect(spanner.effect(spanner.removalBy("x"), grounds)).toBeNull();
});

test.each<[string, (spanner: Spanner, before: RowId) => unknown]>([
  ["the leave was cut off", (spanner, before) => spanner.recover("a", [before])],
  ["the successor was removed", (spanner) => spanner.recover("x", [])],
])("GS-103 grounds are outdated once the bolt knows that %s", (_, undo) => {
  const spanner = new Spanner();
  const before = spanner.lastOf("a");
  const grounds = [spanner.leave("a", "x")];
  const row = spanner.remove("x", "c");
  expect(spanner.effect(row, grounds)).toBe("removed");
  spanner.rows.pop();
  undo(spanner, before);
  spanner.own = spanner.roster();
  expect(spanner.effect(row, grounds)).toBeNull();
});

test("GS-103 a stream to the bolt that has shown the removal, or to a signer, outweighs it; others do not", () => {
  const spanner = new Spanner();
  const grounds = [spanner.leave("a", "x")];
  const row = spanner.remove("x", "c");
  expect(["a", "b", "x", "d"].map((bolt) => spanner.effect(row, grounds, bolt))).toEqual([null, null, null, "removed"]);
});
