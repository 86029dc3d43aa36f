/** A list of runs in a database in which most runs are damaged. */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { DatabaseSync } from "node:sqlite";
import { loadRuns } from "../../../../src/adapters/sqlite/runs.ts";
import { fillStore, type Filled } from "../../../support/filled-store.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

test("a page gets past many damaged runs with few queries, and misses no sound one", async () => {
  const dataDir = tempFolder();
  mkdirSync(join(dataDir, "db"));
  const nowMs = 1_800_000_000_000;
  await fillStore({ dataDir, genesis: "ab".repeat(32), bolt: "cd".repeat(32), name: "east" } as Filled, 1_000, nowMs);
  const connection = new DatabaseSync(join(dataDir, "db", "vigo.db"));
  onTestFinished(() => connection.close());
  const sound = [3, 500, 999].map((minutes) => nowMs - minutes * 60_000);
  connection.exec(`UPDATE run SET payload = x'00' WHERE started_ms NOT IN (${sound.join()})`);
  let queries = 0;
  const prepare = (sql: string) => ({
    run: vi.fn<() => void>(),
    iterate: () => [],
    all: (...values: never[]) => (queries++, connection.prepare(sql).all(...values)),
  });
  const any = { envoy: null, number: null, status: null, sinceMs: null, beforeMs: null, after: null };
  expect(
    loadRuns(
      { exec: vi.fn<() => void>(), close: vi.fn<() => void>(), prepare },
      { type: "runs", ...any, outcomes: false, limit: 2 },
    ),
  ).toMatchObject({
    page: { runs: sound.slice(0, 2).map((startedMs) => ({ run: { startedMs } })), more: true },
    hasDamagedRuns: true,
  });
  expect(queries).toBeLessThan(12);
});
