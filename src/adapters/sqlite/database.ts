/**
 * The open database: writes whole transactions and reads records. It runs in the thread that owns the file; every call
 * waits for the disk.
 *
 *   open --a transaction fails--> failed: every later commit fails in the same way, reads go on (T52, T53)
 */
import { assertNever } from "../../core/kernel/assert.ts";
import { fromHex } from "../../core/kernel/hex.ts";
import { settingPrefixes } from "../../core/kernel/stored-settings.ts";
import {
  runsOfEnvoyMax,
  type LoadPage,
  type StoredPolicyQuery,
  type StoredRunQuery,
} from "../../core/protocol/durable.ts";
import type { StoredJournalQuery } from "../../core/protocol/journal.ts";
import { evidenceLimit } from "../store/stored-state.ts";
import { forgetAtOnce } from "../store/stored-runs.ts";
import type { Connection, Statement } from "./connection.ts";
import { storeFailureOf } from "./failure.ts";
import type { LogQuery, ScanQuery } from "../../core/protocol/copy.ts";
import { loadLog, LogWriter, readLogHead } from "./replication-log.ts";
import { scanRecords } from "./scan.ts";
import { putFleetCopy, readFleetCopies } from "./fleet-copies.ts";
import { loadJournal } from "./journal.ts";
import type {
  StoredRecords,
  CommitFailure,
  PlainEvidence,
  PlainWrite,
  StoreResponse,
  Freezing,
  TallyOptions,
} from "./messages.ts";
import {
  envoyColumns,
  evidenceColumns,
  healthColumns,
  highWaterColumns,
  policyColumns,
  presenceColumns,
  profileColumns,
  readEnvoy,
  readEvidence,
  readHealth,
  readHighWater,
  readPolicy,
  readPolicyPart,
  readPresence,
  readProfile,
  readRow,
  rowColumns,
  runColumns,
  settingColumns,
} from "./records.ts";
import { faultIn, layoutOf, withSmallCache } from "./open.ts";
import { freezeFile } from "./live-copy.ts";
import { loadRuns } from "./runs.ts";
import { queries, statements } from "./schema.ts";
import { readSettings } from "./settings.ts";
import { faultTexts, FileGuard, type FileFault, type FileState } from "./file-guard.ts";
import { Tally } from "./tally.ts";
import type { UnusedNamesQuery } from "../../core/protocol/last-names.ts";
import { loadUnusedNames } from "./last-names.ts";

type Name = keyof typeof statements;

export class Database {
  readonly #connection: Connection;
  readonly #path: string;
  readonly #prepared: Readonly<Record<Name, Statement>>;
  readonly #tally: Tally;
  readonly #guard: FileGuard;
  #log: LogWriter | null = null;
  #failed: CommitFailure | null = null;

  /** Takes over a connection that `openDatabase` gave. */
  constructor(connection: Connection, path: string, tally?: TallyOptions) {
    this.#connection = connection;
    this.#path = path;
    const names = Object.keys(statements) as Name[];
    const prepared = names.map((name) => [name, connection.prepare(statements[name])] as const);
    this.#prepared = Object.fromEntries(prepared) as Readonly<Record<Name, Statement>>;
    this.#tally = new Tally(connection, tally);
    this.#guard = new FileGuard(path, () => this.#tally.count);
  }

  /** Everything a start loads. Throws `DamagedRecord` at the first record whose checksum is wrong. */
  contents(): StoredRecords {
    const all = <T>(query: string, read: (found: unknown) => T): T[] => this.#connection.prepare(query).all().map(read);
    // A start does not load the evidence; it is read here only to check its checksums.
    this.evidence(null, evidenceLimit);
    return {
      ...readLogHead(this.#connection),
      rows: all(queries.rows, readRow),
      profiles: all(queries.profiles, readProfile),
      marks: all(queries.marks, readHighWater),
      fleetCopies: readFleetCopies(this.#connection),
      ...withSmallCache(this.#connection, () => readSettings(this.#connection)),
      envoys: all(queries.envoys, readEnvoy),
      health: all(queries.health, readHealth),
      presence: all(queries.presence, readPresence),
      policies: all(queries.policies, readPolicy),
    };
  }

  /** Commits all batches in one transaction, or none; null: they are on the disk. */
  commit(batches: readonly (readonly PlainWrite[])[]): CommitFailure | null {
    this.#failOn(this.#guard.look());
    if (this.#failed !== null) return this.#failed;
    try {
      const counting = this.#tally.writesFor(batches);
      this.#connection.exec("BEGIN IMMEDIATE");
      for (const batch of [...batches, counting]) for (const write of batch) this.#put(write);
      this.#log?.forget();
      this.#connection.exec("COMMIT");
      this.#tally.onCommitted(batches, counting);
    } catch (caught) {
      const why = caught instanceof Error ? caught.message : String(caught);
      this.#failed = { failure: storeFailureOf(caught, this.#path), why };
      this.#rollBack();
    }
    this.#failOn(this.#guard.afterWriting());
    return this.#failed;
  }

  /** The state of the files. The server asks every few seconds, so this is also when the tally is synced. */
  look(): FileState {
    this.#tally.sync();
    const state = this.#guard.state();
    this.#failOn(state.fault);
    return state;
  }

  /**
   * Why the database could not be opened again and written now; null when it could. Rewrites a page without a change
   * and checkpoints the whole WAL, because a failed sync may have damaged it.
   */
  checkRecovery(): string | null {
    const lasting = this.#guard.look();
    if (lasting !== null && lasting !== "log-deleted") return faultTexts[lasting];
    try {
      this.#rollBack();
      this.#connection.exec("BEGIN IMMEDIATE");
      this.#connection.exec(`PRAGMA user_version = ${layoutOf(this.#connection)}`);
      this.#connection.exec("COMMIT");
      this.#connection.exec("PRAGMA wal_checkpoint(TRUNCATE)");
      // Empties the cache, so that the following reads come from the file.
      this.#connection.exec("PRAGMA shrink_memory");
      const fault = faultIn(this.#connection);
      if (fault === null) this.contents();
      return fault;
    } catch (caught) {
      this.#rollBack();
      return caught instanceof Error ? caught.message : String(caught);
    } finally {
      this.#guard.afterWriting();
    }
  }

  /** Freezes the file for a copy, or thaws it (live-copy.ts). Returns why that failed; null when it worked. */
  freeze(freezing: Freezing): string | null {
    this.#failOn(this.#guard.look());
    const why = this.#failed?.why ?? freezeFile(this.#connection, freezing);
    this.#guard.afterWriting();
    return why;
  }

  /** The newest evidence about one bolt or all, oldest first. */
  evidence(about: Uint8Array | null, limit: number): readonly PlainEvidence[] {
    const most = Math.min(Math.max(limit, 0), evidenceLimit);
    const found =
      about === null
        ? this.#connection.prepare(queries.evidence).all(most)
        : this.#connection.prepare(queries.evidenceAbout).all(about, most);
    return found.map(readEvidence).reverse();
  }

  journal(query: StoredJournalQuery): LoadPage {
    return loadJournal(this.#connection, query);
  }

  /** Reads the records that are sent to a standby. Damage stops the copy, and not the server. */
  forCopy(query: LogQuery | ScanQuery): StoreResponse {
    try {
      if (query.type === "scan") return { type: "scanned", records: scanRecords(this.#connection, query) };
      return { type: "page", page: { type: "log", entries: loadLog(this.#connection, query) } };
    } catch {
      return { type: "page", page: { type: "unreadable" } };
    }
  }

  runs(query: StoredRunQuery): ReturnType<typeof loadRuns> {
    return loadRuns(this.#connection, query);
  }

  unusedNames(query: UnusedNamesQuery): LoadPage {
    return loadUnusedNames(this.#connection, query);
  }

  /** A part of a policy. The receiver checks the digest of the whole, so the record's checksum is not needed. */
  policyPart({ digest, from, limit }: StoredPolicyQuery): LoadPage {
    const [found] = this.#connection.prepare(queries.policyPart).all(from + 1, limit, fromHex(digest));
    const part = readPolicyPart(found);
    return { type: "policy", bytes: part?.bytes ?? null, length: part?.length ?? 0 };
  }

  /** Checkpoints the WAL and closes the file. */
  close(): void {
    this.#connection.close();
    this.#tally.close();
  }

  /** Writes into a file that is gone may be lost, like those after a failed sync. */
  #failOn(fault: FileFault | null): void {
    if (fault !== null) this.#failed ??= { failure: "fsync", why: faultTexts[fault] };
  }

  #put(write: PlainWrite): void {
    const { row, profile, dropRows, dropProfiles, mark, setting, envoy, presence } = this.#prepared;
    const { policy, dropPolicy, evidence, dropEvidence } = this.#prepared;
    switch (write.type) {
      case "row":
        return void row.run(...rowColumns(write));
      case "profile":
        return void profile.run(...profileColumns(write));
      case "reset":
        dropRows.run();
        this.#prepared.dropFleetCopies.run();
        this.#prepared.dropLooseChunks.run();
        return void dropProfiles.run();
      case "fleet-copy":
        return putFleetCopy(this.#prepared, write);
      case "high-water":
        return void mark.run(...highWaterColumns(write));
      case "journal": {
        const { seq, wallMs, text, hash } = write.record;
        this.#prepared.journal.run(seq, wallMs, text, fromHex(hash));
        return void this.#prepared.forgetJournal.run(write.forgetUpTo);
      }
      case "setting":
        if (write.value === "" && write.name.startsWith(settingPrefixes.lastName))
          return void this.#prepared.dropSetting.run(write.name);
        return void setting.run(...settingColumns(write));
      case "envoy":
        return void envoy.run(...envoyColumns(write));
      case "forget":
        return this.#forget(write);
      case "run":
        return this.#putRun(write);
      case "past-run":
        this.#prepared.run.run(...runColumns(write.run));
        return void this.#prepared.dropRuns.run(write.run.envoy, write.run.envoy, runsOfEnvoyMax);
      case "health":
        return void this.#prepared.health.run(...healthColumns(write));
      case "log":
        this.#log ??= new LogWriter(this.#connection);
        return this.#log.put(write);
      case "presence":
        return void presence.run(...presenceColumns(write));
      case "policy":
        return void policy.run(...policyColumns(write));
      case "no-policy":
        return void dropPolicy.run(write.digest);
      case "evidence":
        evidence.run(...evidenceColumns(write));
        return void dropEvidence.run(evidenceLimit);
      default:
        return assertNever(write);
    }
  }

  #forget({ key, settings }: Extract<PlainWrite, { type: "forget" }>): void {
    const { dropEnvoy, dropHealth, dropPresence, dropSetting } = this.#prepared;
    for (const statement of [dropEnvoy, dropHealth, dropPresence]) statement.run(key);
    for (const name of settings) dropSetting.run(name);
  }

  #putRun({ run, health, forgetMs }: Extract<PlainWrite, { type: "run" }>): void {
    this.#prepared.run.run(...runColumns(run));
    this.#prepared.dropRuns.run(run.envoy, run.envoy, runsOfEnvoyMax);
    this.#prepared.forgetRuns.run(forgetMs, forgetAtOnce);
    this.#prepared.health.run(...healthColumns({ key: run.envoy, payload: health }));
  }

  #rollBack(): void {
    try {
      this.#connection.exec("ROLLBACK");
    } catch {
      // SQLite rolls back by itself after most failures; then there is nothing to undo.
    }
  }
}
