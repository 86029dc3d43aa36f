/** How the notice of a restore becomes an entry of the journal. */
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setImmediate } from "node:timers/promises";
import { expect, test, vi } from "vitest";
import { backupNotice, leaveRestoreNotice } from "../../../../src/adapters/backup/restore-notice.ts";
import type { Log } from "../../../../src/adapters/os/log.ts";
import type { AskBolt } from "../../../../src/programs/admin-api/server-parts.ts";
import type { ServerContext } from "../../../../src/programs/server/server-context.ts";
import { recordRestore } from "../../../../src/programs/server/server-entries.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

/** What a start does about the notice. The database has `failure` from its first write on. */
async function start(dataDir: string, failure: "full" | null = null) {
  const ask = vi.fn<AskBolt>();
  const warn = vi.fn<Log["warn"]>();
  const database = { stats: () => ({ failure: ask.mock.calls.length > 0 ? failure : null }) };
  recordRestore({ ask }, { config: { dataDir }, database } as ServerContext, { warn } as Partial<Log> as Log);
  await setImmediate();
  const requests = ask.mock.calls.map(([, request]) => request);
  return { requests, warnings: warn.mock.calls.length, isKept: existsSync(join(dataDir, "restored")) };
}

test("the notice of a restore is kept until the journal has stored it", async () => {
  const dataDir = tempFolder();
  leaveRestoreNotice(dataDir, "a backup", 0);
  const requests = [{ draft: { kind: "event", verb: "restored", detail: "at 1970-01-01T00:00:00Z, from a backup" } }];
  expect(await start(dataDir, "full")).toMatchObject({ requests, isKept: true });
  expect(await start(dataDir)).toMatchObject({ requests, isKept: false });
  expect(await start(dataDir)).toMatchObject({ requests: [], warnings: 0 });
});

test("BK-101 a bolt is told of the restore of a backup, and not of a database from its standby", () => {
  const dataDir = tempFolder();
  leaveRestoreNotice(dataDir, "the standby's copy", 0);
  expect(backupNotice(dataDir)).toBeUndefined();
  leaveRestoreNotice(dataDir, "the backup of 1970-01-01T00:00:00Z", 1_000);
  expect(backupNotice(dataDir)).toBe("at 1970-01-01T00:00:01Z, from the backup of 1970-01-01T00:00:00Z");
});

test.each([
  ["a folder", (path: string) => mkdirSync(path)],
  ["too long", (path: string) => writeFileSync(path, "x".repeat(2_000))],
])("a notice that is %s causes only a warning", async (_, make) => {
  const dataDir = tempFolder();
  make(join(dataDir, "restored"));
  expect(backupNotice(dataDir)).toBeUndefined();
  expect(await start(dataDir)).toMatchObject({ requests: [], warnings: 1 });
});
