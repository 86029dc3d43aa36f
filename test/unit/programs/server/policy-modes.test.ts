/** The modes of what holds the policy on a server's disk. */
import { chmodSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { inspectSecrets, requireSecretModes } from "../../../../src/adapters/os/secrets.ts";
import { openRecording } from "../../../../src/programs/server/recording.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

test.each([
  ["db", "0700"],
  [".live-0123456789abcdef", "0750"],
])("AC-11 T50 an open %s is found, and refused where others can reach it", (name, right) => {
  const dataDir = tempFolder();
  const path = join(dataDir, name);
  mkdirSync(path);
  chmodSync(path, 0o755);
  expect(inspectSecrets(dataDir)).toMatchObject([{ next: `chmod ${right} ${path}` }]);
  requireSecretModes(dataDir);
  chmodSync(dataDir, 0o755);
  expect(() => requireSecretModes(dataDir)).toThrow("SECRET_MODE");
  chmodSync(path, right);
  expect(inspectSecrets(dataDir)).toEqual([]);
});

test("AC-11 a recording that others can read is not continued", () => {
  const folder = tempFolder();
  writeFileSync(join(folder, "00000001.rec"), "");
  chmodSync(join(folder, "00000001.rec"), 0o644);
  expect(() => openRecording(folder, () => undefined)).toThrow("SECRET_MODE");
});
