/**
 * What every store must do, whatever stands behind it (ST-1 to ST-6). Run by store.medium.test.ts over memory,
 * SQLite in real files and the simulated disk.
 */
import * as fc from "fast-check";
import { expect, onTestFinished, test } from "vitest";
import type { StorePort } from "../../src/core/driver/ports.ts";
import {
  envoySettings,
  type StoredRun,
  type LoadPage,
  type LoadQuery,
  type StoredRunQuery,
  type SavedState,
  type StoreFailure,
  type Write,
} from "../../src/core/protocol/durable.ts";
import { keptEntrySetting } from "../../src/core/protocol/kept-journals.ts";
import { pageSetting, savedPages } from "../../src/core/protocol/removals.ts";
import { StoredState } from "../../src/adapters/store/stored-state.ts";
import { chainEntry, entriesAfter, fieldText } from "../../src/core/protocol/journal-chain.ts";
import { emptyHead, type JournalQuery, type JournalRecord } from "../../src/core/protocol/journal.ts";
import {
  envoyIdOfName,
  evidenceIn,
  policyWrite,
  presenceWrite,
  runOf,
  runWrite,
  envoyWrites,
  evidenceWrite,
  genesisOf,
  idOf,
  highWaterWrite,
  profileOf,
  rowWrite,
  settingWrite,
  someRows,
  unprovenAdmit,
} from "../support/durable-writes.ts";
import { firstPlacement } from "../../src/core/fleet-model/placement.ts";
import { keyOf } from "../support/toy-signatures.ts";
import type { Hostname } from "../../src/core/pattern/hostname.ts";

/** One life of a store. */
export interface OpenedStore {
  readonly store: StorePort;
  readonly saved: SavedState;
  /** Lets time pass until every call so far has its outcome. */
  settle(): Promise<void>;
  /** Begins the orderly end without waiting for it. */
  beginClose(): void;
  /** Ends it in order. */
  close(): Promise<void>;
}

/** One disk: each opening finds what the one before left. */
export interface StoreDisk {
  open(): Promise<OpenedStore>;
  /** Ways to make the disk fail from now on, by the failure that commits should have. */
  readonly faults: Readonly<Partial<Record<StoreFailure, () => void>>>;
}

const rows = someRows(40);

/** Declares the suite for one kind of store; `createDisk` gives a fresh disk, called inside a test. */
export function storeContract(name: string, createDisk: () => StoreDisk, faults: readonly StoreFailure[]): void {
  test(`ST-1 ${name}: outcomes come once, after the call, and in the order of the calls`, async () => {
    const opened = await openOn(createDisk());
    const order: string[] = [];
    for (let at = 0; at < 50; at++) {
      opened.store.commit([settingWrite("a", String(at))], (failure) => order.push(`commit ${at} ${failure}`));
      if (at % 7 === 0) opened.store.load(everything, () => order.push(`load ${at}`));
    }
    expect(order).toEqual([]);
    await opened.settle();
    const commits = Array.from({ length: 50 }, (_, at) =>
      at % 7 === 0 ? [`commit ${at} null`, `load ${at}`] : [`commit ${at} null`],
    );
    expect(order).toEqual(commits.flat());
  });

  test(`ST-1 ${name}: a commit made while an outcome is told comes later, and an empty one counts`, async () => {
    const opened = await openOn(createDisk());
    const order: string[] = [];
    opened.store.commit([settingWrite("a", "1")], () => {
      order.push("first");
      opened.store.commit([], () => order.push("nested"));
      order.push("still first");
    });
    opened.store.commit([settingWrite("a", "2")], () => order.push("second"));
    await opened.settle();
    await opened.settle();
    expect(order).toEqual(["first", "still first", "second", "nested"]);
  });

  test(`${name}: the last write of a name wins`, async () => {
    const disk = createDisk();
    const opened = await openOn(disk);
    commitAll(opened.store, [settingWrite("a", "1"), settingWrite("b", "1")], [settingWrite("a", "2")]);
    commitAll(opened.store, [settingWrite("b", "2"), settingWrite("b", "3")], [settingWrite("", "")]);
    const { settings } = await reopened(disk, opened);
    expect(settings).toEqual(new Map(Object.entries({ a: "2", b: "3", "": "" })));
  });

  test(`GR-3 ${name}: who begins anew loses rows and profiles, and nothing else`, async () => {
    const disk = createDisk();
    const opened = await openOn(disk);
    const [first, second, third] = rows.slice(0, 3).map(rowWrite) as [Write, Write, Write];
    commitAll(
      opened.store,
      [first, second],
      [{ type: "profile", profile: profileOf("x") }, highWaterWrite("x", 5, 10)],
    );
    commitAll(opened.store, [settingWrite("a", "1"), { type: "reset" }, third]);
    const saved = await reopened(disk, opened);
    expect(saved.rows).toEqual(rows.slice(2, 3));
    expect(saved.profiles).toEqual([]);
    expect(saved.highWater.length).toBe(1);
    expect(saved.settings.get("a")).toBe("1");
  });

  test(`ST-2 ${name}: a high-water mark only rises (T16)`, async () => {
    const disk = createDisk();
    const opened = await openOn(disk);
    commitAll(opened.store, [highWaterWrite("x", 5, 10), highWaterWrite("y", 1, Number.MAX_SAFE_INTEGER)]);
    commitAll(opened.store, [highWaterWrite("x", 5, 9)], [highWaterWrite("x", 4, 99)], [highWaterWrite("z", 1, 1)]);
    commitAll(opened.store, [highWaterWrite("z", 2, 0)]);
    const { highWater } = await reopened(disk, opened);
    expect(sortedByText(highWater)).toEqual(
      sortedByText([
        { author: idOf("x"), incarnation: 5, number: 10 },
        { author: idOf("y"), incarnation: 1, number: Number.MAX_SAFE_INTEGER },
        { author: idOf("z"), incarnation: 2, number: 0 },
      ]),
    );
  });

  test(`ST-2 ${name}: a profile gives way only to a higher one, or to one of another spanner`, async () => {
    const disk = createDisk();
    const opened = await openOn(disk);
    const put = (profile: ReturnType<typeof profileOf>): Write => ({ type: "profile", profile });
    const high = profileOf("x", { incarnation: 7, seq: 3 });
    const moved = profileOf("y", { genesis: genesisOf("other"), seq: 1 });
    const termed = profileOf("z", { term: 1, incarnation: 1 });
    commitAll(opened.store, [put(profileOf("x", { incarnation: 7, seq: 2 })), put(high)]);
    commitAll(opened.store, [put(profileOf("x", { incarnation: 6, seq: 9 }))], [put(profileOf("y", { seq: 8 }))]);
    commitAll(opened.store, [put(moved), put(termed), put(profileOf("z", { incarnation: 9 }))]);
    const tied = ["1", "2", "3"].map((softwareVersion) => profileOf("w", { softwareVersion }));
    commitAll(opened.store, tied.map(put));
    commitAll(opened.store, [...tied].reverse().map(put));
    const { profiles } = await reopened(disk, opened);
    const winner = new StoredState();
    winner.apply(tied.map(put));
    expect(sortedByText(profiles)).toEqual(sortedByText([high, moved, termed, ...winner.saved().profiles]));
  });

  test(`ST-4 ${name}: what a start loads is what was written, rows in the order of their first writing`, async () => {
    const disk = createDisk();
    const opened = await openOn(disk);
    const odd = unprovenAdmit();
    const [first, second, ...others] = [...rows].reverse();
    const text = "line\nzero\0 quote' \"{é漢🜁}";
    commitAll(
      opened.store,
      [second, first, odd].flatMap((row) => (row === undefined ? [] : [rowWrite(row)])),
    );
    commitAll(opened.store, ...others.map((row) => [rowWrite(row)]), [settingWrite("odd", text), ...again(first)]);
    const saved = await reopened(disk, opened);
    expect(saved.rows).toEqual([second, first, odd, ...others]);
    expect(saved.settings.get("odd")).toBe(text);
    const twice = await openOn(disk);
    expect(twice.saved).toEqual(saved);
  });

  test(`ST-4 ${name}: a start loads every page of removals and every setting around them`, async () => {
    const disk = createDisk();
    const opened = await openOn(disk);
    const pages = Array.from({ length: 300 }, (_, slot) => {
      const page = { payload: new Uint8Array(100 + slot).fill(slot), signature: new Uint8Array(64).fill(slot + 1) };
      return [slot, page] as const;
    });
    const others = ["a", "removals", "z"];
    commitAll(
      opened.store,
      pages.map(([slot, page]) => pageSetting(slot, page)),
      others.map((one) => settingWrite(one, one)),
    );
    const saved = await reopened(disk, opened);
    expect([...savedPages(saved)]).toEqual(pages);
    expect(others.map((one) => saved.settings.get(one))).toEqual(others);
  });

  test(`ST-4 ${name}: of an envoy the last record stays, whatever its state`, async () => {
    for (const write of envoyWrites()) {
      const disk = createDisk();
      const opened = await openOn(disk);
      commitAll(opened.store, envoyWrites(), [write]);
      const { envoys } = await reopened(disk, opened);
      expect(envoys).toEqual([{ record: write.record, assignment: write.assignment }]);
    }
  });

  test(`${name}: evidence is bounded, the oldest goes, queries give the newest, oldest first (T24)`, async () => {
    const disk = createDisk();
    const opened = await openOn(disk);
    const writes = Array.from({ length: 1_050 }, (_, at) => evidenceWrite(at % 3 === 0 ? "x" : "y", at));
    for (let at = 0; at < writes.length; at += 70) commitAll(opened.store, writes.slice(at, at + 70));
    const seen = await load(opened, everything);
    expect(evidenceIn(seen).map(({ wallMs }) => wallMs)).toEqual(Array.from({ length: 1_000 }, (_, at) => at + 50));
    const few = await load(opened, { type: "evidence", about: idOf("x"), limit: 3 });
    expect(evidenceIn(few)).toEqual(
      [1_041, 1_044, 1_047].map((at) => ({ about: idOf("x"), wallMs: at, text: `seen ${at}` })),
    );
    expect(evidenceIn(await load(opened, { type: "evidence", about: idOf("nobody"), limit: 3 }))).toEqual([]);
    expect(evidenceIn(await load(opened, { type: "evidence", about: null, limit: 0 }))).toEqual([]);
    await opened.close();
    expect(await load(await openOn(disk), everything)).toEqual(seen);
  });

  test(`ST-4 ${name}: of an envoy the newest health and presence stay`, async () => {
    const disk = createDisk();
    const opened = await openOn(disk);
    const last = runWrite("x", runOf(2, { counts: { ok: 0, changed: 0, failed: 1, skipped: 0 } }));
    commitAll(opened.store, [runWrite("x", runOf(1)), runWrite("y", runOf(7))], [last]);
    commitAll(opened.store, [presenceWrite("x", 4), presenceWrite("y", 3)], [presenceWrite("x", 6)]);
    const { health, presence } = await reopened(disk, opened);
    const expected = [last, runWrite("y", runOf(7))].map((write) => ({ envoy: write.envoy, health: write.health }));
    expect(sortedByText(health)).toEqual(sortedByText(expected));
    const seen = [presenceWrite("x", 6), presenceWrite("y", 3)];
    expect(sortedByText(presence)).toEqual(
      sortedByText(seen.map((write) => ({ envoy: write.envoy, presence: write.presence }))),
    );
  });

  test(`${name}: a forgotten envoy loses its record, health, presence and settings`, async () => {
    const disk = createDisk();
    const opened = await openOn(disk);
    const writesOf = (key: string): Write[] => {
      const { envoy } = presenceWrite(key, 1);
      const state = { type: "moved", to: firstPlacement(keyOf("east")), agent: "arrived" } as const;
      const record = { envoy, hostname: key as Hostname, placedBy: "route", token: null, state } as const;
      const settings = Object.values(envoySettings(envoy)).map((setting) => settingWrite(setting, "1"));
      return [{ type: "envoy", record, assignment: null }, runWrite(key, runOf(1)), presenceWrite(key, 1), ...settings];
    };
    const x = presenceWrite("x", 1).envoy;
    const y = presenceWrite("y", 1).envoy;
    commitAll(opened.store, [...writesOf("x"), ...writesOf("y")], [{ type: "forget", envoy: x }]);
    const { envoys, health, presence, settings } = await reopened(disk, opened);
    expect([...envoys.map(({ record }) => record), ...health, ...presence].map(({ envoy }) => envoy)).toEqual([
      y,
      y,
      y,
    ]);
    expect([...settings.keys()].sort()).toEqual(Object.values(envoySettings(y)).sort());
  });

  test(`EP-110 ${name}: last names come with runs and find them, and a start does not load them`, async () => {
    const disk = createDisk();
    const opened = await openOn(disk);
    const x = presenceWrite("x", 1).envoy;
    const y = presenceWrite("y", 1).envoy;
    const hostname = "12345678-1234567890123456.web.com";
    const names = [x, y].map((key) => settingWrite(`last-name/${key}`, `${hostname} IP-7.internal 10.0.0.71`));
    commitAll(opened.store, [runWrite("x", runOf(1)), runWrite("z", runOf(1)), ...names, settingWrite("later", "1")]);
    const any = { envoy: null, number: null, status: null, sinceMs: null, beforeMs: null, after: null };
    const runsOf = (lastName: string) => load(opened, { type: "runs", ...any, lastName, outcomes: false, limit: 9 });
    const lastNames = new Map([[x, { envoy: x, hostname, own: { nodename: "IP-7.internal", address: "10.0.0.71" } }]]);
    for (const text of [hostname, hostname.slice(0, 25), "ip-7", "10.0.0.71", x.slice(0, 10)])
      expect(await runsOf(text), text).toMatchObject({ runs: [{ envoy: x }], lastNames });
    for (const text of ["10.0.0.7", "web", "%", "'"]) expect(await runsOf(text), text).toMatchObject({ runs: [] });
    const unused = () => load(opened, { type: "unused-names", after: "", limit: 2 });
    expect(await unused()).toMatchObject({ keys: [y], next: x > y ? x : y });
    commitAll(opened.store, [settingWrite(`last-name/${y}`, "")]);
    expect(await unused()).toMatchObject({ keys: [], next: null });
    expect([...(await reopened(disk, opened)).settings.keys()]).toEqual(["later"]);
  });

  test(`${name}: the journal forgets its oldest entries, and is read both ways in pages`, async () => {
    const opened = await openOn(createDisk());
    const all: JournalRecord[] = [];
    for (let at = 1; at <= 40; at++) {
      const draft = { kind: "event", verb: at % 2 === 0 ? "even" : "odd", detail: `\0${"€".repeat(900)}` } as const;
      all.push(chainEntry(all.at(-1) ?? emptyHead, draft, at));
    }
    commitAll(
      opened.store,
      all.map((record) => ({ type: "journal", record, forgetUpTo: record.seq - 38 })),
    );
    const page = (over: Partial<JournalQuery>): Promise<unknown> => load(opened, { ...entriesAfter(0), ...over });
    expect(await page({})).toMatchObject({ records: all.slice(2, 21), more: true });
    expect(await page({ isForward: false, after: 9, limit: 2 })).toMatchObject({ records: [all[7], all[6]] });
    const filter = { sinceMs: 6, beforeMs: 10, containing: [fieldText("verb", "even")] };
    expect(await page(filter)).toMatchObject({ records: [all[5], all[7]], more: false });
    expect(await page({ anyOf: ['"wallms":6,', '"seq":9,'] })).toMatchObject({ records: [all[5], all[8]] });
  });

  test(`${name}: a replica is read across the end of its ring, is copied, and is not loaded at a start`, async () => {
    const disk = createDisk();
    const opened = await openOn(disk);
    const all: JournalRecord[] = [];
    for (let at = 1; at <= 300; at++) {
      const draft = { kind: "event", verb: at % 2 === 0 ? "even" : "odd", detail: "€" } as const;
      all.push(chainEntry(all.at(-1) ?? { ...emptyHead, seq: 99_997 }, draft, at));
    }
    // The sixth entry is what an earlier replica has left at this place.
    const entries = all.map((record, at) => keptEntrySetting(at === 5 ? 1 : 33, record));
    commitAll(opened.store, [...entries, settingWrite("a", "1"), settingWrite("z", "2")]);
    const replica = { id: 33, from: 99_999, to: 100_005 };
    const page = (over: Partial<JournalQuery>): Promise<unknown> =>
      load(opened, { ...entriesAfter(0), ...over, shelf: replica });
    const of = (...places: number[]): unknown[] => places.map((at) => all[at]);
    expect(await page({})).toEqual({ type: "journal", records: of(1, 2, 3, 4, 6, 7), more: false });
    expect(await page({ isForward: false, after: 100_002, limit: 2 })).toMatchObject({ records: of(3, 2), more: true });
    const filter = { sinceMs: 3, beforeMs: 8, containing: [fieldText("verb", "odd")], anyOf: ["odd"] };
    expect(await page(filter)).toMatchObject({ records: of(2, 4, 6), more: false });
    const scan = { type: "scan", table: "settings", after: "", limit: 500, heldSinceMs: 0 } as const;
    expect(await load(opened, scan)).toHaveProperty("writes.length", 302);
    expect([...(await reopened(disk, opened)).settings.keys()]).toEqual(["a", "z"]);
  });

  test(`${name}: policies are kept by digest until they are dropped, and read in parts`, async () => {
    const disk = createDisk();
    const opened = await openOn(disk);
    const first = policyWrite(1, 70_000);
    const second = policyWrite(2, 5);
    commitAll(opened.store, [first, second], [policyWrite(3, 9)], [{ ...second, bytes: null }, policyWrite(4, 0)]);
    const part = { type: "policy", digest: first.digest, from: 65_536, limit: 65_536 } as const;
    const bytes = first.bytes?.slice(65_536) ?? null;
    expect(await load(opened, part)).toEqual({ type: "policy", bytes, length: 70_000 });
    const past = { type: "policy", bytes: new Uint8Array(0), length: 70_000 };
    expect(await load(opened, { ...part, from: 80_000 })).toEqual(past);
    expect(await load(opened, { ...part, digest: second.digest })).toEqual({ type: "policy", bytes: null, length: 0 });
    const { policies } = await reopened(disk, opened);
    const kept = [first, policyWrite(3, 9), policyWrite(4, 0)];
    expect(policies).toEqual(kept.map(({ digest, bytes: held }) => ({ digest, bytes: held })));
  });

  test(`${name}: runs are found by envoy, number, status and time, the newest first, in pages`, async () => {
    const opened = await openOn(createDisk());
    const failing = { ok: 1, changed: 0, failed: 1, skipped: 0 };
    const outcomes = [{ id: "file /etc/motd", result: "failed", detail: "no space" }] as const;
    const writes = Array.from({ length: 60 }, (_, at) =>
      runWrite(["x", "y", "z"][at % 3] ?? "x", runOf(at + 1, at % 4 === 0 ? { counts: failing, outcomes } : {})),
    );
    for (const write of writes) commitAll(opened.store, [write]);
    const numbers = async (query: Partial<StoredRunQuery>): Promise<readonly number[]> =>
      runsIn(await load(opened, { ...anyRuns, ...query })).map(({ run }) => run.number);
    expect(await numbers({ limit: 3 })).toEqual([60, 59, 58]);
    expect(await numbers({ envoy: envoyIdOfName("x"), limit: 3 })).toEqual([58, 55, 52]);
    expect(await numbers({ envoy: envoyIdOfName("x"), number: 55 })).toEqual([55]);
    expect(await numbers({ envoy: envoyIdOfName("nobody") })).toEqual([]);
    expect(await numbers({ status: "degraded", limit: 2 })).toEqual([57, 53]);
    expect(await numbers({ status: "failed" })).toEqual([]);
    expect(await numbers({ newestOnly: true })).toEqual([60, 59, 58]);
    expect(await numbers({ newestOnly: true, status: "degraded" })).toEqual([]);
    expect(await numbers({ sinceMs: 1_010_000, beforeMs: 1_013_000 })).toEqual([12, 11, 10]);
    const [held] = runsIn(await load(opened, { ...anyRuns, number: 57, outcomes: true }));
    expect(held).toEqual({ envoy: writes[56]?.envoy, heldMs: 0, run: writes[56]?.run });
    const paged: number[] = [];
    let after: StoredRunQuery["after"] = null;
    for (let page = 0; page < 20; page++) {
      const found: LoadPage = await load(opened, { ...anyRuns, after, limit: 7 });
      const runs = runsIn(found);
      paged.push(...runs.map(({ run }) => run.number));
      const last = runs.at(-1);
      if (last === undefined || found.type !== "runs" || !found.more) break;
      after = { startedMs: last.run.startedMs, envoy: last.envoy, number: last.run.number };
    }
    expect(paged).toEqual(Array.from({ length: 60 }, (_, at) => 60 - at));
  });

  test(`${name}: a page of runs stays small, whatever agents tell`, async () => {
    const opened = await openOn(createDisk());
    const detail = "x".repeat(2_000);
    const outcomes = Array.from({ length: 12 }, (_, at) => ({ id: `file ${at}`, result: "changed" as const, detail }));
    for (let number = 1; number <= 9; number++) commitAll(opened.store, [runWrite("x", runOf(number, { outcomes }))]);
    const page = await load(opened, { ...anyRuns, outcomes: true });
    expect(runsIn(page).map(({ run }) => run.number)).toEqual([9, 8]);
    expect(page).toHaveProperty("more", true);
    expect(runsIn(await load(opened, anyRuns))).toHaveLength(9);
  });

  test(`${name}: runs are bounded by envoy, and old ones go as others come`, async () => {
    const disk = createDisk();
    const opened = await openOn(disk);
    for (let number = 1; number <= 110; number++) commitAll(opened.store, [runWrite("x", runOf(number), number)]);
    commitAll(opened.store, [runWrite("x", runOf(110, { trigger: "push" }), 110)]);
    const ofX = { ...anyRuns, envoy: envoyIdOfName("x") };
    const runs = runsIn(await load(opened, ofX));
    expect(runs.map(({ run }) => run.number)).toEqual(Array.from({ length: 100 }, (_, at) => 110 - at));
    expect(runs[0]?.run.trigger).toBe("push");
    // Eight at a time, of those taken before 50.
    commitAll(opened.store, [runWrite("y", runOf(1), 200, 50)]);
    expect(runsIn(await load(opened, ofX)).at(-1)?.run.number).toBe(19);
    for (let number = 2; number < 9; number++) commitAll(opened.store, [runWrite("y", runOf(number), 200, 50)]);
    expect(runsIn(await load(opened, ofX)).at(-1)?.run.number).toBe(50);
    await opened.close();
    expect(runsIn(await load(await openOn(disk), ofX)).at(-1)?.run.number).toBe(50);
  });

  test(`ST-5 ${name}: a query sees what was committed before it and nothing after`, async () => {
    const opened = await openOn(createDisk());
    const counts: number[] = [];
    for (let at = 1; at <= 5; at++) {
      opened.store.commit([evidenceWrite("x", at)], () => undefined);
      opened.store.load(everything, (page) => counts.push(evidenceIn(page).length));
    }
    await opened.settle();
    expect(counts.every((count, at) => count > at)).toBe(true);
    expect(counts[4]).toBe(5);
  });

  test(`${name}: the end lets what was asked come to its outcome, and what comes after fails`, async () => {
    const disk = createDisk();
    const opened = await openOn(disk);
    const order: string[] = [];
    const put = (value: string): void =>
      opened.store.commit([settingWrite("a", value)], (failure) => order.push(`${value} ${failure}`));
    put("before");
    opened.beginClose();
    put("after");
    expect(order).toEqual([]);
    await opened.close();
    put("long after");
    opened.store.load(everything, () => order.push("loaded"));
    await opened.settle();
    expect(order).toEqual(["before null", "after stopped", "long after stopped", "loaded"]);
    expect((await openOn(disk)).saved.settings.get("a")).toBe("before");
  });

  for (const fault of faults) {
    test(`ST-6 ${name}: after ${fault} all fail, queries go on, what was told stays (T52, T53)`, async () => {
      const disk = createDisk();
      const opened = await openOn(disk);
      commitAll(opened.store, [settingWrite("told", "yes"), evidenceWrite("x", 1)]);
      await opened.settle();
      disk.faults[fault]?.();
      const big = "x".repeat(12_000_000);
      const failures: (StoreFailure | null)[] = [];
      const put = (value: string): void =>
        opened.store.commit([settingWrite("late", value)], (failure) => failures.push(failure));
      for (const value of [big, "small", "smaller"]) {
        put(value);
        await opened.settle();
      }
      put("in one go");
      put("with this");
      await opened.settle();
      expect(failures).toEqual([fault, fault, fault, fault, fault]);
      expect(evidenceIn(await load(opened, everything))).toHaveLength(1);
      const { settings } = await reopened(disk, opened);
      expect(settings.get("told")).toBe("yes");
    });
  }

  test(`ST-2 ST-3 ${name}: any batches leave what the model leaves`, async () => {
    await fc.assert(
      fc.property(fc.array(fc.array(anyWrite, { maxLength: 6 }), { maxLength: 12 }), async (batches) => {
        const disk = createDisk();
        const opened = await disk.open();
        const model = new StoredState();
        commitAll(opened.store, ...batches);
        for (const batch of batches) model.apply(batch);
        expect(await load(opened, everything)).toEqual(model.load(everything));
        expect(await load(opened, anyRuns)).toEqual(model.load(anyRuns));
        const saved = await reopened(disk, opened);
        const { rows: expectedRows, profiles, highWater, settings, health, presence, policies } = model.saved();
        expect(sortedByText(saved.policies)).toEqual(sortedByText(policies));
        expect(sortedByText(saved.health)).toEqual(sortedByText(health));
        expect(sortedByText(saved.presence)).toEqual(sortedByText(presence));
        expect(saved.rows).toEqual(expectedRows);
        expect(sortedByText(saved.profiles)).toEqual(sortedByText(profiles));
        expect(sortedByText(saved.highWater)).toEqual(sortedByText(highWater));
        expect([...saved.settings].sort()).toEqual([...settings].sort());
      }),
      { numRuns: name === "SQLite" ? 6 : 200 },
    );
  });
}

/** The query for all runs, without their outcomes. */
const anyRuns: StoredRunQuery = {
  type: "runs",
  envoy: null,
  number: null,
  status: null,
  sinceMs: null,
  beforeMs: null,
  after: null,
  outcomes: false,
  limit: 200,
};

function runsIn(page: LoadPage): readonly StoredRun[] {
  if (page.type !== "runs") throw new Error("a page of something else");
  return page.runs;
}

/** The query for all evidence there is. */
export const everything: LoadQuery = { type: "evidence", about: null, limit: 5_000 };

const names = fc.constantFrom("a", "b", "c");
const small = fc.nat({ max: 3 });
const anyWrite: fc.Arbitrary<Write> = fc.oneof(
  fc.constantFrom(...rows).map(rowWrite),
  fc.tuple(names, small, small).map(([name, incarnation, number]) => highWaterWrite(name, incarnation, number)),
  fc.tuple(names, fc.string({ unit: "grapheme" })).map(([name, value]) => settingWrite(name, value)),
  fc.tuple(names, small).map(([name, number]) => evidenceWrite(name, number)),
  fc.tuple(names, small).map(([name, seenMs]) => presenceWrite(name, seenMs)),
  fc.tuple(small, small).map(([number, length]) => policyWrite(number, length)),
  small.map((number): Write => ({ ...policyWrite(number, 0), bytes: null })),
  fc
    .tuple(names, small, small, small)
    .map(([name, number, held, forget]) => runWrite(name, runOf(number + 1, { tookMs: held }), held, forget)),
  fc.tuple(names, small, small, fc.constantFrom("spanner", "other")).map(([name, incarnation, seq, genesis]): Write => {
    return { type: "profile", profile: profileOf(name, { incarnation, seq, genesis: genesisOf(genesis) }) };
  }),
);

async function openOn(disk: StoreDisk): Promise<OpenedStore> {
  const opened = await disk.open();
  onTestFinished(() => opened.close());
  return opened;
}

/** What a start after an orderly end finds. */
async function reopened(disk: StoreDisk, before: OpenedStore): Promise<SavedState> {
  await before.settle();
  await before.close();
  const after = await disk.open();
  await after.close();
  return after.saved;
}

function commitAll(store: StorePort, ...batches: readonly (readonly Write[])[]): void {
  for (const batch of batches) store.commit(batch, (failure) => expect(failure).toBeNull());
}

async function load(opened: OpenedStore, query: LoadQuery): Promise<LoadPage> {
  let found: LoadPage | undefined;
  opened.store.load(query, (page) => (found = page));
  await opened.settle();
  if (found === undefined) throw new Error("a query has no outcome");
  return found;
}

function again(row: (typeof rows)[number] | undefined): Write[] {
  return row === undefined ? [] : [rowWrite(row)];
}

function sortedByText<T>(items: readonly T[]): readonly T[] {
  return [...items].sort((a, b) => (JSON.stringify(a) < JSON.stringify(b) ? -1 : 1));
}
