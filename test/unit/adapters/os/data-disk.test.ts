/** Whether the disk of a folder is mounted, by tables as machines have them. */
import { mkdirSync, readFileSync, renameSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { HeldFolder, missingDiskRefusal } from "../../../../src/adapters/os/data-disk.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

const root = "20 1 8:1 / / rw - ext4 /dev/sda1 rw";

function missing(path: string, fstab: string, mounted = "", unit = ""): string | undefined {
  const units = tempFolder();
  const tables = { units, fstab: join(units, "fstab"), mountinfo: join(units, "mountinfo") };
  writeFileSync(tables.fstab, `# /dev/old /vigo ext4\n/dev/sda1 / ext4 defaults\n/swap none swap\n${fstab}\n`);
  writeFileSync(tables.mountinfo, `${root}\n${mounted}\n`);
  writeFileSync(join(units, "data.mount"), `[Mount]\n${unit}\n`);
  return missingDiskRefusal(path, tables)?.value;
}

test.each([
  ["nothing is declared", "", "", undefined],
  ["its own disk is missing", "LABEL=a /vigo/data/ ext4 nofail", "", "/vigo/data"],
  ["a disk above it is missing", "LABEL=a\t/vigo ext4 nofail", "", "/vigo"],
  ["a disk beside it is missing", "LABEL=a /vigo/dat ext4 nofail", "", undefined],
  ["it is mounted", "LABEL=a /vigo ext4 nofail", "21 20 8:2 / /vigo rw - ext4 /dev/sdb rw", undefined],
  ["it is bound from elsewhere", "/disk /vigo none bind", "21 20 8:1 /disk /vigo rw - ext4 /dev/sda1 rw", undefined],
  ["its unit has bound it onto itself", "LABEL=a /vigo ext4", "21 20 8:1 /vigo /vigo rw - ext4 /dev/sda1 rw", "/vigo"],
  ["it is a subvolume", "LABEL=a /vigo btrfs", "21 20 8:1 /vigo /vigo rw - btrfs /dev/sda1 rw,subvol=/vigo", undefined],
])("when %s", (_, fstab, mounted, expected) => {
  expect(missing("/vigo/data/db", fstab, mounted)).toBe(expected);
});

test("a mount unit counts, and so do a name with a blank and a link to where nothing is yet", () => {
  const link = join(tempFolder(), "data");
  symlinkSync("/vigo/a b/data", link);
  expect(missing(join(link, "db"), "LABEL=a /vigo/a\\040b ext4")).toBe("/vigo/a b");
  expect(missing(link, "", "", "Where=/vigo")).toBe("/vigo");
});

test("a folder is replaced once another one has its path, and not while none has", () => {
  const path = join(tempFolder(), "data");
  mkdirSync(path);
  const held = new HeldFolder(path);
  onTestFinished(() => held.close());
  renameSync(path, `${path}.below`);
  expect(held.isReplaced()).toBe(false);
  mkdirSync(path);
  expect(held.isReplaced()).toBe(true);
});

test("the packaged unit waits for the disk of the packaged data directory", () => {
  const read = (name: string): string => readFileSync(`src/packaging/debian/vigosrv/${name}`, "utf8");
  const dataDir = /data_dir: (.*)/u.exec(read("server.yaml"))?.[1] ?? "";
  expect(read("vigosrv.service").split("[Service]")[0]).toContain(`\nRequiresMountsFor=${dataDir}\n`);
});
