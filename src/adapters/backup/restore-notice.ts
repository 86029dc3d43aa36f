/**
 * A database is replaced while no bolt runs on it, so nothing can write that into its journal. This file in the data
 * directory keeps the text of the entry until the next start, at which the bolt is told of it too.
 */
import { join } from "node:path";
import { wallText } from "../../core/kernel/time.ts";
import { keptNotice } from "../../core/protocol/restore.ts";
import { loadText, openFileMode, removeFile, saveFile } from "../os/files.ts";
import { Refused } from "../os/refused.ts";
import { hasKeptAll } from "./losses.ts";

const fileIn = (dataDir: string): string => join(dataDir, "restored");
const bytesMax = 1_024;

/** `source` is what the data came from. Throws `Refused`. */
export function leaveRestoreNotice(dataDir: string, source: string, nowMs: number): void {
  saveFile(fileIn(dataDir), Buffer.from(`at ${wallText(nowMs)}, from ${source}`), openFileMode);
}

export const copySource = "the standby's copy";

/** The waiting notice, if it is of a backup. */
export function backupNotice(dataDir: string): string | undefined {
  const notice = /^at [\w:-]+, from the backup of [\w:-]+$/u.exec(waitingNotice(dataDir))?.[0];
  return notice !== undefined && hasKeptAll(dataDir) ? notice + keptNotice : notice;
}

/** Whether the database has come from the standby, and no start has succeeded since. */
export function hasCopyNotice(dataDir: string): boolean {
  return waitingNotice(dataDir).endsWith(copySource);
}

/** A damaged notice counts as none, and `takeRestoreNotice` reports it. */
function waitingNotice(dataDir: string): string {
  try {
    return loadText(fileIn(dataDir), bytesMax) ?? "";
  } catch (caught) {
    if (caught instanceof Refused) return "";
    throw caught;
  }
}

/** Passes a waiting notice to `record`, and removes it if that has stored it. Rejects with `Refused`. */
export async function takeRestoreNotice(dataDir: string, record: (text: string) => Promise<boolean>): Promise<void> {
  const text = loadText(fileIn(dataDir), bytesMax);
  if (text !== undefined && (await record(text))) removeFile(fileIn(dataDir));
}
