/** Which rows and profiles from elsewhere go to disk, seen from a bolt that is fed by hand. */
import { expect, test } from "vitest";
import { Bolt } from "../../../../src/core/bolt/bolt.ts";
import type { Boot, Effect, Input } from "../../../../src/core/bolt/machine.ts";
import { rowsPushedMax } from "../../../../src/core/bolt/intake.ts";
import { required } from "../../../../src/core/kernel/assert.ts";
import { micros, ofMs } from "../../../../src/core/kernel/time.ts";
import type { SignedProfile } from "../../../../src/core/roster/profile.ts";
import type { SignedRow } from "../../../../src/core/roster/row.ts";
import type { HarnessBolt } from "../../../support/harness-bolt.ts";
import { writeRow } from "../../../support/harness-gossip.ts";
import { Harness } from "../../../support/harness.ts";
import { harnessConfig } from "../../../support/bolt-config.ts";
import { makeProfile, RosterScript } from "../../../support/roster-builder.ts";
import { keyOf } from "../../../support/toy-signatures.ts";

const west = keyOf("west");

function eastWith(rows: readonly SignedRow[]): Bolt {
  const saved = {
    rows,
    profiles: [],
    highWater: [],
    settings: new Map<string, string>(),
    envoys: [],
    health: [],
    presence: [],
    policies: [],
  };
  const boot: Boot = { seed: 7, key: keyOf("east"), config: harnessConfig("east"), saved, wallMs: 1_000_000 };
  const bolt = Bolt.create(boot, micros(0));
  bolt.step({ type: "start", boot }, micros(1));
  return bolt;
}

function pair(): RosterScript {
  const script = new RosterScript();
  script.found("east");
  script.join("east", "west");
  return script;
}

const pushed = (row: SignedRow): Input => {
  return { type: "message", via: "multicast", from: null, heldMs: 0, message: { type: "row", row } };
};

const offered = (call: number, rows: readonly SignedRow[], profiles: readonly SignedProfile[] = []): Input => {
  const asked = { peer: { type: "offer", rows, profiles } } as const;
  return { type: "request", call, from: { type: "bolt", bolt: west }, request: asked, timeout: ofMs(1_000) };
};

/** Rows by id and profiles by bolt, as they go to disk. */
function written(effects: readonly Effect[]): string[] {
  return effects
    .flatMap((effect) => (effect.type === "store" ? effect.writes : []))
    .map((write) => {
      if (write.type === "row") return write.row.message.id;
      return write.type === "profile" ? write.profile.message.origin : write.type;
    });
}

const refusedRows = (effects: readonly Effect[]): number =>
  effects.filter((effect) => effect.type === "note" && effect.note.what === "row-refused").length;

test("RO-8 a row of wrong form, or of a key that nothing lets begin, is refused and not stored", () => {
  const script = pair();
  const bolt = eastWith([...script.rows]);
  const seen = script.lastOf("east");
  const wrong = [
    script.write("west", { kind: "claim", patterns: ["a-*"] }, { seen, seq: 77 }),
    script.write("west", { kind: "claim", patterns: ["b-*"] }, { seen, prev: seen, rank: 99 }),
    script.write("stranger", { kind: "claim", patterns: ["c-*"] }, { seen, prev: script.genesis, seq: 1 }),
  ];
  for (const [at, row] of wrong.entries()) {
    const effects = bolt.step(pushed(row), micros(10 + at));
    expect(written(effects)).not.toContain("row");
    expect(refusedRows(effects)).toBe(1);
  }
  expect(bolt.roster.waitingCount()).toBe(0);
});

test("RO-7 a second GENESIS is refused and not stored", () => {
  const script = pair();
  const bolt = eastWith([...script.rows]);
  const other = new RosterScript("another recovery");
  const effects = bolt.step(offered(1, [other.found("thief")]), micros(10));
  expect(written(effects)).not.toContain("row");
  expect(refusedRows(effects)).toBe(1);
});

test("BO-5 a profile that comes with the admission of its bolt is taken with it", () => {
  const script = new RosterScript();
  script.found("east");
  script.join("east", "west");
  const bolt = eastWith([...script.rows]);
  const before = script.rows.length;
  script.join("east", "north");
  const news = script.rows.slice(before);
  const profile = makeProfile("north", script.genesis);
  const effects = bolt.step(offered(1, news, [profile, makeProfile("nobody", script.genesis)]), micros(10));
  const store = required(
    effects.find((effect) => effect.type === "store"),
    "rows go to disk",
  );
  expect(written(effects)).toEqual([...news.map(({ message }) => message.id), keyOf("north")]);
  bolt.step({ type: "stored", ticket: store.type === "store" ? store.ticket : 0, signed: [] }, micros(20));
  expect(bolt.roster.profile(keyOf("north"))).toBe(profile);
});

const ticketsOf = (effects: readonly Effect[]): number[] =>
  effects.flatMap((effect) => (effect.type === "store" ? [effect.ticket] : []));

const isAnswered = (effects: readonly Effect[]): boolean => effects.some((effect) => effect.type === "respond");

test("BO-5 GS-16 what waited goes to disk with the row it waited for, and merged and acknowledged no earlier", () => {
  const script = pair();
  const bolt = eastWith([...script.rows]);
  const [first, second, third] = [1, 2, 3].map((at) => script.claim("west", [`c${at}-*`])) as [
    SignedRow,
    SignedRow,
    SignedRow,
  ];
  expect(written(bolt.step(pushed(third), micros(10)))).toEqual([]);
  expect(written(bolt.step(pushed(second), micros(20)))).toEqual([]);
  const storing = bolt.step(pushed(first), micros(30));
  expect(written(storing)).toEqual([first, second, third].map(({ message }) => message.id));
  expect(bolt.roster.get(third.message.id)).toBeUndefined();
  const again = bolt.step(offered(1, [third]), micros(40));
  expect(written(again)).toEqual([]);
  expect(isAnswered(again)).toBe(false);
  const [ticket, empty] = [...ticketsOf(storing), ...ticketsOf(again)];
  expect(isAnswered(bolt.step({ type: "stored", ticket: required(ticket, "stored"), signed: [] }, micros(50)))).toBe(
    false,
  );
  expect(bolt.roster.get(third.message.id)).toBe(third);
  expect(isAnswered(bolt.step({ type: "stored", ticket: required(empty, "stored"), signed: [] }, micros(60)))).toBe(
    true,
  );
});

test("BO-5 BO-6 a row that follows one on its way to disk goes there behind it, from an image too", () => {
  const script = pair();
  const original = eastWith([...script.rows]);
  const first = script.claim("west", ["a-*"]);
  const second = script.claim("west", ["b-*"]);
  const before = original.step(pushed(first), micros(10));
  for (const bolt of [Bolt.restore(original.image()), original]) {
    const behind = bolt.step(pushed(second), micros(20));
    expect(written(behind)).toEqual([second.message.id]);
    for (const ticket of [...ticketsOf(before), ...ticketsOf(behind)])
      bolt.step({ type: "stored", ticket, signed: [] }, micros(30));
    expect(bolt.roster.get(second.message.id)).toBe(second);
  }
});

test("T21 while the disk stands still, pushed rows are let go beyond a bound, and what is offered is not", () => {
  const script = pair();
  const bolt = eastWith([...script.rows]);
  const rows = Array.from({ length: rowsPushedMax + 3 }, (_, at) => script.mint("west", `token ${at}`));
  const sent = rows.flatMap((row) => ticketsOf(bolt.step(pushed(row), micros(10))));
  expect(sent).toHaveLength(rowsPushedMax);
  expect(ticketsOf(bolt.step(pushed(required(rows[0], "a row")), micros(20)))).toEqual([]);
  expect(written(bolt.step(offered(1, rows), micros(30)))).toHaveLength(3);
});

test("BO-5 SB-6 a row that names an own one before that counts as stored goes to disk after it", () => {
  const writing = (): { harness: Harness; east: HarnessBolt } => {
    const harness = new Harness("east", "west");
    const east = harness.bolt("east");
    harness.settle();
    writeRow(east);
    return { harness, east };
  };
  // The same row, as a standby reads it from its copy and builds on it.
  const twin = writing();
  twin.harness.settle();
  const follower = twin.east.forge({ kind: "claim", patterns: ["c-*"] }, west);
  const { harness, east } = writing();
  east.serve({ type: "bolt", bolt: west }, { type: "offer", rows: [follower], profiles: [] }, () => undefined);
  expect(east.roster.isWaiting(follower.message.id)).toBe(true);
  harness.settle();
  expect(east.roster.get(follower.message.id)).toBeDefined();
  expect(east.rows().map(({ message }) => message.id)).toContain(follower.message.id);
});
