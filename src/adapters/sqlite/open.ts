/**
 * Opens or creates vigo.db. A file that cannot be opened safely is refused and stays unchanged (ST-8, ST-9, ST-10). An
 * existing file is locked, and checked for its integrity and its "layout", the version of its tables.
 *
 * A new file is made under a temporary name, and gets its real name only when it is complete. So an empty or short
 * vigo.db is damaged, never new.
 */
import { closeSync, fsyncSync, linkSync, openSync, readdirSync, rmSync, statSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { done, refused, type Outcome } from "../../core/kernel/refusal.ts";
import type { Connection } from "./connection.ts";
import { damagedRefusal, foreignRefusal, newerRefusal, openRefusal } from "./failure.ts";
import { applicationId, loggedVersion, logTable, schemaVersion, tables, tablesOfLayout } from "./schema.ts";

const usualCache = "PRAGMA cache_size = -65536";
const ownerOnly = 0o600;
/** SQLite would treat a shorter file as new. */
const pageBytes = 4_096;

/**
 * The database at the path, locked for this process, its integrity checked. `busyMs`: how long to wait for the lock.
 * Refused with DATABASE_BUSY, DATABASE_DAMAGED, DATABASE_FOREIGN, DATABASE_NEWER and the storage codes.
 */
export function openDatabase(path: string, busyMs: number): Outcome<Connection> {
  let connection: Connection | undefined;
  try {
    const size = statSync(path, { throwIfNoEntry: false })?.size;
    if (size === undefined) {
      if (isThere(`${path}-wal`)) return refused(damagedRefusal(path, "its journal is there, the file itself is not"));
      createDatabase(path);
    } else if (size < pageBytes) return refused(damagedRefusal(path, `the file has ${size} bytes`));
    connection = new DatabaseSync(path);
    lock(connection, busyMs);
    const checked = check(connection, path);
    if (!checked.ok) connection.close();
    return checked;
  } catch (caught) {
    closeQuietly(connection);
    return refused(openRefusal(caught, path));
  }
}

/** One process at a time: the lock is the file's own, held until this connection closes or its process dies. */
function lock(connection: Connection, busyMs: number): void {
  connection.exec(`PRAGMA busy_timeout = ${busyMs}`);
  connection.exec("PRAGMA locking_mode = EXCLUSIVE");
}

function check(connection: Connection, path: string): Outcome<Connection> {
  if (number(connection, "application_id") !== applicationId) {
    const isEmpty = number(connection, "schema_version") === 0;
    return refused(isEmpty ? damagedRefusal(path, "it holds no tables") : foreignRefusal(path));
  }
  const version = number(connection, "user_version");
  if (version > loggedVersion) return refused(newerRefusal(path, version, loggedVersion));
  // Each layout only appends tables, so `older`, the number of statements that this one has, says which they are.
  const older = version >= schemaVersion ? tables.length + version - schemaVersion : tablesOfLayout.get(version);
  if (older === undefined) return refused(damagedRefusal(path, `there is no layout ${version}`));
  // Commits are on disk when they return (FULL); a checkpoint never lets the journal grow past what it needs.
  const mode = firstColumn(connection.prepare("PRAGMA journal_mode = WAL").all()[0]);
  if (mode !== "wal") return refused(damagedRefusal(path, `its journal stays in mode ${String(mode)}`));
  connection.exec("PRAGMA synchronous = FULL");
  connection.exec(usualCache);
  connection.exec("PRAGMA journal_size_limit = 4194304");
  const fault = faultIn(connection);
  if (fault !== null) return refused(damagedRefusal(path, fault));
  // VACUUM puts the statements in another order, and ANALYZE adds tables of SQLite's own.
  const found = connection.prepare("SELECT sql FROM sqlite_schema WHERE name NOT GLOB 'sqlite_*'").all();
  const wanted = [...tables, logTable].slice(0, older);
  if (found.map(firstColumn).map(String).sort().join(";") !== wanted.sort().join(";")) {
    return refused(damagedRefusal(path, "its tables are not those of its layout"));
  }
  // Takes the lock for writing now, so that a second process is refused here and not at its first commit.
  connection.exec("BEGIN IMMEDIATE");
  if (version < schemaVersion) migrate(connection, older);
  connection.exec("COMMIT");
  return done(connection);
}

/** Runs a read that needs each page of the file only once, without filling the cache of 64 MiB with them. */
export function withSmallCache<T>(connection: Connection, read: () => T): T {
  connection.exec("PRAGMA cache_size = -2048");
  try {
    return read();
  } finally {
    connection.exec(usualCache);
  }
}

/** The first fault of the file in SQLite's words; null when there is none. */
export function faultIn(connection: Connection): string | null {
  const faults = connection.prepare("PRAGMA integrity_check(1)").all().map(firstColumn);
  return faults.length === 1 && faults[0] === "ok" ? null : String(faults[0]);
}

/** Adds the tables that an older layout lacks, inside the transaction that is open. */
function migrate(connection: Connection, older: number): void {
  for (const table of tables.slice(older)) connection.exec(table);
  connection.exec(`PRAGMA user_version = ${schemaVersion}`);
}

/** Creates the file under a temporary name, then links it; another process may do the same meanwhile. */
function createDatabase(path: string): void {
  const fresh = `${path}.new-${process.pid}`;
  removeFresh(fresh);
  try {
    closeSync(openSync(fresh, "wx", ownerOnly));
    const connection = new DatabaseSync(fresh);
    try {
      connection.exec(`PRAGMA page_size = ${pageBytes}`);
      connection.exec("PRAGMA synchronous = FULL");
      connection.exec("BEGIN");
      for (const table of tables) connection.exec(table);
      connection.exec(`PRAGMA application_id = ${applicationId}`);
      connection.exec(`PRAGMA user_version = ${schemaVersion}`);
      connection.exec("COMMIT");
    } finally {
      connection.close();
    }
    syncPath(fresh);
    link(fresh, path);
    syncPath(dirname(path));
  } finally {
    removeFresh(fresh);
  }
  // Removes temporary files of servers that crashed at this point.
  const begins = `${basename(path)}.new-`;
  for (const name of readdirSync(dirname(path))) {
    if (name.startsWith(begins)) rmSync(join(dirname(path), name), { force: true });
  }
}

/** link() never replaces a file: the second process uses the existing one. */
function link(fresh: string, path: string): void {
  try {
    linkSync(fresh, path);
  } catch (caught) {
    if (!isThere(path)) throw caught;
  }
}

function removeFresh(fresh: string): void {
  rmSync(fresh, { force: true });
  rmSync(`${fresh}-journal`, { force: true });
}

function syncPath(path: string): void {
  const descriptor = openSync(path, "r");
  try {
    fsyncSync(descriptor);
  } finally {
    closeSync(descriptor);
  }
}

function isThere(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false }) !== undefined;
}

function closeQuietly(connection: Connection | undefined): void {
  try {
    connection?.close();
  } catch {
    // The first error is reported already.
  }
}

export function layoutOf(connection: Connection): number {
  return number(connection, "user_version");
}

function number(connection: Connection, pragma: string): number {
  return Number(firstColumn(connection.prepare(`PRAGMA ${pragma}`).all()[0]));
}

function firstColumn(found: unknown): unknown {
  return Object.values(found as Readonly<Record<string, unknown>>)[0];
}
