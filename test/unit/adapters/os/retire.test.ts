/** A key and its roster on their way out, and every moment at which a crash may find them. */
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, readdirSync, renameSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { finishRetiring, isRetiring, nextRetired, retireState } from "../../../../src/adapters/os/retire.ts";
import { requireSecretModes } from "../../../../src/adapters/os/secrets.ts";
import { refusalOf } from "../../../support/refusal-of.ts";
import { canMount, mountSmall, tempFolder } from "../../../support/temp-folder.ts";

/** A data directory with a key and a roster of this name, and what must stay. */
function dataDirOf(name: string, dataDir = tempFolder()): string {
  for (const part of ["bolt", "db", "secrets"]) {
    mkdirSync(join(dataDir, part), { mode: 0o700, recursive: true });
    writeFileSync(join(dataDir, part, "content"), name, { mode: 0o600 });
  }
  return dataDir;
}

function contentsOf(folder: string): string[] {
  return ["bolt", "db"].map((part) => {
    const path = join(folder, part, "content");
    return existsSync(path) ? readFileSync(path, "utf8") : "none";
  });
}

function expectRetired(dataDir: string): void {
  expect(contentsOf(dataDir)).toEqual(["none", "none"]);
  expect(contentsOf(join(dataDir, "retired", "1"))).toEqual(["old", "old"]);
  expect(readFileSync(join(dataDir, "secrets", "content"), "utf8")).toBe("old");
  expect(isRetiring(dataDir)).toBe(false);
}

test("SY-14 key and roster are set aside together, one folder each time, for the server's eyes alone", () => {
  const dataDir = dataDirOf("old");
  expect(finishRetiring(dataDir)).toBeNull();
  expect(retireState(dataDir)).toBe(join(dataDir, "retired", "1"));
  expectRetired(dataDir);
  dataDirOf("newer", dataDir);
  expect(nextRetired(dataDir)).toBe(join(dataDir, "retired", "2"));
  expect(retireState(dataDir)).toBe(join(dataDir, "retired", "2"));
  expect(contentsOf(join(dataDir, "retired", "2"))).toEqual(["newer", "newer"]);
  for (const folder of ["retired", "retired/1"]) {
    expect(statSync(join(dataDir, folder)).mode & 0o777).toBe(0o700);
  }
  requireSecretModes(dataDir);
  execFileSync("chmod", ["755", join(dataDir, "retired")]);
  expect(refusalOf(() => requireSecretModes(dataDir)).code).toBe("SECRET_MODE");
});

/** What a crash may leave, in the order of the steps. */
const crashes: Readonly<Record<string, (dataDir: string) => void>> = {
  "the note alone": () => undefined,
  "an empty folder": (dataDir) => mkdirSync(join(dataDir, "retired/1"), { recursive: true, mode: 0o700 }),
  "the roster moved": (dataDir) => {
    mkdirSync(join(dataDir, "retired/1"), { recursive: true, mode: 0o700 });
    renameSync(join(dataDir, "db"), join(dataDir, "retired/1/db"));
  },
  "both moved, the note still there": (dataDir) => {
    mkdirSync(join(dataDir, "retired/1"), { recursive: true, mode: 0o700 });
    for (const part of ["db", "bolt"]) renameSync(join(dataDir, part), join(dataDir, "retired/1", part));
  },
};

test.each(Object.keys(crashes))("SY-14 T51 a crash that leaves %s is finished by either of the two", (moment) => {
  for (const finish of [finishRetiring, retireState]) {
    const dataDir = dataDirOf("old");
    writeFileSync(join(dataDir, "retiring"), "1\n");
    crashes[moment]?.(dataDir);
    expect(isRetiring(dataDir)).toBe(true);
    expect(nextRetired(dataDir)).toEqual(join(dataDir, "retired", "1"));
    expect(finish(dataDir)).toBe(join(dataDir, "retired", "1"));
    expectRetired(dataDir);
    expect(finishRetiring(dataDir)).toBeNull();
  }
});

test("SY-14 a note that is none is refused, and nothing moves", () => {
  for (const note of ["", "1", "0\n", "../1\n", "1\n2\n", "x".repeat(65)]) {
    const dataDir = dataDirOf("old");
    writeFileSync(join(dataDir, "retiring"), note);
    expect(["STATE_CORRUPT", "FILE_TOO_LARGE"]).toContain(refusalOf(() => finishRetiring(dataDir)).code);
    expect(contentsOf(dataDir)).toEqual(["old", "old"]);
  }
});

test("SY-14 where nothing can be set aside, both stay and no note is left", () => {
  const dataDir = dataDirOf("old");
  writeFileSync(join(dataDir, "retired"), "a file where the folder belongs");
  expect(() => retireState(dataDir)).toThrow();
  expect(contentsOf(dataDir)).toEqual(["old", "old"]);
  expect(isRetiring(dataDir)).toBe(false);
  rmSync(join(dataDir, "retired"));
  retireState(dataDir);
  expectRetired(dataDir);
});

test.skipIf(!canMount)("SY-14 when the key cannot be moved after the roster was, the roster comes back", () => {
  const dataDir = dataDirOf("old");
  const bolt = join(dataDir, "bolt");
  mountSmall(bolt, "64k");
  writeFileSync(join(bolt, "content"), "old");
  expect(refusalOf(() => retireState(dataDir)).code).toBe("STORAGE_FAILED");
  expect(contentsOf(dataDir)).toEqual(["old", "old"]);
  expect(isRetiring(dataDir)).toBe(false);
  expect(readdirSync(join(dataDir, "retired/1"))).toEqual([]);
});

test("other secrets that the note names are set aside after a crash, too", () => {
  const dataDir = dataDirOf("old");
  writeFileSync(join(dataDir, "tls.key"), "old");
  writeFileSync(join(dataDir, "retiring"), "1\n./tls.key\n");
  finishRetiring(dataDir);
  expect(["tls.key", "retired/1/tls.key"].map((file) => existsSync(join(dataDir, file)))).toEqual([false, true]);
});
