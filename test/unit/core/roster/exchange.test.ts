/** The exchange: who says what, pages, spans, forks, and what removed bolts cannot do. */
import { expect, test } from "vitest";
import { required } from "../../../../src/core/kernel/assert.ts";
import {
  ancestryOf,
  answerFetch,
  answerReconcile,
  exchangeLimits,
  fetchMissing,
  planAfterReconcile,
  rowBytes,
} from "../../../../src/core/roster/exchange.ts";
import { Roster } from "../../../../src/core/roster/roster.ts";
import type { SignedRow } from "../../../../src/core/roster/row.ts";
import { headsBytes, vectorLimits, vectorOf } from "../../../../src/core/roster/vector.ts";
import { exchange } from "../../../../sim/fuzz/convergence/exchange-runner.ts";
import { makeProfile, RosterScript } from "../../../support/roster-builder.ts";
import { keyOf } from "../../../support/toy-signatures.ts";
import { rowIds } from "../../../support/roster-text.ts";

const { pageBytes } = exchangeLimits;

function rosterOf(rows: Iterable<SignedRow>): Roster {
  const roster = Roster.create();
  roster.merge(rows);
  return roster;
}

function spanner(...names: readonly string[]): RosterScript {
  const script = new RosterScript();
  script.found("a");
  for (const name of names) script.join("a", name);
  return script;
}

function ask(asker: Roster, responder: Roster): ReturnType<typeof answerReconcile> {
  return answerReconcile(responder, { vector: vectorOf(asker), digest: asker.digest() }, pageBytes);
}

test("equal digests move nothing, and there is nothing to do after", () => {
  const script = spanner("b", "c");
  const one = rosterOf(script.rows);
  const two = rosterOf([...script.rows].reverse());
  const reply = ask(one, two);
  expect(reply).toEqual({
    rows: [],
    profiles: [],
    behind: [],
    ahead: [],
    missingProfiles: [],
    more: false,
    after: null,
    upTo: null,
  });
  expect(planAfterReconcile(one, reply, one.digest())).toEqual({ offer: [] });
});

test("RO-11 a bolt that is behind gets exactly the rows it lacks, oldest first", () => {
  const script = spanner("b");
  const before = rosterOf(script.rows);
  const news = [script.claim("a", ["x"]), script.claim("b", ["y"]), script.join("a", "d")];
  const all = rosterOf(script.rows);
  const reply = ask(before, all);
  expect(reply.rows).toEqual(script.rows.slice(-4));
  expect(reply.rows).toEqual(expect.arrayContaining(news));
  expect(reply).toMatchObject({ behind: [], ahead: [], more: false });
  before.merge(reply.rows);
  expect(planAfterReconcile(before, reply, before.digest())).toEqual({ offer: [] });
  expect(before.digest()).toBe(all.digest());
});

test("RO-11 who knows of a removal tells it before it has the logs that the removal undoes", () => {
  const script = new RosterScript();
  const founding = script.found("a");
  const removal = script.recover("a", []);
  const removed = rosterOf([founding, removal]);
  const ignorant = spanner("b");
  ignorant.claim("b", ["x"]);
  const other = rosterOf(ignorant.rows);
  exchange(removed, other);
  expect(other.digest()).toBe(removed.digest());
});

test("RO-11 a bolt that is ahead offers exactly the rows the other lacks", () => {
  const script = spanner("b");
  const behind = rosterOf(script.rows);
  const news = [script.claim("a", ["x"]), script.claim("b", ["y"])];
  const ahead = rosterOf(script.rows);
  const reply = ask(ahead, behind);
  expect(reply.rows).toEqual([]);
  const plan = planAfterReconcile(ahead, reply, ahead.digest());
  expect(plan).toEqual({ offer: [{ rows: news, profiles: [] }] });
  behind.merge(news);
  expect(behind.digest()).toBe(ahead.digest());
});

test("RO-11 an empty roster gets everything, and gives everything to one", () => {
  const script = spanner("b", "c", "d");
  const full = rosterOf(script.rows);
  for (const [asker, responder] of [
    [Roster.create(), full],
    [full, Roster.create()],
  ] as const) {
    exchange(asker, responder);
    expect(rowIds(asker)).toEqual(rowIds(responder));
  }
});

/** Two rosters whose logs of one bolt part after `shared` rows, and then have `apart` rows each. */
function forked(shared: number, apart: number): { one: Roster; two: Roster; branches: readonly SignedRow[] } {
  const script = spanner("b");
  for (let at = 0; at < shared; at++) script.claim("b", [`shared-${at}`]);
  const before = [...script.rows];
  const fork = script.lastOf("b");
  const branch = (text: string): SignedRow[] => {
    let prev = fork;
    return Array.from({ length: apart }, (_, at) => {
      const row = script.claim("b", [`${text}-${at}`], { prev, seen: prev });
      prev = row.message.id;
      return row;
    });
  };
  const left = branch("left");
  const right = branch("right");
  return { one: rosterOf([...before, ...left]), two: rosterOf([...before, ...right]), branches: [...left, ...right] };
}

test("RO-11 both branches of a log forked far back cross, without the log before the fork", () => {
  const { one, two, branches } = forked(60, 40);
  const moved = exchange(one, two);
  expect(rowIds(one)).toEqual(rowIds(two));
  expect(one.view().alarms.map(({ kind }) => kind)).toContain("fork");
  const missing = branches.reduce((sum, row) => sum + rowBytes(row), 0);
  expect(moved.naming + moved.content).toBeLessThan(2 * missing);
});

test("RO-11 they also cross if the locator leads more than a page back from the fork", () => {
  const { one, two } = forked(600, 513);
  exchange(one, two);
  expect(rowIds(one)).toEqual(rowIds(two));
});

test("RO-12 thousands of rows come in pages within the limit, each message too", () => {
  const script = spanner("b");
  const before = rosterOf(script.rows);
  for (let at = 0; at < 700; at++) {
    const prev = script.lastOf("b");
    script.claim(
      "b",
      Array.from({ length: 20 }, (_, of) => `host-${at}-${of}`),
      { seen: prev },
    );
  }
  const all = rosterOf(script.rows);
  for (const [asker, responder] of [
    [before, all],
    [all, rosterOf(script.rows.slice(0, 3))],
  ] as const) {
    const moved = exchange(asker, responder);
    expect(moved.largest).toBeLessThanOrEqual(65_536);
    expect(moved.rows).toBe(700);
    expect(rowIds(asker)).toEqual(rowIds(responder));
  }
});

test("RO-12 a vector of more authors than fit is compared in spans, both ways", () => {
  const names = Array.from({ length: 700 }, (_, at) => `bolt-${at}`);
  const script = new RosterScript();
  const genesis = script.found("a");
  for (const name of names) {
    const seen = script.lastOf("a");
    script.mint("a", name, null, { seen });
    script.admit("a", name, name, [], { seen: script.lastOf("a") });
  }
  const shared = [...script.rows];
  const claims = names.map((name) => script.claim(name, ["x"], { seen: genesis.message.id }));
  const one = rosterOf([...shared, ...claims.filter((_, at) => at % 3 !== 0)]);
  const two = rosterOf([...shared, ...claims.filter((_, at) => at % 3 !== 1)]);
  for (const name of names) one.mergeProfile(makeProfile(name, script.genesis));
  for (const name of names.slice(0, 40)) two.mergeProfile(makeProfile(name, script.genesis, { seq: 2 }));
  const first = vectorOf(one);
  expect(first.upTo).not.toBeNull();
  expect(first.heads.reduce((sum, each) => sum + headsBytes(each), 0)).toBeLessThan(vectorLimits.bytes);
  const moved = exchange(one, two);
  expect(one.digest()).toBe(two.digest());
  expect(moved.largest).toBeLessThanOrEqual(65_536);
});

test("RO-11 profiles cross both ways: the newer wins, and what one lacks it gets", () => {
  const script = spanner("b", "c", "d");
  const one = rosterOf(script.rows);
  const two = rosterOf(script.rows);
  const newer = makeProfile("b", script.genesis, { seq: 2 });
  one.mergeProfile(newer);
  two.mergeProfile(makeProfile("b", script.genesis, { seq: 1 }));
  one.mergeProfile(makeProfile("c", script.genesis));
  two.mergeProfile(makeProfile("d", script.genesis));
  exchange(one, two);
  expect(one.digest()).toBe(two.digest());
  expect(two.profile(keyOf("b"))).toBe(newer);
  expect(two.profiles()).toHaveLength(3);
});

test("RO-14 what a removed bolt writes beyond the cut is not offered, told or asked for (T11, T13)", () => {
  const script = spanner("b", "c");
  script.claim("b", ["fine"]);
  const behind = rosterOf(script.rows);
  script.remove("a", "b");
  const removed = rosterOf(script.rows);
  const extra = [script.claim("b", ["beyond"]), script.claim("b", ["further"])];
  const holder = rosterOf(script.rows);
  const count = holder.size();
  exchange(holder, behind);
  expect(behind.digest()).toBe(holder.digest());
  expect(extra.filter((row) => behind.get(row.message.id) !== undefined)).toEqual([]);
  const fresh = rosterOf(script.rows.slice(0, 1));
  exchange(fresh, holder);
  expect(extra.filter((row) => fresh.get(row.message.id) !== undefined)).toEqual([]);
  const unaware = rosterOf(
    script.rows.filter((row) => row.message.body.kind !== "remove" && row !== extra[0] && row !== extra[1]),
  );
  exchange(removed, unaware);
  expect(removed.size()).toBe(count - 2);
});

test("RO-14 a row that does not count spreads as the ancestor of one that does", () => {
  const script = spanner("b", "c");
  const behind = rosterOf(script.rows);
  script.claim("b", ["fine"]);
  const cut = [script.lastOf("b")];
  const beyond = script.claim("b", ["beyond"]);
  script.claim("c", ["saw it"], { seen: beyond.message.id });
  script.remove("a", "b", cut);
  const holder = rosterOf(script.rows);
  exchange(behind, holder);
  expect(behind.digest()).toBe(holder.digest());
  expect(behind.get(beyond.message.id)).toBeDefined();
});

test.each(["is only behind", "has a row of its own too"])(
  "RO-11 RO-14 pages of such ancestors reach a bolt that knows of the removal and %s",
  (kind) => {
    const script = spanner("b", "c", "d");
    const cut = [script.lastOf("b")];
    script.remove("a", "b", cut);
    const known = [...script.rows];
    const own = kind === "is only behind" ? [] : [script.claim("d", ["own"])];
    let prev = script.lastOf("b");
    const beyond = Array.from({ length: 600 }, (_, at) => {
      const row = script.claim("b", [`beyond-${at}`], { prev, seen: prev });
      prev = row.message.id;
      return row;
    });
    const holder = rosterOf([...known, ...beyond, script.claim("c", ["saw them"], { seen: prev })]);
    const asker = rosterOf([...known, ...own]);
    exchange(asker, holder);
    expect(asker.get(prev)).toBeDefined();
    expect(asker.digest()).toBe(holder.digest());
  },
);

test("RO-11 such a page is still sent", () => {
  const script = spanner("b", "c");
  const unaware = rosterOf(script.rows);
  const cut = [script.lastOf("b")];
  const beyond = Array.from({ length: 600 }, (_, at) => script.claim("b", [`beyond-${at}`]));
  script.claim("c", ["saw them"], { seen: script.lastOf("b") });
  script.remove("a", "b", cut);
  expect(ask(unaware, rosterOf(script.rows)).rows[0]).toBe(beyond[0]);
});

test("RO-11 pages of such ancestors also reach a bolt at which the row that names them waits", () => {
  const script = spanner("b", "c");
  script.remove("a", "b", [script.lastOf("b")]);
  const asker = rosterOf(script.rows);
  for (let at = 0; at < 600; at++) script.claim("b", [`beyond-${at}`], { seen: script.lastOf("b") });
  asker.merge([script.claim("c", ["saw them"], { seen: script.lastOf("b") })]);
  const holder = rosterOf(script.rows);
  exchange(asker, holder);
  expect(asker.digest()).toBe(holder.digest());
});

test("RO-11 a request that has changed nothing is not repeated, and the next range of authors follows", () => {
  const script = spanner("b");
  const asker = rosterOf(script.rows);
  const reply = { ...ask(asker, asker), rows: script.rows, more: true };
  expect(planAfterReconcile(asker, reply, asker.digest()).next).toBeUndefined();
  const upTo = keyOf("a");
  expect(planAfterReconcile(asker, { ...reply, upTo }, asker.digest()).next?.vector.after).toBe(upTo);
});

test("RO-9 a fetch of what waiting rows want brings them with what lies between", () => {
  const script = spanner("b");
  for (let at = 0; at < 200; at++) script.claim("b", [`p-${at}`]);
  const full = rosterOf(script.rows);
  const behind = rosterOf(script.rows.slice(0, 150));
  behind.merge(script.rows.slice(-1));
  let calls = 0;
  for (let wanted = fetchMissing(behind); wanted !== undefined && calls < 10; wanted = fetchMissing(behind)) {
    calls++;
    behind.merge(answerFetch(full, wanted, pageBytes).rows);
  }
  expect(calls).toBe(1);
  expect(rowIds(behind)).toEqual(rowIds(full));
});

test("RO-9 that fetch is not filled with known rows of the long logs in which the wanted rows are", () => {
  const others = ["c", "d", "e", "f", "g", "h"];
  const script = spanner("b", ...others);
  for (const name of others) for (let at = 0; at < 70; at++) script.claim(name, [`${name}-${at}`]);
  const behind = rosterOf(script.rows);
  const waiting = others.map((name) => {
    script.claim(name, [`${name}-new`]);
    return script.claim("b", [`saw-${name}`]);
  });
  behind.merge(waiting);
  const full = rosterOf(script.rows);
  behind.merge(answerFetch(full, required(fetchMissing(behind), "no row waits"), pageBytes).rows);
  expect(behind.size()).toBe(full.size());
});

test("RO-12 a fetch without locator reaches a bounded way back, and unheld ids are passed over", () => {
  const script = spanner("b");
  for (let at = 0; at < 200; at++) script.claim("b", [`p-${at}`]);
  const full = rosterOf(script.rows);
  const { rows, more } = answerFetch(full, { ids: [script.lastOf("b")], locator: [] }, pageBytes);
  expect(rows).toEqual(script.rows.slice(-rows.length));
  expect(rows.length).toBe(exchangeLimits.chainRows + 1);
  expect(more).toBe(false);
  const stranger = new RosterScript("other").found("z").message.id;
  expect(answerFetch(full, { ids: [stranger], locator: [] }, pageBytes)).toEqual({ rows: [], more: false });
});

test("the ancestry of an ADMIT is a roster of its own, and no row more than it needs (T25)", () => {
  const script = spanner("b", "c");
  const side = script.claim("b", ["aside"], { seen: script.genesis });
  script.mint("c", "t", null, { seen: script.lastOf("c") });
  const admit = script.admit("c", "t", "d", [], { seen: script.lastOf("c") });
  script.claim("d", ["later"]);
  const chain = ancestryOf(rosterOf(script.rows), admit.message.id);
  expect(chain.at(-1)).toBe(admit);
  expect(chain).not.toContain(side);
  const alone = Roster.create().merge(chain);
  expect(alone.merged).toEqual(chain);
  expect(alone.waiting).toBe(0);
});

test("RO-11 an exchange ends although its offers depend on a log that a full reply leaves out", () => {
  const names = ["b", "c", "d", "e", "f"];
  const script = spanner(...names);
  const before = [...script.rows];
  // Each row has seen all before it, so the first logs of the reply need rows of the last.
  for (const name of ["a", ...names].toSorted((a, b) => (keyOf(a) < keyOf(b) ? 1 : -1)))
    script.claim(name, [`*.${name}.test`]);
  const asker = rosterOf(script.rows);
  const responder = rosterOf(before);
  exchange(asker, responder, 600);
  expect(responder.digest()).toBe(asker.digest());
});
