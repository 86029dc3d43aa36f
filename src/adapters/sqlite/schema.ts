/**
 * The tables of vigo.db, version 6. Ids are BLOBs, tables are STRICT, every record carries a checksum or a hash.
 * A change of any line here is a new version with a migration: a database whose tables read otherwise is refused.
 */

/** "Vigo" in the header of the file, which distinguishes our databases from other programs'. */
export const applicationId = 0x5669_676f;

/** The layout of a new database. */
export const schemaVersion = 6;
/** The layout with `logTable`, which is made with its first entry. No newer layout is opened (ST-9). */
export const loggedVersion = 7;

const checksum = "checksum BLOB NOT NULL CHECK (length(checksum) = 16)";
const id = (name: string): string => `${name} BLOB NOT NULL CHECK (length(${name}) = 32)`;

/** One statement for each table or index, exactly as sqlite_schema repeats it. `position` is the order of writing. */
export const tables: readonly string[] = [
  `CREATE TABLE log_row (position INTEGER PRIMARY KEY, ${id("id")} UNIQUE, payload BLOB NOT NULL,
  signature BLOB NOT NULL, judged TEXT NOT NULL, ${checksum}) STRICT`,
  `CREATE TABLE profile (${id("origin")} PRIMARY KEY, ${id("genesis")}, term INTEGER NOT NULL,
  incarnation INTEGER NOT NULL, seq INTEGER NOT NULL, ${id("hash")}, payload BLOB NOT NULL, signature BLOB NOT NULL,
  ${checksum}) STRICT, WITHOUT ROWID`,
  `CREATE TABLE high_water (${id("author")} PRIMARY KEY, incarnation INTEGER NOT NULL, number INTEGER NOT NULL,
  ${checksum}) STRICT, WITHOUT ROWID`,
  `CREATE TABLE setting (name TEXT PRIMARY KEY, value TEXT NOT NULL, ${checksum}) STRICT, WITHOUT ROWID`,
  `CREATE TABLE evidence (position INTEGER PRIMARY KEY, ${id("about")}, wall_ms INTEGER NOT NULL, text TEXT NOT NULL,
  ${checksum}) STRICT`,
  `CREATE TABLE envoy (${id("key")} PRIMARY KEY, payload BLOB NOT NULL, ${checksum}) STRICT, WITHOUT ROWID`,
  `CREATE TABLE health (${id("key")} PRIMARY KEY, payload BLOB NOT NULL, ${checksum}) STRICT, WITHOUT ROWID`,
  `CREATE TABLE presence (${id("key")} PRIMARY KEY, seen_ms INTEGER NOT NULL, cadence_ms INTEGER NOT NULL,
  marks INTEGER NOT NULL, ${checksum}) STRICT, WITHOUT ROWID`,
  `CREATE TABLE run (position INTEGER PRIMARY KEY, ${id("envoy")}, number INTEGER NOT NULL,
  started_ms INTEGER NOT NULL, held_ms INTEGER NOT NULL, status INTEGER NOT NULL, payload BLOB NOT NULL, ${checksum},
  UNIQUE (envoy, number)) STRICT`,
  "CREATE INDEX run_by_start ON run (started_ms, envoy, number)",
  "CREATE INDEX run_by_status ON run (status, started_ms, envoy, number)",
  `CREATE TABLE policy (position INTEGER PRIMARY KEY, ${id("digest")} UNIQUE, payload BLOB NOT NULL,
  ${checksum}) STRICT`,
  `CREATE TABLE fleet_copy (${id("author")} PRIMARY KEY, ${id("genesis")}, seen_ms INTEGER NOT NULL,
  payload BLOB NOT NULL, signature BLOB NOT NULL, ${checksum}) STRICT, WITHOUT ROWID`,
  `CREATE TABLE fleet_chunk (position INTEGER PRIMARY KEY, ${id("author")}, digest BLOB NOT NULL,
  payload BLOB NOT NULL, ${checksum}, UNIQUE (author, digest)) STRICT`,
  `CREATE TABLE journal (seq INTEGER PRIMARY KEY, wall_ms INTEGER NOT NULL, text TEXT NOT NULL, ${id("hash")}) STRICT`,
];

export const logTable = `CREATE TABLE replication_log (number INTEGER PRIMARY KEY, digest TEXT NOT NULL,
  timeline TEXT NOT NULL, wall_ms INTEGER NOT NULL, start INTEGER NOT NULL, payload BLOB NOT NULL) STRICT`;

/** How many entries of `tables` each older layout has; opening such a database adds the others (ST-9). */
export const tablesOfLayout: ReadonlyMap<number, number> = new Map([
  [1, 5],
  [2, 6],
  [3, 11],
  [4, 12],
  [5, 14],
]);

/**
 * Each statement writes one record, and overwrites an existing one where the rules of `Write` say so. Placeholders have
 * no numbers: some releases of Node treat numbers as names.
 */
export const statements = {
  row: `INSERT INTO log_row (id, payload, signature, judged, checksum) VALUES (?, ?, ?, ?, ?)
    ON CONFLICT (id) DO UPDATE SET payload = excluded.payload, signature = excluded.signature,
    judged = excluded.judged, checksum = excluded.checksum`,
  profile: `INSERT INTO profile (origin, genesis, term, incarnation, seq, hash, payload, signature, checksum)
    VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?)
    ON CONFLICT (origin) DO UPDATE SET genesis = excluded.genesis, term = excluded.term,
    incarnation = excluded.incarnation, seq = excluded.seq, hash = excluded.hash, payload = excluded.payload,
    signature = excluded.signature, checksum = excluded.checksum
    WHERE excluded.genesis <> profile.genesis OR (excluded.term, excluded.incarnation, excluded.seq, excluded.hash)
    > (profile.term, profile.incarnation, profile.seq, profile.hash)`,
  journal: "INSERT OR REPLACE INTO journal (seq, wall_ms, text, hash) VALUES (?, ?, ?, ?)",
  forgetJournal: "DELETE FROM journal WHERE seq <= ?",
  dropRows: "DELETE FROM log_row",
  dropProfiles: "DELETE FROM profile",
  fleetCopy: `INSERT OR REPLACE INTO fleet_copy (author, genesis, seen_ms, payload, signature, checksum)
    VALUES (?, ?, ?, ?, ?, ?)`,
  fleetChunk: "INSERT OR REPLACE INTO fleet_chunk (author, digest, payload, checksum) VALUES (?, ?, ?, ?)",
  dropFleetChunk: "DELETE FROM fleet_chunk WHERE author = ? AND digest = ?",
  dropFleetCopy: "DELETE FROM fleet_copy WHERE author = ?",
  dropFleetCopies: "DELETE FROM fleet_copy",
  dropLooseChunks: "DELETE FROM fleet_chunk WHERE author NOT IN (SELECT author FROM fleet_copy)",
  mark: `INSERT INTO high_water (author, incarnation, number, checksum) VALUES (?, ?, ?, ?)
    ON CONFLICT (author) DO UPDATE SET incarnation = excluded.incarnation, number = excluded.number,
    checksum = excluded.checksum
    WHERE (excluded.incarnation, excluded.number) > (high_water.incarnation, high_water.number)`,
  setting: `INSERT INTO setting (name, value, checksum) VALUES (?, ?, ?)
    ON CONFLICT (name) DO UPDATE SET value = excluded.value, checksum = excluded.checksum`,
  envoy: `INSERT INTO envoy (key, payload, checksum) VALUES (?, ?, ?)
    ON CONFLICT (key) DO UPDATE SET payload = excluded.payload, checksum = excluded.checksum`,
  health: `INSERT INTO health (key, payload, checksum) VALUES (?, ?, ?)
    ON CONFLICT (key) DO UPDATE SET payload = excluded.payload, checksum = excluded.checksum`,
  presence: `INSERT INTO presence (key, seen_ms, cadence_ms, marks, checksum) VALUES (?, ?, ?, ?, ?)
    ON CONFLICT (key) DO UPDATE SET seen_ms = excluded.seen_ms, cadence_ms = excluded.cadence_ms,
    marks = excluded.marks, checksum = excluded.checksum`,
  dropEnvoy: "DELETE FROM envoy WHERE key = ?",
  dropHealth: "DELETE FROM health WHERE key = ?",
  dropPresence: "DELETE FROM presence WHERE key = ?",
  dropSetting: "DELETE FROM setting WHERE name = ?",
  run: `INSERT INTO run (envoy, number, started_ms, held_ms, status, payload, checksum)
    VALUES (?, ?, ?, ?, ?, ?, ?)
    ON CONFLICT (envoy, number) DO UPDATE SET started_ms = excluded.started_ms, held_ms = excluded.held_ms,
    status = excluded.status, payload = excluded.payload, checksum = excluded.checksum`,
  dropRuns: `DELETE FROM run WHERE envoy = ? AND number <=
    (SELECT number FROM run WHERE envoy = ? ORDER BY number DESC LIMIT 1 OFFSET ?)`,
  forgetRuns: `DELETE FROM run WHERE held_ms < ? AND position IN (SELECT position FROM run ORDER BY position LIMIT ?)`,
  policy: `INSERT INTO policy (digest, payload, checksum) VALUES (?, ?, ?)
    ON CONFLICT (digest) DO UPDATE SET payload = excluded.payload, checksum = excluded.checksum`,
  dropPolicy: "DELETE FROM policy WHERE digest = ?",
  evidence: "INSERT INTO evidence (about, wall_ms, text, checksum) VALUES (?, ?, ?, ?)",
  dropEvidence: "DELETE FROM evidence WHERE position <= (SELECT max(position) FROM evidence) - ?",
} as const;

/** Statements that read. Free text is read as bytes, because Node 26.0 cuts it off at a zero character. */
export const queries = {
  rows: "SELECT id, payload, signature, CAST(judged AS BLOB) AS judged, checksum FROM log_row ORDER BY position",
  profiles: "SELECT origin, genesis, term, incarnation, seq, hash, payload, signature, checksum FROM profile",
  fleetCopies: "SELECT author, genesis, seen_ms, payload, signature, checksum FROM fleet_copy",
  fleetChunks: "SELECT author, digest, payload, checksum FROM fleet_chunk WHERE author = ?",
  marks: "SELECT author, incarnation, number, checksum FROM high_water",
  settingsFrom: `SELECT CAST(name AS BLOB) AS name, CAST(value AS BLOB) AS value, checksum FROM setting
    WHERE setting.name >= CAST(coalesce(?, x'') AS TEXT) ORDER BY setting.name LIMIT ?`,
  envoys: "SELECT key, payload, checksum FROM envoy",
  health: "SELECT key, payload, checksum FROM health",
  presence: "SELECT key, seen_ms, cadence_ms, marks, checksum FROM presence",
  policies: "SELECT digest, payload, checksum FROM policy ORDER BY position",
  policyPart: "SELECT length(payload) AS length, substr(payload, ?, ?) AS part FROM policy WHERE digest = ?",
  evidence: `SELECT about, wall_ms, CAST(text AS BLOB) AS text, checksum FROM evidence
    ORDER BY position DESC LIMIT ?`,
  evidenceAbout: `SELECT about, wall_ms, CAST(text AS BLOB) AS text, checksum FROM evidence WHERE about = ?
    ORDER BY position DESC LIMIT ?`,
} as const;
