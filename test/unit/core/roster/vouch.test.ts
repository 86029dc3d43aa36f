/** Which rows a member vouches for, in a spanner of a, b and c. Bolt b holds all rows, and bolt a only those that count. */
import { expect, test } from "vitest";
import { exchange } from "../../../../sim/fuzz/convergence/exchange-runner.ts";
import type { RowId } from "../../../../src/core/kernel/id.ts";
import { closureOf } from "../../../../src/core/roster/ancestry.ts";
import { Roster } from "../../../../src/core/roster/roster.ts";
import type { RosterView } from "../../../../src/core/roster/view.ts";
import { draftVouch, mayHideRows } from "../../../../src/core/roster/vouch.ts";
import { makeRow, RosterScript } from "../../../support/roster-builder.ts";
import { keyOf } from "../../../support/toy-signatures.ts";

class Spanner extends RosterScript {
  /** The last row before the split. */
  readonly common: RowId;
  readonly #admissionOfC: RowId;

  constructor() {
    super();
    this.found("a");
    this.join("a", "b");
    this.#admissionOfC = this.join("a", "c").message.id;
    this.common = this.mint("a", "for d", { name: "d" }).message.id;
  }

  /** Bolt a removes c with all that c wrote, and has seen none of it. */
  removeUnseen(seen = this.common): void {
    this.remove("a", "c", [this.#admissionOfC], { seen });
  }

  rowsOf(rows = this.rows): Roster {
    return Roster.restore({ rows, waiting: [], profiles: [] });
  }

  /** The roster of b, and that of a bolt which has got what an exchange passes on. */
  meeting(): [holder: Roster, other: Roster] {
    const holder = this.rowsOf();
    const passedOn = closureOf(holder.index, [...holder.view().countingHeads.values()].flat());
    return [holder, this.rowsOf(this.rows.filter(({ message }) => passedOn.has(message.id)))];
  }
}

/** Lets b vouch for all that it has to, and exchange with the other. Returns the number of its VOUCH rows. */
function vouchAndExchange(holder: Roster, other: Roster): number {
  const before = holder.size();
  for (let draft; (draft = draftVouch(holder, keyOf("b"), 1, 0)) !== null;)
    expect(holder.merge([makeRow(draft.header, draft.body)]).merged).toHaveLength(1);
  exchange(other, holder);
  return holder.size() - before;
}

function expectToConverge(spanner: Spanner, read: (view: RosterView) => unknown): void {
  const [holder, other] = spanner.meeting();
  const held = read(holder.view());
  expect(read(other.view())).not.toEqual(held);
  expect(vouchAndExchange(holder, other)).toBe(1);
  expect([read(holder.view()), read(other.view())]).toEqual([held, held]);
  expect(other.digest()).toBe(holder.digest());
}

test("RO-15 an invite that was used beyond a cut becomes spent everywhere", () => {
  const spanner = new Spanner();
  spanner.admit("c", "for d", "d");
  spanner.removeUnseen();
  expectToConverge(spanner, (view) => view.consumedTokens);
});

test("RO-15 the leave that made a new recovery key valid is passed on after that key has cut it off", () => {
  const spanner = new Spanner();
  const { common, recoveryKey: former } = spanner;
  spanner.leave("a");
  const seen = spanner.claim("b", ["b-*"], { seen: common }).message.id;
  const body = { kind: "recovery", former, key: keyOf("second"), cut: [], consent: new Uint8Array(64) } as const;
  const { id } = spanner.write("b", body, { seen }).message;
  spanner.remove("second", "a", [common], { prev: id, seen: id });
  expectToConverge(spanner, ({ recoveryKey, members }) => [recoveryKey, members.map(({ name }) => name)]);
});

test("RO-15 a version beyond a cut is passed on if the order of the others depends on it", () => {
  const spanner = new Spanner();
  const publish = (by: string, version: number, seen: RowId): RowId =>
    spanner.write(by, { kind: "policy", version, tree: keyOf(by), comment: "" }, { seen }).message.id;
  const preface = { kind: "preface", fenced: [], known: [], shown: [] } as const;
  const takeover = spanner.write("a", { kind: "takeover", target: keyOf("b") }).message.id;
  spanner.write("a", { ...preface, tree: keyOf("a"), fenced: [{ bolt: keyOf("b"), takeover }] });
  const hidden = publish("c", 2, publish("a", 1, spanner.lastOf("a")));
  // The fenced bolt has published over the version of a, which it knew only through that of c.
  for (let rows = 0; rows < 5; rows++) spanner.claim("b", ["b-*"], { seen: spanner.common });
  spanner.write("b", { ...preface, tree: keyOf("b"), known: [hidden] }, { seen: spanner.common });
  spanner.removeUnseen(publish("b", 3, spanner.common));
  expectToConverge(spanner, ({ policies }) => policies.map(({ version }) => version));
});

test("RO-14 RO-15 one row vouches for a whole branch, and leaves behind the flood that follows it", () => {
  const spanner = new Spanner();
  for (const name of ["d", "e", "f"]) spanner.join("c", name);
  for (let rows = 0; rows < 50; rows++) spanner.claim("c", ["c-*"]);
  spanner.removeUnseen();
  const [holder, other] = spanner.meeting();
  expect(vouchAndExchange(holder, other)).toBe(1);
  expect(other.ofAuthor(keyOf("c")).map(({ message }) => message.body.kind)).toEqual(
    ["d", "e", "f"].flatMap(() => ["mint", "admit"]),
  );
});

test("RO-15 nothing is vouched for that decides nothing, or that travels anyway", () => {
  const idle = new Spanner();
  idle.claim("c", ["c-*"]);
  idle.write("c", { kind: "policy", version: 1, tree: keyOf("c"), comment: "" });
  idle.removeUnseen();
  const seen = new Spanner();
  seen.removeUnseen(seen.admit("c", "for d", "d").message.id);
  expect([idle, seen].map((spanner) => vouchAndExchange(...spanner.meeting()))).toEqual([0, 0]);
});

test("an ordinary publish, claim or invite starts no search for hidden rows", () => {
  const spanner = new Spanner();
  const rows = [
    spanner.write("b", { kind: "policy", version: 1, tree: keyOf("b"), comment: "" }),
    spanner.write("b", { kind: "claim", patterns: [] }),
    spanner.mint("b", "another"),
  ];
  expect(rows.filter((row) => mayHideRows(row, spanner.rowsOf()))).toEqual([]);
});
