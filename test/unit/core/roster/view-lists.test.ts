/** The lists of a view: counting heads, tokens, orphans, alarms, what was undone. */
import { expect, test } from "vitest";
import { compareText, sorted } from "../../../../src/core/kernel/collections.ts";
import { rowCountWarning, viewOf } from "../../../../src/core/roster/computed-view.ts";
import type { RowId } from "../../../../src/core/kernel/id.ts";
import { RowIndex } from "../../../../src/core/roster/row-index.ts";
import { RosterScript } from "../../../support/roster-builder.ts";
import { keyOf } from "../../../support/toy-signatures.ts";
import { unsigned } from "../../../support/verified.ts";
import { members, read, spanner } from "../../../support/view-reading.ts";

test("the head of a log is its last row; authors stand in id order, without those who wrote nothing", () => {
  const script = spanner("b", "c");
  const b = script.claim("b", ["x"]).message.id;
  const recover = script.recover("c").message.id;
  const heads = new Map([
    [keyOf("a"), [script.lastOf("a")]],
    [keyOf("b"), [b]],
    [keyOf("recovery"), [recover]],
  ]);
  const view = read(script);
  expect(view.counts(recover)).toBe(true);
  expect([...view.countingHeads]).toEqual(sorted(heads, ([one], [other]) => compareText(one, other)));
});

test("a forked log has several heads, in order, and a row that follows another's head begins one", () => {
  const script = spanner("b");
  script.mint("a", "again");
  const again = script.admit("a", "again", "b").message.id;
  const one = script.claim("b", ["one"]).message.id;
  const two = script.claim("b", ["two"], { prev: one }).message.id;
  const fork = script.claim("b", ["three"], { prev: one }).message.id;
  const second = script.claim("b", ["four"], { prev: again }).message.id;
  expect(read(script).countingHeads.get(keyOf("b"))).toEqual([two, fork, second]);
});

test("behind a cut or a LEAVE the head is the last row that counts, and of an empty cut there is none", () => {
  const script = spanner("b", "c", "d");
  const admit = script.lastOf("d");
  const kept = script.claim("b", ["x"]).message.id;
  const left = script.leave("c").message.id;
  const beyond = ["b", "c", "d"].map((name) => script.claim(name, ["beyond"]).message.id);
  script.remove("a", "b", [kept]);
  script.remove("a", "d", [admit]);
  const view = read(script);
  expect(view.countingHeads.get(keyOf("b"))).toEqual([kept]);
  expect(view.countingHeads.get(keyOf("c"))).toEqual([left]);
  expect(view.countingHeads.has(keyOf("d"))).toBe(false);
  expect(beyond.map((id) => view.counts(id))).toEqual([false, false, false]);
});

test("rows of unknown kind count and are heads; rows of who is not taken do not, nor do rows not held", () => {
  const script = spanner("b");
  const inert = script.unknown("b", 91).message.id;
  const stray = script.admit("b", "token of b", "x").message.id;
  const alien = script.claim("x", ["x"], { prev: stray }).message.id;
  const view = read(script);
  expect(view.counts(inert)).toBe(true);
  expect([alien, keyOf("nothing") as string as RowId].map((id) => view.counts(id))).toEqual([false, false]);
  expect(view.countingHeads.get(keyOf("b"))).toEqual([stray]);
  expect(view.countingHeads.has(keyOf("x"))).toBe(false);
});

test("a token says what its MINT says, and which ADMITs name it", () => {
  const script = spanner();
  const mint = script.mint("a", "token", { name: "b" }, { incarnation: 7, wallMs: 12 });
  const other = script.mint("a", "unused");
  const admit = script.admit("a", "token", "b");
  const view = read(script);
  expect([...view.invites.keys()]).toEqual([mint.message.id, other.message.id]);
  expect(view.invites.get(mint.message.id)).toEqual({
    mint: mint.message.id,
    minter: keyOf("a"),
    tokenKey: keyOf("token"),
    incarnation: 7,
    expiresMs: 1_000_000,
    mintedMs: 12,
    bound: { key: keyOf("b"), name: "b", patterns: ["b-*"] },
    revoked: null,
    admits: [{ key: keyOf("b"), row: admit.message.id, counts: true }],
  });
  expect(view.invites.get(other.message.id)).toMatchObject({ bound: null, admits: [] });
});

test("a token is revoked by the first counting REVOKE of its minter, and by nobody else", () => {
  const script = spanner("b");
  script.mint("a", "token");
  script.revoke("b", "token");
  expect(read(script).invites.get(script.mintOf("token"))?.revoked).toBeNull();
  const first = script.revoke("a", "token");
  script.revoke("a", "token");
  expect(read(script).invites.get(script.mintOf("token"))?.revoked).toBe(first.message.id);
  const kept = script.mint("b", "another").message.id;
  script.revoke("b", "another");
  script.remove("a", "b", [kept]);
  expect(read(script).invites.get(kept)?.revoked).toBeNull();
});

test("T1 consumed is every token that an ADMIT names, also one that does not count", () => {
  const script = spanner("b");
  script.mint("a", "open");
  script.mint("a", "stolen");
  script.admit("b", "stolen", "x");
  const kept = script.mint("b", "cut off").message.id;
  script.admit("b", "cut off", "y");
  script.remove("a", "b", [kept]);
  const { consumedTokens, invites: tokens } = read(script);
  expect([...consumedTokens]).toEqual(["token of b", "stolen", "cut off"].map((token) => script.mintOf(token)));
  expect(tokens.get(kept)?.admits.map(({ counts }) => counts)).toEqual([false]);
  expect(tokens.get(script.mintOf("stolen"))?.admits.map(({ counts }) => counts)).toEqual([false]);
});

test("T11 a key whose admission falls beyond a cut is an orphan, told the REMOVE; so is a successor", () => {
  const script = spanner("b", "c");
  const headOfB = script.lastOf("b");
  const headOfC = script.lastOf("c");
  const admit = script.join("b", "d");
  const leave = script.leave("c", "e");
  const before = read(script);
  expect(members(before)).toBe("abed");
  expect(before.orphans.size).toBe(0);
  const removes = [script.remove("a", "b", [headOfB]), script.remove("a", "c", [headOfC])].map((row) => row.message.id);
  script.remove("a", "b", [headOfB]);
  const { orphans, byId } = read(script);
  expect(byId.has(keyOf("d"))).toBe(false);
  expect(byId.has(keyOf("e"))).toBe(false);
  expect(orphans.size).toBe(2);
  expect(orphans.get(keyOf("d"))).toEqual({
    id: keyOf("d"),
    admit: admit.message.id,
    why: { because: "beyond-cut", row: removes[0] },
  });
  expect(orphans.get(keyOf("e"))).toEqual({
    id: keyOf("e"),
    admit: leave.message.id,
    why: { because: "beyond-cut", row: removes[1] },
  });
});

test("an orphan comes back with a new invite", () => {
  const script = spanner("b");
  const head = script.lastOf("b");
  script.join("b", "d");
  script.claim("d", ["kept-*"]);
  script.remove("a", "b", [head]);
  expect(read(script).orphans.has(keyOf("d"))).toBe(true);
  script.mint("a", "again", { name: "d" });
  script.admit("a", "again", "d");
  const view = read(script);
  expect(members(view)).toBe("ad");
  expect(view.orphans.size).toBe(0);
});

test("T3 who lost a token is told the ADMIT that stands, also after an ADMIT without any right", () => {
  const script = spanner("b");
  script.admit("b", "token of b", "d");
  script.mint("a", "token");
  const winner = script.admit("a", "token", "c");
  const loser = script.admit("a", "token", "d");
  expect(read(script).orphans.get(keyOf("d"))).toEqual({
    id: keyOf("d"),
    admit: loser.message.id,
    why: { because: "not-authorized", row: winner.message.id },
  });
});

test("an ADMIT without any right orphans its key without a row to blame; the recovery key is no orphan", () => {
  const script = spanner("b");
  const stray = script.admit("b", "token of b", "x");
  script.admit("b", "token of b", "recovery");
  script.leave("b", "recovery");
  expect([...read(script).orphans.values()]).toEqual([
    { id: keyOf("x"), admit: stray.message.id, why: { because: "not-authorized", row: null } },
  ]);
});

test("VI-13 T12 two rows with one (incarnation, seq) raise an alarm, both count, and nothing is cut", () => {
  const script = spanner("b");
  const admit = script.lastOf("b");
  expect(read(script).alarms).toEqual([]);
  const one = script.claim("b", ["one"], { incarnation: 5 }).message.id;
  const two = script.claim("b", ["two"], { prev: admit, incarnation: 5 }).message.id;
  const view = read(script);
  expect(view.alarms).toEqual([
    { kind: "twin-rows", origin: keyOf("b"), rows: [one, two] },
    { kind: "fork", origin: keyOf("b"), heads: [one, two] },
  ]);
  expect(members(view)).toBe("ab");
  expect(view.counts(one)).toBe(true);
  expect(view.counts(two)).toBe(true);
});

test("VI-13 T14 a log forked by another incarnation is a fork and no twin, also behind a cut", () => {
  const script = spanner("b");
  const admit = script.lastOf("b");
  const one = script.claim("b", ["one"], { incarnation: 5 }).message.id;
  const two = script.claim("b", ["two"], { prev: admit, incarnation: 6 }).message.id;
  const alarm = { kind: "fork", origin: keyOf("b"), heads: [one, two] };
  expect(read(script).alarms).toEqual([alarm]);
  script.remove("a", "b", [one]);
  expect(read(script).alarms).toEqual([alarm]);
});

test("VI-13 T25 a set of more than 100,000 rows raises an alarm", () => {
  const script = new RosterScript();
  script.found("a");
  const { message } = script.claim("a", []);
  const index = new RowIndex();
  for (const row of script.rows) index.add(row);
  for (let at = index.size(); at < rowCountWarning; at++) {
    const row = { ...message, id: at.toString(16).padStart(64, "0") as RowId, seq: at, rank: at };
    index.add(unsigned({ ...row, prev: index.last()?.message.id ?? message.id }, row.origin, new Uint8Array(0)));
  }
  expect(rowCountWarning).toBe(100_000);
  expect(viewOf(index).alarms).toEqual([]);
  const last = { ...message, id: "f".repeat(64) as RowId, seq: rowCountWarning, rank: rowCountWarning };
  index.add(unsigned({ ...last, prev: index.last()?.message.id ?? message.id }, last.origin, new Uint8Array(0)));
  expect(viewOf(index).alarms).toEqual([{ kind: "many-rows", rows: 100_001 }]);
});

test("what a cut leaves out is undone by the first REMOVE that does, if its loss is worth telling", () => {
  const script = spanner("b", "c");
  const head = script.lastOf("b");
  const told = [script.mint("b", "token"), script.admit("b", "token", "d"), script.claim("b", ["x"])];
  script.revoke("b", "token");
  script.unknown("b", 91);
  told.push(script.remove("b", "c"), script.leave("b"));
  expect(read(script).undone).toEqual([]);
  const by = script.remove("a", "b", [head]).message.id;
  script.recover("b", [head]);
  const view = read(script);
  expect(view.undone).toEqual(told.map(({ message }) => ({ row: message.id, by })));
  expect(members(view)).toBe("ac");
});

test("an ADMIT that lost its token is undone by the one that stands; what follows a LEAVE is not", () => {
  const script = spanner();
  script.mint("a", "token");
  const winner = script.admit("a", "token", "b");
  const loser = script.admit("a", "token", "c");
  script.leave("b");
  script.claim("b", ["after"]);
  expect(read(script).undone).toEqual([{ row: loser.message.id, by: winner.message.id }]);
});

test("what an orphan wrote is undone with its admission, and so is what the bolts it admitted wrote", () => {
  const script = spanner("b");
  const head = script.lastOf("b");
  script.join("b", "c");
  const told = [script.claim("c", ["x"]), script.join("c", "d"), script.remove("d", "b"), script.leave("d", "e")];
  told.push(script.claim("e", ["y"]));
  const untold = script.unknown("c", 91);
  const by = script.remove("a", "b", [head]).message.id;
  const { undone } = read(script);
  expect(undone).toEqual(expect.arrayContaining(told.map(({ message }) => ({ row: message.id, by }))));
  expect(undone.map(({ row }) => row)).not.toContain(untold.message.id);
});

test("what a key wrote that lost its token is undone by the ADMIT that stands", () => {
  const script = spanner();
  script.mint("a", "token");
  const by = script.admit("a", "token", "b").message.id;
  const lost = [script.admit("a", "token", "c"), script.claim("c", ["x"])];
  expect(read(script).undone).toEqual(lost.map(({ message }) => ({ row: message.id, by })));
});

test("the founder's GENESIS is never undone", () => {
  const script = spanner("b");
  const mint = script.mint("a", "token").message.id;
  const by = script.recover("a", [script.mintOf("token of b")]).message.id;
  const view = read(script);
  expect(view.undone.map(({ row }) => row)).toContain(mint);
  expect(view.undone.map(({ row }) => row)).not.toContain(script.genesis);
  expect(view.undone.every((undone) => undone.by === by)).toBe(true);
});
