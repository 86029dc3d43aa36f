/**
 * A server's database records which policy version its stacks/ folder is based on, so that a publish from outdated
 * files can be noticed. When a primary replaces its database with the newer copy from its standby, stacks/ stays as it
 * was. So that record is carried over from the replaced (former) database (PO-27). So are the removals and revocations
 * that the standby has missed (BK-106).
 */
import { existsSync } from "node:fs";
import { Refused } from "../../adapters/os/refused.ts";
import { openSqliteStore, type SqliteStore } from "../../adapters/sqlite/store.ts";
import type { SavedState } from "../../core/protocol/durable.ts";
import { savedHistory } from "../../core/rooms/policy/policy/publish.ts";
import { savedBase, withFormerBase } from "../../core/rooms/policy/policy/stacks-base.ts";
import { keptPages } from "../../adapters/backup/kept-removals.ts";
import type { Verifier } from "../../core/wire/signatures.ts";
import { DamagedSetting } from "../../core/kernel/stored-settings.ts";

/** Null unless a copy is about to replace a database that can be read. */
export async function readFormerState(databaseFile: string, verifier: Verifier): Promise<SavedState | null> {
  if (!existsSync(`${databaseFile}.restored`) || !existsSync(databaseFile)) return null;
  try {
    const former = await openSqliteStore(databaseFile, { verifier });
    await former.close();
    // A wrong setting in the database that is being replaced must not stop the start.
    savedHistory(former.saved.settings);
    savedBase(former.saved);
    return former.saved;
  } catch (caught) {
    if (caught instanceof Refused || caught instanceof DamagedSetting) return null;
    throw caught;
  }
}

export function withFormerState(database: SqliteStore, former: SavedState | null): SqliteStore {
  if (former === null) return database;
  // A write here would bypass the copy. The standby fetches these pages as a peer, and gives them back after a restart.
  const removalPages = new Map([...(database.saved.removalPages ?? []), ...keptPages(former, database.saved)]);
  const saved = { ...database.saved, removalPages };
  // A database without a policy was lost and not put back from a backup, so it says nothing about stacks/.
  const served = savedHistory(former.settings).at(-1);
  return { ...database, saved: served === undefined ? saved : withFormerBase(saved, former, served.version) };
}
