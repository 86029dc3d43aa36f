/** A file that is saved while the program goes on. */
import { readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { saveInBackground } from "../../../../src/adapters/os/background-save.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

test("it takes the place of the old file only if it is still wanted, and leaves nothing else", async () => {
  const folder = tempFolder();
  const path = join(folder, "file");
  await saveInBackground(path, Buffer.from("first"), 0o600, () => true);
  expect(readFileSync(path, "utf8")).toBe("first");
  expect(statSync(path).mode & 0o777).toEqual(0o600);
  let isWanted = true;
  const saving = saveInBackground(path, Buffer.from("outdated"), 0o600, () => isWanted);
  writeFileSync(path, "newer");
  isWanted = false;
  await saving;
  expect(readFileSync(path, "utf8")).toBe("newer");
  expect(readdirSync(folder)).toEqual(["file"]);
  await expect(
    saveInBackground(join(folder, "gone/file"), Buffer.alloc(1), 0o600, () => true),
  ).resolves.toBeUndefined();
});
