/** The error of a resource as the text of its outcome: code, sentence, value, next step (RS-5). */
import { dirname } from "node:path";
import { escapeUnsafe, quoted } from "../../../core/kernel/text.ts";
import type { Refusal } from "../../../core/kernel/refusal.ts";
import { Refused, storageRefusal, systemCode } from "../../../adapters/os/refused.ts";

/** A dry run cannot tell what a run would do with the resource; the message says why. */
export class Unforeseeable extends Error {}

/** `output`: the last lines of the program that has failed. */
export interface ResourceRefusal extends Refusal {
  readonly output?: readonly string[];
}

/** The sentence and the last five lines of the output, on one line. */
export function withLastWords({ message, output = [] }: ResourceRefusal): string {
  const lines = output.map((line) => line.trim()).filter((line) => line !== "");
  return lines.length === 0 ? message : `${message} It said: ${lines.slice(-5).join(" / ")}`;
}

/** Error codes of the disk itself; any other code is about the path. */
const diskCodes = new Set(["ENOSPC", "EDQUOT", "EROFS", "EACCES", "EPERM", "EIO"]);

const sentences: { readonly [code: string]: string } = {
  ENOENT: "It was removed during the run; another program changes it too.",
  ENAMETOOLONG: "The path or a name in it is longer than the disk allows; shorten it.",
  ELOOP: "The path ends in a link, which is not followed; name the real path.",
  ENOTDIR: "A part of the path is not a folder; move it away, or name another path.",
  ENOTEMPTY: "The folder is not empty; empty it first.",
  EBUSY: "It is in use, for instance as a mount point; a mounted file is written over with `in_place: true`.",
  ETXTBSY: "It is being executed; stop the program first.",
  EISDIR: "A folder is in the way of its temporary file; remove the folder named .vigo-*.new beside it.",
  EMFILE: "Too many files are open; raise the limit of the agent.",
  ENFILE: "The machine has too many files open; close some, or raise its limit.",
};

/**
 * The refusal behind an error that was thrown while a resource was checked or changed. Also for a bug of vigo: an agent
 * that crashed by it would crash again at each start, before it could get a policy without that resource.
 */
export function refusalOf(path: string, caught: unknown): Refusal {
  if (caught instanceof Refused) return caught.refusal;
  const code = systemCode(caught);
  if (code === undefined || code.startsWith("ERR_")) {
    const why = caught instanceof Error ? caught.message : String(caught);
    return { code: "INTERNAL", message: `This is a bug in vigo; please report it: ${why}`, value: path };
  }
  if (code === "EPERM" && process.geteuid?.() === 0) {
    const message = "The system refuses this even to root, as it does for an immutable file or folder.";
    return { code: "STORAGE_DENIED", message, value: path, next: `lsattr -d ${quoted(dirname(path))} ${quoted(path)}` };
  }
  if (diskCodes.has(code)) return storageRefusal(path, caught).refusal;
  const message = sentences[code] ?? `The system refused with ${code}; man errno explains the code.`;
  return { code: "PATH_REFUSED", message, value: path, next: `ls -ld ${quoted(path)}` };
}

/**
 * `CODE: sentence details (value); next: command`, without control characters; `inLines`: each detail on a line of its
 * own below. The output of a program follows in its own lines.
 */
export function refusalLine(refusal: ResourceRefusal, inLines = false): string {
  const { code, message, value, next, details = [], output = [] } = refusal;
  const lines = details.map((detail) => escapeUnsafe(detail));
  const inside = inLines || lines.length === 0 ? "" : ` Namely: ${lines.join(", ")}`;
  const about = value === undefined ? "" : ` (${value})`;
  const text = escapeUnsafe(`${code}: ${message}${inside}${about}${next === undefined ? "" : `; next: ${next}`}`);
  return [text, ...(inLines ? lines : []), ...output.map(escapeUnsafe)].join("\n");
}
