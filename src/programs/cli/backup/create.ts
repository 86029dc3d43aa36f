/** `backup create`: fetches a server's archive and encrypts it here, so that no server learns the passphrase. */
import { randomUUID } from "node:crypto";
import { existsSync, lstatSync, mkdirSync, renameSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { dirname, join, resolve } from "node:path";
import type { Archive } from "../../../adapters/backup/archive.ts";
import { collect } from "../../../adapters/backup/collect.ts";
import { withWaysBack } from "../../../adapters/backup/database-health.ts";
import { requireRestored } from "../../../adapters/backup/swap.ts";
import { unpack } from "../../../adapters/backup/unpack.ts";
import { secretFileMode, secretFolderMode, syncFolder } from "../../../adapters/os/files.ts";
import { asRefusal, Refused } from "../../../adapters/os/refused.ts";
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
  type PassphraseOptions,
} from "./backup-file.ts";
import { checkUnpackedBackup, temporaryFolder } from "./restore.ts";

/** The timeout for the whole download, unless --timeout is given. */
const patienceMs = 3_600_000;

/**
 * Writes the backup under a temporary name, and renames it only after reading it back and checking a trial unpacking.
 */
export async function createBackup(session: Session, file: string, options: PassphraseOptions): Promise<void> {
  if (file === "-") throw badUsage("A backup is read back, so it goes to a file.", file, "vigocli backup create FILE");
  const path = resolve(session.host.workingFolder, file);
  const folder = existingFile(session, dirname(path));
  requireFree(path);
  const passphrase = await readPassphrase(session, options, true);
  const partial = join(folder, `.vigo-backup-${randomUUID()}`);
  const { facts, json } = await withScratch(partial, async () => {
    await writeFile(partial, passphrase.encrypt(archiveOf(session)), { flag: "wx", mode: secretFileMode, flush: true });
    const written = await openBackup(partial, passphrase);
    const report = reportOf(session, path, written.manifest, await written.read());
    await requireRestorable(session, await openBackup(partial, passphrase), report);
    requireFree(path);
    renameSync(partial, path);
    syncFolder(folder);
    return report;
  });
  session.showFacts(facts, json, path);
  session.note("Keep the backup and its passphrase away from the server. Without the passphrase it cannot be opened.");
}

/** Does what `verify` does. A backup that cannot be checked here is kept: it may be sound, and the only one. */
async function requireRestorable(
  session: Session,
  archive: Archive,
  report: ReturnType<typeof reportOf>,
): Promise<void> {
  const folder = temporaryFolder();
  try {
    await withScratch(folder, async () => {
      mkdirSync(folder, { mode: secretFolderMode });
      await unpack(archive, folder);
      await checkUnpackedBackup(session, folder, report);
    });
  } catch (caught) {
    const { code, message } = refusalIn(caught);
    if (code === "BACKUP_DAMAGED") throw damageAtServer(session, caught);
    const remedy = code === "BACKUP_NEWER" ? "of the server's version" : "with room in TMPDIR";
    session.complain(`Warning: this backup was not checked. ${message} Next: vigocli backup verify, ${remedy}`);
  }
}

/**
 * The refusal for damaged contents. The archive itself has just been read whole, so the damage is in the server's data.
 */
function damageAtServer({ options, host }: Session, caught: unknown): Refused {
  const { code, message } = refusalIn(caught instanceof Refused ? (caught.cause ?? caught) : caught);
  const next = "vigocli doctor on that server; keep its earlier backups, for vigocli backup restore";
  const refusal = { code, message: `${message} No backup was written.`, next };
  return new Refused(options.server === undefined ? withWaysBack(refusal, localConfig(options, host)) : refusal);
}

function requireFree(path: string): void {
  try {
    if (lstatSync(path, { throwIfNoEntry: false }) === undefined) return;
  } catch (caught) {
    throw asRefusal(path, caught);
  }
  const message = "A backup is never written over something that exists.";
  throw new Refused({ code: "FILE_EXISTS", message, value: path, next: "name a new file" });
}

/** The unencrypted archive, downloaded from the server. If the local server is stopped, it is made from its files. */
async function* archiveOf(session: Session): AsyncGenerator<Uint8Array> {
  const { options, host } = session;
  const timeoutMs = session.hasTimeout ? session.timeoutMs : patienceMs;
  try {
    yield* new AdminClient({ ...targetOf(options, host), timeoutMs }).download("/api/v1/backup");
  } catch (caught) {
    const { code } = refusalIn(caught);
    if (code === "NOT_FOUND") {
      const message = "This server is of a release that cannot be backed up while it runs.";
      throw new Refused({ code: "BOLT_TOO_OLD", message, next: "stop vigosrv, then repeat this command on its host" });
    }
    if (code !== "UNREACHABLE" || options.server !== undefined) throw caught;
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
        next: "vigocli doctor; or name its --config",
      });
    }
    session.note("The server is stopped, so its files are read directly.");
    if (config.file === null)
      session.note("Warning: no server.yaml is included; if it has one, name it with --config.");
    yield* collect(config, folder, session.host.nowMs());
  } finally {
    lock.release();
  }
}
