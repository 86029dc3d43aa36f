/** `backup create`: fetches a server's archive and encrypts it here, so that no server learns the passphrase. */
import { randomUUID } from "node:crypto";
import { existsSync, lstatSync, mkdirSync, renameSync, statSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { basename, dirname, join, resolve } from "node:path";
import { asRegular, type Archive, type Manifest } from "../../../adapters/backup/archive.ts";
import { collect } from "../../../adapters/backup/collect.ts";
import { withWaysBack } from "../../../adapters/backup/database-health.ts";
import type { Passphrase } from "../../../adapters/backup/encryption.ts";
import { requireRestored } from "../../../adapters/backup/swap.ts";
import { unpack } from "../../../adapters/backup/unpack.ts";
import { secretFileMode, secretFolderMode, syncFolder } from "../../../adapters/os/files.ts";
import { asRefusal, Refused } from "../../../adapters/os/refused.ts";
import { countText } from "../../../adapters/wording/amount-text.ts";
import type { Refusal } from "../../../core/kernel/refusal.ts";
import { AdminClient } from "../../admin-api/client.ts";
import { localConfig } from "../server/local-server.ts";
import { badUsage, refusalIn, type Session } from "../session.ts";
import { targetOf } from "../target.ts";
import {
  existingFile,
  openBackup,
  readPassphrase,
  reportOf,
  takeDataDir,
  withScratch,
  type BackupJson,
  type PassphraseOptions,
} from "./backup-file.ts";
import { reportBackup } from "./report.ts";
import { checkUnpackedBackup, temporaryFolder } from "./restore.ts";
import { deleteOld, keptName } from "./retention.ts";

/** The time for the server to make its snapshot. --timeout replaces it, and bounds the download too. */
const defaultTimeoutMs = 3_600_000;

export interface CreateOptions extends PassphraseOptions {
  readonly keep?: string;
}

export interface CreatedJson extends BackupJson {
  /** With --keep: the old backups that were deleted. */
  readonly deleted?: readonly string[];
}

/** Where a backup goes. Without a name it is one of a series, and `keptName` names it. */
interface Place {
  readonly folder: string;
  readonly name: string | null;
}

interface Written extends ReturnType<typeof reportOf> {
  readonly manifest: Manifest;
  /** Why the backup could not be checked; null if it is known to be good. */
  readonly unchecked: Refusal | null;
}

const keepMax = 9_999;

export async function createBackup(session: Session, file: string, options: CreateOptions): Promise<void> {
  if (file === "-")
    throw badUsage(
      "A backup cannot go to stdout, because it is read back for verification.",
      file,
      "vigocli backup create FILE",
    );
  const path = resolve(session.host.workingFolder, file);
  if (options.keep === undefined) await createOne(session, path, options);
  else await createInSeries(session, path, options, options.keep);
}

/** A wrong path or passphrase is a mistake that its maker sees, so the server does not hear of it. */
async function createOne(session: Session, path: string, options: PassphraseOptions): Promise<void> {
  const place = { folder: existingFile(session, dirname(path)), name: basename(path) };
  requireFree(path);
  const passphrase = await readPassphrase(session, options, true);
  const { facts, json } = await reported(session, false, () => writeBackup(session, place, passphrase));
  session.showFacts(facts, json, path);
  session.note("Keep the backup and its passphrase away from the server. Without the passphrase it cannot be opened.");
}

/** Nobody watches a timer, so the server hears of every failure. Old backups give way only to a good one. */
async function createInSeries(session: Session, path: string, options: PassphraseOptions, keep: string): Promise<void> {
  const { facts, json, deleted } = await reported(session, true, async () => {
    if (!/^[1-9]\d*$/u.test(keep) || Number(keep) > keepMax)
      throw badUsage(`--keep must be a whole number from 1 to ${keepMax}.`, keep, "--keep 14");
    const folder = existingFile(session, path);
    if (!statSync(folder).isDirectory())
      throw badUsage("With --keep, the path must be a folder.", path, "specify a folder");
    const written = await writeBackup(session, { folder, name: null }, await readPassphrase(session, options, true));
    const name = basename(written.json.file);
    const old = written.unchecked === null ? deleteOld(folder, name, written.manifest, Number(keep)) : [];
    return { ...written, deleted: old };
  });
  const created: CreatedJson = { ...json, deleted };
  session.showFacts([...facts, ["deleted", countText(deleted.length, "old backup")]], created, json.file);
}

async function reported<T extends Written>(session: Session, isRegular: boolean, work: () => Promise<T>): Promise<T> {
  const written = await work().catch(async (caught: unknown) => {
    const refusal = refusalIn(caught);
    // BUSY: another backup is under way, and reports for itself.
    if (refusal.code !== "BUSY") await reportBackup(session, refusal, isRegular);
    throw caught;
  });
  await reportBackup(session, written.unchecked, isRegular);
  return written;
}

/**
 * Writes the backup under a temporary name, and renames it only after reading it back and checking a trial unpacking.
 */
function writeBackup(session: Session, { folder, name }: Place, passphrase: Passphrase): Promise<Written> {
  const partial = join(folder, `.vigo-backup-${randomUUID()}`);
  return withScratch(partial, async () => {
    const archive = name === null ? asRegular(archiveOf(session)) : archiveOf(session);
    await writeFile(partial, passphrase.encrypt(archive), { flag: "wx", mode: secretFileMode, flush: true });
    const { manifest, read } = await openBackup(partial, passphrase);
    const path = join(folder, name ?? keptName(folder, basename(partial), manifest));
    const report = reportOf(session, path, manifest, await read());
    const unchecked = await requireRestorable(session, await openBackup(partial, passphrase), report);
    requireFree(path);
    renameSync(partial, path);
    syncFolder(folder);
    return { ...report, manifest, unchecked };
  });
}

/**
 * Does what `verify` does. A backup that cannot be checked here is kept: it may be sound, and the only one. Returns why
 * it could not be checked, or null.
 */
async function requireRestorable(
  session: Session,
  archive: Archive,
  report: ReturnType<typeof reportOf>,
): Promise<Refusal | null> {
  const folder = temporaryFolder();
  try {
    await withScratch(folder, async () => {
      mkdirSync(folder, { mode: secretFolderMode });
      await unpack(archive, folder);
      await checkUnpackedBackup(session, folder, report);
    });
    return null;
  } catch (caught) {
    const { code, message } = refusalIn(caught);
    if (code === "BACKUP_DAMAGED") throw damageAtServer(session, caught);
    const remedy = code === "BACKUP_NEWER" ? "install the server's version of vigocli" : "make room in TMPDIR";
    session.complain(
      `Warning: this backup was not checked. ${message} Next: ${remedy}, then run vigocli backup verify`,
    );
    return { code, message: `The backup was kept, but could not be checked. ${message}` };
  }
}

/**
 * The refusal for damaged contents. The archive itself has just been read whole, so the damage is in the server's data.
 */
function damageAtServer({ options, host }: Session, caught: unknown): Refused {
  const { code, message } = refusalIn(caught instanceof Refused ? (caught.cause ?? caught) : caught);
  const next = "run `vigocli doctor` on that server, and keep its earlier backups in case you need to restore one";
  const refusal = { code, message: `${message} No backup was written.`, next };
  return new Refused(options.server === undefined ? withWaysBack(refusal, localConfig(options, host)) : refusal);
}

function requireFree(path: string): void {
  try {
    if (lstatSync(path, { throwIfNoEntry: false }) === undefined) return;
  } catch (caught) {
    throw asRefusal(path, caught);
  }
  const message = "This path already exists, and a backup never overwrites anything.";
  throw new Refused({ code: "FILE_EXISTS", message, value: path, next: "name a new file" });
}

/** The unencrypted archive, downloaded from the server. If the local server is stopped, it is made from its files. */
async function* archiveOf(session: Session): AsyncGenerator<Uint8Array> {
  const { options, host } = session;
  const timeoutMs = session.hasTimeout ? session.timeoutMs : defaultTimeoutMs;
  const deadline = session.hasTimeout ? AbortSignal.timeout(timeoutMs) : undefined;
  try {
    yield* new AdminClient({ ...targetOf(options, host), timeoutMs }).download("/api/v1/backup", deadline);
  } catch (caught) {
    const refusal = refusalIn(caught);
    if (refusal.code !== "UNREACHABLE" || options.server !== undefined) throw caught;
    yield* archiveOfStopped(session);
  }
}

/** Makes the archive from the files of the stopped local server. The lock keeps the server from starting meanwhile. */
async function* archiveOfStopped(session: Session): AsyncGenerator<Uint8Array> {
  const config = localConfig(session.options, session.host);
  const folder = join(config.dataDir, "db");
  const lock = takeDataDir(config.dataDir);
  try {
    requireRestored(config.dataDir);
    if (!existsSync(join(folder, "vigo.db"))) {
      const message = "No server runs here, and there is no database.";
      throw new Refused({
        code: "NO_LOCAL_SERVER",
        message,
        value: folder,
        next: "specify the server's settings file with --config, or run vigocli doctor",
      });
    }
    session.note("The server is stopped, so its files are read directly.");
    if (config.file === null)
      session.note("Warning: no server.yaml is included. If the server has one, specify it with --config.");
    yield* collect(config, folder, session.host.nowMs());
  } finally {
    lock.release();
  }
}
