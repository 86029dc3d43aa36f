/**
 * A refusal as an error, for failures of the machine that leave no way to go on (no key, wrong modes, a full disk). The
 * programs catch this one class and print code, sentence, value and next step.
 */
import { existsSync } from "node:fs";
import { dirname } from "node:path";
import type { Refusal } from "../../core/kernel/refusal.ts";
import { quoted } from "../../core/kernel/text.ts";

/** Carries the refusal; the message is "CODE: sentence", for stack traces. */
export class Refused extends Error {
  override readonly name: string = "Refused";
  readonly refusal: Refusal;

  constructor(refusal: Refusal, cause?: unknown) {
    super(`${refusal.code}: ${refusal.message}`, cause === undefined ? undefined : { cause });
    this.refusal = refusal;
  }
}

/** The code of a failed system call ("ENOSPC", "EACCES", ...), or undefined when it was something else. */
export function systemCode(caught: unknown): string | undefined {
  if (!(caught instanceof Error) || !("code" in caught)) return undefined;
  return typeof caught.code === "string" ? caught.code : undefined;
}

/** An error of the system as a refusal about this path; any other error as it is. */
export function asRefusal(path: string, caught: unknown): unknown {
  return caught instanceof Error && "syscall" in caught ? storageRefusal(path, caught) : caught;
}

export function fullDisk(path: string, message: string, cause?: unknown): Refused {
  const next = `df -h ${quoted(nearestExisting(path))}`;
  return new Refused({ code: "STORAGE_READONLY", message, value: path, next }, cause);
}

/** The refusal for a failed read or write: a full or read-only disk, missing rights, or a broken device. */
export function storageRefusal(path: string, caught: unknown): Refused {
  const code = systemCode(caught) ?? "unknown error";
  if (code === "ENOSPC" || code === "EDQUOT") return fullDisk(path, "The disk is full; nothing was changed.", caught);
  if (code === "EROFS") {
    const message = "The disk is mounted read-only; nothing was changed.";
    const next = `findmnt -T ${quoted(nearestExisting(path))}`;
    return new Refused({ code: "STORAGE_READONLY", message, value: path, next }, caught);
  }
  if (code === "EACCES" || code === "EPERM") {
    const message = "This process does not have permission to use the file.";
    return new Refused({ code: "STORAGE_DENIED", message, value: path, next: `ls -ld ${quoted(path)}` }, caught);
  }
  if (code === "EEXIST" || code === "ENOTDIR" || code === "EISDIR") {
    const message = "There is a file in the place of a folder, or a folder in the place of a file; move it away.";
    return new Refused({ code: "STORAGE_DENIED", message, value: path, next: `ls -ld ${quoted(path)}` }, caught);
  }
  if (code === "ENAMETOOLONG") {
    return new Refused({ code: "STORAGE_DENIED", message: "No file can have so long a path.", value: path }, caught);
  }
  const message = `The disk failed (${code}); what was being written may be lost.`;
  return new Refused({ code: "STORAGE_FAILED", message, value: path, next: "dmesg | tail" }, caught);
}

/** df needs a path that exists, and the file may never have been made. */
function nearestExisting(path: string): string {
  return existsSync(path) || dirname(path) === path ? path : nearestExisting(dirname(path));
}

/** The result of `look`; null if the machine refuses the access. */
export function unlessRefused<T>(look: () => T): T | null {
  try {
    return look();
  } catch (caught) {
    if (caught instanceof Refused || systemCode(caught) !== undefined) return null;
    throw caught;
  }
}
