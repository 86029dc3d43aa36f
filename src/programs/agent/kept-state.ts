/**
 * What a version in a rollout has replaced on this machine: files, folders, links, settings, mounts and services
 * (src/core/agent/guard.ts says when). Each is noted in the folder `kept` of the state directory before its first change:
 *
 *   key            the guard that the notes are for
 *   undoing        an undo has begun, and every run goes on with it until the folder is gone
 *   undoing-N      so has its Nth try
 *   DIGEST.json    one note; DIGEST.copy is the old file
 *   DIGEST.done    the undo has put that entry or mount back, or switched that service off
 *
 * Packages, commands, accounts and archives have no inverse, and are not noted.
 */
import { existsSync, readdirSync, renameSync, rmSync, statSync } from "node:fs";
import { join } from "node:path";
import {
  loadText,
  makeFolder,
  removeFile,
  saveFile,
  secretFileMode,
  secretFolderMode,
} from "../../adapters/os/files.ts";
import { Refused, systemCode } from "../../adapters/os/refused.ts";
import { sha256Hex } from "../../core/kernel/digest.ts";
import type { Resource } from "../../core/policy/resource.ts";
import type { EntryChange, ServiceState } from "./resources/context.ts";
import type { KernelSetting } from "./resources/kernel/kernel-setting.ts";
import type { Mount } from "./resources/kernel/mounting.ts";
import type { Rights } from "./resources/files/entry.ts";
import type { OldFile } from "./resources/files/file-copy.ts";

export type OldEntry =
  | { readonly kind: "absent" }
  | ({ readonly kind: "file"; readonly inPlace: boolean } & OldFile)
  | { readonly kind: "directory"; readonly rights: Rights }
  /** A file of which only mode and owner were changed. Its content is not put back. */
  | { readonly kind: "rights"; readonly rights: Rights }
  | { readonly kind: "symlink"; readonly target: string; readonly uid: number; readonly gid: number };

export type MadeKind = Exclude<EntryChange["kind"], "absent">;

interface Noted {
  /** The resource that made the first change. */
  readonly id: string;
  /** The position among all notes. They are undone from the last to the first. */
  readonly place: number;
}

export interface EntryNote extends Noted {
  readonly path: string;
  /** The paths by which resources have named the entry. If this is set, the folders of `path` were no links. */
  readonly names?: readonly string[];
  readonly old: OldEntry;
  /**
   * The kind of entry that a guarded version has put at this path in place of the old one; empty once a version has
   * removed either. If this is missing, an undo takes whatever is at the path for the work of the versions.
   */
  readonly replacedBy?: readonly MadeKind[] | undefined;
  /** For a file that others edit too: the digests of the contents that only the agent has changed. */
  readonly digests?: readonly string[];
  /** For the file of a `sysctl`: what the kernel had. */
  readonly setting?: KernelSetting | undefined;
  /** The resources that the changes have notified, and those that these notify. */
  readonly notified: readonly Resource[];
}

export interface ServiceNote extends Noted, ServiceState {
  readonly name: string;
}

export interface MountNote extends Noted {
  readonly at: string;
  /** What was mounted there; null for nothing. */
  readonly mount: Mount | null;
}

export type KeptNote = EntryNote | ServiceNote | MountNote;

const noteBytesMax = 8_388_608;
/** The most bytes of all copies together, so that a rollout cannot fill the disk of the state directory. */
export const copiesBytesMax = 268_435_456;

/** The folders that this process could not remove, as from a read-only disk. Nothing in them counts. */
const unremoved = new Set<string>();

export class KeptState {
  readonly #folder: string;
  #notes: Map<string, KeptNote> | undefined;
  /** The size of the copies; undefined until it is needed, and after one was removed. */
  #copiesBytes: number | undefined;

  constructor(stateFolder: string) {
    this.#folder = join(stateFolder, "kept");
  }

  /** The guard that something is kept for; null if nothing is, and empty if it counts for none. */
  key(): string | null {
    if (!existsSync(this.#folder)) return null;
    return unremoved.has(this.#folder) ? "" : (this.#textOf("key", 256) ?? "");
  }

  /** Makes the folder for a guard, unless it is there. */
  open(key: string): void {
    if (this.key() === key) return;
    this.#remove();
    makeFolder(this.#folder, secretFolderMode);
    saveFile(join(this.#folder, "key"), Buffer.from(key), secretFileMode);
  }

  isUndoing(): boolean {
    return !unremoved.has(this.#folder) && existsSync(join(this.#folder, "undoing"));
  }

  /** Returns the number of earlier tries. */
  markUndoing(): number {
    const tries = readdirSync(this.#folder).filter((name) => name.startsWith("undoing")).length;
    saveMarker(join(this.#folder, tries === 0 ? "undoing" : `undoing-${tries + 1}`));
    return tries;
  }

  /** Notes of an undo that is not on record may be used again, so they get no mark. */
  markDone(note: KeptNote): void {
    if (this.isUndoing()) saveMarker(this.#pathOf(subjectOf(note), "done"));
  }

  isDone(note: KeptNote): boolean {
    return existsSync(this.#pathOf(subjectOf(note), "done"));
  }

  /** By subject, which is a path or the id of a service or mount. A note that cannot be read is left out. */
  notes(): ReadonlyMap<string, KeptNote> {
    return this.#loaded();
  }

  /** The note is on disk when this returns. */
  save(note: KeptNote): void {
    saveFile(this.#pathOf(subjectOf(note), "json"), Buffer.from(JSON.stringify(note)), secretFileMode);
    this.#loaded().set(subjectOf(note), note);
  }

  /** Drops the note of a path, and then its copy. */
  forget(path: string): void {
    removeFile(this.#pathOf(path, "json"));
    this.#loaded().delete(path);
    removeFile(this.copyOf(path));
    this.#copiesBytes = undefined;
  }

  /** Counts a copy of this size that is about to be made. Throws `Refused` if it would exceed the limit of all. */
  reserve(path: string, bytes: number): void {
    this.#copiesBytes ??= readdirSync(this.#folder)
      .filter((name) => name.endsWith(".copy"))
      .reduce((sum, name) => sum + statSync(join(this.#folder, name)).size, 0);
    if (this.#copiesBytes + bytes > copiesBytesMax) {
      const message = `The copies of one rollout may take ${copiesBytesMax / 1_048_576} MiB, and this file does not fit any more.`;
      throw new Refused({ code: "FILE_TOO_LARGE", message, value: path });
    }
    this.#copiesBytes += bytes;
  }

  copyOf(path: string): string {
    return this.#pathOf(path, "copy");
  }

  /** Moves the copy of a file out of the folder, so that it outlasts `discard`. Returns its path; null if that fails. */
  rescue(path: string): string | null {
    const rescued = `${this.#folder}-${sha256Hex(path, 32)}`;
    try {
      renameSync(this.copyOf(path), rescued);
      return rescued;
    } catch (caught) {
      if (systemCode(caught) === undefined) throw caught;
      return null;
    }
  }

  /** A disk that takes no writes does not stop the run; each later one tries again. */
  discard(): void {
    try {
      this.#remove();
    } catch (caught) {
      if (!(caught instanceof Refused) && systemCode(caught) === undefined) throw caught;
      unremoved.add(this.#folder);
    }
  }

  /** The notes go last, so that a crash leaves either all of them or none that counts. */
  #remove(): void {
    this.#notes = new Map();
    this.#copiesBytes = undefined;
    if (existsSync(this.#folder)) {
      for (const name of ["key", "undoing"]) removeFile(join(this.#folder, name));
      rmSync(this.#folder, { recursive: true, force: true });
    }
    unremoved.delete(this.#folder);
  }

  /** Undefined when it is missing or cannot be read. */
  #textOf(name: string, limitBytes: number): string | undefined {
    try {
      return loadText(join(this.#folder, name), limitBytes);
    } catch (caught) {
      if (caught instanceof Refused) return undefined;
      throw caught;
    }
  }

  #loaded(): Map<string, KeptNote> {
    return (this.#notes ??= new Map(
      readdirSync(this.#folder)
        .flatMap((name) => (name.endsWith(".json") ? noteIn(this.#textOf(name, noteBytesMax)) : []))
        .map((note) => [subjectOf(note), note]),
    ));
  }

  #pathOf(subject: string, ending: string): string {
    return join(this.#folder, `${sha256Hex(subject, 32)}.${ending}`);
  }
}

/** Empty files fit on a full disk, and one that takes no writes stops no undo. */
function saveMarker(path: string): void {
  try {
    saveFile(path, new Uint8Array(), secretFileMode);
  } catch (caught) {
    if (!(caught instanceof Refused)) throw caught;
  }
}

function subjectOf(note: KeptNote): string {
  return "path" in note ? note.path : note.id;
}

/** The cast is safe because only `save` writes these files, and each whole or not at all. */
function noteIn(text: string | undefined): KeptNote[] {
  try {
    return [JSON.parse(text ?? "") as KeptNote];
  } catch {
    return [];
  }
}
