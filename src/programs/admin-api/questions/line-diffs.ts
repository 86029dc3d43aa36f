/** Turns the old and new texts of a version's changes into lines that were added and removed, within bounds. */
import { structuredPatch } from "diff";
import type { ChangedText } from "../../../core/policy/changed-texts.ts";
import type { PolicyChange } from "../../../core/policy/difference.ts";

/** The most lines of one change, and of all together. Comparing takes time by the square of the first. */
export const diffLimits = { lines: 500, allLines: 4_000 } as const;

export interface LineDiff extends PolicyChange {
  /** Each begins with `+`, `-` or a space; `@` stands for equal lines that are left out, and `\` begins a remark. */
  readonly lines: readonly string[];
  /** The number of lines that are left out at the end. */
  readonly more: number;
}

export function lineDiffs(texts: readonly ChangedText[]): LineDiff[] {
  let left: number = diffLimits.allLines;
  return texts.map((text) => {
    const room = Math.min(left, diffLimits.lines);
    const all = diffLines(text, room);
    const lines = all.slice(0, room);
    left -= lines.length;
    const { what, of, name, isDefault, edition } = text;
    const marks = { ...(isDefault === true && { isDefault }), ...(edition && { edition }) };
    return { what, of, name, ...marks, lines, more: all.length - lines.length };
  });
}

/** With more than `editsMax` changed lines, all from the first difference to the last count as replaced. */
function diffLines({ what, before, after }: ChangedText, editsMax: number): readonly string[] {
  // A removed text is only named: it may be a password that this change moves into a secret.
  if (what === "removed") return [];
  const patch = structuredPatch("", "", before, after, "", "", { context: 2, maxEditLength: editsMax });
  if (patch !== undefined) return patch.hunks.flatMap(({ lines }, at) => (at === 0 ? lines : ["@", ...lines]));
  const old = linesOf(before);
  const next = linesOf(after);
  let first = 0;
  while (first < old.length && old[first] === next[first]) first++;
  while (Math.min(old.length, next.length) > first && old.at(-1) === next.at(-1)) {
    old.pop();
    next.pop();
  }
  return [...old.slice(first).map((line) => `-${line}`), ...next.slice(first).map((line) => `+${line}`)];
}

function linesOf(text: string): string[] {
  return text === "" ? [] : text.replace(/\n$/u, "").split("\n");
}
