/** What SQLite's numbers mean; the disks that cause them are in database-file.medium.test.ts. */
import { join } from "node:path";
import { expect, test } from "vitest";
import { openRefusal, storeFailureOf } from "../../../../src/adapters/sqlite/failure.ts";
import { canMount, smallDisk, tempFolder } from "../../../support/temp-folder.ts";

const numbered = (errcode: number): Error => Object.assign(new Error("said so"), { errcode });

test("T52 T53 each kind of failure has its name, by the first byte of SQLite's number", () => {
  const path = join(tempFolder(), "vigo.db");
  const named = new Map<number, string>([
    [13, "full"],
    [8, "read-only"],
    [8 | (4 << 8), "read-only"],
    [10 | (4 << 8), "fsync"],
    [10 | (3 << 8), "fsync"],
    [11, "fsync"],
    [26, "fsync"],
    [5, "stopped"],
    [19, "stopped"],
  ]);
  for (const [number, failure] of named) expect(storeFailureOf(numbered(number), path), String(number)).toBe(failure);
  expect(storeFailureOf(new Error("no number"), path)).toBe("stopped");
});

test.runIf(canMount)("T52 a failed write on a disk that turned read-only is no broken device", () => {
  const disk = smallDisk("64k");
  const path = join(disk.path, "vigo.db");
  const failedWrite = numbered(10 | (3 << 8));
  expect(storeFailureOf(failedWrite, path)).toBe("fsync");
  disk.remount("ro");
  expect(storeFailureOf(failedWrite, path)).toBe("read-only");
  expect(openRefusal(numbered(14), path)).toMatchObject({ code: "STORAGE_READONLY" });
});

test("every refusal names the file and something to do", () => {
  const path = join(tempFolder(), "it's here", "vigo.db");
  for (const number of [5, 8, 10, 11, 13, 14, 26, 1]) {
    const refusal = openRefusal(numbered(number), path);
    expect(refusal.code).toMatch(/^(DATABASE|STORAGE)_[A-Z]+$/);
    expect(refusal.value).toBe(path);
    expect(refusal.next).toContain("it'\\''s here");
  }
});

test("T52 a write that a quota refuses is a full disk, a failed fsync never is", () => {
  const failures = [3, 4].map((kind) =>
    storeFailureOf(numbered(10 | (kind << 8)), join(tempFolder(), "db"), () => "EDQUOT"),
  );
  expect(failures).toEqual(["full", "fsync"]);
});
