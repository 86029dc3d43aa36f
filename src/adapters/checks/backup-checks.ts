/**
 * The health check of backups. Only vigocli can tell whether a backup is good, because it has the passphrase and reads
 * the file back. So the check judges what vigocli has reported.
 */
import { wallText } from "../../core/kernel/time.ts";
import { ok, type Finding } from "../status/finding.ts";
import { ageText } from "../wording/amount-text.ts";

/** How the last backups of a server ended, by its own clock. */
export interface LastBackups {
  readonly goodMs: number | null;
  /** The last attempt, if it failed. */
  readonly failed: { readonly atMs: number; readonly why: string } | null;
  /** Whether one was ever made with --keep, as a timer does. */
  readonly isRegular: boolean;
}

export interface BackupState extends LastBackups {
  readonly nowMs: number;
  /** `checks.backup_age`; null when it is not given. */
  readonly ageMaxMs: number | "off" | null;
  /** Whether the passphrase that switches the package's timer on is there. */
  readonly hasPassphrase: boolean;
}

/** A daily backup may come half a day late. */
const usualAgeMaxMs = 36 * 3_600_000;
const check = "backup";

export function backupFindings(state: BackupState | undefined): Finding[] {
  if (state === undefined) return [];
  const { goodMs, failed, nowMs, ageMaxMs, isRegular, hasPassphrase } = state;
  const last =
    goodMs === null ? "no successful backup is recorded" : `the last successful backup was made at ${wallText(goodMs)}`;
  if (ageMaxMs === "off") return [ok(check, `not watched, as checks.backup_age is off; ${last}`)];
  const isSetUp = ageMaxMs !== null || isRegular || hasPassphrase;
  const limitMs = ageMaxMs ?? usualAgeMaxMs;
  // A moment far in the future is of a clock that was wrong, and would pass for recent until that day.
  const isRecent = (atMs: number): boolean => Math.abs(nowMs - atMs) <= limitMs;
  const again = hasPassphrase
    ? "`systemctl start vigosrv-backup` and check `systemctl status vigosrv-backup.service vigosrv-backup.timer`"
    : "`vigocli backup create FILE`";
  if (failed !== null && (isSetUp || isRecent(failed.atMs))) {
    const says = `${last}; the attempt at ${wallText(failed.atMs)} failed: ${failed.why}`;
    return [
      {
        check,
        result: "warning",
        title: "The last backup failed",
        says,
        next: `fix the cause, then run ${again}`,
      },
    ];
  }
  if (!isSetUp) {
    const advice = `To get nightly backups from the Debian package, put a passphrase in /etc/vigo/backup.pass. For a single one, run ${again}`;
    return [ok(check, `not watched, as regular backups are not set up; ${last}. ${advice}`)];
  }
  if (goodMs !== null && isRecent(goodMs)) return [ok(check, last)];
  const title = goodMs === null ? "There is no backup" : "The last backup is old";
  const says = `${last}, and one is expected every ${ageText(limitMs)}`;
  return [
    {
      check,
      result: "warning",
      title,
      says,
      next: `run ${again}. To change the expected interval, set checks.backup_age in server.yaml`,
    },
  ];
}
