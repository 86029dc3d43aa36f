/**
 * The `line` resource: keeps one line in a text file, or out of it. The new line may replace an old one that begins as
 * `replaces` says or that `regexp` matches, together with that line's continuation lines (RS-24).
 * Every other byte stays as it is (RS-13).
 */
import { quoted } from "../../../../core/kernel/text.ts";
import type { LineResource, Resource } from "../../../../core/policy/resource.ts";
import { Refused } from "../../../../adapters/os/refused.ts";
import { contentDiff, contentSummary } from "../files/difference.ts";
import { readEntry, statusOf, statusOfKind, type Rights } from "../files/entry.ts";
import { writingOf } from "../files/file.ts";
import { isSecretLine, newFileMode, newModeOf, requirePrivate } from "../files/secret-mode.ts";
import { rightsOfLine } from "../files/file-rights.ts";
import { Settings } from "./line-continuation.ts";
import { lineTests, partFor } from "./line-place.ts";
import { unchangedRights, requireSettableRights, rightsFor, type WantedRights } from "../files/ownership.ts";
import { ok, checkPath, type CheckResult, type ResourceContext } from "../context.ts";
import { bytesWith, inBytes, readLines, type TextLine } from "./text-lines.ts";
import { patternFields } from "../../../../core/policy/kinds/files.ts";
import type { LineSearch } from "./line-search.ts";

/** The largest file that a line can be changed in. */
export const editedFileBytesMax = 1_048_576;
const namedLinesMax = 10;

export async function checkLine(resource: LineResource, ctx: ResourceContext): Promise<CheckResult> {
  requireOneLine(resource);
  const { path, ensure } = resource;
  const hasPattern = patternFields.some((field) => resource[field] !== undefined);
  const search = hasPattern ? new (await import("./line-search.ts")).LineSearch(resource) : null;
  if (resource.ifMissing === "skip" && checkPath(ctx, path, "absent", (at) => at && statusOf(at)) === null) return ok;
  const isNew = ensure === "present" && ctx.tree.within(path, statusOf) === null;
  const isSecret = ctx.isStrict && isSecretLine(resource);
  const wanted = isNew || isSecret ? await rightsOfLine(resource, ctx) : unchangedRights;
  return checkPath<CheckResult>(ctx, path, ensure, (location) => {
    const current =
      location === null || statusOfKind(location, "file") === null ? null : readEntry(location, editedFileBytesMax);
    if (isSecret) requirePrivate(resource, wanted, current?.status ?? null, () => Buffer.from(resource.line), ctx);
    if (current !== null) requireText(path, current.bytes);
    const before = current?.bytes ?? Buffer.alloc(0);
    search?.requireBounded(before.length);
    const file = readLines(before);
    const after = bytesWith(file, withLine(file.lines, resource, ctx.catalog, search));
    if (before.equals(after)) return ok;
    if (after.length > editedFileBytesMax) throw tooLarge(path);
    const rights =
      current === null
        ? rightsFor(wanted, null, newModeOf(resource, after, ctx))
        : narrowed(rightsFor(unchangedRights, current.status, newFileMode), wanted);
    requireSettableRights(path, rights, current?.status ?? null);
    const summary = current === null ? "new file with the line" : contentSummary(before, after);
    const diff = contentDiff(ctx.tree.shown(path), current?.bytes ?? null, after);
    return { type: "differs", summary, ...writingOf(resource, { content: after, rights, diff }, ctx) };
  });
}

/** A relation may put a secret line before the `file` with its mode. Only that resource checks what a wider mode exposes. */
function narrowed(rights: Rights, { mode }: WantedRights): Rights {
  return mode === null ? rights : { ...rights, mode: rights.mode & mode };
}

/**
 * The lines of the file with the wanted one among them, or without it. `ensure: present` replaces or removes one line
 * at most, unless `multiple` is said, and throws `Refused` (LINE_UNCLEAR) when several match.
 */
function withLine(
  lines: readonly TextLine[],
  resource: LineResource,
  catalog: readonly Resource[],
  search: LineSearch | null,
): readonly TextLine[] {
  const wanted = inBytes(resource.line);
  const { isWanted, isReplaced: begins } = lineTests(lines, resource);
  const isReplaced = (line: TextLine): boolean => begins(line) || search?.matches(line.text) === true;
  const fits = (line: TextLine): boolean => isWanted(line) || isReplaced(line);
  const part = partFor(lines, resource, fits, catalog);
  const settings = new Settings(lines, resource, catalog);
  const found = lines.flatMap((line, at) => (part.has(at) && fits(line) ? [{ line, at }] : []));
  if (resource.ensure === "absent") return without(lines, settings.removedWith(found.map(({ at }) => at)));
  if (search !== null && resource.backrefs === true)
    return lines.map((line, at) => (part.has(at) ? { ...line, text: search.rewritten(line.text) } : line));
  const fitting = found.filter(({ at }) => !settings.isLookalike(at));
  if (fitting.length === 0) {
    const at = settings.placeFor(search?.placeIn(lines, part, catalog) ?? part.at);
    const end = [lines[at - 1], lines[at]].find((line) => line?.end.endsWith("\n"))?.end ?? "";
    const added = part.heading === undefined ? [wanted] : [part.heading, wanted];
    return lines.toSpliced(at, 0, ...added.map((text) => ({ text, end })));
  }
  const matching = fitting.filter(({ line }) => isReplaced(line));
  const isThere = fitting.some(({ line }) => isWanted(line));
  const replaced = search?.chosen(matching, isThere) ?? matching;
  const places = replaced.map(({ at }) => at);
  const rests = (): readonly number[] => places.flatMap((at) => settings.replacedWith(at));
  // The first line may be as wanted and still be followed by the continuation of a former value.
  if (replaced.every(({ line }) => isWanted(line))) return without(lines, rests());
  if (replaced.length > 1 && resource.multiple !== true) throw unclear(resource, replaced);
  // The wanted line is there already, so it keeps its position, and the lines that it replaces are only removed.
  if (matching.length < fitting.length) return without(lines, settings.removedWith(places));
  const firsts = new Set(places);
  const changed = lines.map((line, at) => (firsts.has(at) ? { ...line, text: wanted } : line));
  return without(changed, rests());
}

function without(lines: readonly TextLine[], removed: readonly number[]): readonly TextLine[] {
  const places = new Set(removed);
  return lines.filter((_line, at) => !places.has(at));
}

/** Names lines by number, because a run never reports the content of a file (RS-6). */
function unclear({ path, regexp }: LineResource, found: readonly { readonly at: number }[]): Refused {
  const numbers = found.slice(0, namedLinesMax).map(({ at }) => at + 1);
  const more = found.length > numbers.length ? ` and ${found.length - numbers.length} more` : "";
  const message =
    `Only one line can be replaced, and lines ${numbers.join(", ")}${more} all match; nothing was changed. Give a ` +
    `longer \`${regexp === undefined ? "replaces" : "regexp"}\`, ` +
    "say with `section`, `after` or `before` which part is meant, or `multiple: true` for all.";
  const next = `sed -n '${numbers.map((number) => `${number}p`).join(";")}' ${quoted(path)}`;
  return new Refused({ code: "LINE_UNCLEAR", message, value: path, next });
}

function requireOneLine({ line, replaces, after, before, section }: LineResource): void {
  // Empty words would match every line of the file.
  const texts = [line, replaces, after, before, section].filter((text) => text !== null && text !== undefined);
  if (texts.every((text) => text !== "" && !/[\n\0]/.test(text))) return;
  const message = "A line is one line of text, and other lines are named by how they begin; none of it is empty.";
  throw new Refused({ code: "LINE_BAD", message, value: line });
}

/** Throws `Refused`: FILE_TOO_LARGE, FILE_NOT_TEXT. */
export function requireText(path: string, bytes: Buffer): void {
  if (bytes.length > editedFileBytesMax) throw tooLarge(path);
  // A line in UTF-8 would spoil a file in UTF-16, which has a zero byte in every second place.
  if (!bytes.includes(0)) return;
  const message = "Cannot edit lines in this file: it contains NUL bytes, so it is probably binary or UTF-16.";
  throw new Refused({ code: "FILE_NOT_TEXT", message, value: path, next: `file ${quoted(path)}` });
}

function tooLarge(path: string): Refused {
  const message = `Lines can be edited only in files of up to ${editedFileBytesMax} bytes; this one is larger.`;
  return new Refused({ code: "FILE_TOO_LARGE", message, value: path });
}
