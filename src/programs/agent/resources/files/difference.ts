/**
 * The difference of two contents as a dry run shows it: a unified diff of bounded size, with unsafe characters escaped.
 */
import { createTwoFilesPatch, diffLines } from "diff";
import { countText } from "../../../../adapters/wording/amount-text.ts";
import { escapeUnsafe } from "../../../../core/kernel/text.ts";
import { hidePrivateKeys } from "../../../../core/policy/private-keys.ts";

/** With more changed lines a diff costs more than it is worth. */
const editsMax = 2_000;
const shownLines = 200;
const shownCharacters = 400;

/** A summary such as `content +3 -1 lines`. `before` is null if there is no file. */
export function contentSummary(before: Uint8Array | null, after: Uint8Array): string {
  const texts = bothTexts(before, after);
  if (texts === null) return "content, not text";
  const parts = diffLines(texts.before, texts.after, { maxEditLength: editsMax });
  if (parts === undefined) return "content, throughout";
  const count = (wanted: "added" | "removed"): number =>
    parts.reduce((sum, part) => sum + (part[wanted] ? part.count : 0), 0);
  return `content +${count("added")} -${count("removed")} lines`;
}

/** A unified diff with three lines of context; the last line counts the lines that were cut. */
export function contentDiff(path: string, before: Uint8Array | null, after: Uint8Array): string {
  const texts = bothTexts(before, after);
  if (texts === null)
    return `${countText(before?.length ?? 0, "byte")} -> ${countText(after.length, "byte")}, not text`;
  if (Object.values(texts).some((text) => hidePrivateKeys(text) !== text))
    return "its lines are not shown, as a private key is among them";
  const patch = createTwoFilesPatch(before === null ? "/dev/null" : path, path, texts.before, texts.after, "", "", {
    context: 3,
    maxEditLength: editsMax,
  });
  if (patch === undefined)
    return `${countText(before?.length ?? 0, "byte")} -> ${countText(after.length, "byte")}, too different to show`;
  // The lines above the file names are empty decoration.
  const all = patch.split("\n");
  const lines = all.slice(all.findIndex((line) => line.startsWith("--- ")));
  if (lines.at(-1) === "") lines.pop();
  const cut = lines.length > shownLines ? [`... ${countText(lines.length - shownLines, "line")} more`] : [];
  return [...lines.slice(0, shownLines).map(shownLine), ...cut].join("\n");
}

/** Tabs are shown as `\t`, or they would look like spaces. */
function shownLine(line: string): string {
  const cut = line.length > shownCharacters ? `${line.slice(0, shownCharacters)}...` : line;
  return escapeUnsafe(cut.replaceAll("\t", "\\t"));
}

function bothTexts(
  before: Uint8Array | null,
  after: Uint8Array,
): { readonly before: string; readonly after: string } | null {
  const texts = [before ?? new Uint8Array(0), after].map(textOf);
  const [first, second] = texts;
  return first === undefined || second === undefined ? null : { before: first, after: second };
}

function textOf(bytes: Uint8Array): string | undefined {
  if (bytes.includes(0)) return undefined;
  try {
    return new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch {
    return undefined;
  }
}
