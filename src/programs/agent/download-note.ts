/**
 * Tells the log and `vigo status` of the file that a run waits for. Most files come within a moment, and leave no trace.
 * The note on the disk counts only while the process that wrote it runs.
 */
import type { Log } from "../../adapters/os/log.ts";
import type { RunDownload } from "../../core/fleet-model/run.ts";
import { RunNotes } from "./run-notes.ts";
import type { StateDir } from "./state-dir.ts";

const everyMs = 2_000;

interface Note extends RunDownload {
  readonly process: number;
}

function notesIn({ folder }: StateDir): RunNotes<Note> {
  return new RunNotes<Note>(
    folder,
    "download",
    ({ name, policyVersion, heldBytes, sizeBytes }) =>
      typeof name === "string" && [policyVersion, heldBytes, sizeBytes ?? 0].every(Number.isSafeInteger),
  );
}

export function notedDownload(state: StateDir): RunDownload | null {
  const [note] = notesIn(state).entries;
  if (note?.process !== state.lockHolder()) return null;
  const { policyVersion, name, heldBytes, sizeBytes } = note;
  return { policyVersion, name, heldBytes, sizeBytes };
}

export class DownloadNote {
  readonly #notes: RunNotes<Note>;
  readonly #log: Log;
  #download: RunDownload | null = null;
  #timer: NodeJS.Timeout | undefined;
  #isLogged = false;

  constructor(state: StateDir, log: Log) {
    this.#notes = notesIn(state);
    this.#log = log;
    this.#notes.save([]);
  }

  set(download: RunDownload | null): void {
    this.#download = download;
    if (download !== null) return void (this.#timer ??= setInterval(() => this.#write(), everyMs).unref());
    clearInterval(this.#timer);
    this.#timer = undefined;
    this.#isLogged = false;
    this.#notes.save([]);
  }

  #write(): void {
    if (this.#download === null) return;
    const { policyVersion, name, sizeBytes } = this.#download;
    if (!this.#isLogged) this.#log.info("downloading", { policyVersion, file: name, bytes: sizeBytes });
    this.#isLogged = true;
    this.#notes.save([{ ...this.#download, process: process.pid }]);
  }
}
