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
 * The check of a `symlink` goes the same way, with the old target in the note.
 */
import { join } from "node:path";
import { removeFile, saveFile, secretFileMode } from "../../../../adapters/os/files.ts";
import { Refused } from "../../../../adapters/os/refused.ts";
import type { ResourceOutcome } from "../../../../core/fleet-model/run.ts";
import { sha256Hex } from "../../../../core/kernel/digest.ts";
import { RunNotes } from "../../run-notes.ts";
import { digestOfEntry, linkTarget, removeEntry, statusOf, statusOfKind, writeLink, type Rights } from "./entry.ts";
import { loadCopy, putCopyBack, saveCopy, type OldFile } from "./file-copy.ts";
import { MissingFolder, type FileTree } from "./file-tree.ts";
import { refusalLine, refusalOf } from "../resource-refusal.ts";

/** What is saved about an unchecked file, so that a later run can recognize the change and undo it. */
interface FileNote {
  readonly path: string;
  /** SHA-256 of the new content; null: the file is removed. */
  readonly digest: string | null;
  /** Whether the file may be overwritten in place, and so be half written. */
  readonly inPlace: boolean;
  /** Null: there was no file. */
  readonly old: OldFile | null;
}

/** It has no `digest`, so an agent of 0.2.0 ignores it, and does not take it for the note of a file. */
interface LinkNote {
  readonly path: string;
  /** Null: the link is removed. */
  readonly target: string | null;
  /** Null: there was no link. */
  readonly old: { readonly target: string; readonly uid: number; readonly gid: number } | null;
}

type Note = FileNote | LinkNote;

/** What a change writes: the bytes of a file, or the target of a link. Null stands for a removal. */
export type NewContent = Uint8Array | null | Pick<LinkNote, "target">;

type PutBack = { readonly path: string } & (
  | { readonly kind: "absent" }
  | { readonly kind: "file"; readonly rights: Rights; readonly bytes: Uint8Array | null }
  | { readonly kind: "symlink"; readonly bytes: Buffer }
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
      const id = `${"target" in note ? "symlink" : "file"} ${path}`;
      try {
        const isLeft = this.#isLeft(note);
        const bytes = isLeft && old !== null && "rights" in old ? loadCopy(path, this.#copyPath(path)) : null;
        if (plan === undefined) {
          if (isLeft) this.#putBack(note, bytes);
          this.#drop(path);
        } else {
          if (isLeft) plan(oldEntryOf(note, bytes));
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
   * Makes a change that lasts only if `check` does not throw. Throws what those two throw, and
   * `Refused` when the old file cannot be saved or put back.
   */
  async attempt(
    { path, inPlace }: { readonly path: string; readonly inPlace?: true },
    content: NewContent,
    change: () => void,
    check: () => Promise<void>,
  ): Promise<void> {
    const { note, bytes } = this.#keep(path, inPlace === true, content);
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

  /** The note for a change that is about to be made, and the bytes of the old file, whose copy is saved. */
  #keep(path: string, inPlace: boolean, content: NewContent): { note: Note; bytes: Uint8Array | null } {
    return this.#tree.within(path, (at) => {
      if (content !== null && "target" in content) {
        const status = statusOfKind(at, "symlink");
        const old = status && { target: linkTarget(at), uid: status.uid, gid: status.gid };
        return { note: { path, target: content.target, old }, bytes: null };
      }
      const { old, bytes } =
        statusOfKind(at, "file") === null ? { old: null, bytes: null } : saveCopy(at, this.#copyPath(path));
      return { note: { path, digest: content === null ? null : sha256Hex(content), inPlace, old }, bytes };
    });
  }

  /** Whether the unchecked change is still on the disk. False if it was never made, or the file was mended since. */
  #isLeft(note: Note): boolean {
    try {
      return this.#tree.within(note.path, (at) => {
        const status = statusOf(at);
        if ("target" in note)
          return status === null ? note.target === null : status.isSymbolicLink() && linkTarget(at) === note.target;
        const { digest, inPlace } = note;
        if (status === null) return digest === null;
        return status.isFile() && digest !== null && (inPlace || digestOfEntry(at, status.size) === digest);
      });
    } catch (caught) {
      if (caught instanceof MissingFolder) return false;
      throw caught;
    }
  }

  #putBack(note: Note, bytes: Uint8Array | null): void {
    this.#tree.within(note.path, (at) => {
      if ("target" in note)
        return note.old === null ? removeEntry(at, "symlink") : writeLink(at, note.old.target, note.old);
      const { path, old, inPlace } = note;
      if (old === null || bytes === null) removeEntry(at, "file");
      else putCopyBack(at, { old, bytes, copy: this.#copyPath(path), inPlace });
    });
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
    const next = "fix the disk so that the next run can restore the file, or correct the file by hand";
    return new Refused({ code: "CHECK_UNFINISHED", message, value: path, next });
  }
}

function oldEntryOf({ path, old }: Note, bytes: Uint8Array | null): PutBack {
  if (old === null) return { kind: "absent", path };
  if ("target" in old) return { kind: "symlink", path, bytes: Buffer.from(old.target) };
  return { kind: "file", path, rights: old.rights, bytes };
}

function isNote({ path, digest, target, old }: Partial<Record<keyof FileNote | keyof LinkNote, unknown>>): boolean {
  const [content, fields] =
    target === undefined ? [digest, ["rights", "modifiedMs"]] : [target, ["target", "uid", "gid"]];
  const isOld = old === null || (typeof old === "object" && fields.every((field) => field in old));
  return typeof path === "string" && (content === null || typeof content === "string") && isOld;
}
