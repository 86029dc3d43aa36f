/** Which files `backup create --keep` deletes. */
import { randomBytes } from "node:crypto";
import { copyFileSync, mkdirSync, readdirSync, renameSync, symlinkSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { expect, test } from "vitest";
import { deleteOld, keptName } from "../../../../src/programs/cli/backup/retention.ts";
import { runAt } from "../../../support/cli-world.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

const east = { name: "east", url: "https://east.example.com:8443", createdMs: 0 };

function made(folder: string, day: number, server = east): string {
  writeFileSync(join(folder, "partial"), randomBytes(100));
  const name = keptName(folder, "partial", { ...server, createdMs: Date.UTC(2026, 2, day) });
  renameSync(join(folder, "partial"), join(folder, name));
  return name;
}

test("the newest backups are kept, and the one that was just checked even if the clock calls it the oldest", () => {
  const folder = tempFolder();
  const names = [10, 11, 12, 13].map((day) => made(folder, day));
  const good = made(folder, 1);
  expect(good).toMatch(/^east-20260301T000000Z-[\da-f]{12}\.backup$/u);
  expect(deleteOld(folder, good, east, 3).map((path) => basename(path))).toEqual([names[1], names[0]]);
  deleteOld(folder, good, east, 1);
  expect(readdirSync(folder)).toEqual([good]);
});

test("no file is deleted that was not made here for this server", () => {
  const folder = tempFolder();
  const path = (name: string): string => join(folder, name);
  const own = made(folder, 2);
  made(folder, 3, { ...east, url: "https://east.example.org:8443" });
  made(folder, 3, { ...east, name: "west" });
  copyFileSync(path(own), path(`before-upgrade-${own}`));
  copyFileSync(path(own), path(own.replace("0302", "0301")));
  writeFileSync(path(made(folder, 4)), "another file under that name");
  const linked = made(folder, 5);
  renameSync(path(linked), path("moved"));
  symlinkSync("moved", path(linked));
  mkdirSync(path(own.replace("0302", "0306")));
  expect(deleteOld(folder, made(folder, 9), east, 1)).toEqual([path(own)]);
});

test("a server cannot choose the folder by its name", () => {
  expect(made(tempFolder(), 1, { ...east, name: "../../etc/x" })).toMatch(/^etcx-2026/u);
});

test.each([
  [". --keep 0", "BAD_USAGE"],
  [". --keep 1.5", "BAD_USAGE"],
  ["/dev/null --keep 2", "BAD_USAGE"],
  ["gone --keep 2", "FILE_MISSING"],
  [". --keep 2 --passphrase-file /dev/null", "PASSPHRASE_INVALID"],
])("the server hears that a timer's backup create %s has failed", async (words, code) => {
  const { err, asked } = await runAt(`backup create ${words}`, () => ({ answer: "backup-reported", dryRun: false }));
  expect(err).toMatch(new RegExp(`^${code}: `, "u"));
  const failure: unknown = expect.stringContaining(code);
  expect(asked).toEqual([{ verb: "backup-report", input: { failure, isRegular: true } }]);
});
