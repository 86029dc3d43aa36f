/**
 * A `file` resource may name a `check` command, such as `nginx -t`. Without `%s` for a path, that command tests the
 * whole configuration with the new file in place, so the old file has to be restored if the check fails (RS-92). Until
 * the check has accepted it, the file is "unchecked":
 *
 *   old file and a note saved in the state directory -> change -> check --accepts--> both are dropped
 *                                                                   '--refuses, or the agent or the machine stops
 *                                                                        -> put back, at once or by the next run
 *
 * The old file does not wait beside the new one, where a program that reads the whole folder would find it.
 */
import { closeSync, fchmodSync, lutimesSync } from "node:fs";
import { join } from "node:path";
import { loadFile, makeFile, removeFile, saveFile, secretFileMode, writeAll } from "../../../../adapters/os/files.ts";
import { Refused, storageRefusal } from "../../../../adapters/os/refused.ts";
import type { ResourceOutcome } from "../../../../core/fleet-model/run.ts";
import { sha256Hex } from "../../../../core/kernel/digest.ts";
import { quoted } from "../../../../core/kernel/text.ts";
import { fileLimits } from "../../../../core/policy/file-source.ts";
import { RunNotes } from "../../run-notes.ts";
import { copyAttributes, modeBits } from "./attributes.ts";
import {
  digestOfEntry,
  openFile,
  readEntry,
  removeEntry,
  statusOf,
  statusOfKind,
  writeEntry,
  writeMountedEntry,
  type Rights,
} from "./entry.ts";
import { MissingFolder, type EntryLocation, type FileTree } from "./file-tree.ts";
import { refusalLine, refusalOf } from "../resource-refusal.ts";

/** What is saved about an unchecked file, so that a later run can recognize the change and undo it. */
interface Note {
  readonly path: string;
  /** SHA-256 of the new content; null: the file is removed. */
  readonly digest: string | null;
  /** Whether the file may be overwritten in place, and so be half written. */
  readonly inPlace: boolean;
  /** Null: there was no file. */
  readonly old: { readonly rights: Rights; readonly modifiedMs: number } | null;
}

type PutBack = { readonly path: string } & (
  { readonly kind: "absent" } | { readonly kind: "file"; readonly rights: Rights; readonly bytes: Uint8Array | null }
);

const notesName = "unchecked";
const putBackText = "put back as it was, since its check was cut off";

export class UncheckedFiles {
  readonly #tree: FileTree;
  readonly #folder: string | null;
  readonly #notes = new Map<string, Note>();

  /** Without a state directory nothing outlasts the process. */
  constructor(tree: FileTree, stateFolder: string | null) {
    this.#tree = tree;
    this.#folder = stateFolder;
    if (stateFolder === null) return;
    for (const note of new RunNotes<Note>(stateFolder, notesName, isNote).entries) this.#notes.set(note.path, note);
  }

  /**
   * Puts back what earlier runs have left unchecked, whatever the policy says by now. A dry run gives `plan`, which
   * gets the changes instead.
   */
  putBackAll(plan?: (change: PutBack) => void): readonly ResourceOutcome[] {
    return [...this.#notes.values()].flatMap((note): ResourceOutcome[] => {
      const { path, old } = note;
      const id = `file ${path}`;
      try {
        const isLeft = this.#isLeft(note);
        const bytes = isLeft && old !== null ? this.#loadCopy(path) : null;
        if (plan === undefined) {
          if (isLeft) this.#putBack(note, bytes);
          this.#drop(path);
        } else {
          if (isLeft) plan(old === null ? { kind: "absent", path } : { kind: "file", path, rights: old.rights, bytes });
          this.#notes.delete(path);
        }
        return isLeft ? [{ id, result: "changed", detail: putBackText }] : [];
      } catch (caught) {
        return [{ id, result: "failed", detail: refusalLine(this.#notPutBack(path, caught).refusal) }];
      }
    });
  }

  /**
   * Throws `Refused` (CHECK_UNFINISHED) for a file that could not be restored, which would otherwise look as wanted.
   */
  requireSettled(path: string): void {
    if (this.#notes.has(path)) throw this.#notPutBack(path, null);
  }

  /**
   * Makes a change that lasts only if `check` does not throw. `content`: what the change writes; null: it removes the
   * file. Throws what those two throw, and `Refused` when the old file cannot be saved or put back.
   */
  async attempt(
    { path, inPlace }: { readonly path: string; readonly inPlace?: true },
    content: Uint8Array | null,
    change: () => void,
    check: () => Promise<void>,
  ): Promise<void> {
    const { old, bytes } = this.#tree.within(path, (at) => this.#saveCopy(path, at));
    const note = { path, digest: content === null ? null : sha256Hex(content), inPlace: inPlace === true, old };
    try {
      this.#saveNotes([...this.#notes.values(), note]);
    } catch (caught) {
      this.#removeCopy(path);
      throw caught;
    }
    this.#notes.set(path, note);
    try {
      change();
      await check();
    } catch (caught) {
      try {
        if (this.#isLeft(note)) this.#putBack(note, bytes);
      } catch (why) {
        throw this.#notPutBack(path, why);
      }
      this.#drop(path);
      throw caught;
    }
    this.#drop(path);
  }

  /** Whether the unchecked change is still on the disk. False if it was never made, or the file was mended since. */
  #isLeft({ path, digest, inPlace }: Note): boolean {
    try {
      return this.#tree.within(path, (at) => {
        const status = statusOf(at);
        if (status === null) return digest === null;
        return status.isFile() && digest !== null && (inPlace || digestOfEntry(at, status.size) === digest);
      });
    } catch (caught) {
      if (caught instanceof MissingFolder) return false;
      throw caught;
    }
  }

  #putBack({ path, old, inPlace }: Note, bytes: Uint8Array | null): void {
    this.#tree.within(path, (at) => {
      if (old === null || bytes === null) return removeEntry(at, "file");
      if (inPlace) writeMountedEntry(at, bytes, old.rights);
      else writeEntry(at, bytes, old.rights, this.#copyPath(path));
      lutimesSync(at.systemPath(at.name), new Date(), old.modifiedMs / 1_000);
    });
  }

  /** The copy carries the attributes of the file too, which would be lost with its removal (RS-31). */
  #saveCopy(path: string, at: EntryLocation): Pick<Note, "old"> & { readonly bytes: Uint8Array | null } {
    if (statusOfKind(at, "file") === null) return { old: null, bytes: null };
    const { bytes, status } = readEntry(at, fileLimits.bytes);
    if (bytes.length > fileLimits.bytes) {
      const message = `Only a file of up to ${fileLimits.bytes} bytes can be put back after its check; this one stays.`;
      throw new Refused({ code: "FILE_TOO_LARGE", message, value: path, next: `ls -l ${quoted(path)}` });
    }
    const rights = { mode: status.mode & modeBits, uid: status.uid, gid: status.gid };
    const saved = { old: { rights, modifiedMs: status.mtimeMs }, bytes };
    const copy = this.#copyPath(path);
    if (copy === undefined) return saved;
    this.#removeCopy(path);
    const original = openFile(at);
    try {
      makeFile(copy, secretFileMode, (descriptor) => {
        // Copying gives it the mode of the original, so the content comes afterwards.
        if (original !== null) copyAttributes(original, descriptor, path);
        fchmodSync(descriptor, secretFileMode);
        writeAll(descriptor, bytes);
      });
    } catch (caught) {
      this.#removeCopy(path);
      throw caught instanceof Refused ? caught : storageRefusal(copy, caught);
    } finally {
      if (original !== null) closeSync(original);
    }
    return saved;
  }

  #loadCopy(path: string): Uint8Array {
    const copy = this.#copyPath(path);
    const bytes = copy === undefined ? undefined : loadFile(copy, fileLimits.bytes);
    if (bytes !== undefined) return bytes;
    throw new Refused({ code: "STORAGE_FAILED", message: "The copy of the old file is gone.", value: copy ?? path });
  }

  /** Removes the note first, because a copy without a note is ignored. */
  #drop(path: string): void {
    this.#saveNotes([...this.#notes.values()].filter((note) => note.path !== path));
    this.#notes.delete(path);
    this.#removeCopy(path);
  }

  /** Unlike `RunNotes`, this throws if it cannot save, because no change may be made without its note. */
  #saveNotes(notes: readonly Note[]): void {
    if (this.#folder === null) return;
    const file = join(this.#folder, notesName);
    if (notes.length === 0) removeFile(file);
    else saveFile(file, Buffer.from(JSON.stringify(notes), "utf8"), secretFileMode);
  }

  #removeCopy(path: string): void {
    const copy = this.#copyPath(path);
    if (copy !== undefined) removeFile(copy);
  }

  #copyPath(path: string): string | undefined {
    return this.#folder === null ? undefined : join(this.#folder, `${notesName}-${sha256Hex(path, 16)}`);
  }

  #notPutBack(path: string, caught: unknown): Refused {
    const why = caught === null ? "" : `: ${refusalOf(path, caught).message.replace(/\.$/u, "")}`;
    const message = `No check has accepted the file as it is now, and it could not be put back${why}.`;
    const next = "mend the disk and the next run puts it back, or correct the file by hand";
    return new Refused({ code: "CHECK_UNFINISHED", message, value: path, next });
  }
}

function isNote({ path, digest, old }: Partial<Record<keyof Note, unknown>>): boolean {
  const isOld = old === null || (typeof old === "object" && "rights" in old && "modifiedMs" in old);
  return typeof path === "string" && (digest === null || typeof digest === "string") && isOld;
}
