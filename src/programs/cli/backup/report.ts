/** Tells a server how its backup ended, so that its check `backup` can say so. */
import { existsSync, lchownSync, statSync } from "node:fs";
import {
  failureLengthMax,
  lastBackupsPath,
  loadLastBackups,
  saveLastBackups,
  withReport,
  type BackupReport,
} from "../../../adapters/backup/last-backups.ts";
import { adminTokenPath } from "../../../adapters/os/admin-token.ts";
import type { Refusal } from "../../../core/kernel/refusal.ts";
import { localConfig } from "../server/local-server.ts";
import { refusalIn, type Session } from "../session.ts";
import { takeDataDir } from "./backup-file.ts";

/** `failure` is null for a good backup. A report that does not arrive is a warning, and fails no backup. */
export async function reportBackup(session: Session, failure: Refusal | null, isRegular: boolean): Promise<void> {
  const report = { failure: failure === null ? null : textOf(failure), isRegular };
  try {
    await session.ask("backup-report", report).catch((caught: unknown) => {
      if (refusalIn(caught).code !== "UNREACHABLE" || session.options.server !== undefined) throw caught;
      leaveForStopped(session, report);
    });
  } catch (caught) {
    const refusal = refusalIn(caught);
    if (failure === null)
      session.note(
        `Warning: the server did not record this backup, so its backup check will not count it. ${refusal.message}`,
      );
  }
}

function textOf({ code, message, value }: Refusal): string {
  return `${code}: ${message}${value === undefined ? "" : ` (${value})`}`.slice(0, failureLengthMax);
}

/** Writes the report where the stopped local server reads it at its next start. */
function leaveForStopped({ options, host }: Session, report: BackupReport): void {
  const { dataDir } = localConfig(options, host);
  // Where no server has ever run, the folder must stay blank for a restore.
  if (!existsSync(adminTokenPath(dataDir))) return;
  const lock = takeDataDir(dataDir);
  try {
    saveLastBackups(dataDir, withReport(loadLastBackups(dataDir), report, host.nowMs()));
    const { uid, gid } = statSync(dataDir);
    if (process.geteuid?.() === 0) lchownSync(lastBackupsPath(dataDir), uid, gid);
  } finally {
    lock.release();
  }
}
