/** The file store on a real disk, held against the one in memory. */
import { appendFileSync, mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { StoredFiles } from "../../../../src/adapters/store/stored-files.ts";
import type { FileOperation, FileOutcome } from "../../../../src/core/protocol/files.ts";
import { FileStore, fileStoreFolder } from "../../../../src/programs/server/file-store.ts";
import { testFile } from "../../../support/file-sources.ts";
import { canMount, smallDisk, tempFolder } from "../../../support/temp-folder.ts";

const one = testFile("one", 100);
const empty = testFile("empty", "");
/** This file is not in stacks/, so it can only be downloaded. `write` sends it in two halves. */
const far = testFile("far", 20);
const importOne = { type: "import", files: [one.source] } as const;
const readOne = { type: "read", digest: one.source.digest, from: 0 } as const;

function storeIn(dataDir: string): (operation: FileOperation) => Promise<FileOutcome> {
  mkdirSync(join(dataDir, "stacks/files"), { recursive: true });
  for (const { source, bytes } of [one, empty]) writeFileSync(join(dataDir, "stacks", source.path), bytes);
  const store = new FileStore(dataDir);
  return (operation) => new Promise((resolve) => store.perform(operation, resolve));
}

test("disk and memory answer alike, and only whole files outlast a restart", async () => {
  const dataDir = tempFolder();
  const perform = storeIn(dataDir);
  const memory = new StoredFiles();
  for (const { source, bytes } of [one, empty]) memory.stacks.set(source.path, bytes);
  const write = (from: number, { bytes } = far): FileOperation => {
    return { type: "write", file: far.source, from, bytes: bytes.slice(from, from + 10) };
  };
  const readFar = { type: "read", digest: far.source.digest, from: 5 } as const;
  const operations: FileOperation[] = [
    // An import that names a file which stacks/ lacks.
    { type: "import", files: [one.source, far.source] },
    readOne,
    ...[one, far].map(({ source }) => ({ type: "read-source", file: source }) as const),
    // A complete import, with a read inside the file and one past its end.
    { type: "import", files: [one.source, empty.source] },
    readOne,
    { ...readOne, from: 200 },
    { type: "verify", digests: [one.source.digest, far.source.digest] },
    // A download that is read when half done, and whose second half has the wrong bytes.
    write(0),
    readFar,
    write(10, one),
    readFar,
    // A download that is discarded, and then gets its second half.
    write(0),
    { type: "discard", digest: far.source.digest },
    write(10),
    // A download that begins twice, is interrupted by a part of another file, and is completed.
    write(0),
    write(0),
    { type: "write", file: one.source, from: 0, bytes: one.bytes.slice(0, 1) },
    write(10),
    readFar,
    { type: "read-source", file: far.source },
    // A removed file is put back whole: first with the wrong bytes, and then with the right ones.
    { type: "remove", digests: [one.source.digest] },
    ...[far, one].flatMap(({ bytes }): FileOperation[] => [
      { type: "put", digest: one.source.digest, bytes },
      { type: "read-whole", digest: one.source.digest },
    ]),
    { type: "remove", digests: [one.source.digest] },
    readOne,
    // A part of a file that is whole already.
    write(0),
  ];
  for (const operation of operations) expect(await perform(operation)).toEqual(memory.perform(operation));
  const whole = [empty.source.digest, far.source.digest].sort();
  expect(new FileStore(dataDir).saved).toEqual(whole);
  expect(readdirSync(fileStoreFolder(dataDir)).sort()).toEqual(whole);
});

test("PO-9 a damaged file is given to nobody, and an import brings it back unless it has changed", async () => {
  const dataDir = tempFolder();
  const perform = storeIn(dataDir);
  const damage = (): void => writeFileSync(join(fileStoreFolder(dataDir), one.source.digest), "damaged");
  await perform(importOne);
  damage();
  await perform(importOne);
  expect(await perform(readOne)).toEqual({ type: "done", bytes: one.bytes });
  damage();
  const digests = [one.source.digest];
  expect(await perform({ type: "verify", digests })).toEqual({ type: "done", lost: digests });
  await perform(importOne);
  damage();
  expect(await perform(readOne)).toEqual({ type: "missing" });
  appendFileSync(join(dataDir, "stacks", one.source.path), "more");
  expect(await perform(importOne)).toEqual({ type: "missing", path: "files/one" });
});

test.skipIf(!canMount)("FI-3 files leave the last room of a disk to the database", async () => {
  const { path } = smallDisk("4m");
  expect(await storeIn(path)(importOne)).toEqual({ type: "failed", why: "full" });
  expect(readdirSync(fileStoreFolder(path))).toEqual([]);
});
