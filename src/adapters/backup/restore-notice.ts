/**
 * A database is replaced while no bolt runs on it, so nothing can write that into its journal. This file in the data
 * directory keeps the text of the entry until the next start.
 */
import { join } from "node:path";
import { wallText } from "../../core/kernel/time.ts";
import { loadText, openFileMode, removeFile, saveFile } from "../os/files.ts";

const fileIn = (dataDir: string): string => join(dataDir, "restored");
const bytesMax = 1_024;

/** `source` is what the data came from. Throws `Refused`. */
export function leaveRestoreNotice(dataDir: string, source: string, nowMs: number): void {
  saveFile(fileIn(dataDir), Buffer.from(`at ${wallText(nowMs)}, from ${source}`), openFileMode);
}

/** Passes a waiting notice to `record`, and removes it if that has stored it. Rejects with `Refused`. */
export async function takeRestoreNotice(dataDir: string, record: (text: string) => Promise<boolean>): Promise<void> {
  const text = loadText(fileIn(dataDir), bytesMax);
  if (text !== undefined && (await record(text))) removeFile(fileIn(dataDir));
}
