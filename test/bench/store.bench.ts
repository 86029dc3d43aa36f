/**
 * Measures the SQLite store on the disk of TMPDIR: commits a second by how many wait at once, the time that the event
 * loop spends on a commit, and how long a start with 10,000 rows takes.
 */
import { statSync } from "node:fs";
import { join } from "node:path";
import { quantileOf, type Report } from "../../sim/bench/figure.ts";
import { scratchFolder } from "../../sim/real/bench/setup.ts";
import type { SqliteStore } from "../../src/adapters/sqlite/store.ts";
import { rowWrite, signatures, settingWrite, someRows } from "../support/durable-writes.ts";
import { openDatabaseAt } from "../support/store-disks.ts";

const rowCount = 10_000;
const folder = scratchFolder();

export async function bench(report: Report, { commits }: { commits: number }): Promise<void> {
  for (const underWay of [1, 4, 16, 64, 256]) await benchCommits(report, commits, underWay);
  await benchLoad(report);
}

async function benchCommits(report: Report, commits: number, underWay: number): Promise<void> {
  const tookMs: number[] = [];
  const opened = await openDatabaseAt(join(folder, `commits-${underWay}.db`), {
    onCommitted: (ms) => tookMs.push(ms),
  });
  const begin = performance.now();
  const inLoopMs = await commitMany(opened, commits, underWay);
  const seconds = (performance.now() - begin) / 1_000;
  const { transactions } = opened.stats();
  await opened.close();
  report(`store_${underWay}_at_once_commits_per_s`, commits / seconds, "1/s");
  report(`store_${underWay}_at_once_transactions_per_s`, transactions / seconds, "1/s");
  report(`store_${underWay}_at_once_ms_p50`, quantileOf(tookMs, 0.5), "ms");
  report(`store_${underWay}_at_once_ms_p99`, quantileOf(tookMs, 0.99), "ms");
  report(`store_${underWay}_at_once_loop_us`, (inLoopMs / commits) * 1_000, "us");
}

/**
 * Commits settings of 300 bytes, `underWay` at a time, and returns the ms spent in the calls themselves. Each setting
 * must be new: SQLite writes and syncs nothing where a value is overwritten by its equal.
 */
function commitMany({ store }: SqliteStore, commits: number, underWay: number): Promise<number> {
  let asked = 0;
  let done = 0;
  let inLoopMs = 0;
  return new Promise((resolve) => {
    const next = (): void => {
      const begin = performance.now();
      store.commit([settingWrite(String(asked++), `${asked} ${"x".repeat(300)}`)], (failure) => {
        if (failure !== null) throw new Error(failure);
        done++;
        if (done === commits) resolve(inLoopMs);
        else if (asked < commits) next();
      });
      inLoopMs += performance.now() - begin;
    };
    for (let at = 0; at < Math.min(underWay, commits); at++) next();
  });
}

async function benchLoad(report: Report): Promise<void> {
  const path = join(folder, "load.db");
  const opened = await openDatabaseAt(path);
  const rows = someRows(rowCount);
  let begin = performance.now();
  for (let at = 0; at < rows.length; at += 100) {
    opened.store.commit(rows.slice(at, at + 100).map(rowWrite), () => undefined);
  }
  await opened.close();
  report("store_write_10k_ms", performance.now() - begin, "ms");
  report("store_10k_mb", statSync(path).size / 1_048_576, "MiB");
  for (let run = 1; run <= 3; run++) {
    begin = performance.now();
    const again = await openDatabaseAt(path, { verifier: signatures });
    report(`store_start_${run}_ms`, performance.now() - begin, `ms for ${again.saved.rows.length} rows`);
    await again.close();
  }
}
