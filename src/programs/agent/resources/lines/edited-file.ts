/** A text file of the system in which a resource keeps lines of its own, as /etc/fstab. Every other byte stays. */
import { ok, type CheckResult, type ResourceContext } from "../context.ts";
import { contentDiff, contentSummary } from "../files/difference.ts";
import { readEntry, statusOfKind } from "../files/entry.ts";
import { writingOf } from "../files/file.ts";
import { newFileMode } from "../files/secret-mode.ts";
import { requireSettableRights, rightsFor, unchangedRights } from "../files/ownership.ts";
import { editedFileBytesMax, requireText } from "./line.ts";
import { bytesWith, readLines, type TextLine } from "./text-lines.ts";

export interface EditedFile {
  /** A missing file has no lines. */
  readonly lines: readonly TextLine[];
  /** The change that leaves the file with these lines. */
  readonly withLines: (lines: readonly TextLine[]) => CheckResult;
}

export function editedFile(path: string, ctx: ResourceContext): EditedFile {
  const current = ctx.tree.within(path, (at) => statusOfKind(at, "file") && readEntry(at, editedFileBytesMax));
  const before = current?.bytes ?? Buffer.alloc(0);
  requireText(path, before);
  const file = readLines(before);
  const withLines: EditedFile["withLines"] = (lines) => {
    const content = bytesWith(file, lines);
    if (content.equals(before)) return ok;
    const rights = rightsFor(unchangedRights, current?.status ?? null, newFileMode);
    requireSettableRights(path, rights, current?.status ?? null);
    const diff = contentDiff(path, current?.bytes ?? null, content);
    return {
      type: "differs",
      summary: contentSummary(before, content),
      ...writingOf({ path }, { content, rights, diff }, ctx),
    };
  };
  return { lines: file.lines, withLines };
}
