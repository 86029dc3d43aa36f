/** Answers to other bolts and strangers, repoint, reports. */
import { expect, test } from "vitest";
import { gossipLimits } from "../../../../../../src/core/rooms/spanner/gossip/state.ts";
import type { RowId } from "../../../../../../src/core/kernel/id.ts";
import { ancestryOf, rowBytes } from "../../../../../../src/core/roster/exchange.ts";
import { Roster } from "../../../../../../src/core/roster/roster.ts";
import type { SignedRow } from "../../../../../../src/core/roster/row.ts";
import { vectorOf } from "../../../../../../src/core/roster/vector.ts";
import type { PeerRequest } from "../../../../../../src/core/protocol/peer.ts";
import type { PeerCaller } from "../../../../../../src/core/rooms/room.ts";
import { genesisTagOf } from "../../../../../../src/core/wire/datagram.ts";
import type { HarnessBolt } from "../../../../../support/harness-bolt.ts";
import { start, runningBolts } from "../../../../../support/harness-gossip.ts";
import { codeOf } from "../../../../../support/harness-membership.ts";
import { Harness } from "../../../../../support/harness.ts";
import { makeProfile } from "../../../../../support/roster-builder.ts";
import { keyOf } from "../../../../../support/toy-signatures.ts";

const pair = () => runningBolts(["east", "west"], { multicast: false });
const as = (bolt: HarnessBolt): PeerCaller => ({ type: "bolt", bolt: bolt.id });

function reconcile(bolt: HarnessBolt): PeerRequest {
  return { type: "reconcile", vector: vectorOf(bolt.roster), digest: bolt.roster.digest() };
}

/** A roster in which `late` was admitted by the last rows, which only some hold. */
function admitted(harness: Harness, name: string): HarnessBolt {
  harness.script.join("east", name);
  return start(harness, name, { multicast: false });
}

test("BO-16 only bolts on the roster are answered", () => {
  const { harness, east, west } = pair();
  const nobody: PeerCaller = { type: "bolt", bolt: keyOf("nobody") };
  const requests: PeerRequest[] = [
    reconcile(east),
    { type: "fetch", ids: [harness.script.genesis], locator: [] },
    { type: "offer", rows: [], profiles: [] },
    { type: "newest-beacon", author: east.id },
    { type: "present-ancestry", rows: harness.script.rows, more: false },
  ];
  harness.run(200);
  for (const request of requests) {
    expect(codeOf(west.askAsPeer(nobody, request))).toBe("NOT_A_MEMBER");
    expect(codeOf(west.askAsPeer({ type: "anonymous", source: "10.0.0.1" }, request))).toBe("NOT_A_MEMBER");
    const answer = codeOf(west.askAsPeer(as(east), request));
    expect(["reconcile", "fetch", "accepted", "beacon"]).toContain(answer);
  }
});

test("GS-16 what is offered is on disk before it is acknowledged", () => {
  const { harness, east, west } = pair();
  const row = harness.script.mint("east", "one");
  const profile = makeProfile("east", harness.script.genesis);
  const replies: string[] = [];
  west.serve(as(east), { type: "offer", rows: [row], profiles: [profile] }, (reply) => {
    replies.push(codeOf(reply));
    const saved = west.disk.image().saved();
    expect(saved.rows.map(({ message }) => message.id)).toContain(row.message.id);
    expect(saved.profiles.map(({ message }) => message.origin)).toContain(east.id);
  });
  harness.settle();
  expect(replies).toEqual(["accepted"]);
  west.breakDisk("read-only");
  const next = harness.script.mint("east", "two");
  const refused = west.askAsPeer(as(east), { type: "offer", rows: [next], profiles: [] });
  expect(codeOf(refused)).toBe("STORAGE_READONLY");
  expect(west.roster.get(next.message.id)).toBeUndefined();
});

test("GS-16 T53 after a write that may be on disk all the same, nobody is told that nothing was changed", () => {
  const { harness, east, west } = pair();
  west.breakDisk("fsync");
  const rows = [harness.script.mint("east", "one")];
  expect(codeOf(west.askAsPeer(as(east), { type: "offer", rows, profiles: [] }))).toBe("STORAGE_UNCERTAIN");
});

test("GS-16 GS-21 a row that waits for others is not acknowledged, so who leaves by it stays", () => {
  const { harness, east, west } = pair();
  const minted = harness.script.mint("west", "late");
  const leave = harness.script.leave("west");
  const offer = { type: "offer", rows: [leave], profiles: [] } as const;
  expect(codeOf(east.askAsPeer(as(west), offer))).toBe("ROWS_WAIT");
  expect(east.roster.isWaiting(leave.message.id)).toBe(true);
  expect(codeOf(east.askAsPeer(as(west), { ...offer, rows: [minted] }))).toBe("accepted");
  expect(east.disk.saved().rows.map(({ message }) => message.id)).toContain(leave.message.id);
});

test("beacon-of gives a fresh own beacon, the one held, or none", () => {
  const { harness, east, west } = pair();
  harness.run(200);
  expect(west.askAsPeer(as(east), { type: "newest-beacon", author: west.id })).toMatchObject({
    type: "beacon",
    beacon: { message: { author: west.id, incarnation: west.incarnation } },
  });
  expect(west.askAsPeer(as(east), { type: "newest-beacon", author: keyOf("nobody") })).toMatchObject({
    beacon: null,
    fresh: null,
  });
  const held = east.beacon({ number: 5 });
  west.receiveBeacon(held);
  harness.run(300);
  expect(west.askAsPeer(as(east), { type: "newest-beacon", author: east.id })).toMatchObject({
    beacon: held,
    heldMs: 300,
  });
});

test("T13 a removed bolt is refused with the row that says so, and takes it over", () => {
  const { harness, east, west } = pair();
  harness.link();
  harness.run(2_000);
  const removal = harness.script.remove("east", "west");
  east.receiveRows([removal]);
  expect(east.askAsPeer(as(west), reconcile(west))).toMatchObject({ refusal: { code: "REMOVED" }, row: removal });
  // No bolt tells it; it learns of it with the next audit.
  harness.run(23_000);
  expect(west.roster.get(removal.message.id)).toBeDefined();
  const sent = west.sent.length;
  harness.run(10_000);
  expect(west.sent).toHaveLength(sent);
});

test("GS-15 a bolt that its peer does not know yet shows its admission and is exchanged with", () => {
  const { harness, east, west } = pair();
  const late = admitted(harness, "late");
  expect(west.roster.view().byId.has(late.id)).toBe(false);
  harness.link(late, west);
  harness.run(4_000);
  expect(late.count("present-ancestry", west)).toBe(1);
  expect(west.roster.view().byId.get(late.id)?.standing.status).toBe("member");
  expect(west.roster.digest()).toBe(late.roster.digest());
  expect(east.roster.size()).toBeLessThan(late.roster.size());
});

test("GS-15 a long admission is shown in pages", () => {
  const { harness, west } = pair();
  for (let at = 0; at < 600; at++) harness.script.mint("east", `token ${at}`);
  const late = admitted(harness, "late");
  harness.link(late, west);
  harness.run(6_000);
  expect(late.count("present-ancestry", west)).toBeGreaterThan(1);
  expect(west.roster.view().byId.get(late.id)?.standing.status).toBe("member");
});

test("GS-15 T13 rows that give no seat are not taken, not even form-right ones", () => {
  const { harness, east, west } = pair();
  const removal = harness.script.remove("east", "west");
  east.receiveRows([removal]);
  const ghost = harness.script.join("west", "ghost");
  const all = Roster.create();
  all.merge(harness.script.rows);
  const rows = ancestryOf(all, ghost.message.id);
  const size = east.roster.size();
  const reply = east.askAsPeer({ type: "bolt", bolt: keyOf("ghost") }, { type: "present-ancestry", rows, more: false });
  expect(codeOf(reply)).toBe("NOT_A_MEMBER");
  harness.run(1_000);
  expect(east.roster.size()).toBe(size);
  expect(east.roster.waitingCount()).toBe(0);
  expect(west.roster.size()).toBeLessThan(harness.script.rows.length);
});

test("GS-15 T21 a stranger with rows of its own making keeps nobody from showing a real admission", () => {
  const { harness, west } = pair();
  const late = admitted(harness, "late");
  const elsewhere = new Harness("north");
  elsewhere.script.join("north", "stranger");
  const present = (name: string, rows: readonly SignedRow[]): string =>
    codeOf(west.askAsPeer({ type: "bolt", bolt: keyOf(name) }, { type: "present-ancestry", rows, more: false }));
  harness.run(1_000);
  expect(present("stranger", elsewhere.script.rows)).toBe("NOT_A_MEMBER");
  expect(present("late", late.roster.image().rows)).toBe("accepted");
});

test("T21 presentations are bounded in bytes: a stranger may sign long rows", () => {
  const { harness, west } = pair();
  const long = harness.script.claim(
    "east",
    Array.from({ length: 60 }, (_, at) => `${"x".repeat(60)}.${"y".repeat(60)}.${"z".repeat(60)}.${at}`),
  );
  const page: PeerRequest = { type: "present-ancestry", rows: Array.from({ length: 5 }, () => long), more: true };
  const stranger = { type: "bolt", bolt: keyOf("stranger") } as const;
  let pages = 0;
  while (codeOf(west.askAsPeer(stranger, page)) === "accepted") pages++;
  expect(pages * 5).toBeLessThan(gossipLimits.presentedRows / 2);
  expect(pages).toBe(Math.floor(gossipLimits.presentedBytes / (5 * rowBytes(long))));
});

test("T21 presentations are bounded: many at once, too many rows", () => {
  const { harness, west } = pair();
  const page: PeerRequest = { type: "present-ancestry", rows: harness.script.rows, more: true };
  const answers = Array.from({ length: 6 }, (_, at) =>
    codeOf(west.askAsPeer({ type: "bolt", bolt: keyOf(`stranger ${at}`) }, page)),
  );
  expect(answers).toEqual(["accepted", "accepted", "accepted", "accepted", "BUSY", "BUSY"]);
  harness.run(31_000);
  const again = { type: "bolt", bolt: keyOf("stranger 9") } as const;
  const rows = Array.from({ length: 1_000 }, () => harness.script.rows).flat();
  const pages = Array.from({ length: 7 }, () =>
    codeOf(west.askAsPeer(again, { type: "present-ancestry", rows, more: true })),
  );
  expect(pages.slice(0, 5)).not.toContain("BUSY");
  expect(pages).toContain("BUSY");
});

test("repoint keeps an address that the keyring sees at once and a restart finds again", () => {
  const { east, west } = pair();
  const addresses = (): readonly string[] | undefined => west.machine.keyring().peers[0]?.grpc;
  const before = addresses();
  const request = { type: "repoint", bolt: "east", address: "East2.Example:1530", dryRun: false } as const;
  expect(west.execute({ ...request, dryRun: true })).toEqual({
    type: "repointed",
    bolt: east.id,
    address: "east2.example:1530",
    dryRun: true,
  });
  expect(addresses()).toEqual(before);
  expect(west.execute(request)).toMatchObject({ type: "repointed", dryRun: false });
  expect(addresses()).toEqual(["east2.example:1530", ...(before ?? [])]);
  west.restart();
  expect(addresses()).toEqual(["east2.example:1530", ...(before ?? [])]);
});

test("repoint refuses an unknown bolt, itself, one that is gone, a bad address, a failed disk", () => {
  const { harness, west } = pair();
  const order = (bolt: string, address = "10.0.0.7:1530", dryRun = false): string =>
    codeOf(west.execute({ type: "repoint", bolt, address, dryRun }));
  expect(order("nobody")).toBe("BOLT_UNKNOWN");
  expect(order("west")).toBe("REPOINT_SELF");
  const bad = [
    "",
    "east",
    "east:",
    "east:0",
    "east:70000",
    ":1530",
    "-x:1530",
    "a b:1530",
    "[::1:1530",
    "[zz]:1",
    "::1:1",
  ];
  for (const address of bad) expect([address, order("east", address)]).toEqual([address, "ADDRESS_INVALID"]);
  for (const address of ["10.0.0.7:1", "a.b:65535", "[2001:db8::7]:1530"]) {
    expect(order("east", address, true)).toBe("repointed");
  }
  west.breakDisk("full");
  expect(order("east")).toBe("STORAGE_READONLY");
  expect(order("east", "10.0.0.7:1530", true)).toBe("STORAGE_READONLY");
  expect(west.machine.keyring().peers[0]?.grpc).not.toContain("10.0.0.7:1530");
  west.disk.fault = "none";
  west.restart();
  west.receiveRows([harness.script.leave("east")]);
  expect(order("east")).toBe("BOLT_GONE");
});

test("a report names every seat, oldest first, with what its newest beacon and its profile say", () => {
  const { harness, east, west } = pair();
  west.receiveRows([], [makeProfile("east", harness.script.genesis, { softwareVersion: "9.9", state: "draining" })]);
  west.receiveBeacon(east.beacon({ number: 3, digest: "ab".repeat(16), stopping: true }));
  const [first, own] = west.status().bolts;
  expect(first).toMatchObject({
    id: east.id,
    name: "east",
    order: 0,
    patterns: ["east-*"],
    marks: ["link down", "stopping", "draining"],
    ageMs: 0,
    intervalMs: 1_000,
    staleAfterMs: 3_000,
    heardBy: "multicast",
    linkUp: false,
    version: "9.9",
    digest: "ab".repeat(16),
    incarnation: east.incarnation,
  });
  expect(own).toMatchObject({ id: west.id, marks: ["this bolt"], ageMs: 0, linkUp: null, skewMs: null });
});

test("a bolt never heard says so, and contested claims show on both", () => {
  const harness = new Harness("east", "north");
  harness.script.join("east", "west", ["north-*"]);
  const west = start(harness, "west", { patterns: ["north-*"] });
  const marks = west.status().bolts.map(({ name, marks: some }) => [name, some]);
  expect(marks).toEqual([
    ["east", ["link down", "never heard"]],
    ["north", ["link down", "contested", "never heard"]],
    ["west", ["this bolt", "contested", "isolated"]],
  ]);
});

test("a bolt whose log forks is marked forked, not contested, by itself and by others", () => {
  const { harness, east, west } = pair();
  const first = harness.script.claim("east", ["one-*"]);
  const rows = [first, harness.script.claim("east", ["two-*"])];
  rows.push(harness.script.claim("east", ["three-*"], { prev: first.message.id }));
  for (const bolt of [east, west]) bolt.receiveRows(rows);
  const marksAt = (viewer: HarnessBolt): readonly string[] => viewer.sees(east).marks;
  expect(marksAt(west)).toContain("forked");
  expect(marksAt(east)).toContain("forked");
  expect([...marksAt(west), ...marksAt(east)]).not.toContain("contested");
});

const spannerOf = (number: number): RowId => `${number}`.padStart(64, "0") as RowId;

test("foreign spanners of the same name are remembered, the last sixteen, noted once, and forgotten", () => {
  const { harness, west } = pair();
  const hear = (at: number): void => west.driver.onForeign(genesisTagOf(spannerOf(at)), "10.0.0.1:5000");
  for (let at = 0; at < 20; at++) hear(at);
  hear(19);
  expect(west.status().foreign).toHaveLength(16);
  expect(west.status().foreign.at(-1)).toEqual({ tag: genesisTagOf(spannerOf(19)), from: "10.0.0.1:5000" });
  expect(west.notes.filter(({ what }) => what === "foreign-spanner")).toHaveLength(20);
  harness.run(300_001);
  expect(west.status().foreign).toEqual([]);
});
