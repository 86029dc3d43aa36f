/** The replication log and scans in every store, and a standby's copies in memory and in SQLite. */
import { existsSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { adoptRestored, SqliteCopies, type CopiesOptions } from "../../src/adapters/sqlite/copies.ts";
import { StoredCopies } from "../../src/adapters/store/stored-copies.ts";
import { StoredState } from "../../src/adapters/store/stored-state.ts";
import { cursorAfter, firstCursor } from "../../src/core/copy/sender-state.ts";
import { readOrThrow } from "../../src/core/kernel/bytes.ts";
import type { LogEntry, ScanCursor, ScanQuery } from "../../src/core/protocol/copy.ts";
import type {
  CopyOperation,
  CopyOutcome,
  LoadPage,
  LoadQuery,
  ScanPage,
  Write,
} from "../../src/core/protocol/durable.ts";
import { decodeWrites } from "../../src/core/wire/writes.ts";
import { contentOf } from "../support/copy-ends.ts";
import { idOf, runOf, runWrite, settingWrite, signatures, writesOfAllKinds } from "../support/durable-writes.ts";
import { memoryDisk, simulatedDisk, sqliteDisk } from "../support/store-disks.ts";
import { tempFolder } from "../support/temp-folder.ts";
import { startJoinedThread } from "../support/joined-code.ts";

function entryOf(number: number): LogEntry {
  const position = { number, digest: "ab".repeat(16), timeline: "cd".repeat(8), wallMs: number };
  return { position, offset: number * 20_000, bytes: new Uint8Array(number) };
}
const logWrite = (at: number, number = 0, offset = 0): Write => ({
  type: "log",
  entry: entryOf(at),
  keepFrom: { number, offset },
});

test.each([memoryDisk, simulatedDisk, sqliteDisk])("store %#: log and scans", async (createDisk) => {
  const disk = createDisk();
  const opened = await disk.open();
  const load = async (query: LoadQuery, ...before: Write[]): Promise<LoadPage> => {
    if (before.length > 0) opened.store.commit(before, () => undefined);
    const page = new Promise<LoadPage>((done) => opened.store.load(query, done));
    await opened.settle();
    return page;
  };
  const log = { type: "log", from: 0, to: 9 } as const;
  const entries = (...numbers: number[]): LoadPage => ({ type: "log", entries: numbers.map(entryOf) });
  expect(await load(log, ...writesOfAllKinds())).toEqual(entries());
  expect(await load(log, ...[1, 2, 3, 4].map((at) => logWrite(at)))).toEqual(entries(1, 2, 3));
  expect(await load({ ...log, to: 3 }, logWrite(5, 2), logWrite(6))).toEqual(entries(2, 3));
  expect(await load(log, logWrite(7, 2, 100_001))).toEqual(entries(6, 7));
  const scanned = new StoredState();
  const written = new StoredState();
  written.apply(writesOfAllKinds());
  for (let cursor: ScanCursor | null = firstCursor; cursor !== null;) {
    const page = await load({ type: "scan", ...cursor, limit: 2, heldSinceMs: 0 });
    if (page.type !== "scan") throw new Error(`${cursor.table} is ${page.type}`);
    scanned.apply(writesIn(page));
    cursor = cursorAfter(cursor, page.next);
  }
  expect(contentOf(scanned)).toEqual(contentOf(written));
  const recent = await load({ type: "scan", table: "runs", after: "", limit: 9, heldSinceMs: 4 });
  expect(writesIn(recent)).toHaveLength(2);
  await opened.close();
  const again = await disk.open();
  expect(again.saved.log).toEqual({ position: entryOf(7).position, end: 140_087 });
  await again.close();
});

test.each([memoryDisk, simulatedDisk, sqliteDisk])(
  "store %#: a page of a scan ends at its size",
  async (createDisk) => {
    const opened = await createDisk().open();
    const large = "x".repeat(900);
    const records = [1, 2, 3, 4].flatMap((at) => [
      settingWrite(`s${at}`, large),
      runWrite("x", runOf(at, { error: large })),
    ]);
    opened.store.commit(records, () => undefined);
    for (const table of ["settings", "runs"] as const) {
      const scan = async (over: Partial<ScanQuery>): Promise<ScanPage> => {
        const query = { type: "scan", table, after: "", limit: 9, heldSinceMs: 0, ...over } as const;
        const loading = new Promise<LoadPage>((done) => opened.store.load(query, done));
        await opened.settle();
        return (await loading) as ScanPage;
      };
      const first = await scan({ bytesMax: 2_000 });
      expect(first).toEqual({ ...(await scan({ limit: 3 })), limit: 3 });
      const rest = await scan({ after: first.next ?? "", bytesMax: 2_000 });
      expect([...writesIn(first), ...writesIn(rest)]).toEqual(writesIn(await scan({})));
      expect(rest.next).toBeNull();
    }
    await opened.close();
  },
);

/** The writes of a page, as a standby gets them. */
function writesIn(page: LoadPage): readonly Write[] {
  if (page.type !== "scan") throw new Error(`the page is ${page.type}`);
  return page.writes.flatMap((write) =>
    write.type === "encoded" ? readOrThrow(decodeWrites(write.bytes, signatures)) : [write],
  );
}

type Perform = (operation: CopyOperation) => Promise<CopyOutcome> | CopyOutcome;
const bolt = idOf("one");

async function expectSeedsBeside(perform: Perform): Promise<void> {
  const holding = (name: string): object => ({ saved: { settings: new Map([[name, ""]]) } });
  const finish = { type: "finish-seed", writes: [logWrite(1)], keepsPrevious: true } as const;
  const seed = async (name: string): Promise<void> => {
    await perform({ type: "begin-seed" });
    await perform({ type: "commit", to: "seed", writes: [settingWrite(name, "")] });
  };
  expect(await perform({ type: "open" })).toMatchObject({ saved: null });
  await seed("first");
  expect(await perform(finish)).toMatchObject(holding("first"));
  await seed("broken off");
  expect(await perform({ type: "open" })).toMatchObject(holding("first"));
  expect(await perform(finish)).toMatchObject({ type: "failed" });
  await seed("second");
  expect(await perform(finish)).toMatchObject(holding("second"));
}

test("SB-9 in memory a seed replaces the copy only when it is finished", async () => {
  const copies = new StoredCopies();
  await expectSeedsBeside((operation) => copies.perform(bolt, operation));
});

function inSqlite(folder: string, more: Partial<CopiesOptions> = {}): Perform {
  const options = { verifier: signatures, startThread: startJoinedThread, ...more };
  const copies = new SqliteCopies({ folder, self: idOf("two"), databaseFile: join(folder, "vigo.db"), ...options });
  onTestFinished(() => copies.close());
  return (operation) => new Promise((done) => copies.perform(bolt, operation, done));
}

test("SB-11 a seed that does not fit gives its room back, and waits for more", async () => {
  const folder = tempFolder();
  const disk = { free: Infinity, asked: 0 };
  const perform = inSqlite(folder, { hasRoomFor: (_, bytes) => (disk.asked = bytes) <= disk.free });
  await perform({ type: "begin-seed" });
  disk.free = 0;
  expect(await perform({ type: "commit", to: "seed", writes: [logWrite(1)] })).toMatchObject({ why: "full" });
  expect(readdirSync(folder)).toEqual([]);
  disk.free = disk.asked;
  expect(await perform({ type: "begin-seed" })).toMatchObject({ why: "full" });
  disk.free += 10_000_000;
  expect(await perform({ type: "begin-seed" })).toMatchObject({ type: "done" });
});

test("SB-9 in SQLite too; its files are the owner's alone, and a damaged copy is set aside", async () => {
  const folder = tempFolder();
  const perform = inSqlite(folder);
  await expectSeedsBeside(perform);
  for (const name of readdirSync(folder)) expect(statSync(join(folder, name)).mode & 0o777).toBe(0o600);
  await perform({ type: "close" });
  writeFileSync(join(folder, `${bolt}.db`), "torn");
  expect(await perform({ type: "open" })).toMatchObject({ saved: null });
  expect(readdirSync(folder).sort()).toEqual([`${bolt}.db.damaged`, `${bolt}.db.previous`]);
});

test("ST-19 a copy that lacks acknowledged commits says so until its primary sends more", async () => {
  const folder = tempFolder();
  const options = { verifier: signatures, startThread: startJoinedThread };
  const copies = new SqliteCopies({ folder, self: idOf("two"), databaseFile: join(folder, "vigo.db"), ...options });
  onTestFinished(() => copies.close());
  const lostAfter = async (operation: CopyOperation): Promise<number | undefined> => {
    await new Promise((done) => copies.perform(bolt, operation, done));
    return copies.kept()[0]?.lostCommits;
  };
  await lostAfter({ type: "begin-seed" });
  await lostAfter({ type: "finish-seed", writes: [logWrite(1)], keepsPrevious: false });
  const older = readFileSync(join(folder, `${bolt}.db`));
  await lostAfter({ type: "commit", to: "copy", writes: [logWrite(2), logWrite(3)] });
  await lostAfter({ type: "close" });
  writeFileSync(join(folder, `${bolt}.db`), older);
  expect(await lostAfter({ type: "open" })).toBe(2);
  expect(await lostAfter({ type: "commit", to: "copy", writes: [logWrite(2)] })).toBe(0);
});

test.each([
  ["", "-wal"],
  [".previous", "-wal"],
  [".previous", ".previous-wal"],
])("SB-24 a restored database takes its place from vigo.db%s and vigo.db%s", (file, wal) => {
  const path = join(tempFolder(), "vigo.db");
  for (const [end, text] of Object.entries({ [file]: "old", [wal]: "wal", ".restored": "new" }))
    writeFileSync(path + end, text);
  expect(adoptRestored(path)).toBe(true);
  expect(adoptRestored(path)).toBe(false);
  expect(existsSync(`${path}-wal`)).toBe(false);
  expect(["", ".previous", ".previous-wal"].map((end) => readFileSync(path + end, "utf8"))).toEqual([
    "new",
    "old",
    "wal",
  ]);
});
