/**
 * `backups.json` in the data directory keeps how the last backups of a server ended, for its check `backup`. It is in
 * no backup, so a server that is restored elsewhere knows of none, and learns only from the manifest that they were
 * regular. A lost or damaged file counts as empty.
 */
import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import { z } from "zod";
import type { LastBackups } from "../checks/backup-checks.ts";
import { loadText, saveFile, secretFileMode } from "../os/files.ts";
import { Refused } from "../os/refused.ts";

/** What vigocli says of a backup that it has tried to make. */
export interface BackupReport {
  /** Why there is no good backup; null when it was written, read back and checked. */
  readonly failure: string | null;
  readonly isRegular: boolean;
}

export const failureLengthMax = 500;

const moment = z.number().min(0).max(8e15);
const fileSchema = z.object({
  goodMs: moment.nullable(),
  failed: z.object({ atMs: moment, why: z.string() }).nullable(),
  isRegular: z.boolean(),
});
const limitBytes = 16_384;
const none: LastBackups = { goodMs: null, failed: null, isRegular: false };

export function lastBackupsPath(dataDir: string): string {
  return join(dataDir, "backups.json");
}

/** Whether the passphrase is beside server.yaml. The backup timer of the package does nothing without it. */
export function hasPassphrase(configFile: string | null): boolean {
  return configFile !== null && existsSync(join(dirname(configFile), "backup.pass"));
}

export function loadLastBackups(dataDir: string): LastBackups {
  try {
    return fileSchema.safeParse(JSON.parse(loadText(lastBackupsPath(dataDir), limitBytes) ?? "")).data ?? none;
  } catch (caught) {
    if (caught instanceof Refused || caught instanceof SyntaxError) return none;
    throw caught;
  }
}

/** Throws `Refused` with the codes of storage. */
export function saveLastBackups(dataDir: string, last: LastBackups): void {
  saveFile(lastBackupsPath(dataDir), Buffer.from(JSON.stringify(last)), secretFileMode);
}

export function withReport(last: LastBackups, { failure, isRegular }: BackupReport, nowMs: number): LastBackups {
  return {
    goodMs: failure === null ? nowMs : last.goodMs,
    failed: failure === null ? null : { atMs: nowMs, why: failure },
    isRegular: last.isRegular || isRegular,
  };
}
