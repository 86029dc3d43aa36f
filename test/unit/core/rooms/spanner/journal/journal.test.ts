/** Journals of real bolts on the harness: what is written when, and what witnesses and `verify` find. */
import { expect, test } from "vitest";
import { sourcePace } from "../../../../../../src/core/bolt/journal-pace.ts";
import { required } from "../../../../../../src/core/kernel/assert.ts";
import type { Actor } from "../../../../../../src/core/protocol/access.ts";
import type { AdminAnswer, AdminRequest } from "../../../../../../src/core/protocol/admin.ts";
import { chainEntry, entriesAfter, entryOf } from "../../../../../../src/core/protocol/journal-chain.ts";
import {
  emptyHead,
  journalLimits,
  type JournalHead,
  type JournalListRequest,
  type JournalRecord,
  type JournalVerdict,
} from "../../../../../../src/core/protocol/journal.ts";
import { relayedRoles } from "../../../../../../src/core/protocol/relayed-orders.ts";
import { orderOf } from "../../../../../../src/programs/admin-api/journaling.ts";
import { verbs } from "../../../../../../src/programs/admin-api/verbs.ts";
import { checkIn, hostOf } from "../../../../../support/harness-agents.ts";
import type { HarnessBolt } from "../../../../../support/harness-bolt.ts";
import { codeOf } from "../../../../../support/harness-membership.ts";
import { Harness } from "../../../../../support/harness.ts";
import { accessTokens } from "../../../../../support/web-options.ts";

const alice: Actor = { name: "alice", role: "owner", address: "192.0.2.7", credential: "token:1" };
const start = { type: "start", to: null, perS: 1, dryRun: false } as const;
const drain = { type: "drain", bolt: "west", to: null, request: start } as const;
const pin = { type: "pin", hostname: "web9", to: "east", dryRun: false } as const;

/** Two bolts; west serves web1. */
function pair(): { harness: Harness; east: HarnessBolt; west: HarnessBolt } {
  const harness = new Harness("east", "west");
  const east = harness.bolt("east");
  const west = harness.bolt("west");
  harness.link();
  harness.run(1_000);
  checkIn(west, "web1");
  return { harness, east, west };
}

function order(bolt: HarnessBolt, request: AdminRequest, actor = alice): { answer: AdminAnswer | null } {
  const box: { answer: AdminAnswer | null } = { answer: null };
  bolt.driver.onAdmin(actor.name, request, (answer) => (box.answer = answer), { verb: request.type, actor, input: [] });
  return box;
}

function note(bolt: HarnessBolt, count: number): void {
  const draft = { kind: "order", verb: "test", actor: alice, input: [], result: "done" } as const;
  for (let at = 0; at < count; at++) bolt.execute({ type: "journal-record", draft });
}

function list(
  bolt: HarnessBolt,
  over: Partial<JournalListRequest> = {},
): Extract<AdminAnswer, { type: "journal-entries" }> {
  const any = { bolt: null, actor: null, verb: null, result: null, cursor: null, sinceMs: null, beforeMs: null };
  const answer = bolt.execute({ type: "journal-list", ...any, kind: "order", isForward: true, limit: 200, ...over });
  if (answer.type !== "journal-entries") throw new Error(codeOf(answer));
  return answer;
}

function verdictOnWest(east: HarnessBolt, sinceMs: number | null = null): JournalVerdict | undefined {
  const answer = east.execute({ type: "journal-verify", bolt: "west", sinceMs });
  return answer.type === "journal-verified" ? answer.journals[0] : undefined;
}

function recordsOf(bolt: HarnessBolt): readonly JournalRecord[] {
  const page = bolt.disk.image().load(entriesAfter(0));
  return page.type === "journal" ? page.records : [];
}

/** Restarts the bolt with a sound chain of so many entries in place of its own. */
function rewrite(bolt: HarnessBolt, count: number): void {
  bolt.crash();
  let head: JournalHead = emptyHead;
  while (head.seq < count) {
    const record = chainEntry(head, { kind: "event", verb: "harmless", detail: "" }, 1);
    bolt.write([{ type: "journal", record, forgetUpTo: 0 }]);
    head = record;
  }
  bolt.write([{ type: "setting", name: "journal-head", value: `${head.seq} ${head.hash}` }]);
  bolt.boot();
}

const forWest: readonly (readonly [verb: string, request: AdminRequest])[] = [
  ["drain", drain],
  ["rebalance", { type: "rebalance", request: { type: "rebalance", perS: 1, dryRun: false } }],
  ["bolt-push", { type: "push", bolt: "west", choice: { type: "all" }, dryRun: false }],
  ["reassign", { type: "reassign", envoy: hostOf("web1"), from: "west", to: "east", dryRun: false }],
  ["envoy-remove", { type: "take-out", envoy: hostOf("web1"), kind: "remove", dryRun: false }],
];

test.each([
  ...forWest,
  ["pin", pin],
  ["invite", { type: "invite", ttlMs: 3_600_000, bound: null, dryRun: false }],
  ["token-create", { type: "token-create", pattern: "*", count: 1, ttlMs: 60_000, dryRun: false }],
  ["repoint", { type: "repoint", bolt: "east", address: "east.example.com:1530", dryRun: false }],
] as const)("JO-1 the first commit of %s holds its entry, and nobody is answered before it", (_, request) => {
  for (const survivors of [0, 1]) {
    const { harness, west } = pair();
    const asked = order(west, request);
    harness.until((next) => next.type === "sync" && next.bolt === west);
    expect(asked.answer).toBeNull();
    west.crash(survivors);
    const entries = recordsOf(west)
      .map(entryOf)
      .filter((entry) => entry?.kind === "order");
    expect(entries).toMatchObject(survivors === 0 ? [] : [{ actor: alice, result: "done" }]);
    if (request === pin && survivors === 1) expect(entries[0]?.row).toBe(west.rows().at(-1)?.message.id);
  }
});

test("JO-1 a refusal waits for its entry, and a failed disk sends entries to the log", () => {
  const { harness, east } = pair();
  const refused = order(east, { ...drain, bolt: "nowhere" });
  expect(refused.answer).toBeNull();
  harness.settle();
  expect(list(east).entries).toMatchObject([{ result: "BOLT_UNKNOWN" }]);
  east.breakDisk("full");
  const asked = [order(east, pin), order(east, drain)];
  harness.settle();
  expect(asked.map(({ answer }) => codeOf(answer))).toEqual(["STORAGE_READONLY", "drain"]);
  expect(east.notes.filter(({ what }) => what === "not-journaled")).toHaveLength(2);
  expect(east.execute({ type: "journal-verify", bolt: null, sinceMs: null })).toMatchObject({ intact: true });
});

test("JO-1 an order that was stored here and missed another bolt ends as partial", () => {
  const { harness, east, west } = pair();
  east.crash();
  order(west, { type: "push", bolt: null, choice: { type: "pattern", pattern: "*" }, dryRun: false });
  harness.settle();
  for (const { end } of west.pushes) end(true);
  harness.run(30_000);
  expect(list(west, { bolt: "west" }).entries.map(({ result }) => result)).toEqual(["done", "partial"]);
});

test("JO-2 secrets stay out of an entry wherever they were given, and no input makes it too long", () => {
  const tokens = accessTokens("break-glass");
  const given = { code: "anything", from: ["https://me:hunter2@east"], message: `see vigo_${"ab".repeat(32)}` };
  const shown = { code: "(secret)", from: "https://(secret)@east", message: "see (secret)" };
  expect(Object.fromEntries(orderOf("join", given, alice, tokens).input)).toEqual(shown);
  expect(orderOf("remove", { recoverySeed: "ab".repeat(32) }, alice, tokens).input).toEqual([
    ["recoverySeed", "(secret)"],
  ]);
  for (const long of ["\0", "x", "😀", "\ud800"].map((one) => one.repeat(20_000))) {
    const input = Array.from({ length: 50 }, () => [long, long] as const);
    const actor = { ...alice, name: long, address: long, credential: long };
    const record = chainEntry(emptyHead, { kind: "order", verb: long, actor, input, result: "done", detail: long }, 1);
    expect(record.text.length).toBeLessThan(journalLimits.text);
    expect(entryOf(record)).not.toBeNull();
  }
});

test.each(forWest)("JO-4 a relayed %s is judged and written where it is carried out", (verb, request) => {
  const { harness, east } = pair();
  for (const role of ["viewer", "owner"] as const) {
    order(east, request, { ...alice, role });
    harness.settle();
  }
  expect(list(east, { bolt: "west" }).entries).toMatchObject([
    { verb, actor: { role: "viewer" }, viaName: "east", result: "FORBIDDEN" },
    { verb, actor: alice, viaName: "east", result: "done" },
  ]);
});

test("JO-4 relayed orders need the roles of their verbs, and one that names nobody is written without a name", () => {
  for (const [verb, role] of Object.entries(relayedRoles)) expect(verbs).toHaveProperty([verb, "role"], role);
  const { east, west } = pair();
  expect(west.askAsPeer({ type: "bolt", bolt: east.id }, { type: "move", request: start }).type).toBe("moves");
  expect(list(east).entries).toMatchObject([{ verb: "drain", actor: null, viaName: "east" }]);
});

test("JO-5 a flood of refusals is counted, and keeps out neither orders nor the refusals of others", () => {
  const { harness, east } = pair();
  for (let at = 0; at < 100; at++) order(east, { ...drain, bolt: "nowhere" });
  order(east, { ...drain, bolt: "nowhere" }, { ...alice, name: "bob" });
  note(east, 30);
  harness.run(60_000);
  expect(list(east, { actor: "alice" }).entries).toHaveLength(sourcePace.burst + 30);
  expect(list(east, { actor: "bob" }).entries).toHaveLength(1);
  expect(list(east, { kind: "event", verb: "entries-skipped" }).entries).toMatchObject([
    { detail: "80 x drain BOLT_UNKNOWN of alice" },
  ]);
});

test.each(["config-file", "config-upload"])("JO-5 of a thousand entries %s, all but the first are counted", (verb) => {
  const { harness, east } = pair();
  const draft = { kind: "order", verb, actor: alice, input: [], result: "done" } as const;
  for (let at = 0; at < 1_000; at++) east.execute({ type: "journal-record", draft });
  harness.run(60_000);
  expect(list(east, { actor: "alice" }).entries).toHaveLength(sourcePace.burst);
  expect(list(east, { kind: "event", verb: "entries-skipped" }).entries).toMatchObject([
    { detail: `980 x ${verb} done of alice` },
  ]);
});

test("JO-6 JO-7 a chain of several pages goes on after a restart, and its witness follows it", () => {
  const { harness, east, west } = pair();
  note(west, 1);
  harness.run(1_000);
  note(west, 300);
  west.restart();
  note(west, 1);
  harness.link();
  harness.run(1_000);
  const verdict = verdictOnWest(east);
  expect(verdict).toMatchObject({ state: "intact", witnesses: [{ name: "east", seq: verdict?.entries }] });
});

test.each([
  ["shortened", -2],
  ["rewritten", 0],
  ["rewritten", 3],
])("JO-7 JO-9 a journal that was %s (%i entries more) is found, also after it has grown", (fault, more) => {
  const { harness, east, west } = pair();
  note(west, 5);
  harness.run(1_000);
  rewrite(west, recordsOf(west).length + more);
  harness.link();
  const broken = { state: "broken", breaks: [{ fault, witness: "east" }] };
  expect(verdictOnWest(east)).toMatchObject(broken);
  harness.run(1_000);
  note(west, 10);
  east.restart();
  harness.link();
  harness.run(1_000);
  expect(east.machine.checkInputs().brokenJournals).toEqual(["west"]);
  expect(verdictOnWest(east)).toMatchObject(broken);
  expect(list(west, { kind: "event", verb: "journal-broken" }).entries).toMatchObject([{ aboutName: "west" }]);
  expect(verdictOnWest(east, harness.wallMs)?.state).toBe("intact");
  expect(east.machine.checkInputs().brokenJournals).toEqual([]);
});

test.each([
  ["damaged", { text: "{" }, 0],
  ["damaged", { wallMs: 7 }, 0],
  ["gap", {}, 1],
])("JO-9 %s: an entry that was changed or taken out is found by the chain alone", (fault, change, forgetUpTo) => {
  const { east, west } = pair();
  note(west, 5);
  west.write([{ type: "journal", record: { ...required(recordsOf(west)[2], "no entry"), ...change }, forgetUpTo }]);
  expect(verdictOnWest(east)?.breaks).toMatchObject([{ fault, witness: null }]);
});

test("a head with the hash of an earlier entry does not stand for the entries between them", () => {
  const west = new Harness("west").bolt("west");
  note(west, 5);
  const { seq, hash } = required(recordsOf(west).at(-1), "no entry");
  west.crash();
  west.write([{ type: "setting", name: "journal-head", value: `${seq + 3} ${hash}` }]);
  west.boot();
  expect(verdictOnWest(west)).toMatchObject({ state: "broken", breaks: [{ fault: "shortened", seq: seq + 3 }] });
});

test("a gap before the newest entry has the time of that entry, so a later time passes over it", () => {
  const { harness, east, west } = pair();
  note(west, 5);
  const newest = required(recordsOf(west).at(-1), "no entry");
  west.write([{ type: "journal", record: newest, forgetUpTo: newest.seq - 1 }]);
  harness.setClocks(60_000);
  expect(verdictOnWest(east)?.breaks).toMatchObject([{ fault: "gap", wallMs: newest.wallMs }]);
  expect(verdictOnWest(east, newest.wallMs + 1)?.state).toBe("intact");
});

test.each([true, false])("pages give each entry once although a clock went back (forward: %s)", (isForward) => {
  const { harness, east, west } = pair();
  for (const aheadMs of [5_000, -9_000, 1_000]) {
    harness.setClocks(aheadMs);
    note(east, 3);
    note(west, 4);
  }
  let page = list(east, { isForward, limit: 2 });
  const seen = [...page.entries];
  while (page.next !== null) {
    page = list(west, { isForward, limit: 2, cursor: page.next });
    seen.push(...page.entries);
  }
  expect(seen.length).toBe(21);
  expect(new Set(seen.map(({ bolt, seq }) => `${bolt} ${seq}`)).size).toBe(21);
  note(west, 1);
  expect(list(east, { cursor: page.follow }).entries).toHaveLength(1);
  expect(() => list(east, { cursor: "f.nonsense" })).toThrow("CURSOR_INVALID");
});

function remove(harness: Harness, at: HarnessBolt, target: HarnessBolt): void {
  target.crash();
  expect(codeOf(at.execute({ type: "remove", bolt: target.id, cut: null, recovery: null, dryRun: false }))).toBe(
    "removed",
  );
  harness.gossip(...[...harness.bolts.values()].filter((bolt) => bolt.isUp()));
}

function hashesAt(at: HarnessBolt, of: HarnessBolt): string[] {
  const hashes: string[] = [];
  let cursor: string | null = null;
  do {
    const page = list(at, { bolt: of.id, cursor });
    hashes.push(...page.entries.map(({ hash }) => hash));
    cursor = page.next;
  } while (cursor !== null);
  return hashes;
}

test("JO-101 the journal of a silent bolt comes from its keeper, and stays when that bolt is removed", () => {
  const { harness, east, west } = pair();
  note(west, 300);
  harness.run(1_000);
  const before = hashesAt(east, west);
  expect(before).toHaveLength(300);
  west.crash();
  east.restart();
  expect(list(east)).toMatchObject({ complete: false, bolts: [{ source: "live" }, { source: "cache" }] });
  remove(harness, east, west);
  expect(hashesAt(east, west)).toEqual(before);
  const copies = [{ name: "west", standing: "removed", kept: { by: "east", from: 1 }, missing: [] }];
  expect(list(east)).toMatchObject({ complete: true, bolts: [{ name: "east" }], copies });
  expect(verdictOnWest(east)).toMatchObject({ state: "intact", witnesses: [{ name: "east" }] });
});

test("JO-101 entries that a witness knows of and could not fetch are named", () => {
  const harness = new Harness("east", "west");
  const east = harness.bolt("east");
  const west = harness.bolt("west");
  harness.cut(east, west);
  harness.link();
  note(west, 4);
  harness.run(1_000);
  const to = recordsOf(west).length;
  remove(harness, east, west);
  expect(list(east).copies).toMatchObject([{ name: "west", kept: null, missing: [{ from: 1, to }] }]);
});

test.each([-2, 0, 3])("JO-102 orders stay readable in a journal that is written anew with %i entries more", (more) => {
  const { harness, east, west } = pair();
  note(west, 5);
  harness.run(1_000);
  const before = hashesAt(east, west);
  rewrite(west, recordsOf(west).length + more);
  harness.link();
  harness.run(1_000);
  expect(list(east).entries.map(({ hash, superseded }) => superseded && hash)).toEqual(before);
  remove(harness, east, west);
  expect(hashesAt(east, west)).toEqual(before);
  expect(verdictOnWest(east)?.state).toBe("broken");
});

test("JO-102 after a restore only the lost entries are superseded, and later ones are kept too", () => {
  const { harness, east, west } = pair();
  note(west, 3);
  const { seq, hash } = required(recordsOf(west).at(-1), "no entry");
  note(west, 2);
  harness.run(1_000);
  west.crash();
  west.write([{ type: "setting", name: "journal-head", value: `${seq} ${hash}` }]);
  west.boot();
  harness.run(1);
  note(west, 4);
  harness.link();
  harness.run(1_000);
  remove(harness, east, west);
  const superseded = list(east).entries.filter((entry) => entry.superseded);
  expect(hashesAt(east, west).length).toBe(9);
  expect(superseded.map((entry) => entry.seq)).toEqual([seq + 1, seq + 2]);
});

test("JO-103 a bolt that leaves hands on its journal, with that order, and the one that it keeps of a removed bolt", () => {
  const harness = new Harness("east", "west", "north");
  const east = harness.bolt("east");
  const west = harness.bolt("west");
  const north = harness.bolt("north");
  harness.link(east, west);
  note(west, 5);
  harness.run(1_000);
  remove(harness, east, west);
  harness.link(east, north);
  const left = order(east, { type: "leave", successor: null, dryRun: false });
  harness.settle();
  expect(left.answer).toMatchObject({ journalKeptBy: ["north"] });
  harness.gossip(east, north);
  east.crash();
  const verbs = list(north).entries.map(({ boltName, verb }) => `${boltName} ${verb}`);
  expect(verbs).toEqual([...Array.from({ length: 5 }, () => "west test"), "east leave"]);
});

test("JO-103 a keeper passes the journal of a former bolt on, and takes none of a member from a third", () => {
  const harness = new Harness("east", "west", "north");
  const east = harness.bolt("east");
  const west = harness.bolt("west");
  const north = harness.bolt("north");
  harness.link(east, west);
  note(west, 5);
  harness.run(1_000);
  const offer = { type: "keep-journal", bolt: west.id, shelf: 0, seq: 5, asOfMs: 0 } as const;
  expect(north.askAsPeer({ type: "bolt", bolt: east.id }, offer).type).toBe("refused");
  remove(harness, east, west);
  harness.link(east, north);
  harness.run(1_000);
  east.crash();
  expect(hashesAt(north, west)).toHaveLength(5);
});

/** Restarts the bolt with its journal cut back to this entry. */
function restore(bolt: HarnessBolt, { seq, hash }: JournalHead): void {
  bolt.crash();
  bolt.write([{ type: "setting", name: "journal-head", value: `${seq} ${hash}` }]);
  bolt.boot();
}

test("JO-101 the longer copy of a keeper that missed a restore does not hide the orders after it", () => {
  const harness = new Harness("east", "west", "north");
  const east = harness.bolt("east");
  const west = harness.bolt("west");
  const north = harness.bolt("north");
  harness.link();
  note(west, 1);
  const backup = required(recordsOf(west).at(-1), "no entry");
  note(west, 20);
  harness.run(1_000);
  north.crash();
  restore(west, backup);
  note(west, 2);
  harness.link();
  harness.run(1_000);
  remove(harness, east, west);
  const before = hashesAt(east, west);
  expect(before).toHaveLength(23);
  north.boot();
  harness.link();
  harness.gossip(east, north);
  harness.run(1_000);
  for (const at of [east, north]) expect(hashesAt(at, west)).toEqual(before);
});

test("JO-102 the list of one bolt has its superseded entries after new members have become its keepers", () => {
  const { harness, east, west } = pair();
  note(west, 1);
  const backup = required(recordsOf(west).at(-1), "no entry");
  note(west, 5);
  harness.run(1_000);
  restore(west, backup);
  note(west, 1);
  harness.link();
  harness.run(1_000);
  const before = hashesAt(east, west);
  expect(before).toHaveLength(7);
  const names = ["north", "south", "middle"];
  for (const name of names) harness.script.join("east", name);
  harness.boot(names);
  harness.gossip();
  harness.link();
  harness.run(1_000);
  for (const at of [east, west]) expect(hashesAt(at, west)).toEqual(before);
});

test("JO-7 a verification without the witness of a break ends the warning only if it passes over breaks", () => {
  const { harness, east, west } = pair();
  note(west, 5);
  harness.run(1_000);
  rewrite(west, 3);
  harness.link();
  harness.run(1_000);
  expect(verdictOnWest(west)?.state).toBe("broken");
  east.crash();
  verdictOnWest(west);
  expect(west.machine.checkInputs().brokenJournals).toEqual(["west"]);
  verdictOnWest(west, harness.wallMs);
  expect(west.machine.checkInputs().brokenJournals).toEqual([]);
});
