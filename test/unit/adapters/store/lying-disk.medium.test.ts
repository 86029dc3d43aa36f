/** A disk that loses what it has confirmed, and other processes that change a database under its server. */
import { copyFileSync, mkdirSync, readFileSync, renameSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { forgetLosses, judgeStart, tallyFile } from "../../../../src/adapters/backup/losses.ts";
import { reserveBytesFor } from "../../../../src/adapters/os/reserve.ts";
import { DiskReader } from "../../../../src/adapters/sqlite/disk-reading.ts";
import { LiveCopy } from "../../../../src/adapters/sqlite/live-copy.ts";
import type { SqliteStore } from "../../../../src/adapters/sqlite/store.ts";
import { loadTally } from "../../../../src/adapters/sqlite/tally.ts";
import { JournalWriter } from "../../../../src/core/bolt/journal-writer.ts";
import type { StoreFailure, Write } from "../../../../src/core/protocol/durable.ts";
import { rowWrite, runOf, runWrite, settingWrite, someRows } from "../../../support/durable-writes.ts";
import { openDatabaseAt } from "../../../support/store-disks.ts";
import { tempFolder } from "../../../support/temp-folder.ts";
import { spaceResult } from "../../../../src/adapters/checks/disk-readings.ts";

const rows = someRows(1).map(rowWrite);

function commit({ store }: SqliteStore, ...writes: Write[]): Promise<StoreFailure | null> {
  return new Promise((done) => store.commit(writes, done));
}

async function open(dataDir: string): Promise<SqliteStore> {
  mkdirSync(join(dataDir, "bolt"), { recursive: true });
  const database = await openDatabaseAt(join(dataDir, "vigo.db"), { tally: { file: tallyFile(dataDir), isOwn: true } });
  onTestFinished(database.close);
  return database;
}

async function start(dataDir: string): Promise<ReturnType<typeof judgeStart>> {
  const database = await open(dataDir);
  const judged = judgeStart(dataDir, database, loadTally(tallyFile(dataDir)), 7);
  await commit(database, settingWrite("started", ""));
  await database.close();
  return judged;
}

/** A running database whose file has one commit, and whose log has two more. */
async function running(): Promise<{ dataDir: string; path: string; database: SqliteStore }> {
  const dataDir = tempFolder();
  const database = await open(dataDir);
  await commit(database, ...rows);
  await database.copyTo(join(dataDir, "older"));
  await commit(database, settingWrite("a", "first value"));
  await commit(database, runWrite("web", runOf(1, { error: "a failure" })));
  return { dataDir, path: join(dataDir, "vigo.db"), database };
}

/** The files as a crash would leave them. */
function crashed(dataDir: string): string {
  const image = tempFolder();
  mkdirSync(join(image, "bolt"));
  for (const name of ["vigo.db", "vigo.db-wal", "bolt/acknowledged"])
    copyFileSync(join(dataDir, name), join(image, name));
  return image;
}

function flip(path: string, find: (bytes: Buffer) => number): void {
  const bytes = readFileSync(path);
  const at = find(bytes);
  bytes.writeUInt8(bytes.readUInt8(at) ^ 1, at);
  writeFileSync(path, bytes, { flag: "r+" });
}

test("ST-19 a start without the end of its log records the loss, and keeps it over further starts", async () => {
  const { dataDir } = await running();
  expect((await start(crashed(dataDir))).losses.writes).toBeNull();
  const harms = [
    [2, (log: string) => rmSync(log)],
    [2, (log: string) => flip(log, () => 100)],
    [1, (log: string) => truncateSync(log, readFileSync(log).length - 1)],
  ] as const;
  let image = "";
  for (const [commits, harm] of harms) {
    image = crashed(dataDir);
    harm(join(image, "vigo.db-wal"));
    const { losses, saved } = await start(image);
    expect(losses.writes).toMatchObject({ commits, foundMs: 7 });
    expect(JournalWriter.initial(saved.settings).head.seq).toBe(1);
  }
  expect((await start(image)).losses.writes).not.toBeNull();
  forgetLosses(image);
  expect((await start(image)).losses.writes).toBeNull();
});

test("ST-19 a release without a tally, an empty database and a torn tally raise no false alarm", async () => {
  const { dataDir, path, database } = await running();
  await database.close();
  const earlier = await openDatabaseAt(path);
  await commit(earlier, settingWrite("b", ""));
  await earlier.close();
  renameSync(path, `${path}.aside`);
  expect((await start(dataDir)).losses.writes).toBeNull();
  expect(loadTally(tallyFile(dataDir))?.count).toBe(3);
  renameSync(`${path}.aside`, path);
  expect((await start(dataDir)).losses.writes).toBeNull();
  writeFileSync(tallyFile(dataDir), "9", { flag: "r+" });
  expect(loadTally(tallyFile(dataDir))).toBeNull();
});

test.each([
  ["deleted", (path: string) => rmSync(path)],
  ["replaced", (path: string) => renameSync(join(path, "..", "older"), path)],
  ["cut", (path: string) => truncateSync(`${path}-wal`, 5_000)],
  ["log-deleted", (path: string) => rmSync(`${path}-wal`)],
])("ST-20 nothing is acknowledged after the fault %s, and only a deleted log heals", async (fault, harm) => {
  const { dataDir, path, database } = await running();
  harm(path);
  expect(await commit(database, settingWrite("b", ""))).toBe("fsync");
  expect(await database.look()).toMatchObject({ fault });
  expect((await database.checkRecovery()) === null).toBe(fault === "log-deleted");
  await database.close();
  if (fault === "log-deleted") expect((await start(dataDir)).losses.writes).toBeNull();
});

test("ST-21 a reading finds a damaged run, a damaged setting, and an older file, while commits go on", async () => {
  const { dataDir, path, database } = await running();
  const [reading, failure] = await Promise.all([database.read(true), commit(database, settingWrite("b", ""))]);
  expect({ reading, failure }).toEqual({ reading: { type: "read", damagedRecords: 0 }, failure: null });
  expect(await database.look()).toMatchObject({ foreignWrites: 0 });
  flip(path, (bytes) => bytes.lastIndexOf("a failure"));
  expect(await database.read(false)).toEqual({ type: "read", damagedRecords: 1 });
  flip(path, (bytes) => bytes.indexOf("first value"));
  expect(await database.read(false)).toMatchObject({
    type: "damaged",
    why: expect.stringContaining("of setting") as string,
  });
  writeFileSync(path, readFileSync(join(dataDir, "older")), { flag: "r+" });
  expect(await database.read(false)).toEqual({ type: "older" });
  expect(await database.isMixed()).toBe(true);
});

test("ST-21 SB-11 a reading does not take the room that a standby's copies need to go on", async () => {
  const path = join(tempFolder(), "vigo.db");
  const sizeBytes = 2 ** 40;
  const space = { sizeBytes, freeBytes: 4_096 + 2 * reserveBytesFor(sizeBytes) };
  const reader = new DiskReader({
    path,
    copy: new LiveCopy(path, () => Promise.resolve(null)),
    look: () => Promise.resolve({ fault: null, foreignWrites: 0, count: 0, fileCount: 0, bytes: 4_096, space }),
    inspect: () => Promise.resolve(null),
  });
  expect(await reader.read(false)).toEqual({ type: "unread", why: "that needs 193 MiB of free space" });
});

test.each([
  [100, 11, "ok"],
  [100, 9, "warning"],
  [100, 0.9, "failed"],
  [1_000, 21, "ok"],
  [4_000, 70, "warning"],
  [0.4, 0.004, "failed"],
])("a disk of %d GiB with %d GiB free is %s", (size, free, result) => {
  expect(spaceResult({ sizeBytes: size * 2 ** 30, freeBytes: free * 2 ** 30 })).toBe(result);
});
