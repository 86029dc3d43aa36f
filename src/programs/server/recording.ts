/**
 * Writes a recording of a bolt's inputs, which `vigosim replay` can play again: numbered segments in a folder, of which
 * the oldest are deleted. A failed disk ends the recording and not the server.
 */
import { appendFileSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Recorder, type RecordingSink } from "../../core/driver/recorder.ts";
import { makeFolder, secretFileMode, secretFolderMode } from "../../adapters/os/files.ts";
import { namesIn, requireSecretMode } from "../../adapters/os/secrets.ts";
import { openRecordingSeal } from "../../adapters/crypto/recording-key.ts";

/** Segments kept: about 32 MiB. */
const segmentsMax = 8;
const segmentBytes = 4_194_304;
const form = /^\d{8}\.rec$/u;

/** Throws `Refused` when the folder or the key cannot be made. */
export function openRecorder(folder: string, dataDir: string, onFailed: (why: string) => void): Recorder {
  return new Recorder(openRecording(folder, onFailed), segmentBytes, openRecordingSeal(dataDir));
}

/**
 * Appends to the folder; each start begins a new segment. Throws `Refused` when the folder cannot be made, or others
 * can read a segment in it. The first failed write ends the recording and calls `onFailed`.
 */
export function openRecording(folder: string, onFailed: (why: string) => void): RecordingSink {
  makeFolder(folder, secretFolderMode);
  for (const name of namesIn(folder)) if (form.test(name)) requireSecretMode(join(folder, name));
  let current: string | null = null;
  let hasFailed = false;
  const attempt = (write: () => void): void => {
    if (hasFailed) return;
    try {
      write();
    } catch (caught) {
      hasFailed = true;
      onFailed(caught instanceof Error ? caught.message : String(caught));
    }
  };
  return {
    begin: (line) => attempt(() => begin(line)),
    append: (line) => attempt(() => append(line)),
  };

  function begin(line: string): void {
    const names = readdirSync(folder)
      .filter((name) => form.test(name))
      .sort();
    for (const name of names.slice(0, Math.max(0, names.length - segmentsMax + 1))) rmSync(join(folder, name));
    const next = Number((names.at(-1) ?? "00000000.rec").slice(0, 8)) + 1;
    current = join(folder, `${String(next).padStart(8, "0")}.rec`);
    writeFileSync(current, `${line}\n`, { mode: secretFileMode, flag: "wx" });
  }

  function append(line: string): void {
    if (current !== null) appendFileSync(current, `${line}\n`);
  }
}
