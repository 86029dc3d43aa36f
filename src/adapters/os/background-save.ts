/**
 * Saves a small file as `saveFile` does, for changes that nobody waits for. A sync in the main thread would stop the
 * whole server while its disk hangs, and with it the metrics that tell of that.
 */
import { renameSync } from "node:fs";
import { open, rm, writeFile } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { systemCode } from "./refused.ts";

/** The paths that are being written, so that a disk that hangs takes only one of Node's threads for each. */
const underWay = new Set<string>();

/**
 * `isWanted` is asked just before the file is replaced, so old content never takes the place of what `saveFile` has
 * written meanwhile. Nothing is written if the disk fails, or while an earlier call for this path is under way.
 */
export async function saveInBackground(
  path: string,
  bytes: Uint8Array,
  mode: number,
  isWanted: () => boolean,
): Promise<void> {
  if (underWay.has(path)) return;
  underWay.add(path);
  const temporary = join(dirname(path), `.${basename(path)}.later`);
  try {
    await rm(temporary, { force: true });
    await writeFile(temporary, bytes, { flag: "wx", mode, flush: true });
    if (!isWanted()) return;
    renameSync(temporary, path);
    await using folder = await open(dirname(path), "r");
    await folder.sync();
  } catch (caught) {
    if (systemCode(caught) === undefined) throw caught;
  } finally {
    await rm(temporary, { force: true }).catch(() => undefined);
    underWay.delete(path);
  }
}

/** A file with one writer, who does not wait for it. The newest content wins. */
export class BackgroundFile {
  readonly #path: string;
  readonly #mode: number;
  #waiting: Uint8Array | null = null;
  #last: Promise<void> = Promise.resolve();

  constructor(path: string, mode: number) {
    this.#path = path;
    this.#mode = mode;
  }

  save(bytes: Uint8Array): void {
    const isQueued = this.#waiting !== null;
    this.#waiting = bytes;
    if (isQueued) return;
    this.#last = this.#last.then(() => {
      const newest = this.#waiting ?? bytes;
      this.#waiting = null;
      return saveInBackground(this.#path, newest, this.#mode, () => true);
    });
  }

  /** Resolves once all that was given so far is on the disk, or has failed. */
  settled(): Promise<void> {
    return this.#last;
  }
}
