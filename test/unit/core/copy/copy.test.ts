/** Both ends of a copy, under crashes, old disks and reloads. */
import { expect, test } from "vitest";
import { StoredCopies } from "../../../../src/adapters/store/stored-copies.ts";
import { StoredState } from "../../../../src/adapters/store/stored-state.ts";
import { positionAfter, positionWrite } from "../../../../src/core/copy/history.ts";
import { joinPart, partsOf } from "../../../../src/core/copy/parts.ts";
import { required } from "../../../../src/core/kernel/assert.ts";
import { Malformed } from "../../../../src/core/kernel/bytes.ts";
import { ofMs } from "../../../../src/core/kernel/time.ts";
import { lagMs } from "../../../../src/core/protocol/copy.ts";
import type { LoadPage } from "../../../../src/core/protocol/durable.ts";
import { decodeCopyMessage } from "../../../../src/core/wire/copy-messages.ts";
import { decodeWrites, encodeWrites } from "../../../../src/core/wire/writes.ts";
import { contentOf, CopyEnds } from "../../../support/copy-ends.ts";
import * as writes from "../../../support/durable-writes.ts";

const set = (name: string, length = 1): ReturnType<typeof writes.settingWrite> =>
  writes.settingWrite(name, "x".repeat(length));
const has = (state: StoredState | undefined, name: string): boolean => state?.saved().settings.has(name) === true;
const expectEqual = (ends: CopyEnds): void => expect(contentOf(ends.copy)).toEqual(contentOf(ends.primary.disk));
const waitsFor = (ends: CopyEnds): string | undefined => ends.primary.running?.whyNotStarted()?.message;
const any = { envoy: null, number: null, status: null, sinceMs: null, beforeMs: null, after: null };
const oneRun = { type: "runs", ...any, outcomes: false, limit: 1 } as const;
const wholeLog = { type: "log", from: 0, to: 1e6 } as const;

test("SB-1 a copy gets every kind of write and is looked into; the standby's own disk gets nothing", () => {
  const ends = new CopyEnds();
  const own = contentOf(ends.standby.disk);
  for (const write of writes.writesOfAllKinds()) ends.commit(write);
  ends.commit(writes.runWrite("agent", writes.runOf(9)));
  expectEqual(ends.pass(100));
  expect(contentOf(ends.standby.disk)).toEqual(own);
  const { kept } = required(ends.start(ends.standby).standby.running, "it is down");
  const { record } = required(writes.envoyWrites().at(-1), "no record");
  const pages: LoadPage[] = [];
  kept.lookUp({ type: "copied-envoys", envoys: [record.envoy], hostname: null }, (page) => pages.push(page));
  kept.lookUp({ type: "copied-envoys", envoys: [], hostname: record.hostname }, (page) => pages.push(page));
  ends.pass(5);
  kept.load(ends.primary.id, oneRun, (page) => pages.push(page));
  ends.pass(5);
  const found = [{ primary: ends.primary.id, record }];
  expect(pages).toMatchObject([{ found }, { found }, { hostnames: new Map([[record.envoy, record.hostname]]) }]);
});

test.each([1, 3, 60])("SB-3 SB-10 an old disk that made %i other writes replaces the copy only on order", (count) => {
  const ends = new CopyEnds({ journalBytes: 2_000 });
  const image = ends.primary.disk.copy();
  ends.commit(set("only in the copy"));
  ends.pass(100).kill(ends.standby).start(ends.primary, image).pass(10_001);
  for (let at = 0; at < count; at++) ends.commit(set(`other ${at}`));
  ends.pass(5).start(ends.standby).pass(2_000);
  expect(ends.sending).toMatchObject({ state: "stopped", acknowledged: null, problem: { code: "COPY_DIVERGED" } });
  ends.ask({ type: "peer-reseed", dryRun: true });
  expect(has(ends.copy, "only in the copy")).toBe(true);
  ends.ask({ type: "peer-reseed", dryRun: false });
  expectEqual(ends.pass(500));
  expect(has(ends.standby.copies.previous.get(ends.primary.id), "only in the copy")).toBe(true);
});

test("SB-4 SB-5 a write is sent after the primary's sync, and acknowledged after the standby's", () => {
  const ends = new CopyEnds({ sync: "one" });
  [ends.primary.diskMs, ends.standby.diskMs] = [300, 100];
  const commit = ends.commit(set("a"));
  ends.pass(500, () => {
    if (has(ends.copy, "a")) expect(has(ends.primary.disk, "a")).toBe(true);
    if (commit.isStored) expect(has(ends.copy, "a")).toBe(true);
  });
  expect(commit.isStored).toBe(true);
});

test("SB-5 an acknowledgement of an earlier stream counts for nothing", () => {
  const ends = new CopyEnds({ sync: "one" });
  const image = ends.standby.copies.copy();
  ends.replyMs = 100;
  const commit = ends.commit(set("a"));
  ends.pass(20).standby.copies = image;
  ends.start(ends.standby).pass(500, () => expect(commit.isStored && !has(ends.copy, "a")).toBe(false));
  expect(commit.isStored).toBe(true);
});

test("SB-6 writes wait until a reload says none, and after five seconds the status says so", () => {
  const ends = new CopyEnds({ sync: "one" });
  const commit = ends.kill(ends.standby).commit(set("a"));
  expect(ends.pass(4_900).sending).toMatchObject({ waitingWrites: 1, stalledSinceMs: null });
  expect(ends.pass(200).sending.stalledSinceMs).not.toBeNull();
  expect(commit.isStored).toBe(false);
  const asynchronousSinceMs = ends.nowMs;
  ends.reload(ends.primary, { sync: "none" }).pass(1);
  expect(commit.isStored).toBe(true);
  expect(ends.sending).toMatchObject({ waitingWrites: 0, stalledSinceMs: null, asynchronousSinceMs });
});

test.each(["one", "none"] as const)("SB-7 with %s a start waits for the standby", (sync) => {
  const ends = new CopyEnds({ sync });
  ends.kill(ends.standby).commit(set("a"));
  expect(waitsFor(ends.pass(5).start(ends.primary).pass(9_900))).toContain("standby two");
  expect(waitsFor(ends.pass(200)) === undefined).toBe(sync === "none");
  ends.start(ends.primary).start(ends.standby);
  ends.pass(50, () => expect(waitsFor(ends) === undefined && !has(ends.copy, "a")).toBe(false));
  expect(waitsFor(ends)).toBeUndefined();
});

test.each(["old", "lost"])("SB-7 SB-24 a database that is %s is taken back, also across a crash", (how) => {
  const ends = new CopyEnds();
  const image = how === "old" ? ends.primary.disk.copy() : new StoredState();
  ends.commit(...writes.writesOfAllKinds(), set("large", 200_000));
  const all = contentOf(ends.pass(100).primary.disk);
  ends
    .kill(ends.standby)
    .start(ends.primary, image)
    .pass(how === "old" ? 1 : 11_000);
  expect(ends.start(ends.standby).pass(30).sending.state).toBe("restoring");
  expect(ends.start(ends.primary).pass(500).sending.state).toBe("following");
  expect(contentOf(ends.primary.disk)).toEqual(all);
  ends.commit(set("later"));
  expectEqual(ends.pass(100));
});

test("SB-8 SB-11 a paused copy leaves the log within its bound, and is seeded once there is room", () => {
  const ends = new CopyEnds({ journalBytes: 5_000 });
  ends.standby.copies.isFull = true;
  ends.pass(100, () => ends.commit(set(`a${ends.nowMs % 9}`, 900)));
  expect(ends.pass(5).sending.problem?.code).toBe("COPY_PAUSED");
  expect(ends.primary.disk.load(wholeLog)).toHaveProperty("entries.length", 5);
  ends.standby.copies.isFull = false;
  expectEqual(ends.pass(1_000));
  ends.commit(set("b"));
  expect(ends.pass(5).primary.disk.load(wholeLog)).toHaveProperty("entries.length", 2);
});

test("SB-9 all through a seed under writes, the copy is what the primary held at its position", () => {
  const ends = new CopyEnds();
  ends.commit(...writes.writesOfAllKinds());
  const old = ends.pass(100).copy;
  const held = new Map<number | undefined, StoredState>();
  let seen: number | undefined;
  const write = (): void => {
    const at = ends.nowMs;
    const position = ends.copy?.saved().log?.position.number;
    held.set(ends.primary.disk.saved().log?.position.number, ends.primary.disk.copy());
    if (position !== seen) expect(contentOf(ends.copy)).toEqual(contentOf(held.get(position)));
    seen = position;
    if (at % 20 === 0 && ends.copy === old)
      ends.commit(set("a", at), writes.evidenceWrite("a", at), writes.runWrite("a", writes.runOf(at)));
  };
  ends.ask({ type: "peer-reseed", dryRun: false }, write);
  expect(ends.pass(500, write).copy).not.toBe(old);
});

test.each(["newer", "damaged"])("SB-12 an entry that is %s is not skipped", (how) => {
  const ends = new CopyEnds();
  const head = required(ends.primary.disk.saved().log, "no log").position;
  const bytes = Uint8Array.of(200);
  const position = positionAfter(head, how === "newer" ? bytes : Uint8Array.of(2), head.timeline, 1);
  ends.primary.disk.apply([{ ...positionWrite(head), entry: { position, offset: 0, bytes } }]);
  ends.start(ends.primary).pass(20).commit(set("a"));
  expect(ends.pass(2_000).sending.problem?.code).toBe(how === "newer" ? "COPY_NEWER" : undefined);
  expect(has(ends.copy, "a")).toBe(how === "damaged");
});

test("SB-13 SB-25 a standby refuses a bolt that it does not name, whose writes do not wait yet", () => {
  const ends = new CopyEnds({ standby: null, sync: "one" });
  ends.reload(ends.standby, { standbyOf: [] }).reload(ends.primary, { standby: "two" });
  const commit = ends.commit(set("a"));
  expect(ends.pass(100).sending).toMatchObject({ isSynchronous: false, problem: { code: "COPY_REFUSED" } });
  expect({ isStored: commit.isStored, copy: ends.copy }).toEqual({ isStored: true, copy: undefined });
  expectEqual(ends.reload(ends.standby, { standbyOf: ["one"] }).pass(500));
  expect(ends.sending.isSynchronous).toBe(true);
});

test("lag is the age of the oldest missing write, grows without a stream, and is absent when unknown", () => {
  const ends = new CopyEnds();
  const lag = (): number | null => lagMs(ends.sending, ofMs(ends.nowMs));
  expect(lag()).toBe(0);
  ends.replyMs = 400;
  ends.commit(set("a"));
  ends.pass(300);
  expect(lag()).toBe(300);
  ends.pass(300).kill(ends.standby).pass(700);
  expect(lag()).toBe(700);
  ends.start(ends.primary).pass(10);
  expect(lag()).toBeNull();
});

test("SB-23 what was written without a standby, or lost by it, reaches it by a seed", () => {
  const ends = new CopyEnds();
  ends.reload(ends.primary, { standby: null });
  for (const name of ["a", "b"]) ends.commit(set(name));
  expect(ends.pass(5).primary.disk.load(wholeLog)).toHaveProperty("entries.length", 1);
  expectEqual(ends.reload(ends.primary, { standby: "two" }).pass(500));
  ends.standby.copies = new StoredCopies();
  expectEqual(ends.start(ends.standby).pass(500));
});

test("a check under writes names the table that differs, and no other", () => {
  const ends = new CopyEnds();
  ends.copy?.apply([writes.presenceWrite("stray", 1)]);
  const answer = ends.ask({ type: "peer-check", from: null }, () => ends.commit(set("a", ends.nowMs)));
  const tables = answer !== undefined && "tables" in answer ? answer.tables : [];
  expect(tables.filter(({ isEqual }) => !isEqual)).toMatchObject([{ table: "presence" }]);
  expect(ends.kill(ends.standby).ask({ type: "peer-check", from: null })).toMatchObject({ code: "COPY_NOT_READY" });
});

test("a check ends the standby's page where its own has ended for its size, and misses no record between", () => {
  const ends = new CopyEnds();
  const differing = (): string[] => {
    const answer = ends.ask({ type: "peer-check", from: null });
    expect(answer).toMatchObject({ type: "peer-checked", next: null });
    const tables = answer !== undefined && "tables" in answer ? answer.tables : [];
    return tables.filter(({ isEqual }) => !isEqual).map(({ table }) => table);
  };
  ends.commit(...["a", "c", "e"].map((name) => set(name, 600_000)));
  expect(differing()).toEqual([]);
  ends.copy?.apply([set("b")]);
  expect(differing()).toEqual(["settings"]);
});

test("SB-28 stray parts, other bytes and forged rows are refused", () => {
  const [first, second] = partsOf(new Uint8Array(70_000));
  expect(joinPart([], required(second, "one part"))).toBeInstanceOf(Malformed);
  expect(joinPart([], { ...required(first, "no part"), total: 2 ** 31 })).toBeInstanceOf(Malformed);
  for (const bytes of [[], [255], [26, 0], [58, 0]])
    expect(decodeCopyMessage(Uint8Array.from(bytes), writes.signatures)).toBeInstanceOf(Malformed);
  const forged = encodeWrites(writes.someRows(1).map((row) => ({ type: "row", row }))).fill(0, -64);
  expect(decodeWrites(forged, writes.signatures)).toBeInstanceOf(Malformed);
});

test("a copy that cannot be read gives no page of runs", () => {
  const ends = new CopyEnds();
  const pages: LoadPage[] = [];
  ends.standby.copies.whole.clear();
  ends.standby.running?.kept.load(ends.primary.id, oneRun, (page) => pages.push(page));
  ends.pass(5);
  expect(pages).toEqual([{ type: "unreadable" }]);
});

test("SB-10 a reseed whose last reply is lost keeps the diverged copy", () => {
  const ends = new CopyEnds();
  const image = ends.primary.disk.copy();
  ends.commit(set("only in the copy"));
  ends.pass(100).kill(ends.standby).start(ends.primary, image).pass(10_001).commit(set("other"));
  const { previous } = ends.start(ends.standby).pass(100).standby.copies;
  const { life } = ends.standby;
  ends.ask({ type: "peer-reseed", dryRun: false }, () => {
    if (previous.size > 0 && ends.standby.life === life) ends.start(ends.standby);
  });
  expectEqual(ends.pass(500));
  expect(has(previous.get(ends.primary.id), "only in the copy")).toBe(true);
});

test.each(["link", "disk"])("SB-36 a server does not start on old data when its %s fails in taking back", (what) => {
  const ends = new CopyEnds();
  const image = ends.primary.disk.copy();
  ends.commit(set("a"));
  expect(ends.pass(100).start(ends.primary, image).pass(15).sending.state).toBe("restoring");
  if (what === "link") ends.kill(ends.standby);
  else ends.primary.copies.isFull = true;
  expect(waitsFor(ends.pass(11_000))).toContain("to get its database back");
  expect(waitsFor(ends.reload(ends.primary, { standby: null }).pass(5))).toBeUndefined();
});

test("seeds that the log does not outlast name peers.journal, until one does", () => {
  const ends = new CopyEnds({ journalBytes: 2_000 });
  ends.ask({ type: "peer-reseed", dryRun: false }, () => ends.commit(set("a", 900)));
  expect(ends.sending.problem?.next).toContain("raise peers.journal");
  expectEqual(ends.pass(500));
  expect(ends.sending.problem).toBeNull();
});
