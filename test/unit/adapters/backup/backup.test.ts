/** The layers of a backup, each against what can go wrong there. */
import { spawnSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { mkdirSync, readdirSync, readFileSync, statSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { expect, onTestFinished, test } from "vitest";
import { openArchive, writeArchive, type Entry } from "../../../../src/adapters/backup/archive.ts";
import { collect } from "../../../../src/adapters/backup/collect.ts";
import { Passphrase } from "../../../../src/adapters/backup/encryption.ts";
import { requireRestored, swapIn } from "../../../../src/adapters/backup/swap.ts";
import { unpack } from "../../../../src/adapters/backup/unpack.ts";
import { DatabaseSync } from "node:sqlite";
import { freezeFile } from "../../../../src/adapters/sqlite/live-copy.ts";
import { startAwaits } from "../../../../src/core/copy/refusals.ts";
import { backupOf } from "../../../../src/programs/server/backup.ts";
import { readConfig } from "../../../../src/programs/trial/trial.ts";
import { refusalOf, refusalOfAsync } from "../../../support/refusal-of.ts";
import { openDatabaseAt } from "../../../support/store-disks.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

const manifest = { name: "a", version: "1", createdMs: 0, spannerId: null, url: "https://a:1", user: "a", config: "" };

function folderWith(files: Readonly<Record<string, string>>): string {
  const folder = tempFolder();
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
  return folder;
}

function filesIn(folder: string): Record<string, string> {
  const paths = readdirSync(folder, { recursive: true, encoding: "utf8" });
  const files = paths.filter((path) => statSync(join(folder, path)).isFile());
  return Object.fromEntries(files.map((path) => [path, readFileSync(join(folder, path), "utf8")]));
}

test("an archive has the state and TLS files from elsewhere, and nothing temporary or behind a link", async () => {
  const kept = { "bolt/a": "1", "secrets/.master.key": "2", "stacks/files/ä b": "", "db/vigo.db": "x".repeat(600_000) };
  const yaml = "server: {data_dir: ., hostname: a.test, tls: {key_file: own/key.pem}}\n";
  const from = folderWith({ ...kept, "own/key.pem": "k", "db/uploads/a": "", ".reserve": "", "server.yaml": yaml });
  symlinkSync(join(from, "secrets"), join(from, "stacks/link"));
  const archive = await openArchive(collect(readConfig(join(from, "server.yaml")), join(from, "db"), 7));
  const to = tempFolder();
  expect(await unpack(archive, to)).toEqual({ files: 5, bytes: 600_003, omitted: ["stacks/link"] });
  expect(filesIn(to)).toEqual({ ...kept, "tls/key": "k" });
  expect(archive.manifest).toMatchObject({ config: yaml, url: "https://a.test:8443", createdMs: 7 });
});

test("BK-2 a frozen file stands still under commits that would be checkpointed, and moves on afterwards", async () => {
  const path = join(tempFolder(), "db");
  const connection = new DatabaseSync(path);
  onTestFinished(() => connection.close());
  connection.exec("PRAGMA journal_mode = WAL; CREATE TABLE t (b BLOB)");
  const sizes = (["with-log", "thawed"] as const).map((freezing) => {
    freezeFile(connection, freezing);
    connection.exec("INSERT INTO t VALUES (zeroblob(5000000))");
    return statSync(path).size;
  });
  expect(sizes.map((size) => Math.round(size / 5e6))).toEqual([0, 2]);
});

test("BK-2 a copy has the commits before it, keeps the lock, and fails when the database closes", async () => {
  const folder = tempFolder();
  const path = join(folder, "vigo.db");
  const { store, copyTo, close } = await openDatabaseAt(path);
  store.commit([{ type: "setting", name: "before", value: "1" }], () => undefined);
  await copyTo(join(folder, "copy"));
  const other = `new (require("node:sqlite").DatabaseSync)(process.argv[1]).exec("SELECT * FROM setting")`;
  expect(spawnSync(process.execPath, ["-e", other, path], { encoding: "utf8" }).stderr).toContain("locked");
  const [cut] = await Promise.all([refusalOfAsync(() => copyTo(join(folder, "cut"))), Promise.resolve().then(close)]);
  expect(cut.code).toBe("BACKUP_FAILED");
  const copy = await openDatabaseAt(join(folder, "copy"));
  await copy.close();
  expect([...copy.saved.settings]).toEqual([["before", "1"]]);
});

test("BK-3 T50 a file shows nothing, and opens only whole and with its passphrase", async () => {
  const plain = randomBytes(600_000);
  const passphrase = new Passphrase("caf\u00E9 au lait");
  const file = await buffer(passphrase.encrypt(Readable.from([plain])));
  const opened = (bytes: Buffer, by = passphrase): Promise<Buffer> => buffer(by.decrypt(Readable.from([bytes])));
  const codeOf = async (bytes: Buffer, by = passphrase): Promise<string> =>
    (await refusalOfAsync(() => opened(bytes, by))).code;
  expect(file.includes(plain.subarray(100, 120))).toBe(false);
  expect((await opened(file, new Passphrase("cafe\u0301 au lait"))).equals(plain)).toBe(true);
  expect(await codeOf(file, new Passphrase("another one"))).toBe("PASSPHRASE_WRONG");
  const second = 66 + file.readUInt32BE(62);
  const spoiled = [
    ...[20, 62, second, -32, -1].map((end) => file.subarray(0, end)),
    ...[62, 300_000, file.length - 1].map((at) => Buffer.from(file).fill(~file.readUInt8(at), at, at + 1)),
    Buffer.concat([file.subarray(0, 62), file.subarray(second)]),
    Buffer.concat([file, Buffer.of(0)]),
  ];
  for (const bytes of spoiled) expect(await codeOf(bytes)).toBe("BACKUP_DAMAGED");
  expect(await codeOf(Buffer.alloc(0))).toBe("BACKUP_INVALID");
  expect(await codeOf(Buffer.from("vigo-backup-2\n"))).toBe("BACKUP_NEWER");
});

test("BK-6 an archive names no other place, and no dangerous mode", async () => {
  const unpacked = async (...paths: string[]): Promise<string> => {
    const folders = ["stacks", "secrets"].map((path): Entry => ({ type: "folder", path, mode: 0o7777 }));
    const files = paths.map((path): Entry => ({ type: "file", path, mode: 0o7777 }));
    const to = join(tempFolder(), "to");
    mkdirSync(to);
    await unpack(await openArchive(writeArchive(manifest, [...folders, ...files])), to);
    return to;
  };
  for (const path of ["../x", "stacks/../../x", "/stacks/x", ".profile", "stacks/no/x", "stacks", "stacks/\0"])
    expect((await refusalOfAsync(() => unpacked(path))).code).toBe("BACKUP_DAMAGED");
  const to = await unpacked("stacks/a", "secrets/a");
  const modes = ["stacks", "stacks/a", "secrets", "secrets/a"].map((path) => statSync(join(to, path)).mode & 0o7777);
  expect(modes).toEqual([0o2775, 0o775, 0o700, 0o600]);
});

test("BK-7 no server starts during a swap; one that fails is undone, and one that ends keeps the old parts", () => {
  const old = { "db/vigo.db": "old", "db/vigo.db-wal": "old", notes: "mine" };
  const dataDir = folderWith(old);
  const unpacked = folderWith({ "db/vigo.db": "new", "bolt/key": "new" });
  const swap = { dataDir, unpacked, aside: join(dataDir, "aside") };
  expect(refusalOf(() => swapIn({ ...swap, finish: () => requireRestored(dataDir) })).code).toBe("RESTORE_UNFINISHED");
  expect(filesIn(dataDir)).toEqual(old);
  swapIn({ ...swap, finish: () => undefined });
  const aside = { "aside/db/vigo.db": "old", "aside/db/vigo.db-wal": "old" };
  expect(filesIn(dataDir)).toEqual({ ...aside, "db/vigo.db": "new", "bolt/key": "new", notes: "mine" });
});

test("a server that waits for its database gives no backup", async () => {
  const folder = folderWith({ "db/vigo.db": "", "server.yaml": "server: {data_dir: ., hostname: a.test}\n" });
  const database = await openDatabaseAt(join(tempFolder(), "vigo.db"));
  onTestFinished(() => database.close());
  const server = { config: readConfig(join(folder, "server.yaml")), database, onChecked: () => undefined };
  const archive = backupOf(server, startAwaits("two", null, false));
  expect((await refusalOfAsync(() => archive.next())).code).toBe("STANDBY_AWAITED");
});

test("a restored standby has its copies", () => {
  const dataDir = folderWith({ "db/vigo.db": "old", "copies/one.db": "copy" });
  swapIn({ dataDir, unpacked: folderWith({ "db/vigo.db": "new" }), aside: tempFolder(), finish: () => undefined });
  expect(filesIn(dataDir)).toEqual({ "db/vigo.db": "new", "copies/one.db": "copy" });
});
