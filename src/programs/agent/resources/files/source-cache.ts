/**
 * Keeps copies of the catalog's `source` files in the state directory, by digest, so that drift is repaired without a
 * bolt (EV-6). A copy is used only if it matches its digest. The cache is optional: no resource fails because a copy
 * cannot be written.
 */
import { createHash } from "node:crypto";
import { closeSync, lstatSync, openSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import {
  digestOfOpen,
  hasRoomFor,
  loadFile,
  makeFolder,
  saveFile,
  secretFileMode,
  secretFolderMode,
} from "../../../../adapters/os/files.ts";
import { Refused, systemCode } from "../../../../adapters/os/refused.ts";
import type { FileSource } from "../../../../core/policy/resource.ts";

/**
 * The bytes of a file from a bolt, with its digest. Rejects with `Refused`, which says why not. `following` are the files
 * that the run is likely to need next.
 */
export type Download = (source: FileSource, following?: Iterable<FileSource>) => Promise<Uint8Array>;

export function isContentOf({ digest, size }: FileSource, bytes: Uint8Array): boolean {
  return bytes.length === size && createHash("sha256").update(bytes).digest("hex") === digest;
}

export class SourceCache {
  readonly #folder: string;

  constructor(stateFolder: string) {
    this.#folder = join(stateFolder, "files");
  }

  /** The cached bytes; null if there is no copy that matches the digest. */
  load(source: FileSource): Uint8Array | null {
    const bytes = unlessDiskFails(() => loadFile(join(this.#folder, source.digest), source.size));
    return bytes !== undefined && isContentOf(source, bytes) ? bytes : null;
  }

  /** Makes a copy, unless a valid one exists or the disk has little room. */
  keep(source: FileSource, read: () => Uint8Array): void {
    if (unlessDiskFails(() => this.#has(source)) === true) return;
    unlessDiskFails(() => {
      makeFolder(this.#folder, secretFolderMode);
      // The managed file may lie on the same disk, and comes first.
      if (!hasRoomFor(this.#folder, 2 * source.size)) return;
      const bytes = read();
      if (isContentOf(source, bytes)) saveFile(join(this.#folder, source.digest), bytes, secretFileMode);
    });
  }

  /** Removes all other copies, and what a crash left half written. */
  keepOnly(sources: readonly FileSource[]): void {
    const kept = new Set(sources.map(({ digest }) => digest));
    unlessDiskFails(() => {
      for (const name of readdirSync(this.#folder)) {
        if (!kept.has(name)) rmSync(join(this.#folder, name), { recursive: true, force: true });
      }
    });
  }

  #has({ digest, size }: FileSource): boolean {
    const path = join(this.#folder, digest);
    const status = lstatSync(path);
    if (!status.isFile() || status.size !== size) return false;
    const descriptor = openSync(path, "r");
    try {
      return digestOfOpen(descriptor, size) === digest;
    } finally {
      closeSync(descriptor);
    }
  }
}

function unlessDiskFails<T>(action: () => T): T | undefined {
  try {
    return action();
  } catch (caught) {
    if (caught instanceof Refused || systemCode(caught) !== undefined) return undefined;
    throw caught;
  }
}
